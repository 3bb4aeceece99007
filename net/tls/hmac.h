// HMAC-SHA-256 and base64url, the two primitives of a JSON Web Token, from OpenSSL.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

struct evp_mac_ctx_st;

namespace trifecta::net {

// Immutable and thread-safe. Throws std::runtime_error if OpenSSL fails, as it does without memory.
class HmacSha256 {
 public:
  explicit HmacSha256(std::string_view secret);

  // The 32-byte code of `message`.
  std::string Sign(std::string_view message) const;
  // Takes the same time wherever `code` differs from the right one.
  bool Verify(std::string_view message, std::string_view code) const;

 private:
  // Already keyed, which is most of the work for a short message.
  std::shared_ptr<const evp_mac_ctx_st> keyed_;
};

// In lower-case hexadecimal.
std::string Sha256Hex(std::string_view bytes);

// Takes the same time wherever they differ. Their lengths are not kept secret.
bool EqualInConstantTime(std::string_view a, std::string_view b);

// RFC 4648, section 5, without padding.
std::string EncodeBase64Url(std::string_view bytes);
// Accepts only what EncodeBase64Url returns, so that the same bytes have one encoding.
std::optional<std::string> DecodeBase64Url(std::string_view text);

}  // namespace trifecta::net
