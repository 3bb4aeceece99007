// Runs the daemon's Collections, CatalogClient, BlockList and GenerationSweeper in one simulated
// process. It stands in for their runtime and for Coordinator, and injects the flaws there.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "daemon/catalog/dead_generations.h"
#include "daemon/collections/collections.h"
#include "daemon/update/updater.h"
#include "tests/sim/collections/collection_history.h"
#include "tests/sim/collections/fibers.h"
#include "tests/sim/sim_node.h"

namespace trifecta::sim {

class SimCollections final : daemon::CatalogRuntime, daemon::KeySpace {
 public:
  // All of it outlives the object.
  struct Parts {
    SimNetwork* network = nullptr;
    SimNode* node = nullptr;
    replication::DeadRanges* dead = nullptr;
    // Removes the ranges from the store. The process may die of it.
    std::function<Status(const std::vector<WordRange>&)> purge;
  };
  explicit SimCollections(Parts parts);

  // Fills in the result of `request`, then calls `done` unless the process dies first. The
  // blocks that a publish copies are added to `history`.
  void Execute(CollectionHistory* history, CollectionRequest* request,
               std::function<void(Outcome)> done);

  // Runs `call` in a fiber. If it succeeds, `done` is called only after the leases have expired.
  void Call(std::function<Status(daemon::Collections&)> call,
            std::function<void(const Status&)> done);

  // For use within Call.
  daemon::KeySpace& keys() { return *this; }

  // Serves updates that another node has forwarded.
  void Lead(std::string request, Millis deadline, SimCalls::Reply reply);

 private:
  using CallOptions = daemon::CallOptions;

  // What the checker needs to know of the running fiber, and no response tells.
  struct Context {
    CollectionHistory* history = nullptr;
    CollectionRequest* request = nullptr;  // null in the background
    std::map<std::string, Generation>
        read{};  // from the catalog, by it or by the fiber that woke it
  };

  uint64_t WallMilliseconds() override { return node_.time()->WallMilliseconds(); }
  uint64_t ReachedMilliseconds() override { return node_.time()->ReachedMilliseconds(); }
  std::chrono::steady_clock::time_point Monotonic() override { return node_.clock().Monotonic(); }
  uint64_t RandomBits() override { return parts_.network->random()->Next(); }
  replication::ViewPtr view() override { return node_.view(); }
  replication::CatchUp& catch_up() override { return node_.catch_up(); }
  void Post(Task task) override;
  void AfterLeaseWait(Task task) override {
    After(replication::kCatalogLeaseWait, std::move(task));
  }

  void AfterPause(Task task) override { After(kPause.count(), std::move(task)); }

  // The following methods wait, and so run in a fiber.
  void Wait(const std::function<void(Task)>& start) override;
  Result<std::vector<replication::CatalogRecord>> ReadRecords(
      Reader read, std::span<const std::string_view> names, Millis deadline) override;
  Status WriteRecords(std::span<const replication::NamedRecord> records, Millis deadline) override;
  Status WriteEntries(std::span<const Entry> entries, Millis deadline) override;
  void Search(storage::SearchPlan plan, const CallOptions& options, daemon::OnFound done) override;
  Status WriteAndWait(daemon::Mutations mutations, const CallOptions& options,
                      std::vector<daemon::MutationResult>* written) override;
  Result<std::vector<Lookup>> FirstStates(std::span<const std::string_view> words, size_t bytes_max,
                                          const CallOptions& options) override;
  Result<daemon::SearchResult> SearchAndWait(storage::SearchPlan plan,
                                             const CallOptions& options) override;
  Result<uint64_t> Count(std::string_view prefix, const CallOptions& options) override;

  Status Serve(CollectionRequest* request);
  Status Write(CollectionRequest* request, const std::string& lead);
  Status Put(const CollectionRequest& request, const std::string& lead, Verb verb);
  Status Update(replication::MutationKind kind, CollectionRequest* request,
                const std::string& lead);
  Status WriteParts(CollectionRequest* request, const std::string& lead);
  Status Increment(CollectionRequest* request, const std::string& lead);
  Status Insert(CollectionRequest* request, const std::string& lead);
  Status Read(CollectionRequest* request, const std::string& lead, const CallOptions& options);
  Status Search(CollectionRequest* request, const std::string& prefix, CallOptions options);
  Status ChangeGeneration(CollectionRequest* request);
  void Sweep();
  void KeepMirrors();
  // Calls `step` whenever it is due, once the node has a ring.
  void Repeat(const std::function<Millis()>& step);
  Status Run(const std::shared_ptr<replication::Operation>& operation);
  template <typename SomeOperation>
  Status Await(const std::shared_ptr<SomeOperation>& operation);

  void After(Millis delay, Fibers::Task task);
  Millis now() const { return parts_.network->now(); }

  const Parts parts_;
  SimNode& node_;
  const Flaws& flaws_;
  const replication::RunOperation run_;
  daemon::Collections collections_{this, this};
  replication::Updater updater_;
  Context context_;
  Fibers fibers_;
};

}  // namespace trifecta::sim
