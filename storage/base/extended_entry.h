// Which entries need a later format: release bcc00388 cannot read extended ones, nor release 0.3.0
// wide ones, nor release 0.6.0 large ones. A file keeps its earlier version until it holds one, so
// that a node can be rolled back during a rolling upgrade.
#pragma once

#include <string_view>

#include "storage/base/entry.h"
#include "storage/base/expiry.h"
#include "storage/base/item.h"
#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/base/remembered.h"

namespace trifecta::storage {

// Also applies to range bounds.
inline bool IsExtendedKey(std::string_view key) {
  return HasLead(key) || key.size() > kWordBytesMax;
}

inline bool IsExtended(std::string_view key, bool has_value, bool blocked) {
  return has_value || blocked || IsExtendedKey(key);
}
inline bool IsExtended(const Entry& entry) {
  return IsExtended(entry.word, !entry.value.empty(), entry.blocked);
}

inline constexpr size_t kNarrowValueBytesMax = 7424;

// The value that a block remembers, or else `value` itself.
inline std::string_view InnerValue(std::string_view value) {
  if (!value.starts_with(kRememberedMark)) return value;
  Decoder from(value.substr(1));
  (void)from.Varint();
  return from.rest();
}

// Such an entry is wide, and needs a later format still.
inline bool HoldsExpiry(std::string_view value) { return ExpiryOf(InnerValue(value)) != 0; }

// Likewise. It is longer than the early formats allow, or has more tags.
inline bool IsLargeValue(std::string_view value) {
  constexpr size_t kTagsMax = 64;
  const std::string_view inner = InnerValue(value);
  return value.size() > kSmallValueBytesMax ||
         (inner.size() > 2 * kTagsMax && inner.starts_with(kTaggedBodyMark) &&
          ItemView({}, inner).tags().size() > kTagsMax);
}

// Whether the value is not narrow, or has a form of protocol 4, or is a block's memory of one.
inline bool IsWide(std::string_view key, std::string_view value) {
  return value.size() > kNarrowValueBytesMax ||
         (InnerValue(value).starts_with(kTaggedBodyMark) && key.starts_with(kCollectionsLead)) ||
         HoldsExpiry(value);
}

}  // namespace trifecta::storage
