// What the API offers, call by call. How a call finds a node that answers it is in client.cc.
#include <algorithm>

#include "net/api/search_parameters.h"
#include "net/client/client.h"
#include "net/url.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"
#include "storage/record/entry_json.h"
#include "storage/record/known_members.h"

namespace trifecta::net {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

// Exports or deletions in a row that may fail before their first word.
constexpr int kFruitlessCallsMax = 3;

std::string_view NameOf(BulkOp op) {
  if (op == BulkOp::kAdd) return "add";
  if (op == BulkOp::kUpdate) return "update";
  return op == BulkOp::kDelete ? "delete" : "increment";
}

std::vector<std::string> Strings(const JsonValue& array) {
  std::vector<std::string> strings;
  for (const JsonValue& item : array.array()) strings.emplace_back(item.string());
  return strings;
}

BulkSummary ParseSummary(const JsonValue& json, BulkOp op) {
  BulkSummary summary;
  summary.lines = json["lines"].number();
  const bool deletes = op == BulkOp::kDelete;
  summary.changed = json[deletes ? "deleted" : "added"].number();
  summary.unchanged = json[deletes ? "missing" : "existing"].number();
  if (!deletes) summary.missing = json["missing"].number();
  summary.blocked = json["blocked"].number();
  summary.rejected = json["rejected"].number();
  for (const JsonValue& error : json["errors"].array()) {
    summary.errors.push_back({error["line"].number(), std::string(error["code"].string()),
                              std::string(error["detail"].string())});
  }
  for (const JsonValue& finding : json["findings"].array())
    summary.findings.emplace_back(0, finding);
  return summary;
}

Status NotOurs(const Status& status) {
  return {StatusCode::kInternal, StrCat("invalid response from the node (", status.message(), ")")};
}

WordObject AddedWord(std::string_view word, uint64_t weight, std::string_view value,
                     Lifetime lifetime) {
  WordObject object{std::string(word), {}, {}, std::string(value), {}, lifetime};
  if (weight != kNoWeight) object.weight = weight;
  return object;
}

// `document` with null in place of its substring `part`, which may be empty. Values may hold what
// ParseJson refuses, such as \u0000.
std::string WithNullFor(std::string_view document, std::string_view part) {
  if (part.empty()) return std::string(document);
  const auto begin = static_cast<size_t>(part.data() - document.data());
  return StrCat(document.substr(0, begin), "null", document.substr(begin + part.size()));
}

bool IsEntryMissing(const Problem& problem) {
  return problem.code == "word_not_found" || problem.code == "item_not_found";
}

void RequireAbsent(HttpCall* call) { call->headers.emplace_back("If-None-Match", "*"); }

Result<std::vector<FoundItem>> ParseFoundItems(std::string_view array) {
  std::vector<FoundItem> items;
  for (const std::string_view item : JsonParts(array)) {
    const auto json = ParseJson(WithNullFor(item, JsonMember(item, "value")));
    if (!json.ok()) return json.status();
    items.push_back({std::string((*json)["id"].string()), Strings((*json)["matched"]),
                     std::string(item), Strings((*json)["missing"]), (*json)["explain"]});
    if (const JsonValue& meters = (*json)["distance"]; !meters.is_null())
      items.back().meters = meters.number();
    items.back().is_pinned = (*json)["pinned"].boolean();
  }
  return items;
}

Result<ExportedEntry> ParseEntryStrictly(std::string_view line, bool is_item) {
  if (!is_item) {
    Result<WordObject> word = ParseWordObject(line);
    if (!word.ok()) return word.status();
    return ExportedEntry{std::move(*word)};
  }
  Result<ItemObject> object = ParseItemObject(line);
  if (!object.ok()) return object.status();
  WordObject key{object->item.id, object->weight, {}, "", object->blocked};
  return ExportedEntry{std::move(key), std::move(object->item)};
}

// Skips the members that a later release has added.
Result<ExportedEntry> ParseEntryOfNode(std::string_view text, bool is_item) {
  Result<ExportedEntry> entry = ParseEntryStrictly(text, is_item);
  if (entry.ok()) return entry;
  std::optional<KnownMembers> known = WithoutUnknownMembers(text, is_item);
  if (!known) return entry;
  entry = ParseEntryStrictly(known->json, is_item);
  if (entry.ok()) entry->unknown_member = std::move(known->first_unknown);
  return entry;
}

// Uses no parser for a word that has only a weight, nor, if the caller `skims`, for any key without
// escapes.
Result<ExportedEntry> ParseExportedEntry(std::string_view line, bool skims) {
  constexpr std::string_view kWordLabel = R"({"word":")", kWeightLabel = R"(","weight":)";
  const bool is_item = line.starts_with(kExportedItemBegin);
  const std::string_view label = is_item ? kExportedItemBegin : kWordLabel;
  if (!line.starts_with(label) || !line.ends_with('}')) return ParseEntryOfNode(line, is_item);
  std::string_view rest = line.substr(label.size());
  const std::string_view key = rest.substr(0, rest.find('"'));
  rest.remove_prefix(key.size());
  std::optional<uint64_t> weight;
  if (rest.starts_with(kWeightLabel)) {
    rest.remove_prefix(kWeightLabel.size());
    const size_t digits = std::min(rest.find(','), rest.size() - 1);
    weight = ParseDecimal<uint64_t>(rest.substr(0, digits));
    rest = weight ? rest.substr(digits) : "";
  }
  const bool is_whole = !is_item && rest == (weight ? "}" : "\"}");
  if (rest.empty() || key.find('\\') != std::string_view::npos || !(skims || is_whole))
    return ParseEntryOfNode(line, is_item);
  return ExportedEntry{{std::string(key), weight, {}}};
}

// Cuts a stream into lines; what follows the last newline waits for more.
class LineCutter {
 public:
  explicit LineCutter(std::function<Status(std::string_view)> sink) : sink_(std::move(sink)) {}

  Status Take(std::string_view piece) {
    for (;;) {
      const size_t newline = piece.find('\n');
      if (newline == std::string_view::npos) break;
      std::string_view line = piece.substr(0, newline);
      if (!begun_.empty()) line = begun_.append(line);
      TRIFECTA_RETURN_IF_ERROR(sink_(line));
      begun_.clear();
      piece.remove_prefix(newline + 1);
    }
    begun_.append(piece);
    return Status::Ok();
  }

 private:
  const std::function<Status(std::string_view)> sink_;
  std::string begun_;
};

}  // namespace

Result<HttpReply> Client::CallForEntry(const std::function<HttpCall()>& make,
                                       const Attempts& attempts) {
  Result<HttpReply> reply = Call(make(), attempts);
  if (reply.ok() || problem_.code != "wrong_collection_type" || options_.scope.items) return reply;
  options_.scope.items = true;
  return Call(make(), attempts);
}

Result<HttpReply> Client::PostEntry(const WordObject& word, const Attempts& attempts,
                                    const std::function<void(HttpCall*)>& prepare) {
  std::string body;
  const auto make = [&] {
    ItemObject object = ItemOfWord(word);
    // With a text, an increment would create the item and a block would replace it.
    if (word.increment || word.blocked) object.item.text.clear();
    body = options_.scope.items ? ItemJson(object) : WordJson(word);
    const std::string_view route = options_.scope.items ? "items" : "words";
    HttpCall call = WithJson(MakeScopedCall("POST", route, {}), body);
    if (prepare) prepare(&call);
    return call;
  };
  return CallForEntry(make, attempts);
}

// The word is in the query, since proxies drop the body of a DELETE, and clean up paths.
HttpCall Client::MakeEntryCall(std::string_view method, std::string_view word) const {
  return options_.scope.items ? MakeScopedCall(method, "items", {{"id", word}})
                              : MakeScopedCall(method, "words", {{"word", word}});
}

Result<bool> Client::WasCreated(const Result<HttpReply>& reply, bool if_absent) {
  if (!reply.ok() && if_absent && problem_.code == "already_exists") return false;
  if (!reply.ok()) return reply.status();
  if (if_absent) return true;
  const Result<JsonValue> json = ParseJson(reply->body);
  if (!json.ok()) return InvalidResponse(json.status());
  met_block_ = (*json)["blocked"].boolean();
  return (*json)["created"].boolean();
}

Result<bool> Client::Add(std::string_view word, uint64_t weight, std::string_view value,
                         Lifetime lifetime, WordParts removed) {
  WordObject added = AddedWord(word, weight, value, lifetime);
  added.removed = removed;
  return WasCreated(PostEntry(added, {}), false);
}

Result<bool> Client::AddIfAbsent(std::string_view word, uint64_t weight, std::string_view value,
                                 Lifetime lifetime) {
  const WordObject added = AddedWord(word, weight, value, lifetime);
  return WasCreated(PostEntry(added, {.once = true}, RequireAbsent), true);
}

Result<bool> Client::AddItem(const ItemObject& item, bool if_absent) {
  const std::string body = ItemJson(item);
  HttpCall call = WithJson(MakeScopedCall("POST", "items", {}), body);
  if (if_absent) RequireAbsent(&call);
  return WasCreated(Call(std::move(call), {.once = if_absent}), if_absent);
}

Result<std::optional<std::string>> Client::Update(std::string_view id, std::string_view patch,
                                                  bool is_item) {
  options_.scope.items = is_item;
  const auto reply = Call(WithJson(MakeEntryCall("PATCH", id), patch), {});
  if (!reply.ok() && IsEntryMissing(problem_)) return std::optional<std::string>();
  if (!reply.ok()) return reply.status();
  if (const Status valid = CheckJson(reply->body); !valid.ok()) return InvalidResponse(valid);
  return std::optional(reply->body);
}

Status Client::Block(std::string_view word) {
  return PostEntry({std::string(word), {}, {}, "", true}, {}).status();
}

Result<bool> Client::Unblock(std::string_view word) {
  // The response does not tell whether the word was blocked.
  const Result<WordLookup> before = Get(word);
  if (!before.ok()) return before.status();
  if (!before->blocked) return false;
  TRIFECTA_RETURN_IF_ERROR(
      PostEntry({std::string(word), {}, {}, "", false}, {.once = true}).status());
  return true;
}

Result<bool> Client::Delete(std::string_view word) {
  const auto reply = CallForEntry([&] { return MakeEntryCall("DELETE", word); }, {});
  met_block_ = reply.ok() && JsonMember(reply->body, "blocked") == "true";
  if (reply.ok()) return true;
  if (IsEntryMissing(problem_)) return repeated_;
  return reply.status();
}

Result<WordLookup> Client::Get(std::string_view word, bool exact) {
  const auto make_call = [&] {
    HttpCall call = MakeEntryCall("GET", word);
    if (exact && options_.consistency.empty()) AddParameter(&call, "consistency", "quorum");
    return call;
  };
  const auto reply = CallForEntry(make_call, {});
  if (!reply.ok() || !options_.scope.items) return LookupOf(reply);
  const Result<ExportedEntry> found = ParseEntryOfNode(reply->body, true);
  if (!found.ok()) return InvalidResponse(found.status());
  return WordLookup{true, false, found->weight.value_or(0), found->item->value, *found->item};
}

Result<WordLookup> Client::LookupOf(const Result<HttpReply>& reply) {
  if (!reply.ok() && IsEntryMissing(problem_)) {
    return WordLookup{.blocked = JsonMember(problem_.body, "blocked") == "true"};
  }
  if (!reply.ok()) return reply.status();
  const std::string_view value = JsonMember(reply->body, "value");
  const auto json = ParseJson(WithNullFor(reply->body, value));
  if (!json.ok()) return InvalidResponse(json.status());
  const bool blocked = (*json)["blocked"].boolean();
  return WordLookup{.found = !blocked,
                    .blocked = blocked,
                    .weight = (*json)["weight"].number(),
                    .value = std::string(value),
                    .expires = std::string((*json)["expires"].string()),
                    .rest = std::string((*json)["rest"].string())};
}

Result<WordLookup> Client::GetLongest(std::string_view word, std::string_view delimiter) {
  HttpCall call = MakeScopedCall("GET", "words", {{"word", word}, {"longest", "true"}});
  if (!delimiter.empty()) AddParameter(&call, "delimiter", delimiter);
  Result<WordLookup> found = LookupOf(Call(std::move(call), {}));
  if (found.ok() && !word.ends_with(found->rest))
    return NotUnderstood("the rest is not the word's");
  return found;
}

// The node stops before each request times out, so a large deletion takes several. Call must not
// repeat them, because each failure has a count.
Status Client::DeletePrefix(std::string_view prefix, uint64_t* deleted) {
  bool is_exact = true;
  for (int fruitless = 0;;) {
    HttpCall call = MakeScopedCall("DELETE", "words", {{"prefix", prefix}});
    call.grace = {};  // the node deletes until the connection is closed
    const auto reply = Call(std::move(call), {.once = true});
    const std::string_view body = reply.ok() ? reply->body : problem_.body;
    const auto count = ParseDecimal<uint64_t>(JsonMember(body, "deleted"));
    *deleted += count.value_or(0);
    is_exact &= count ? JsonMember(body, "exhaustive") != "false" : !unsure_;
    unsure_ = !is_exact;
    fruitless = count.value_or(0) > 0 ? 0 : fruitless + 1;
    if (reply.ok() || problem_.code != "unknown" || fruitless == kFruitlessCallsMax)
      return reply.status();
  }
}

Result<WordLookup> Client::Increment(std::string_view word, uint64_t by, bool existing,
                                     Lifetime lifetime, WordParts removed) {
  // POST, because proxies retry PUT, which is idempotent (RFC 9110, 9.2.2).
  const WordObject counted{std::string(word), {}, by, "", {}, lifetime, removed};
  const auto reply = PostEntry(counted, {.once = true}, [&](HttpCall* call) {
    AddParameter(call, "existing", existing ? "true" : "false");
  });
  return LookupOf(reply);
}

Result<SearchPage> Client::Search(const SearchRequest& request) {
  const std::string limit = std::to_string(request.limit);
  HttpCall call = MakeScopedCall("GET", "search", {{"q", request.prefix}, {"limit", limit}});
  if (!request.after.empty()) call.target += "&after=" + PercentEncode(request.after);
  if (!request.order.empty()) call.target += "&order=" + request.order;
  if (!request.delimiter.empty()) AddParameter(&call, "delimiter", request.delimiter);
  if (request.fold) call.target += "&fold=true";
  if (!request.typos.empty()) call.target += "&typos=" + request.typos;
  if (request.weights) call.target += "&weights=true";
  if (request.values) call.target += "&values=true";
  if (!request.ranking.empty()) AddParameter(&call, "ranking", request.ranking);
  if (!request.match.empty()) AddParameter(&call, "match", request.match);
  if (!request.tolerance.empty()) AddParameter(&call, "tolerance", request.tolerance);
  if (request.exact && options_.consistency.empty()) call.target += "&consistency=quorum";
  if (request.explain) call.target += "&explain=true";
  for (const std::string& tag : request.tags) AddParameter(&call, "tag", tag);
  for (const auto& [name, value] : request.context) AddParameter(&call, name, value);
  if (!options_.scope.collection.empty() && !request.prefix.empty()) {
    if (!request.is_logged) call.target += "&log=false";
    if (!request.visitor.empty()) AddParameter(&call, "visitor", request.visitor);
  }
  constexpr size_t kOtherParametersMax = 24;
  const bool is_long =
      call.target.size() > kTargetBytesMax ||
      request.tags.size() + request.context.size() > kQueryParametersMax - kOtherParametersMax;
  std::string form;
  if (is_long) {
    call.method = "POST";
    call.body = form = call.target.substr(call.target.find('?') + 1);
    call.target.erase(call.target.find('?'));
    call.headers.emplace_back("Content-Type", "application/x-www-form-urlencoded");
  }
  auto reply = Call(std::move(call), {});
  if (!reply.ok()) return reply.status();
  const std::string_view values = request.values ? JsonMember(reply->body, "values") : "";
  const std::string rest = WithNullFor(reply->body, values);
  const std::string_view items = JsonMember(rest, "items");
  auto json = ParseJson(WithNullFor(rest, items));
  if (!json.ok()) return InvalidResponse(json.status());
  SearchPage page;
  page.words = Strings((*json)["results"]);
  page.staleness_ms = ParseDecimal<uint64_t>(reply->Header("trifecta-staleness"));
  for (const JsonValue& weight : (*json)["weights"].array()) {
    page.weights.push_back(weight.number());
  }
  for (const std::string_view value : JsonParts(values)) page.values.emplace_back(value);
  if (request.values && page.values.size() != page.words.size()) {
    return InvalidResponse(InvalidArgument("the values do not match the results"));
  }
  if (!items.empty()) {
    auto found = ParseFoundItems(items);
    if (!found.ok()) return InvalidResponse(found.status());
    if (found->size() != page.words.size()) {
      return InvalidResponse(InvalidArgument("the items do not match the results"));
    }
    page.items = std::move(*found);
  }
  page.next = (*json)["next"].string();
  page.complete = (*json)["complete"].is_null() || (*json)["complete"].boolean();
  page.facets = JsonMember(rest, "facets");
  page.stats = JsonMember(rest, "stats");
  if (!(*json)["total"].is_null()) page.total = (*json)["total"].number();
  page.exhaustive = !page.total || (*json)["exhaustive"].boolean();
  return page;
}

Result<std::string> Client::Complete(
    std::string_view route,
    std::initializer_list<std::pair<std::string_view, std::string_view>> parameters) {
  HttpCall call = MakeScopedCall("GET", route, parameters);
  for (const std::string& tag : options_.scope.tags) AddParameter(&call, "tag", tag);
  const auto reply = Call(std::move(call), {});
  if (!reply.ok()) return reply.status();
  if (const auto json = ParseJson(reply->body); !json.ok()) return InvalidResponse(json.status());
  return std::string(WithoutJsonSpace(reply->body));
}

Result<uint64_t> Client::Count(std::string_view prefix) {
  const auto json = CallForJson(MakeScopedCall("GET", "count", {{"q", prefix}}), {});
  if (!json.ok()) return json.status();
  return (*json)["count"].number();
}

Result<BulkSummary> Client::Bulk(BulkOp op, std::string_view body, bool ndjson, bool stop,
                                 milliseconds patience) {
  HttpCall call =
      MakeScopedCall("POST", "bulk", {{"op", NameOf(op)}, {"on_error", stop ? "stop" : "skip"}});
  if (op == BulkOp::kIncrementExisting) call.target += "&existing=true";
  // The node drops a byte order mark at the start, which here belongs to a word.
  std::string marked;
  if (body.starts_with(kByteOrderMark)) body = marked = StrCat(kByteOrderMark, body);
  call.body = body;
  call.headers.emplace_back("Content-Type",
                            ndjson ? "application/x-ndjson" : "text/plain; charset=utf-8");
  const bool counts = op == BulkOp::kIncrement || op == BulkOp::kIncrementExisting;
  auto reply = Call(std::move(call), {.patience = patience, .once = counts});
  // It has stopped at a line, or rejected all.
  const bool has_rejected =
      !reply.ok() && problem_.http_status == 422 && !JsonMember(problem_.body, "lines").empty();
  if (!reply.ok() && !has_rejected) return reply.status();
  auto json = ParseJson(has_rejected ? problem_.body : reply->body);
  if (!json.ok()) return InvalidResponse(json.status());
  BulkSummary summary = ParseSummary(*json, op);
  summary.stopped = has_rejected && stop;
  summary.repeated = unsure_;
  return summary;
}

Status Client::Export(std::string_view prefix, std::string_view after, bool weights,
                      const ExportSink& sink, bool blocked) {
  bool began = false, whole = false;
  uint64_t words = 0;
  Status taken;  // by the sink
  HttpReply head;
  LineCutter lines([&](std::string_view line) -> Status {
    Result<ExportedEntry> object = ParseExportedEntry(line, options_.scope.unparsed_exports);
    if (object.ok() && !whole) {
      if (words++ == 0) exported_generation_ = head.Header("trifecta-generation");
      object->line = line;
      return taken = sink(*object);
    }
    whole = ParseExportEnd(line) == words;
    return whole ? Status::Ok() : NotOurs(object.status());
  });
  HttpCall call = MakeScopedCall("GET", "export", {{"q", prefix}});
  if (!after.empty()) call.target += "&after=" + PercentEncode(after);
  if (weights) call.target += "&weights=true";
  if (blocked) call.target += "&blocked=true";
  call.download_head = &head;
  call.headers.emplace_back("Accept", "application/x-ndjson");
  call.download = [&](std::string_view piece) {
    began = true;
    return lines.Take(piece);
  };
  const milliseconds patience = after.empty() ? milliseconds(0) : options_.timeout;
  const Status sent = Call(std::move(call), {.patience = patience, .began = &began}).status();
  exported_generation_ = head.Header("trifecta-generation");
  if (!taken.ok()) return taken;
  if (whole) return Status::Ok();
  if (sent.ok()) {
    problem_.detail = StrCat(node(), ": the response ended before its last line");
  } else if (!began || problem_.code == "interrupted") {
    return sent;
  }
  problem_.code = "cut";
  return {StatusCode::kUnavailable, problem_.detail};
}

Status Client::ExportAll(std::string_view prefix, bool weights, const ExportSink& sink,
                         bool blocked) {
  std::string last, generation = options_.scope.generation;
  Status taken;  // by the sink
  for (int fruitless = 0;;) {
    uint64_t words = 0;
    const auto take = [&](const ExportedEntry& word) {
      taken = sink(word);
      last = word.word;
      ++words;
      return taken;
    };
    std::string selected = std::exchange(options_.scope.generation, generation);
    const Status status = Export(prefix, last, weights, take, blocked);
    options_.scope.generation = std::move(selected);
    if (status.ok() || !taken.ok() || problem_.code != "cut") return status;
    if (generation.empty() && words > 0) generation = exported_generation_;
    fruitless = words > 0 ? 0 : fruitless + 1;
    if (fruitless == kFruitlessCallsMax) return status;
    if (options_.trace) {
      options_.trace(StrCat("the stream was interrupted after ", words,
                            " words; resuming after the last one"));
    }
  }
}

Result<std::string> Client::CallForBody(HttpCall call) {
  auto reply = Call(std::move(call), {});
  if (!reply.ok()) return reply.status();
  return std::move(reply->body);
}

Result<std::string> Client::Cluster() { return Document("/api/v1/cluster"); }
Result<std::string> Client::Nodes() { return Document("/nodes"); }
Result<std::string> Client::Ring() { return Document("/api/v1/ring"); }
Result<std::string> Client::LastRepair() { return Document("/api/v1/cluster/repair"); }
Result<std::string> Client::Version() { return Document("/version"); }

Result<uint64_t> Client::Protocol() {
  const auto reply = Call(MakeCall("GET", "/version", {}), {});
  if (!reply.ok()) return reply.status();
  const uint64_t protocol = ParseDecimal<uint64_t>(reply->Header("trifecta-protocol")).value_or(0);
  if (protocol >= kProtocolFloor) return protocol;
  problem_.http_status = 400;
  problem_.node = node();
  problem_.code = "unsupported";
  problem_.detail = StrCat("its cluster runs an older release, and this command needs 0.",
                           unsigned{kProtocolFloor}, ".0 or later on every node");
  return Fail();
}

Result<std::string> Client::Ready(bool* ready) {
  auto reply = Call(MakeCall("GET", "/ready", {}), {.any_status = true});
  if (!reply.ok()) return reply.status();
  *ready = reply->status == 200;
  return std::move(reply->body);
}

Result<std::vector<std::string>> Client::Owners(std::string_view word) {
  auto reply =
      Call(options_.scope.collection.empty() ? MakeCall("GET", "/search/nodes", {{"q", word}})
                                             : MakeScopedCall("GET", "nodes", {{"q", word}}),
           {});
  if (!reply.ok()) return reply.status();
  auto json = ParseJson(reply->body);
  if (!json.ok()) return InvalidResponse(json.status());
  return Strings((*json)["node"]);
}

Result<std::string> Client::ChangeCluster(std::string_view what, std::string_view body) {
  return CallForBody(WithJson(MakeCall("POST", StrCat("/api/v1/cluster/", what), {}), body));
}

Result<std::chrono::nanoseconds> Client::Ping() {
  const HttpCall call = MakeCall("GET", "/live", {});
  // The first answer may come over a connection that had to be made first.
  if (http_ == nullptr) {
    if (auto warm = Call(call, {}); !warm.ok()) return warm.status();
  }
  const auto begin = steady_clock::now();
  auto reply = Call(call, {});
  if (!reply.ok()) return reply.status();
  return steady_clock::now() - begin;
}

void Client::LearnNodes() {
  auto cluster = Cluster();
  if (!cluster.ok()) return;
  auto json = ParseJson(*cluster);
  if (!json.ok() || options_.cluster.empty()) return;
  const bool at_loopback = options_.nodes[current_].IsLoopback();
  const bool tls = options_.nodes[current_].tls;  // the token goes with each request
  for (const JsonValue& node : (*json)["nodes"].array()) {
    if (node["role"].string() == "search") continue;  // it may be far from the replicas
    auto endpoint = ParseEndpoint(node["address"].string());
    if (!endpoint.ok() || (endpoint->IsLoopback() && !at_loopback)) continue;
    endpoint->tls = tls;
    auto& nodes = options_.nodes;
    if (std::find(nodes.begin(), nodes.end(), *endpoint) != nodes.end()) continue;
    nodes.push_back(*endpoint);
    ++options_.learned;
  }
}

}  // namespace trifecta::net
