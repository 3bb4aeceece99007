// What coordinators ask of replicas, and what those answer; the bytes are described in
// docs/internals/wire-protocol.md, "Replicas". One request and one reply is one item of the
// transport (net/peer/peer_transport.h), kind kReplica.
//
// Every request about words carries a fence for each partition it concerns: the epoch at which the
// partition last changed, as the coordinator's ring document has it. A replica serves it only if
// its own document says the same (net/ring/preference.h, CompareFence).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/replication/ballot.h"
#include "daemon/replication/clock_report.h"
#include "daemon/replication/mirror_stats.h"
#include "net/limits.h"
#include "net/node.h"
#include "net/ring/ring.h"
#include "storage/base/entry.h"
#include "storage/base/status.h"
#include "storage/store.h"

namespace trifecta::replication {

// Longer ones are refused: an item of the transport holds no more. Who sends entries or a page
// stops before it (10,000 entries of the longest words are more).
inline constexpr size_t kRequestBytesMax = net::kPeerItemBytesMax;
inline constexpr size_t kReplyBytesMax = net::kPeerAnswerItemBytesMax;
// Roots of one ShardsReply; some 100 KB.
inline constexpr size_t kShardsReplyMax = 16'384;
// A sentence of a reply; what is longer is cut.
inline constexpr size_t kReplyTextBytesMax = 512;

// DO NOT CHANGE the numbers: they are in messages. Only add. The gaps are requests of releases
// before 0.4.0.
enum class RequestKind : uint8_t {
  kWrite = 1,         // store entries
  kScan = 3,          // entries in order, tombstones too
  kDigest = 4,        // digests by partition, and their live words below a prefix
  kRanges = 6,        // digests of parts of a partition (daemon/replication/range_messages.h)
  kShards = 7,        // how the words begin that a node holds
  kStatus = 8,        // what cluster-status shows of a node
  kStates = 9,        // the entries of many words
  kSearch = 14,       // the best entries of some partitions
  kBallot = 16,       // promise a ballot
  kUpdate = 17,       // for a leader, not a replica: apply updates
  kRound = 18,        // what has changed (round_messages.h)
  kFreshSearch = 19,  // a kSearch for which the receiver catches up first
  kRevoke = 20,       // grant a node no more read leases for a while
};
inline constexpr RequestKind kLastRequestKind = RequestKind::kRevoke;

struct PartitionFence {
  uint32_t partition = 0;
  net::Epoch changed = 0;

  auto operator<=>(const PartitionFence&) const = default;
};

struct WriteRequest {
  std::vector<PartitionFence> fences;  // of all partitions that the entries are in
  // Not zero: a stream of the ring operation that began with this epoch; refused when that is not
  // the operation under way.
  net::Epoch session = 0;
  std::vector<Entry> entries;  // words not owned
  // The entries are not meant to lift blocks: see EntryOutcome::met_block.
  bool spares_blocks = false;
  Ballot ballot{};  // if the entries are results of updates
};

// A request with the fences that the entries have in `ring`.
WriteRequest FencedWrite(const net::Ring& ring, std::vector<Entry> entries);

// What a replica did with an entry.
struct EntryOutcome {
  bool existed = false;  // a live word was there
  bool applied = false;  // the entry added something to what was there
  Version newest;        // of the presence that the replica holds now
  Version before;        // of that before the entry, live or not; zero: there was none
  // The entry sets a weight, and the replica holds that in a newer version.
  bool outweighed = false;
  UpdateStamp before_stamp{};  // orders presences with the same version `before`
  // The request spares blocks, and the word was blocked. The entry may not have been stored then.
  bool met_block = false;
};
// A node that may search without a round, by a read lease of the replica that names it.
struct LeaseHolder {
  static constexpr net::NodeNumber kAny = net::kNoNodeNumber;

  net::NodeNumber node = kAny;
  net::Millis left = 0;

  bool operator==(const LeaseHolder&) const = default;
};
struct WriteReply {
  std::vector<EntryOutcome> outcomes;  // one for each entry, in order
  std::vector<LeaseHolder> holders{};
};

struct StatesRequest {
  std::vector<PartitionFence> fences;  // of all partitions that the words are in
  std::vector<std::string_view> words;
  Ballot ballot{};  // if a leader reads them for updates
};
// A reply ends early, after the state with which its values exceed this many bytes.
inline constexpr size_t kStatesValueBytesMax = size_t{2} << 20;
// One for each word, in order, up to that limit.
struct StatesReply {
  std::vector<Lookup> states;
  std::vector<LeaseHolder> holders{};  // only under a ballot
};

// The entries that begin with the prefix, from the first to the last of the partitions that are
// named; best first, all that match.
struct ScanRequest {
  std::vector<PartitionFence> fences;  // of those that this replica is to answer for
  // In byte order, the limit counts tombstones too.
  storage::SearchPlan plan{};
  uint64_t budget = 0;  // see peer_budget.h
};
// The entries, and whether they end what there is; if not, the last of them is as far as was
// scanned.
struct ScanReply {
  storage::Page page;
  bool end = false;
  bool busy = false;  // requests wait for processors there: what is not urgent should ask less
  uint64_t spent = 0;
};

// One searcher's part of a SetSearch.
struct SearchRequest {
  std::vector<PartitionFence> fences{};
  storage::SearchPlan plan{};  // ranked
  bool merged = false;         // other nodes search other partitions
  storage::Cursor bound{};     // if merged and not empty: later entries are not wanted
  uint64_t budget = 0;         // see peer_budget.h
};
struct SearchReply {
  storage::Page page{};
  std::vector<storage::SortKey> ranks{};  // if merged: one per entry, without its key
  storage::Cursor
      bound{};  // if not empty, the search stopped here; unless merged, only a cut page has one
  uint64_t spent = 0;
};

// The sum of a set of entries, by which replicas compare what they hold: equal sets have equal
// digests, and different ones have not but by a chance of 2^-64 or so.
struct Digest {
  uint64_t entries = 0;  // tombstones too
  uint64_t live = 0;
  uint64_t sum = 0;  // of EntryHash, modulo 2^64

  bool operator==(const Digest&) const = default;
};

// Asks a replica for a promise or, with ballot 0, only for its latest one. The reply is a Ballot.
struct BallotRequest {
  std::vector<PartitionFence> fences;  // all partitions of one QuorumSet
  Ballot ballot{};
  uint64_t seen = 0;  // see Promises::Promise
};

struct DigestRequest {
  std::vector<PartitionFence> fences;
  std::string_view prefix;
  bool default_only = false;  // the empty prefix means the default collection alone
};
// One for each fence, in order: of all that the partition holds, but that `live` counts only words
// that begin with the prefix.
struct DigestReply {
  std::vector<Digest> digests;
};

// The shards of a node, each by its root: the first k_factor characters of the live words that it
// holds, each once, in order; "" where some words are shorter. At most kShardsReplyMax. They name
// what a node holds, for people; what it owns is decided by partitions.
struct ShardsReply {
  std::vector<std::string> roots;
};

// A StatusReply omits the patterns and the sealed collections after so many.
inline constexpr size_t kReportedPatternsMax = 256;

// What a node knows of itself.
struct StatusReply {
  uint64_t words = 0;
  uint64_t bytes = 0;
  uint64_t partitions = 0;  // with live words
  uint64_t hints = 0;
  uint64_t ring_epoch = 0;
  uint64_t uptime_seconds = 0;
  uint64_t streams_left = 0;  // partitions it has still to fetch
  uint64_t requests_per_second = 0;
  bool reads = true;
  bool writes = true;
  std::string message;                         // "up", or what is wrong
  std::string version;                         // of the program
  std::optional<MirrorStats> mirrors{};        // of a search node
  std::vector<std::string> mirror_patterns{};  // sent only with `mirrors`
  std::optional<ClockReport> clocks{};         // without `machine_ahead`
  uint64_t index_lag_ms = 0;                   // see storage::IndexStats; sent only with `clocks`
  std::vector<std::string> sealed{};           // collections, if it holds the catalog
  bool catching_up = false;                    // see WarmUp::IsCatchingUp
};

// Added to the kind of a request that is to be answered with what is there, although words were
// lost: from an owner that has lost some itself, and asks every other one
// (daemon/repair/rebuild.h). With kDigest, kRanges and kScan.
inline constexpr uint8_t kThoughLost = 0x80;

// Requests. A decoder gives kDataDamaged for bytes that are not such a request and kInvalidArgument
// for a version or kind that this program does not know. Views point into the bytes. The decoders
// of whole requests do not take kThoughLost, KindOf passes over it.
Result<RequestKind> KindOf(std::string_view request);
std::string Encode(const WriteRequest& request);
std::string Encode(const StatesRequest& request);
std::string Encode(const ScanRequest& request);
std::string Encode(const SearchRequest& request);
std::string Encode(const BallotRequest& request);
std::string Encode(const DigestRequest& request);
std::string EncodeShardsRequest();
// With `resumes_expiry`, the node first ends its suspension of expiry.
std::string EncodeStatusRequest(bool resumes_expiry = false);
Status Decode(std::string_view bytes, WriteRequest* request);
Status Decode(std::string_view bytes, StatesRequest* request);
Status Decode(std::string_view bytes, ScanRequest* request);
Status Decode(std::string_view bytes, SearchRequest* request);
Status Decode(std::string_view bytes, BallotRequest* request);
Status Decode(std::string_view bytes, DigestRequest* request);

// Why a replica did not do what it was asked.
enum class Refusal : uint8_t {
  kNone = 0,
  kStale = 1,     // the coordinator's ring document is older than `epoch`: fetch it
  kBehind = 2,    // this replica's is older than the request's, and it could not fetch it in time
  kNotOwner = 3,  // equal fences, but not an owner: a defect of the coordinator
  kDiskFull = 4,  // nothing was stored
  kDamaged = 5,   // this part of the replica's data cannot be read
  kUnavailable = 6,  // starting, stopping or too busy; of a write also: its word is lost here
  kClosed = 7,       // the stream's session is not the one under way
  kFailed = 8,       // anything else
  kNotAdding = 9,    // the ballot is outdated
  kLost = 10,        // of a read: words are lost here that the answer may lack
  kOverBudget = 11,  // of a search that was given a budget
};

// The text of a kUnavailable refusal by a replica that stopped a read at its deadline. DO NOT
// CHANGE: coordinators compare it.
inline constexpr std::string_view kReadTimedOut = "the read did not finish before its deadline";

// Every reply begins with one of these.
struct ReplyHead {
  Refusal refusal = Refusal::kNone;
  net::Epoch epoch = 0;   // of the replica's ring document
  std::string text;       // a sentence; empty when there is no refusal
  uint64_t promised = 0;  // Promises::highest() after a write, ballot, digest or scan
};

std::string EncodeRefusal(const ReplyHead& head);
// Whether the head of any reply has this refusal. False for bytes that are not a reply.
bool HasRefusal(std::string_view reply, Refusal refusal);
std::string Encode(const ReplyHead& head, const WriteReply& reply);
std::string Encode(const ReplyHead& head, const StatesReply& reply);
std::string Encode(const ReplyHead& head, const ScanReply& reply);
std::string Encode(const ReplyHead& head, const SearchReply& reply);
std::string Encode(const ReplyHead& head, const Ballot& reply);
std::string Encode(const ReplyHead& head, const DigestReply& reply);
std::string Encode(const ReplyHead& head, const ShardsReply& reply);
std::string Encode(const ReplyHead& head, const StatusReply& reply);
// Fills `reply` only when head->refusal is kNone. kDataDamaged for bytes that are not such a reply.
Status Decode(std::string_view bytes, ReplyHead* head, WriteReply* reply);
Status Decode(std::string_view bytes, ReplyHead* head, StatesReply* reply);
Status Decode(std::string_view bytes, ReplyHead* head, ScanReply* reply);
Status Decode(std::string_view bytes, ReplyHead* head, SearchReply* reply);
Status Decode(std::string_view bytes, ReplyHead* head, Ballot* reply);
Status Decode(std::string_view bytes, ReplyHead* head, DigestReply* reply);
Status Decode(std::string_view bytes, ReplyHead* head, ShardsReply* reply);
Status Decode(std::string_view bytes, ReplyHead* head, StatusReply* reply);

}  // namespace trifecta::replication
