// A range of keys on disk: a base file, and above it slices of a few delta files.
//
// A delta file is shared by neighboring tablets. Each tablet reads only its slice, and lets go of
// it independently. The newest layer that has a key has its whole state.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "storage/tablet/base_file.h"
#include "storage/tablet/manifest.h"

namespace trifecta::storage {

using BaseFilePtr = std::shared_ptr<const BaseFile>;

struct Tablet {
  TabletRecord record;
  BaseFilePtr file;
  std::vector<BaseFilePtr> deltas{};  // those of record.deltas, oldest first

  // Layer 0 is the base file.
  size_t layers() const { return deltas.size() + 1; }
  const BaseFilePtr& layer(size_t i) const { return i == 0 ? file : deltas[i - 1]; }
  void AddLayer(const BaseFilePtr& next) {
    (file == nullptr ? file : deltas.emplace_back()) = next;
  }

  // A layer in which corruption was found, or null.
  const BaseFile* FindDamaged() const;
  bool damaged() const { return FindDamaged() != nullptr; }
  // May also be true for items outside its slices.
  bool has_items() const;
  uint64_t DeltaEntries() const;

  Status Find(std::string_view key, Lookup* found) const;
  // Prefetches what FindAbove reads first, and returns its `bits`.
  FilterKey FetchFilters(std::string_view key) const {
    if (deltas.empty()) return {};
    const FilterKey bits(key);
    for (const BaseFilePtr& delta : deltas) delta->FetchFilter(bits);
    return bits;
  }
  // Searches the layers above `floor`, unless `found` is known already.
  Status FindAbove(size_t floor, std::string_view key, FilterKey bits, Lookup* found) const;
  // Whether the entry that `source` has for the key is the newest of this tablet.
  Result<bool> IsNewestIn(const BaseFile* source, std::string_view key) const;
  // Live keys below `key`.
  Result<uint64_t> Rank(std::string_view key) const;
};
using TabletPtr = std::shared_ptr<const Tablet>;

}  // namespace trifecta::storage
