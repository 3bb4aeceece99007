#include "storage/memtable/weight_overlay.h"

#include <algorithm>
#include <iterator>
#include <numeric>
#include <utility>

namespace trifecta::storage {
namespace {

bool IsHeavierRow(const WeightOverlay::Row* a, const WeightOverlay::Row* b) {
  return a->weight != b->weight ? a->weight > b->weight : a->length < b->length;
}

uint64_t WeightAt(size_t place, std::vector<const WeightOverlay::Row*> rows) {
  std::ranges::nth_element(rows, rows.begin() + static_cast<ptrdiff_t>(place), std::greater(),
                           &WeightOverlay::Row::weight);
  return rows[place]->weight;
}

}  // namespace

WeightOverlay::Band::Band(std::vector<const Row*> rows, uint32_t part_rows)
    : ranks_(rows.size()), rows_(std::move(rows)), best_from_(rows_) {
  std::ranges::transform(rows_, ranks_.begin(), &Row::rank);
  for (size_t i = rows_.size() - 1; i > 0; --i)
    best_from_[i - 1] = std::min(rows_[i - 1], best_from_[i], IsHeavierRow);
  feature_ = Feature::Of(ranks_, part_rows);
  for (const uint32_t rank : ranks_) {
    if (blocks_.empty() || blocks_.back().index != rank / 64) blocks_.push_back({rank / 64, 0});
    blocks_.back().bits |= uint64_t{1} << rank % 64;
  }
}

size_t WeightOverlay::Band::IndexOf(uint32_t rank) const {
  return std::lower_bound(ranks_.begin(), ranks_.end() - 1, rank) - ranks_.begin();
}

SortKey WeightOverlay::Band::BestFrom(uint32_t rank) const {
  const Row& best = *best_from_[IndexOf(rank)];
  return {0, best.weight, best.length};
}

WeightOverlay::WeightOverlay(SegmentPtr segment, const SegmentPart& part,
                             const WeightOverlay* older, std::vector<Row> newer)
    : segment_(std::move(segment)), part_(part) {
  constexpr size_t kBandGrowth = 8, kBandRowsMin = 256;
  std::ranges::sort(newer, {}, &Row::rank);
  const std::span<const Row> kept = older == nullptr ? std::span<const Row>() : older->rows();
  rows_.reserve(kept.size() + newer.size());
  std::ranges::set_union(newer, kept, std::back_inserter(rows_), {}, &Row::rank, &Row::rank);
  bytes_ = sizeof(WeightOverlay) + rows_.capacity() * (sizeof(Row) + 3 * sizeof(void*));

  std::vector<const Row*> rest(rows_.size());
  std::iota(rest.begin(), rest.end(), rows_.data());
  while (!rest.empty()) {
    const uint64_t most = rest.size() < kBandGrowth * kBandRowsMin
                              ? UINT64_MAX
                              : WeightAt(rest.size() / kBandGrowth, rest);
    const auto lighter = std::stable_partition(
        rest.begin(), rest.end(), [most](const Row* row) { return row->weight > most; });
    bytes_ += bands_.emplace_back(std::vector(lighter, rest.end()), part.rows).bytes();
    rest.erase(lighter, rest.end());
  }
  std::ranges::reverse(bands_);
}

}  // namespace trifecta::storage
