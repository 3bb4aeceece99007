#include "daemon/algolia/response.h"

#include <algorithm>
#include <cstddef>
#include <variant>

#include "daemon/algolia/hit_writer.h"
#include "daemon/api/authorization.h"
#include "daemon/api/credential.h"
#include "daemon/api/current_weight.h"
#include "net/json.h"
#include "net/url.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/match/deadline.h"

namespace trifecta::daemon::algolia {
namespace {

// A word is highlighted like an item with that text.
Result<storage::TermQuery> TermsToHighlight(const storage::SearchPlan& plan) {
  if (const auto* const terms = std::get_if<storage::TermQuery>(&plan.query)) return *terms;
  const auto parsed = storage::ItemQuery::Parse(TextOf(plan.prefix));
  if (!parsed.ok()) return parsed.status();
  return storage::TermQuery{*parsed, std::get<storage::PrefixQuery>(plan.query).typos};
}

}  // namespace

Status AppendResult(const Query& query, const SearchResult& result, uint64_t now,
                    std::chrono::milliseconds took, std::atomic<size_t>* hit_bytes,
                    std::string* body) {
  const storage::Page& page = result.page;
  const size_t per_page = query.hits_per_page;
  const size_t begin = query.first_hit(), end = std::min(query.search.format.limit, page.size());
  constexpr size_t kFramingBytes = 256;  // usually enough for a hit, and for the rest of the result
  constexpr size_t kCopies = 3;          // a value, and its highlights with their framing
  size_t bytes = body->size() + kFramingBytes;
  for (size_t i = begin; i < end; ++i)
    bytes += kFramingBytes + kCopies * page.state(i).value.size();
  body->reserve(bytes);

  const Result<storage::TermQuery> terms = TermsToHighlight(result.plan);
  if (!terms.ok()) return terms.status();
  HitWriter hits(query, *terms, body);
  storage::Deadline deadline(result.plan.deadline);
  body->append(R"({"hits":[)");
  for (size_t i = begin; i < end; ++i) {
    const WordState& state = page.state(i);
    if (i > begin) body->push_back(',');
    const size_t before = body->size();
    hits.Append({TextOf(page.word(i)), state.value.bytes()}, CurrentWeight(state, now),
                page.is_graded(i) ? &page.grading(i) : nullptr);
    if (!deadline.Spend(hits.TakeSteps() + state.value.size()))
      return storage::Deadline::Exceeded();
    if ((*hit_bytes += body->size() - before) > kHitBytesMax) {
      return InvalidArgument(
          StrCat("the response would exceed ", kHitBytesMax >> 20,
                 " MiB; lower hitsPerPage, or name fewer attributesToHighlight"));
    }
  }
  // The search has looked one result ahead, which makes room for a next page.
  const size_t known = std::min<size_t>(page.size(), kKeyResultsMax);
  StrAppend(body, R"(],"nbHits":)", known, R"(,"nbPages":)",
            per_page == 0 ? 0 : (known + per_page - 1) / per_page, R"(,"page":)", query.page,
            R"(,"hitsPerPage":)", per_page, R"(,"exhaustiveNbHits":)",
            end == page.size() ? "true" : "false", R"(,"processingTimeMS":)", took.count(),
            R"(,"params":"query=)", net::PercentEncode(query.text), R"(","index":)");
  net::AppendJsonString(body, query.index);
  net::AppendJsonString(&body->append(R"(,"query":)"), query.text);
  if (query.is_range()) StrAppend(body, R"(,"offset":)", begin, R"(,"length":)", query.hit_count());
  body->push_back('}');
  return Status::Ok();
}

void RewriteError(std::string_view path, net::Response* error) {
  if (!path.starts_with(kAlgoliaPath)) return;
  const Result<net::JsonValue> problem = net::ParseJson(error->body);
  std::string_view message =
      problem.ok() ? (*problem)["detail"].string() : net::ReasonPhrase(error->status);
  if (error->status == 413)
    message = message.substr(0, message.find(';'));  // the advice is for writes
  net::JsonWriter json;
  json.BeginObject().Key("message").String(message).Key("status").Number(int64_t{error->status});
  error->body = json.EndObject().Take();
  error->content_type = net::Response().content_type;
}

}  // namespace trifecta::daemon::algolia
