// Searches whose answers come best first (storage/match/query.h), with folding and typos.
//
// For each closeness in turn, the closest first: walks through all layers give the few beginnings
// that the matching words have, and the words behind these come in the order of their weights
// (storage/scan/ranked_walk.h). So words that are further from the query are looked for only
// where closer ones do not fill the page, and words that are no answers are hardly looked at.
//
// A search stays in the key space of its prefix (storage/base/key.h); the empty prefix means the
// default collection.
//
// With a delimiter, the walk skips the rest of a branch once it has given its heaviest word.
//
// A walk that meets mostly deleted words asks how many live ones there are. Where these are few
// they are read in the order of bytes, and sorted (FillWithFew).
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/status.h"
#include "storage/match/deadline.h"
#include "storage/match/query.h"
#include "storage/query/search_plan.h"
#include "storage/scan/ranked_walk.h"
#include "storage/search/result_cache.h"
#include "storage/view/view.h"

namespace trifecta::storage {

// One search; one thread, inside one guard of the epoch. The view and the plan must outlive it.
class RankedSearch {
 public:
  // The lead of the prefix must be complete. `cache` is of the view's layers. `counts_hold`: as
  // LiveCounts needs it (storage/view/live_counts.h).
  RankedSearch(const View& view, ResultCache* cache, const SearchPlan& plan, bool counts_hold);
  ~RankedSearch() { deadline_.Release(); }  // whoever keeps the page accounts for it

  // Whether best first is the order of bytes, since nothing has a weight: then the search for that
  // order finds the same, in half the time.
  static bool IsByBytes(const View& view, const SearchPlan& plan) {
    return !plan.has_scattered_matches() && plan.after.score == 0 && !HasWeights(view);
  }
  static bool HasWeights(const View& view);

  // Appends the next `limit` live words to the page. kTimeout at the deadline of the plan.
  Status Fill(size_t limit, Page* page);

 private:
  Status FillFirstPage(size_t limit, Page* page);
  Result<bool> FillFirstPageWithStates(size_t limit, Page* page);
  Status WalkAsTyped(size_t limit, Page* page);
  Status FillByQuery(size_t limit, Page* page);
  // `is_answer` says of a word of the walk whether it is one.
  template <typename IsAnswer>
  Status FillFromWalk(std::span<const std::string_view> beginnings, const RankedWalk::Place* after,
                      const IsAnswer& is_answer, size_t limit, Page* page);
  bool AreFewLeft(std::span<const std::string_view> beginnings);
  Status FillWithFew(std::span<const std::string_view> beginnings, const RankedWalk::Place* after,
                     const std::function<bool(std::string_view)>& is_answer, size_t limit,
                     Page* page);
  Status FillWithEqual(const Query& query, const Query::Level& level,
                       std::span<const std::string> words, size_t limit, Page* page);
  Status FindLevel(const Query& query, const Query::Level& level, PatternMatches* matches);
  Status FindMatchesWithCache(const Pattern& pattern, PatternMatches* matches);
  Status FindMatches(const Pattern& pattern, std::span<const std::string> within,
                     PatternMatches* matches);
  Status FindMatchesWithin(const Pattern& pattern, std::string_view within,
                           PatternMatches* matches);
  Status Find(std::string_view word, Lookup* found) const;
  Result<bool> IsNewChild(std::string_view word);
  Status Add(Page* page) const;
  void PutInOrder(size_t first, Page* page) const;

  const View& view_;
  ResultCache* const cache_;
  const SearchPlan& plan_;
  const PrefixQuery& words_;     // of the plan
  const std::string_view lead_;  // of the prefix
  const bool counts_hold_;
  bool weights_alone_;             // the page being filled needs no complete states
  std::optional<Query> children_;  // of a plan with a delimiter
  RankedWalk& walk_;
  Deadline deadline_;
  // For the cache: the beginnings of all matches with as many typos as the plan allows.
  std::optional<std::vector<std::string>> beginnings_;
  // What Query::folded has found, once it was looked for.
  bool has_folded_ = false;
  PatternMatches folded_;
  // The beginnings that the walk for words with so many errors has passed: those of the next level.
  std::optional<std::vector<std::string>> passed_;
};

}  // namespace trifecta::storage
