// GET /api/v1/collections/NAME/suggest: completions of a phrase, which need not be stored.
#include <cassert>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "daemon/api/collection_request.h"
#include "daemon/api/current_weight.h"
#include "daemon/api/parameters.h"
#include "daemon/api/routes.h"
#include "daemon/api/search/composition.h"
#include "daemon/api/search/search_budget.h"
#include "daemon/api/search/search_call.h"
#include "net/limits.h"
#include "storage/base/clock.h"
#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::daemon {
namespace {

// Runs the searches of a Composition one after the other.
class SuggestCall final : public SearchCall {
 public:
  SuggestCall(const ApiContext& context, CollectionRef collection, const CallOptions& options,
              SearchRequest request)
      : SearchCall(context, std::move(collection), options, {}), given_(std::move(request)) {}

  void Start(const net::ResponseCallback& respond) {
    respond_ = respond;
    Run();
  }

 private:
  SearchRequest& request() override { return search_; }

  Status Begin(const Scope& scope) {
    TRIFECTA_RETURN_IF_ERROR(Collections::CheckIsNoReplica(scope));
    TRIFECTA_RETURN_IF_ERROR(context().coordinator->CheckCarries(net::kNewInThisRelease));
    if (scope.settings.type != CollectionType::kItems) {
      return {StatusCode::kWrongCollectionType,
              "suggestions need a collection of items; load the words into one with --items"};
    }
    const size_t reach = Visibility(*scope.schema, given_.viewer).Reach(net::kSuggestionsMax);
    scope_ = scope;
    composition_.emplace(given_.text, std::min(given_.format.limit, reach),
                         scope.schema->min_weight, scope_.blocked_terms());
    return Status::Ok();
  }

  Result<storage::SearchPlan> Compile(const Scope& scope) override {
    // All searches must have the same contents and policies.
    if (!composition_ || scope.generation != scope_.generation ||
        !scope_.schema->IsOf(scope.record))
      TRIFECTA_RETURN_IF_ERROR(Begin(scope));
    const std::optional<Composition::Search> next = composition_->Next();
    assert(next);
    search_ = given_;
    search_.text = next->text;
    search_.format = {.limit = next->limit};
    search_.is_suggestion = search_.match_all = true;
    search_.uses_pins = false;
    const bool is_similar = next->kind == Suggestion::kSimilar;
    search_.ranking = is_similar ? storage::Ranking::kRelevance : storage::Ranking::kWeight;
    if (!is_similar) search_.typos.emplace();
    if (!is_similar && !next->text.empty()) {
      using enum storage::Clause::Kind;
      search_.phrase = {next->kind == Suggestion::kWhole ? kBeginning : kInnerPhrase, {next->text}};
    }
    return CompileSearch(search_, scope);
  }

  void Respond(const Result<VisibleResult>& result) override {
    if (!result.ok())
      return respond_(FailedSearchResponse(context(), *given_.budget, result.status()));
    const storage::Page& page = result->page();
    const uint64_t now = context().clock->WallMilliseconds();
    std::vector<Composition::Found> items;
    for (size_t i = 0; i < page.size(); ++i) {
      items.push_back({ItemView(TextOf(page.word(i)), page.state(i).value.bytes()).text(),
                       CurrentWeight(page.state(i), now)});
    }
    composition_->Take(items);
    if (composition_->Next()) return Run();
    const std::vector<Suggestion> suggestions = composition_->Page();
    JsonWriter json;
    json.BeginObject().Key("results").BeginArray();
    for (const Suggestion& one : suggestions) json.String(one.text);
    json.EndArray().Key("kinds").BeginArray();
    for (const Suggestion& one : suggestions) json.String(Suggestion::kKindNames[one.kind]);
    net::Response response;
    response.body = json.EndArray().EndObject().Take();
    respond_(std::move(response));
  }

  const SearchRequest given_;
  SearchRequest search_;  // the current one
  Scope scope_;           // which owns the blocked terms
  std::optional<Composition> composition_;
  net::ResponseCallback respond_;
};

}  // namespace

void Suggest(const ApiContext& context, const net::Request& request, net::Response& response) {
  Result<CollectionRef> collection = CollectionOf(request);
  const Result<CallOptions> options = CallOptionsOf(request);
  Result<SearchRequest> search = ParseSearch(request, true);
  if (Refuses(&response, collection.status(), options.status(),
              NumberParameter(request, "limit", 1, net::kSuggestionsMax, 1).status(),
              search.status()))
    return;
  search->viewer = Viewer(*request.grant);
  search->budget = NewSearchBudget(context, request, 1);
  response.later = [call = std::make_shared<SuggestCall>(
                        context, std::move(*collection), ForClientRead(request, *options),
                        std::move(*search))](const net::ResponseCallback& respond) {
    call->Start(respond);
  };
}

}  // namespace trifecta::daemon
