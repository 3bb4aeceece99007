// What a simulated node does in the background: comparing itself with others, fetching the
// partitions that move to it, delivering hints, telling how much it holds.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "daemon/repair/anti_entropy.h"
#include "daemon/repair/hint_store.h"
#include "daemon/repair/partition_streams.h"
#include "daemon/replication/digest_table.h"
#include "daemon/replication/partition_loads.h"
#include "daemon/topology/cluster_view.h"
#include "storage/base/clock.h"
#include "storage/store.h"
#include "tests/sim/sim_network.h"
#include "tests/sim/sim_runner.h"

namespace trifecta::sim {

// Some dozen words are divided and merged again, and spread while others fail.
inline constexpr replication::ShapeOptions kSimShape = {.split_bytes_min = 60,
                                                        .split_bytes_max = 1u << 20,
                                                        .merge_size = 0.9,
                                                        .merge_gain = 0,
                                                        .copies_wanted = 16,
                                                        .partitions_min = 4,
                                                        .uneven = 0.2,
                                                        .quiet = 1'500};

class SimUpkeep {
 public:
  // All of it outlives the upkeep.
  struct Parts {
    SimNetwork* network = nullptr;
    NodeIndex node = 0;
    storage::Store* store = nullptr;
    const replication::DigestTable* digests = nullptr;
    replication::Promises* promises = nullptr;
    const replication::DeadRanges* dead = nullptr;
    replication::HintStore* hints = nullptr;
    Clock* clock = nullptr;
    std::function<replication::ViewPtr()> view;
    SimRunner* runner = nullptr;         // of exchanges and hints
    SimRunner* stream_runner = nullptr;  // of streams
    bool repairs = true;                 // false: no anti-entropy, and no hints
    // What Topology::SetLoads is to be told, every second.
    std::function<void(std::vector<replication::PartitionLoad> loads, uint64_t equal_at,
                       net::Epoch epoch)>
        tell_loads;
    replication::ShapeOptions shape;
    // This node has all of the partition.
    std::function<void(net::Epoch session, uint32_t partition)> streamed;
  };
  explicit SimUpkeep(Parts parts);

  // A later view is in force, or the first.
  void OnView();

 private:
  void Compare();
  void CompareAt(Millis due);
  void Stream();
  void ReplayLater();
  void TellLoadsLater();
  // The hints for these nodes, one node after the other, then for a while none.
  void Replay(std::vector<net::NodeNumber> nodes);
  Millis HintWindow() const;
  Millis now() const { return parts_.network->now(); }

  const Parts parts_;
  replication::AntiEntropy anti_entropy_;
  replication::PartitionStreams streams_;
  replication::PartitionLoads loads_;
  Millis compare_at_ = replication::kNever;
  Millis stream_at_ = replication::kNever;
};

}  // namespace trifecta::sim
