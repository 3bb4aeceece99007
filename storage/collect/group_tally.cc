#include "storage/collect/group_tally.h"

#include <algorithm>
#include <bit>
#include <cassert>
#include <iterator>
#include <utility>

#include "storage/index/number_column.h"

namespace trifecta::storage {

GroupTally::GroupTally(const CountRequest* request, Deadline* deadline)
    : grouping_(*request->grouping), lists_groups_(request->lists_groups), deadline_(*deadline) {
  Reserve(1);
}

GroupCounts::Group& GroupTally::SlotOf(GroupHash hash) {
  assert(hash != kNoGroup && groups_ < slots_.size());
  for (size_t i = hash;; ++i) {
    GroupCounts::Group& slot = slots_[i & (slots_.size() - 1)];
    if (slot.hash == hash || slot.hash == kNoGroup) return slot;
  }
}

void GroupTally::Reserve(size_t groups) {
  constexpr size_t kSlotsMin = 256, kGrowth = 4, kSlotsPerStep = 4;
  if (2 * groups <= slots_.size()) return;
  std::vector<GroupCounts::Group> old(std::max(kSlotsMin, kGrowth * slots_.size()));
  deadline_.Hold(old.size() * sizeof(old[0]));
  deadline_.Spend(old.size() / kSlotsPerStep);
  old.swap(slots_);
  for (const GroupCounts::Group& one : old) {
    if (one.hash != kNoGroup) SlotOf(one.hash) = one;
  }
}

void GroupTally::Add(GroupHash hash) {
  if (hash == kNoGroup) return void(++counts_.unlisted);
  GroupCounts::Group& slot = SlotOf(hash);
  if (slot.kept == grouping_.per_group) return;
  const bool is_new = slot.hash == kNoGroup;
  if (is_new && groups_ == GroupCounts::kGroupsMax) return void(is_full_ = true);
  slot = {hash, slot.kept + 1};
  ++grouped_;
  if (is_new) Reserve(++groups_);
}

void GroupTally::AddItem(const ItemView& item) {
  size_t steps = Deadline::kEntrySteps;
  Add(grouping_.Of(item, &steps));
  deadline_.Spend(steps);
}

std::vector<uint32_t> GroupTally::AddRows(const SegmentPart& part,
                                          std::span<const RowBlock> blocks) {
  const NumberColumn column(part, grouping_.column, [this](size_t steps) {
    return !grouping_.column.empty() && deadline_.Spend(steps);
  });
  std::vector<uint32_t> unread;
  for (const RowBlock& block : blocks) {
    if (is_full_ || (column.empty() && !counts_.is_exact) ||
        !deadline_.Spend(std::popcount(uint64_t{block.bits})))
      break;
    for (uint64_t rest = block.bits; rest != 0; rest &= rest - 1) {
      const uint32_t rank = 64 * block.index + std::countr_zero(rest);
      if (const NumberSpan stored = column.At(rank); !stored.empty()) {
        Add(std::bit_cast<GroupHash>(stored.least));
      } else if (unread.size() < reads_left_) {
        unread.push_back(rank);
      } else {
        NoteOmission();
      }
    }
  }
  reads_left_ -= unread.size();
  return unread;
}

GroupCounts GroupTally::Take() {
  counts_.is_exact &= !is_full_;
  if (lists_groups_) {
    counts_.listed.reserve(groups_);
    std::ranges::copy_if(slots_, std::back_inserter(counts_.listed),
                         [](const GroupCounts::Group& one) { return one.hash != kNoGroup; });
  } else {
    counts_.unlisted += grouped_;
  }
  return std::move(counts_);
}

}  // namespace trifecta::storage
