// A batch of rows that a scan tests against posting lists.
//
// The position of a candidate in its batch is its lane. What a list says about the batch is a bit
// for each lane, so 64 candidates fit a word however far apart their ranks are. The candidates
// {3, 70, 900} and the list {5, 70, 900} give the lanes 1 and 2.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "storage/index/posting_list.h"

namespace trifecta::storage {

using Lanes = uint64_t;
inline constexpr size_t kLaneCount = 64;
inline constexpr Lanes kAllLanes = UINT64_MAX;

// Cuts the ranks below `rows` into batches that double in size.
struct RankBatches {
  uint32_t rows = 0, size = 0;

  // Where a batch from `begin` ends, if `count` (not 0) of the rows are candidates.
  uint32_t NextEnd(uint32_t begin, uint64_t count);
};

// One thread. Keeps its memory from batch to batch.
class Candidates {
 public:
  // Empties the batch, and returns it to be filled with ascending ranks.
  std::vector<uint32_t>* Refill() {
    ranks_.clear();
    ranks_.reserve(2 * kLaneCount);
    first_lanes_.clear();
    return &ranks_;
  }
  std::span<const uint32_t> ranks() const { return ranks_; }
  bool empty() const { return ranks_.empty(); }
  size_t words() const { return (ranks_.size() + kLaneCount - 1) / kLaneCount; }
  // The lanes of that word which have a candidate.
  Lanes InWord(size_t word) const {
    const size_t count = ranks_.size() - word * kLaneCount;
    return count < kLaneCount ? (Lanes{1} << count) - 1 : kAllLanes;
  }

  // Adds the candidates that a list has to `lanes`, which has words(). The batch is not empty.
  // Advances the list, and returns the work in the steps of Deadline.
  size_t Mark(PostingCursor* list, Lanes* lanes);

  // Removes the other candidates.
  void Keep(std::span<const Lanes> lanes);

 private:
  // Returns a function that marks any rank that is a candidate.
  auto MarkerOf(Lanes* lanes);

  std::vector<uint32_t> ranks_;
  // For each 2^shift_ ranks from the first candidate on, their first lane plus 1, or else 0.
  std::vector<uint32_t> first_lanes_;
  unsigned shift_ = 0;
};

}  // namespace trifecta::storage
