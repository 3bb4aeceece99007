// The named collections of one simulated process: a thin counterpart of
// daemon/coordinator/{catalog_client,collections}.cc and daemon/cluster/generation_sweeper.cc
// around the real catalog, leases, increments and inserts. A publish does not copy blocks.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "daemon/replication/agreed_search.h"
#include "daemon/replication/catalog_leases.h"
#include "daemon/replication/dead_generations.h"
#include "tests/sim/collections/collection_history.h"
#include "tests/sim/collections/fibers.h"
#include "tests/sim/sim_node.h"

namespace trifecta::sim {

class SimCollections {
 public:
  // All of it outlives the object.
  struct Parts {
    SimNetwork* network = nullptr;
    SimNode* node = nullptr;
    replication::DeadRanges* dead = nullptr;
    // Removes the ranges from the store. The process may die of it.
    std::function<void(const std::vector<WordRange>&)> purge;
  };
  explicit SimCollections(Parts parts);

  // Fills in the result of `request`, then calls `done` unless the process dies first.
  void Execute(CollectionRequest* request, std::function<void(Outcome)> done);

 private:
  struct Scope {
    std::string lead;
    Millis safe_until = 0;
  };

  // The following methods wait, and so run in a fiber.
  Status Serve(CollectionRequest* request);
  Result<replication::LeasedRecord> Lease(const std::string& name, bool create, Millis deadline);
  Result<replication::LeasedRecord> Fetch(const std::string& name, bool create, Millis deadline);
  Result<replication::CatalogRecord> ReadRecord(const std::string& name, Millis deadline);
  Status WriteRecord(const replication::NamedRecord& record, Millis deadline);
  Result<Scope> Resolve(CollectionRequest* request);
  Status Write(CollectionRequest* request, const std::string& lead);
  Status Put(const CollectionRequest& request, const std::string& lead, Verb verb);
  Status Increment(CollectionRequest* request, const std::string& lead);
  Status Insert(CollectionRequest* request, const std::string& lead);
  Status Read(CollectionRequest* request, const std::string& lead);
  Status Search(CollectionRequest* request, const std::string& prefix);
  bool ReplicasAgree(const replication::Agreement& agreement, Millis deadline);
  Status ChangeGeneration(CollectionRequest* request);
  void Sweep();
  Status Run(const std::shared_ptr<replication::Operation>& operation);
  template <typename SomeOperation>
  Status Await(const std::shared_ptr<SomeOperation>& operation);
  void Sleep(Millis duration);

  void After(Millis delay, Fibers::Task task);
  Millis now() const { return parts_.network->now(); }

  const Parts parts_;
  SimNode& node_;
  const Flaws& flaws_;
  const replication::RunOperation run_;
  replication::CatalogLeases leases_;
  Fibers fibers_;
};

}  // namespace trifecta::sim
