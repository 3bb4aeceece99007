// Keeps the best items of each text, tag or member among the matches of a search. Pure.
//
// Which values a page has to leave out depends on all better matches. So each page searches from
// the first match, and its cursor is the number of results before it.
#pragma once

#include <cstddef>
#include <string>

#include "daemon/coordinator/requests.h"

namespace trifecta::daemon {

inline constexpr size_t kDistinctMatchesMax = 1'000;

struct Distinct {
  enum Source { kNone, kText, kTag, kMember };

  Source source = kNone;
  std::string name{};  // of the tag, or the path in the item's value
  size_t per_value = 1;
  size_t passed = 0;       // results on earlier pages
  size_t matches_min = 0;  // that the search reads

  // Collect sets these.
  size_t kept = 0;                            // the results that it has seen
  bool is_complete = false;                   // there are no others
  size_t counted_read = 0, counted_kept = 0;  // see CountedResultsOf
  bool has_read_counted = false;              // all of them
  bool needs_more = false;  // it has raised `matches_min`, and the search must be repeated

  explicit operator bool() const { return source != kNone; }
  // The limit of the search for a page of `limit` results.
  size_t MatchesFor(size_t limit) const;
  // Leaves that page in `result`, and one result beyond it, unless it sets `needs_more`. kTimeout
  // if the plan's deadline or budget ends first.
  Status Collect(size_t limit, SearchResult* result);
};

}  // namespace trifecta::daemon
