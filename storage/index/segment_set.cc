#include "storage/index/segment_set.h"

#include <algorithm>
#include <string>

namespace trifecta::storage {
namespace {

bool AnyOverlaps(std::span<const WordRange> ranges, const WordRange& range) {
  return std::ranges::any_of(ranges, [&](const WordRange& one) { return Overlap(one, range); });
}

}  // namespace

void LiveSegment::Kill(uint32_t row) {
  if (IsDead(row)) return;
  if (!std::exchange(owns_dead_, true)) {
    dead_ = std::make_shared<std::vector<uint64_t>>(dead().begin(), dead().end());
    dead_->resize(segment_->rows() / 64 + 1);
  }
  (*dead_)[row / 64] |= uint64_t{1} << row % 64;
  ++dead_rows_;
}

std::optional<SegmentSet::Place> SegmentSet::Find(std::string_view lead, const SortKey& row) const {
  for (size_t i = 0; i < segments.size(); ++i) {
    const std::optional<SegmentPart> part = segments[i]->Find(lead);
    if (!part) continue;
    const std::optional<uint32_t> rank = part->RankOf(row);
    if (rank && !segments[i].IsDead(part->first_row + *rank))
      return Place{i, part->first_row + *rank, *part};
  }
  return std::nullopt;
}

void SegmentSet::KillWithin(std::span<const WordRange> ranges,
                            const std::function<bool(std::string_view key)>& keep) {
  for (LiveSegment& segment : segments) {
    if (!AnyOverlaps(ranges, segment->range())) continue;
    for (uint32_t i = 0; i < segment->parts(); ++i) {
      const SegmentPart part = segment->Part(i);
      if (!AnyOverlaps(ranges, RangeOfPrefix(part.lead))) continue;
      std::string key(part.lead);
      for (uint32_t row = part.first_row; row < part.first_row + part.rows; ++row) {
        key.erase(part.lead.size()).append(part.Row(row - part.first_row).key);
        if (!segment.IsDead(row) && AnyContains(ranges, key) && !(keep && keep(key)))
          segment.Kill(row);
      }
    }
  }
}

void SegmentSet::Invalidate(std::span<const WordRange> ranges) {
  KillWithin(ranges);
  for (const WordRange& range : ranges) AddRange(&unindexed, range);
}

bool SegmentSet::Covers(const WordRange& range) const { return !AnyOverlaps(unindexed, range); }

}  // namespace trifecta::storage
