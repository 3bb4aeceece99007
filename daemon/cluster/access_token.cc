#include "daemon/cluster/access_token.h"

#include <stdexcept>
#include <utility>

#include "daemon/coordinator/operation_runner.h"
#include "net/tls/hmac.h"
#include "storage/base/ascii.h"

namespace trifecta::daemon {
namespace {

constexpr int64_t kMinute = 60'000;

// Compares with every token, whichever is right.
bool IsAmong(const std::vector<std::string>& tokens, std::string_view shown) {
  bool found = false;
  for (const std::string& token : tokens) found = net::EqualInConstantTime(shown, token) || found;
  return found;
}

}  // namespace

std::string WarningAboutTokens(const TokenLists& lists) {
  for (const std::string& token : lists.read) {
    if (IsAmong(lists.all, token)) {
      return "a token in read_token_file is also in token_file, which gives its holders full "
             "access; create a separate token for reading";
    }
    if (IsAmong(lists.peer, token)) {
      return "a token in read_token_file is also in peer_token_file, which lets its holders act as "
             "a node; create a separate token for reading";
    }
  }
  for (const auto& [token, grant] : lists.scoped) {
    for (const auto* const wider : {&lists.all, &lists.read, &lists.peer, &lists.search_secrets}) {
      if (!IsAmong(*wider, token)) continue;
      return "a token in scoped_token_file is also in another token or secret file, so it is not "
             "limited to its collections; create a separate token";
    }
  }
  for (const std::string& secret : lists.search_secrets) {
    if (secret.size() < net::kSearchSecretBytesAdvised || IsAmong(lists.read, secret)) {
      return "a secret in search_key_file is shorter than 32 characters or is also a read-only "
             "token, so others may be able to sign keys; create one with: openssl rand -hex 32";
    }
  }
  return "";
}

std::string_view BearerOf(std::string_view authorization) {
  // The scheme's name is case-insensitive (RFC 9110, section 11.1).
  constexpr std::string_view kScheme = "bearer ";
  if (!EqualsIgnoringCase(authorization.substr(0, kScheme.size()), kScheme)) return {};
  return Trim(authorization.substr(kScheme.size()));
}

std::shared_ptr<const net::SearchKeys> AccessToken::search_keys() const {
  if (!required()) return nullptr;
  MutexLock lock(&mutex_);
  return search_keys_;
}

bool AccessToken::TokenEqual::operator()(std::string_view a, std::string_view b) const {
  return net::EqualInConstantTime(a, b);
}

net::GrantPtr AccessToken::GrantOf(std::string_view token) const {
  const MutexLock lock(&mutex_);
  const auto found = grants_.find(token);
  return found == grants_.end() ? nullptr : found->second;
}

bool AccessToken::Set(TokenLists lists) {
  ScopedTokens grants = lists.scoped;
  for (const std::string& token : lists.read) grants[token].everywhere = net::Permission::kRead;
  for (const std::string& token : lists.all) grants[token].everywhere = net::Permission::kWrite;
  MutexLock lock(&mutex_);
  grants_.clear();
  for (auto& [token, grant] : grants)
    grants_[token] = std::make_shared<net::Grant>(std::move(grant));
  const bool differ = lists_ != lists;
  if (lists.of_peers().empty()) {
    peer_tls_ = nullptr;
  } else if (lists.of_peers() != lists_.of_peers()) {
    Result<net::TlsContextPtr> tls = net::TlsContext::ForPeers(lists.of_peers());
    // Going on without it would send the token in clear.
    if (!tls.ok()) throw std::runtime_error(tls.status().message());
    peer_tls_ = std::move(*tls);
  }
  lists_ = std::move(lists);
  search_keys_ = lists_.search_secrets.empty() ? nullptr
                                               : std::make_shared<const net::SearchKeys>(
                                                     lists_.search_secrets, lists_.revoked_keys);
  required_.store(!lists_.all.empty(), std::memory_order_release);
  return differ;
}

std::string AccessToken::ForPeers() const {
  MutexLock lock(&mutex_);
  const std::vector<std::string>& list = lists_.of_peers();
  return list.empty() ? "" : list.front();
}

net::TlsContextPtr AccessToken::peer_tls() const {
  MutexLock lock(&mutex_);
  return peer_tls_;
}

AccessToken::Verdict AccessToken::Judge(std::string_view authorization, Right right) const {
  if (right != Right::kPeer && !required()) return Verdict::kAllowed;
  const std::string_view token = BearerOf(authorization);
  if (right == Right::kRead) {
    const net::GrantPtr grant = GrantOf(token);
    if (grant == nullptr) return Verdict::kUnknown;
    return grant->everywhere >= net::Permission::kRead ? Verdict::kAllowed : Verdict::kTooWeak;
  }
  MutexLock lock(&mutex_);
  const std::vector<std::string>& peers = lists_.of_peers();
  return peers.empty() || IsAmong(peers, token) ? Verdict::kAllowed : Verdict::kUnknown;
}

bool AccessToken::NoteRefusedPeer(std::string_view remote) const {
  const auto now = static_cast<int64_t>(NowMillis());
  {
    MutexLock lock(&mutex_);
    refused_peer_ = remote.substr(0, remote.rfind(':'));
  }
  refused_peer_at_ = now;
  int64_t told = told_at_;
  return (told == 0 || now - told >= kMinute) && told_at_.compare_exchange_strong(told, now);
}

std::string AccessToken::RefusedPeer() const {
  const int64_t at = refused_peer_at_;
  if (at == 0 || static_cast<int64_t>(NowMillis()) - at >= kMinute) return "";
  MutexLock lock(&mutex_);
  return refused_peer_;
}

}  // namespace trifecta::daemon
