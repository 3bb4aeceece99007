// One client request against the replicas of its words. The API speaks to the coordinator alone:
// how many replicas there are, which of them answered and whose entry is newest is decided behind
// it. Any node coordinates any request.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/topology/cluster_view.h"
#include "net/client_link.h"
#include "net/request_trace.h"
#include "storage/base/status.h"
#include "storage/store.h"

namespace trifecta::daemon {

using replication::Consistency;

// How a request is carried out. The API makes them in one place (CallOptionsOf in
// daemon/api/parameters.h), so that a new field reaches every call.
struct CallOptions {
  Consistency consistency = Consistency::kQuorum;
  std::chrono::steady_clock::time_point deadline = std::chrono::steady_clock::time_point::max();
  // Gets where the time goes, and gives other nodes the request's id; may be null. It is not
  // touched once the call has returned, or what takes its answer is called.
  net::RequestTrace* trace = nullptr;
  // Who waits for it, since its request was read at `read_at`; null: nobody gives it up. Not
  // touched after that either.
  const net::ClientLink* client = nullptr;
  std::chrono::steady_clock::time_point read_at{};

  // For a part of the request, such as a batch of a load, which may take `time` and no longer than
  // the whole. Without the trace: that belongs to one thread, and a part may run in another.
  CallOptions ForPart(std::chrono::steady_clock::duration time) const {
    CallOptions part = *this;
    part.read_at = std::chrono::steady_clock::now();
    part.deadline = std::min(deadline, part.read_at + time);
    part.trace = nullptr;
    return part;
  }

  // Whether the request may still begin at `now`.
  Status CheckTime(
      std::chrono::steady_clock::time_point now = std::chrono::steady_clock::now()) const {
    if (now < deadline) return Status::Ok();
    return Status(StatusCode::kTimeout, "the request timed out in the queue; nothing was done")
        .WithNothingDone();
  }

  // Whether a write may begin, which has no version yet (net/client_link.h).
  Status CheckClient(
      std::chrono::steady_clock::time_point now = std::chrono::steady_clock::now()) const {
    if (client == nullptr || !client->HasGone(read_at, now)) return Status::Ok();
    return Status(StatusCode::kTimeout,
                  "the client closed the connection while the request was queued; nothing was done")
        .WithNothingDone();
  }
};

enum class WriteKind {
  kAdd,
  kDelete,
  kIncrement,          // adds to the weights of the words, and adds words that are absent
  kIncrementExisting,  // leaves those out
};
constexpr bool IsIncrement(WriteKind kind) {
  return kind == WriteKind::kIncrement || kind == WriteKind::kIncrementExisting;
}

// The words of a write, not owned. `weights` is empty where none is given one, else has one for
// each word, kNoWeight for those without; increments add them, 1 for kNoWeight. Deletes have none.
struct WordList {
  std::span<const std::string_view> words;
  std::span<const uint64_t> weights = {};
};

// What a write has met at a word, and made of it.
struct Written {
  bool existed = false;  // a live word was there
  uint64_t weight = 0;   // after an increment; else 0
};

// A search's answer. `missing`: where the words begin that could not be read: those of partitions,
// or of shards (k_factor in net/ring/ring.h) where this node owns every word alone. It stays
// empty unless the search was asked to go on without them.
struct SearchAnswer {
  storage::Page page;
  std::vector<std::string> missing;
};

// Takes what a search has found.
using OnFound = std::function<void(const Status& status, const storage::Page& page,
                                   const std::vector<std::string>& missing)>;

// Takes what has become of the write of one word. Must not throw.
using OnWritten =
    std::function<void(std::string_view word, const Status& status, const Written& done)>;

// Any thread may call any method.
class Coordinator {
 public:
  virtual ~Coordinator() = default;

  // Writes the words, at most kWriteEntriesMax, valid ones, under one new version, and fills
  // `done`, one for each word. A word given twice was there the second time, if the first time made
  // it. Ok means durable on as many replicas as the consistency asks; increments work by quorum,
  // whatever that is. kDiskFull, kDataDamaged: nothing was stored. kUnavailable, kTimeout,
  // kIoError: a part may be stored, and may show itself later; never repeat an increment after
  // these, unless Status::nothing_done() says that there is none.
  virtual Status Write(WriteKind kind, const WordList& list, const CallOptions& options,
                       std::vector<Written>* done) = 0;

  // As Write, for one word, which is copied; `weight` as in a list. May return before it is done:
  // then one of the threads that call this calls `done`, so that writes which arrive together need
  // no thread each. Throws only before it has kept `done`.
  // False, where the calling thread may not wait: nothing was done, since no other thread is there
  // to carry it out.
  virtual bool WriteOne(WriteKind kind, std::string_view word, uint64_t weight,
                        const CallOptions& options, bool may_wait, OnWritten done) {
    if (!may_wait) return false;
    const OnWritten kept = std::move(done);
    std::vector<Written> all;
    const Status status = Write(kind, {{&word, 1}, {&weight, 1}}, options, &all);
    kept(word, status, status.ok() ? all.front() : Written());
    return true;
  }

  // What is stored of the word.
  virtual Result<Lookup> Find(std::string_view word, const CallOptions& options) = 0;

  // Live words in order. With `partial`, what cannot be read is left out and named.
  // A thread may reuse `answer`: its buffers stay.
  virtual Status Search(const storage::SearchOptions& search, bool partial,
                        const CallOptions& options, SearchAnswer* answer) = 0;

  // Whether a search waits for other nodes: then SearchOn is for it, which keeps no thread waiting.
  virtual bool AsksOthers() const { return false; }
  // As Search, whose strings are copied. `found` is called once, by any thread, perhaps before this
  // returns; it must not block or throw.
  virtual void SearchOn(const storage::SearchOptions& search, bool partial,
                        const CallOptions& options, const OnFound& found) {
    SearchAnswer answer;
    const Status status = Search(search, partial, options, &answer);
    found(status, answer.page, answer.missing);
  }

  // Live words that begin with `prefix`, exactly.
  virtual Result<uint64_t> Count(std::string_view prefix, const CallOptions& options) = 0;

  // The roots of the shards with live words that a node of the cluster holds, in order.
  virtual Result<std::vector<std::string>> ShardRootsOf(net::NodeNumber node,
                                                        const CallOptions& options) = 0;

  // What the local store counts.
  virtual storage::StoreStats LocalStats() = 0;
};

}  // namespace trifecta::daemon
