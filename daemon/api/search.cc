// Search by prefix, a page at a time, and exact counts.
#include <utility>

#include "daemon/api/parameters.h"
#include "daemon/api/routes.h"
#include "net/json.h"
#include "storage/base/text.h"
#include "storage/base/weight.h"
#include "storage/base/word.h"
#include "storage/match/query.h"

namespace trifecta::daemon {
namespace {

using net::Request;
using net::Response;

constexpr uint64_t kLimitDefault = 10;
constexpr uint64_t kLimitMax = 1000;
// A worker keeps its buffers from search to search up to this size; larger answers are rare.
constexpr size_t kKeptBytesMax = 256 * 1024;
// Answers with more words are written by a worker that has waited for them: the thread that brings
// the replies of other nodes brings them for everybody.
constexpr uint64_t kLeftPageMax = 100;

struct SearchCall {
  storage::SearchOptions search;
  CallOptions options;
  bool partial = false;
  // typos=auto: errors are allowed only where nothing is found without.
  bool typos_if_none = false;
  bool weights = false;
  bool paged = false;  // the answer says where the next page begins
};

// Where the next page begins, as an answer names it and `after` brings it back: in the order of
// bytes the last word, best first its weight, a colon and the word.
std::string PlaceOf(const Entry& last, storage::Order order) {
  if (order != storage::Order::kRanked) return std::string(last.word);
  return StrCat(last.weight, ":", last.word);
}

Status ParsePlace(std::string_view place, storage::SearchOptions* search) {
  const bool ranked = search->order == storage::Order::kRanked && !place.empty();
  const size_t colon = ranked ? place.find(':') : std::string_view::npos;
  search->after = place.substr(colon == std::string_view::npos ? 0 : colon + 1);
  TRIFECTA_RETURN_IF_ERROR(ValidatePrefix(search->after).WithContext("after"));
  if (!ranked) return Status::Ok();
  const Result<uint64_t> weight = ParseWeight(place.substr(0, colon));
  if (colon == std::string_view::npos || !weight.ok()) {
    return InvalidArgument(
        StrCat("after=", Shown(place),
               ": a ranked search expects the \"next\" value of the previous page"));
  }
  search->after_weight = *weight;
  return Status::Ok();
}

// Whether `after`, in a search without `order`, is a plain word rather than a WEIGHT:WORD cursor.
// A word such as "12:30" has the form of a cursor; if the prefix allows both readings, it counts as
// a word only if it is stored and the entry that the cursor would name is not.
bool IsPlainWord(const ApiContext& context, const SearchCall& call, std::string_view after) {
  storage::SearchOptions cursor = call.search;
  if (!ParsePlace(after, &cursor).ok()) return true;
  if (!after.starts_with(cursor.prefix) || !ValidateWord(after).ok()) return false;
  if (!cursor.after.starts_with(cursor.prefix)) return true;
  // A lookup could spend the whole timeout on a replica that a partial search would skip.
  if (call.partial) return false;
  const Result<Lookup> word = context.coordinator->Find(after, call.options);
  if (!word.ok() || !word->live()) return false;
  if (cursor.after.empty()) return true;
  const Result<Lookup> named = context.coordinator->Find(cursor.after, call.options);
  return named.ok() && !(named->live() && named->weight == cursor.after_weight);
}

Result<SearchCall> ParseSearch(const ApiContext& context, const Request& request) {
  SearchCall call;
  const Result<std::string_view> prefix = PrefixParameter(request, "q");
  if (!prefix.ok()) return prefix.status();
  const Result<uint64_t> limit = NumberParameter(request, "limit", 1, kLimitMax, kLimitDefault);
  if (!limit.ok()) return limit.status();
  const Result<size_t> order = ChoiceParameter(request, "order", {"weight", "asc", "desc"});
  if (!order.ok()) return order.status();
  const Result<size_t> partial = ChoiceParameter(request, "partial", {"false", "true"});
  if (!partial.ok()) return partial.status();
  const Result<size_t> weights = ChoiceParameter(request, "weights", {"false", "true"});
  if (!weights.ok()) return weights.status();
  const Result<size_t> fold = ChoiceParameter(request, "fold", {"false", "true"});
  if (!fold.ok()) return fold.status();
  const Result<size_t> typos = ChoiceParameter(request, "typos", {"0", "1", "2", "auto"});
  if (!typos.ok()) return typos.status();
  if (*order != 0 && (*fold != 0 || *typos != 0)) {
    return InvalidArgument("fold and typos require ranked order; omit order");
  }
  const Result<CallOptions> options = CallOptionsOf(request);
  if (!options.ok()) return options.status();

  constexpr storage::Order kOrders[] = {storage::Order::kRanked, storage::Order::kAscending,
                                        storage::Order::kDescending};
  call.search = {.prefix = *prefix, .after = "", .limit = *limit, .order = kOrders[*order]};
  call.search.fold = *fold == 1;
  call.typos_if_none = *typos == 3;
  call.search.typos = call.typos_if_none ? 0 : static_cast<unsigned>(*typos);
  call.search.weights_alone = true;
  call.weights = *weights == 1;
  call.options = *options;
  call.partial = *partial == 1;
  call.paged = request.Query("limit") || request.Query("after");
  const std::string_view after = request.Query("after").value_or(std::string_view());
  const bool implies_order = !after.empty() && !request.Query("order") && *fold == 0 && *typos == 0;
  if (implies_order && IsPlainWord(context, call, after)) {
    call.search.order = storage::Order::kAscending;
  }
  TRIFECTA_RETURN_IF_ERROR(ParsePlace(after, &call.search));
  return call;
}

void AppendStrings(const std::vector<std::string>& strings, std::string* to) {
  to->push_back('[');
  for (const std::string& string : strings) {
    if (to->back() != '[') to->push_back(',');
    net::AppendJsonString(to, string);
  }
  to->push_back(']');
}

void AppendWords(const storage::Page& page, size_t count, std::string* to) {
  for (size_t i = 0; i < count; ++i) {
    if (i > 0) to->push_back(',');
    net::AppendJsonString(to, page.word(i));
  }
}

// `limit` words at most are shown; that there is one more makes a next page.
void WriteAnswer(const SearchCall& call, const storage::Page& page,
                 const std::vector<std::string>& missing, size_t limit, std::string* body) {
  const size_t shown = std::min(limit, page.size());
  size_t bytes = 64;
  for (size_t i = 0; i < shown; ++i) bytes += page.word(i).size() + 4;
  body->reserve(bytes);

  body->append(R"({"results":[)");
  AppendWords(page, shown, body);
  body->push_back(']');
  if (call.weights) {
    body->append(R"(,"weights":[)");
    for (size_t i = 0; i < shown; ++i) {
      body->append(StrCat(i > 0 ? "," : "", page.entry(i).weight));
    }
    body->push_back(']');
  }
  if (call.paged && shown < page.size()) {
    body->append(R"(,"next":)");
    net::AppendJsonString(body, PlaceOf(page.entry(shown - 1), call.search.order));
  } else if (call.paged) {
    body->append(R"(,"next":null)");
  }
  if (!missing.empty()) {
    body->append(R"(,"complete":false,"missing":)");
    AppendStrings(missing, body);
  }
  body->push_back('}');
}

// Answers when other nodes have: no worker waits for them.
void SearchOthers(const ApiContext& context, const SearchCall& call, Response& response) {
  // The request's strings are gone by then. Shared, since what takes an answer is copied on its way
  // there.
  struct Left {
    SearchCall call;
    std::string prefix, after;
    net::LateAnswer answer;
  };
  const auto left = std::make_shared<Left>(
      Left{call, std::string(call.search.prefix), std::string(call.search.after), nullptr});
  left->call.search.prefix = left->prefix;
  left->call.search.after = left->after;
  response.later = [&context, left](const net::LateAnswer& answer, bool) {
    left->answer = answer;
    storage::SearchOptions search = left->call.search;
    if (left->call.paged) ++search.limit;
    const auto write = [left](const Status& searched, const storage::Page& page,
                              const std::vector<std::string>& missing) {
      Response late;
      if (searched.ok()) {
        WriteAnswer(left->call, page, missing, left->call.search.limit, &late.body);
      } else {
        late = net::ResponseFor(searched);
      }
      left->answer(std::move(late));
    };
    context.coordinator->SearchOn(search, left->call.partial, left->call.options, write);
    return true;
  };
}

void Search(const ApiContext& context, const Request& request, Response& response) {
  Result<SearchCall> call = ParseSearch(context, request);
  if (!call.ok()) {
    response = net::ResponseFor(call.status());
    return;
  }
  if (!call->typos_if_none && call->search.limit <= kLeftPageMax &&
      context.coordinator->AsksOthers()) {
    return SearchOthers(context, *call, response);
  }
  static thread_local SearchAnswer answer;
  const size_t limit = call->search.limit;
  if (call->paged) ++call->search.limit;
  Status searched =
      context.coordinator->Search(call->search, call->partial, call->options, &answer);
  // Fewer errors first, and one page: what was misspelt is told apart by the words that come.
  const unsigned errors_max = call->typos_if_none && call->search.after.empty()
                                  ? storage::TyposWorthTrying(call->search.prefix)
                                  : 0;
  while (searched.ok() && answer.page.empty() && call->search.typos < errors_max) {
    ++call->search.typos;
    call->search.limit = limit;
    searched = context.coordinator->Search(call->search, call->partial, call->options, &answer);
  }
  if (searched.ok()) {
    WriteAnswer(*call, answer.page, answer.missing, limit, &response.body);
  } else {
    response = net::ResponseFor(searched);
  }
  if (response.body.size() > kKeptBytesMax) answer = SearchAnswer();
}

void Count(const ApiContext& context, const Request& request, Response& response) {
  const Result<std::string_view> prefix = PrefixParameter(request, "q");
  const Result<CallOptions> options = CallOptionsOf(request);
  if (!prefix.ok() || !options.ok()) {
    response = net::ResponseFor(prefix.ok() ? options.status() : prefix.status());
    return;
  }
  const Result<uint64_t> count = context.coordinator->Count(*prefix, *options);
  if (!count.ok()) {
    response = net::ResponseFor(count.status());
    return;
  }
  net::JsonWriter json;
  json.BeginObject().Key("prefix").String(*prefix).Key("count").Number(*count).EndObject();
  response.body = json.Take();
}

}  // namespace

std::vector<ApiRoute> SearchRoutes() {
  const std::vector<std::string_view> parameters = {
      "q", "limit", "after", "order", "weights", "fold", "typos", "partial", "consistency"};
  // Widgets of web pages add parameters of their own: jQuery `_`, Select2 `term` and `_type`.
  ApiRoute for_pages{"GET", "/search", Search, parameters};
  for_pages.any_parameters = true;
  return {for_pages,
          {"GET", "/api/v1/search", Search, parameters},
          {"GET", "/api/v1/count", Count, {"q", "consistency"}}};
}

}  // namespace trifecta::daemon
