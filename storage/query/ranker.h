// The sort key of any entry under a ranked plan, for those who merge the results of several stores.
#pragma once

#include <string_view>
#include <variant>

#include "storage/base/entry.h"
#include "storage/match/query.h"
#include "storage/query/item_matcher.h"
#include "storage/query/search_plan.h"

namespace trifecta::storage {

// One thread.
class Ranker {
 public:
  // The plan is ranked, and outlives the ranker.
  explicit Ranker(const SearchPlan* plan);

  SortKey KeyOf(std::string_view key, const WordState& state);
  // Uses the grading if the entry has one.
  SortKey KeyOf(const Page& page, size_t i) {
    return page.is_graded(i) ? SortKey::Of(page.grading(i), page.word(i))
                             : KeyOf(page.word(i), page.state(i));
  }
  // Whether matching has reached the plan's deadline. Nothing matches from then on.
  bool timed_out() const { return timed_out_; }
  // The plan's cursor, with its tier.
  Cursor Start() const;
  // Whether a key from `low` on and below `end` (empty: no bound) may match. May err toward true.
  bool MayMatchBetween(std::string_view low, std::string_view end) const;

 private:
  using Matcher = std::variant<Query, ItemMatcher>;
  static Matcher MatcherOf(const SearchPlan& plan);

  const SearchPlan& plan_;
  Matcher matcher_;
  Deadline deadline_;
  bool timed_out_ = false;
};

// Grades those of the first `count` items that came from other nodes. Does nothing for words and
// listings. Fails at the plan's deadline, but always grades one item.
Status GradePage(const SearchPlan& plan, size_t count, Page* page);

}  // namespace trifecta::storage
