// The arguments and results of a coordinator's requests.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "daemon/replication/mutation.h"
#include "daemon/topology/cluster_view.h"
#include "net/client_link.h"
#include "net/request_trace.h"
#include "storage/base/status.h"
#include "storage/collect/pinned_page.h"
#include "storage/store.h"

namespace trifecta::daemon {

using replication::Consistency;
using replication::Mutation;
using replication::MutationBatch;
using replication::MutationKind;
using replication::MutationResult;
using replication::Mutations;

class ChangeObserver;

// Which entries a listing stores on a write quorum before it is relied on. A failed attempt may
// have left them on one replica, and its repeat would skip them.
enum class Repairs : uint8_t { kNone, kDeletions, kAll };

// How a request is carried out. The API makes them in one place (CallOptionsOf in
// daemon/api/parameters.h), so that a new field reaches every call.
struct CallOptions {
  Consistency consistency = Consistency::kQuorum;
  std::chrono::steady_clock::time_point deadline = std::chrono::steady_clock::time_point::max();
  // Gets where the time goes, and gives other nodes the request's id; may be null. It is not
  // touched once the call has returned, or what takes its answer is called.
  net::RequestTrace* trace = nullptr;
  // Who waits for it; null: nobody gives it up. Not touched after that either.
  net::ClientLink* client = nullptr;
  std::chrono::steady_clock::time_point read_at{};  // of the request
  bool returns_bodies = false;                      // the results of updates have their values
  bool partial = false;             // a search skips what cannot be read instead of failing
  bool stops_at_rejection = false;  // a batch and its results end with a rejected mutation
  // Only a client's own search or lookup sets these two, so that no write is derived from a mirror,
  // or relies on a read lease.
  bool may_use_mirror = false;
  bool is_bounded = false;             // it may be as stale as max_staleness allows
  replication::Millis learned_at = 0;  // but must be fresher than this; see Scope::ForRead
  bool is_search = false;              // set by Collections::Search
  // That of an earlier search of the same request, whose catch-up round then serves this one too.
  uint64_t fresh_since = 0;
  // Is told of changes to the catalog; may be null. Like `client`, it is not touched afterwards.
  const ChangeObserver* observer = nullptr;
  Repairs repairs = Repairs::kNone;  // for Coordinator::SearchAndWait

  // For a part of the request, such as a batch of a load, which may take `time` and no longer than
  // the whole. Without the trace: that belongs to one thread, and a part may run in another.
  CallOptions ForPart(std::chrono::steady_clock::duration time) const {
    CallOptions part = *this;
    part.deadline = std::min(deadline, std::chrono::steady_clock::now() + time);
    part.trace = nullptr;
    return part;
  }

  // For the listing of what a request deletes.
  CallOptions ForDeletion() const {
    CallOptions listing = *this;
    listing.repairs = Repairs::kDeletions;
    return listing;
  }

  // Whether the request may still begin at `now`.
  Status CheckTime(
      std::chrono::steady_clock::time_point now = std::chrono::steady_clock::now()) const {
    if (now < deadline) return Status::Ok();
    return Status(StatusCode::kTimeout, "the request timed out in the queue; nothing was done")
        .WithNothingDone();
  }

  // Whether a write may begin: it has time left, and its client still waits (net/client_link.h).
  Status CheckWanted(
      std::chrono::steady_clock::time_point now = std::chrono::steady_clock::now()) const {
    TRIFECTA_RETURN_IF_ERROR(CheckTime(now));
    return CheckClient();
  }
  Status CheckClient() const {
    if (client == nullptr || !client->HasGone()) return Status::Ok();
    return Status(StatusCode::kTimeout,
                  "the client closed the connection while the request was queued; nothing was done")
        .WithNothingDone();
  }

  // The deadline on the clock of operations. A request without one gets the default timeout.
  replication::Millis DeadlineMillis() const {
    const bool has_none = deadline == std::chrono::steady_clock::time_point::max();
    const auto end =
        has_none ? std::chrono::steady_clock::now() + std::chrono::seconds(10) : deadline;
    return std::chrono::duration_cast<std::chrono::milliseconds>(end.time_since_epoch()).count();
  }
};

// Adds its lifetime to the store time in a request's trace.
class StoreTimer {
 public:
  explicit StoreTimer(const CallOptions& options) : trace_(options.trace) {}
  ~StoreTimer() {
    if (trace_ != nullptr) trace_->store += std::chrono::steady_clock::now() - began_;
  }
  StoreTimer(const StoreTimer&) = delete;
  StoreTimer& operator=(const StoreTimer&) = delete;

  std::chrono::steady_clock::time_point began() const { return began_; }

 private:
  net::RequestTrace* const trace_;
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
};

// Receives the outcome of a write and, if that is ok, one result per mutation. Must not block or
// throw.
using OnWritten =
    std::function<void(const Status& status, std::span<const MutationResult> written)>;

struct SearchResult {
  storage::Page page;        // keys and weights; versions and values may be absent
  storage::SearchPlan plan;  // that found them: the requested one, relaxed or corrected
  // The lower bounds of what a partial search skipped: partitions or, on a single node, key
  // prefixes. They have no lead.
  std::vector<std::string> missing;
  std::optional<storage::Pinning> pinning{};  // if the plan has pins
  uint64_t fresh_since = 0;                   // the Moment as of which the page had to be fresh
  storage::Page divergent{};  // with CallOptions::repairs: what a replica lacks of the range read

  // How many pinned items lead the page.
  size_t pinned() const { return pinning ? pinning->places.size() : 0; }
  // See MatchCounts::Limit. It copies the counts, which a cached page may share.
  void LimitCounts(storage::MatchCounts::Exact most) {
    if (page.counts() == nullptr || most == storage::MatchCounts::kAll) return;
    const auto counts = std::make_shared<storage::MatchCounts>(*page.counts());
    counts->Limit(most);
    page.set_counts(counts);
  }
};

// Receives the outcome of a search. Must not block or throw.
using OnFound = std::function<void(const Status& status, SearchResult&& result)>;

}  // namespace trifecta::daemon
