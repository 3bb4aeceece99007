// Which of a partition's owners have stored a write, and whether they are enough: W of the owners,
// and while the partition moves, also W of its targets. Pure counting.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "daemon/topology/cluster_view.h"
#include "net/ring/ring.h"

namespace trifecta::replication {

class WriteQuorum {
 public:
  enum class State : uint8_t {
    kWaiting,  // asked, or to be asked
    kStored,
    kFailed,  // will not say that it has it: dead, refused, no answer
  };
  struct Owner {
    NodeNumber node = net::kNoNodeNumber;
    State state = State::kWaiting;
    bool in_list[2] = {false, false};  // of OwnerSets::write, of OwnerSets::also_write
  };

  WriteQuorum() = default;
  // Owners that are not live have failed.
  WriteQuorum(const ClusterView& view, const net::Partition& partition, Consistency consistency);

  std::span<const Owner> owners() const { return owners_; }
  // Does nothing for a node that is not an owner, or that has stored it.
  void Set(NodeNumber node, State state);

  // Enough have it.
  bool reached() const;
  // Enough may still have it.
  bool reachable() const;
  // `node` has not answered yet, and with it enough would have it.
  bool LacksOnly(NodeNumber node) const;

  // For the owner list furthest from its quorum: how many stored it, how many still may, how many
  // owners there are, and how many are required.
  struct Tally {
    size_t stored = 0, waiting = 0, copies = 0, needed = 0;
  };
  Tally tally() const;

 private:
  size_t Count(size_t list, State state) const;

  std::vector<Owner> owners_;
  size_t needed_[2] = {0, 0};
};

}  // namespace trifecta::replication
