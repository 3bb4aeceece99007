#include "storage/tablet/delta_policy.h"

#include <algorithm>
#include <bit>

namespace trifecta::storage {
namespace {

// A store of so many full tablets is rewritten in a second or two.
constexpr uint64_t kSmallStoreTablets = 4;
// The changed share from which a tablet is rewritten, and twice that if the merge is put off.
constexpr double kRewriteShare = 0.5;
// A delta is merged with the newer ones when these have so many times its entries: three of equal
// size become one.
constexpr double kTierRatio = 1.5;

double Ratio(uint64_t part, uint64_t whole) {
  return static_cast<double>(part) / static_cast<double>(std::max<uint64_t>(whole, 1));
}

uint64_t SliceBytes(const Tablet& tablet, size_t delta) {
  const BaseFile& file = *tablet.deltas[delta];
  const uint64_t bytes = file.header().sections[kEntries].bytes + file.header().entry_values.bytes;
  return bytes * tablet.record.deltas[delta].entries / std::max<uint64_t>(file.entries(), 1);
}

// By entries or by bytes, whichever is more. A deletion counts twice, because a rewrite frees
// space.
double ChangedShare(const Tablet& tablet, MemtableRecords records) {
  constexpr size_t kSample = 64, kUsualCompression = 2;
  uint64_t entries = records.size(), bytes = 0;
  const size_t step = records.size() / kSample + 1;
  for (size_t i = 0; i < records.size(); i += step) {
    entries += records[i]->live_change < 0 ? step : 0;
    bytes += records[i]->value().size() * step / kUsualCompression;
  }
  for (size_t i = 0; i < tablet.deltas.size(); ++i) {
    const DeltaRecord& slice = tablet.record.deltas[i];
    entries += slice.entries + static_cast<uint64_t>(std::max<int64_t>(0, -slice.live_change));
    bytes += SliceBytes(tablet, i);
  }
  return std::max(Ratio(entries, tablet.file->entries()), Ratio(bytes, tablet.record.file_bytes));
}

bool HasDeletions(const Tablet& tablet, MemtableRecords records) {
  return std::ranges::any_of(records, &MemtableRecord::tombstone) ||
         std::ranges::any_of(tablet.deltas, [](const BaseFilePtr& delta) {
           return delta->header().tombstones != 0;
         });
}

}  // namespace

DeltaPolicy::DeltaPolicy(const TabletMap* tablets, uint64_t tablet_bytes)
    : tablets_(*tablets),
      is_small_(tablets->bytes() <= kSmallStoreTablets * tablet_bytes),
      // One more from 1,024 tablets on and with each factor of 4, which keeps rewriting
      // logarithmic.
      deltas_max_(std::clamp<size_t>(std::bit_width(tablets->size() / 2) / 2, 4, kDeltasMax)) {
  for (const TabletPtr& tablet : tablets->tablets()) {
    for (const DeltaRecord& slice : tablet->record.deltas)
      used_[slice.file_number] += slice.entries;
  }
}

DeltaPolicy::Choice DeltaPolicy::Choose(const Tablet& tablet, MemtableRecords records,
                                        Effort effort) const {
  Choice choice{LayersToKeep(tablet, records, effort)};
  for (size_t i = choice.kept_layers; i < tablet.layers(); ++i) {
    choice.entries += i == 0 ? tablet.file->entries() : tablet.record.deltas[i - 1].entries;
    choice.bytes += i == 0 ? tablet.record.file_bytes : SliceBytes(tablet, i - 1);
  }
  return choice;
}

uint64_t DeltaPolicy::BacklogBytes() const {
  uint64_t bytes = 0;
  for (const TabletPtr& tablet : tablets_.tablets())
    bytes += Choose(*tablet, {}, Effort::kUsual).bytes;
  return bytes;
}

size_t DeltaPolicy::LayersToKeep(const Tablet& tablet, MemtableRecords records,
                                 Effort effort) const {
  if (records.empty() && (tablet.deltas.empty() || tablet.damaged() || effort == Effort::kLeast)) {
    return tablet.layers();
  }
  // A record lacks the older state if that was unreadable, so it must not hide a corrupt layer.
  if (is_small_ || tablet.damaged()) return 0;
  if (effort == Effort::kReclaim && HasDeletions(tablet, records)) return 0;
  if (ChangedShare(tablet, records) >= (effort == Effort::kLeast ? 2 : 1) * kRewriteShare) return 0;
  const bool is_sorted_load =
      !records.empty() && EndsBefore(tablet, records[(records.size() - 1) / 2]->word());
  if (is_sorted_load) return 0;
  if (effort == Effort::kLeast) return std::min(tablet.layers(), deltas_max_);
  return TiersToKeep(tablet, records.size());
}

size_t DeltaPolicy::TiersToKeep(const Tablet& tablet, uint64_t new_entries) const {
  size_t kept = tablet.layers(), most_due = kept;
  double highest = 0;
  uint64_t newer = new_entries;
  for (size_t layer = tablet.deltas.size(); layer > 0; --layer) {
    const DeltaRecord& slice = tablet.record.deltas[layer - 1];
    const double ratio = Ratio(newer, slice.entries);
    const bool pins_garbage = 2 * used_.at(slice.file_number) < tablet.layer(layer)->entries();
    if (ratio >= kTierRatio || pins_garbage) kept = layer;
    if (ratio > highest) {
      highest = ratio;
      most_due = layer;
    }
    newer += slice.entries;
  }
  return new_entries > 0 && kept > deltas_max_ ? most_due : kept;
}

}  // namespace trifecta::storage
