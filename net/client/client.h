// The public API (trifecta-api(7)) as C++ calls: for the command line tool and for tests.
//
// Knows several nodes. The nodes named are tried in order, each for a second at most; a request
// goes on to the next one when a node cannot be reached, or answers that it cannot now (503), and
// starts over after a pause until its time is up. Every request of the API may be repeated but an
// increment, an insert-if-absent and an unblock: these are never sent again once they may have
// taken effect.
// A proxy's 502 or 504 counts as a lost response; for an increment, so does its every other 5xx.
//
// All of that happens within one cluster. The first answer shows its id, and each request from then
// on names it, so that a node of another cluster refuses it (421). An address that the cluster
// gave, and not the user, may belong to anybody where this program runs (the cluster may be behind
// a tunnel or a NAT): nothing is sent there, neither word nor token, before the node that answers
// there has shown the same id.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "net/api/collection_settings.h"
#include "net/api/rule_list.h"
#include "net/client/http_client.h"
#include "net/endpoint.h"
#include "net/protocol_version.h"
#include "storage/base/entry.h"
#include "storage/base/item.h"
#include "storage/base/status.h"
#include "storage/json/json.h"
#include "storage/record/entry_json.h"

namespace trifecta::net {

inline constexpr std::string_view kCollectionsPath = "/api/v1/collections";

// Which entries the calls read and write.
struct Scope {
  std::string collection{};  // a valid name; empty: the default collection
  std::string generation{};  // empty: the current one
  // The collection is known to hold items. If not, a call for one entry tries the route for words,
  // and sets this when the node responds that the collection has the other type.
  bool items = false;
  bool raw_weights = false;  // exports and bulk writes use the stored form of fading weights
  bool unparsed_exports =
      false;  // an ExportedEntry may have only `line` and a word's key and weight
  std::vector<std::string> tags{};  // filters of counts and exports
  bool records = false;             // exports and lookups of items include their records
  std::string_view repairs{};       // of exports that decide on writes: "deletions" or "all"
  std::string basis{};              // bulk writes require this CollectionInfo::basis
  bool is_whole = false;            // bulk writes take nothing from the entries that they replace
  bool names_hidden = false;        // exported items may have the member "hidden_by"
};

struct ClientOptions {
  std::vector<Endpoint> nodes;  // at least one
  size_t learned = 0;           // so many of them, the last ones, were learned from the cluster
  std::string cluster;          // the id of the cluster meant; "": that of the first node to answer
  std::chrono::milliseconds timeout{5000};  // for a request to a node; none is repeated after it
  std::chrono::milliseconds connect_timeout{1000};
  bool tells_timeout = false;  // writes ask the node to stop a little before `timeout`
  // For how long nodes are tried again that all refuse the connection: one may just be starting.
  std::chrono::milliseconds refused_patience{0};
  std::string consistency;      // "one", "quorum", "all"; empty: what the node defaults to
  std::string token;            // sent as a bearer token; empty: none
  TlsContextPtr tls = nullptr;  // for the nodes with https://, see HttpClientOptions
  int cancel_fd = -1;           // see HttpClientOptions
  std::function<void(std::string_view)> trace;  // told what is tried, a line each; may be empty
  Scope scope{};
};

// Why a call failed. Of the codes of its Status, only kCancelled, an interrupt, tells anything.
struct Problem {
  int http_status = 0;  // 0: no node gave an answer
  // A code of the API ("invalid_word"), "unreachable", "tls" (the node, or its certificate, is not
  // what https:// asks for), "interrupted", "cut", "unsupported" (the node runs an older
  // release), or "unknown": the request may have taken effect, and must not be repeated.
  std::string code;
  std::string detail;  // a sentence
  std::string node;    // that answered
  bool retryable = false;
  // For a write: an earlier attempt of the same call may have taken effect, in whole or in part,
  // whatever `detail` says of the last one.
  bool earlier_unsure = false;
  std::chrono::milliseconds retry_after{0};
  std::string body;  // the answer, when it was JSON: its further members
  // The nodes that were tried last and gave no answer, with the reason.
  std::vector<std::pair<Endpoint, std::string>> unreachable;

  // Whether the request needs a feature that this node, or another one, is too old for.
  bool NeedsUpgrade() const;
};

struct CollectionInfo {
  std::string name;
  SettingValues settings{};  // from a node, as ShownSettings
  uint64_t count = 0;
  std::string etag{};  // only from ShowCollection
  bool is_sealed = false;
  std::string moving_to{};
  bool withholds_details = false;  // a node of 0.7.0 may say that in place of `private_details`
  // These come from ShowCollection with `former`. The first has the paths that earlier fields have
  // read, in the form of the setting `withheld`. The second changes with the settings and with a
  // publish.
  std::string former{}, basis{};

  std::string_view type() const { return kTypeSetting.In(settings); }
  bool has_items() const { return HasItems(settings); }
  std::string_view fields() const { return kFieldsSetting.In(settings); }
  // Whether items that follow its fields keep records beside their values.
  bool has_private_records() const;
};
inline constexpr uint64_t kCollectionsLimitMax = 1000;

struct CollectionPage {
  std::vector<CollectionInfo> collections;  // without counts
  std::string next;                         // empty: this is the last page
};

struct WordLookup {
  bool found = false;
  bool blocked = false;  // and therefore not found
  uint64_t weight = 0;
  std::string value{};    // JSON; empty: none
  Item item{};            // if one was found
  std::string expires{};  // of a word; empty: never
  std::string rest{};     // what follows the longest stored prefix
};

inline constexpr std::string_view kExportedItemBegin = R"({"id":")";

// A line of an export. Of an item, `word` is the id and `value` is empty.
struct ExportedEntry : WordObject {
  std::optional<Item> item{};  // a block that remembers nothing has only the id
  std::string_view line{};     // as the node sent it
  // The quoted name of a member of a later release, which only `line` has. Empty: there is none.
  std::string unknown_member{};

  bool is_item() const { return line.starts_with(kExportedItemBegin); }
};
using ExportSink = std::function<Status(const ExportedEntry& entry)>;

struct SearchRequest {
  std::string prefix;
  std::string after;  // SearchPage::next of the page before; empty: from the start
  uint64_t limit = 10;
  std::string order;  // "weight", "asc", "desc"; empty: what the node defaults to
  bool fold = false;
  std::string typos;  // "auto", "0", "1", "2"; empty: what the node defaults to
  bool weights = false;
  bool values = false;
  std::vector<std::string> tags{};              // filters, for items
  std::string ranking{}, match{}, tolerance{};  // for items; empty: the default
  bool explain = false;
  // Asks for a quorum unless the options name a level, so that no `max_staleness` applies.
  bool exact = false;
  // Further parameters, such as near and facet, with their values.
  std::vector<std::pair<std::string, std::string>> context{};
  bool is_logged = false;  // a person has typed it
  std::string visitor{};
  std::string delimiter{};  // lists children, unless it is empty
};

struct FoundItem {
  std::string id;
  std::vector<std::string> matched;  // pieces of the text or an alias; those at odd indexes matched
  std::string json;                  // as the node sent it
  std::vector<std::string> missing{};  // typed terms that it lacks
  JsonValue explain{};                 // null unless requested
  std::optional<uint64_t> meters{};    // from `near`
  bool is_pinned = false;
};

struct SearchPage {
  std::vector<std::string> words;               // or the texts of items
  std::optional<std::vector<FoundItem>> items;  // in the same order; none for a words collection
  std::vector<uint64_t> weights;                // one for each word, if they were asked for
  std::vector<std::string> values;              // likewise; JSON, "null" for a word without one
  std::string next;                             // where the next page begins; empty: there is none
  bool complete = true;                         // false: parts of the cluster did not answer
  // If they were requested: the JSON of the facets and statistics, the number of matches, and
  // whether the counts are exact.
  std::string facets{}, stats{};
  std::optional<uint64_t> total{};
  bool exhaustive = true;
  std::optional<uint64_t> staleness_ms{};  // if a search node has answered while it is cut off
};

enum class BulkOp { kAdd, kDelete, kUpdate, kIncrement, kIncrementExisting };

struct BulkError {
  uint64_t line = 0;  // from 1, of this request
  std::string code, detail;
};

// What became of a bulk request.
struct BulkSummary {
  uint64_t lines = 0;
  uint64_t changed = 0;    // added, or deleted
  uint64_t unchanged = 0;  // there already, or not there
  uint64_t missing = 0;    // of kUpdate and kIncrementExisting: not there, and left out
  uint64_t blocked = 0;  // skipped; also counted in `missing` if that applies, else in `unchanged`
  uint64_t rejected = 0;
  std::vector<BulkError> errors;  // the first of them, at most 100
  // See storage/import/finding_log.h. Each has the number of the lines before its request.
  std::vector<std::pair<uint64_t, JsonValue>> findings;
  bool stopped = false;  // nothing after the line rejected was stored
  // An earlier attempt may have stored a part: `changed` lacks that, and `unchanged` has it.
  bool repeated = false;
};

// One thread at a time.
class Client {
 public:
  explicit Client(ClientOptions options);

  // Selects the collection of the following calls.
  void Use(Scope scope) { options_.scope = std::move(scope); }
  const Scope& scope() const { return options_.scope; }
  Scope& mutable_scope() { return options_.scope; }

  // In a collection of items, `word` below is an id. Add and AddIfAbsent also take it as the text.
  //
  // True: it was not there before (Add), it was there before (Delete). A Delete that was repeated
  // after a lost answer counts as done when the word is gone. `weight` may be kNoWeight.
  Result<bool> Add(std::string_view word, uint64_t weight = kNoWeight, std::string_view value = {},
                   Lifetime lifetime = {}, WordParts removed = 0);
  Result<bool> Delete(std::string_view word);
  // Whether the last Add, AddItem or Delete has only changed what a block remembers.
  bool met_block() const { return met_block_; }
  // Applies a patch (storage/record/item_patch.h). Returns the new entry as JSON; nothing if it is
  // absent or blocked.
  Result<std::optional<std::string>> Update(std::string_view id, std::string_view patch,
                                            bool is_item);
  // False if the word exists or is blocked. Sent at most once, like Increment.
  Result<bool> AddIfAbsent(std::string_view word, uint64_t weight, std::string_view value,
                           Lifetime lifetime = {});
  // Like Add or AddIfAbsent; a collection that does not exist is created with type items.
  Result<bool> AddItem(const ItemObject& item, bool if_absent);
  Status Block(std::string_view word);
  // False if the word was not blocked. Sent at most once, since a repeat might lift a later block.
  Result<bool> Unblock(std::string_view word);
  // For `exact`, see SearchRequest.
  Result<WordLookup> Get(std::string_view word, bool exact = false);
  // The longest stored word that begins `word`. `delimiter` may be empty.
  Result<WordLookup> GetLongest(std::string_view word, std::string_view delimiter);
  // Adds the number of deleted entries to `*deleted`, also if it fails.
  Status DeletePrefix(std::string_view prefix, uint64_t* deleted);
  // Adds to the word's weight, and returns the new weight and the value. A blocked word is not
  // found, nor is an absent one with `existing`. An item is never created.
  // Never repeated once it may have been counted: then problem().code is "unknown".
  Result<WordLookup> Increment(std::string_view word, uint64_t by, bool existing,
                               Lifetime lifetime = {}, WordParts removed = 0);

  Result<SearchPage> Search(const SearchRequest& request);
  // The JSON of the route `tags` or `suggest`, for the items with the scope's tags.
  Result<std::string> Complete(
      std::string_view route,
      std::initializer_list<std::pair<std::string_view, std::string_view>> parameters);
  Result<uint64_t> Count(std::string_view prefix);

  // One bulk request of a word a line, or of NDJSON. `stop`: nothing after the first bad line is
  // stored, and the call fails (422) with the counters in problem().body. When no node can store
  // it, the whole request is repeated for `patience`, unreachable nodes waited for; but increments
  // never once a part of them may have been counted (problem().code "unknown").
  Result<BulkSummary> Bulk(BulkOp op, std::string_view body, bool ndjson, bool stop,
                           std::chrono::milliseconds patience);

  // Every word that begins with `prefix` and comes behind `after` ("": all), in order, to `sink`; a
  // failure of it ends the call. Ok means that the node has said that these were all. An answer
  // that was cut, or hidden as cut by a proxy, fails with code "cut": what came until then is
  // right, and the next call may go on behind the last word. Such a call waits for nodes that are
  // unreachable.
  // With `weights` each word comes with its weight. With `blocked`, the blocked words come instead.
  Status Export(std::string_view prefix, std::string_view after, bool weights,
                const ExportSink& sink, bool blocked = false);
  // Every word that begins with `prefix`: where an answer is cut (the node stopped, or `sink` took
  // longer than the node waits), another one goes on behind the last word, at another node if need
  // be. Ok means that these were all, and of one generation; if that is replaced midway, the code
  // is "stale_generation".
  Status ExportAll(std::string_view prefix, bool weights, const ExportSink& sink,
                   bool blocked = false);
  // The generation that the last export read or is reading; empty for the default collection.
  const std::string& exported_generation() const { return exported_generation_; }

  // These take a valid name, and ignore the scope.
  Result<CollectionPage> ListCollections(std::string_view prefix, std::string_view after,
                                         uint64_t limit = kCollectionsLimitMax);
  Result<CollectionInfo> ShowCollection(std::string_view name, bool former = false);
  // Without the count; nothing if it does not exist.
  Result<std::optional<CollectionInfo>> FindCollection(std::string_view name);
  // False if it already existed with these settings.
  Result<bool> CreateCollection(const CollectionInfo& collection);
  // Changes the settings that are given. The result has no count. With an `etag`, it fails with
  // the HTTP status 412 if a setting has changed since.
  Result<CollectionInfo> ChangeCollection(std::string_view name, const SettingValues& values,
                                          std::string_view etag = {});
  Result<RuleGroups> Rules(std::string_view name, const RuleList& list);
  Status ReplaceRules(std::string_view name, const RuleList& list, const RuleGroups& groups);
  // False if it did not exist. Repeated for `patience` until it is acknowledged, as is Publish.
  // `on_retry` is called before the first repetition, while problem() says why.
  Result<bool> DropCollection(std::string_view name, std::chrono::milliseconds patience,
                              std::function<void()> on_retry = {});
  // An empty, hidden generation, which Publish makes the current one. With the `values` of that
  // call, it is temporary.
  Result<Scope> CreateGeneration(std::string_view name, const SettingValues* values = nullptr);
  // `values` and `etag` are as for ChangeCollection. `force` overrides the setting max_loss.
  // Returns the former number of entries, if the node tells it.
  Result<std::optional<uint64_t>> Publish(const Scope& scope, const SettingValues& values,
                                          std::string_view etag, bool force,
                                          std::chrono::milliseconds patience,
                                          std::function<void()> on_retry = {});
  Status Abandon(const Scope& scope);
  // These three return the JSON as the node sent it. The last previews the stored records.
  Result<std::string> Indexing(std::string_view name);
  Result<std::string> Derivation(std::string_view name);
  Result<std::string> Preview(std::string_view name, std::string_view fields);
  // A search key that a node signs. `ttl` is in seconds; 0: it never expires.
  Result<std::string> CreateKey(std::string_view name, const std::vector<std::string>& tags,
                                uint64_t ttl);

  // Records as the problem that the node has what only a later CLI can handle.
  Status Outdated(std::string_view what);

  // The documents as the node sent them, JSON of one line.
  Result<std::string> Cluster();
  Result<std::string> Nodes();
  Result<std::string> Ring();
  Result<std::string> Version();
  // The protocol of the cluster, for any token. Fails with the code "unsupported" below
  // kProtocolFloor: such nodes ignore unknown parameters, even those that keep paths private.
  Result<uint64_t> Protocol();
  // The body of /ready whatever its status; `ready` says which it was.
  Result<std::string> Ready(bool* ready);
  // The addresses of the nodes that own a word or prefix.
  Result<std::vector<std::string>> Owners(std::string_view word);

  // POST /api/v1/cluster/`what` with a JSON body: the answer, JSON of one line. What is under way
  // already may be asked for again.
  Result<std::string> ChangeCluster(std::string_view what, std::string_view body);
  // GET /api/v1/cluster/repair: how far the node's repair is, or what the last one did.
  Result<std::string> LastRepair();

  // One GET /live: the time from sending to the answer, on an open connection.
  Result<std::chrono::nanoseconds> Ping();

  // Asks the cluster for its other nodes, so that calls can go on when this one fails. Loopback
  // addresses are not taken over from a node that was reached at another one: they would be
  // something else here. A failure changes nothing.
  void LearnNodes();
  // With what was learned since: for another client of the same cluster.
  const ClientOptions& options() const { return options_; }
  // Starts with another node than the first: spreads several clients over the nodes.
  void PreferNode(size_t index);

  // For a caller that repeats a failed call: waits for as long as its Retry-After requested. False
  // if that exceeds `limit`, or on an interrupt.
  bool AwaitRetryAfter(std::chrono::milliseconds limit);

  // Why the last call failed.
  const Problem& problem() const { return problem_; }
  // Whether an attempt of the last call, which was a write, may have taken effect without an answer
  // that says so.
  bool unsure() const { return unsure_; }
  // The node that answered last, "" before.
  std::string node() const;

 private:
  // How a call goes on after an attempt that failed.
  struct Attempts {
    std::chrono::milliseconds patience{
        0};                            // goes on for this long, and waits for unreachable nodes
    bool any_status = false;           // every answer is one, 503 included
    bool once = false;                 // not repeated once it may have taken effect
    const bool* began = nullptr;       // set: a part was delivered, so it cannot be repeated
    std::function<void()> on_retry{};  // called before the first pause; may be empty
  };

  Result<HttpReply> Call(HttpCall call, const Attempts& attempts);
  Result<JsonValue> CallForJson(HttpCall call, const Attempts& attempts);
  Result<std::string> CallForBody(HttpCall call);
  // Sends the call that `make` builds for the scope, and once more if that turns out to hold items.
  Result<HttpReply> CallForEntry(const std::function<HttpCall()>& make, const Attempts& attempts);
  // Posts a word, or in a collection of items the item of that id; `prepare` may add to the call.
  Result<HttpReply> PostEntry(const WordObject& word, const Attempts& attempts,
                              const std::function<void(HttpCall*)>& prepare = {});
  HttpCall MakeEntryCall(std::string_view method, std::string_view word) const;
  // For the response to a lookup of a word, or to an increment.
  Result<WordLookup> LookupOf(const Result<HttpReply>& reply);
  Result<bool> WasCreated(const Result<HttpReply>& reply, bool if_absent);
  // Records a successful response that cannot be understood as the problem.
  Status NotUnderstood(std::string detail);
  Status InvalidResponse(const Status& cause);
  bool TryNodes(HttpCall* call, const Attempts& attempts, HttpReply* reply);
  bool TryNode(HttpCall* call, const Attempts& attempts, HttpReply* reply);
  Status Reach(bool once);
  Status CheckLive(HttpClient* http, bool once);
  bool Pause(std::chrono::milliseconds time);  // false if interrupted
  Result<std::string> Document(std::string_view path) {
    return CallForBody(MakeCall("GET", path, {}));
  }
  Status Fail() const;
  bool AllRefused() const;
  void TraceFailure(std::string_view reason) const;  // of the current node
  void RecordFailure(const Status& status);
  void RecordAnswer(const HttpReply& reply);
  HttpCall MakeCall(
      std::string_view method, std::string_view path,
      std::initializer_list<std::pair<std::string_view, std::string_view>> query) const;
  // The same for a route of the scope, such as "words".
  HttpCall MakeScopedCall(
      std::string_view method, std::string_view route,
      std::initializer_list<std::pair<std::string_view, std::string_view>> query) const;
  static void AddParameter(HttpCall* call, std::string_view name, std::string_view value);
  // `body` outlives the call.
  static HttpCall WithJson(HttpCall call, std::string_view body);

  ClientOptions options_;
  size_t current_ = 0;                // index into options_.nodes
  std::unique_ptr<HttpClient> http_;  // to the current node; null: not chosen yet
  bool repeated_ = false;             // an earlier attempt of this call may have taken effect
  bool met_block_ = false;
  bool arrived_ = false;  // one that got no answer may have reached its node
  bool unsure_ = false;   // of a write: an attempt of this call may have taken effect
  Problem problem_;
  std::string exported_generation_;
};

}  // namespace trifecta::net
