// Keeps the best items of each group among the matches of a search. Pure.
//
// Which groups a page has to leave out depends on all better matches. So each page searches from
// the first match, in as many rounds as it takes, and its cursor is the number of results before
// it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>

#include "daemon/collections/requests.h"
#include "storage/base/grouping.h"

namespace trifecta::daemon {

struct Distinct {
  std::optional<Grouping> grouping{};
  // The grouping makes no groups. It serves to read a deep page of large items in rounds.
  bool keeps_all = false;
  size_t passed = 0;  // results on earlier pages
  // Of the current round.
  size_t matches_min = 0;
  std::string after{};  // its cursor

  explicit operator bool() const { return grouping.has_value(); }
  bool is_by(Grouping::Source source) const { return grouping && grouping->source == source; }
  // The limit of that round, for a page of `limit` results.
  size_t MatchesFor(size_t limit) const;
};

// One page, over the rounds of its search.
class DistinctPage {
 public:
  // `distinct` outlives it. The response shows the page from `offset` up to `limit`.
  DistinctPage(Distinct* distinct, size_t offset, size_t limit)
      : distinct_(*distinct), offset_(offset), limit_(limit) {}

  // Takes the result of a round. If it returns true, `result` has the page, one result beyond it,
  // and the counts of groups. Otherwise it has prepared the next round. kTimeout if the plan's
  // deadline or budget ends first. `order` is that of SearchCall::OrderOf.
  Result<bool> Collect(std::span<const size_t> order, SearchResult* result);

 private:
  size_t wanted() const { return distinct_.passed + limit_ + 1; }
  Status Keep(const SearchResult& round, std::span<const size_t> order, size_t taken);
  // Whether the counts promise results that no round has found yet.
  bool LacksCounted() const;
  void SetGroups(bool gives_up);

  Distinct& distinct_;
  const size_t offset_, limit_;
  std::optional<SearchResult> all_;  // that of the first round, with the items that are kept
  std::unordered_map<GroupHash, uint32_t> sizes_;
  size_t read_ = 0, kept_ = 0, counted_kept_ = 0;
  bool has_read_counted_ = false;  // all of them
};

}  // namespace trifecta::daemon
