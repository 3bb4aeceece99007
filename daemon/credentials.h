// By what this node and whoever talks to it prove who they are: tokens and certificates. A SIGHUP
// reads their files again; what is under way then goes on with the old ones.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "daemon/cluster/access_token.h"
#include "daemon/config/config.h"
#include "net/tls/tls_context.h"
#include "storage/base/logger.h"

namespace trifecta::daemon {

// Reads the token files and logs what is wrong with each. Nothing if one cannot be used.
std::optional<TokenLists> ReadTokenLists(const Config& config, Logger* log);

class Credentials {
 public:
  explicit Credentials(Logger* log) : log_(log) {}

  // Reads all files at the start. False when one cannot be used; the log says why. A certificate
  // that has expired is used all the same: clients refuse it, but the words are not worse off for
  // it.
  bool Read(const Config& config);

  // Reads them again, and adds to `changed` a sentence for other tokens. False when the tokens
  // cannot be used; then nothing has changed. A certificate that cannot be used, or that others
  // would refuse, does not replace the one in use.
  bool ReadAgain(const Config& config, std::vector<std::string>* changed);

  // Once a day, writes to the log that the certificate has expired or soon will; `now` is in
  // seconds since 1970.
  void WatchExpiry(int64_t now);

  const AccessToken& token() const { return token_; }
  // Holds a context where the configuration has a certificate.
  const net::TlsContextHolder& tls() const { return tls_; }

 private:
  // Whether they are others than before; nothing where they cannot be read.
  std::optional<bool> ReadTokens(const Config& config);

  Logger* const log_;
  AccessToken token_;
  net::TlsContextHolder tls_;
  int64_t looked_at_ = 0;  // at the certificate, in seconds since 1970
};

}  // namespace trifecta::daemon
