// Search of words by prefix and of items by terms, a page at a time; completion of tags; exact
// counts.
#include <memory>
#include <utility>

#include "daemon/api/collection_request.h"
#include "daemon/api/context_parameters.h"
#include "daemon/api/entry_pages.h"
#include "daemon/api/parameters.h"
#include "daemon/api/routes.h"
#include "daemon/api/search_budget.h"
#include "daemon/api/search_cursor.h"
#include "daemon/api/search_response.h"
#include "daemon/api/veiled_result.h"
#include "daemon/api/visitors/query_log.h"
#include "net/json.h"
#include "storage/base/word.h"

namespace trifecta::daemon {
namespace {

using net::Request;
using net::Response;

// Whether `after`, in a search without `order`, is a plain word rather than a WEIGHT:WORD cursor.
// A word such as "12:30" has the form of a cursor; if the prefix allows both readings, it counts as
// a word only if it is stored and the entry that the cursor would name is not.
bool IsPlainWord(const ApiContext& context, const CollectionRef& collection,
                 const SearchRequest& search, const CallOptions& options) {
  const std::string& after = search.after;
  if (after.empty() || search.order || !search.is_literal()) return false;
  storage::Cursor cursor;
  if (!ParseWordCursor(after, true, &cursor).ok()) return true;
  if (!after.starts_with(search.text) || !ValidateWord(after).ok()) return false;
  if (!cursor.key.starts_with(search.text)) return true;
  // A lookup could spend the whole timeout on a replica that a partial search would skip.
  if (search.partial) return false;
  const Result<Lookup> word = FindWord(context, collection, after, options);
  if (!word.ok() || !word->live()) return false;
  if (cursor.empty()) return true;
  const Result<Lookup> named = FindWord(context, collection, cursor.key, options);
  return named.ok() && !(named->live() && named->weight == cursor.score);
}

Response SearchResponse(const ApiContext& context, const SearchFormat& format,
                        const storage::WorkBudget& budget, Status status,
                        const SearchResult& result) {
  Response found;
  if (status.ok()) status = WriteSearchResult(format, result, context.clock, &found.body);
  if (status.ok()) return found;
  return FailedSearchResponse(context, budget, status);
}

struct RunningSearch {
  SearchRequest request;
  QueryNote note;
};

void StartSearch(const ApiContext& context, const Request& request, Result<SearchRequest> search,
                 Response& response) {
  Result<CollectionRef> collection = CollectionOf(request);
  Result<CallOptions> options = CallOptionsOf(request);
  if (Refuses(&response, collection.status(), search.status(), options.status())) return;
  options = ForClientRead(request, *options);
  options->partial = search->partial;
  search->format.shows_boundaries = !request.grant->is_search_key;
  search->after_is_word = IsPlainWord(context, *collection, *search, *options);
  search->budget = NewSearchBudget(context, request, 1);
  if (collection->name.empty() || collection->generation) search->may_be_logged = false;
  const bool is_query =
      search->after.empty() && (search->count == nullptr || !search->count->value_text);
  QueryNote note = is_query ? QueryNote::Of(context, request, *search) : QueryNote();
  response.later =
      [&context, collection = std::move(*collection), options = *options,
       running = std::make_shared<RunningSearch>(RunningSearch{
           std::move(*search), std::move(note)})](const net::ResponseCallback& respond) mutable {
        // `done` keeps the search alive.
        const auto plan_for = [own = running.get()](const Scope& scope) {
          own->note.SetScope(own->request, scope);
          own->request.SetScope(scope);
          return CompileSearch(own->request, scope);
        };
        OnFound done = [&context, running, respond](const Status& status, SearchResult&& result) {
          if (status.ok()) context.query_log->Observe(std::move(running->note), result);
          if (status.ok()) DrawVeil(running->request.veil, &result);
          respond(SearchResponse(context, running->request.format, *running->request.budget, status,
                                 result));
        };
        context.coordinator->collections().Search(std::move(collection), plan_for, options,
                                                  std::move(done));
      };
}

void Search(const ApiContext& context, const Request& request, Response& response) {
  StartSearch(context, request, ParseSearch(request, request.path.starts_with(kCollectionsPath)),
              response);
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
  if (!count.ok()) {
    response = net::ResponseFor(count.status());
    return;
  }
  net::JsonWriter json;
  json.BeginObject().Key("prefix").String(filter->prefix).Key("count").Number(*count).EndObject();
  response.body = json.Take();
}

}  // namespace

std::vector<ApiRoute> SearchRoutes() {
  std::vector<std::string_view> parameters = {"q"};
  for (const SearchParameter& parameter : SearchParameterTable())
    parameters.push_back(parameter.name);
  parameters.insert(parameters.end(), {"consistency", "key"});
  // Widgets of web pages add parameters of their own: jQuery `_`, Select2 `term` and `_type`.
  ApiRoute for_pages{"GET", "/search", Search, parameters};
  for_pages.any_parameters = true;
  const ApiRoute count{"GET", "/api/v1/count", Count, {"q", "consistency"}};
  ApiRoute named = InCollection(for_pages, "/api/v1/collections/*/search");
  named.parameters.emplace_back("tag");
  for (const SearchParameter& parameter : ContextParameterTable())
    named.parameters.push_back(parameter.name);
  ApiRoute named_count = InCollection(count, "/api/v1/collections/*/count");
  named_count.parameters.emplace_back("tag");
  const ApiRoute tags =
      InCollection({"GET", {}, SearchTags, {"name", "q", "tag", "limit", "consistency", "key"}},
                   "/api/v1/collections/*/tags");
  return {for_pages, {"GET", "/api/v1/search", Search, parameters}, count, named, named_count,
          tags};
}

}  // namespace trifecta::daemon
