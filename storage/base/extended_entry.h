// Which entries need a later format: release bcc00388 cannot read extended ones, nor release 0.3.0
// wide ones. A file keeps its earlier version until it holds one, so that a node can be rolled back
// during a rolling upgrade.
#pragma once

#include <string_view>

#include "storage/base/entry.h"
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

// Whether the value is longer than that, or is a body of protocol 4, or a block's memory of one.
inline bool IsWide(std::string_view key, std::string_view value) {
  if (value.size() > kNarrowValueBytesMax) return true;
  if (value.starts_with(kRememberedMark)) {
    Decoder from(value.substr(1));
    (void)from.Varint();
    value = from.rest();
  }
  return value.starts_with(kTaggedBodyMark) && key.starts_with(kCollectionsLead);
}

}  // namespace trifecta::storage
