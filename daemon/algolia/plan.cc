#include "daemon/algolia/plan.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <memory>
#include <string>
#include <utility>

#include "daemon/algolia/comparisons.h"
#include "daemon/api/authorization.h"
#include "net/api/algolia_name.h"
#include "storage/base/ascii.h"
#include "storage/base/origin.h"
#include "storage/base/text.h"

namespace trifecta::daemon::algolia {
namespace {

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

// Those of the facets that are numbers, and that the client may see.
std::vector<std::string> StatsOf(const Query& query, const Scope& scope) {
  if (query.facets.empty()) return {};
  const RecordRules& fields = *scope.schema->rules;
  const Visibility visibility(*scope.schema, query.search.viewer);
  std::vector<std::string> names =
      scope.schema->has_fields() ? fields.members[kNumbersMember] : query.facets;
  std::ranges::copy_if(query.facets, std::back_inserter(names),
                       [&fields](const std::string& name) { return fields.HasLeafNumber(name); });
  const bool wants_all = std::ranges::binary_search(query.facets, "*");
  std::erase_if(names, [&](const std::string& name) {
    const bool is_wanted = std::ranges::binary_search(query.facets, name) ||
                           (wants_all && std::ranges::count(fields.tags(), name) > 0);
    return !is_wanted || name == "*" || !ValidateNumberName(name).ok() ||
           AnyCovers(query.uncounted, name) || !visibility.MayUseNumber(name);
  });
  std::ranges::sort(names);
  names.erase(std::unique(names.begin(), names.end()), names.end());
  names.resize(std::min(names.size(), storage::CountRequest::kStatsMax));
  return names;
}

// Leaves out the items that have failed, or whose tags are stale. They may lack a tag that their
// record has, and would pass its negation.
void RequireDerivedItems(const Schema& schema, std::vector<storage::Clause>* clauses) {
  if (schema.mapping.revision == 0) return;
  storage::Clause derived{storage::Clause::kAnyMark};
  std::ranges::transform(schema.revisions_of_tags, std::back_inserter(derived.strings),
                         RevisionMark);
  clauses->insert(clauses->end(), {derived, storage::Clause::LacksMark(kFailedMark)});
}

// Algolia ignores the case of values, so a negation that it would obey must not fail open here.
void GuardNegations(std::vector<storage::Clause> filters, const Schema& schema,
                    std::vector<storage::Clause>* clauses) {
  std::vector<std::string> negations;
  for (storage::Clause& clause : filters) {
    if (clause.kind == storage::Clause::kNoTag)
      std::ranges::move(clause.strings, std::back_inserter(negations));
  }
  if (negations.empty()) return;
  RequireDerivedItems(schema, clauses);
  clauses->push_back({storage::Clause::kNoTagInAnyCase, std::move(negations)});
}

Status AddComparisons(const Query& query, const Scope& scope, SearchRequest* search) {
  TRIFECTA_RETURN_IF_ERROR(CheckTagsAreMapped(query.signed_tags, *scope.schema));
  const Visibility visibility(*scope.schema, search->viewer);
  auto own = ResolveComparisons(query.comparisons, scope, &visibility);
  auto of_key = own.ok() ? ResolveComparisons(query.signed_comparisons, scope, nullptr) : own;
  if (!of_key.ok()) return of_key.status();
  std::ranges::move(*own, std::back_inserter(search->clauses));
  for (const storage::Clause& clause : *of_key)
    (clause.ranges.empty() ? search->clauses : search->signed_ranges).push_back(clause);
  of_key->insert(of_key->begin(), query.signed_tags.begin(), query.signed_tags.end());
  GuardNegations(std::move(*of_key), *scope.schema, &search->clauses);
  return Status::Ok();
}

// A sort precedes nearness and optional filters, which Algolia would use only for ties.
void AddSort(std::vector<std::string> keys, SearchRequest* search) {
  keys.resize(std::min(keys.size(), storage::kSortNamesMax));
  std::ranges::transform(keys, std::back_inserter(search->count->sort.names),
                         storage::SortName::Of);
  search->has_owners_sort = true;
  std::erase_if(search->clauses, std::mem_fn(&storage::Clause::lifts));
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
  const net::IndexSetting& index = scope.schema->index;
  SearchRequest& search = query->search;
  const Visibility visibility(*scope.schema, search.viewer);
  if (!CheckSpellingIn(scope, query->signed_index).ok()) {
    return {StatusCode::kPermissionDenied,
            "the key's restrictIndices differs in case from the name that created this index; sign "
            "it with that name"};
  }
  query->sort = scope.schema->index_sort;
  if (const Schema* const replica = query->replica_schema.get()) {
    if (!index.ListsReplica(query->replica))
      return {StatusCode::kCollectionNotFound, "the primary of this replica does not list it"};
    TRIFECTA_RETURN_IF_ERROR(visibility.CheckReplica(*replica));
    if (!replica->index_sort.empty()) query->sort = replica->index_sort;
  }
  TRIFECTA_RETURN_IF_ERROR(ApplyDefaults(index.settings, query));
  query->reach = visibility.Reach(kHitsMax);
  query->hits_per_page = std::min(query->hits_per_page, query->reach);
  query->uncounted = visibility.FilterOnlyFacets();
  if (query->is_facet_search) {
    if (!AnyCovers(query->uncounted, query->facet)) return Status::Ok();
    return InvalidArgument(StrCat("facet: ", Shown(query->facet), " is filterOnly"));
  }
  search.format.limit = std::min(query->first_hit() + query->hit_count(), query->reach);
  if (const std::string_view path = index.settings["attributeForDistinct"].string();
      !path.empty() && query->hits_per_value > 0 && !search.distinct) {
    // Reading this many makes nbHits exact for most searches that have few matches.
    search.distinct = {Distinct::kMember, std::string(path), query->hits_per_value, 0,
                       kKeyResultsMax};
  }
  return Status::Ok();
}

}  // namespace

Status CheckSpellingIn(const Scope& scope, std::string_view index) {
  const Status spelled = net::CheckIndexSpelling(index, scope.schema->index.name);
  return !spelled.ok() && index == LowerCase(index) && scope.record.TakesLowerCaseName()
             ? Status::Ok()
             : spelled;
}

Result<storage::SearchPlan> CompileQuery(Query* query, const Scope& scope) {
  query->schema = scope.schema;
  query->hidden_words.clear();
  TRIFECTA_RETURN_IF_ERROR(ObeySettings(scope, query));
  const bool has_items = scope.settings.type == CollectionType::kItems;
  if (!has_items && !(query->comparisons.empty() && query->signed_comparisons.empty()))
    return Status(StatusCode::kWrongCollectionType, "words have no numbers");
  if (!has_items && !query->search.clauses.empty()) return CompileWithHiddenWords(query, scope);
  SearchRequest search = query->search;
  TRIFECTA_RETURN_IF_ERROR(AddComparisons(*query, scope, &search));
  if (query->is_facet_search) return CompileSearch(search, scope);
  if (has_items && scope.schema->ranking == storage::Ranking::kRelevance) {
    search.clauses.insert(search.clauses.end(), query->boosts.begin(), query->boosts.end());
  } else if (query->center && !query->radius && query->sort.empty()) {
    return InvalidArgument(
        "aroundLatLng: nearness needs relevance; set the collection's ranking, or add "
        "aroundRadius");
  }
  search.count = std::make_shared<storage::CountRequest>(CountOf(*query, has_items));
  if (has_items) search.count->stats = StatsOf(*query, scope);
  if (!query->sort.empty() && query->hit_count() > 0) AddSort(query->sort, &search);
  return CompileSearch(search, scope);
}

Result<std::vector<storage::Clause>> FiltersOf(const Query& query, const Scope& scope,
                                               bool deletes) {
  const Visibility visibility(*scope.schema, query.search.viewer);
  auto clauses = ResolveComparisons(query.comparisons, scope, deletes ? nullptr : &visibility);
  if (!clauses.ok()) return clauses;
  std::ranges::copy(query.search.clauses, std::back_inserter(*clauses));
  if (!deletes) return clauses;
  TRIFECTA_RETURN_IF_ERROR(CheckTagsAreMapped(*clauses, *scope.schema));
  GuardNegations(*clauses, *scope.schema, &*clauses);
  return clauses;
}

Status CheckIsSorted(const SearchResult& result) {
  const storage::CountRequest* const count = result.plan.count.get();
  if (count == nullptr || count->sort.empty() || result.page.empty()) return Status::Ok();
  const storage::ItemQuery& query = *std::get<storage::TermQuery>(result.plan.query).parsed;
  const std::string& name = count->sort.names[0].name;
  // Items without the number come last.
  if (!query.text().empty() || !query.clauses().list().empty() ||
      !FindNumber(ItemView({}, result.page.state(0).value.bytes()).numbers(), name).span.empty())
    return Status::Ok();
  return InvalidArgument(StrCat("no record has ", Shown(name),
                                " as a number or a date, and sorting by text is not supported; "
                                "if the settings are new, wait for their task"));
}

}  // namespace trifecta::daemon::algolia
