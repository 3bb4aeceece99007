// The coordinator of a node among others: runs an operation over the replicas for each request; as
// long as the node owns every word alone, the request goes to its store directly.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/coordinator/comparison_queue.h"
#include "daemon/coordinator/coordinator.h"
#include "daemon/coordinator/operation_runner.h"
#include "daemon/coordinator/ring_gate.h"
#include "daemon/coordinator/write_queue.h"
#include "daemon/replication/digest_table.h"
#include "daemon/replication/increments.h"
#include "daemon/replication/lost_words.h"
#include "daemon/replication/stamper.h"
#include "daemon/replication/write_operation.h"

namespace trifecta::daemon {

// All of it outlives the coordinator.
struct CoordinatorParts {
  Coordinator* sole = nullptr;  // for as long as no other node has to be asked
  RingGate* gate = nullptr;
  OperationRunner* runner = nullptr;
  replication::Stamper* stamper = nullptr;
  const storage::Store* store = nullptr;
  const replication::LostWords* lost = nullptr;       // of it
  const replication::DigestTable* digests = nullptr;  // of it
};

class ClusterCoordinator : public Coordinator {
 public:
  explicit ClusterCoordinator(const CoordinatorParts& parts);

  Status Write(WriteKind kind, const WordList& list, const CallOptions& options,
               std::vector<Written>* done) override;
  bool WriteOne(WriteKind kind, std::string_view word, uint64_t weight, const CallOptions& options,
                bool may_wait, OnWritten done) override;
  Result<Lookup> Find(std::string_view word, const CallOptions& options) override;
  Status Search(const storage::SearchOptions& search, bool partial, const CallOptions& options,
                SearchAnswer* answer) override;
  bool AsksOthers() const override { return !parts_.gate->view()->IsSole(); }
  void SearchOn(const storage::SearchOptions& search, bool partial, const CallOptions& options,
                const OnFound& found) override;
  Result<uint64_t> Count(std::string_view prefix, const CallOptions& options) override;
  Result<std::vector<std::string>> ShardRootsOf(net::NodeNumber node,
                                                const CallOptions& options) override;
  storage::StoreStats LocalStats() override { return parts_.sole->LocalStats(); }

 private:
  // The coordinator of a node that owns every word alone, which stays so as long as this lives.
  struct Sole {
    explicit operator bool() const { return coordinator != nullptr; }
    Coordinator* operator->() const { return coordinator; }
    RingGate::Guard guard;
    Coordinator* coordinator;  // null: other nodes have to be asked
  };
  Sole EnterSole() const;

  // Ok when the operation is answered; else that its time was over before it began, or that the
  // node stops.
  Status RunToAnswer(const std::shared_ptr<replication::Operation>& operation,
                     const CallOptions& options);
  // The same, and the operation's status when it is answered.
  template <typename SomeOperation>
  Status Run(const std::shared_ptr<SomeOperation>& operation, const CallOptions& options);

  std::shared_ptr<replication::WriteOperation> OperationFor(WriteKind kind, const WordList& list,
                                                            const CallOptions& options) const;
  Status Increment(const WordList& list, bool existing, const CallOptions& options,
                   std::vector<Written>* done);
  // As Write, but no thread waits for other nodes to store what is added or deleted.
  void WriteOn(WriteKind kind, const WordList& list, const CallOptions& options,
               const WriteQueue::OnGroup& done);

  // Answers from this node's own store (daemon/replication/agreed_search.h). False, and nothing was
  // done: other nodes have to search, too.
  bool SearchHere(const storage::SearchOptions& search, bool partial, const CallOptions& options,
                  const OnFound& found);
  struct Searched;
  void AskToAgree(const std::shared_ptr<Searched>& searched);
  void SearchEverywhere(const storage::SearchOptions& search, bool partial,
                        const CallOptions& options, const OnFound& found);

  const CoordinatorParts parts_;
  ComparisonQueue comparisons_;
  replication::Increments increments_;
  WriteQueue queue_;
};

}  // namespace trifecta::daemon
