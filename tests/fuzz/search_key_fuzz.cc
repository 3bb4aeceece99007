// Search keys: arbitrary text is never accepted, and arbitrary claims under a valid signature end
// in a scope or an error.
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "daemon/api/credential.h"
#include "net/api/search_key.h"
#include "net/tls/hmac.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace net = trifecta::net;
  static const std::string kSecret = "secret";
  static const net::SearchKeys kKeys({&kSecret, 1});
  static const net::HmacSha256 kHmac(kSecret);
  const std::string_view text(reinterpret_cast<const char*>(data), size);

  if (kKeys.Verify(text, 1).ok()) std::abort();
  if (net::DecodeBase64Url(net::EncodeBase64Url(text)) != text) std::abort();

  // The first line is the header, and the rest are the claims.
  const std::string_view header = text.substr(0, text.find('\n'));
  const std::string message =
      net::EncodeBase64Url(header) + "." + net::EncodeBase64Url(text.substr(header.size()));
  const auto scope = kKeys.Verify(message + "." + net::EncodeBase64Url(kHmac.Sign(message)), 1);
  if (scope.ok() && header.find("HS256") == std::string_view::npos &&
      header.find('\\') == std::string_view::npos) {
    std::abort();
  }

  const std::string logged = trifecta::daemon::WithoutCredentials(std::string(text) + "&key=a.b.c");
  if (!logged.ends_with("&key=REDACTED")) std::abort();
  return 0;
}
