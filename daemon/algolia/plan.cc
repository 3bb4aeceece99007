#include "daemon/algolia/plan.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <memory>
#include <string>
#include <utility>

#include "daemon/algolia/comparisons.h"
#include "daemon/algolia/hit_writer.h"
#include "daemon/api/search/number_parameters.h"
#include "net/api/algolia_name.h"
#include "storage/base/ascii.h"
#include "storage/base/origin.h"
#include "storage/base/text.h"
#include "storage/record/item_group.h"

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

// Leaves out the items that may lack a tag that their record has, and would pass its negation:
// those that have failed, and stale ones while the history tells of no new tags.
void RequireDerivedItems(const Scope& scope, std::vector<storage::Clause>* clauses) {
  const uint64_t revision = scope.schema->mapping.revision;
  if (revision == 0) return;
  clauses->push_back(storage::Clause::LacksMark(kFailedMark));
  if (scope.record.fields_version() < replication::kFieldsVersion)
    clauses->push_back(storage::Clause::HasMark(RevisionMark(revision)));
}

// Algolia ignores the case of values, so a negation that it would obey must not fail open here.
void GuardNegations(std::vector<storage::Clause> filters, const Scope& scope,
                    std::vector<storage::Clause>* clauses) {
  std::vector<std::string> negations;
  for (storage::Clause& clause : filters) {
    if (clause.kind == storage::Clause::kNoTag)
      std::ranges::move(clause.strings, std::back_inserter(negations));
  }
  if (negations.empty()) return;
  RequireDerivedItems(scope, clauses);
  clauses->push_back({storage::Clause::kNoTagInAnyCase, std::move(negations)});
}

Status AddComparisons(const Query& query, const Scope& scope, SearchRequest* search) {
  std::vector<storage::Clause>& of_key = search->signed_clauses;
  TRIFECTA_RETURN_IF_ERROR(CheckTagsAreMapped(of_key, *scope.schema));
  const Visibility visibility(*scope.schema, search->viewer);
  auto own = ResolveComparisons(query.comparisons, scope, &visibility);
  auto compared = own.ok() ? ResolveComparisons(query.signed_comparisons, scope, nullptr) : own;
  if (!compared.ok()) return compared.status();
  std::ranges::move(*own, std::back_inserter(search->clauses));
  std::ranges::move(*compared, std::back_inserter(of_key));
  GuardNegations(of_key, scope, &of_key);
  if (scope.schema->is_index()) {
    std::vector<storage::Clause> negations = search->clauses;
    std::erase_if(negations, [](const auto& one) { return one.kind != storage::Clause::kNoTag; });
    TRIFECTA_RETURN_IF_ERROR(CheckTagsAreMapped(negations, *scope.schema));
  }
  GuardNegations(search->clauses, scope, &search->clauses);
  return Status::Ok();
}

// The first few of a sorted index, and then its further criteria that are numbers.
std::vector<storage::SortName> SortNamesOf(const Query& query, const Scope& scope) {
  const size_t required = std::min(query.sort.size(), storage::kUsualSortNamesMax);
  std::vector<storage::SortName> names;
  for (const std::string& key : query.criteria) {
    storage::SortName one = storage::SortName::Of(key);
    if (names.size() == storage::kSortNamesMax ||
        (names.size() >= required && !scope.schema->rules->Declares(one.name)))
      break;
    names.push_back(std::move(one));
  }
  return names;
}

// A weight rounds several criteria. Without a text or a lift, only they decide the order.
bool SortsByTies(const Query& query, const SearchRequest& search, const Scope& scope) {
  const bool has_pins =
      search.uses_pins && scope.pins() != nullptr && !scope.pins()->For(search.text).ids.empty();
  return query.may_sort_by_ties && query.sort.empty() && query.criteria.size() > 1 &&
         Trim(search.text).empty() && !has_pins &&
         std::ranges::none_of(search.clauses, &storage::Clause::lifts) &&
         SortNamesOf(query, scope).size() >= std::max<size_t>(scope.schema->rules->order.size(), 2);
}

// A sort precedes nearness and optional filters, which Algolia would use only for ties.
void AddSort(const Query& query, const Scope& scope, SearchRequest* search) {
  search->count->sort.names = SortNamesOf(query, scope);
  search->count->sorts_ties = query.sort.empty();
  search->has_owners_sort = true;
  std::erase_if(search->clauses, std::mem_fn(&storage::Clause::lifts));
}

// Words have no clauses. The search finds enough of them for all pages, whichever are excluded.
Result<storage::SearchPlan> CompileWithHiddenWords(Query* query, const Scope& scope) {
  SearchRequest search = query->search;
  bool has_only_ids = true;
  for (auto* const clauses : {&search.clauses, &search.signed_clauses}) {
    for (storage::Clause& clause : std::exchange(*clauses, {})) {
      has_only_ids &= clause.kind == storage::Clause::kNoId;
      std::ranges::move(clause.strings, std::back_inserter(query->hidden_words));
    }
  }
  search.format.limit = query->reach + query->hidden_words.size();
  Result<storage::SearchPlan> plan = CompileSearch(search, scope);
  if (!plan.ok() || has_only_ids) return plan;
  return Status(StatusCode::kWrongCollectionType, "words have no tags or locations");
}

Status CheckSearchesAll(const Query& query, const RecordRules& fields) {
  if (query.searched.empty() || Trim(query.search.text).empty()) return Status::Ok();
  const std::vector<std::string> paths = SearchedPathsOf(fields);
  if (std::ranges::all_of(paths, [&](auto& path) { return AnyCovers(query.searched, path); }))
    return Status::Ok();
  return InvalidArgument(
      "restrictSearchableAttributes: a search always covers all searchableAttributes; omit it, or "
      "use an index with fewer of those");
}

Status ObeySettings(const Scope& scope, Query* query) {
  const net::IndexSetting& index = scope.schema->index;
  SearchRequest& search = query->search;
  const Visibility visibility(*scope.schema, search.viewer);
  if (!net::CheckIndexSpelling(query->signed_index, index.name).ok()) {
    return {StatusCode::kPermissionDenied,
            "the key's restrictIndices differs in case from the name that created this index; sign "
            "it with that name"};
  }
  query->sort = scope.schema->index_sort;
  query->criteria = scope.schema->index_criteria;
  if (const Schema* const replica = query->replica_schema.get()) {
    if (!index.ListsReplica(query->replica))
      return {StatusCode::kCollectionNotFound, "the primary of this replica does not list it"};
    TRIFECTA_RETURN_IF_ERROR(visibility.CheckReplica(*replica));
    if (!replica->index_sort.empty()) {
      query->sort = replica->index_sort;
      query->criteria = replica->index_criteria;
    }
  }
  TRIFECTA_RETURN_IF_ERROR(ApplyDefaults(index.settings, query));
  TRIFECTA_RETURN_IF_ERROR(CheckSyntax(*query));
  TRIFECTA_RETURN_IF_ERROR(CheckSearchesAll(*query, *scope.schema->rules));
  query->reach = visibility.Reach(kHitsMax);
  query->hits_per_page = std::min(query->hits_per_page, query->reach);
  query->uncounted = visibility.FilterOnlyFacets();
  if (query->is_facet_search) {
    if (!AnyCovers(query->uncounted, query->facet)) return Status::Ok();
    return InvalidArgument(StrCat("facet: ", Shown(query->facet), " is filterOnly"));
  }
  search.format.limit = std::min(query->first_hit() + query->hit_count(), query->reach);
  search.format.offset = query->first_hit();
  if (const std::string_view path = index.settings["attributeForDistinct"].string();
      !path.empty() && query->hits_per_value > 0 && !search.distinct) {
    search.distinct.grouping = GroupingBy(Grouping::kMember, std::string(path),
                                          static_cast<uint32_t>(query->hits_per_value));
  }
  return Status::Ok();
}

}  // namespace

Result<storage::SearchPlan> CompileQuery(Query* query, const Scope& scope) {
  query->schema = scope.schema;
  query->hidden_words.clear();
  TRIFECTA_RETURN_IF_ERROR(ObeySettings(scope, query));
  const bool has_items = scope.settings.type == CollectionType::kItems;
  if (!has_items && !(query->comparisons.empty() && query->signed_comparisons.empty()))
    return Status(StatusCode::kWrongCollectionType, "words have no numbers");
  if (!has_items && !(query->search.clauses.empty() && query->search.signed_clauses.empty()))
    return CompileWithHiddenWords(query, scope);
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
  search.is_drop_down = query->facets.empty() && query->sort.empty();
  query->sorts_by_ties = has_items && query->hit_count() > 0 && SortsByTies(*query, search, scope);
  if (query->sorts_by_ties || (!query->sort.empty() && query->hit_count() > 0))
    AddSort(*query, scope, &search);
  Result<storage::SearchPlan> plan = CompileSearch(search, scope);
  if (plan.ok() && !search.is_sorted())
    plan->limit = std::max(plan->limit, std::min(plan->limit + query->lookahead, kHitsMax + 1));
  return plan;
}

Result<std::vector<storage::Clause>> FiltersOf(const Query& query, const Scope& scope,
                                               bool deletes) {
  const Visibility visibility(*scope.schema, query.search.viewer);
  auto clauses = ResolveComparisons(query.comparisons, scope, deletes ? nullptr : &visibility);
  if (!clauses.ok()) return clauses;
  std::ranges::copy(query.search.clauses, std::back_inserter(*clauses));
  UseStoredNames(scope, &*clauses);
  if (!deletes) return clauses;
  TRIFECTA_RETURN_IF_ERROR(CheckTagsAreMapped(*clauses, *scope.schema));
  GuardNegations(*clauses, scope, &*clauses);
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
                                " as a number or a date, and sorting by text is not supported"));
}

}  // namespace trifecta::daemon::algolia
