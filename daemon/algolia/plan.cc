#include "daemon/algolia/plan.h"

#include <algorithm>
#include <memory>
#include <string>

#include "daemon/algolia/filters.h"
#include "daemon/algolia/hit_writer.h"
#include "daemon/api/authorization.h"
#include "net/api/algolia_name.h"
#include "storage/base/origin.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"

namespace trifecta::daemon::algolia {
namespace {

// Settings are stored without white space, so a search need not parse them.
bool ValuesAreRecords(const Scope& scope) {
  return JsonMember(scope.record.Get(net::SettingNamed("fields")), "value") == R"("*")";
}

storage::CountRequest CountOf(const Query& query, bool has_items) {
  constexpr size_t kFacetValuesMax = 1'000;
  if (!has_items) return {.matches_max = query.reach};
  if (query.facets.empty()) return {};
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
  search.format.limit = query->reach + search.clauses.size();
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

Status ObeySettings(const Scope& scope, Query* query) {
  const auto index = net::IndexSetting::Of(scope.record.Get(net::kIndexSetting));
  if (!net::CheckIndexSpelling(query->signed_index, index->name).ok()) {
    return {StatusCode::kPermissionDenied,
            "the key's restrictIndices differs in case from the name that created this index; sign "
            "it with that name"};
  }
  TRIFECTA_RETURN_IF_ERROR(ApplyDefaults(index->settings, query));
  SearchRequest& search = query->search;
  if (NarrowsHighlights(*query) && !scope.record.mapping().fields.empty())
    search.fields = scope.record.mapping().Parse();
  query->shows_only_records = IsNativeIndex(scope.record);
  query->reach = search.has_key ? KeyReachOf(scope) : kHitsMax;
  query->hits_per_page = std::min(query->hits_per_page, query->reach);
  if (search.has_key && (query->is_facet_search || !query->facets.empty()))
    query->uncounted = index->FilterOnly();
  if (query->is_facet_search) {
    if (!AnyCovers(query->uncounted, query->facet)) return Status::Ok();
    return InvalidArgument(StrCat("facet: ", Shown(query->facet), " is filterOnly"));
  }
  search.format.limit = std::min(query->first_hit() + query->hit_count(), query->reach);
  if (const std::string_view path = index->settings["attributeForDistinct"].string();
      !path.empty() && query->hits_per_value > 0 && !search.distinct) {
    // Reading this many makes nbHits exact for most searches that have few matches.
    search.distinct = {Distinct::kMember, std::string(path), query->hits_per_value, 0,
                       kKeyResultsMax};
  }
  return Status::Ok();
}

}  // namespace

bool IsNativeIndex(const CatalogRecord& record) {
  return !record.Get(net::kIndexSetting).empty() &&
         JsonMember(record.Get(net::kFieldsSetting), "text").empty();
}

void RequireDerivedItems(const Mapping& mapping, std::vector<storage::Clause>* clauses) {
  if (mapping.revision == 0) return;
  clauses->push_back(storage::Clause::HasMark(RevisionMark(mapping.revision)));
  clauses->push_back(storage::Clause::LacksMark(kFailedMark));
}

Result<storage::SearchPlan> CompileQuery(Query* query, const Scope& scope) {
  query->has_whole_records = ValuesAreRecords(scope);
  query->hidden_words.clear();
  TRIFECTA_RETURN_IF_ERROR(ObeySettings(scope, query));
  const bool has_items = scope.settings.type == CollectionType::kItems;
  if (!has_items && !query->search.clauses.empty()) return CompileWithHiddenWords(query, scope);
  SearchRequest search = query->search;
  if (!query->mapped.empty()) {
    TRIFECTA_RETURN_IF_ERROR(CheckTagsAreMapped(query->mapped, scope.record.mapping()));
    if (!query->signed_negations.empty()) {
      RequireDerivedItems(scope.record.mapping(), &search.clauses);
      // Algolia ignores the case of values, so a key that it would obey must not fail open here.
      if (scope.protocol >= net::kPolicyProtocol)
        search.clauses.push_back({storage::Clause::kNoTagInAnyCase, query->signed_negations});
    }
  }
  if (query->is_facet_search || scope.protocol < net::kContextProtocol)
    return CompileSearch(search, scope);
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
