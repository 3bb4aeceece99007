// Counts the tags that a CountRequest asks for, in the bodies of items or in the lists of an index.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "storage/base/item.h"
#include "storage/index/feature.h"
#include "storage/index/segment.h"
#include "storage/match/deadline.h"
#include "storage/match/terms.h"
#include "storage/query/match_counts.h"

namespace trifecta::storage {

// One thread. It charges its work and memory to the deadline. Once that refuses, it stops early,
// and the caller's next check fails.
class TagTally {
 public:
  // Both outlive it.
  TagTally(const CountRequest* request, Deadline* deadline);
  ~TagTally() { deadline_.Release(); }

  // Whether only some values are asked for.
  bool is_selective() const { return !typed_.empty(); }
  // The rows with a tag that is asked for.
  FeaturePtr TaggedRows(const SegmentPart& part);

  void AddItem(std::string_view id, std::string_view body);
  // `ranks` ascend, and are not empty. Adds nothing and returns false if that would take more
  // steps.
  bool AddRows(const SegmentPart& part, std::span<const uint32_t> ranks, size_t steps_max);
  // Trimmed, with no cost and no total. Check the deadline afterwards.
  MatchCounts Take();

 private:
  struct Tally {
    uint64_t count = 0, last_item = 0;  // an item may repeat a tag
  };

  bool Completes(std::string_view tag);
  // Calls `visit(tag, list)`, which returns its steps. Returns false if a limit has stopped it.
  bool VisitLists(const SegmentPart& part, size_t steps_max, const auto& visit);
  // Charges a value that is kept for the first time. `pending` others are not in the members yet.
  void ChargeNewValue(std::string_view tag, size_t pending);
  void Trim(MatchCounts* counts, size_t values_max);
  void BoundMemory(MatchCounts* counts);
  void FlushItems();

  const CountRequest& request_;
  Deadline& deadline_;
  const std::vector<QueryTerm> typed_;
  ItemTerms terms_;
  std::string tag_;
  std::unordered_map<std::string, Tally> of_items_;
  uint64_t items_ = 0;
  MatchCounts counts_;
  size_t longest_ = 0;  // of the tags
};

}  // namespace trifecta::storage
