#include "storage/entry_remover.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "storage/base/text.h"
#include "storage/tablet/tablet_cursor.h"
#include "storage/view/index_update.h"
#include "storage/view/older_lookup.h"

namespace trifecta::storage {
namespace {

// The ranges of a list that end after `key`.
std::span<const WordRange> RangesFrom(std::span<const WordRange> ranges, std::string_view key) {
  const auto first = std::ranges::partition_point(
      ranges, [key](const WordRange& range) { return !range.end.empty() && range.end <= key; });
  return {first, ranges.end()};
}

// Whether the cursor has an entry in one of the ranges. Each skips ahead to the other in turn.
template <typename Cursor>
bool HasEntryIn(std::span<const WordRange> ranges, Cursor* cursor) {
  while (!ranges.empty()) {
    cursor->Seek(ranges.front().low);
    if (!cursor->valid()) return false;
    ranges = RangesFrom(ranges, cursor->word());
    if (!ranges.empty() && ranges.front().Contains(cursor->word())) return true;
  }
  return false;
}

// Calls `visit(entry, older)` for the memtable's entries from `low` on and below `end`, with what
// the layers of `below` hold of each. Goes on after corruption, and then returns it.
Status VisitWithOlder(const Memtable* memtable, const View& below, std::string_view low,
                      std::string_view end, const auto& visit) {
  constexpr size_t kBatch = 1'024;
  std::vector<Entry> entries;
  std::vector<Lookup> older(kBatch);
  Status status;
  MemtableCursor cursor(memtable);
  cursor.Seek(low);
  do {
    entries.clear();
    for (; cursor.valid() && (end.empty() || cursor.word() < end) && entries.size() < kBatch;
         cursor.Next()) {
      entries.emplace_back(cursor.word(), cursor.state());
    }
    for (size_t done = 0; done < entries.size();) {
      std::span<const Entry> some = std::span(entries).subspan(done);
      const Status found = OlderLookup(below).FindFirst(&some, older);
      if (status.ok()) status = found;
      for (size_t i = 0; i < some.size(); ++i) visit(some[i], older[i]);
      done += some.size();
    }
  } while (entries.size() == kBatch);
  return status;
}

View TabletsOf(const View& view) {
  View tablets;
  tablets.tablets = view.tablets;
  return tablets;
}

}  // namespace

Status EntryRemover::Purge(const TabletMerger::Keep& keep) {
  return PurgeLayers([](const TabletMap&, size_t) { return Action::kFilter; }, keep);
}

Status EntryRemover::PurgeRanges(const std::vector<WordRange>& ranges) {
  if (!IsRangeList(ranges)) {
    return InvalidArgument(
        "cannot purge ranges: they must be sorted and not empty, and must not touch or overlap");
  }
  const Result<bool> found = HoldsAny(ranges);
  if (!found.ok() || (!*found && !CanReplayRemoved())) return health_->Note(found.status());
  // Entries mostly come in ascending order, so the range of the last one is tried first.
  size_t next = 0;
  const auto keep = [&](const Entry& entry) {
    if (next < ranges.size() && ranges[next].Contains(entry.word)) return false;
    const bool is_in_gap = (next == 0 || entry.word >= ranges[next - 1].end) &&
                           (next == ranges.size() || entry.word < ranges[next].low);
    if (is_in_gap) return true;
    next = ranges.size() - RangesFrom(ranges, entry.word).size();
    return next == ranges.size() || entry.word < ranges[next].low;
  };
  return PurgeLayers(
      [&](const TabletMap& tablets, size_t index) { return ActionFor(ranges, tablets, index); },
      keep);
}

Result<EntryRemover::Action> EntryRemover::ActionFor(std::span<const WordRange> ranges,
                                                     const TabletMap& tablets, size_t index) {
  const WordRange bounds = tablets.RangeOf(index);
  ranges = RangesFrom(ranges, bounds.low);
  if (ranges.empty() || !Overlap(ranges.front(), bounds)) return Action::kSkip;
  if (Intersection(ranges.front(), bounds) == bounds) return Action::kDrop;
  TabletCursor cursor(tablets[index].get());
  if (HasEntryIn(ranges, &cursor)) return Action::kFilter;
  if (!cursor.status().ok()) return cursor.status();
  return Action::kSkip;
}

// Whether any layer has an entry in the ranges.
Result<bool> EntryRemover::HoldsAny(std::span<const WordRange> ranges) const {
  const Epoch::Guard guard(layers_->epoch());
  const View& view = layers_->view();
  if (MemtableSetCursor cursor(&view.active); HasEntryIn(ranges, &cursor)) return true;
  if (MemtableCursor cursor(view.frozen); view.frozen != nullptr && HasEntryIn(ranges, &cursor)) {
    return true;
  }
  for (size_t i = 0; i < view.tablets.size(); ++i) {
    const Result<Action> action = ActionFor(ranges, view.tablets, i);
    if (!action.ok()) return action.status();
    if (*action != Action::kSkip) return true;
  }
  return false;
}

// Whether the log still needs frames from which a purge that failed has removed entries.
bool EntryRemover::CanReplayRemoved() const {
  MutexLock changing_tablets(files_->mutex());
  return files_->covered() < removed_through_;
}

Status EntryRemover::PurgeLayers(const ChooseAction& choose, const TabletMerger::Keep& keep) {
  checkpointer_->BeginPurge();
  Status status;
  for (bool goes_on = true; goes_on;) {
    const uint64_t removals = removals_;
    const bool was_full = checkpointer_->disk_full();
    status = was_full ? PurgeBeforeCheckpoint(choose, keep) : Status::Ok();
    // Entries that are in a memtable alone would stay, and a replay would bring back those in the
    // log.
    if (status.ok()) status = checkpointer_->MergeAll(options_.merge_threads);
    if (status.ok()) status = PurgeTablets(choose, keep);
    // Each removal may have made room for more.
    goes_on = status.code() == StatusCode::kDiskFull &&
              (removals_ != removals || (!was_full && checkpointer_->disk_full()));
  }
  checkpointer_->EndPurge();
  index_->Maintain();
  checkpointer_->NoteBacklog();  // deltas may now be mostly unused
  return health_->Note(status);
}

Status EntryRemover::PurgeBeforeCheckpoint(const ChooseAction& choose,
                                           const TabletMerger::Keep& keep) {
  // The log may hold an add that a tombstone has overruled. So the tombstone waits for the
  // checkpoint, unless the add is to go too.
  const auto keep_for_now = [&keep](const Entry& entry) {
    return keep(entry) || (entry.tombstone && keep({entry.word, entry.version, false}));
  };
  Status purged = PurgeTablets(choose, keep_for_now);
  return purged.ok() || purged.code() == StatusCode::kDiskFull ? PurgeFrozen(keep_for_now) : purged;
}

// kDiskFull: the tablets for whose copies there was no room are as they were; the others are
// purged.
Status EntryRemover::PurgeTablets(const ChooseAction& choose, const TabletMerger::Keep& keep) {
  Status skipped;
  for (std::optional<std::string> from = ""; from.has_value();) {
    index_->Yield();
    MutexLock changing_tablets(files_->mutex());
    const std::string begin = *from;
    const uint64_t removals = removals_;
    Status status = PurgeFrom(choose, keep, SIZE_MAX, &from);
    if (status.code() == StatusCode::kDiskFull) {
      TRIFECTA_RETURN_IF_ERROR(log_->Shrink());
      from = begin;
      status = PurgeFrom(choose, keep, 1, &from);
    }
    if (removals_ != removals) SaveIndex();
    if (!status.ok() && status.code() != StatusCode::kDiskFull) return status;
    if (!status.ok()) skipped = std::move(status);
  }
  return skipped;
}

// Replaces the memtable that a failed checkpoint has left frozen by one without the refused
// entries. Those that hide an entry of a tablet stay.
Status EntryRemover::PurgeFrozen(const TabletMerger::Keep& keep) {
  MutexLock changing_tablets(files_->mutex());
  auto next = std::make_unique<View>(layers_->view());
  Memtable* const frozen = next->frozen;
  if (frozen == nullptr) return Status::Ok();
  auto rest = std::make_unique<Memtable>(layers_->epoch(), frozen->bytes());
  bool has_removed = false;
  TRIFECTA_RETURN_IF_ERROR(VisitWithOlder(frozen, TabletsOf(*next), "", "",
                                          [&](const Entry& entry, const Lookup& older) {
                                            if (older.known || keep(entry)) {
                                              rest->Apply(entry, older);
                                            } else {
                                              has_removed = true;
                                            }
                                          }));
  if (!has_removed) return Status::Ok();
  const WordRange range{next->frozen_low, next->frozen_end};
  next->frozen = rest.release();
  if (next->frozen_indexed) {
    index_->Purge(range, next.get());
  } else if (RecentItems* const items = next->frozen->items()) {
    items->Index(*next->index, std::bind_front(FindKnownBodies, View()));
  }
  SwapAndRebase(std::move(next), range.low, range.end);
  layers_->epoch()->Retire([frozen] { delete frozen; });
  Status shrunk = log_->Shrink();  // even an empty checkpoint needs room for a manifest
  SaveIndex();
  return shrunk;
}

// After a removal. The list needs the room of the replaced files, and then frees that of segments.
void EntryRemover::SaveIndex() {
  layers_->epoch()->Reclaim();
  index_->Save();
}

// Purges some tablets from the one that holds `*from` on, of which it changes `run_max` at most.
// Moves `*from` to the first word after them, also after kDiskFull; to nothing if they were the
// last.
Status EntryRemover::PurgeFrom(const ChooseAction& choose, const TabletMerger::Keep& keep,
                               size_t run_max, std::optional<std::string>* from) {
  // Bytes of base files that are read, and perhaps rewritten, before checkpoints have their turn:
  // some 0.5 s.
  constexpr uint64_t kStepBytes = 16u << 20;
  const TabletMap& tablets = layers_->view().tablets;

  // Neighbours that hold refused entries become one run, so that small rests do not stay alone.
  size_t i = tablets.empty() ? 0 : tablets.IndexFor(**from);
  size_t begin = i, end = i;
  double bytes = 0;                 // what the rest of the run takes
  std::vector<TabletPtr> filtered;  // the tablets of the run that are not dropped
  for (uint64_t read = 0; i < tablets.size() && read < kStepBytes && end - begin < run_max; ++i) {
    const Result<Action> action = choose(tablets, i);
    if (!action.ok()) return action.status();
    bool changes = *action == Action::kDrop;
    if (*action == Action::kFilter) {
      const Result<TabletMerger::Survey> survey = TabletMerger::SurveyTablet(*tablets[i], keep);
      if (!survey.ok()) return survey.status();
      read += tablets[i]->record.file_bytes;
      changes = survey->refused > 0;
      if (changes) {
        filtered.push_back(tablets[i]);
        bytes += survey->bytes;
      }
    }
    if (!changes) {
      if (begin < end) break;
      continue;
    }
    if (begin == end) begin = i;
    end = i + 1;
  }
  from->reset();
  if (i < tablets.size()) *from = tablets[i]->record.low;

  std::vector<TabletPtr> made;
  if (!filtered.empty()) {
    TabletMerger merger(options_.file_system, options_.folder, options_.tablet_bytes,
                        files_->next_file());
    const Status status = merger.Filter(filtered, keep, bytes, &made);
    files_->CountWritten(merger.written_bytes());
    TRIFECTA_RETURN_IF_ERROR(status);
    if (!made.empty()) made.front() = WithLow(made.front(), tablets[begin]->record.low);
  }
  if (begin < end) {
    const auto is_damaged = [](const TabletPtr& tablet) { return tablet->damaged(); };
    const bool had_damage = std::ranges::any_of(tablets.tablets(), is_damaged);
    TRIFECTA_RETURN_IF_ERROR(Replace(begin, end, made, {}));
    if (had_damage && std::ranges::none_of(layers_->view().tablets.tablets(), is_damaged)) {
      health_->ForgetDamage();
    }
  }
  return Status::Ok();
}

Status EntryRemover::Discard(const WordRange& range) {
  MutexLock changing_tablets(files_->mutex());
  bool any_left = false;
  for (size_t i = 0; i < layers_->view().tablets.size();) {
    const TabletMap& tablets = layers_->view().tablets;
    const bool damaged = tablets[i]->damaged();
    if (!damaged || !Overlap(range, tablets.RangeOf(i))) {
      any_left |= damaged;
      ++i;
      continue;
    }
    size_t made = 0;
    TRIFECTA_RETURN_IF_ERROR(DiscardTablet(i, &made));
    SaveIndex();
    i += made;
  }
  if (!any_left) health_->ForgetDamage();
  changing_tablets.Unlock();
  index_->Maintain();
  return Status::Ok();
}

// Puts what can still be read of a tablet in its place: `*made_count` tablets.
Status EntryRemover::DiscardTablet(size_t index, size_t* made_count) {
  const TabletPtr tablet = layers_->view().tablets[index];
  TabletMerger merger(options_.file_system, options_.folder, options_.tablet_bytes,
                      files_->next_file());
  std::vector<TabletPtr> made;
  std::vector<WordRange> lost;
  const Status status = merger.Salvage(*tablet, layers_->view().tablets.EndOf(index), &made, &lost);
  files_->CountWritten(merger.written_bytes());
  TRIFECTA_RETURN_IF_ERROR(status);
  TRIFECTA_RETURN_IF_ERROR(Replace(index, index + 1, made, lost));
  health_->SetLost(files_->lost());
  *made_count = made.size();

  uint64_t left = 0;
  for (const TabletPtr& part : made) left += part->file->entries();
  const uint64_t held = tablet->record.live + tablet->record.tombstones + tablet->DeltaEntries();
  options_.logger->Warning(
      StrCat(tablet->FindDamaged()->name(), ": discarded as corrupt; ", left, " of its ", held,
             " entries were salvaged, and the rest must be fetched from other replicas"));
  return Status::Ok();
}

// Publishes `made` in the place of the tablets [begin, end), which held more than `made` does: also
// the entries of `lost`. What writes have looked up in the old tablets no longer counts.
Status EntryRemover::Replace(size_t begin, size_t end, const std::vector<TabletPtr>& made,
                             std::span<const WordRange> lost) {
  const View& now = layers_->view();
  const TabletMap before = now.tablets;
  std::vector<TabletPtr> tablets = before.Replaced(begin, end, made);
  // The range whose counts change. What a checkpoint under way has merged from here on is merged
  // once more, which changes nothing.
  std::string_view low = before[begin]->record.low;
  const std::string_view beyond = before.EndOf(std::max(end, now.merged_tablets) - 1);
  size_t merged = std::min(begin, now.merged_tablets);
  // Where nothing is left, the range goes to the tablet behind it, or else to the one before.
  if (made.empty() && end < before.size()) {
    tablets[begin] = WithLow(tablets[begin], low);
  } else if (made.empty() && begin > 0) {
    low = before[begin - 1]->record.low;
    merged = std::min(merged, begin - 1);
  }
  auto next = std::make_unique<View>(now);
  next->tablets = TabletMap(std::move(tablets));
  next->merged_tablets = merged;
  TRIFECTA_RETURN_IF_ERROR(
      health_->CheckWritten(files_->Publish(next->tablets, files_->covered(), lost)));
  const WordRange replaced{before[begin]->record.low, std::string(before.EndOf(end - 1))};
  // The rows of frozen entries may lack what a corrupt file had of them.
  if (now.frozen != nullptr &&
      std::ranges::any_of(std::span(before.tablets()).subspan(begin, end - begin),
                          &Tablet::damaged)) {
    index_->Invalidate(replaced, next.get());
  } else if (next->tablets.LiveBefore(next->tablets.size()) < before.LiveBefore(before.size())) {
    index_->Purge(replaced, next.get());
  }
  SwapAndRebase(std::move(next), low, beyond);
  return Status::Ok();
}

// Makes `next` the view, which lacks entries below the active memtables, and tells the memtables
// what the layers below them hold now of their words from `low` on and below `end`.
void EntryRemover::SwapAndRebase(std::unique_ptr<View> next, std::string_view low,
                                 std::string_view end) {
  ++next->freezes;
  next->counts_hold = false;
  // No write is applied between the swap and the new counts.
  MutexLock applying(layers_->mutex());
  layers_->Swap(std::move(next));
  const auto rebase = [&](Memtable* memtable, const View& below) {
    const Epoch::Guard guard(layers_->epoch());
    (void)health_->Note(VisitWithOlder(memtable, below, low, end,
                                       [memtable](const Entry& entry, const Lookup& older) {
                                         memtable->Rebase(entry.word, older);
                                       }));
  };
  const View& swapped = layers_->view();
  if (swapped.frozen != nullptr) rebase(swapped.frozen, TabletsOf(swapped));
  for (const MemtableSet::Part& part : swapped.active.parts()) rebase(part.memtable, swapped);
  auto counted = std::make_unique<View>(swapped);
  counted->counts_hold = true;
  layers_->Swap(std::move(counted));
  removed_through_ = layers_->applied_sequence();
  ++removals_;
}

}  // namespace trifecta::storage
