#include "daemon/algolia/tie_order.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "storage/record/order_weight.h"

namespace trifecta::daemon::algolia {
namespace {

struct Tie {
  // An order's weight is the fraction of its score, so the rest tells how well the item matches.
  std::pair<unsigned, uint64_t> quality;
  uint64_t weight;
  std::vector<double> keys;  // see SortName::Orient
};

Tie TieOf(const storage::Page& page, size_t i, std::span<const std::string> order) {
  const uint64_t weight = page.state(i).weight;
  Tie tie{{page.grading(i).tier, page.grading(i).score - weight}, weight, {}};
  const ItemView item({}, page.state(i).value.bytes());
  for (const std::string& key : order) {
    const storage::SortName one = storage::SortName::Of(key);
    tie.keys.push_back(one.Orient(FindNumber(item.numbers(), one.name).span));
  }
  return tie;
}

// Whether a match that follows `last` by its weight might precede `hit`. Flags and other small
// whole numbers are taken to be exact in a weight.
bool MayOvertake(const Tie& last, const Tie& hit) {
  const auto rounded = std::ranges::find_if(hit.keys, [](double key) {
    return std::isfinite(key) && (std::abs(key) >= kExactOrderKeyEnd || key != std::trunc(key));
  });
  return rounded != hit.keys.end() && last.quality == hit.quality &&
         AgreeInOrderKeys(last.weight, hit.weight, hit.keys.size(), rounded - hit.keys.begin() + 1);
}

}  // namespace

std::optional<std::vector<size_t>> OrderTies(Query* query, const SearchResult& result) {
  const std::vector<std::string>& order = query->schema->rules->order;
  const storage::Page& page = result.page;
  const size_t begin = result.pinned();
  if (order.size() < 2 || query->sorts_by_ties || !query->sort.empty() || query->is_facet_search ||
      page.size() <= begin + 1)
    return std::vector<size_t>();
  std::vector<Tie> ties(page.size());
  for (size_t i = begin; i < page.size(); ++i) ties[i] = TieOf(page, i, order);
  size_t settled = page.size();  // no match beyond the page belongs among these
  if (page.size() >= result.plan.limit && query->lookahead < kHitsMax) {
    for (settled = begin; settled < page.size() && !MayOvertake(ties.back(), ties[settled]);)
      ++settled;
    if (settled <
        (query->search.distinct ? begin + 1 : std::min(query->search.format.limit, page.size()))) {
      query->lookahead = std::clamp<size_t>(8 * query->lookahead, 16, kHitsMax);
      return std::nullopt;
    }
  }
  std::vector<size_t> places(query->search.distinct ? settled : page.size());
  std::iota(places.begin(), places.end(), 0);
  for (size_t first = begin, end = begin; first < places.size(); first = end) {
    while (end < places.size() && ties[end].quality == ties[first].quality) ++end;
    std::ranges::stable_sort(
        std::span(places).subspan(first, end - first),
        {}, [&ties](size_t i) -> const auto& { return ties[i].keys; });
  }
  return places;
}

}  // namespace trifecta::daemon::algolia
