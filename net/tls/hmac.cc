#include "net/tls/hmac.h"

#include <openssl/core_names.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/params.h>
#include <openssl/sha.h>

#include <algorithm>
#include <array>
#include <stdexcept>

#include "storage/base/text.h"

namespace trifecta::net {
namespace {

using MacContext = std::unique_ptr<EVP_MAC_CTX, decltype(&EVP_MAC_CTX_free)>;

const unsigned char* Unsigned(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

unsigned char* Unsigned(std::string* bytes) {
  return reinterpret_cast<unsigned char*>(bytes->data());
}

void RequireMac(bool succeeded) {
  if (!succeeded) throw std::runtime_error("OpenSSL cannot compute HMAC-SHA-256");
}

}  // namespace

HmacSha256::HmacSha256(std::string_view secret) {
  const std::unique_ptr<EVP_MAC, decltype(&EVP_MAC_free)> mac(
      EVP_MAC_fetch(nullptr, OSSL_MAC_NAME_HMAC, nullptr), EVP_MAC_free);
  RequireMac(mac != nullptr);
  MacContext context(EVP_MAC_CTX_new(mac.get()), EVP_MAC_CTX_free);
  std::string digest = OSSL_DIGEST_NAME_SHA2_256;
  const std::array parameters = {
      OSSL_PARAM_construct_utf8_string(OSSL_MAC_PARAM_DIGEST, digest.data(), 0),
      OSSL_PARAM_construct_end()};
  RequireMac(context != nullptr &&
             EVP_MAC_init(context.get(), Unsigned(secret), secret.size(), parameters.data()) == 1);
  keyed_ = std::move(context);
}

std::string HmacSha256::Sign(std::string_view message) const {
  const MacContext context(EVP_MAC_CTX_dup(keyed_.get()), EVP_MAC_CTX_free);
  std::string code(SHA256_DIGEST_LENGTH, '\0');
  size_t size = 0;
  RequireMac(context != nullptr &&
             EVP_MAC_update(context.get(), Unsigned(message), message.size()) == 1 &&
             EVP_MAC_final(context.get(), Unsigned(&code), &size, code.size()) == 1);
  return code;
}

bool HmacSha256::Verify(std::string_view message, std::string_view code) const {
  return EqualInConstantTime(code, Sign(message));
}

std::string Sha256Hex(std::string_view bytes) {
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  RequireMac(SHA256(Unsigned(bytes), bytes.size(), digest.data()) != nullptr);
  std::string hex;
  for (const unsigned char byte : digest) hex += ToHex(byte, 2);
  return hex;
}

bool EqualInConstantTime(std::string_view a, std::string_view b) {
  return a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

std::string EncodeBase64Url(std::string_view bytes) {
  std::string text((bytes.size() + 2) / 3 * 4 + 1, '\0');  // OpenSSL appends a zero
  EVP_EncodeBlock(Unsigned(&text), Unsigned(bytes), static_cast<int>(bytes.size()));
  text.resize((bytes.size() * 4 + 2) / 3);
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  return text;
}

std::optional<std::string> DecodeBase64Url(std::string_view text) {
  std::string padded(text);
  std::ranges::replace(padded, '-', '+');
  std::ranges::replace(padded, '_', '/');
  padded.resize((text.size() + 3) / 4 * 4, 'A');
  std::string bytes(padded.size() / 4 * 3, '\0');
  if (EVP_DecodeBlock(Unsigned(&bytes), Unsigned(padded), static_cast<int>(padded.size())) < 0) {
    return std::nullopt;
  }
  bytes.resize(text.size() * 3 / 4);
  // OpenSSL also accepts white space, padding and unused bits.
  if (EncodeBase64Url(bytes) != text) return std::nullopt;
  return bytes;
}

}  // namespace trifecta::net
