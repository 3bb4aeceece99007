#include "storage/index/candidates.h"

#include <algorithm>
#include <bit>

namespace trifecta::storage {

uint32_t RankBatches::NextEnd(uint32_t begin, uint64_t count) {
  constexpr uint32_t kCandidatesMax = 1'024;
  constexpr uint64_t kSpanMax = 1 << 18;  // bounds a batch, however its candidates cluster
  const uint64_t span = std::min(kSpanMax, uint64_t{size} * rows / count + 1);
  size = std::min(2 * size, kCandidatesMax);
  return static_cast<uint32_t>(std::min<uint64_t>(rows, begin + span));
}

auto Candidates::MarkerOf(Lanes* lanes) {
  constexpr size_t kSlotsPerCandidate = 16;
  const uint32_t first = ranks_.front(), span = ranks_.back() - first;
  if (first_lanes_.empty()) {
    shift_ = std::bit_width(span / (kSlotsPerCandidate * ranks_.size()));
    first_lanes_.resize((span >> shift_) + 1);
    // Only a malformed list puts a candidate outside the span.
    for (auto lane = static_cast<uint32_t>(ranks_.size()); lane > 0; --lane)
      first_lanes_[std::min(ranks_[lane - 1] - first, span) >> shift_] = lane;
  }
  return
      [=, ranks = ranks_.data(), first_lanes = first_lanes_.data(), shift = shift_](uint32_t rank) {
        if (rank - first > span) return;
        uint32_t lane = first_lanes[(rank - first) >> shift];
        if (lane-- == 0) return;
        while (ranks[lane] - first < rank - first) ++lane;
        lanes[lane / kLaneCount] |= Lanes{ranks[lane] == rank} << lane % kLaneCount;
      };
}

size_t Candidates::Mark(PostingCursor* list, Lanes* lanes) {
  constexpr uint64_t kRanksPerSeek = 12, kRanksPerStep = 4, kBitsPerStep = 8;
  const uint32_t begin = ranks_.front(), end = ranks_.back() + 1;
  if (list->rank() >= end) return 0;
  const auto mark_each = [&](const auto& has) {
    for (size_t first = 0; first < ranks_.size(); first += kLaneCount) {
      Lanes found = 0, bit = 1;
      for (const uint32_t rank :
           ranks().subspan(first, std::min(kLaneCount, ranks_.size() - first))) {
        found |= bit & -Lanes{has(rank)};
        bit <<= 1;
      }
      lanes[first / kLaneCount] |= found;
    }
  };
  if (list->is_bitmap()) {
    mark_each([list](uint32_t rank) { return list->Contains(rank); });
    return 1 + ranks_.size() / kBitsPerStep;
  }
  const uint64_t reading = uint64_t{list->count()} * (end - begin) / list->universe();
  const uint64_t seeking = kRanksPerSeek * ranks_.size();
  if (reading < seeking) {
    list->Seek(begin);
    list->VisitBelow(end, MarkerOf(lanes));
  } else {
    mark_each([list](uint32_t rank) {
      list->Seek(rank);
      return list->rank() == rank;
    });
  }
  return 2 + std::min(reading, seeking) / kRanksPerStep;
}

void Candidates::Keep(std::span<const Lanes> lanes) {
  size_t kept = 0;
  VisitBits(lanes, [&](uint32_t lane) { ranks_[kept++] = ranks_[lane]; });
  if (kept < ranks_.size()) first_lanes_.clear();
  ranks_.resize(kept);
}

}  // namespace trifecta::storage
