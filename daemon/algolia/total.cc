#include "daemon/algolia/total.h"

#include <algorithm>
#include <variant>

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
  // The first page of a drop-down may have costlier matches.
  const size_t shown = std::min(result.page.size(), query.hit_count());
  const size_t counted =
      storage::EndOfCounted(result.plan, result.page, result.pinned(), counts->cost);
  return {std::max<uint64_t>({counts->results(), counted, shown}), counts->are_results_exact()};
}

}  // namespace trifecta::daemon::algolia
