// The records of a memtable whose bodies a segment part has indexed already, as after a click or
// a change of the value alone.
//
// Such a record needs no tokens of its own: a search finds it through the lists of its old row.
// The new weights need not fall with the ranks, so a scan ends only when no later row can enter its
// page. A few heavy rows would delay that, and so the rows are divided into bands by weight.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "storage/index/feature.h"
#include "storage/index/rows.h"
#include "storage/index/segment.h"

namespace trifecta::storage {

struct MemtableRecord;

// Immutable. It keeps its segment, so it stays valid after that has been merged away.
class WeightOverlay {
 public:
  struct Row {
    uint32_t rank, length;
    uint64_t weight;
    const MemtableRecord* record;
    std::string_view id;

    SortKey key() const { return {0, weight, length, id}; }
  };
  class Band {
   public:
    // `rows` are sorted by rank, and outlive it.
    Band(std::vector<const Row*> rows, uint32_t part_rows);

    const Feature* feature() const { return feature_.get(); }
    // The same rows.
    Rows rows() const { return Rows(blocks_); }
    size_t bytes() const { return feature_->bytes() + blocks_.capacity() * sizeof(RowBlock); }
    // One of its rows has that rank.
    const Row& Find(uint32_t rank) const { return *rows_[IndexOf(rank)]; }
    // No row from this rank on has a better key.
    SortKey BestFrom(uint32_t rank) const;

   private:
    size_t IndexOf(uint32_t rank) const;

    std::vector<uint32_t> ranks_;
    std::vector<const Row*> rows_, best_from_;
    FeaturePtr feature_;
    std::vector<RowBlock> blocks_;
  };

  // `newer` has distinct ranks, which replace those of `older` unless that is null.
  WeightOverlay(SegmentPtr segment, const SegmentPart& part, const WeightOverlay* older,
                std::vector<Row> newer);

  const SegmentPart& part() const { return part_; }
  std::string_view lead() const { return part_.lead; }
  // By rank.
  std::span<const Row> rows() const { return rows_; }
  // The heaviest first.
  std::span<const Band> bands() const { return bands_; }
  uint64_t bytes() const { return bytes_; }

 private:
  SegmentPtr segment_;
  SegmentPart part_;
  std::vector<Row> rows_;
  std::vector<Band> bands_;
  uint64_t bytes_ = 0;
};

}  // namespace trifecta::storage
