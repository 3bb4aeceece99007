// Which peer this node compares itself with, and when: always on, one exchange a second
// (daemon/repair/exchange.h), so that replicas become equal whatever was lost on the way to
// them.
//
// Each live peer that owns a partition together with this node has its turn once in a round, in
// random order; so none waits for longer than a round, and as all nodes do so, two compare twice in
// it. A peer with which something differs has every second turn besides, so that repairing it does
// not take rounds.
//
// Pure; one caller at a time.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "daemon/repair/exchange.h"
#include "storage/base/random.h"

namespace trifecta::replication {

// From the start of an exchange to the next one's, at least.
inline constexpr Millis kExchangePeriod = 1'000;

struct AntiEntropyStats {
  uint64_t exchanges = 0;  // that have ended
  uint64_t failures = 0;   // of them: the peer did not answer, or was not ready
  uint64_t pulled = 0;     // entries written here
  uint64_t pushed = 0;     // entries stored by peers
};

class AntiEntropy {
 public:
  // `parts` outlive it; their digest table need not be ready yet.
  AntiEntropy(ExchangeParts parts, uint64_t seed) : parts_(parts), random_(seed) {}

  // The exchange to run now; null when it is not time for one, one is under way, there is no peer,
  // or the digest table is not ready. `unix_milliseconds`: the wall clock.
  std::shared_ptr<Exchange> Next(const ViewPtr& view, uint64_t unix_milliseconds, Millis now);
  // The exchange that Next gave is over.
  void OnEnded(const Exchange& exchange);
  // When to call Next.
  Millis next_due() const { return running_ == nullptr ? due_ : kNever; }

  // What this node or another owner of one of its partitions had when the wall clock here said
  // this, both have; nothing where that is not known of one of them, alive or not.
  std::optional<uint64_t> EqualAt(const ClusterView& view, uint64_t unix_milliseconds) const;

  AntiEntropyStats stats() const { return stats_; }

 private:
  struct Peer {
    std::shared_ptr<Divergence> divergence = std::make_shared<Divergence>();
    std::optional<uint64_t> equal_at;  // Divergence::EqualAt after the last exchange
    Millis asked_at = 0;
    bool differs = false;  // it is to be asked again soon
  };

  NodeNumber ChoosePeer(const std::vector<NodeNumber>& live);
  NodeNumber DifferingPeer(const std::vector<NodeNumber>& live) const;

  const ExchangeParts parts_;
  Random random_;
  Millis due_ = 0;
  std::shared_ptr<Exchange> running_;
  std::map<NodeNumber, Peer> peers_;
  std::vector<NodeNumber> round_;  // whose turn is still to come, the next at the end
  bool out_of_turn_ = false;       // the last exchange was
  AntiEntropyStats stats_;
};

}  // namespace trifecta::replication
