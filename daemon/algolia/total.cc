#include "daemon/algolia/total.h"

#include <algorithm>
#include <cassert>
#include <variant>

#include "daemon/coordinator/counted_results.h"
#include "storage/base/key.h"

namespace trifecta::daemon::algolia {
namespace {

// Words are counted by finding them, as far as pages reach.
HitTotal TotalOfWords(const Query& query, const storage::Page& page,
                      const storage::MatchCounts* counts) {
  size_t found = 0;
  for (size_t i = 0; i < page.size(); ++i) found += query.Shows(TextOf(page.word(i))) ? 1 : 0;
  if (counts != nullptr && counts->total >= found)
    return {std::min<uint64_t>(counts->total, query.reach),
            counts->is_exhaustive() && counts->total <= query.reach};
  // The search has looked one result ahead, which makes room for a next page.
  return {std::min(found, query.reach),
          found <= (query.hidden_words.empty() ? query.search.format.limit : query.reach)};
}

}  // namespace

HitTotal TotalOf(const Query& query, const SearchResult& result) {
  const storage::MatchCounts* const counts =
      result.plan.count == nullptr ? nullptr : result.page.counts();
  if (!std::holds_alternative<storage::TermQuery>(result.plan.query) || counts == nullptr)
    return TotalOfWords(query, result.page, counts);
  const Distinct& distinct = query.search.distinct;
  const size_t counted = distinct ? distinct.counted_read : CountedResultsOf(result);
  HitTotal total{std::max<uint64_t>(counts->total, counted), counts->is_total_exact()};
  size_t found = result.page.size();
  if (distinct) {
    found = distinct.kept;
    total.is_exact = distinct.has_read_counted;
    assert(total.is_exact || distinct.counted_read > 0);
    total.hits = total.is_exact ? distinct.counted_kept
                                : total.hits * distinct.counted_kept / distinct.counted_read;
  }
  total.hits = std::max<uint64_t>(total.hits, std::min(found, query.hit_count()));
  return total;
}

}  // namespace trifecta::daemon::algolia
