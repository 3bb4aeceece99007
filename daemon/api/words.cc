// One word: added, weighed, blocked, deleted, asked for. The word stands in a JSON body, in the
// path, or in the query, which reaches the node as it was sent behind proxies that decode and clean
// up paths.
#include <optional>
#include <utility>

#include "daemon/admin/cluster_snapshot.h"
#include "daemon/api/collection_request.h"
#include "daemon/api/metrics.h"
#include "daemon/api/parameters.h"
#include "daemon/api/routes.h"
#include "daemon/coordinator/block_list.h"
#include "net/json.h"
#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta::daemon {
namespace {

using net::Request;
using net::Response;
using net::WordObject;

// `members` follow the word, and begin with a comma.
template <typename... Parts>
void AnswerWritten(std::string_view verb, std::string_view preposition, std::string_view word,
                   Response* response, const Parts&... members) {
  thread_local std::string quoted;  // keeps its memory: 6 KiB at most
  quoted.clear();
  net::AppendJsonString(&quoted, word);
  const std::string_view escaped = std::string_view(quoted).substr(1, quoted.size() - 2);
  StrAppend(&response->body, R"({"message":")", verb, " '", escaped, "' ", preposition,
            R"( Trifecta db","word":)", quoted, members..., '}');
}

Response NotFound(std::string_view word, bool blocked = false) {
  return net::ProblemResponse(
      404, "word_not_found",
      StrCat("the word ", Shown(word), blocked ? " is blocked" : " is not stored"),
      blocked ? R"("blocked":true)" : "");
}

Response Blocked(std::string_view word) {
  net::JsonWriter json;
  json.BeginObject().Key("message").String(StrCat("'", word, "' is blocked"));
  Response response;
  response.body = json.Key("word").String(word).Key("blocked").Bool(true).EndObject().Take();
  return response;
}

Response AnswerTo(const ApiContext& context, WriteKind kind, std::string_view word,
                  const Status& status, const Written& done) {
  const bool adds_up = IsIncrement(kind);
  if (!status.ok()) return WriteProblem(status, adds_up || kind == WriteKind::kInsert);
  if (done.blocked) return Blocked(word);
  const bool deletes = kind == WriteKind::kDelete;
  if (!done.existed && kind == WriteKind::kIncrementExisting) return NotFound(word);
  if (done.existed && kind == WriteKind::kInsert) {
    return net::ResponseFor(
        {StatusCode::kAlreadyExists,
         StrCat("the word ", Shown(word), " exists or is blocked; nothing was changed")});
  }
  const WordResult results[] = {deletes ? WordResult::kMissing : WordResult::kAdded,
                                deletes ? WordResult::kDeleted : WordResult::kExisting};
  context.metrics->CountWords(results[done.existed ? 1 : 0], 1);
  if (!done.existed && deletes) return NotFound(word);
  Response response;
  const std::string_view created = done.existed ? R"(,"created":false)" : R"(,"created":true)";
  if (deletes) {
    AnswerWritten("Removed", "from", word, &response, R"(,"deleted":true)");
  } else if (adds_up) {
    AnswerWritten("Added", "to", word, &response, created, R"(,"weight":)", done.weight);
  } else {
    AnswerWritten("Added", "to", word, &response, created);
  }
  return response;
}

struct PendingWrite {
  WriteKind kind;
  CallOptions options;
  CollectionRef collection;
  std::string key;  // the word, until the collection's lead is put before it
  uint64_t weight = kNoWeight;
  Value value{};
  std::string_view view{};
};

void Store(const ApiContext& context, const std::shared_ptr<PendingWrite>& write,
           const net::ResponseCallback& respond) {
  write->view = write->key;
  context.coordinator->Write(
      write->kind, {{&write->view, 1}, {&write->weight, 1}, {&write->value, 1}}, write->options,
      [&context, write, respond](const Status& status, std::span<const Written> done) {
        respond(AnswerTo(context, write->kind, TextOf(write->key), status,
                         status.ok() ? done[0] : Written()));
      });
}

// Responds when the coordinator reports. Nothing here blocks, so the event loop may run it.
void Write(const ApiContext& context, PendingWrite&& pending, Response& response) {
  const auto write = std::make_shared<PendingWrite>(std::move(pending));
  response.later = [&context, write](const net::ResponseCallback& respond) {
    if (write->collection.name.empty()) return Store(context, write, respond);
    context.coordinator->collections().Resolve(
        write->collection, AccessFor(write->kind), write->options,
        [&context, write, respond](const Result<Scope>& scope) {
          if (!scope.ok())
            return respond(AnswerTo(context, write->kind, write->key, scope.status(), {}));
          write->key.insert(0, scope->lead);
          Store(context, write, respond);
        });
  };
}

// Blocks or unblocks the word. It takes several steps, for which the worker waits.
Response SetBlocked(const ApiContext& context, const PendingWrite& write, bool blocked) {
  const Result<Scope> scope = context.coordinator->collections().ResolveAndWait(
      write.collection, Access::kAddWords, write.options);
  if (!scope.ok()) return WriteProblem(scope.status(), false);
  const std::string key = scope->KeyOf(write.key);
  const std::string_view view = key;
  const WordList list{{&view, 1}, {&write.weight, 1}, {&write.value, 1}};
  BlockList blocks(context.coordinator, scope->lead, write.options);
  std::vector<Written> written;
  const Status status = blocked ? blocks.Block(list, &written) : blocks.Unblock(list, &written);
  return AnswerTo(context, WriteKind::kAdd, write.key, status,
                  status.ok() ? written[0] : Written());
}

// The kind of write that the members and parameters of an add ask for.
Result<WriteKind> KindOfAdd(const Request& request, const WordObject& given) {
  const Result<size_t> existing = ChoiceParameter(request, "existing", {"false", "true"});
  if (!existing.ok()) return existing.status();
  if (given.increment && given.weight)
    return InvalidArgument("weight and increment cannot be combined");
  if (given.increment && (!given.value.empty() || given.blocked)) {
    return InvalidArgument("increment cannot be combined with value or blocked");
  }
  if (*existing == 1 && !given.increment)
    return InvalidArgument("existing=true requires an increment");
  if (!request.Header("if-none-match").empty()) {
    if (!given.increment && !given.blocked) return WriteKind::kInsert;
    return InvalidArgument("If-None-Match cannot be combined with increment or blocked");
  }
  if (!given.increment) return WriteKind::kAdd;
  return *existing == 1 ? WriteKind::kIncrementExisting : WriteKind::kIncrement;
}

void Add(const ApiContext& context, const Request& request, WordObject&& given,
         Response& response) {
  Result<CollectionRef> collection = CollectionOf(request);
  const Status allowed = context.members->lexicon()->Check(given.word);
  const Result<CallOptions> options = CallOptionsOf(request);
  const Result<WriteKind> kind = KindOfAdd(request, given);
  if (Refuses(&response, collection.status(), CheckTakesWords(context), allowed, options.status(),
              kind.status())) {
    return;
  }
  const bool is_extended = !given.value.empty() || given.blocked || *kind == WriteKind::kInsert;
  if (is_extended && Refuses(&response, context.coordinator->CheckHasCollections())) return;
  PendingWrite write{*kind,
                     *options,
                     std::move(*collection),
                     std::move(given.word),
                     given.increment.value_or(given.weight.value_or(kNoWeight)),
                     Value(given.value)};
  if (given.blocked) {
    response = SetBlocked(context, write, *given.blocked);
  } else {
    Write(context, std::move(write), response);
  }
}

void Delete(const ApiContext& context, const Request& request, WordObject&& given,
            Response& response) {
  Result<CollectionRef> collection = CollectionOf(request);
  const Result<CallOptions> options = CallOptionsOf(request);
  if (Refuses(&response, collection.status(), CheckTakesWords(context), options.status())) return;
  Write(context, {WriteKind::kDelete, *options, std::move(*collection), std::move(given.word)},
        response);
}

void Get(const ApiContext& context, const Request& request, WordObject&& given,
         Response& response) {
  const Result<CollectionRef> collection = CollectionOf(request);
  const Result<CallOptions> options = CallOptionsOf(request);
  if (Refuses(&response, collection.status(), options.status())) return;
  const Result<Lookup> found = FindWord(context, *collection, given.word, *options);
  if (!found.ok()) {
    response = net::ResponseFor(found.status());
  } else if (!found->live()) {
    response = NotFound(given.word, found->blocked);
  } else {
    response.body = R"({"word":)";
    net::AppendJsonString(&response.body, given.word);
    StrAppend(&response.body, R"(,"weight":)", found->weight,
              found->value.empty() ? "" : R"(,"value":)", found->value.bytes(), '}');
  }
}

using WordHandler = void (*)(const ApiContext&, const Request&, WordObject&&, Response&);

void ForWord(WordHandler handler, const ApiContext& context, const Request& request,
             WordObject&& given, Response& response) {
  const Status valid = ValidateWord(given.word);
  if (valid.ok()) {
    handler(context, request, std::move(given), response);
  } else {
    response = net::ResponseFor(valid.WithContext("word"));
  }
}

// What the body says of a word, whatever its Content-Type is. Where the word is `known` from
// elsewhere, the body may leave it out, or be empty. Nothing: `response` says what is wrong.
std::optional<WordObject> ReadWordObject(const Request& request, std::string_view known,
                                         Response* response) {
  std::string room;
  const std::optional<std::string_view> body = SmallBodyOf(request, &room, response);
  if (!body) return std::nullopt;
  if (!known.empty() && body->empty()) return WordObject{std::string(known), {}, {}};
  Result<WordObject> given = net::ParseWordObject(*body, known);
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

// Whether the event loop can read the body of a write: it has no time for long ones, nor to
// decompress any. A word has 1,024 bytes at most. The write itself keeps nobody waiting, unless
// it has the member "blocked", whose name may also be written with escapes.
bool IsShort(std::string_view body) {
  constexpr size_t kBytesMax = 2048;
  const auto has = [body](std::string_view text) { return body.find(text) != body.npos; };
  return body.empty() ||
         (body.size() <= kBytesMax && body.front() == '{' && !has("blocked") && !has("\\u006"));
}

// Adds the word, with the weight or increment of the query or the body.
void Put(const ApiContext& context, const Request& request, WordObject&& named,
         Response& response) {
  const auto weight = WeightParameter(request, "weight");
  const auto increment = WeightParameter(request, "increment");
  if (Refuses(&response, weight.status(), increment.status())) return;
  std::optional<WordObject> given = ReadWordObject(request, named.word, &response);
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

// The word of the path.
template <WordHandler handler>
void ForPath(const ApiContext& context, const Request& request, Response& response) {
  ForWord(handler, context, request, {request.segments.back(), {}, {}}, response);
}

// The word of the query.
template <WordHandler handler>
void ForQuery(const ApiContext& context, const Request& request, Response& response) {
  if (const auto word = request.Query("word")) {
    ForWord(handler, context, request, {std::string(*word), {}, {}}, response);
  } else {
    response = net::ProblemResponse(400, "bad_request", "the query parameter word is missing");
  }
}

// The word of the query, else that of the body.
void DeleteOne(const ApiContext& context, const Request& request, Response& response) {
  const auto handler = request.Query("word") ? ForQuery<Delete> : ForBody<Delete>;
  handler(context, request, response);
}

}  // namespace

std::vector<ApiRoute> WordRoutes() {
  ApiRoute delete_one{"DELETE", "/api/v1/words", DeleteOne, {"word", "consistency"}};
  delete_one.instead_of_body = "word";
  std::vector<ApiRoute> routes = {
      delete_one,
      {"POST", "/api/v1/words", ForBody<Add>, {"existing", "consistency"}},
      {"PUT",
       "/api/v1/words",
       ForQuery<Put>,
       {"word", "weight", "increment", "existing", "consistency"}},
      {"PUT", "/api/v1/words/*", ForPath<Put>, {"weight", "increment", "existing", "consistency"}},
      {"DELETE", "/api/v1/words/*", ForPath<Delete>, {"consistency"}}};
  for (ApiRoute& write : routes) {
    write.is_quick = IsShort;
    write.inserts = write.method != "DELETE";
  }
  routes.push_back({"GET", "/api/v1/words", ForQuery<Get>, {"word", "consistency"}});
  routes.push_back({"GET", "/api/v1/words/*", ForPath<Get>, {"consistency"}});
  for (const ApiRoute& route : std::vector(routes)) {
    routes.push_back(InCollection(route, route.pattern.ends_with('*')
                                             ? "/api/v1/collections/*/words/*"
                                             : "/api/v1/collections/*/words"));
  }
  return routes;
}

}  // namespace trifecta::daemon
