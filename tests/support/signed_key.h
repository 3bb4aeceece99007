// Signs arbitrary claims, as an application's JWT library would.
#pragma once

#include <string>
#include <string_view>

#include "net/tls/hmac.h"

namespace trifecta::test {

inline std::string SignedKey(std::string_view claims, std::string_view secret = "secret",
                             std::string_view header = R"({"alg":"HS256"})") {
  const std::string message = net::EncodeBase64Url(header) + "." + net::EncodeBase64Url(claims);
  return message + "." + net::EncodeBase64Url(net::HmacSha256(secret).Sign(message));
}

}  // namespace trifecta::test
