// The coordinator of a node that owns every word alone: each word has one replica, the local store,
// which is a majority of one and all of one, so every consistency is met when the store has
// answered.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/catalog/catalog.h"
#include "daemon/collections/requests.h"
#include "daemon/coordinator/hybrid_clock.h"
#include "daemon/replication/promises.h"
#include "daemon/replication/word_batch.h"

namespace trifecta::daemon {

// The methods block, and otherwise behave like those of Coordinator.
class LocalCoordinator {
 public:
  // `node` is the short number in this node's versions. Store and clock outlive the coordinator.
  LocalCoordinator(storage::Store* store, HybridClock* clock, uint16_t node, unsigned k_factor);

  // Like a WriteOperation, with which a load of words would take a third more CPU time.
  Status Write(Mutations mutations, const CallOptions& options,
               std::vector<MutationResult>* written);
  Result<Lookup> Find(std::string_view word, const CallOptions& options);
  Status Search(const storage::SearchPlan& search, bool partial, const CallOptions& options,
                SearchResult* answer);
  Result<uint64_t> Count(std::string_view prefix, const CallOptions& options);
  Result<std::vector<std::string>> ShardRoots(const CallOptions& options);
  // As replication::WriteRecords.
  Status WriteRecords(std::span<const replication::NamedRecord> records);

  storage::Store* store() { return store_; }
  // Those of this node's replica. Writes that bypass it must respect their floor too.
  replication::Promises* promises() { return &promises_; }

 private:
  // What a write works in, kept by its thread from one to the next.
  struct WriteBuffers {
    std::vector<Entry> entries;
    std::vector<uint32_t> places;  // in the list, of entries that are to be stamped again
    std::vector<storage::WriteOutcome> outcomes;
  };

  // Gives the entries one new version and stores them.
  Status StampAndWrite(WriteBuffers* buffers, bool spares_blocks);
  // Notes which words were live before, and leaves in buffers->entries those that must be stamped
  // again: they lost to a version that this clock never gave, so perhaps to one from before the
  // request. (One that it gave since belongs to a write under way at the same time.) The clock is
  // past them then, so that once more is enough; kUnavailable where it cannot be. A block that an
  // entry has lifted against its will is among them too.
  Status TakeOutcomes(WriteBuffers* buffers, replication::WordBatch* batch,
                      std::vector<bool>* existed);
  // Reads what can be read, a shard at a time, and names the rest.
  Status SearchByShard(const storage::SearchPlan& search, SearchResult* answer) const;

  storage::Store* const store_;
  HybridClock* const clock_;
  const uint16_t node_;
  const unsigned k_factor_;
  replication::Promises promises_;
};

}  // namespace trifecta::daemon
