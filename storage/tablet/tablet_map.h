// The tablets of a store: neighbouring ranges of words, each with a base file. Immutable; a
// checkpoint makes a new map.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "storage/base/range_index.h"
#include "storage/tablet/tablet.h"

namespace trifecta::storage {

// The same file for a range that begins at `low`.
TabletPtr WithLow(const TabletPtr& tablet, std::string_view low);

// No word of the layer weighs more. kWeightMax for a file that cannot be read: nothing is known
// then.
uint64_t WeightMaxOf(const Tablet& tablet, size_t layer = 0);

// The files of all their layers, by number.
std::map<uint64_t, const BaseFile*> FilesOf(std::span<const TabletPtr> tablets);

// How much of the tablet's file is values and their index. 0 for a file that cannot be read.
uint64_t ValueBytesOf(const Tablet& tablet);

// Any thread.
class TabletMap {
 public:
  TabletMap() = default;
  // In order of their lowest words; the first tablet's is "", so that they leave no gap. Checked: a
  // word between two tablets would be lost with the log that held it.
  explicit TabletMap(std::vector<TabletPtr> tablets);

  bool empty() const { return tablets_.empty(); }
  size_t size() const { return tablets_.size(); }
  const TabletPtr& operator[](size_t i) const { return tablets_[i]; }
  const std::vector<TabletPtr>& tablets() const { return tablets_; }
  // These tablets with `others` in the place of [begin, end).
  std::vector<TabletPtr> Replaced(size_t begin, size_t end,
                                  std::span<const TabletPtr> others) const;

  // Live words of the tablets before tablet i, which may be size(): as their records have them.
  uint64_t LiveBefore(size_t i) const { return i == 0 ? 0 : live_through_[i - 1]; }

  // Sums over all base and delta files, as their records have them.
  uint64_t entries() const { return entries_; }
  uint64_t bytes() const { return bytes_; }
  uint64_t value_bytes() const { return value_bytes_; }
  uint64_t delta_files() const { return delta_files_; }
  uint64_t delta_bytes() const { return delta_bytes_; }
  // Merges and purges need room for two tablets. Values and deltas make a tablet larger than
  // StoreOptions::reserved_bytes allows for.
  uint64_t RoomForMerges() const;
  // No word of any tablet weighs more.
  uint64_t weight_max() const { return weight_max_; }
  // Of all files; UINT64_MAX if nothing expires.
  uint64_t earliest_expiry() const { return earliest_expiry_; }

  // The tablet whose range holds `word`. Not when empty.
  size_t IndexFor(std::string_view word) const { return ranges_.IndexFor(word); }
  const Tablet& For(std::string_view word) const { return *tablets_[IndexFor(word)]; }
  // Leaves `found` if there is no tablet.
  Status Find(std::string_view word, Lookup* found) const {
    return empty() ? Status::Ok() : For(word).Find(word, found);
  }
  // Whether tablet i shares the file of this layer with the tablet before it.
  bool SharesWithPrevious(size_t i, size_t layer) const {
    return layer > 0 && std::ranges::count(tablets_[i - 1]->deltas, tablets_[i]->layer(layer)) != 0;
  }
  // The first word beyond tablet i, "" for the last.
  std::string_view EndOf(size_t i) const {
    return i + 1 < tablets_.size() ? std::string_view(tablets_[i + 1]->record.low)
                                   : std::string_view();
  }
  WordRange RangeOf(size_t i) const { return {tablets_[i]->record.low, std::string(EndOf(i))}; }

 private:
  std::vector<TabletPtr> tablets_;
  RangeIndex ranges_;
  std::vector<uint64_t> live_through_;  // of the tablets up to each, it included
  uint64_t entries_ = 0, bytes_ = 0, value_bytes_ = 0, weight_max_ = 0;
  uint64_t delta_files_ = 0, delta_bytes_ = 0, earliest_expiry_ = UINT64_MAX;
};

}  // namespace trifecta::storage
