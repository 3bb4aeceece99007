// One word: added, weighed, patched, blocked, deleted, asked for. The word stands in a JSON body,
// in the path, or in the query, which reaches the node as it was sent behind proxies that decode
// and clean up paths.
#include <optional>
#include <utility>

#include "daemon/admin/cluster_snapshot.h"
#include "daemon/api/authorization.h"
#include "daemon/api/collection_request.h"
#include "daemon/api/entry_write.h"
#include "daemon/api/parameters.h"
#include "daemon/api/routes.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/record/item_patch.h"

namespace trifecta::daemon {
namespace {

using net::Request;
using net::Response;

ItemObject RecordOfWord(std::string_view word) { return {{std::string(word), {}}}; }

std::string WordWritten(const SingleWrite& write, const MutationResult& done) {
  thread_local std::string quoted;  // keeps its memory: 6 KiB at most
  quoted.clear();
  AppendJsonString(&quoted, write.record.item.id);
  const std::string_view escaped = std::string_view(quoted).substr(1, quoted.size() - 2);
  const auto body = [escaped](std::string_view before, std::string_view after, auto... members) {
    return StrCat(R"({"message":")", before, escaped, after, R"(","word":)", quoted, members...,
                  '}');
  };
  if (done.state.blocked) return body("'", "' is blocked", R"(,"blocked":true)");
  if (write.checked.kind == MutationKind::kDelete) {
    return body("Removed '", "' from Trifecta db", R"(,"deleted":true)");
  }
  if (write.checked.kind == MutationKind::kUnblockWord && !done.state.live())
    return body("'", "' is not blocked", R"(,"created":false,"blocked":false)");
  const std::string_view created = done.existed ? R"(,"created":false)" : R"(,"created":true)";
  if (!IsIncrement(write.checked.kind)) return body("Added '", "' to Trifecta db", created);
  std::string value;
  AppendValueMember(&value, done.state.value);
  return body("Added '", "' to Trifecta db", created, R"(,"weight":)", done.state.weight, value);
}

std::string StoredWordJson(std::string_view word, const WordState& state) {
  std::string json = R"({"word":)";
  AppendJsonString(&json, word);
  StrAppend(&json, R"(,"weight":)", state.weight);
  AppendWordMembers(&json, state.value);
  return std::move(json) + '}';
}

std::string WordPatched(const SingleWrite& write, const MutationResult& done) {
  return StoredWordJson(write.record.item.id, done.state);
}

void Add(const ApiContext& context, const Request& request, ItemObject&& given,
         Response& response) {
  Result<CollectionRef> collection = CollectionOf(request);
  const Status allowed = context.members->lexicon()->Check(given.item.id);
  const Result<CallOptions> options = CallOptionsOf(request);
  if (Refuses(&response, collection.status(), CheckTakesWords(context), allowed,
              options.status())) {
    return;
  }
  RunSingleWrite(context, request,
                 {WordWritten, *options, std::move(*collection), std::move(given)}, response);
}

void Delete(const ApiContext& context, const Request& request, ItemObject&& given,
            Response& response) {
  Result<CollectionRef> collection = CollectionOf(request);
  const Result<CallOptions> options = CallOptionsOf(request);
  if (Refuses(&response, collection.status(), CheckTakesWords(context), options.status())) return;
  RunSingleWrite(context, request,
                 {WordWritten, *options, std::move(*collection), RecordOfWord(given.item.id)},
                 response);
}

void Get(const ApiContext& context, const Request& request, ItemObject&& given,
         Response& response) {
  const Result<CollectionRef> collection = CollectionOf(request);
  const Result<CallOptions> options = CallOptionsOf(request);
  if (Refuses(&response, collection.status(), options.status())) return;
  const Result<Lookup> found =
      FindWord(context, *collection, given.item.id, ForClientRead(request, *options));
  if (Refuses(&response, found.status())) return;
  if (!found->live()) {
    response = EntryNotFound(CollectionType::kWords, given.item.id, found->blocked);
  } else {
    response.body = StoredWordJson(given.item.id, *found);
  }
}

using WordHandler = void (*)(const ApiContext&, const Request&, ItemObject&&, Response&);

void ForWord(WordHandler handler, const ApiContext& context, const Request& request,
             ItemObject&& given, Response& response) {
  if (Refuses(&response, ValidateWord(given.item.id).WithContext("word"))) return;
  handler(context, request, std::move(given), response);
}

// What the body says of a word, whatever its Content-Type is. Where the word is `known` from
// elsewhere, the body may leave it out, or be empty. Nothing: `response` says what is wrong.
std::optional<ItemObject> ReadWordObject(const Request& request, std::string_view known,
                                         Response* response) {
  std::string room;
  const std::optional<std::string_view> body = SmallBodyOf(request, &room, response);
  if (!body) return std::nullopt;
  if (!known.empty() && body->empty()) return RecordOfWord(known);
  Result<ItemObject> given = ParseWordRecord(*body, known);
  if (given.ok()) return std::move(*given);
  *response = net::ResponseFor(given.status().WithContext("request body"));
  return std::nullopt;
}

template <WordHandler handler>
void ForBody(const ApiContext& context, const Request& request, Response& response) {
  if (auto given = ReadWordObject(request, {}, &response)) {
    ForWord(handler, context, request, std::move(*given), response);
  }
}

// Adds the word, with the weight or increment of the query or the body.
void Put(const ApiContext& context, const Request& request, ItemObject&& named,
         Response& response) {
  const auto weight = WeightParameter(request, "weight");
  const auto increment = WeightParameter(request, "increment");
  if (Refuses(&response, weight.status(), increment.status())) return;
  std::optional<ItemObject> given = ReadWordObject(request, named.item.id, &response);
  if (!given) return;
  if (!*weight && !*increment) return Add(context, request, std::move(*given), response);
  if (given->weight || given->increment) {
    response = net::ProblemResponse(
        400, "bad_request", "give the weight or increment in the query or in the body, not both");
    return;
  }
  given->weight = *weight;
  given->increment = *increment;
  Add(context, request, std::move(*given), response);
}

void Patch(const ApiContext& context, const Request& request, ItemObject&& named,
           Response& response) {
  std::string room;
  const std::optional<std::string_view> body = SmallBodyOf(request, &room, &response);
  if (!body) return;
  Result<ItemObject> patch = ParseWordPatch(*body, named.item.id);
  Result<CollectionRef> collection = CollectionOf(request);
  Result<CallOptions> options = CallOptionsOf(request);
  if (Refuses(&response, collection.status(), patch.status().WithContext("request body"),
              CheckTakesWords(context), options.status())) {
    return;
  }
  options->returns_bodies = true;
  RunSingleWrite(context, request,
                 {WordPatched, *options, std::move(*collection), std::move(*patch)}, response);
}

// The word of the path.
template <WordHandler handler>
void ForPath(const ApiContext& context, const Request& request, Response& response) {
  ForWord(handler, context, request, RecordOfWord(request.segments.back()), response);
}

// The word of the query.
template <WordHandler handler>
void ForQuery(const ApiContext& context, const Request& request, Response& response) {
  if (const auto word = request.Query("word")) {
    ForWord(handler, context, request, RecordOfWord(*word), response);
  } else {
    response = net::ProblemResponse(400, "bad_request", "the query parameter word is missing");
  }
}

// The word of the query, else that of the body.
void DeleteOne(const ApiContext& context, const Request& request, Response& response) {
  if (request.Query("prefix")) return DeletePrefix(context, request, response);
  const auto handler = request.Query("word") ? ForQuery<Delete> : ForBody<Delete>;
  handler(context, request, response);
}

// The word of the query, else that of the body.
void PatchOne(const ApiContext& context, const Request& request, Response& response) {
  if (request.Query("word")) return ForQuery<Patch>(context, request, response);
  Patch(context, request, {}, response);
}

void GetOne(const ApiContext& context, const Request& request, Response& response) {
  const Result<size_t> longest = ChoiceParameter(request, "longest", {"false", "true"});
  if (Refuses(&response, longest.status())) return;
  if (*longest == 1) return GetLongestPrefix(context, request, response);
  if (request.grant->is_search_key) {
    response = KeyForbiddenForRoute();
  } else if (request.Query("delimiter")) {
    response = net::ResponseFor(InvalidArgument("delimiter requires longest=true"));
  } else {
    ForQuery<Get>(context, request, response);
  }
}

}  // namespace

std::vector<ApiRoute> WordRoutes() {
  ApiRoute delete_one{"DELETE", "/api/v1/words", DeleteOne, {"word", "prefix", "consistency"}};
  delete_one.instead_of_body = "word";
  delete_one.is_long_with = "prefix";
  std::vector<ApiRoute> routes = {
      delete_one,
      {"POST", "/api/v1/words", ForBody<Add>, {"existing", "values", "consistency"}},
      {"PUT",
       "/api/v1/words",
       ForQuery<Put>,
       {"word", "weight", "increment", "existing", "values", "consistency"}},
      {"PUT",
       "/api/v1/words/*",
       ForPath<Put>,
       {"weight", "increment", "existing", "values", "consistency"}},
      {"PATCH", "/api/v1/words", PatchOne, {"word", "consistency"}},
      {"PATCH", "/api/v1/words/*", ForPath<Patch>, {"consistency"}},
      {"DELETE", "/api/v1/words/*", ForPath<Delete>, {"consistency"}}};
  for (ApiRoute& write : routes) {
    write.is_quick = IsShortWrite;
    write.has_bulk_route = !write.pattern.ends_with('*');
    write.inserts = write.method == "POST" || write.method == "PUT";
  }
  routes.push_back(
      {"GET", "/api/v1/words", GetOne, {"word", "longest", "delimiter", "consistency", "key"}});
  routes.push_back({"GET", "/api/v1/words/*", ForPath<Get>, {"consistency"}});
  for (const ApiRoute& route : std::vector(routes)) {
    routes.push_back(InCollection(route, route.pattern.ends_with('*')
                                             ? "/api/v1/collections/*/words/*"
                                             : "/api/v1/collections/*/words"));
  }
  return routes;
}

}  // namespace trifecta::daemon
