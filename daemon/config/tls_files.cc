#include "daemon/config/tls_files.h"

#include <ctime>

#include "daemon/config/token_file.h"

namespace trifecta::daemon {

Result<NodeTls> ReadTlsFiles(const Config& config) {
  NodeTls tls;
  if (!config.tls()) return tls;
  auto context =
      net::TlsContext::ForNode({config.tls_cert_file, config.tls_key_file, config.tls_ca_file});
  if (!context.ok()) return context.status();
  tls.context = std::move(*context);
  const int64_t now = std::time(nullptr);
  tls.refused = tls.context->CheckOwnCertificate(now);
  const std::string host = AdvertisedEndpoint(config, config.listen.port).host;
  for (std::string warning :
       {WarningAboutSecret(config.tls_key_file), tls.context->Warning(host, now)}) {
    if (!warning.empty()) tls.warnings.push_back(std::move(warning));
  }
  return tls;
}

}  // namespace trifecta::daemon
