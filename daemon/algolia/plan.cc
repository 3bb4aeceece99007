#include "daemon/algolia/plan.h"

#include <algorithm>
#include <memory>
#include <string>

#include "daemon/algolia/filters.h"
#include "daemon/api/authorization.h"
#include "net/json_source.h"

namespace trifecta::daemon::algolia {
namespace {

// Settings are stored without white space, so a search need not parse them.
bool ValuesAreRecords(const Scope& scope) {
  return net::JsonMember(scope.record.Get(net::SettingNamed("fields")), "value") == R"("*")";
}

storage::CountRequest CountOf(const Query& query, bool has_items) {
  constexpr size_t kFacetValuesMax = 1'000;
  if (query.facets.empty() || !has_items) return {.matches_max = kKeyResultsMax};
  storage::CountRequest count{.values_max = std::min(query.facet_values_max, kFacetValuesMax)};
  for (const std::string& facet : query.facets) {
    if (facet == "*" || facet == kTagsAttribute ||
        count.prefixes.size() == storage::CountRequest::kPrefixesMax) {
      count.prefixes = {""};
      break;
    }
    count.prefixes.push_back(PrefixOfFacet(facet));
  }
  return count;
}

// Words have no clauses. The search finds enough of them for all pages, whichever are excluded.
Result<storage::SearchPlan> CompileWithHiddenWords(Query* query, const Scope& scope) {
  SearchRequest search = query->search;
  search.format.limit = kKeyResultsMax + search.clauses.size();
  search.clauses.clear();
  Result<storage::SearchPlan> plan = CompileSearch(search, scope);
  if (!plan.ok()) return plan;
  for (const storage::Clause& clause : query->search.clauses) {
    if (clause.kind != storage::Clause::kNoId)
      return Status(StatusCode::kWrongCollectionType, "words have no tags or locations");
    query->hidden_words.push_back(clause.strings[0]);
  }
  return plan;
}

}  // namespace

Result<storage::SearchPlan> CompileQuery(Query* query, const Scope& scope) {
  query->has_whole_records = ValuesAreRecords(scope);
  query->hidden_words.clear();
  const bool has_items = scope.settings.type == CollectionType::kItems;
  if (!has_items && !query->search.clauses.empty()) return CompileWithHiddenWords(query, scope);
  if (query->is_facet_search || scope.protocol < net::kContextProtocol)
    return CompileSearch(query->search, scope);
  SearchRequest search = query->search;
  if (has_items && scope.ranking == storage::Ranking::kRelevance) {
    search.clauses.insert(search.clauses.end(), query->boosts.begin(), query->boosts.end());
  } else if (query->center && !query->radius) {
    return InvalidArgument(
        "aroundLatLng: nearness needs relevance; set the collection's ranking, or add "
        "aroundRadius");
  }
  search.count = std::make_shared<storage::CountRequest>(CountOf(*query, has_items));
  return CompileSearch(search, scope);
}

}  // namespace trifecta::daemon::algolia
