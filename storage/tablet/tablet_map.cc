#include "storage/tablet/tablet_map.h"

#include <utility>

#include "storage/base/check.h"

namespace trifecta::storage {
namespace {

std::vector<std::string> LowsBehindFirst(const std::vector<TabletPtr>& tablets) {
  std::vector<std::string> lows;
  for (size_t i = 1; i < tablets.size(); ++i) lows.push_back(tablets[i]->record.low);
  return lows;
}

}  // namespace

TabletPtr WithLow(const TabletPtr& tablet, std::string_view low) {
  auto moved = std::make_shared<Tablet>(*tablet);
  moved->record.low = low;
  return moved;
}

uint64_t WeightMaxOf(const Tablet& tablet) {
  const uint64_t entries = tablet.record.live + tablet.record.tombstones;
  if (tablet.file == nullptr || tablet.file->entries() != entries) return kWeightMax;
  return tablet.file->header().weight_max;
}

uint64_t ValueBytesOf(const Tablet& tablet) {
  if (tablet.file == nullptr) return 0;
  return tablet.file->header().entry_values.bytes + tablet.file->header().item_index.bytes;
}

TabletMap::TabletMap(std::vector<TabletPtr> tablets)
    : tablets_(std::move(tablets)), ranges_(LowsBehindFirst(tablets_)) {
  for (size_t i = 0; i < tablets_.size(); ++i) {
    const TabletRecord& record = tablets_[i]->record;
    TRIFECTA_CHECK(i == 0 ? record.low.empty() : tablets_[i - 1]->record.low < record.low);
    live_through_.push_back(LiveBefore(i) + record.live);
    entries_ += record.live + record.tombstones;
    bytes_ += record.file_bytes;
    value_bytes_ += ValueBytesOf(*tablets_[i]);
    weight_max_ = std::max(weight_max_, WeightMaxOf(*tablets_[i]));
  }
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
