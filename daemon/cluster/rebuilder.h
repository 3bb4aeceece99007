// Restores the ranges that this node has lost to corruption or a rollback. Discards what is
// unreadable, runs the sessions that daemon/repair/rebuild.h chooses, and then serves the ranges
// again.
#pragma once

#include <atomic>
#include <string>
#include <vector>

#include "daemon/cluster/digest_builder.h"
#include "daemon/cluster/maintenance_parts.h"
#include "daemon/repair/rebuild.h"
#include "daemon/replication/lost_words.h"

namespace trifecta::daemon {

// One thread calls Step; any thread may call OnLoss.
class Rebuilder {
 public:
  // The pointers outlive the rebuilder. `lacks_words` is set if all replicas of a partition had
  // lost data at once. `interval` is the gossip interval.
  Rebuilder(const MaintenanceParts& parts, DigestBuilder* digests, replication::LostWords* lost,
            std::atomic<bool>* lacks_words, net::Millis interval);

  // The store has recorded further lost ranges, so what was fetched so far does not count.
  void OnLoss();
  // Rebuilds as far as possible, and returns when to continue.
  net::Millis Step();

 private:
  // These two return false if they must be retried.
  bool DiscardCorrupt(const storage::StoreStats& stats);
  bool HandOverForeign();
  void Fetch(const std::vector<WordRange>& lost);
  void Finish(const std::vector<WordRange>& lost);
  // Logs a warning unless it equals the previous one.
  void WarnOnce(std::string why);

  const MaintenanceParts parts_;
  DigestBuilder* const digests_;
  replication::LostWords* const lost_;
  std::atomic<bool>* const lacks_words_;
  const net::Millis interval_;
  replication::Rebuild rebuild_;
  std::atomic<bool> restart_ = false;
  net::Millis fetch_at_ = 0;  // if not 0: all words are lost
  std::string last_warning_;
};

}  // namespace trifecta::daemon
