// Finds the stale items in this node's index, and has their leaders derive them again. It covers
// the published collections that derive them, in the replica sets that this node is responsible
// for. Blocked items are in no index of items, so it reads all that it has in the index
// of blocks.
//
// There is no job to store or resume: after any crash, the stale items are what remains to do.
#pragma once

#include <atomic>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "daemon/catalog/catalog.h"
#include "daemon/update/update_messages.h"
#include "storage/store.h"

namespace trifecta::replication {

// One caller at a time.
class DerivationSweeper {
 public:
  struct Parts {
    const storage::Store* store = nullptr;
    std::function<Millis()> now;
    std::function<ViewPtr()> view;
    RunOperation run;
    // Updater::Apply.
    std::function<Result<std::vector<MutationResult>>(const UpdateRequest&, Millis)> apply;
    std::function<uint64_t()>
        changes;  // a count; when it grows, the collections are surveyed at once
    std::atomic<uint64_t>* derived = nullptr;
    size_t batch_items = 500;  // other updates of the set wait for a batch
  };

  explicit DerivationSweeper(Parts parts) : parts_(std::move(parts)) {}

  // Handles the next batch, and returns when it is next due. It works at most half of the time.
  // That includes the indexing of its batches, during which searches have to scan them.
  Millis Step();

 private:
  // A walk through the ids of a collection, or through its index of blocks.
  struct Pass {
    std::string name;
    CatalogRecord record;
    bool of_blocks = false;
    std::string after{};  // a key
  };

  Status Survey();
  Result<std::vector<CatalogRecord>> Read(std::span<const std::string_view> names) const;
  // Returns whether the pass goes on.
  bool Advance(Pass* pass);
  // Replaces keys of the index of blocks by those of their stale items, there and under `lead`.
  Status FindStaleBlocks(const std::string& lead, const RecordRules& fields,
                         std::vector<std::string>* keys) const;
  // Moves the pass to the next partition that this node is responsible for. False if there is none.
  static bool SkipOthers(const ClusterView& view, const std::string& lead, Pass* pass);

  const Parts parts_;
  std::deque<Pass> passes_;  // they take turns
  Millis survey_at_ = 0, rest_until_ = 0;
  std::optional<Millis> busy_since_;  // until the last batch is indexed
  bool has_visitors_ = true;          // the collection of that batch
  uint64_t changes_ = 0;
};

}  // namespace trifecta::replication
