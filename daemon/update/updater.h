// The entry point of updates. It sends each to the leader of its key's replica set, and makes this
// node the leader if there is none, or if that one refuses connections or falls silent.
// See docs/internals/updates.md.
#pragma once

#include <atomic>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/update/update_queue.h"

namespace trifecta::replication {

// Thread-safe. All methods block, and deadlines are absolute.
class Updater {
 public:
  explicit Updater(UpdateRuntime runtime) : runtime_(std::move(runtime)) {}

  // Applies any number of updates, those of one key in order. Returns one result for each; if the
  // request stops, only up to the first rejected one. After an error without nothing_done(), any of
  // them may have been applied, or may be later.
  Result<std::vector<MutationResult>> Apply(const UpdateRequest& request, Millis deadline);

  // The final state of a key whose lookup was not LookupOperation::settled().
  Result<Lookup> Settle(std::string_view key, Millis deadline);

  // Replies to an UpdateRequest of another node.
  std::string Serve(std::string_view bytes, Millis deadline);

  // Before a shutdown: has other nodes take over, between two rounds.
  void Resign() { resigned_ = true; }

 private:
  struct Route {
    Route(const UpdateRuntime* runtime, const QuorumSet& set) : queue(runtime, set) {}

    UpdateQueue queue;
    // Only hints: safety rests on ballots.
    std::atomic<NodeNumber> leader = net::kNoNodeNumber, suspect = net::kNoNodeNumber;
  };

  Route& RouteOf(const ClusterView& view, std::string_view key);
  // One attempt, with updates of one replica set. Raises the request's `ballot_min` if the attempt
  // may still be on its way.
  UpdateReply Send(const ClusterView& view, UpdateRequest& request, Millis deadline);

  const UpdateRuntime runtime_;
  std::atomic<bool> resigned_ = false;
  std::atomic<uint64_t> known_ballot_ = 0;  // about the highest in any reply; only a hint
  Mutex mutex_;
  std::map<QuorumSet, Route> routes_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::replication
