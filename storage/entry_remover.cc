#include "storage/entry_remover.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "storage/base/text.h"
#include "storage/tablet/tablet_cursor.h"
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

}  // namespace

Status EntryRemover::Purge(const TabletMerger::Keep& keep) {
  return PurgeTablets([](const TabletMap&, size_t) { return Action::kFilter; }, keep);
}

Status EntryRemover::PurgeRanges(const std::vector<WordRange>& ranges) {
  if (!IsRangeList(ranges)) {
    return InvalidArgument(
        "cannot purge ranges: they must be sorted and not empty, and must not touch or overlap");
  }
  const Result<bool> found = HoldsAny(ranges);
  if (!found.ok() || !*found) return health_->Note(found.status());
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
  return PurgeTablets(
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

Status EntryRemover::PurgeTablets(const ChooseAction& choose, const TabletMerger::Keep& keep) {
  // Entries that are in a memtable alone would stay, and a replay would bring back those in the
  // log.
  TRIFECTA_RETURN_IF_ERROR(checkpointer_->MergeAll(options_.merge_threads));
  for (std::optional<std::string> from = ""; from.has_value();) {
    index_->Yield();
    {
      MutexLock changing_tablets(files_->mutex());
      if (layers_->view().frozen == nullptr) {
        TRIFECTA_RETURN_IF_ERROR(health_->Note(PurgeFrom(choose, keep, &from)));
        continue;
      }
    }
    // A checkpoint has failed since, and has to be finished before tablets may change.
    TRIFECTA_RETURN_IF_ERROR(checkpointer_->MergeAll(options_.merge_threads));
  }
  index_->Maintain();
  checkpointer_->NoteBacklog();  // deltas may now be mostly unused
  layers_->epoch()->Reclaim();
  return Status::Ok();
}

// Purges some tablets from the one that holds `*from` on, and moves `*from` to the first word
// behind them; to nothing when they were the last.
Status EntryRemover::PurgeFrom(const ChooseAction& choose, const TabletMerger::Keep& keep,
                               std::optional<std::string>* from) {
  // Bytes of base files that are read, and perhaps rewritten, before checkpoints have their turn:
  // some 0.5 s.
  constexpr uint64_t kStepBytes = 16u << 20;
  const TabletMap& tablets = layers_->view().tablets;

  // Neighbours that hold refused entries become one run, so that small rests do not stay alone.
  size_t i = tablets.empty() ? 0 : tablets.IndexFor(**from);
  size_t begin = i, end = i;
  double bytes = 0;                 // what the rest of the run takes
  std::vector<TabletPtr> filtered;  // the tablets of the run that are not dropped
  for (uint64_t read = 0; i < tablets.size() && read < kStepBytes; ++i) {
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
  std::optional<std::string> next;
  if (i < tablets.size()) next = tablets[i]->record.low;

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
  *from = std::move(next);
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
  ++next->freezes;
  next->tablets = TabletMap(std::move(tablets));
  next->merged_tablets = merged;
  next->counts_hold = false;
  TRIFECTA_RETURN_IF_ERROR(
      health_->CheckWritten(files_->Publish(next->tablets, files_->covered(), lost)));
  const WordRange replaced{before[begin]->record.low, std::string(before.EndOf(end - 1))};
  if (now.frozen != nullptr) {
    index_->Invalidate(replaced, next.get());
  } else if (next->tablets.LiveBefore(next->tablets.size()) < before.LiveBefore(before.size())) {
    index_->Purge(replaced, next.get());
  }

  // No write is applied between the swap and the new counts.
  MutexLock applying(layers_->mutex());
  layers_->Swap(std::move(next));
  const View& swapped = layers_->view();
  View below_frozen;
  below_frozen.tablets = swapped.tablets;
  if (swapped.frozen != nullptr) Rebase(swapped.frozen, below_frozen, low, beyond);
  for (const MemtableSet::Part& part : swapped.active.parts()) {
    Rebase(part.memtable, swapped, low, beyond);
  }
  auto counted = std::make_unique<View>(swapped);
  counted->counts_hold = true;
  layers_->Swap(std::move(counted));
  applying.Unlock();
  index_->Save();
  return Status::Ok();
}

// Tells a memtable what the layers below it hold now of its words from `low` on and below `end`.
void EntryRemover::Rebase(Memtable* memtable, const View& below, std::string_view low,
                          std::string_view end) {
  constexpr size_t kBatch = 1'024;
  Epoch::Guard guard(layers_->epoch());
  std::vector<Entry> entries;
  std::vector<Lookup> older(kBatch);
  MemtableCursor cursor(memtable);
  cursor.Seek(low);
  do {
    entries.clear();
    for (; cursor.valid() && (end.empty() || cursor.word() < end) && entries.size() < kBatch;
         cursor.Next()) {
      entries.emplace_back(cursor.word(), cursor.state());
    }
    (void)health_->Note(OlderLookup(below).Find(entries, std::span(older).first(entries.size())));
    for (size_t i = 0; i < entries.size(); ++i) memtable->Rebase(entries[i].word, older[i]);
  } while (entries.size() == kBatch);
}

}  // namespace trifecta::storage
