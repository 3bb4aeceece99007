#include "storage/checkpointer.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>
#include <vector>

#include "storage/base/check.h"
#include "storage/base/clock.h"
#include "storage/base/text.h"

namespace trifecta::storage {
namespace {

// Tablets of this many bytes are published together, for each thread: a manifest costs two syncs.
constexpr uint64_t kBatchBytes = 16u << 20;
// A checkpoint puts merges off beyond this. It exceeds the average that the largest store needs.
constexpr uint64_t kRewritesPerEntry = 12;

}  // namespace

Checkpointer::Checkpointer(const StoreOptions& options, const FolderLock* folder_lock,
                           StoreFiles* files, Layers* layers, Log* log, IndexKeeper* index,
                           StoreHealth* health)
    : options_(options),
      folder_lock_(folder_lock),
      files_(files),
      layers_(layers),
      log_(log),
      index_(index),
      health_(health),
      budget_(options.memtable_bytes) {
  if (!options.background) return;
  task_ = std::make_unique<BackgroundTask>([this] { return Work(); });
}

bool Checkpointer::Work() {
  if (purges_ > 0 && disk_full()) {
    MeasureRoom();
    if (mergeable_bytes_ < options_.memtable_bytes) return false;
  }
  if (!requested_.exchange(false)) {
    index_->Yield();
    // After a failure, the backlog waits for the next checkpoint.
    if (health_->Note(MergeBacklog()).ok()) NoteBacklog();
    return true;
  }
  const bool log_is_long = log_->bytes() > LogLimit();
  if (Run(log_is_long ? Next::kOldest : Next::kFullest, options_.merge_threads).ok()) return true;
  requested_ = true;
  return false;
}

void Checkpointer::NoteBacklog() {
  {
    const Epoch::Guard guard(layers_->epoch());
    backlog_bytes_ = DeltaPolicy(&layers_->view().tablets, options_.tablet_bytes).BacklogBytes();
  }
  MutexLock lock(&mutex_);
  if (backlog_bytes_ != 0 && !stopped_ && task_ != nullptr) task_->Request();
}

void Checkpointer::Stop() {
  {
    MutexLock lock(&mutex_);
    stopped_ = true;
  }
  room_.NotifyAll();
  task_.reset();
}

// Bytes of log files. What a start replays must not grow for the sake of a memtable that is hardly
// written to.
uint64_t Checkpointer::LogLimit() const {
  constexpr uint64_t kSegments = 12;  // those kept ready, and more than one checkpoint releases
  return std::max(2 * options_.memtable_bytes, kSegments * options_.log_segment_bytes);
}

uint64_t Checkpointer::ReserveFor(const TabletMap& tablets) const {
  return std::max(options_.reserved_bytes, tablets.RoomForMerges());
}

uint64_t Checkpointer::Reserve() const {
  if (options_.reserved_bytes == 0) return 0;
  const Epoch::Guard guard(layers_->epoch());
  const View& view = layers_->view();
  // The memtables may have been filled while there was more room, and the log stays until they
  // are written.
  return ReserveFor(view.tablets) + view.memtable_bytes();
}

void Checkpointer::MeasureRoom() {
  // Two memtables and their log get half of the free space, and the tablet that is rewritten the
  // other half.
  constexpr uint64_t kShareOfMemtable = 8;
  layers_->epoch()->Reclaim();  // a replaced file takes up room until nobody has it open
  if (!options_.background || options_.reserved_bytes == 0) return;
  const Result<uint64_t> free = options_.file_system->FreeBytes(options_.folder);
  if (!free.ok()) return;
  mergeable_bytes_ = std::max(*free, options_.reserved_bytes) / kShareOfMemtable;
  is_short_of_room_ = *free < Reserve();
}

MemtableBudget Checkpointer::BudgetForRoom() const {
  return MemtableBudget(std::min(options_.memtable_bytes, mergeable_bytes_.load()));
}

bool Checkpointer::IsDue(const View& view) const {
  return BudgetForRoom().IsExceeded(view) || log_->bytes() > LogLimit();
}

void Checkpointer::Request() {
  requested_ = true;
  if (task_ != nullptr) task_->Request();
}

void Checkpointer::Suggest(const View& view, uint64_t steps) {
  constexpr uint64_t kStepsPerEntry = 16, kIntervalMs = 1'000;
  const uint64_t cost = kStepsPerEntry * view.tablets.entries() / view.active.size();
  if (view.frozen != nullptr || (wasted_steps_ += steps) < cost) return;
  if (SystemClock()->WallMilliseconds() - last_checkpoint() < kIntervalMs) return;
  RequestUnlessStopped();
}

void Checkpointer::RequestUnlessStopped() {
  MutexLock lock(&mutex_);
  if (!stopped_) Request();
}

Status Checkpointer::WaitForRoom(bool deletes) {
  constexpr std::chrono::milliseconds kPaceMax{20};
  constexpr std::chrono::seconds kLookAgain{1};
  TRIFECTA_RETURN_IF_ERROR(health_->failure());
  if (!options_.background) return Status::Ok();
  const auto lead = [&] {
    Epoch::Guard guard(layers_->epoch());
    return BudgetForRoom().Lead(layers_->view());
  };
  const auto doubled = [&] {
    Epoch::Guard guard(layers_->epoch());
    return budget_.IsDoubled(layers_->view());
  };
  if (lead() == 0) return Status::Ok();  // mostly: no lock is taken

  MutexLock lock(&mutex_);
  for (;;) {
    const double ahead = lead();
    if (ahead == 0) return Status::Ok();
    if (ahead < 1) {
      room_.WaitFor(&mutex_,
                    std::chrono::duration_cast<std::chrono::microseconds>(ahead * kPaceMax));
      return health_->failure();
    }
    if (!last_status_.ok()) {
      // A full disk takes deletions for as long as the log has room, and memory as much again.
      const bool full = last_status_.code() == StatusCode::kDiskFull;
      if (full && deletes && !doubled()) return Status::Ok();
      return last_status_.WithContext("the memtable is full and the checkpoint failed");
    }
    if (stopped_) return {StatusCode::kCancelled, "the store is closing"};
    // The end of a checkpoint wakes us; a log that fails meanwhile does not.
    room_.WaitFor(&mutex_, kLookAgain);
    TRIFECTA_RETURN_IF_ERROR(health_->failure());
  }
}

Status Checkpointer::Run(Next next, unsigned threads) {
  index_->Yield();
  const Status status = FreezeAndMerge(next, threads);
  wasted_steps_ = 0;
  index_->Maintain();
  NoteBacklog();
  return status;
}

Status Checkpointer::FreezeAndMerge(Next next, unsigned threads) {
  MutexLock changing_tablets(files_->mutex());
  // Another process may write to the folder once the lock is gone.
  if (Status held = folder_lock_->Check(); !held.ok()) {
    health_->Fail(held);
    return held;
  }
  // A memtable that is still frozen was left by a checkpoint that failed: it comes first.
  if (layers_->view().frozen == nullptr && !Freeze(next)) return Status::Ok();
  Status status = health_->Note(MergeFrozen(threads, threads * kBatchBytes));
  // One tablet after the other needs the least room.
  if (status.code() == StatusCode::kDiskFull) status = health_->Note(MergeFrozen(1, 1));

  is_failing_.store(!status.ok(), std::memory_order_relaxed);
  disk_full_.store(status.code() == StatusCode::kDiskFull, std::memory_order_relaxed);
  if (status.ok()) {
    index_->Save();
    checkpoints_.fetch_add(1, std::memory_order_relaxed);
    last_checkpoint_.store(SystemClock()->WallMilliseconds(), std::memory_order_relaxed);
    if (Status released = log_->Release(files_->covered()); !released.ok()) {
      options_.logger->Warning(StrCat("cannot remove old log segments yet: ", released.message()));
    }
  } else {
    failures_.fetch_add(1, std::memory_order_relaxed);
  }
  bool news;  // a checkpoint is tried again every second: the same reason is logged once
  {
    MutexLock lock(&mutex_);
    news = status.code() != last_status_.code();
    last_status_ = status;
  }
  if (news && !status.ok()) {
    const bool full = status.code() == StatusCode::kDiskFull;
    options_.logger->Warning(
        StrCat(full ? "not enough disk space for a checkpoint" : "checkpoint failed",
               " (retrying every second): ", status.message()));
  }
  MeasureRoom();
  room_.NotifyAll();
  return status;
}

// Takes one of the active memtables out of the writers' hands. False: there is nothing to merge.
bool Checkpointer::Freeze(Next choice) {
  // Between two groups of writes, so that what is applied and what is frozen fit together.
  MutexLock applying(layers_->mutex());
  const View& now = layers_->view();
  const MemtableSet& active = now.active;
  const uint64_t applied = layers_->applied_sequence();
  if (active.empty() && files_->covered() == applied) return false;

  const auto comes_first = [&](const MemtableSet::Part& a, const MemtableSet::Part& b) {
    return choice == Next::kOldest ? a.merged < b.merged
                                   : a.memtable->bytes() > b.memtable->bytes();
  };
  const auto chosen = static_cast<size_t>(
      std::min_element(active.parts().begin(), active.parts().end(), comes_first) -
      active.parts().begin());

  auto next = std::make_unique<View>();
  next->tablets = now.tablets;
  next->index = now.index;
  next->freezes = now.freezes + 1;
  next->frozen = active[chosen].memtable;
  next->frozen_low = active[chosen].low;
  next->frozen_end = active.EndOf(chosen);
  // New memtables in its place. The others stay, and with them the part of the log that only they
  // hold: the tablets cover the log up to where the first of these parts begins.
  std::vector<MemtableSet::Part> parts;
  next->frozen_sequence = applied;
  for (size_t i = 0; i < active.size(); ++i) {
    if (i == chosen) {
      std::vector<MemtableSet::Part> fresh = budget_.NewParts(
          layers_->epoch(), next->tablets, next->frozen_low, next->frozen_end, applied);
      std::move(fresh.begin(), fresh.end(), std::back_inserter(parts));
      continue;
    }
    parts.push_back(active[i]);
    if (parts.back().memtable->empty()) parts.back().merged = applied;
    next->frozen_sequence = std::min(next->frozen_sequence, parts.back().merged);
  }
  next->active = MemtableSet(std::move(parts));
  next->bytes_at_freeze = next->active.bytes();
  layers_->Swap(std::move(next));
  return true;
}

DeltaPolicy::Effort Checkpointer::Effort(const TabletMap& tablets) const {
  using enum DeltaPolicy::Effort;
  if (hurries_) return kLeast;
  const uint64_t reserve = ReserveFor(tablets);
  const Result<uint64_t> free = options_.file_system->FreeBytes(options_.folder);
  return free.ok() && *free < 2 * (reserve + options_.log_segment_bytes) ? kReclaim : kUsual;
}

std::vector<MergeInput> Checkpointer::Plan(const Memtable* memtable, size_t begin,
                                           uint64_t batch_bytes, int64_t* budget) const {
  using enum DeltaPolicy::Effort;
  const TabletMap& tablets = layers_->view().tablets;
  if (tablets.empty()) return {{nullptr, memtable, {}, {}}};
  const DeltaPolicy policy(&tablets, options_.tablet_bytes);
  const DeltaPolicy::Effort effort = Effort(tablets);
  std::vector<MergeInput> inputs;
  for (uint64_t i = begin, bytes = 0; i < tablets.size() && bytes < batch_bytes; ++i) {
    MergeInput& input = inputs.emplace_back(
        MergeInput{tablets[i], memtable, tablets[i]->record.low, tablets.EndOf(i)});
    const std::vector<const MemtableRecord*> records = RecordsOf(input);
    const bool can_wait = (effort == kUsual && *budget < 0) ||
                          (effort != kReclaim && memtable != nullptr && records.empty());
    const DeltaPolicy::Choice choice =
        policy.Choose(*tablets[i], records, can_wait ? kLeast : effort);
    input.kept_layers = choice.kept_layers;
    bytes += choice.bytes;
    *budget -= static_cast<int64_t>(choice.entries);
  }
  return inputs;
}

MergedBatch Checkpointer::Merge(std::span<const MergeInput> inputs, unsigned threads) {
  MergedBatch merged = MergeBatch(
      {options_.file_system, options_.folder, options_.tablet_bytes, files_->next_file(), threads},
      inputs);
  files_->CountWritten(merged.written_bytes);
  return merged;
}

// No entry changes, so the memtables and the index hold for the new tablets too.
Status Checkpointer::MergeBacklog() {
  MutexLock changing_tablets(files_->mutex());
  const View& now = layers_->view();
  if (backlog_bytes_ == 0 || now.tablets.empty() || now.frozen != nullptr || hurries_) {
    return {StatusCode::kCancelled, "no merge is due"};
  }
  TRIFECTA_RETURN_IF_ERROR(health_->failure());
  TRIFECTA_RETURN_IF_ERROR(folder_lock_->Check());
  int64_t budget = INT64_MAX;
  const MergedBatch merged = Merge(Plan(nullptr, 0, options_.merge_threads * kBatchBytes, &budget),
                                   options_.merge_threads);
  auto next = std::make_unique<View>(now);
  next->tablets = TabletMap(now.tablets.Replaced(0, merged.inputs, merged.made));
  if (next->tablets.tablets() == now.tablets.tablets()) return merged.status;
  TRIFECTA_RETURN_IF_ERROR(
      health_->CheckWritten(files_->Publish(next->tablets, files_->covered())));
  layers_->Swap(std::move(next));
  index_->Save();
  layers_->epoch()->Reclaim();
  return merged.status;
}

// Merges the frozen memtable into the tablets of its range, from where an earlier attempt ended.
Status Checkpointer::MergeFrozen(unsigned threads, uint64_t batch_bytes) {
  TRIFECTA_RETURN_IF_ERROR(index_->IndexFrozen());
  Memtable* const frozen = layers_->view().frozen;
  size_t begin = layers_->view().merged_tablets;
  auto budget = static_cast<int64_t>(kRewritesPerEntry * frozen->entries());
  {
    const View& now = layers_->view();
    // Only the tablets of its range are merged: a word outside of it would be freed with the
    // memtable.
    TRIFECTA_CHECK(now.frozen_low.empty() || !frozen->HasAny("", now.frozen_low));
    TRIFECTA_CHECK(now.frozen_end.empty() || !frozen->HasAny(now.frozen_end, ""));
    if (!now.tablets.empty()) begin = std::max(begin, now.tablets.IndexFor(now.frozen_low));
  }
  for (;;) {
    // Valid until we swap it: nobody else does.
    const View& now = layers_->view();

    // 1. The next tablets, up to as many bytes as are published together. Those without new words
    // cost nothing, and do not count.
    const std::vector<MergeInput> inputs = Plan(frozen, begin, batch_bytes, &budget);

    // 2. Write their new files. What was made of the tablets before one that fails is good,
    // and is kept.
    const MergedBatch merged = Merge(inputs, threads);
    if (merged.inputs == 0 && !merged.status.ok()) return merged.status;
    const size_t end = begin + (now.tablets.empty() ? 0 : merged.inputs);
    const bool last = merged.status.ok() && end == now.tablets.size();

    // 3. Publish them in the place of the old ones, in the manifest first, since readers must not
    // see what a crash would take back. Only with the last batch do the tablets hold more of the
    // log.
    auto next = std::make_unique<View>(now);
    next->tablets = TabletMap(now.tablets.Replaced(begin, end, merged.made));
    const uint64_t covered = last ? now.frozen_sequence : files_->covered();
    std::vector<LogMark> marks;
    for (const MemtableSet::Part& part : now.active.parts()) {
      if (last) marks.push_back({part.low, part.merged});
      TRIFECTA_CHECK(covered <= part.merged);  // the log goes up to there, and these are not merged
    }
    TRIFECTA_RETURN_IF_ERROR(
        health_->CheckWritten(files_->Publish(next->tablets, covered, {}, std::move(marks))));
    begin += merged.made.size();
    next->merged_tablets = last ? 0 : begin;
    if (last) next->frozen = nullptr;
    TRIFECTA_CHECK(now.frozen == frozen);  // what is freed below is what was merged
    layers_->Swap(std::move(next));
    if (last) layers_->epoch()->Retire([frozen] { delete frozen; });
    layers_->epoch()->Reclaim();  // a replaced file takes up room until nobody has it open
    if (last || !merged.status.ok()) return merged.status;
  }
}

Status Checkpointer::MergeAll(unsigned threads) {
  uint64_t written;
  {
    MutexLock applying(layers_->mutex());
    written = layers_->applied_sequence();
  }
  // Each run merges one memtable, the one that holds the log back most.
  for (;;) {
    {
      MutexLock changing_tablets(files_->mutex());
      if (files_->covered() >= written) return Status::Ok();
    }
    if (Status status = Run(Next::kOldest, threads); !status.ok()) {
      // Writes are refused until a checkpoint succeeds, and only the background task retries.
      if (status.code() == StatusCode::kDiskFull) Request();
      return status;
    }
  }
}

}  // namespace trifecta::storage
