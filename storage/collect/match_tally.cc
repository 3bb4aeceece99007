#include "storage/collect/match_tally.h"

#include <bit>
#include <cassert>
#include <utility>

#include "storage/index/number_column.h"

namespace trifecta::storage {

MatchTally::MatchTally(const CountRequest* request, Deadline* deadline)
    : request_(*request), deadline_(*deadline), tags_(request, deadline) {
  if (!request->sort.empty()) sorted_.emplace(&request->sort, deadline);
  if (request->grouping) groups_.emplace(request, deadline);
}

void MatchTally::AddItem(std::string_view id, uint64_t weight, std::string_view body,
                         const MemtableRecord* record) {
  if (total() == request_.matches_max) Stop();
  if (!is_complete()) return;
  if (request_.Tallies(counts_.total++)) tags_.AddItem(id, body);
  if (sorted_) sorted_->AddItem(id, weight, body, record);
  if (groups_) groups_->AddItem({id, body});
  if (request_.stats.empty()) return;
  const std::string_view numbers = ItemView(id, body).numbers();
  deadline_.Spend(request_.stats.size() * (1 + numbers.size() / 16));
  counts_.AddNumbers(request_, numbers);
}

void MatchTally::AddRows(RowBlock block) {
  if (block.bits == 0 || !is_complete()) return;
  uint64_t count = std::popcount(uint64_t{block.bits});
  for (; count > request_.matches_max - total(); --count) {
    block.bits ^= std::bit_floor(uint64_t{block.bits});
    Stop();
  }
  const size_t before = ranks_.size();
  for (uint64_t rest = block.bits; rest != 0 && request_.Tallies(total() + ranks_.size() - before);
       rest &= rest - 1)
    ranks_.push_back(64 * block.index + std::countr_zero(rest));
  deadline_.Spend((ranks_.size() - before) / 2);
  counts_.total += count;
  assert(blocks_.empty() || blocks_.back().index <= block.index);
  if (reads_columns()) blocks_.push_back(block);
}

bool MatchTally::AddAll(const Rows& rows) {
  const uint64_t count = rows.count();
  if (request_.Tallies(total()) || count > request_.matches_max - total()) return false;
  counts_.total += count;
  if (reads_columns()) rows.VisitBlocks([this](RowBlock block) { blocks_.push_back(block); });
  return true;
}

MatchTally::Unread MatchTally::EndSource(const IndexSource& source) {
  constexpr size_t kRecordSteps = 15, kStoredItemSteps = 100;
  Unread unread;
  if (!blocks_.empty()) {
    AddStats(source.part);
    if (sorted_) sorted_->AddRows(source, blocks_);
    if (groups_) unread.for_groups = groups_->AddRows(source.part, blocks_);
    blocks_.clear();
  }
  const size_t item_steps = source.segment == nullptr ? kRecordSteps : kStoredItemSteps;
  if (!ranks_.empty() && !tags_.AddRows(source.part, ranks_, item_steps * ranks_.size()))
    unread.for_tags.swap(ranks_);
  ranks_.clear();
  return unread;
}

void MatchTally::AddStats(const SegmentPart& part) {
  constexpr size_t kRowsPerStep = 4;
  for (size_t i = 0; i < request_.stats.size(); ++i) {
    size_t rows = 0;
    const NumberColumn column(part, request_.stats[i],
                              [this](size_t steps) { return deadline_.Spend(steps); });
    if (column.empty()) continue;
    NumberStats stats;
    for (const RowBlock& block : blocks_) {
      if (block.bits == UINT64_MAX) {
        stats.Add(column.OfBlock(block.index));
        continue;
      }
      for (uint64_t rest = block.bits; rest != 0; rest &= rest - 1, ++rows)
        stats.Add(column.At(64 * block.index + std::countr_zero(rest)));
    }
    deadline_.Spend((blocks_.size() + rows) / kRowsPerStep);
    counts_.stats.resize(request_.stats.size());
    counts_.stats[i].Add(stats);
  }
}

Result<MatchCounts> MatchTally::Take(const View& view, std::string_view lead,
                                     size_t sorted_bytes_max) {
  assert(ranks_.empty() && blocks_.empty());
  counts_.Add(tags_.Take());
  if (!request_.prefixes.empty() && total() > 0 && !request_.Tallies(total() - 1))
    counts_.Limit(MatchCounts::kAllButTags);
  if (groups_) counts_.groups = groups_->Take();
  if (sorted_)
    TRIFECTA_RETURN_IF_ERROR(sorted_->Fetch(view, lead, sorted_bytes_max, &counts_.sorted));
  return std::move(counts_);
}

}  // namespace trifecta::storage
