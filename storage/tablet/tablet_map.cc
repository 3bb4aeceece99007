#include "storage/tablet/tablet_map.h"

#include <unordered_set>
#include <utility>

#include "storage/base/check.h"

namespace trifecta::storage {
namespace {

std::vector<std::string> LowsBehindFirst(const std::vector<TabletPtr>& tablets) {
  std::vector<std::string> lows;
  for (size_t i = 1; i < tablets.size(); ++i) lows.push_back(tablets[i]->record.low);
  return lows;
}

uint64_t EarliestExpiryOf(const Tablet& tablet) {
  uint64_t earliest = UINT64_MAX;
  for (size_t i = 0; i < tablet.layers() && tablet.layer(i) != nullptr; ++i) {
    const uint64_t own = tablet.layer(i)->header().earliest_expiry;
    if (own != 0) earliest = std::min(earliest, own);
  }
  return earliest;
}

}  // namespace

TabletPtr WithLow(const TabletPtr& tablet, std::string_view low) {
  auto moved = std::make_shared<Tablet>(*tablet);
  moved->record.low = low;
  return moved;
}

uint64_t WeightMaxOf(const Tablet& tablet, size_t layer) {
  if (layer > 0) {
    const BaseFile& delta = *tablet.layer(layer);
    return delta.entries() == 0 ? kWeightMax : delta.header().weight_max;
  }
  const uint64_t entries = tablet.record.live + tablet.record.tombstones;
  if (tablet.file == nullptr || tablet.file->entries() != entries) return kWeightMax;
  return tablet.file->header().weight_max;
}

std::map<uint64_t, const BaseFile*> FilesOf(std::span<const TabletPtr> tablets) {
  std::map<uint64_t, const BaseFile*> files;
  for (const TabletPtr& tablet : tablets) {
    size_t layer = 0;
    for (const LayerFile& file : tablet->record.Files())
      files[file.number] = tablet->layer(layer++).get();
  }
  return files;
}

uint64_t ValueBytesOf(const Tablet& tablet) {
  if (tablet.file == nullptr) return 0;
  return tablet.file->header().entry_values.bytes + tablet.file->header().item_index.bytes;
}

TabletMap::TabletMap(std::vector<TabletPtr> tablets)
    : tablets_(std::move(tablets)), ranges_(LowsBehindFirst(tablets_)) {
  std::unordered_set<uint64_t> deltas;
  for (size_t i = 0; i < tablets_.size(); ++i) {
    const TabletRecord& record = tablets_[i]->record;
    TRIFECTA_CHECK(i == 0 ? record.low.empty() : tablets_[i - 1]->record.low < record.low);
    live_through_.push_back(LiveBefore(i) + record.live);
    entries_ += record.live + record.tombstones;
    bytes_ += record.file_bytes;
    value_bytes_ += ValueBytesOf(*tablets_[i]);
    weight_max_ = std::max(weight_max_, WeightMaxOf(*tablets_[i]));
    earliest_expiry_ = std::min(earliest_expiry_, EarliestExpiryOf(*tablets_[i]));
    for (size_t layer = 1; layer < tablets_[i]->layers(); ++layer) {
      const DeltaRecord& slice = record.deltas[layer - 1];
      live_through_.back() += static_cast<uint64_t>(slice.live_change);
      entries_ += slice.entries;
      if (!deltas.insert(slice.file_number).second) continue;
      delta_bytes_ += slice.file_bytes;
      value_bytes_ += tablets_[i]->layer(layer)->header().entry_values.bytes;
      weight_max_ = std::max(weight_max_, WeightMaxOf(*tablets_[i], layer));
    }
  }
  delta_files_ = deltas.size();
  bytes_ += delta_bytes_;
}

uint64_t TabletMap::RoomForMerges() const {
  uint64_t largest = 0;
  for (const TabletPtr& tablet : tablets_) {
    if (ValueBytesOf(*tablet) == 0 && tablet->deltas.empty()) continue;
    uint64_t bytes = 2 * tablet->record.file_bytes;
    // A delta stays until the last of its slices is copied.
    for (const DeltaRecord& slice : tablet->record.deltas) bytes += slice.file_bytes;
    largest = std::max(largest, bytes);
  }
  return largest;
}

std::vector<TabletPtr> TabletMap::Replaced(size_t begin, size_t end,
                                           std::span<const TabletPtr> others) const {
  std::vector<TabletPtr> tablets(tablets_.begin(),
                                 tablets_.begin() + static_cast<ptrdiff_t>(begin));
  tablets.insert(tablets.end(), others.begin(), others.end());
  tablets.insert(tablets.end(), tablets_.begin() + static_cast<ptrdiff_t>(end), tablets_.end());
  return tablets;
}

}  // namespace trifecta::storage
