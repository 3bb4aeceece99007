#include "storage/write_path.h"

#include <algorithm>
#include <array>
#include <utility>

#include "storage/base/check.h"
#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/view/older_lookup.h"

namespace trifecta::storage {
namespace {

// The observer's list is kept for groups of up to so many entries (6 MiB): four batches of a bulk
// load, with room to grow.
constexpr size_t kAppliedKept = 65'536;

// Words and values of one write. Its frame stays well below kLogFrameBytesMax.
constexpr size_t kWriteBytesMax = kLogFrameBytesMax / 2;

// Why the formats cannot hold the entry, or null. Once logged, it would make every start fail.
const char* DefectOf(const Entry& entry) {
  if (entry.word.empty() || entry.word.size() > kKeyBytesMax) return "its length is out of range";
  if (entry.weight > kWeightMax) return "its weight exceeds the maximum";
  if (entry.blocked && !entry.tombstone) return "it is both live and blocked";
  if (entry.is_partial && entry.tombstone) return "a tombstone cannot be partial";
  if (entry.value.empty()) return nullptr;
  if (!MayHaveValue(FlagsOf(entry))) return "a tombstone cannot have a value";
  return entry.value.size() > kEntryValueBytesMax ? "its value exceeds the maximum length"
                                                  : nullptr;
}

// The bytes of the words and values, or why the write is refused.
Result<size_t> MeasureWrite(std::span<const Entry> entries) {
  constexpr size_t kQuotedBytesMax = 128;
  if (entries.size() > kWriteEntriesMax) {
    return Status(StatusCode::kTooLarge,
                  StrCat("write too large: ", entries.size(), " words, but at most ",
                         kWriteEntriesMax, " are allowed per write"));
  }
  size_t bytes = 0;
  for (const Entry& entry : entries) {
    if (const char* defect = DefectOf(entry)) [[unlikely]] {
      const std::string_view quoted = entry.word.size() <= kQuotedBytesMax ? entry.word : "...";
      return Status(StatusCode::kInvalidArgument,
                    StrCat("cannot store the entry of '", DescribeKey(quoted), "': ", defect));
    }
    bytes += entry.word.size() + entry.value.size();
  }
  if (bytes <= kWriteBytesMax) return bytes;
  return Status(StatusCode::kTooLarge,
                StrCat("write too large: ", bytes, " bytes of words and values, but at most ",
                       kWriteBytesMax, " are allowed per write"));
}

}  // namespace

WritePath::WritePath(const StoreOptions& options, const FolderLock* folder_lock, StoreFiles* files,
                     Layers* layers, Log* log, Checkpointer* checkpointer, StoreHealth* health)
    : options_(options),
      folder_lock_(folder_lock),
      files_(files),
      layers_(layers),
      log_(log),
      checkpointer_(checkpointer),
      health_(health),
      observer_(options.observer),
      indexer_(layers, options.background,
               [checkpointer] { checkpointer->RequestUnlessStopped(); }),
      queue_(
          layers->mutex(), [this](Queue::Group group) { return Commit(group); },
          [this](Queue::Group group) { Apply(group); }) {
  {
    MutexLock lock(files_->mutex());
    has_log_.store(files_->has_log());
  }
  if (!options.background) return;
  prepare_ = std::make_unique<BackgroundTask>([this] {
    checkpointer_->MeasureRoom();
    Status status = log_->PrepareSegment();
    if (status.ok()) status = log_->CheckReserve();
    const bool full = status.code() == StatusCode::kDiskFull;
    if (full || status.ok()) disk_full_.store(full, std::memory_order_relaxed);
    if (full) checkpointer_->Request();  // gives the room of deletions back, and that of the log
    return !full;                        // any other error comes back from Append
  });
  prepare_->Request();
}

Status WritePath::Write(std::span<const Entry> entries, std::span<WriteOutcome> outcomes) {
  for (size_t done = 0; done < entries.size();) {
    std::span<const Entry> part = entries.subspan(done);
    const Status status = WriteFirst(&part, outcomes.subspan(outcomes.empty() ? 0 : done));
    if (status.ok() ? part.size() == entries.size() : done == 0) return status;
    if (!status.ok())
      return {StatusCode::kInternal,
              StrCat("only a part of the write was stored: ", status.message())};
    for (size_t i = done; i < done + part.size() && !outcomes.empty(); ++i)
      outcomes[i].before.value = outcomes[i].newest.value = {};
    done += part.size();
  }
  return Status::Ok();
}

Status WritePath::WriteFirst(std::span<const Entry>* entries, std::span<WriteOutcome> outcomes) {
  const Result<size_t> bytes = MeasureWrite(*entries);
  if (!bytes.ok()) return bytes.status();
  const bool deletes = OnlyDeletions(*entries);
  // What room is left is for deletions and for merges. The background threads see each second
  // whether there is more, so no writer has to try.
  if (!deletes && prepare_ != nullptr && (disk_full() || checkpointer_->disk_full())) {
    return {StatusCode::kDiskFull,
            StrCat(options_.folder, ": the disk is full; only deletions are accepted")};
  }
  TRIFECTA_RETURN_IF_ERROR(checkpointer_->WaitForRoom(deletes));

  // What the entries supersede is looked up in the writers' own threads, before they queue: the
  // reads of many go side by side, and damage is met while the write can still be refused.
  StoreWrite write;
  write.bytes = *bytes;
  write.outcomes = outcomes;
  write.older.resize(entries->size());
  {
    Epoch::Guard guard(layers_->epoch());
    const View& now = layers_->view();
    write.freezes = now.freezes;
    TRIFECTA_RETURN_IF_ERROR(health_->Note(OlderLookup(now).FindFirst(entries, write.older)));
    write.entries = *entries;
    write.older.resize(entries->size());
    if (entries->size() > 1) write.runs.Choose(now, indexer_.searched(), *entries, write.older);
  }
  indexer_.Prepare(&write.runs, 2 * options_.tablet_bytes);
  for (;;) {
    Status status = queue_.Run(&write);
    // Where additions in the same frame found no room, deletions alone may.
    if (status.code() != StatusCode::kDiskFull || !deletes || !write.beside_additions) {
      return status;
    }
    write.state.store(PendingWrite::kWaiting);
  }
}

// Makes the writes of a group durable, as one frame of the log.
Status WritePath::Commit(Queue::Group group) {
  std::vector<std::span<const Entry>> groups;
  groups.reserve(group.size());
  for (const StoreWrite* write : group) groups.push_back(write->entries);
  const bool additions = !std::ranges::all_of(groups, OnlyDeletions);
  for (StoreWrite* write : group) write->beside_additions = additions;
  // Another process may write to the folder once the lock is gone.
  Status status = folder_lock_->Check();
  if (status.ok()) status = log_->Append(groups, &group.front()->sequence);
  if (status.ok() && !has_log_.load()) {
    // Before the first write is acknowledged: from now on a folder without a log is a damaged one.
    // Where there is no room to say so, a later write does: this one is durable all the same.
    MutexLock lock(files_->mutex());
    const Status noted = files_->SetHasLog(true);
    has_log_.store(noted.ok());
    if (!FoundNoRoom(noted)) status = noted;
  }
  const bool full = status.code() == StatusCode::kDiskFull;
  // A write that goes through does not mean that there is room again: the next segment does.
  if (full || prepare_ == nullptr) disk_full_.store(full, std::memory_order_relaxed);
  if (prepare_ != nullptr && (full || !log_->prepared() || checkpointer_->is_short_of_room())) {
    prepare_->Request();
  }
  return health_->CheckWritten(std::move(status));
}

// Makes a durable group visible. Under Layers::mutex(), which the queue holds: nobody freezes a
// memtable meanwhile, so the active ones outlive the guard in which they are looked up.
void WritePath::Apply(Queue::Group group) {
  layers_->mutex()->AssertHeld();
  MemtableSet active;
  uint64_t freezes;
  {
    Epoch::Guard guard(layers_->epoch());
    active = layers_->view().active;
    freezes = layers_->view().freezes;
  }
  layers_->cache()->BeginGroup();
  for (StoreWrite* write : group) {
    if (write->freezes != freezes) {
      // What was active at the look-up is below now. The entries are durable, so damage met here
      // can only be noted; the word's older entry then counts as absent.
      Epoch::Guard guard(layers_->epoch());
      const Status status = OlderLookup(layers_->view()).Find(write->entries, write->older);
      if (!health_->Note(status).ok()) health_->SetUnsure();
    }
    write->runs.Open(active, freezes);
    ApplyEntries(active, write->entries, write->older, write->outcomes,
                 observer_ == nullptr ? nullptr : &applied_, &write->runs);
    write->runs.Close();
    layers_->cache()->Touch(write->entries);
  }
  layers_->cache()->EndGroup();
  indexer_.OnApplied(active);
  if (!applied_.empty()) observer_->OnApplied(applied_);
  applied_.clear();
  if (applied_.capacity() > kAppliedKept) std::vector<AppliedEntry>().swap(applied_);

  // Groups come in the order of the log. Were one left out or late, a checkpoint would release its
  // frame before its entries are in a memtable.
  const uint64_t sequence = group.front()->sequence;
  TRIFECTA_CHECK(sequence > layers_->applied_sequence());
  layers_->set_applied_sequence(sequence);
  bool due;
  {
    Epoch::Guard guard(layers_->epoch());
    due = checkpointer_->IsDue(layers_->view());
  }
  if (due) checkpointer_->Request();
}

void ApplyEntries(const MemtableSet& active, std::span<const Entry> entries,
                  std::span<const Lookup> older, std::span<WriteOutcome> outcomes,
                  std::vector<AppliedEntry>* applied, const BatchRuns* runs) {
  std::array<Memtable::Route, Memtable::kRoutesMax> routes;
  for (size_t i = 0; i < entries.size(); ++i) {
    if (i % routes.size() == 0) {
      const auto next = entries.subspan(i, std::min(routes.size(), entries.size() - i));
      for (size_t at = 0; at < next.size(); ++at) routes[at].memtable = active.For(next[at].word);
      Memtable::FindRoutes(next, routes);
    }
    const Entry& entry = entries[i];
    const Memtable::Route& route = routes[i % routes.size()];
    const PreparedRow* const row = runs == nullptr ? nullptr : runs->RowFor(i, route.memtable);
    const auto [took_effect, newest, before] = route.memtable->Apply(entry, older[i], route, row);
    if (!outcomes.empty()) outcomes[i] = {before.live(), took_effect, newest, before};
    if (applied != nullptr && took_effect) applied->push_back({{entry.word, newest}, before});
  }
}

void WritePath::Observe(EntryObserver* observer) {
  MutexLock lock(layers_->mutex());
  observer_ = observer;
}

}  // namespace trifecta::storage
