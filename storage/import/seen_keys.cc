#include "storage/import/seen_keys.h"

#include <algorithm>
#include <functional>
#include <utility>

namespace trifecta {

size_t SeenKeys::SlotOf(uint64_t hash) const {
  size_t slot = hash & (keys_.size() - 1);
  while (keys_[slot] != 0 && keys_[slot] != hash) slot = (slot + 1) & (keys_.size() - 1);
  return slot;
}

SeenKeys::Repeat SeenKeys::Add(std::string_view key, uint64_t content) {
  constexpr size_t kSlotsMin = 256;
  if (2 * size_ >= keys_.size()) {
    const size_t slots = std::max(kSlotsMin, 4 * keys_.size());
    const std::vector<uint64_t> keys = std::exchange(keys_, std::vector<uint64_t>(slots));
    const std::vector<uint32_t> contents = std::exchange(contents_, std::vector<uint32_t>(slots));
    for (size_t i = 0; i < keys.size(); ++i) {
      const size_t slot = SlotOf(keys[i]);
      keys_[slot] = keys[i];
      contents_[slot] = contents[i];
    }
  }
  const uint64_t hash = std::max<uint64_t>(1, std::hash<std::string_view>()(key));
  const auto folded = static_cast<uint32_t>(content ^ content >> 32);
  const size_t slot = SlotOf(hash);
  if (keys_[slot] != 0) return contents_[slot] == folded ? kSame : kOther;
  if (size_ == kSeenKeysMax) return kNew;
  ++size_;
  keys_[slot] = hash;
  contents_[slot] = folded;
  return kNew;
}

}  // namespace trifecta
