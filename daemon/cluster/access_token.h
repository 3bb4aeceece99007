// The secrets that requests show as "Authorization: Bearer TOKEN", and what each of them allows.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "daemon/config/scoped_tokens.h"
#include "net/api/grant.h"
#include "net/api/search_key.h"
#include "net/tls/tls_context.h"
#include "storage/base/mutex.h"

namespace trifecta::daemon {

// What a request is about to do.
enum class Right {
  kRead,
  kPeer,  // what nodes ask each other
};

// Several of a kind, so that a new one can be given out before the old one is taken back. Without
// `all` nobody needs a token, but nodes where there is one in `peer`.
struct TokenLists {
  std::vector<std::string> all;               // every right; kPeer only where `peer` is empty
  std::vector<std::string> read;              // kRead
  std::vector<std::string> peer;              // kPeer
  std::vector<std::string> search_secrets{};  // sign search keys, and are no tokens themselves
  ScopedTokens scoped{};
  net::RevokedKeys revoked_keys{};

  const std::vector<std::string>& of_peers() const { return peer.empty() ? all : peer; }
  bool operator==(const TokenLists&) const = default;
};

// Tells of a limited token that another list has as well, in a sentence for the log; "" where
// there is none.
std::string WarningAboutTokens(const TokenLists& lists);

// The credential in an Authorization header; empty unless its scheme is Bearer.
std::string_view BearerOf(std::string_view authorization);

// Any thread may call any method: the tokens change while requests are answered (SIGHUP).
class AccessToken {
 public:
  enum class Verdict {
    kAllowed,
    kUnknown,  // no token, or not one of ours
    kTooWeak,  // one that does not have this right
  };

  // True where they differ from those before.
  bool Set(TokenLists lists);

  // Whether clients need a token.
  bool required() const { return required_.load(std::memory_order_acquire); }

  // Null if search keys are not enabled.
  std::shared_ptr<const net::SearchKeys> search_keys() const;

  // What this node itself sends to the others; "" where none is asked for.
  std::string ForPeers() const;

  // What nodes without certificates use for TLS; null where they have no token.
  net::TlsContextPtr peer_tls() const;

  // What a client's token allows; null if it is not one of ours.
  net::GrantPtr GrantOf(std::string_view token) const;

  // Judges an Authorization header ("": none). The time it takes tells nothing of how much of a
  // token was right.
  Verdict Judge(std::string_view authorization, Right right) const;

  // A request with Right::kPeer from `remote`, an address and a port, was refused. True once a
  // minute at most: worth a line in the log.
  bool NoteRefusedPeer(std::string_view remote) const;
  // The address, without its port, of the last one that was refused in the last minute; "" when
  // none was.
  std::string RefusedPeer() const;

 private:
  struct TokenHash : std::hash<std::string_view> {
    using is_transparent = void;
  };
  struct TokenEqual {
    using is_transparent = void;
    bool operator()(std::string_view a, std::string_view b) const;
  };

  std::atomic<bool> required_ = false;
  // On the monotonic clock, in milliseconds; 0: never.
  mutable std::atomic<int64_t> refused_peer_at_ = 0, told_at_ = 0;
  mutable Mutex mutex_;
  TokenLists lists_ TRIFECTA_GUARDED_BY(mutex_);
  std::unordered_map<std::string, net::GrantPtr, TokenHash, TokenEqual> grants_
      TRIFECTA_GUARDED_BY(mutex_);
  std::shared_ptr<const net::SearchKeys> search_keys_ TRIFECTA_GUARDED_BY(mutex_);
  net::TlsContextPtr peer_tls_ TRIFECTA_GUARDED_BY(mutex_);
  mutable std::string refused_peer_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::daemon
