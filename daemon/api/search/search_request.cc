#include "daemon/api/search/search_request.h"

#include <algorithm>
#include <array>
#include <cassert>
#include <cstdint>
#include <utility>

#include "daemon/api/search/context_parameters.h"
#include "daemon/api/search/number_parameters.h"
#include "daemon/api/search/search_cursor.h"
#include "net/api/search_parameters.h"
#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta::daemon {
namespace {

// An empty value, as a form sends it for no choice, leaves `*to` as it is.
template <typename T>
Status ParseEither(const net::Request& from, std::string_view name,
                   std::pair<std::string_view, std::type_identity_t<T>> first,
                   std::pair<std::string_view, std::type_identity_t<T>> second, T* to) {
  if (from.Query(name).value_or("").empty()) return Status::Ok();
  const Result<size_t> choice = ChoiceParameter(from, name, {first.first, second.first});
  if (choice.ok()) *to = *choice == 0 ? first.second : second.second;
  return choice.status();
}

Status ParseSearchLimit(const net::Request& from, std::string_view name, SearchRequest* to) {
  const size_t most =
      from.Query("after").value_or("").empty() ? kSearchLimitMax : net::kLaterPageLimitMax;
  const Result<uint64_t> limit = NumberParameter(from, name, 1, most, to->format.limit);
  if (limit.ok()) to->format.limit = *limit;
  to->format.paged = true;
  return limit.status();
}

Status ParseSearchAfter(const net::Request& from, std::string_view name, SearchRequest* to) {
  to->after = from.Query(name).value_or("");
  to->format.paged = true;
  return Status::Ok();
}

Status ParseSearchOrder(const net::Request& from, std::string_view name, SearchRequest* to) {
  using enum storage::Order;
  const Result<size_t> choice = ChoiceParameter(from, name, {"weight", "asc", "desc"});
  if (choice.ok()) to->order = std::array{kRanked, kAscending, kDescending}[*choice];
  return choice.status();
}

Status ParseSearchTypos(const net::Request& from, std::string_view name, SearchRequest* to) {
  constexpr storage::TypoLimit kLimits[] = {{0}, {1}, {2}, {0, true}};
  const Result<size_t> choice = ChoiceParameter(from, name, {"0", "1", "2", "auto"});
  if (choice.ok()) to->typos = kLimits[*choice];
  return choice.status();
}

constexpr SearchParameter kSearchParameters[] = {
    {{"limit", R"({"type":"integer","minimum":1,"maximum":100000,"default":10})",
      "Maximum number of results. More than 1,000 need after, and such a page may end early."},
     ParseSearchLimit},
    {{"after", kString,
      "Continue after the previous page's \"next\", or after a word with order=asc or desc."},
     ParseSearchAfter},
    {{"order", R"({"type":"string","enum":["weight","asc","desc"],"default":"weight"})",
      "Rank by weight, or sort in ascending or descending byte order."},
     ParseSearchOrder},
    {{"delimiter", kString,
      "Cut each word after the first delimiter that follows the prefix, and list equal cuts once. "
      "With longest: the stored word must end at or with it."},
     [](auto& from, auto, auto* to) {
       const Result<std::string_view> delimiter = DelimiterParameter(from);
       if (delimiter.ok()) to->delimiter = *delimiter;
       return delimiter.status();
     }},
    {{"weights", kFlag, "Include the weights in the response."},
     [](auto& from, auto name, auto* to) {
       return ParseFlagParameter(from, name, &to->format.weights);
     }},
    {{"values", kFlag, "Include the values in the response."},
     [](auto& from, auto name, auto* to) {
       return ParseFlagParameter(from, name, &to->format.values);
     }},
    {{"fold", kFlag, "Ignore case and accents."},
     [](auto& from, auto name, auto* to) { return ParseFlagParameter(from, name, &to->fold); }},
    {{"typos", R"({"type":"string","enum":["0","1","2","auto"]})",
      "Maximum number of typos in the prefix (default 0), or per term for items (default auto)."},
     ParseSearchTypos},
    {{"partial", kFlag, "Skip unavailable partitions instead of failing."},
     [](auto& from, auto name, auto* to) { return ParseFlagParameter(from, name, &to->partial); }},
    {{"ranking", R"({"type":"string","enum":["weight","relevance"]})",
      "For items: overrides the collection's ranking."},
     [](auto& from, auto name, auto* to) {
       using enum storage::Ranking;
       return ParseEither(from, name, {"weight", kWeight}, {"relevance", kRelevance}, &to->ranking);
     }},
    {{"match", R"({"type":"string","enum":["most","all"],"default":"most"})",
      "With relevance: whether an item may lack some of the terms."},
     [](auto& from, auto name, auto* to) {
       return ParseEither(from, name, {"most", false}, {"all", true}, &to->match_all);
     }},
    {{"tolerance", R"({"type":"string","enum":["normal","wide"]})",
      "With relevance: overrides the collection's tolerance."},
     [](auto& from, auto name, auto* to) {
       return ParseEither(from, name, {"normal", false}, {"wide", true}, &to->is_wide);
     }},
    {{"explain", kFlag, "Say why each result ranks where it does."},
     [](auto& from, auto name, auto* to) {
       return ParseEither(from, name, {"false", false}, {"true", true}, &to->format.explain);
     }},
    {{"value_name", kFlag,
      "Name the column that is the whole value of each item, if there is one."},
     [](auto& from, auto name, auto* to) {
       return ParseEither(from, name, {"false", false}, {"true", true}, &to->format.names_value);
     }},
    {{"log", R"({"type":"boolean","default":true})",
      "Whether the collection's query log may count this search."},
     [](auto& from, auto name, auto* to) {
       return ParseFlagParameter(from, name, &to->may_be_logged);
     }},
    {{"visitor", kString,
      "With a token: who is searching, for the query log. The default is the client address."},
     [](auto& from, auto name, auto* to) {
       to->visitor = from.Query(name).value_or("");
       return Status::Ok();
     }},
};

Status CompileForWords(const SearchRequest& request, const Scope& scope,
                       storage::SearchPlan* plan) {
  TRIFECTA_RETURN_IF_ERROR(Visibility(*scope.schema, request.viewer).CheckSearchOfWords());
  if (!request.tags.empty() || (request.count != nullptr && request.count->value_text)) {
    return {StatusCode::kWrongCollectionType,
            "tag: this collection has words, and words have no tags"};
  }
  if (!request.clauses.empty() || !request.signed_clauses.empty() ||
      (request.count != nullptr && !request.count->is_mere_total()))
    return InvalidArgument(
        "near, within, boost, and_tag, not_tag, id, not_id, facet, range, sort and stats apply to "
        "items, and this collection has words");
  if (request.count != nullptr && !request.is_ranked())
    return InvalidArgument("total: it needs ranked order; omit order, or use the route count");
  TRIFECTA_RETURN_IF_ERROR(request.as_prefix);
  if (!request.delimiter.empty() &&
      (request.format.values || request.count != nullptr || request.has_typos()))
    return InvalidArgument("delimiter: it does not work with typos, values or total; omit them");
  plan->delimiter = request.delimiter;
  plan->prefix += request.text;
  plan->values = request.format.values;
  if (request.is_ranked()) {
    plan->query = storage::PrefixQuery{request.fold, request.typos.value_or(storage::TypoLimit())};
  } else {
    plan->query = storage::ByteRange{.descending = request.order == storage::Order::kDescending};
  }
  return ParseWordCursor(request.after, plan->is_ranked(), &plan->after);
}

// A cursor keeps that of its first page, so that pages join up whatever changes between them.
storage::Strictness StrictnessOf(const SearchRequest& request, const Scope& scope,
                                 std::string_view after) {
  const bool is_wide = (request.typos && !request.typos->automatic) ||
                       request.is_wide.value_or(scope.schema->is_wide);
  return StrictnessOfCursor(after).value_or(
      storage::Strictness{is_wide ? storage::Strength::kFaint : storage::Strength::kWeak});
}

std::optional<storage::RelevanceOptions> RelevanceOf(const SearchRequest& request,
                                                     const Scope& scope, std::string_view after) {
  // Without a lift, both rankings list all items alike, and that by weight is cheaper.
  if (request.ranking.value_or(scope.schema->ranking) == storage::Ranking::kWeight ||
      (request.text.empty() && std::ranges::none_of(request.clauses, &storage::Clause::lifts)))
    return std::nullopt;
  storage::RelevanceOptions options{request.match_all, scope.settings.half_life_seconds};
  if (scope.synonyms() != nullptr) options.synonyms = scope.synonyms()->For(request.text);
  options.language = storage::LanguageOf(scope.schema->language);
  options.set_strictness(StrictnessOf(request, scope, after));
  options.keeps_close_matches = scope.protocol <= net::kProtocolFloor;
  return options;
}

void AddPins(const storage::Pins::Found& pin, size_t passed, bool is_declined,
             storage::SearchPlan* plan) {
  if (pin.ids.empty()) return;
  auto pins = std::make_shared<storage::PinRequest>();
  pins->is_beginning = pin.is_beginning;
  pins->is_declined = is_declined;
  pins->keys.reserve(pin.ids.size());
  for (const std::string& id : pin.ids) {
    if (std::string key = StrCat(plan->prefix, id); std::ranges::count(pins->keys, key) == 0)
      pins->keys.push_back(std::move(key));
  }
  pins->passed = plan->after.empty() || is_declined ? passed : pins->keys.size();
  plan->limit += pins->passed;
  plan->pins = std::move(pins);
}

// A copy, which counts all matches and their groups. Null if the request has none.
std::shared_ptr<storage::CountRequest> CountOf(const SearchRequest& request) {
  using storage::CountRequest;
  if (request.count == nullptr) return nullptr;
  const Distinct& distinct = request.distinct;
  const bool is_first_round = distinct.after.empty();
  if (!is_first_round && !request.is_sorted()) return nullptr;
  auto count = std::make_shared<CountRequest>(
      is_first_round ? *request.count : CountRequest{.sort = request.count->sort});
  if (!count->value_text) count->matches_max = CountRequest::kAllMatches;
  if (is_first_round && !distinct.keeps_all) count->grouping = distinct.grouping;
  return count;
}

Result<std::shared_ptr<const storage::ItemQuery>> ParseItemQuery(
    const SearchRequest& request, const Scope& scope, std::vector<storage::Clause> clauses,
    const std::optional<storage::RelevanceOptions>& relevance) {
  // By weight, `near` is only the center of a radius.
  if (!relevance &&
      std::ranges::count(clauses, storage::Clause::kWithin, &storage::Clause::kind) > 0)
    std::erase_if(clauses,
                  [](const auto& clause) { return clause.kind == storage::Clause::kNear; });
  UseStoredNames(scope, &clauses);
  // Each attempt, index and highlighter builds tables of its readings.
  constexpr size_t kQueryByteSteps = 200;
  if (request.budget != nullptr) request.budget->Charge(kQueryByteSteps * request.text.size());
  return storage::ItemQuery::Parse(request.text, std::move(clauses), relevance);
}

storage::TermQuery FirstAttemptOf(const SearchRequest& request,
                                  std::shared_ptr<const storage::ItemQuery> query) {
  storage::TermQuery terms{std::move(query),
                           request.typos.value_or(storage::TypoLimit{.automatic = true})};
  if (terms.parsed->relevance() != nullptr && terms.typos.automatic) {
    terms.typos = {storage::Pattern::kErrorsMax};
    // The best result decides what may follow, but a wide search of one word fills its page anyway.
    if (terms.parsed->relevance_terms() > (terms.parsed->relevance_options().is_wide() ? 1 : 0))
      terms.tier_max = storage::TierOf(0);
  }
  return terms;
}

Status CheckForItems(const SearchRequest& request, const Scope& scope) {
  if (!request.is_ranked()) return InvalidArgument("items are always ranked; omit order");
  if (!request.delimiter.empty())
    return InvalidArgument("delimiter: it applies to words, and this collection has items");
  TRIFECTA_RETURN_IF_ERROR(request.VisitNumbers([&scope](std::string_view parameter,
                                                         std::string_view name, bool) {
    const auto check = parameter == net::kRangeName ? CheckNumberHasRanges : CheckNumberIsListed;
    return check(name, scope).WithContext(parameter);
  }));
  if (request.distinct && !request.after.empty() && request.distinct.passed == 0)
    return InvalidArgument(R"(after: expected the "next" value of the previous distinct page)");
  return Status::Ok();
}

Status CompileForItems(const SearchRequest& request, const Scope& scope,
                       storage::SearchPlan* plan) {
  auto allowed = Visibility(*scope.schema, request.viewer).ClausesOf(request, scope.generation);
  if (!allowed.ok()) return allowed.status();
  TRIFECTA_RETURN_IF_ERROR(CheckForItems(request, scope));
  const Distinct& distinct = request.distinct;
  if (distinct) plan->limit = distinct.MatchesFor(request.format.limit);
  std::string_view after = request.after;
  std::optional<unsigned> cost = TakeCountedClass(&after);
  if (distinct) after = distinct.after;
  if (distinct && !after.empty()) cost = TakeCountedClass(&after);
  const bool is_pin_declined = !request.is_sorted() && TakeDeclinedPin(&after);
  const std::optional<storage::RelevanceOptions> relevance = RelevanceOf(request, scope, after);

  std::vector<storage::Clause>& clauses = allowed->narrowing;
  const bool is_counted =
      cost || (request.count != nullptr && (!request.is_drop_down || !clauses.empty()));
  const bool needs_scope = is_counted && !cost && !clauses.empty() && !request.text.empty();
  clauses.insert(clauses.begin(), allowed->scope.begin(), allowed->scope.end());
  if (request.phrase) clauses.push_back(*request.phrase);
  auto query = ParseItemQuery(request, scope, std::move(clauses), relevance);
  if (!query.ok()) return query.status();
  storage::TermQuery terms = FirstAttemptOf(request, std::move(*query));

  std::shared_ptr<storage::CountRequest> count = CountOf(request);
  if (count != nullptr) count->cost = cost;
  if (request.is_sorted()) {
    count->sort.limit = std::exchange(plan->limit, 1);
    TRIFECTA_RETURN_IF_ERROR(ParseSortedCursor(after, &terms, count.get()));
    cost = count->cost;
  } else {
    const std::optional<size_t> passed = relevance ? ParsePinCursor(after) : std::nullopt;
    if (!passed) TRIFECTA_RETURN_IF_ERROR(ParseItemCursor(after, &terms, &plan->after));
    if (relevance && request.uses_pins && scope.pins() != nullptr)
      AddPins(scope.pins()->For(request.text), passed.value_or(0), is_pin_declined, plan);
    if (count != nullptr && count->grouping) count->lists_groups = plan->pins != nullptr;
  }
  if (is_counted) plan->set = {cost};
  if (needs_scope && !cost) {
    // Lifts reorder a class, but change none.
    std::erase_if(allowed->scope, std::mem_fn(&storage::Clause::lifts));
    auto wider = ParseItemQuery(request, scope, std::move(allowed->scope), relevance);
    if (!wider.ok()) return wider.status();
    plan->set->scope = std::move(*wider);
  }
  plan->count = std::move(count);
  plan->query = std::move(terms);
  plan->values = true;
  return Status::Ok();
}

}  // namespace

Status CheckFilterValues(size_t values) {
  if (values <= net::kFilterValuesMax) return Status::Ok();
  return InvalidArgument(StrCat("the filters have more than ", net::kFilterValuesMax,
                                " tags, ids and comparisons together; send several requests"));
}

Status SearchRequest::VisitNumbers(const NumberVisitor& visit) const {
  for (const auto* const some : {&clauses, &signed_clauses}) {
    for (const storage::Clause& clause : *some) {
      for (const storage::NumberRange& range : clause.ranges)
        TRIFECTA_RETURN_IF_ERROR(visit(net::kRangeName, range.name, some == &signed_clauses));
    }
  }
  if (count == nullptr) return Status::Ok();
  for (const std::string& name : count->stats)
    TRIFECTA_RETURN_IF_ERROR(visit(net::kStatsName, name, false));
  for (const storage::SortName& one : count->sort.names)
    TRIFECTA_RETURN_IF_ERROR(visit(net::kSortName, one.name, has_owners_sort));
  return Status::Ok();
}

std::span<const SearchParameter> SearchParameterTable() { return kSearchParameters; }

Result<SearchRequest> ParseSearch(const net::Request& request, bool named) {
  SearchRequest search;
  search.text = WithPlainSpaces(request.Query("q").value_or(""));
  search.as_prefix = PrefixParameter(request, "q").status();
  if (!search.as_prefix.ok()) {
    if (!named) return search.as_prefix;
    TRIFECTA_RETURN_IF_ERROR(ValidatePrefix(search.text).WithContext("q"));
  }
  for (const SearchParameter& parameter : kSearchParameters) {
    if (request.Query(parameter.name))
      TRIFECTA_RETURN_IF_ERROR(parameter.parse(request, parameter.name, &search));
  }
  if (!search.is_ranked() && !search.is_literal()) {
    return InvalidArgument("fold and typos require ranked order; omit order");
  }
  if (!named) return search;
  TRIFECTA_RETURN_IF_ERROR(ParseContextParameters(request, &search));
  if (search.is_sorted())
    TRIFECTA_RETURN_IF_ERROR(TakeSortPrefix(search.count->sort, &search.after));
  if (search.distinct) search.distinct.passed = ParseDistinctCursor(search.after);
  for (const auto& [name, value] : request.query) {
    if (name == "tag") search.tags.push_back(value);
  }
  size_t values = search.tags.size();
  for (const storage::Clause& clause : search.clauses)
    values += clause.lifts() ? 0 : clause.strings.size() + clause.ranges.size();
  TRIFECTA_RETURN_IF_ERROR(CheckFilterValues(values));
  return search;
}

void CompleteTags(std::string prefix, std::string text, size_t limit, SearchRequest* search) {
  using storage::CountRequest;
  // Without a text to match, the index alone decides, at a few nanoseconds for each item.
  const size_t matches =
      search->text.empty() ? CountRequest::kManyMatches : CountRequest::kUsualMatches;
  search->count = std::make_shared<CountRequest>(
      CountRequest{{std::move(prefix)}, matches, limit, std::move(text)});
  search->format = {.limit = 1};
  search->distinct = {};
}

Result<SearchRequest> ParseTagCompletion(const net::Request& request) {
  const std::string_view name = request.Query("name").value_or("");
  if (!ValidateTag(name).ok() || name.find('=') != std::string_view::npos)
    return InvalidArgument("name: expected the name of a tag, such as brand");
  Result<SearchRequest> search = ParseSearch(request, true);
  if (search.ok())
    CompleteTags(StrCat(name, '='), std::exchange(search->text, {}), search->format.limit,
                 &*search);
  return search;
}

Result<storage::SearchPlan> CompileSearch(const SearchRequest& request, const Scope& scope) {
  assert(scope.schema->IsOf(scope.record));
  // One result beyond the limit shows whether there is a next page.
  storage::SearchPlan plan{.prefix = scope.lead,
                           .limit = request.format.limit + (request.format.paged ? 1 : 0)};
  plan.deadline.budget = request.budget;
  plan.count = request.count;
  const bool has_items = scope.settings.type == CollectionType::kItems;
  TRIFECTA_RETURN_IF_ERROR(has_items ? CompileForItems(request, scope, &plan)
                                     : CompileForWords(request, scope, &plan));
  if (!plan.after.empty()) plan.after.key.insert(0, scope.lead);
  return plan;
}

}  // namespace trifecta::daemon
