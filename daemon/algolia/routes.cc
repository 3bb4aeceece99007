// Algolia's search routes: authorizes the searches of a request, and runs them concurrently.
#include "daemon/api/routes.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/algolia/plan.h"
#include "daemon/algolia/replicas.h"
#include "daemon/algolia/request.h"
#include "daemon/algolia/response.h"
#include "daemon/algolia/tie_order.h"
#include "daemon/algolia/total.h"
#include "daemon/api/authorization.h"
#include "daemon/api/credential.h"
#include "daemon/api/parameters.h"
#include "daemon/api/search/search_budget.h"
#include "daemon/api/search/search_call.h"
#include "daemon/api/visitors/query_log.h"
#include "daemon/api/visitors/visitor_limits.h"
#include "storage/base/clock.h"
#include "storage/base/key.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace algolia {
namespace {

net::Response SearchProblem(const ApiContext& context, const Query& query, const Status& status) {
  if (status.code() == StatusCode::kCollectionNotFound) return ProblemOf(status, false);
  if (status.code() != StatusCode::kWrongCollectionType)
    return FailedSearchResponse(context, *query.search.budget, status);
  return net::ResponseFor(InvalidArgument(StrCat("collection ", Shown(query.collection),
                                                 " has words, which have no tags or locations")));
}

// Widgets repeat a query without some filters, to count facets. Only its first search is the
// visitor's.
std::vector<QueryNote> NotesOf(const ApiContext& context, const net::Request& request,
                               std::span<const Query> queries) {
  std::vector<QueryNote> notes(queries.size());
  for (size_t i = 0; i < queries.size(); ++i) {
    const Query& query = queries[i];
    const auto is_original = [&query](const Query& earlier) {
      return !earlier.is_facet_search && earlier.collection == query.collection &&
             earlier.text == query.text && earlier.search.visitor == query.search.visitor &&
             (earlier.search.may_be_logged || !query.search.may_be_logged);
    };
    if (!query.is_facet_search && query.first_hit() == 0 &&
        std::ranges::none_of(queries.first(i), is_original))
      notes[i] = QueryNote::Of(context, request, query.search);
  }
  return notes;
}

// Each search fills in its own outcome, and the last one to finish responds.
struct Batch {
  struct Outcome {
    Status status;
    std::string json;
  };

  net::Response Join() {
    std::vector<Outcome> all = std::move(outcomes);  // freed before the response is copied
    net::Response response;
    for (const Query& query : queries) {
      if (!AuthorizeCollection(grant, query.collection, net::Permission::kSearch, &response))
        return response;
    }
    size_t bytes = 1;
    for (size_t i = 0; i < all.size(); ++i) {
      if (!all[i].status.ok()) return SearchProblem(context, queries[i], all[i].status);
      bytes += all[i].json.size() + 1;
    }
    response.body = std::move(all.front().json);
    if (is_list) response.body.reserve(bytes);
    for (size_t i = 1; i < all.size(); ++i) response.body.append(",").append(all[i].json);
    if (is_list) response.body.append("]}");
    return response;
  }

  const ApiContext& context;
  std::vector<Query> queries;  // at least one
  std::vector<QueryNote> notes;
  const net::Grant grant;
  const bool is_list;  // the results are wrapped in an object
  const CallOptions options;
  net::ResponseCallback respond{};
  std::vector<Outcome> outcomes = std::vector<Outcome>(queries.size());
  std::atomic<size_t> left = queries.size(), hit_bytes = 0;
};

class BatchSearch final : public SearchCall {
 public:
  BatchSearch(const std::shared_ptr<Batch>& batch, size_t i, const CallOptions& options)
      : SearchCall(batch->context, {batch->queries[i].collection}, options,
                   std::move(batch->notes[i])),
        batch_(batch),
        query_(batch->queries[i]),
        outcome_(batch->outcomes[i]) {}

 private:
  SearchRequest& request() override { return query_.search; }

  bool MaySearch(std::string_view collection) const {
    return batch_->grant.For(collection) >= net::Permission::kSearch;
  }

  // The right to search a replica is that to search its primary, so only the scope tells it. Join
  // explains a refusal.
  Result<storage::SearchPlan> Compile(const Scope& scope) override {
    const std::optional<Index> primary =
        query_.replica.empty() ? PrimaryOf(scope.schema->index) : std::nullopt;
    if (primary && (MaySearch(primary->collection) || MaySearch(query_.collection))) {
      query_.replica = std::exchange(query_.collection, primary->collection);
      query_.replica_schema = scope.schema;
      query_.signed_index = SignedIndexOf(batch_->grant, primary->collection, primary->name);
      return Redirect({primary->collection});
    }
    if (!MaySearch(query_.collection)) return Status(StatusCode::kPermissionDenied, "refused");
    return CompileQuery(&query_, scope);
  }

  Result<Hits> ChooseHits(const SearchResult& result) override {
    if (!query_.sorts_by_ties) TRIFECTA_RETURN_IF_ERROR(CheckIsSorted(result));
    if (!query_.is_facet_search) query_.total = TotalOf(query_, result);
    return Hits{query_.first_hit(), query_.end_hit()};
  }

  bool HasCursors() const override { return false; }
  std::optional<std::vector<size_t>> OrderOf(const SearchResult& result) override {
    return OrderTies(&query_, result);
  }

  // A sort needs replicas that can count, and the weights do not.
  bool FallsBack(const Status& status) override {
    if (status.code() != StatusCode::kUnavailable || !query_.sorts_by_ties) return false;
    return std::exchange(query_.may_sort_by_ties, false);
  }

  void Respond(const Result<VisibleResult>& result) override {
    trifecta::Clock& clock = *context().clock;
    const auto took =
        std::chrono::ceil<std::chrono::milliseconds>(clock.Monotonic() - batch_->options.read_at);
    outcome_.status = result.ok() ? AppendResult(query_, *result, clock.WallMilliseconds(), took,
                                                 &batch_->hit_bytes, &outcome_.json)
                                  : result.status();
    if (--batch_->left == 0) batch_->respond(batch_->Join());
  }

  const std::shared_ptr<Batch> batch_;
  Query& query_;
  Batch::Outcome& outcome_;
};

void StartBatch(const std::shared_ptr<Batch>& batch, const net::ResponseCallback& respond) {
  batch->respond = respond;
  if (batch->is_list) batch->outcomes.front().json = R"({"results":[)";
  for (size_t i = 0; i < batch->queries.size(); ++i) {
    CallOptions options = batch->options;
    if (i + 1 < batch->queries.size()) options.trace = nullptr;  // a trace has one writer
    std::make_shared<BatchSearch>(batch, i, options)->Run();
  }
}

template <bool is_list>
void Search(const ApiContext& context, const net::Request& sent, net::Response& response) {
  const std::string& index = sent.segments.front();
  if (is_list && index != "*") {
    response = net::ProblemResponse(404, "not_found", "no such route; use /1/indexes/*/queries");
    return;
  }
  std::string room;
  const std::optional<std::string_view> body =
      SmallBodyOf(sent, &room, &response, net::kSearchBodyBytesMax);
  if (!body) return;
  net::GrantPtr key;
  std::optional<net::Request> with_key;
  if (AwaitsKeyOfBody(sent)) {
    if ((key = AuthorizeKeyOfBody(context, *body, &response)) == nullptr) return;
    with_key.emplace(sent).grant = key.get();
  }
  const net::Request& request = with_key ? *with_key : sent;
  const std::string_view facet =
      request.segments.size() > 1 ? request.segments[1] : std::string_view();
  Result<std::vector<Query>> queries =
      is_list ? ParseBatch(*body) : ParseSingle(index, *body, facet);
  const Result<CallOptions> options = CallOptionsOf(request);
  if (Refuses(&response, queries.status(), options.status())) return;
  if (queries->empty()) {
    response.body = R"({"results":[]})";
    return;
  }
  const auto budget = NewSearchBudget(context, request, queries->size());
  constexpr size_t kBodyByteSteps = 2;
  budget->Charge(kBodyByteSteps * body->size());
  for (Query& query : *queries) {
    if (Refuses(&response, AddKeyFilters(*request.grant, &query))) return;
    query.search.budget = budget;
    if (request.Query("log") == "false") query.search.may_be_logged = false;
    if (const auto visitor = request.Query("visitor")) query.search.visitor = *visitor;
  }
  if (!context.visitors->AdmitSearches(request, queries->size(), &response)) return;
  std::vector<QueryNote> notes = NotesOf(context, request, *queries);
  std::shared_ptr<Batch> batch(new Batch{context, std::move(*queries), std::move(notes),
                                         *request.grant, is_list,
                                         ForClientRead(request, *options)});
  response.later = std::bind_front(StartBatch, std::move(batch));
}

}  // namespace
}  // namespace algolia

std::vector<ApiRoute> AlgoliaRoutes() {
  std::vector<ApiRoute> routes = {
      {"POST", "/1/indexes/*/queries", algolia::Search<true>, {kAlgoliaKeyName, "consistency"}},
      {"POST", "/1/indexes/*/query", algolia::Search<false>, {kAlgoliaKeyName, "consistency"}},
      {"POST",
       "/1/indexes/*/facets/*/query",
       algolia::Search<false>,
       {kAlgoliaKeyName, "consistency"}}};
  for (ApiRoute& route : routes) {
    route.resource = Resource::kCollections;
    route.ignores = [](std::string_view) { return true; };
    route.body_bytes_max = net::kSearchBodyBytesMax;
  }
  return routes;
}

}  // namespace trifecta::daemon
