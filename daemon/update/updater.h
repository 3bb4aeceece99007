// The entry point of updates. It sends each to the leader of its key's replica set, and has another
// node take over if that one refuses connections or falls silent.
// See docs/internals/updates.md.
#pragma once

#include <atomic>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/update/leader_links.h"
#include "daemon/update/update_queue.h"

namespace trifecta::replication {

// Thread-safe. All methods block, and deadlines are absolute.
class Updater {
 public:
  explicit Updater(UpdateRuntime runtime) : runtime_(std::move(runtime)) {}

  // Applies any number of updates, those of one key in order. Returns one result for each; if the
  // request stops, only up to the first rejected one. After an error without nothing_done(), any of
  // them may have been applied, or may be later, but not after an update that begins once this call
  // has returned. Updates whose clients go meanwhile get an abandoned result.
  Result<std::vector<MutationResult>> Apply(const UpdateRequest& request, Millis deadline);

  // The final state of a key whose lookup was not LookupOperation::settled().
  Result<Lookup> Settle(std::string_view key, Millis deadline);

  // Replies to an UpdateRequest of another node.
  std::string Serve(std::string_view bytes, Millis deadline);

  // Before a shutdown: has other nodes take over, between two rounds.
  void Resign() { resigned_ = true; }

 private:
  // Only hints: safety rests on ballots.
  struct alignas(4) Target {
    NodeNumber leader = net::kNoNodeNumber;
    NodeNumber suspect = net::kNoNodeNumber;  // from which `leader` should take over
  };
  struct Route {
    Route(const UpdateRuntime* runtime, const QuorumSet& of) : set(of), queue(runtime, of) {}

    const QuorumSet set;
    UpdateQueue queue;
    std::atomic<Target> target;
  };
  // What the attempts of one Apply pass on.
  struct Attempts;

  Route& RouteOf(const ClusterView& view, std::string_view key);
  // A search node never leads. Where another node would take over, it asks a replica to.
  Target Delegate(const ClusterView& view, const QuorumSet& set, Target target) const;
  // One attempt, with updates of one replica set.
  UpdateReply Send(const ClusterView& view, UpdateRequest& request, Attempts* attempts);
  UpdateReply Forward(NodeNumber leader, UpdateRequest& request, Attempts* attempts);
  Status PauseUntil(Millis time) const;

  const UpdateRuntime runtime_;
  std::atomic<bool> resigned_ = false;
  std::atomic<uint64_t> known_ballot_ = 0;  // about the highest in any reply; only a hint
  LeaderLinks links_;
  Mutex mutex_;
  std::map<QuorumSet, Route> routes_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::replication
