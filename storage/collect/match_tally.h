// Makes what a CountRequest asks for out of the matches that ItemCount finds.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "storage/collect/group_tally.h"
#include "storage/collect/sorted_top.h"
#include "storage/collect/tag_tally.h"
#include "storage/index/rows.h"

namespace trifecta::storage {

// One count, inside a guard of the epoch. Each match is added once.
class MatchTally {
 public:
  // Both outlive it.
  MatchTally(const CountRequest* request, Deadline* deadline);

  uint64_t total() const { return counts_.total; }
  // False once a match has been left out.
  bool is_complete() const { return counts_.is_total_exact(); }
  void Stop() { counts_.Limit(MatchCounts::kNothing); }
  TagTally& tags() { return tags_; }
  // The request has a grouping.
  GroupTally& groups() { return *groups_; }

  // `record` is null for the item of a segment's row.
  void AddItem(std::string_view id, uint64_t weight, std::string_view body,
               const MemtableRecord* record);
  // The rows of one source ascend, and EndSource follows them.
  void AddRows(RowBlock block);
  // The same for several blocks. Returns false, and adds none, if their tags or a limit call for
  // AddRows.
  bool AddAll(const Rows& rows);
  // The ranks whose items the caller reads, and passes to tags() and groups().
  struct Unread {
    std::vector<uint32_t> for_tags, for_groups;
  };
  Unread EndSource(const IndexSource& source);

  // Without a cost. Check the deadline afterwards.
  Result<MatchCounts> Take(const View& view, std::string_view lead, size_t sorted_bytes_max);

 private:
  bool reads_columns() const { return request_.has_numbers() || groups_; }
  void AddStats(const SegmentPart& part);

  const CountRequest& request_;
  Deadline& deadline_;
  TagTally tags_;
  std::optional<SortedTop> sorted_;
  std::optional<GroupTally> groups_;
  MatchCounts counts_;
  // Of the current source: the rows whose tags count, and all of them if it reads columns.
  std::vector<uint32_t> ranks_;
  std::vector<RowBlock> blocks_;
};

}  // namespace trifecta::storage
