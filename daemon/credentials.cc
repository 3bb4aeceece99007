#include "daemon/credentials.h"

#include <tuple>
#include <utility>

#include "daemon/config/scoped_tokens.h"
#include "daemon/config/tls_files.h"
#include "daemon/config/token_file.h"
#include "storage/base/text.h"

namespace trifecta::daemon {

bool Credentials::Read(const Config& config) {
  if (!ReadTokens(config).has_value()) return false;
  Result<NodeTls> tls = ReadTlsFiles(config);
  if (!tls.ok()) {
    log_->Error(tls.status().message());
    return false;
  }
  if (tls->context == nullptr) return true;
  if (!tls->refused.ok()) {
    log_->Error(
        StrCat(tls->refused.message(), "; until then, clients and peers will reject this node"));
  }
  for (const std::string& warning : tls->warnings) log_->Warning(warning);
  log_->Info(StrCat("TLS: the certificate is ", tls->context->Summary()));
  tls_.Set(std::move(tls->context));
  return true;
}

bool Credentials::ReadAgain(const Config& config, std::vector<std::string>* changed) {
  const std::optional<bool> other_tokens = ReadTokens(config);
  if (!other_tokens.has_value()) return false;
  if (*other_tokens) changed->emplace_back("the token files have changed");
  if (tls_.Get() == nullptr) return true;
  Result<NodeTls> tls = ReadTlsFiles(config);
  const Status fault = tls.ok() ? tls->refused : tls.status();
  if (!fault.ok()) {
    log_->Error(StrCat(fault.message(), "; keeping the previous certificate"));
    return true;
  }
  for (const std::string& warning : tls->warnings) log_->Warning(warning);
  log_->Info(StrCat("TLS: the reloaded certificate is ", tls->context->Summary()));
  tls_.Set(std::move(tls->context));
  return true;
}

void Credentials::WatchExpiry(int64_t now) {
  constexpr int64_t kDay = 24 * 3600;
  if (now - looked_at_ < kDay) return;
  // At the start Read has done it.
  const bool first = std::exchange(looked_at_, now) == 0;
  const net::TlsContextPtr tls = tls_.Get();
  if (first || tls == nullptr) return;
  if (const Status refused = tls->CheckOwnCertificate(now); !refused.ok()) {
    log_->Error(refused.message());
  } else if (const std::string warning = tls->Warning("", now); !warning.empty()) {
    log_->Warning(warning);
  }
}

std::optional<TokenLists> ReadTokenLists(const Config& config, Logger* log) {
  TokenLists lists;
  for (const auto& [key, path, list] :
       {std::tuple{"token_file", &config.token_file, &lists.all},
        std::tuple{"read_token_file", &config.read_token_file, &lists.read},
        std::tuple{"peer_token_file", &config.peer_token_file, &lists.peer},
        std::tuple{"search_key_file", &config.search_key_file, &lists.search_secrets}}) {
    Result<TokenFile> file = ReadTokenFile(*path);
    if (!file.ok()) {
      log->Error(StrCat(key, ": ", file.status().message()));
      return std::nullopt;
    }
    if (!file->warning.empty()) log->Warning(StrCat(key, ": ", file->warning));
    *list = std::move(file->tokens);
  }
  Result<ScopedTokens> scoped = ReadScopedTokens(config.scoped_token_file);
  if (!scoped.ok()) {
    log->Error(StrCat("scoped_token_file: ", scoped.status().message()));
    return std::nullopt;
  }
  if (const auto warning = WarningAboutSecret(config.scoped_token_file); !warning.empty()) {
    log->Warning(StrCat("scoped_token_file: ", warning));
  }
  lists.scoped = std::move(*scoped);
  Result<net::RevokedKeys> revoked = ReadRevokedKeys(config.revoked_key_file);
  if (!revoked.ok()) {
    log->Error(StrCat("revoked_key_file: ", revoked.status().message()));
    return std::nullopt;
  }
  lists.revoked_keys = std::move(*revoked);
  return lists;
}

std::optional<bool> Credentials::ReadTokens(const Config& config) {
  std::optional<TokenLists> lists = ReadTokenLists(config, log_);
  if (!lists) return std::nullopt;
  if (const std::string warning = WarningAboutTokens(*lists); !warning.empty()) {
    log_->Warning(warning);
  }
  return token_.Set(std::move(*lists));
}

}  // namespace trifecta::daemon
