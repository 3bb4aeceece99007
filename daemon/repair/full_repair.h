// A repair that somebody asked for: this node against every peer that owns partitions together with
// it, everything that differs at once, without a budget. When each member has run one, every two
// owners of a partition have been compared, and all are equal but for writes under way.
//
// Pure; one caller at a time.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "daemon/repair/exchange.h"

namespace trifecta::replication {

class FullRepair {
 public:
  // Repairs the words that begin with `prefix`. Peers that are not live are not compared, and count
  // as failed.
  FullRepair(const ClusterView& view, ExchangeParts parts, std::string prefix);

  // The exchange to run next, when none is under way; null when it is done.
  std::shared_ptr<Exchange> Next();
  // The exchange that Next gave is over. One that failed is run once more, after the others.
  void OnEnded(const Exchange& exchange);

  bool done() const { return left_.empty() && running_ == nullptr; }
  size_t peers() const { return peers_; }
  size_t peers_done() const { return peers_done_; }
  // The entries pulled and pushed in all exchanges; `whole` when every peer was compared wholly.
  const ExchangeResult& result() const { return result_; }
  // The peers that are down, or whose latest exchange has failed.
  const std::map<NodeNumber, Status>& failures() const { return failures_; }

 private:
  struct Turn {
    NodeNumber peer = net::kNoNodeNumber;
    bool again = false;
  };

  const ExchangeParts parts_;
  const std::string prefix_;
  size_t peers_ = 0;
  size_t peers_done_ = 0;
  std::vector<Turn> left_;  // the next at the end
  Turn turn_;               // of running_
  std::shared_ptr<Exchange> running_;
  ExchangeResult result_;
  std::map<NodeNumber, Status> failures_;
};

}  // namespace trifecta::replication
