// Batches of words on their way to the coordinator, one being stored while the next is filled.
#pragma once

#include <chrono>
#include <cstdint>
#include <future>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "daemon/api/api.h"
#include "daemon/api/bulk/bulk_report.h"
#include "daemon/api/bulk/dry_run.h"
#include "daemon/api/write_call.h"
#include "daemon/coordinator/coordinator.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

class Metrics;

// Stores batches in order, one at a time, while the caller fills the next. After a failure it
// stores nothing more. Used by one thread; the destructor waits for the batch in progress.
class BulkWriter {
 public:
  // What has been stored.
  struct Totals {
    uint64_t words = 0;
    uint64_t existed = 0;  // of them live before
    uint64_t blocked = 0;  // of them blocked, which they stay
    uint64_t through_line = 0;
    uint64_t missing = 0;                  // of them unknown, and not created
    uint64_t deleted = 0;                  // of those that existed
    std::vector<RejectedLine> rejected{};  // only of a single batch
  };

  // Each batch is a write of its own, which has the request timeout from when it enters the bulk
  // window, but not beyond the deadline of `options`. `context` must outlive this object.
  BulkWriter(const ApiContext& context, CollectionRef collection, const WriteCall& call,
             const CallOptions& options);
  ~BulkWriter() { (void)Wait(); }
  BulkWriter(const BulkWriter&) = delete;
  BulkWriter& operator=(const BulkWriter&) = delete;

  // Fails if the collection cannot take the words. Does not create it yet.
  Status Begin();
  // Those of the collection after Begin; nothing if it does not exist.
  std::optional<CollectionSettings> settings() const;
  // Of the collection, if it has settings().
  const Scope& scope() const { return scope_; }
  // Gives the scope of a collection of items the settings that are now in force.
  void RereadSettings();
  // Makes it an items collection if it is created. Before the first Submit.
  void ExpectItems() { collection_.type = CollectionType::kItems; }
  // Saves a read per batch, if the caller has just found that none of its ids is blocked.
  void ExpectNoBlocks() { may_meet_blocks_ = false; }
  // See CarryOver.
  void CarryOverParts(bool is_sync) {
    carries_over_ = true;
    is_sync_ = is_sync;
  }
  // The batches go there instead, and the collection is not created. It must outlive this object.
  void StoreNothing(DryRun* dry_run) { dry_run_ = dry_run; }
  // The lines follow these fields, and not those of the collection.
  void ExpectFields(std::shared_ptr<const RecordRules> fields) {
    given_fields_ = std::move(fields);
  }
  // In a dry run, the items follow these settings, as those of a replacement would.
  void AssumeSettings(const net::SettingValues& settings);
  // Gives the collection these settings if it has no fields, and waits until all nodes follow them.
  // Creates it if necessary.
  Status AdoptSettings(const net::SettingValues& settings);
  // Whether the next batch has reached `words_max` mutations, or their equivalent in bytes.
  bool IsFull(size_t words_max) const;
  // Whether the next batch can take a mutation of that word. If not, Submit must come first.
  bool Takes(std::string_view id) const;
  // Appends the write of a line to the next batch.
  void Add(uint64_t line, std::string_view id, const ItemObject& record, const CheckedWrite& write);
  // Appends the deletion of an entry, after a Submit if the batch is full.
  Status AddDeletion(std::string_view id, size_t words_max);
  // Waits for the previous batch and returns its failure, if any. Otherwise starts to store the
  // next, which may be empty, and which settles every line up to `last_line`.
  Status Submit(uint64_t last_line);
  // Like Submit, but the batch stays in memory, and is stored only by a later Submit. It must have
  // no patches. Returns its size in bytes.
  size_t Hold(uint64_t last_line);
  // Waits for the batch in progress. Returns the first failure, if there was one.
  Status Wait();
  // What was stored before the last Submit or Wait returned.
  const Totals& totals() const { return totals_; }
  void AddTotalsTo(Metrics* metrics) const;
  // The patches of those batches whose results were invalid. They are not in the totals.
  std::vector<RejectedLine> TakeRejected() { return std::exchange(rejected_, {}); }

 private:
  struct HeldBatch {
    MutationBatch batch;
    uint64_t revision = 0, last_line = 0;
  };

  // Submit, apart from the held batches.
  Status SubmitNext(uint64_t last_line);
  CallOptions QuorumOptions() const;
  // Creates the collection if necessary.
  Status Resolve(const CallOptions& options);
  // Does that, and calls BlockList::KeepBlocks for `next_`.
  Result<size_t> Prepare();
  // Stores `storing_`, and reports to `outcome_`.
  void Store(uint64_t skipped, uint64_t last_line);
  Totals Count(std::span<const MutationResult> results, uint64_t skipped, uint64_t last_line) const;

  Coordinator* const coordinator_;
  BulkWindow* const window_;
  BulkPacer* const pacer_;
  trifecta::Clock* const clock_;
  DryRun* dry_run_ = nullptr;
  CollectionRef collection_;
  Scope scope_;
  std::optional<Scope> assumed_;  // see AssumeSettings
  bool is_resolved_ = false;      // until then, the keys of `next_` lack their lead
  std::shared_ptr<const RecordRules> given_fields_;  // may be null
  bool may_meet_blocks_ = true, carries_over_ = false, is_sync_ = false;
  net::ProtocolVersion protocol_;  // when `next_` got its first line
  const Access access_;
  const CallOptions options_;
  const std::chrono::milliseconds batch_time_;
  MutationBatch next_, storing_;
  std::vector<HeldBatch> held_;
  std::vector<uint64_t> next_lines_, storing_lines_;  // of patches, which a leader may reject
  uint64_t next_revision_ = 0;           // of the fields when `next_` got its first line
  uint64_t unchanged_ = 0;               // what `storing_` has lost to RemoveUnchangedEntries
  bool is_stopped_ = false;              // by CallOptions::stops_at_rejection
  std::future<Result<Totals>> outcome_;  // of `storing_`; invalid if nothing is being stored
  Totals totals_;
  std::vector<RejectedLine> rejected_;
  Status failure_;
};

}  // namespace trifecta::daemon
