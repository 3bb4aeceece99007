// Search keys: JSON Web Tokens (RFC 7519) signed with HS256, which allow only searches and clicks.
// Applications sign them with a secret that the nodes also have, so nothing is stored per key.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "net/api/grant.h"
#include "net/tls/hmac.h"
#include "storage/base/mutex.h"
#include "storage/base/status.h"

namespace trifecta::net {

// Leaves room for a prefix in the request target.
inline constexpr size_t kSearchKeyBytesMax = 4096;
// RFC 7518, section 3.2. Anyone who has a key can try to guess its secret offline.
inline constexpr size_t kSearchSecretBytesAdvised = 32;
inline constexpr size_t kSearchKeyCollectionsMax = 16;

// What a key is restricted to.
struct SearchScope {
  std::vector<std::string> collections;  // none: the default collection
  std::vector<std::string> tags;         // filters that always apply
  std::string id{};                      // the claim jti, which makes otherwise equal keys differ
};

// The signatures of keys that are no longer valid. A signature has no other spelling.
using RevokedKeys = std::set<std::string>;

// A key on each line, except for blank lines and those that begin with #. Errors quote nothing.
Result<RevokedKeys> ParseRevokedKeys(std::string_view bytes);

// Thread-safe.
class SearchKeys {
 public:
  // There is at least one secret. All of them verify, and the first signs.
  explicit SearchKeys(std::span<const std::string> secrets, RevokedKeys revoked = {});

  // `expires` is in seconds since 1970. The strings of `scope` are valid UTF-8.
  std::string Sign(std::optional<uint64_t> expires, const SearchScope& scope = {}) const;

  // Also takes Algolia's secured keys (net/api/algolia_key.h).
  // `now` is in seconds since 1970. An error says why the key is invalid, and never quotes it.
  Result<GrantPtr> Verify(std::string_view key, uint64_t now) const;
  // Of a key that Verify has accepted; 0 if it never expires.
  uint64_t SecondsLeft(std::string_view key, uint64_t now) const;

  size_t revoked_count() const { return revoked_.size(); }

 private:
  struct Verified;
  Result<std::shared_ptr<const Verified>> Decode(std::string_view key) const;
  Status CheckSignature(std::string_view message, const std::string& code) const;

  std::vector<HmacSha256> secrets_;
  const RevokedKeys revoked_;
  // A page sends the same key with every keystroke, so recent keys are cached by their hash.
  static constexpr size_t kCachedKeys = 1024;
  mutable Mutex mutex_;
  mutable std::array<std::shared_ptr<const Verified>, kCachedKeys> cache_
      TRIFECTA_GUARDED_BY(mutex_);
};

// The tags of a key, whoever signed it. None for other text.
std::vector<std::string> TagsOfUnverifiedKey(std::string_view key);

// Whether `text` has the three parts of a key, whatever they contain.
bool HasFormOfSearchKey(std::string_view text);

}  // namespace trifecta::net
