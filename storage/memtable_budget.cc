#include "storage/memtable_budget.h"

#include <algorithm>
#include <string>

namespace trifecta::storage {

// Bytes that all active memtables may hold together. While one is merged that holds 2 / (parts + 1)
// of them, as even writes make it, both are at most twice what one memtable may hold.
uint64_t MemtableBudget::Limit(const TabletMap& tablets, size_t parts) const {
  // What makes a checkpoint worth it: the entries of half a tablet, and a quarter of the base's, so
  // that a word is rewritten about four times while the base doubles.
  constexpr uint64_t kBytesMin = 48u << 20;
  // A record and its share of the tree, and its word, which takes a sixth on disk.
  constexpr uint64_t kBytesPerEntry = 44, kWordExpansion = 6;
  constexpr uint64_t kShareOfBase = 4;
  const uint64_t word_bytes = (tablets.bytes() - tablets.value_bytes()) * kWordExpansion;
  const uint64_t share =
      (tablets.entries() * kBytesPerEntry + word_bytes + tablets.value_bytes()) / kShareOfBase;
  const uint64_t one = std::min(memtable_bytes_, std::max(share, kBytesMin));
  return 2 * one * (parts + 1) / (parts + 3);
}

bool MemtableBudget::IsExceeded(const View& view) const {
  // Each run costs a search about as much as a segment does, and large ones are never merged.
  constexpr uint64_t kLargeRunsMax = 8;
  const uint64_t limit = Limit(view.tablets, view.active.size());
  uint64_t sum = 0, most = 0, large_runs = 0;
  for (const MemtableSet::Part& part : view.active.parts()) {
    sum += part.memtable->bytes();
    most = std::max(most, part.memtable->bytes());
    if (const RecentItems* items = part.memtable->items())
      large_runs += items->snapshot().large_runs();
  }
  if (large_runs > kLargeRunsMax) return true;
  // Where writes go to few parts, these need not wait until all memory is full: their tablets are
  // few, too.
  return sum > limit || most > 4 * limit / (view.active.size() + 1);
}

double MemtableBudget::Lead(const View& view) const {
  constexpr double kFreeShare = 0.5;  // of the memory: nobody waits below it
  if (view.frozen == nullptr) return 0;

  // How much of the memory that was free after the freeze has been filled since.
  const auto limit = static_cast<double>(Limit(view.tablets, view.active.size()));
  const auto before = static_cast<double>(view.bytes_at_freeze);
  if (before >= limit) return 1;
  const double filled = (static_cast<double>(view.active.bytes()) - before) / (limit - before);
  if (filled >= 1) return 1;

  // How much of the frozen memtable's range is merged.
  double merged = 0;
  if (!view.tablets.empty()) {
    const size_t begin = view.tablets.IndexFor(view.frozen_low);
    const size_t end =
        view.frozen_end.empty() ? view.tablets.size() : view.tablets.IndexFor(view.frozen_end);
    if (view.merged_tablets > begin) {
      merged = static_cast<double>(view.merged_tablets - begin) /
               static_cast<double>(std::max(end, view.merged_tablets) + 1 - begin);
    }
  }
  return std::max(0.0, filled - std::max(kFreeShare, merged));
}

bool MemtableBudget::IsDoubled(const View& view) const {
  return view.active.bytes() >= 2 * Limit(view.tablets, view.active.size());
}

std::vector<MemtableSet::Part> MemtableBudget::NewParts(Epoch* epoch, const TabletMap& tablets,
                                                        std::string_view low, std::string_view end,
                                                        uint64_t merged) const {
  // Tablets that make a part worth it, and how many parts there are at most: 16 have 15/16 of what
  // more would save (storage/memtable/memtable_set.h).
  constexpr size_t kTabletsPerPart = 4;
  constexpr size_t kPartsMax = 16;
  const size_t parts = std::clamp<size_t>(tablets.size() / kTabletsPerPart, 1, kPartsMax);
  const size_t first = tablets.empty() ? 0 : tablets.IndexFor(low);
  const size_t last = end.empty() || tablets.empty() ? tablets.size() : tablets.IndexFor(end);
  const size_t here = last > first ? last - first : 0;
  const size_t count = std::max<size_t>(1, here * parts / std::max<size_t>(1, tablets.size()));
  // What a part holds at a checkpoint, if writes are even.
  const uint64_t expected_bytes = 2 * Limit(tablets, parts) / (parts + 1);
  std::vector<MemtableSet::Part> made;
  for (size_t i = 0; i < count; ++i) {
    const std::string part_low =
        i == 0 ? std::string(low) : tablets[first + here * i / count]->record.low;
    made.push_back({part_low, new Memtable(epoch, expected_bytes), merged});
  }
  return made;
}

}  // namespace trifecta::storage
