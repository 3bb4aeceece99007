#include "daemon/algolia/request.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <utility>
#include <variant>

#include "daemon/algolia/comparisons.h"
#include "daemon/algolia/filters.h"
#include "daemon/api/authorization.h"
#include "daemon/api/parameters.h"
#include "net/api/algolia_key.h"
#include "net/api/algolia_name.h"
#include "net/url.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/json/json.h"

namespace trifecta::daemon::algolia {
namespace {

constexpr size_t kHighlightTagBytesMax = 128;  // a response repeats the tags for every match

// Ignoring one of these would return what the client has ruled out.
constexpr std::string_view kUnsupportedFilters[] = {"aroundLatLngViaIP", "insideBoundingBox",
                                                    "insidePolygon"};

// Widgets send such values for filters that are not in use.
bool IsUnset(const JsonValue& value) {
  if (const auto* const text = std::get_if<std::string>(&value.value_)) {
    return text->empty() || *text == "[]" || *text == "false";
  }
  if (const auto* const flag = std::get_if<bool>(&value.value_)) return !*flag;
  return std::holds_alternative<JsonValue::Array>(value.value_) && value.array().empty();
}

Status CheckIsString(const JsonValue& value) {
  return std::holds_alternative<std::string>(value.value_) ? Status::Ok()
                                                           : InvalidArgument("expected a string");
}

Status ReadText(const JsonValue& value, std::string* text) {
  TRIFECTA_RETURN_IF_ERROR(CheckIsString(value));
  *text = value.string();
  const Status valid = ValidatePrefix(*text);
  return valid.ok() ? valid : InvalidArgument(valid.message());
}

Status ReadHighlightTag(const JsonValue& value, std::string* tag) {
  if (value.string().size() <= kHighlightTagBytesMax) return ReadText(value, tag);
  return InvalidArgument(StrCat("longer than ", kHighlightTagBytesMax, " bytes"));
}

Status ReadCount(const JsonValue& value, size_t* count) {
  const auto* const given = std::get_if<int64_t>(&value.value_);
  const int64_t number =
      given != nullptr ? *given : ParseDecimal<int64_t>(value.string()).value_or(-1);
  if (number < 0 || number > INT32_MAX)
    return InvalidArgument(StrCat("expected an integer from 0 to ", INT32_MAX));
  *count = static_cast<size_t>(number);
  return Status::Ok();
}

// Words get spaces too, so that their search does not fail a batch that also searches items.
Status ReadQueryText(const JsonValue& value, Query* query) {
  TRIFECTA_RETURN_IF_ERROR(CheckIsString(value));
  query->text = value.string();
  return ReadText({WithPlainSpaces(query->text)}, &query->search.text);
}

Status ReadAttributes(const JsonValue& value, Attributes::Kind kind, Attributes* attributes) {
  Result<Attributes> parsed = Attributes::Parse(value, kind);
  if (!parsed.ok()) return parsed.status();
  *attributes = std::move(*parsed);
  return Status::Ok();
}

Status ReadSyntaxFeatures(const JsonValue& value, Query* query) {
  const Result<std::vector<std::string>> names = ParseNameList(value);
  if (!names.ok()) return names.status();
  query->exact_phrases = std::ranges::count(*names, "exactPhrase") > 0;
  query->excluded_words = std::ranges::count(*names, "excludeWords") > 0;
  return Status::Ok();
}

// Whether a word begins with a minus, or with a quote that is closed, and that has a meaning.
bool UsesOperator(const Query& query) {
  if (!query.advanced_syntax) return false;
  const std::string_view text = query.search.text;
  for (size_t i = 0; i + 1 < text.size(); ++i) {
    if (i > 0 && text[i - 1] != ' ') continue;
    if (query.excluded_words && text[i] == '-' && text[i + 1] != ' ') return true;
    if (query.exact_phrases && text[i] == '"' && text.find('"', i + 2) != text.npos) return true;
  }
  return false;
}

Status ReadCenter(const JsonValue& value, Query* query) {
  if (IsUnset(value)) return Status::Ok();
  TRIFECTA_RETURN_IF_ERROR(CheckIsString(value));
  const Result<Location> center = Location::Parse(value.string());
  if (center.ok()) query->center = *center;
  return center.status();
}

Status ReadRadius(const JsonValue& value, Query* query) {
  query->radius.reset();
  if (IsUnset(value) || value.string() == "all") return Status::Ok();
  size_t meters = 0;
  if (!ReadCount(value, &meters).ok())
    return InvalidArgument(R"(expected a whole number of meters, or "all")");
  query->radius = static_cast<uint32_t>(meters);
  return Status::Ok();
}

bool IsFacetName(std::string_view name) {
  return ValidateTag(name).ok() && name.find('=') == name.npos;
}

// A search succeeds whatever the values of these.
void ReadOption(std::string_view name, const JsonValue& value, Query* query) {
  if (name == "advancedSyntax") query->advanced_syntax = !IsUnset(value);
  if (name == "typoTolerance" && IsUnset(value)) query->search.typos = storage::TypoLimit{0};
  if (name == "removeWordsIfNoResults") query->search.match_all = value.string() == "none";
  if (name == "enableRules") query->search.uses_pins = !IsUnset(value);
  if (name == "getRankingInfo") query->has_ranking_info = !IsUnset(value);
  if ((name == "analytics" || name == "log") && IsUnset(value)) query->search.may_be_logged = false;
  if (name == "visitor" || (name == "userToken" && query->search.visitor.empty()))
    query->search.visitor = value.string();
  if (name == "optionalFilters") query->boosts = BoostsOf(value);
  if (name == "distinct" && !ReadCount(value, &query->hits_per_value).ok())
    query->hits_per_value = value.boolean() || value.string() == "true" ? 1 : 0;
  if (name == "maxValuesPerFacet") (void)ReadCount(value, &query->facet_values_max);
  if (name == "maxFacetHits") (void)ReadCount(value, &query->facet_hits_max);
  if (name == "type") query->is_facet_search = value.string() == "facet";
  if (name == "facet" || name == "facetName") query->facet = value.string();
  if (name == "cursor") query->cursor = value.string();
  if (name == "facetQuery") query->facet_query = WithPlainSpaces(value.string());
  if (name != "facets") return;
  Result<std::vector<std::string>> names = ParseNameList(value);
  if (!names.ok()) return;
  std::erase_if(*names, [](const std::string& one) { return !IsFacetName(one); });
  std::ranges::sort(*names);
  query->facets.assign(names->begin(), std::unique(names->begin(), names->end()));
}

Status ReadParameter(std::string_view name, const JsonValue& value, Query* query,
                     Clauses* clauses) {
  using enum Attributes::Kind;
  if (name != "params") query->given.emplace_back(name);
  if (name == "query") return ReadQueryText(value, query);
  if (name == "page") return ReadCount(value, &query->page);
  if (name == "hitsPerPage") return ReadCount(value, &query->hits_per_page);
  if (name == "offset") return ReadCount(value, &query->offset.emplace());
  if (name == "length") return ReadCount(value, &query->length.emplace());
  if (name == "attributesToRetrieve")
    return ReadAttributes(value, kWholeStrings, &query->retrieved);
  if (name == "attributesToHighlight")
    return ReadAttributes(value, kWholeStrings, &query->highlighted);
  if (name == "attributesToSnippet") return ReadAttributes(value, kSnippets, &query->snippeted);
  if (name == "snippetEllipsisText") return ReadHighlightTag(value, &query->ellipsis);
  if (name == "highlightPreTag") return ReadHighlightTag(value, &query->pre_tag);
  if (name == "highlightPostTag") return ReadHighlightTag(value, &query->post_tag);
  if (name == "numericFilters" && IsUnset(value)) return Status::Ok();
  if (std::ranges::count(net::kFilterParameters, name) > 0)
    return ParseFilter(name, value, clauses);
  if (name == "advancedSyntaxFeatures") return ReadSyntaxFeatures(value, query);
  if (name == "restrictSearchableAttributes") {
    Result<std::vector<std::string>> names = ParseNameList(value);
    if (names.ok()) query->searched = std::move(*names);
    return names.status();
  }
  if (name == "disableTypoToleranceOnAttributes" && !IsUnset(value))
    return InvalidArgument("it is not supported; to allow no typos at all, set typoTolerance");
  if (name == "queryType" && value.string() == "prefixNone")
    return InvalidArgument("prefixNone is not supported; the last word is always a prefix");
  if (name == "aroundLatLng") return ReadCenter(value, query);
  if (name == "aroundRadius") return ReadRadius(value, query);
  ReadOption(name, value, query);
  if (std::ranges::count(kUnsupportedFilters, name) > 0 && !IsUnset(value)) {
    return InvalidArgument("areas and IP locations are not supported; use aroundLatLng");
  }
  return Status::Ok();
}

// Parameters are members of the object or of its `params`, which may also be URL-encoded. The
// former take precedence, but the filters of both apply.
Status ReadParameters(const JsonValue& object, Query* query, Clauses* clauses) {
  if (!std::holds_alternative<JsonValue::Object>(object.value_))
    return InvalidArgument("expected an object of search parameters");
  const JsonValue& params = object["params"];
  if (std::holds_alternative<std::string>(params.value_)) {
    Result<net::QueryParameters> decoded = net::ParseQuery(params.string());
    if (!decoded.ok()) return decoded.status().WithContext("params");
    for (auto& [name, text] : *decoded) {
      // Version 4 of the client encodes parameters without a value like this.
      if (name != "query" && (text == "undefined" || text == "null")) continue;
      TRIFECTA_RETURN_IF_ERROR(
          ReadParameter(name, {std::move(text)}, query, clauses).WithContext(name));
    }
  } else if (!params["params"].is_null()) {
    return InvalidArgument("params cannot contain params");
  } else if (!params.is_null()) {
    TRIFECTA_RETURN_IF_ERROR(ReadParameters(params, query, clauses).WithContext("params"));
  }
  for (const auto& [name, value] : object.object()) {
    if (value.is_null()) continue;
    TRIFECTA_RETURN_IF_ERROR(ReadParameter(name, value, query, clauses).WithContext(name));
  }
  return Status::Ok();
}

Status SearchFacetValues(Query* query) {
  if (!IsFacetName(query->facet))
    return InvalidArgument("facet: expected the name of a tag, such as brand");
  std::string text;
  TRIFECTA_RETURN_IF_ERROR(ReadText({query->facet_query}, &text).WithContext("facetQuery"));
  CompleteTags(PrefixOfFacet(query->facet), std::move(text),
               std::min<size_t>(query->facet_hits_max, kKeyResultsMax), &query->search);
  return Status::Ok();
}

size_t ValuesIn(std::span<const storage::Clause> filters, const Clauses& comparisons) {
  size_t values = 0;
  for (const storage::Clause& one : filters) values += one.strings.size();
  for (const Clause& one : comparisons) values += one.filters;
  return values;
}

Status ReadQuery(std::string_view index, std::string_view facet, const JsonValue& object,
                 Query* query) {
  Clauses clauses;
  TRIFECTA_RETURN_IF_ERROR(ReadParameters(object, query, &clauses));
  if (index.empty()) return InvalidArgument("indexName: expected the name of a collection");
  Result<std::string> collection = net::CollectionOfIndex(index);
  if (!collection.ok()) return collection.status();
  query->comparisons = TakeComparisons(&clauses);
  std::vector<storage::Clause> filters = SimplifyClauses(std::move(clauses));
  TRIFECTA_RETURN_IF_ERROR(CheckFilterValues(ValuesIn(filters, query->comparisons)));
  if (query->radius && !query->center)
    return InvalidArgument("aroundRadius: a radius needs aroundLatLng");
  if (!facet.empty()) {
    query->is_facet_search = true;
    query->facet = facet;
  }
  query->index = index;
  query->collection = std::move(*collection);
  SearchRequest& search = query->search;
  search.clauses = std::move(filters);
  if (query->center && !query->is_facet_search)
    search.clauses.push_back(storage::Clause::Near(*query->center));
  if (query->center && query->radius)
    search.clauses.push_back(storage::Clause::Within(*query->center, *query->radius));
  // Words then match as leniently as items do by default.
  search.fold = true;
  if (!search.typos) search.typos = storage::TypoLimit{.automatic = true};
  search.format = {.values = true, .paged = true};
  return query->is_facet_search ? SearchFacetValues(query) : Status::Ok();
}

}  // namespace

Result<std::vector<Query>> ParseBatch(std::string_view body) {
  const Result<JsonValue> json = ParseJson(body);
  if (!json.ok()) return json.status().WithContext("request body");
  const auto* const requests = std::get_if<JsonValue::Array>(&(*json)["requests"].value_);
  if (requests == nullptr || requests->size() > kBatchQueriesMax) {
    return InvalidArgument(
        StrCat("requests: expected a list of up to ", kBatchQueriesMax, " searches"));
  }
  std::vector<Query> queries(requests->size());
  for (size_t i = 0; i < queries.size(); ++i) {
    const JsonValue& request = (*requests)[i];
    const Status status = ReadQuery(request["indexName"].string(), {}, request, &queries[i]);
    if (!status.ok()) return status.WithContext(StrCat("requests[", i, "]"));
  }
  return queries;
}

Result<std::vector<Query>> ParseSingle(std::string_view index, std::string_view body,
                                       std::string_view facet) {
  const Result<JsonValue> json = ParseJson(body.empty() ? "{}" : body);
  if (!json.ok()) return json.status().WithContext("request body");
  std::vector<Query> queries(1);
  TRIFECTA_RETURN_IF_ERROR(ReadQuery(index, facet, *json, &queries.front()));
  return queries;
}

Status ApplyDefaults(const JsonValue& settings, Query* query) {
  for (const std::string_view name : net::kSearchDefaults) {
    if (!settings[name].is_null() && std::ranges::count(query->given, name) == 0)
      TRIFECTA_RETURN_IF_ERROR(
          ReadParameter(name, settings[name], query, nullptr).WithContext(name));
  }
  return Status::Ok();
}

Status CheckSyntax(const Query& query) {
  if (!UsesOperator(query)) return Status::Ok();
  return InvalidArgument(
      "advancedSyntax: excluded words and quoted phrases are not supported; turn it off");
}

Status AddKeyFilters(const net::Grant& grant, Query* query) {
  query->search.viewer = Viewer(grant);
  query->signed_index = SignedIndexOf(grant, query->collection, query->index);
  if (grant.filters.empty()) return Status::Ok();
  Result<Clauses> parsed = ParseSignedFilters(grant.filters);
  if (!parsed.ok()) return parsed.status();
  query->signed_comparisons = TakeComparisons(&*parsed);
  std::vector<storage::Clause>& clauses = query->search.signed_clauses;
  clauses = SimplifyClauses(std::move(*parsed));
  return CheckFilterValues(ValuesIn(clauses, query->signed_comparisons)).WithContext("the key");
}

std::string SignedIndexOf(const net::Grant& grant, std::string_view collection,
                          std::string_view index) {
  std::string spelled;
  for (size_t i = 0; i < grant.indexes.size(); ++i) {
    if (grant.rules[i].name == collection && spelled != index) spelled = grant.indexes[i];
  }
  return spelled;
}

std::string PrefixOfFacet(std::string_view facet) {
  return facet == kTagsAttribute ? "" : StrCat(facet, '=');
}

}  // namespace trifecta::daemon::algolia
