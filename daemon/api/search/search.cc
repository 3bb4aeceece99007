// Search of words by prefix and of items by terms, a page at a time; completion of tags; exact
// counts.
#include <algorithm>
#include <cstdint>
#include <memory>
#include <utility>

#include "daemon/api/collection_request.h"
#include "daemon/api/entry_pages.h"
#include "daemon/api/parameters.h"
#include "daemon/api/routes.h"
#include "daemon/api/search/search_budget.h"
#include "daemon/api/search/search_call.h"
#include "daemon/api/search/search_response.h"
#include "net/api/search_parameters.h"
#include "storage/base/text.h"
#include "storage/json/json.h"
#include "storage/record/column_roles.h"

namespace trifecta::daemon {
namespace {

using net::Request;
using net::Response;

class OwnSearch final : public SearchCall {
 public:
  OwnSearch(const ApiContext& context, CollectionRef collection, const CallOptions& options,
            QueryNote note, SearchRequest request)
      : SearchCall(context, std::move(collection), options, std::move(note)),
        request_(std::move(request)) {}

  void Start(const net::ResponseCallback& respond) {
    respond_ = respond;
    Run();
  }

 private:
  SearchRequest& request() override { return request_; }

  Result<storage::SearchPlan> Compile(const Scope& scope) override {
    TRIFECTA_RETURN_IF_ERROR(Collections::CheckIsNoReplica(scope));
    if (!request_.delimiter.empty())
      TRIFECTA_RETURN_IF_ERROR(context().coordinator->CheckCarries(net::kNewInThisRelease));
    SearchFormat& format = request_.format;
    const size_t reach = Visibility(*scope.schema, request_.viewer).Reach(SIZE_MAX);
    if (format.limit > reach && format.paged)
      return Status(StatusCode::kPermissionDenied,
                    StrCat("a search key allows a limit of at most ", reach,
                           format.offset > 0 ? ", together with offset" : ""));
    format.limit = std::min(format.limit, reach);
    if (request_.count != nullptr) {
      if (reach != SIZE_MAX) format.reach = reach;
      format.dates = request_.count->stats;
      std::erase_if(format.dates, [&scope](const std::string& name) {
        return !scope.schema->rules->styles[name].has_dates();
      });
    }
    if (format.names_value && scope.schema->has_fields())
      format.value_name = ValueNameOf(*scope.schema->rules);
    const bool is_upgraded = context().coordinator->protocol() > net::kProtocolFloor;
    format.names_sort = is_upgraded;
    if (!is_upgraded || !request_.is_ranked() || request_.count != nullptr || request_.distinct)
      format.limit = std::min(format.limit, kSearchLimitMax);
    format.is_long = format.limit > kSearchLimitMax;
    return CompileSearch(request_, scope);
  }

  void Respond(const Result<VisibleResult>& result) override {
    Response found;
    const Status status = result.ok()
                              ? WriteSearchResult(request_, *result, context().clock, &found.body)
                              : result.status();
    respond_(status.ok() ? std::move(found)
                         : FailedSearchResponse(context(), *request_.budget, status));
  }

  SearchRequest request_;
  net::ResponseCallback respond_;
};

void StartSearch(const ApiContext& context, const Request& request, Result<SearchRequest> search,
                 Response& response) {
  Result<CollectionRef> collection = CollectionOf(request);
  Result<CallOptions> options = CallOptionsOf(request);
  if (Refuses(&response, collection.status(), search.status(), options.status())) return;
  options = ForClientRead(request, *options);
  options->partial = search->partial;
  search->viewer = Viewer(*request.grant);
  search->budget = NewSearchBudget(context, request, 1);
  // What a long page takes until its response is written, apart from its values.
  constexpr size_t kResultBytes = 512;
  if (const size_t limit = search->format.limit;
      limit > kSearchLimitMax && !search->budget->Hold(kResultBytes * limit)) {
    response = net::ResponseFor(MemoryClaim::Refusal());
    return;
  }
  if (collection->name.empty() || collection->generation) search->may_be_logged = false;
  const bool is_query = search->after.empty() && search->format.offset == 0 &&
                        (search->count == nullptr || !search->count->value_text);
  QueryNote note = is_query ? QueryNote::Of(context, request, *search) : QueryNote();
  auto call = std::make_shared<OwnSearch>(context, std::move(*collection), *options,
                                          std::move(note), std::move(*search));
  response.later = [call = std::move(call)](const net::ResponseCallback& respond) {
    call->Start(respond);
  };
}

void Search(const ApiContext& context, const Request& request, Response& response) {
  const bool is_named = request.path.starts_with(kCollectionsPath);
  StartSearch(context, request, ParseSearch(request, is_named), response);
}

void SearchTags(const ApiContext& context, const Request& request, Response& response) {
  StartSearch(context, request, ParseTagCompletion(request), response);
}

void Count(const ApiContext& context, const Request& request, Response& response) {
  const Result<EntryFilter> filter = EntryFilter::Of(request);
  const Result<CallOptions> options = CallOptionsOf(request);
  const Result<CollectionRef> collection = CollectionOf(request);
  if (Refuses(&response, collection.status(), filter.status(), options.status())) return;
  const Result<uint64_t> count = context.coordinator->collections().Read(
      *collection, Access::kInspect, *options, [&](const Scope& scope) {
        return CountEntries(context.coordinator, scope, *filter, *options);
      });
  if (Refuses(&response, count.status())) return;
  JsonWriter json;
  json.BeginObject().Key("prefix").String(filter->prefix).Key("count").Number(*count).EndObject();
  response.body = json.Take();
}

// Pages add parameters of their own: jQuery `_`, Select2 `term` and `_type`, and links
// `utm_source`.
bool IsParameterOfPage(std::string_view name) {
  return name.starts_with('_') || name.starts_with("utm_") || name == "term";
}

ApiRoute RouteForPages() {
  ApiRoute route{"GET", "/search", Search, {"q"}};
  for (const SearchParameter& parameter : SearchParameterTable())
    route.parameters.push_back(parameter.name);
  route.parameters.insert(route.parameters.end(), {"consistency", "key"});
  route.ignores = IsParameterOfPage;
  return route;
}

ApiRoute NamedRoute() {
  ApiRoute route = InCollection(RouteForPages(), "/api/v1/collections/*/search");
  route.parameters.emplace_back("tag");
  for (const net::ContextParameter& parameter : net::kContextParameters)
    route.parameters.push_back(parameter.name);
  return route;
}

}  // namespace

std::vector<ApiRoute> SearchRoutes() {
  const ApiRoute for_pages = RouteForPages();
  ApiRoute by_form = NamedRoute();
  by_form.method = "POST";
  by_form.takes_form = by_form.needs_no_body = true;
  by_form.right = net::Permission::kRead;
  by_form.body_bytes_max = net::kSearchBodyBytesMax;
  const ApiRoute count{"GET", "/api/v1/count", Count, {"q", "consistency"}};
  ApiRoute named_count = InCollection(count, "/api/v1/collections/*/count");
  named_count.parameters.emplace_back("tag");
  const ApiRoute tags =
      InCollection({"GET", {}, SearchTags, {"name", "q", "tag", "limit", "consistency", "key"}},
                   "/api/v1/collections/*/tags");
  ApiRoute suggest = InCollection(
      {"GET", {}, Suggest, {"q", "limit", "tag", "and_tag", "not_tag", "consistency", "key"}},
      "/api/v1/collections/*/suggest");
  suggest.ignores = IsParameterOfPage;
  ApiRoute versioned = for_pages;
  versioned.pattern = "/api/v1/search";
  return {for_pages, versioned, count, NamedRoute(), by_form, named_count, tags, suggest};
}

}  // namespace trifecta::daemon
