#include "daemon/algolia/response.h"

#include <algorithm>
#include <cstddef>
#include <span>
#include <variant>

#include "daemon/algolia/filters.h"
#include "daemon/algolia/hit_writer.h"
#include "daemon/api/credential.h"
#include "daemon/api/current_weight.h"
#include "daemon/api/routes.h"
#include "daemon/api/search/search_response.h"
#include "net/api/algolia_name.h"
#include "net/url.h"
#include "storage/base/key.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/json/json.h"
#include "storage/match/deadline.h"
#include "storage/record/field_path.h"

namespace trifecta::daemon::algolia {
namespace {

// A word is highlighted like an item with that text.
Result<storage::TermQuery> TermsToHighlight(const storage::SearchPlan& plan) {
  if (const auto* const terms = std::get_if<storage::TermQuery>(&plan.query)) return *terms;
  const auto parsed = storage::ItemQuery::Parse(TextOf(plan.prefix));
  if (!parsed.ok()) return parsed.status();
  return storage::TermQuery{*parsed, std::get<storage::PrefixQuery>(plan.query).typos};
}

storage::Page WithoutHiddenWords(const Query& query, const storage::Page& found) {
  storage::Page page;
  for (size_t i = 0; i < found.size(); ++i) {
    if (query.Shows(TextOf(found.word(i)))) page.AddFrom(found, i);
  }
  return page;
}

void AppendFacetsExhaustive(const storage::MatchCounts& counts, std::string* body) {
  StrAppend(body, R"(,"exhaustiveFacetsCount":)", counts.is_exhaustive() ? "true" : "false");
}

// As with Algolia, a facet without values is absent.
void AppendFacetCounts(const Query& query, const storage::MatchCounts& counts, std::string* body) {
  const auto names = [&](std::string_view facet) {
    return std::ranges::binary_search(query.facets, facet);
  };
  body->append(R"(,"facets":{)");
  for (size_t next = 0; next < counts.tags.size();) {
    const size_t first = next;
    const std::string_view prefix = counts.tags[first].prefix();
    while (next < counts.tags.size() && counts.tags[next].prefix() == prefix) ++next;
    const std::string_view facet = prefix.empty() ? kTagsAttribute : NameOfTag(prefix);
    if (PrefixOfFacet(facet) != prefix || !(names(facet) || (names("*") && !prefix.empty())) ||
        AnyCovers(query.uncounted, facet))
      continue;
    if (body->back() != '{') body->push_back(',');
    AppendJsonString(body, facet);
    AppendValueCounts(std::span(counts.tags).subspan(first, next - first), &body->append(":"));
  }
  AppendFacetsExhaustive(counts, &body->append("}"));
}

void AppendTotals(const Query& query, const storage::SearchPlan& plan, const storage::Page& page,
                  std::string* body) {
  const auto [total, is_exact] = query.total;
  const size_t per_page = query.hits_per_page, reachable = std::min<size_t>(total, query.reach);
  StrAppend(body, R"(,"nbHits":)", total, R"(,"nbPages":)",
            per_page == 0 ? 0 : (reachable + per_page - 1) / per_page, R"(,"page":)", query.page,
            R"(,"hitsPerPage":)", per_page, R"(,"exhaustiveNbHits":)", is_exact ? "true" : "false");
  if (plan.count != nullptr && !plan.count->prefixes.empty() && page.counts() != nullptr)
    AppendFacetCounts(query, *page.counts(), body);
  if (plan.count != nullptr && page.counts() != nullptr &&
      std::ranges::any_of(page.counts()->stats, [](const auto& one) { return one.count > 0; }))
    AppendNumberStats(*plan.count, *page.counts(), true, &body->append(R"(,"facets_stats":)"));
}

Status AppendFacetHits(const Query& query, const storage::MatchCounts& counts,
                       std::chrono::milliseconds took, ResponseMeter* meter, std::string* body) {
  const auto parsed = storage::ItemQuery::Parse(query.facet_query);
  if (!parsed.ok()) return parsed.status();
  const storage::TermQuery terms{*parsed};
  Highlighter highlighter(query, terms, meter);
  body->append(R"({"facetHits":[)");
  for (const storage::TagCount& tag : counts.WithPrefix(PrefixOfFacet(query.facet))) {
    if (body->back() != '[') body->push_back(',');
    AppendJsonString(&body->append(R"({"value":)"), tag.value());
    AppendJsonString(&body->append(R"(,"highlighted":)"), highlighter.Mark(tag.value()));
    StrAppend(body, R"(,"count":)", tag.count, '}');
    if (!meter->Spend(highlighter.TakeSteps(), body->size())) return storage::Deadline::Exceeded();
  }
  AppendFacetsExhaustive(counts, &body->append("]"));
  StrAppend(body, R"(,"processingTimeMS":)", took.count(), '}');
  return meter->Finish(body->size());
}

}  // namespace

Status AppendResult(const Query& query, const VisibleResult& result, uint64_t now,
                    std::chrono::milliseconds took, std::atomic<size_t>* hit_bytes,
                    std::string* body) {
  ResponseMeter meter(result);
  if (query.is_facet_search)
    return AppendFacetHits(query, *result.page().counts(), took, &meter, body);
  storage::Page shown;
  if (!query.hidden_words.empty()) shown = WithoutHiddenWords(query, result.page());
  const storage::Page& page = query.hidden_words.empty() ? result.page() : shown;
  const size_t begin = query.first_hit(), end = std::min(query.end_hit(), page.size());
  constexpr size_t kFramingBytes = 256;  // usually enough for a hit, and for the rest of the result
  constexpr size_t kCopies = 3;          // a value, and its highlights with their framing
  size_t bytes = body->size() + kFramingBytes;
  for (size_t i = begin; i < end; ++i)
    bytes += kFramingBytes + kCopies * SearchedBytesOf(page.state(i).value.bytes());
  body->reserve(bytes);

  const Result<storage::TermQuery> terms = TermsToHighlight(result.plan());
  if (!terms.ok()) return terms.status();
  HitWriter hits(query, result, *terms, &meter, body);
  body->append(R"({"hits":[)");
  for (size_t i = begin; i < end; ++i) {
    const WordState& state = page.state(i);
    if (i > begin) body->push_back(',');
    const size_t before = body->size();
    hits.Append({TextOf(page.word(i)), state.value.bytes()}, CurrentWeight(state, now),
                page.is_graded(i) ? &page.grading(i) : nullptr, i < result.pinned());
    if (!meter.Spend(hits.TakeSteps() + SearchedBytesOf(state.value.bytes()), body->size()))
      return storage::Deadline::Exceeded();
    if ((*hit_bytes += body->size() - before) > kHitBytesMax) {
      return InvalidArgument(
          StrCat("the response would exceed ", kHitBytesMax >> 20,
                 " MiB; lower hitsPerPage, or name fewer attributesToHighlight"));
    }
  }
  AppendTotals(query, result.plan(), page, &body->append("]"));
  StrAppend(body, R"(,"processingTimeMS":)", took.count(), R"(,"params":"query=)",
            net::PercentEncode(query.text), R"(","index":)");
  AppendJsonString(body, query.index);
  AppendJsonString(&body->append(R"(,"query":)"), query.text);
  if (query.is_range()) StrAppend(body, R"(,"offset":)", begin, R"(,"length":)", query.hit_count());
  body->push_back('}');
  return meter.Finish(body->size());
}

net::Response ProblemOf(const Status& status, bool is_write) {
  using enum StatusCode;
  const StatusCode code = status.code();
  if (code == kCollectionNotFound)  // Django's integration tests for these words
    return net::ProblemResponse(404, "not_found",
                                StrCat("Index does not exist: ", status.message()));
  if (code == kPermissionDenied) return net::ProblemResponse(403, "forbidden", status.message());
  if (code == kInvalidCollection || code == kInvalidItem || code == kInvalidWord ||
      code == kWrongCollectionType)
    return net::ResponseFor(InvalidArgument(status.message()));
  return is_write ? WriteProblem(status, false) : net::ResponseFor(status);
}

std::string_view WithoutHostSuffix(std::string_view path) {
  for (const std::string_view suffix : net::kIndexHostSuffixes) {
    if (path.starts_with(suffix) && path.substr(suffix.size()).starts_with(kAlgoliaPath))
      return path.substr(suffix.size());
  }
  return path;
}

void RewriteError(std::string_view path, net::Response* error) {
  if (!path.starts_with(kAlgoliaPath)) return;
  const Result<JsonValue> problem = ParseJson(error->body);
  std::string_view message =
      problem.ok() ? (*problem)["detail"].string() : net::ReasonPhrase(error->status);
  if (error->status == 413)
    message = message.substr(0, message.find(';'));  // the advice is for writes
  if (PathWithoutCredentials(path) != path &&
      (error->status == 400 || error->status == 404 || error->status == 405))
    message = "keys cannot be managed here; only GET /1/keys/KEY is supported";
  JsonWriter json;
  json.BeginObject().Key("message").String(message).Key("status").Number(int64_t{error->status});
  error->body = json.EndObject().Take();
  error->content_type = net::Response().content_type;
}

}  // namespace trifecta::daemon::algolia
