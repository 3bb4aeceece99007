// One word: added, weighed, deleted, asked for. The word stands in a JSON body, in the path, or in
// the query, which reaches the node as it was sent behind proxies that decode and clean up paths.
#include <optional>
#include <utility>

#include "daemon/admin/cluster_snapshot.h"
#include "daemon/api/metrics.h"
#include "daemon/api/parameters.h"
#include "daemon/api/routes.h"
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

Response NotFound(std::string_view word) {
  return net::ProblemResponse(404, "word_not_found",
                              StrCat("the word ", Shown(word), " is not stored"));
}

Response AnswerTo(const ApiContext& context, WriteKind kind, std::string_view word,
                  const Status& status, const Written& done) {
  const bool adds_up = IsIncrement(kind);
  if (!status.ok()) return WriteProblem(status, adds_up);
  const bool deletes = kind == WriteKind::kDelete;
  if (!done.existed && kind == WriteKind::kIncrementExisting) return NotFound(word);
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

// Responds when the coordinator reports. Nothing here blocks, so the event loop may run it.
void Write(const ApiContext& context, WriteKind kind, const CallOptions& options,
           std::string&& word, uint64_t weight, Response& response) {
  struct PendingWrite {
    std::string word;
    uint64_t weight;
    std::string_view view{};
  };
  const auto write = std::make_shared<PendingWrite>(PendingWrite{std::move(word), weight});
  write->view = write->word;
  response.later = [&context, kind, options, write](const net::ResponseCallback& respond) {
    context.coordinator->Write(
        kind, {{&write->view, 1}, {&write->weight, 1}}, options,
        [&context, kind, write, respond](const Status& status, std::span<const Written> done) {
          respond(AnswerTo(context, kind, write->word, status, status.ok() ? done[0] : Written()));
        });
  };
}

void Add(const ApiContext& context, const Request& request, WordObject&& given,
         Response& response) {
  const Status allowed = context.members->lexicon()->Check(given.word);
  const Result<CallOptions> options = CallOptionsOf(request);
  const Result<size_t> existing = ChoiceParameter(request, "existing", {"false", "true"});
  if (Refuses(&response, CheckTakesWords(context), allowed, options.status(), existing.status())) {
    return;
  }
  if (given.increment && given.weight) {
    response = net::ProblemResponse(400, "bad_request", "weight and increment cannot be combined");
    return;
  }
  if (*existing == 1 && !given.increment) {
    response = net::ProblemResponse(400, "bad_request", "existing=true requires an increment");
    return;
  }
  WriteKind kind = WriteKind::kAdd;
  if (given.increment) {
    kind = *existing == 1 ? WriteKind::kIncrementExisting : WriteKind::kIncrement;
  }
  Write(context, kind, *options, std::move(given.word),
        given.increment.value_or(given.weight.value_or(kNoWeight)), response);
}

void Delete(const ApiContext& context, const Request& request, WordObject&& given,
            Response& response) {
  const Result<CallOptions> options = CallOptionsOf(request);
  if (Refuses(&response, CheckTakesWords(context), options.status())) return;
  Write(context, WriteKind::kDelete, *options, std::move(given.word), kNoWeight, response);
}

void Get(const ApiContext& context, const Request& request, WordObject&& given,
         Response& response) {
  const Result<CallOptions> options = CallOptionsOf(request);
  const Result<Lookup> found = options.ok() ? context.coordinator->Find(given.word, *options)
                                            : Result<Lookup>(options.status());
  if (!found.ok()) {
    response = net::ResponseFor(found.status());
  } else if (!found->live()) {
    response = NotFound(given.word);
  } else {
    response.body = R"({"word":)";
    net::AppendJsonString(&response.body, given.word);
    StrAppend(&response.body, R"(,"weight":)", found->weight, '}');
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
// decompress any. A word has 1,024 bytes at most. The write itself keeps nobody waiting.
bool IsShort(std::string_view body) {
  constexpr size_t kBytesMax = 2048;
  return body.empty() || (body.size() <= kBytesMax && body.front() == '{');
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
  Add(context, request, {std::move(named.word), *weight, *increment}, response);
}

// The word of the path.
template <WordHandler handler>
void ForPath(const ApiContext& context, const Request& request, Response& response) {
  ForWord(handler, context, request, {request.segments.at(0), {}, {}}, response);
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
  for (ApiRoute& write : routes) write.is_quick = IsShort;
  routes.push_back({"GET", "/api/v1/words", ForQuery<Get>, {"word", "consistency"}});
  routes.push_back({"GET", "/api/v1/words/*", ForPath<Get>, {"consistency"}});
  return routes;
}

}  // namespace trifecta::daemon
