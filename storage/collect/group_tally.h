// Counts the items that `distinct` keeps of the counted matches. It takes their groups from a
// column of the index, or else from the items.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "storage/index/rows.h"
#include "storage/index/segment.h"
#include "storage/match/deadline.h"
#include "storage/query/match_counts.h"

namespace trifecta::storage {

// One thread. It charges its work and memory to the deadline, which the caller checks.
class GroupTally {
 public:
  // Both outlive it. The request has a grouping.
  GroupTally(const CountRequest* request, Deadline* deadline);

  void AddItem(const ItemView& item);
  // Returns the ranks that the column lacks, whose items the caller passes to AddItem.
  std::vector<uint32_t> AddRows(const SegmentPart& part, std::span<const RowBlock> blocks);
  // Says that a match was left out.
  void NoteOmission() { counts_.is_exact = false; }

  GroupCounts Take();

 private:
  void Add(GroupHash hash);
  size_t FirstSlotOf(GroupHash hash) const { return (hash & UINT32_MAX) * slots_.size() >> 32; }
  size_t SlotOf(GroupHash hash) const;
  // Makes room for so many groups.
  void Reserve(size_t groups);

  const Grouping& grouping_;
  const bool lists_groups_;
  Deadline& deadline_;
  std::vector<GroupHash> slots_;  // a table with linear probing; kNoGroup marks a free one
  std::vector<uint32_t> kept_;    // by slot; empty if each group keeps one item
  size_t groups_ = 0;
  uint64_t grouped_ = 0;  // the kept items of all slots
  size_t reads_left_ = CountRequest::kUsualMatches;
  bool is_full_ = false;  // a group has found no room
  GroupCounts counts_;
};

}  // namespace trifecta::storage
