// The entries and bounds that base files and manifests of format 1 cannot hold.
#pragma once

#include <string_view>

#include "storage/base/entry.h"
#include "storage/base/key.h"
#include "storage/base/limits.h"

namespace trifecta::storage {

// Also applies to range bounds.
inline bool IsExtendedKey(std::string_view key) {
  return HasLead(key) || key.size() > kWordBytesMax;
}

inline bool IsExtended(const Entry& entry) {
  return !entry.value.empty() || entry.blocked || IsExtendedKey(entry.word);
}

}  // namespace trifecta::storage
