// The best items that a search has met so far, in any layer of a view. A row of an index counts
// only if it is current (storage/scan/item_layers.h).
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/collect/top_k.h"
#include "storage/query/item_matcher.h"
#include "storage/query/search_plan.h"
#include "storage/scan/item_layers.h"

namespace trifecta::storage {

// The states of rows of segments.
Result<std::vector<Lookup>> ReadRowStates(const View& view, const Page& keys);

// One search, inside a guard of the epoch. Once the deadline has passed it ignores items, and the
// caller's next check fails.
class ItemResults {
 public:
  // All outlive it. The plan has a TermQuery, and `limit` is not 0.
  ItemResults(ItemLayers* layers, const SearchPlan& plan, size_t limit, Deadline* deadline);

  const ItemMatcher& matcher() const { return matcher_; }
  // The key of the last result. While there is room for more, one that does not match.
  SortKey last() const { return top_.full() ? top_.worst() : SortKey{SortKey::kNoMatch}; }
  bool WouldEnter(const SortKey& row) const { return top_.WouldEnter(row); }
  uint64_t superseded() const { return superseded_; }

  // Whether the row is not the current state of its item.
  bool IsSuperseded(const Candidate& row);
  // Offers a row whose bound is its key, unless the query has a mask or a phrase.
  Status Offer(const Candidate& row);
  // Reads and matches the items of rows that are not superseded. Lookups that run together wait for
  // memory together, so it is best called with about batch_size() of them.
  Status Verify(std::span<const Candidate> candidates);
  size_t batch_size() const { return std::max<size_t>(1, limit_ - top_.size()); }
  // Matches a current record.
  void Judge(const MemtableRecord* record) {
    Match(record->word(), record->weight(), record->value(), {.record = record});
  }
  // Matches the current state of an item that no memtable has.
  void Judge(std::string_view key, const WordState& state) {
    Match(key, state.weight, state.value.bytes(), {.state = state});
  }

  // Adds the results with their gradings to an empty page, until that exceeds the plan's bytes.
  // No other call may follow.
  Status Fetch(Page* page);

 private:
  // A result's state, or where to get it: at most one of the first three is set.
  struct Hit {
    const Segment* segment = nullptr;
    const MemtableRecord* record = nullptr;
    WordState state{};
    Grading grading{};
    size_t first_mark = 0, marks = 0;  // in `marks_`

    bool is_unread() const { return record == nullptr && state.value.empty(); }
  };

  static Hit HitOf(const Candidate& row);
  // Valid until the next call.
  std::string_view KeyOf(std::string_view id);
  // Returns the item's sort key, which does not match if the deadline has passed.
  SortKey Match(std::string_view key, uint64_t weight, std::string_view body, Hit hit);
  Status Fetch(std::span<const TopK<Hit>::Hit> results, Page* page);

  ItemLayers& layers_;
  const View& view_;
  const std::string_view lead_;
  const size_t limit_, bytes_max_;
  const TermQuery& query_;
  Deadline& deadline_;
  ItemMatcher matcher_;
  Cursor after_;
  TopK<Hit> top_;  // by id
  std::vector<MatchMark> marks_;
  std::string key_;
  Page unread_;
  uint64_t superseded_ = 0;
};

}  // namespace trifecta::storage
