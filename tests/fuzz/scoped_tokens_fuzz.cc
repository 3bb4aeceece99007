// No scoped_token_file grants anything on the cluster or the default collection.
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "daemon/config/scoped_tokens.h"
#include "net/api/secret_file.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace trifecta;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto tokens = daemon::ParseScopedTokens(text);
  if (!tokens.ok()) return 0;
  for (const auto& [token, grant] : *tokens) {
    if (token.empty() || !net::HasFormOfSecret(token) || grant.rules.empty()) std::abort();
    if (grant.For("") != net::Permission::kNone) std::abort();
  }
  return 0;
}
