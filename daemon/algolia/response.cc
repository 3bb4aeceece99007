#include "daemon/algolia/response.h"

#include <algorithm>
#include <cstddef>
#include <span>
#include <variant>

#include "daemon/api/authorization.h"
#include "daemon/api/credential.h"
#include "daemon/api/current_weight.h"
#include "net/html.h"
#include "net/json.h"
#include "net/json_source.h"
#include "net/url.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/search/item_matcher.h"

namespace trifecta::daemon::algolia {
namespace {

// A value cannot replace the hit's own members, nor supply those that widgets treat as HTML.
bool BeginsWithReservedName(std::string_view json) {
  return json.starts_with(R"("objectID")") || json.starts_with(R"("text")") ||
         json.starts_with(R"("weight")") || json.starts_with(R"("_tags")") ||
         json.starts_with(R"("_highlightResult")") || json.starts_with(R"("_snippetResult")");
}

bool IsReservedMember(std::string_view member) {
  const Result<net::JsonValue> name = net::ParseJson(net::SplitJsonMember(member).first);
  return !name.ok() || BeginsWithReservedName(StrCat('"', name->string(), '"'));
}

// Most values have none, and are copied without being parsed.
bool MayHaveReservedName(std::string_view json) {
  for (size_t at = json.find('"'); at != json.npos; at = json.find('"', at + 1)) {
    if (BeginsWithReservedName(json.substr(at))) return true;
  }
  return json.find("\\u00") != json.npos;
}

// Each is followed by a comma.
void AppendValueMembers(std::string_view value, std::string* body) {
  if (!value.starts_with('{') || value.find('"') == value.npos) return;
  if (!MayHaveReservedName(value))
    return StrAppend(body, value.substr(1, value.rfind('}') - 1), ",");
  for (const std::string_view member : net::JsonParts(value)) {
    if (!MayHaveReservedName(member) || !IsReservedMember(member)) StrAppend(body, member, ",");
  }
}

class HitWriter {
 public:
  HitWriter(const Query& query, const storage::TermQuery& terms)
      : query_(query),
        is_html_(query.pre_tag.find('<') != std::string::npos ||
                 query.post_tag.find('<') != std::string::npos),
        matcher_(terms.parsed.get(), terms.typos.allowed) {}

  void Append(const ItemView& item, uint64_t weight, std::string* body) {
    body->push_back('{');
    AppendValueMembers(item.value(), body);
    net::AppendJsonString(&body->append(R"("objectID":)"), item.id());
    net::AppendJsonString(&body->append(R"(,"text":)"), item.text());
    StrAppend(body, R"(,"weight":)", weight, R"(,"_tags":)");
    net::AppendJsonStrings(body, item.tags());
    AppendHighlight(item, body);
    body->push_back('}');
  }

 private:
  void AppendHighlight(const ItemView& item, std::string* body) {
    std::span<const std::string_view> pieces = matcher_.Highlight(item);
    const bool is_of_text = !pieces.empty() && pieces.front().data() == item.text().data();
    if (!is_of_text) pieces = item.texts().first(1);  // an alias has matched
    marked_.clear();
    for (size_t i = 0; i < pieces.size(); ++i) {
      if (i % 2 == 1) marked_.append(query_.pre_tag);
      if (is_html_) {
        net::AppendHtmlEscaped(&marked_, pieces[i]);
      } else {
        marked_.append(pieces[i]);
      }
      if (i % 2 == 1) marked_.append(query_.post_tag);
    }
    net::AppendJsonString(&body->append(R"(,"_highlightResult":{"text":{"value":)"), marked_);
    const bool lacks_terms =
        matcher_.relevance() != nullptr && !matcher_.relevance()->Missing().empty();
    const std::string_view level = pieces.size() == 1 ? "none" : lacks_terms ? "partial" : "full";
    StrAppend(body, R"(,"matchLevel":")", level, R"(","matchedWords":[)");
    for (size_t i = 1; i < pieces.size(); i += 2) {
      if (i > 1) body->push_back(',');
      net::AppendJsonString(body, pieces[i]);
    }
    body->append("]}}");
  }

  const Query& query_;
  const bool is_html_;
  storage::ItemMatcher matcher_;
  std::string marked_;
};

// A word is highlighted like an item with that text.
Result<storage::TermQuery> TermsToHighlight(const storage::SearchPlan& plan) {
  if (const auto* const terms = std::get_if<storage::TermQuery>(&plan.query)) return *terms;
  const auto parsed = storage::ItemQuery::Parse(TextOf(plan.prefix));
  if (!parsed.ok()) return parsed.status();
  return storage::TermQuery{*parsed, std::get<storage::PrefixQuery>(plan.query).typos};
}

}  // namespace

Status AppendResult(const Query& query, const SearchResult& result, uint64_t now,
                    std::chrono::milliseconds took, std::string* body) {
  const storage::Page& page = result.page;
  const size_t per_page = query.hits_per_page;
  const size_t begin = query.page * per_page,
               end = std::min(query.search.format.limit, page.size());
  constexpr size_t kFramingBytes = 256;  // usually enough for a hit, and for the rest of the result
  size_t bytes = body->size() + kFramingBytes;
  for (size_t i = begin; i < end; ++i) bytes += kFramingBytes + page.state(i).value.size();
  body->reserve(bytes);

  const Result<storage::TermQuery> terms = TermsToHighlight(result.plan);
  if (!terms.ok()) return terms.status();
  HitWriter hits(query, *terms);
  storage::Deadline deadline(result.plan.deadline);
  body->append(R"({"hits":[)");
  for (size_t i = begin; i < end; ++i) {
    const WordState& state = page.state(i);
    if (!deadline.SpendOnItem(state.value.bytes())) return storage::Deadline::Exceeded();
    if (i > begin) body->push_back(',');
    hits.Append({TextOf(page.word(i)), state.value.bytes()}, CurrentWeight(state, now), body);
  }
  // The search has looked one result ahead, which makes room for a next page.
  const size_t known = std::min<size_t>(page.size(), kKeyResultsMax);
  StrAppend(body, R"(],"nbHits":)", known, R"(,"nbPages":)",
            per_page == 0 ? 0 : (known + per_page - 1) / per_page, R"(,"page":)", query.page,
            R"(,"hitsPerPage":)", per_page, R"(,"exhaustiveNbHits":)",
            end == page.size() ? "true" : "false", R"(,"processingTimeMS":)", took.count(),
            R"(,"params":"query=)", net::PercentEncode(query.search.text), R"(","index":)");
  net::AppendJsonString(body, query.index);
  net::AppendJsonString(&body->append(R"(,"query":)"), query.search.text);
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
