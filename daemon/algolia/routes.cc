// Algolia's search routes: authorizes the searches of a request, and runs them concurrently.
#include "daemon/api/routes.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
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
#include "daemon/algolia/total.h"
#include "daemon/api/authorization.h"
#include "daemon/api/credential.h"
#include "daemon/api/parameters.h"
#include "daemon/api/search/search_budget.h"
#include "daemon/api/search/search_response.h"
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
class Batch : public std::enable_shared_from_this<Batch> {
 public:
  // There is at least one query. `is_list`: the results are wrapped in an object.
  Batch(std::vector<Query> queries, bool is_list, const net::Request& request,
        const CallOptions& options, const ApiContext& context)
      : queries_(std::move(queries)),
        notes_(NotesOf(context, request, queries_)),
        grant_(*request.grant),
        is_list_(is_list),
        options_(options),
        context_(context),
        outcomes_(queries_.size()),
        left_(queries_.size()) {}

  void Start(const net::ResponseCallback& respond) {
    respond_ = respond;
    if (is_list_) outcomes_.front().json = R"({"results":[)";
    for (size_t i = 0; i < queries_.size(); ++i) Run(i);
  }

 private:
  struct Outcome {
    Status status;
    std::string json;
    bool has_found_replica = false;  // so the search starts again, in the primary
  };

  void Run(size_t i) {
    CallOptions options = options_;
    if (i + 1 < queries_.size()) options.trace = nullptr;  // a trace has one writer
    context_.coordinator->collections().Search(
        {queries_[i].collection}, [this, i](const Scope& scope) { return Compile(i, scope); },
        options,
        [self = shared_from_this(), i](const Status& status, SearchResult&& result) {
          self->Finish(i, status, std::move(result));
        });
  }

  bool MaySearch(std::string_view collection) const {
    return grant_.For(collection) >= net::Permission::kSearch;
  }

  // The right to search a replica is that to search its primary, so only the scope tells it. Join
  // explains a refusal.
  Result<storage::SearchPlan> Compile(size_t i, const Scope& scope) {
    Query& query = queries_[i];
    const auto index = net::IndexSetting::Of(scope.record.Get(net::kIndexSetting));
    const std::optional<Index> primary = query.replica.empty() ? PrimaryOf(*index) : std::nullopt;
    if (primary && (MaySearch(primary->collection) || MaySearch(query.collection))) {
      query.replica = std::exchange(query.collection, primary->collection);
      query.replica_sort = index->Sort();
      if (const Mapping mapping = scope.record.mapping();
          query.search.has_key && ConcealsParts(mapping.fields))
        query.replica_hidden = mapping.Parse()->hidden;
      query.signed_index = SignedIndexOf(grant_, primary->collection, primary->name);
      outcomes_[i].has_found_replica = true;
      return Status(StatusCode::kConflict, "it is a replica");
    }
    if (!MaySearch(query.collection)) return Status(StatusCode::kPermissionDenied, "refused");
    notes_[i].SetScope(query.search, scope);
    query.search.SetScope(scope);
    return CompileQuery(&query, scope);
  }

  void Finish(size_t i, Status status, SearchResult&& result) {
    if (std::exchange(outcomes_[i].has_found_replica, false)) return Run(i);
    if (status.ok()) status = CheckIsSorted(result);
    SearchRequest& search = queries_[i].search;
    if (status.ok()) status = search.distinct.Collect(search.format.limit, &result);
    if (status.ok() && search.distinct.needs_more) return Run(i);
    const auto took = std::chrono::ceil<std::chrono::milliseconds>(context_.clock->Monotonic() -
                                                                   options_.read_at);
    if (status.ok()) {
      context_.query_log->Observe(std::move(notes_[i]), result);
      if (!queries_[i].is_facet_search) queries_[i].total = TotalOf(queries_[i], result);
      status = VeilSentHits(search, queries_[i].first_hit(), queries_[i].end_hit(), &result);
    }
    outcomes_[i].status =
        status.ok() ? AppendResult(queries_[i], result, context_.clock->WallMilliseconds(), took,
                                   &hit_bytes_, &outcomes_[i].json)
                    : status;
    if (--left_ == 0) respond_(Join());
  }

  net::Response Join() {
    std::vector<Outcome> outcomes = std::move(outcomes_);  // freed before the response is copied
    net::Response response;
    for (const Query& query : queries_) {
      if (!AuthorizeCollection(grant_, query.collection, net::Permission::kSearch, &response))
        return response;
    }
    size_t bytes = 1;
    for (size_t i = 0; i < outcomes.size(); ++i) {
      if (!outcomes[i].status.ok()) return SearchProblem(context_, queries_[i], outcomes[i].status);
      bytes += outcomes[i].json.size() + 1;
    }
    response.body = std::move(outcomes.front().json);
    if (is_list_) response.body.reserve(bytes);
    for (size_t i = 1; i < outcomes.size(); ++i) response.body.append(",").append(outcomes[i].json);
    if (is_list_) response.body.append("]}");
    return response;
  }

  std::vector<Query> queries_;
  std::vector<QueryNote> notes_;
  const net::Grant grant_;
  const bool is_list_;
  const CallOptions options_;
  const ApiContext& context_;
  net::ResponseCallback respond_;
  std::vector<Outcome> outcomes_;
  std::atomic<size_t> left_, hit_bytes_ = 0;
};

template <bool is_list>
void Search(const ApiContext& context, const net::Request& sent, net::Response& response) {
  const std::string& index = sent.segments.front();
  if (is_list && index != "*") {
    response = net::ProblemResponse(404, "not_found", "no such route; use /1/indexes/*/queries");
    return;
  }
  std::string room;
  const std::optional<std::string_view> body = SmallBodyOf(sent, &room, &response);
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
  for (Query& query : *queries) {
    if (Refuses(&response, AddKeyFilters(*request.grant, &query))) return;
    query.search.budget = budget;
    if (request.Query("log") == "false") query.search.may_be_logged = false;
    if (const auto visitor = request.Query("visitor")) query.search.visitor = *visitor;
  }
  if (!context.visitors->AdmitSearches(request, queries->size(), &response)) return;
  auto batch = std::make_shared<Batch>(std::move(*queries), is_list, request,
                                       ForClientRead(request, *options), context);
  response.later = [batch = std::move(batch)](const net::ResponseCallback& respond) {
    batch->Start(respond);
  };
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
    route.any_parameters = true;
  }
  return routes;
}

}  // namespace trifecta::daemon
