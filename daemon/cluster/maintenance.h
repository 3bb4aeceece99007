// The threads of a member's background tasks. Each task is a class of its own with a Step method,
// which returns when it is next due. Maintenance calls it then, when the view changes, and at least
// once per second.
#pragma once

#include <thread>
#include <vector>

#include "daemon/admin/mirror_patterns.h"
#include "daemon/cluster/anti_entropy_task.h"
#include "daemon/cluster/digest_builder.h"
#include "daemon/cluster/generation_sweeper.h"
#include "daemon/cluster/hinted_handoff.h"
#include "daemon/cluster/load_reporter.h"
#include "daemon/cluster/purger.h"
#include "daemon/cluster/rebuilder.h"
#include "daemon/cluster/streamer.h"
#include "daemon/collections/catalog_keeper.h"
#include "daemon/config/config.h"
#include "daemon/coordinator/coordinator.h"
#include "daemon/repair/mirror_keeper.h"
#include "daemon/search/warm_up.h"
#include "daemon/update/derivation_sweeper.h"
#include "daemon/update/expiry_sweeper.h"

namespace trifecta::daemon {

// One thread calls OnView and Stop; any thread may call the rest.
class Maintenance {
 public:
  // The pointers outlive the object. `lacks_words` is as for Rebuilder.
  Maintenance(const MaintenanceParts& parts, const Config& config, ProtocolThread* protocol,
              replication::HintStore* hints, replication::LostWords* lost,
              std::atomic<bool>* lacks_words, Coordinator* coordinator,
              const replication::ClusterView& first);
  ~Maintenance() { Stop(); }

  // A view is in force. The first call starts the threads.
  void OnView(const replication::ViewPtr& view);
  // As Purger::Request.
  void Purge(net::RingPtr ring);
  // Joins the threads. Stop the runner first.
  void Stop();

  Rebuilder& rebuilder() { return rebuilder_; }
  const CatalogKeeper& catalog() const { return catalog_; }
  const Streamer& streamer() const { return streamer_; }
  const AntiEntropyTask& anti_entropy() const { return anti_entropy_; }
  const replication::WarmUp& warm_up() const { return warm_up_; }

 private:
  struct LeaseRenewer {
    net::Millis Step() const { return collections->RenewLeases(); }

    Collections* collections;  // null without a staleness bound
  };

  Status PurgeRanges(storage::Store* store, const std::vector<WordRange>& ranges);
  // Calls Step() of each task on one new thread until Stop.
  template <typename... Tasks>
  void Spawn(Tasks*... tasks);
  void Wake();

  DigestBuilder digests_;
  Streamer streamer_;
  AntiEntropyTask anti_entropy_;
  HintedHandoff hints_;
  Purger purger_;
  GenerationSweeper sweeper_;
  replication::ExpirySweeper expiry_;
  replication::DerivationSweeper derivation_;
  CatalogKeeper catalog_;
  Rebuilder rebuilder_;
  LoadReporter loads_;
  MirrorPatternCheck patterns_;
  LeaseRenewer leases_;
  replication::WarmUp warm_up_;
  std::vector<replication::MirrorKeeper> mirrors_;  // none on a replica

  Mutex mutex_;
  Condition woken_;
  uint64_t wakeups_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  bool stopping_ TRIFECTA_GUARDED_BY(mutex_) = false;
  std::vector<std::thread> threads_;
};

}  // namespace trifecta::daemon
