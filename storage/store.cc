#include "storage/store.h"

#include <algorithm>
#include <utility>

#include "storage/base/limits.h"
#include "storage/checkpointer.h"
#include "storage/due_scan.h"
#include "storage/entry_remover.h"
#include "storage/folder_lock.h"
#include "storage/layers.h"
#include "storage/log/log.h"
#include "storage/log_replay.h"
#include "storage/memtable_budget.h"
#include "storage/read_path.h"
#include "storage/store_files.h"
#include "storage/store_health.h"
#include "storage/write_path.h"

namespace trifecta::storage {
namespace {

// Joins the parts of a store; storage/README.md names them.
class StoreOnDisk : public Store {
 public:
  explicit StoreOnDisk(StoreOptions options)
      : options_(std::move(options)),
        health_(options_.logger, options_.folder),
        index_directory_{options_.file_system, options_.folder},
        reads_(&layers_, &health_,
               {[this](const View& view, uint64_t steps) { checkpointer_->Suggest(view, steps); },
                [this] { index_->Maintain(); }},
               options_) {}

  // Once, before all other calls.
  Status Recover();

  Status Write(std::span<const Entry> entries, std::span<WriteOutcome> outcomes) override {
    return writes_->Write(entries, outcomes);
  }
  void Observe(EntryObserver* observer) override { writes_->Observe(observer); }
  void BetweenWrites(const std::function<void()>& read) const override {
    MutexLock lock(layers_.mutex());
    read();
  }
  Result<Lookup> Get(std::string_view word) const override { return reads_.Get(word); }
  Status Search(const SearchPlan& plan, Page* page) const override {
    writes_->indexer().OnSearch(plan, !checkpointer_->is_failing());
    return reads_.Search(plan, page);
  }
  size_t PageBytes() const override { return options_.page_bytes; }
  Result<uint64_t> CountWithin(const WordRange& range) const override {
    return reads_.CountWithin(range);
  }
  Result<std::vector<std::string>> ShardRoots(std::string_view prefix, unsigned k_factor,
                                              Deadline::TimePoint deadline) const override {
    return reads_.ShardRoots(prefix, k_factor, Deadline(deadline));
  }
  uint64_t EarliestExpiry() const override {
    Epoch::Guard guard(layers_.epoch());
    return EarliestExpiryIn(layers_.view());
  }
  Status FindDue(uint64_t through, size_t limit, DueScan* scan, Page* keys) const override {
    Epoch::Guard guard(layers_.epoch());
    return health_.Note(scan->Next(layers_.view(), through, limit, keys));
  }

  Status Checkpoint() override { return checkpointer_->MergeAll(options_.merge_threads); }
  Status Purge(const std::function<bool(const Entry& entry)>& keep) override {
    return remover_->Purge(keep);
  }
  Status PurgeRanges(const std::vector<WordRange>& ranges) override {
    return remover_->PurgeRanges(ranges);
  }
  Status Discard(const WordRange& range) override { return remover_->Discard(range); }
  Status Lose(const WordRange& range) override;
  Status Refilled(const WordRange& range) override;
  Status Close() override;
  StoreStats Stats() const override;
  uint64_t UnindexedItems() const override { return ItemIndexer::Backlog(layers_); }
  bool HasVisitors(std::string_view lead) const override {
    return writes_->indexer().HasVisitors(lead);
  }
  bool IsDiskFull() const override { return writes_->disk_full() || checkpointer_->disk_full(); }
  uint64_t BytesToKeepFree() const override {
    return checkpointer_->Reserve() + 2 * options_.log_segment_bytes;
  }
  void OnFailure(std::function<void(const Status&)> callback) override {
    health_.OnFailure(std::move(callback));
  }

 private:
  Status Replay();

  // In the order in which they are made: each uses some of those before it. The background threads
  // are those of the last ones, and end first.
  const StoreOptions options_;
  mutable StoreHealth health_;
  std::unique_ptr<FolderLock> folder_lock_;
  std::unique_ptr<StoreFiles> files_;
  IndexDirectory index_directory_;
  Layers layers_;
  ReadPath reads_;
  std::unique_ptr<Log> log_;
  std::unique_ptr<IndexKeeper> index_;
  std::unique_ptr<Checkpointer> checkpointer_;
  std::unique_ptr<EntryRemover> remover_;
  std::unique_ptr<WritePath> writes_;
};

Status StoreOnDisk::Recover() {
  TRIFECTA_RETURN_IF_ERROR(options_.file_system->CreateFolder(options_.folder));
  Result<std::unique_ptr<FolderLock>> lock = FolderLock::Acquire(options_.folder);
  if (!lock.ok()) return lock.status();
  folder_lock_ = std::move(*lock);
  Result<std::unique_ptr<StoreFiles>> files = StoreFiles::Open(
      options_.file_system, options_.logger, options_.folder, options_.tolerate_damage);
  if (!files.ok()) return files.status();
  files_ = std::move(*files);
  TRIFECTA_RETURN_IF_ERROR(Replay());
  index_ =
      std::make_unique<IndexKeeper>(options_, &index_directory_, files_.get(), &layers_, &health_);
  TRIFECTA_RETURN_IF_ERROR(index_->Open());

  checkpointer_ = std::make_unique<Checkpointer>(options_, folder_lock_.get(), files_.get(),
                                                 &layers_, log_.get(), index_.get(), &health_);
  remover_ = std::make_unique<EntryRemover>(options_, files_.get(), &layers_, log_.get(),
                                            checkpointer_.get(), index_.get(), &health_);
  writes_ = std::make_unique<WritePath>(options_, folder_lock_.get(), files_.get(), &layers_,
                                        log_.get(), checkpointer_.get(), &health_);
  checkpointer_->NoteBacklog();
  // What was replayed may be more than a memtable should hold.
  Epoch::Guard guard(layers_.epoch());
  if (checkpointer_->IsDue(layers_.view())) checkpointer_->Request();
  return Status::Ok();
}

// Makes the first view, of the tablets that the manifest names and the entries of the log that they
// do not hold, and leaves the log ready to append.
Status StoreOnDisk::Replay() {
  MutexLock changing_tablets(files_->mutex());
  MutexLock applying(layers_.mutex());
  layers_.set_applied_sequence(files_->covered());
  auto first = std::make_unique<View>();
  first->tablets = TabletMap(files_->tablets());
  first->active =
      MemtableSet(MemtableBudget(options_.memtable_bytes)
                      .NewParts(layers_.epoch(), first->tablets, "", "", files_->covered()));
  layers_.Swap(std::move(first));
  health_.SetLost(files_->lost());
  for (const TabletPtr& tablet : files_->tablets()) {
    // A file that could not be opened, but may be missing: asking for its index says why.
    if (tablet->damaged()) (void)health_.Note(tablet->FindDamaged()->UseIndex());
  }

  // Recovery may remove every segment, and a crash in it must not look like a log that was lost. On
  // a full disk that risk is taken, and reads are served.
  const bool had_log = files_->has_log();
  if (Status status = files_->SetHasLog(false); !status.ok() && !FoundNoRoom(status)) {
    return status;
  }
  LogReplay replay(layers_.view(), files_->marks());
  // The older entry of a word cannot be read: the one that is replayed counts.
  const auto note = [&](Status status) -> Status {
    if (!options_.tolerate_damage || status.code() != StatusCode::kDataDamaged) return status;
    (void)health_.Note(std::move(status));
    health_.SetUnsure();
    return Status::Ok();
  };
  Result<std::unique_ptr<Log>> log =
      Log::Open({options_.file_system, options_.logger, options_.folder, options_.log_segment_bytes,
                 [this] { return options_.background ? checkpointer_->Reserve() : 0; }},
                files_->covered(), [&](uint64_t sequence, std::span<const Entry> entries) {
                  return note(replay.Add(entries, sequence));
                });
  if (!log.ok()) {
    (void)files_->SetHasLog(had_log);  // nothing was removed
    return log.status();
  }
  log_ = std::move(*log);
  layers_.set_applied_sequence(log_->last_sequence());
  TRIFECTA_RETURN_IF_ERROR(files_->LimitMarks(log_->last_sequence()));
  // Where there is no room for it, the next write tries again.
  const Status status = files_->SetHasLog(log_->segments() > 0);
  if (!status.ok() && !FoundNoRoom(status)) return status;
  return note(replay.Finish());
}

Status StoreOnDisk::Lose(const WordRange& range) {
  MutexLock changing_tablets(files_->mutex());
  Status status = health_.CheckWritten(files_->Lose(range));
  health_.SetLost(files_->lost());
  return status;
}

Status StoreOnDisk::Refilled(const WordRange& range) {
  if (std::max(range.low.size(), range.end.size()) > kKeyBytesMax) {
    return {StatusCode::kInvalidArgument, "a range boundary exceeds the maximum word length"};
  }
  MutexLock changing_tablets(files_->mutex());
  Status status = health_.CheckWritten(files_->Refill(range));
  health_.SetLost(files_->lost());
  return status;
}

Status StoreOnDisk::Close() {
  index_->Stop();
  checkpointer_->Hurry();
  TRIFECTA_RETURN_IF_ERROR(
      checkpointer_->MergeAll(std::max(options_.merge_threads, options_.close_threads)));
  // Before the log is closed: neither a checkpoint nor a new segment may follow. The writes' thread
  // may ask for a checkpoint, so it ends first.
  writes_->Stop();
  checkpointer_->Stop();
  {
    // In this order: a folder that should have a log and has none is damaged.
    MutexLock changing_tablets(files_->mutex());
    TRIFECTA_RETURN_IF_ERROR(health_.CheckWritten(files_->SetHasLog(false)));
  }
  return log_->Close();
}

StoreStats StoreOnDisk::Stats() const {
  StoreStats stats;
  stats.cache_hits = reads_.searcher().cache_hits();
  stats.cache_misses = reads_.searcher().cache_misses();
  if (Result<uint64_t> words = reads_.CountWithin({}); words.ok()) stats.words = *words;
  {
    Epoch::Guard guard(layers_.epoch());
    const View& now = layers_.view();
    stats.memtable_entries = now.active.entries();
    if (now.frozen != nullptr) stats.memtable_entries += now.frozen->entries();
    stats.memtable_bytes = now.memtable_bytes();
    index_->Describe(now, &stats.index);
    stats.tablets = now.tablets.size();
    stats.base_bytes = now.tablets.bytes();
    stats.delta_files = now.tablets.delta_files();
    stats.delta_bytes = now.tablets.delta_bytes();
    stats.base_entries = now.tablets.entries();
    for (size_t i = 0; i < now.tablets.size(); ++i) {
      const Tablet& tablet = *now.tablets[i];
      stats.layers_max = std::max<uint64_t>(stats.layers_max, tablet.layers());
      if (!tablet.damaged()) continue;
      stats.damaged_ranges.push_back(now.tablets.RangeOf(i));
    }
  }
  stats.index.lag_ms = writes_->indexer().LagMillis();
  stats.log_bytes = log_->bytes();
  stats.log_segments = log_->segments();
  stats.log_frames = log_->last_sequence();
  stats.checkpoints = checkpointer_->checkpoints();
  stats.checkpoint_failures = checkpointer_->failures();
  stats.last_checkpoint = checkpointer_->last_checkpoint();
  stats.merge_backlog_bytes = checkpointer_->backlog_bytes();
  stats.merge_written_bytes = files_->written_bytes();
  stats.log_limit = checkpointer_->LogLimit();
  stats.syncs = log_->syncs();
  stats.sync_seconds_e6 = log_->sync_microseconds();
  stats.written_bytes =
      log_->written_bytes() + files_->written_bytes() + index_directory_.written_bytes;
  stats.disk_full = IsDiskFull();
  health_.Describe(&stats);
  return stats;
}

}  // namespace

Result<std::unique_ptr<Store>> Store::Open(StoreOptions options) {
  auto store = std::make_unique<StoreOnDisk>(std::move(options));
  TRIFECTA_RETURN_IF_ERROR(store->Recover());
  return std::unique_ptr<Store>(std::move(store));
}

}  // namespace trifecta::storage
