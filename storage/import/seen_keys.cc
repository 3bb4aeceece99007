#include "storage/import/seen_keys.h"

#include <algorithm>
#include <functional>
#include <utility>

namespace trifecta {

static uint8_t TagOf(uint64_t hash) { return hash >> 56 | 1; }

size_t SeenKeys::SlotOf(uint64_t hash) const {
  size_t slot = hash & (keys_.size() - 1);
  while (tags_[slot] != 0 && (tags_[slot] != TagOf(hash) || keys_[slot] != hash))
    slot = (slot + 1) & (keys_.size() - 1);
  return slot;
}

SeenKeys::Repeat SeenKeys::Add(std::string_view key, uint64_t content) {
  constexpr size_t kSlotsMin = 256;
  if (2 * size_ >= keys_.size()) {
    const size_t slots = std::max(kSlotsMin, 4 * keys_.size());
    const std::vector<uint64_t> keys = std::exchange(keys_, std::vector<uint64_t>(slots));
    const std::vector<uint32_t> contents = std::exchange(contents_, std::vector<uint32_t>(slots));
    tags_.assign(slots, 0);
    for (size_t i = 0; i < keys.size(); ++i) {
      if (keys[i] == 0) continue;
      const size_t slot = SlotOf(keys[i]);
      tags_[slot] = TagOf(keys[i]);
      keys_[slot] = keys[i];
      contents_[slot] = contents[i];
    }
  }
  const uint64_t hash = std::max<uint64_t>(1, std::hash<std::string_view>()(key));
  const auto folded = static_cast<uint32_t>(content ^ content >> 32);
  const size_t slot = SlotOf(hash);
  if (tags_[slot] != 0) return contents_[slot] == folded ? kSame : kOther;
  if (size_ == kSeenKeysMax) return kNew;
  ++size_;
  tags_[slot] = TagOf(hash);
  keys_[slot] = hash;
  contents_[slot] = folded;
  return kNew;
}

}  // namespace trifecta
