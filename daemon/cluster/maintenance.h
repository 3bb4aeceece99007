// What a node does in the background so that replicas become and stay equal: fills its digest
// table, fetches partitions that move to it, hands on hints, compares itself with its peers, drops
// what it does not own any more, fetches from the other owners what it lost with a damaged file,
// and tells how much it holds. Each kind of work has a thread of its own, which mostly sleeps; what
// to do and when is decided by pure parts (daemon/repair).
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "daemon/cluster/protocol_thread.h"
#include "daemon/coordinator/operation_runner.h"
#include "daemon/coordinator/ring_gate.h"
#include "daemon/repair/anti_entropy.h"
#include "daemon/repair/hint_store.h"
#include "daemon/repair/partition_streams.h"
#include "daemon/repair/rebuild.h"
#include "daemon/repair/throttle.h"
#include "daemon/replication/digest_table.h"
#include "daemon/replication/lost_words.h"
#include "daemon/replication/partition_loads.h"
#include "storage/base/logger.h"
#include "storage/base/mutex.h"
#include "storage/store.h"

namespace trifecta::daemon {

// All of it outlives the maintenance.
struct MaintenanceParts {
  storage::Store* store = nullptr;
  replication::DigestTable* digests = nullptr;
  replication::HintStore* hints = nullptr;
  replication::LostWords* lost = nullptr;
  OperationRunner* runner = nullptr;
  RingGate* gate = nullptr;
  ProtocolThread* protocol = nullptr;  // is told which partitions are fetched
  Logger* logger = NullLogger();
  replication::Millis hint_window = 0;  // older hints are not handed on
  replication::Millis interval = 0;     // of gossip
  // Is set where all owners of some words had lost some at the same time: what none had is gone.
  std::atomic<bool>* lacks_words = nullptr;
  uint64_t seed = 0;
  replication::ShapeOptions shape;
};

// Any thread may call any method.
class Maintenance {
 public:
  explicit Maintenance(const MaintenanceParts& parts);
  // Stop().
  ~Maintenance();
  Maintenance(const Maintenance&) = delete;
  Maintenance& operator=(const Maintenance&) = delete;

  // Begins; there is a view in force.
  void Start();
  bool started() const { return !threads_.empty(); }
  // A later view is in force.
  void OnView(const replication::ViewPtr& view);
  // What the store has of partitions that by this ring are not this node's can go: no request runs
  // that goes by an older one. It does go once no words are missing here.
  void Purge(net::RingPtr ring);
  // More words are lost than before: what was fetched to replace others does not count for them.
  void FetchAnew() { fetch_anew_ = true; }

  size_t streams_left() const;
  replication::AntiEntropyStats anti_entropy() const;

  // Ends what is under way; the runner has been stopped, or is about to be.
  void Stop();

 private:
  void Fill();
  void RunStreams();
  void RunExchanges();
  void RunHints();
  void ReplayHints(net::NodeNumber node);
  replication::Millis HintWindow() const;
  void RunPurges();
  void PurgeNow(const net::RingPtr& ring);
  void PurgeForgotten();
  void CountAgain(const WordRange& range);
  void TellLoads();
  void RunRebuild();
  void LookForDamage();
  // Gives up what cannot be read. False when that has to be tried again.
  bool GiveUpDamage(const storage::StoreStats& stats);
  void FetchLost(const std::vector<WordRange>& lost);
  void EndRebuild(const std::vector<WordRange>& lost);
  // Gives their owners what the store has of partitions that this node does not hold. False when
  // that has to be tried again.
  bool GiveForeign();
  // Logs why a rebuild waits, unless that is what it logged last.
  void TellOnce(std::string why);
  // Waits for a change or until `due`, at most a second. False when it is time to stop.
  bool Sleep(replication::Millis due) TRIFECTA_REQUIRES(mutex_);

  const MaintenanceParts parts_;
  std::atomic<bool> stopping_ = false;
  replication::Throttle hint_rate_;    // of the thread for hints
  replication::PartitionLoads loads_;  // of the thread that tells them
  replication::Rebuild rebuild_;       // of the thread for rebuilds
  std::string told_;                   // of the same thread
  replication::Millis fetch_at_ = 0;   // of the same thread; not 0: all words are lost
  std::atomic<bool> fetch_anew_ = false;

  mutable Mutex mutex_;  // not held while an operation runs
  Condition changed_;
  replication::PartitionStreams streams_ TRIFECTA_GUARDED_BY(mutex_);
  replication::AntiEntropy anti_entropy_ TRIFECTA_GUARDED_BY(mutex_);
  net::RingPtr to_purge_ TRIFECTA_GUARDED_BY(mutex_);     // null: nothing
  bool purging_ TRIFECTA_GUARDED_BY(mutex_) = false;      // by a ring that to_purge_ was
  bool count_again_ TRIFECTA_GUARDED_BY(mutex_) = false;  // some partitions are not counted

  std::vector<std::thread> threads_;
};

}  // namespace trifecta::daemon
