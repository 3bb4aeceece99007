// Signs arbitrary claims, as an application's JWT library would.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "net/tls/hmac.h"
#include "storage/base/text.h"

namespace trifecta::test {

inline std::string SignedKey(std::string_view claims, std::string_view secret = "secret",
                             std::string_view header = R"({"alg":"HS256"})") {
  const std::string message = net::EncodeBase64Url(header) + "." + net::EncodeBase64Url(claims);
  return message + "." + net::EncodeBase64Url(net::HmacSha256(secret).Sign(message));
}

// A secured API key, as Algolia's clients generate it.
inline std::string SecuredKeyOf(std::string_view parameters, std::string_view secret = "secret") {
  std::string text;
  for (const char byte : net::HmacSha256(secret).Sign(parameters))
    text += ToHex(static_cast<uint8_t>(byte), 2);
  std::string key = net::EncodeBase64Url(text.append(parameters));
  std::ranges::replace(key, '-', '+');
  std::ranges::replace(key, '_', '/');
  key.resize((key.size() + 3) / 4 * 4, '=');
  return key;
}

}  // namespace trifecta::test
