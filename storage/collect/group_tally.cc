#include "storage/collect/group_tally.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cassert>
#include <utility>

#include "storage/index/number_column.h"

namespace trifecta::storage {

GroupTally::GroupTally(const CountRequest* request, Deadline* deadline)
    : grouping_(*request->grouping), lists_groups_(request->lists_groups), deadline_(*deadline) {
  Reserve(1);
}

inline size_t GroupTally::SlotOf(GroupHash hash) const {
  assert(hash != kNoGroup && groups_ < slots_.size());
  size_t i = FirstSlotOf(hash);
  while (slots_[i] != hash && slots_[i] != kNoGroup) i = i + 1 == slots_.size() ? 0 : i + 1;
  return i;
}

void GroupTally::Reserve(size_t groups) {
  constexpr size_t kSlotsMin = 256, kSlotsPerStep = 8;
  // That is less than the blocks that the heap returns to the system after each search.
  constexpr size_t kSlotsMax = GroupCounts::kGroupsMax / 4 * 5;
  // Callers mostly count rows, of which several share a group.
  const size_t size = std::clamp(std::bit_ceil(groups + groups / 4 + 1), kSlotsMin, kSlotsMax);
  if (size <= slots_.size()) return;
  const auto slots = std::exchange(slots_, std::vector<GroupHash>(size));
  const auto kept = std::exchange(kept_, std::vector<uint32_t>(grouping_.per_group > 1 ? size : 0));
  deadline_.Hold(size * sizeof(slots[0]) + kept_.size() * sizeof(kept[0]));
  deadline_.Spend(size / kSlotsPerStep + groups_);
  for (size_t i = 0; groups_ > 0 && i < slots.size(); ++i) {
    if (slots[i] == kNoGroup) continue;
    const size_t slot = SlotOf(slots[i]);
    slots_[slot] = slots[i];
    if (!kept.empty()) kept_[slot] = kept[i];
  }
}

// There is room for another group.
inline void GroupTally::Add(GroupHash hash) {
  if (hash == kNoGroup) return void(++counts_.unlisted);
  const size_t slot = SlotOf(hash);
  const bool is_new = slots_[slot] == kNoGroup;
  if (groups_ == GroupCounts::kGroupsMax && is_new) return void(is_full_ = true);
  slots_[slot] = hash;
  groups_ += is_new ? 1 : 0;
  const bool is_kept = kept_.empty() ? is_new : kept_[slot] < grouping_.per_group;
  if (!kept_.empty() && is_kept) ++kept_[slot];
  grouped_ += is_kept ? 1 : 0;
}

void GroupTally::AddItem(const ItemView& item) {
  size_t steps = Deadline::kEntrySteps;
  Reserve(groups_ + 1);
  Add(grouping_.Of(item, &steps));
  deadline_.Spend(steps);
}

std::vector<uint32_t> GroupTally::AddRows(const SegmentPart& part,
                                          std::span<const RowBlock> blocks) {
  const NumberColumn column(part, grouping_.column, [this](size_t steps) {
    return !grouping_.column.empty() && deadline_.Spend(steps);
  });
  std::vector<uint32_t> unread;
  size_t rows = 0;
  for (const RowBlock& block : blocks) rows += std::popcount(uint64_t{block.bits});
  if (!column.empty()) Reserve(groups_ + rows);
  // The column and the table are read apart, so that the cache misses of each overlap.
  constexpr size_t kRowsAtOnce = 128;
  std::array<uint32_t, kRowsAtOnce + 64> ranks;
  std::array<GroupHash, kRowsAtOnce + 64> hashes;
  for (auto block = blocks.begin(); block != blocks.end();) {
    size_t count = 0, hashed = 0;
    for (; block != blocks.end() && count < kRowsAtOnce; ++block) {
      for (uint64_t rest = block->bits; rest != 0; rest &= rest - 1)
        column.Prefetch(ranks[count++] = 64 * block->index + std::countr_zero(rest));
    }
    if (is_full_ || (column.empty() && !counts_.is_exact) || !deadline_.Spend(count)) break;
    for (const uint32_t rank : std::span(ranks).first(count)) {
      if (const NumberSpan stored = column.At(rank); !stored.empty()) {
        hashes[hashed] = std::bit_cast<GroupHash>(stored.least);
        __builtin_prefetch(&slots_[FirstSlotOf(hashes[hashed++])]);
      } else if (unread.size() < reads_left_) {
        unread.push_back(rank);
      } else {
        NoteOmission();
      }
    }
    for (const GroupHash hash : std::span(hashes).first(hashed)) Add(hash);
  }
  reads_left_ -= unread.size();
  return unread;
}

GroupCounts GroupTally::Take() {
  counts_.is_exact &= !is_full_;
  if (lists_groups_) {
    counts_.listed.reserve(groups_);
    for (size_t i = 0; i < slots_.size(); ++i) {
      if (slots_[i] != kNoGroup)
        counts_.listed.push_back({slots_[i], kept_.empty() ? 1 : kept_[i]});
    }
  } else {
    counts_.unlisted += grouped_;
  }
  return std::move(counts_);
}

}  // namespace trifecta::storage
