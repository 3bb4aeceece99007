#include "storage/index_keeper.h"

#include <string>
#include <string_view>
#include <utility>

#include "storage/base/file_names.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/index/segment_list.h"
#include "storage/view/index_update.h"
#include "storage/view/superseded_rows.h"

namespace trifecta::storage {
namespace {

bool IsCorrupt(const LiveSegment& segment) { return segment->corrupt(); }

bool NeedsRepair(const SegmentSet& set) {
  return !set.unindexed.empty() || std::ranges::any_of(set.segments, IsCorrupt);
}

bool MayHoldItems(const TabletMap& tablets, size_t i) {
  const Tablet& tablet = *tablets[i];
  if (!tablet.damaged()) return tablet.has_items();
  return tablet.record.Files().back().format >= kIndexedBaseFormat &&
         Overlap(tablets.RangeOf(i), RangeOfPrefix(kCollectionsLead));
}

}  // namespace

Status IndexKeeper::Open() {
  {
    MutexLock changing(files_->mutex());
    Result<SegmentList> read = ReadSegmentList(directory_);
    if (!read.ok())
      options_.logger->Warning(StrCat("rebuilding the item index: ", read.status().message()));
    SegmentList list = read.ok() ? std::move(*read) : SegmentList();
    std::set<uint64_t> listed;
    for (const LiveSegment& segment : list.set.segments) {
      saved_.insert(segment.segment());
      listed.insert(segment->file().number());
    }

    const Result<std::vector<std::string>> names = options_.file_system->List(options_.folder);
    if (!names.ok()) return names.status();
    for (const std::string& name : *names) {
      const FileName file = ParseFileName(name).value_or(FileName{FileKind::kLock});
      const bool is_segment = file.kind == FileKind::kSegment;
      if (is_segment) directory_->next_number = file.number + 1;
      if (is_segment ? !listed.contains(file.number)
                     : file.kind == FileKind::kSegmentList && !read.ok()) {
        Report(options_.file_system->Remove(PathIn(options_.folder, name)));
      }
    }

    const TabletMap& tablets = layers_->view().tablets;
    std::vector<WordRange> changed(tablets.empty() ? 1 : 0);
    for (size_t i = 0; i < tablets.size(); ++i) {
      if (!std::ranges::binary_search(list.tablets,
                                      FingerprintOf(tablets[i]->record, tablets.EndOf(i))))
        AddRange(&changed, tablets.RangeOf(i));
    }
    list.set.Invalidate(changed);
    Publish(std::move(list.set));
  }
  // On a full disk, everything but searches of the unindexed items works.
  Report(IndexUnindexed());
  Maintain();
  return Status::Ok();
}

void IndexKeeper::Stop() {
  stopping_ = true;
  MutexLock lock(&task_mutex_);
  const std::unique_ptr<BackgroundTask> task = std::move(task_);
  lock.Unlock();
}

std::shared_ptr<const SegmentSet> IndexKeeper::Settled(SegmentSet set) const {
  // Killing rows reads other segments, which may turn out to be corrupt too.
  while (true) {
    const auto corrupt = std::ranges::find_if(set.segments, IsCorrupt);
    if (corrupt == set.segments.end()) break;
    const SegmentPtr segment = corrupt->segment();
    options_.logger->Warning(
        StrCat(segment->file().path(), " is corrupt; indexing its collections again"));
    set.segments.erase(corrupt);
    set.Invalidate({&segment->range(), 1});
  }
  std::erase_if(set.segments, [](const LiveSegment& one) { return one.live_rows() == 0; });
  std::ranges::sort(set.segments, std::greater(), &LiveSegment::live_rows);
  return std::make_shared<const SegmentSet>(std::move(set));
}

void IndexKeeper::Publish(SegmentSet set, bool adds_frozen) {
  auto next = std::make_unique<View>(layers_->view());
  next->frozen_indexed |= adds_frozen;
  next->index = Settled(std::move(set));
  layers_->Swap(std::move(next));
  // Otherwise the next large counts would do this.
  const Epoch::Guard guard(layers_->epoch());
  RefreshPlaces(layers_->view());
}

Status IndexKeeper::IndexFrozen() {
  files_->mutex()->AssertHeld();
  const View& now = layers_->view();
  if (now.frozen_indexed) return Status::Ok();
  SegmentSet set = *now.index;
  RecentItems::Runs runs;
  if (const Epoch::Guard guard(layers_->epoch()); now.frozen->items() != nullptr)
    runs = now.frozen->items()->snapshot().runs;
  TRIFECTA_RETURN_IF_ERROR(IndexUpdate(&set, directory_, options_.tablet_bytes)
                               .AddMemtable(*now.frozen, runs, now.tablets));
  Publish(std::move(set), true);
  return Status::Ok();
}

void IndexKeeper::Purge(const WordRange& range, View* next) {
  SegmentSet set = *next->index;
  const TabletMap& tablets = next->tablets;
  const Memtable* const indexed = next->frozen_indexed ? next->frozen : nullptr;
  bool is_readable = true;
  set.KillWithin({&range, 1}, [&](std::string_view key) {
    if (indexed != nullptr && indexed->Find(key) != nullptr) return true;
    Lookup found;
    if (!tablets.empty() && !tablets.For(key).Find(key, &found).ok()) is_readable = false;
    return found.live();
  });
  if (!is_readable) set.Invalidate({&range, 1});
  next->index = Settled(std::move(set));
}

void IndexKeeper::Invalidate(const WordRange& range, View* next) {
  SegmentSet set = *next->index;
  set.Invalidate({&range, 1});
  next->index = Settled(std::move(set));
}

void IndexKeeper::Save() {
  files_->mutex()->AssertHeld();
  const View& now = layers_->view();
  if ((saved_.empty() && now.index->segments.empty()) || !health_->failure().ok()) return;
  SegmentList list{*now.index, {}};
  for (size_t i = 0; i < now.tablets.size(); ++i) {
    const WordRange range = now.tablets.RangeOf(i);
    // After a failed checkpoint, the index is ahead of these tablets.
    const bool is_behind = now.frozen != nullptr && now.frozen->HasAny(range.low, range.end);
    if (!is_behind && now.index->Covers(range))
      list.tablets.push_back(FingerprintOf(now.tablets[i]->record, range.end));
  }
  std::ranges::sort(list.tablets);
  const Status status = WriteSegmentList(directory_, list);
  Report(status);
  // After a failure, either list may be on disk.
  if (status.ok()) {
    for (const SegmentPtr& segment : std::exchange(saved_, {})) segment->file().set_kept(false);
  }
  for (const LiveSegment& segment : now.index->segments) {
    segment->file().set_kept(true);
    saved_.insert(segment.segment());
  }
}

void IndexKeeper::Maintain() {
  {
    const Epoch::Guard guard(layers_->epoch());
    const View& view = layers_->view();
    if (!NeedsRepair(*view.index) && ChooseMerge(view, false).empty()) return;
  }
  MutexLock lock(&task_mutex_);
  if (stopping_) return;
  if (!options_.background) return void(Work());
  if (task_ == nullptr)
    task_ =
        std::make_unique<BackgroundTask>([this] { return Work(); }, BackgroundTask::Priority::kLow);
  task_->Request();
}

bool IndexKeeper::Work() {
  bool may_repair = true;  // without a pause, after a merge has found a corrupt input
  while (!stopping_ && health_->failure().ok()) {
    Report(IndexUnindexed());
    std::vector<LiveSegment> inputs;
    {
      const Epoch::Guard guard(layers_->epoch());
      const View& view = layers_->view();
      inputs = ChooseMerge(view, options_.background && IsLoading());
      if (inputs.empty()) return !NeedsRepair(*view.index) && ChooseMerge(view, false).empty();
    }
    const Status merged = Merge(std::move(inputs));
    if (merged.code() == StatusCode::kDataDamaged && std::exchange(may_repair, false)) continue;
    Report(merged);
    if (!merged.ok()) return false;
  }
  return true;
}

// Inside a guard of the epoch. While merges are pending, this runs every second.
bool IndexKeeper::IsLoading() {
  constexpr uint64_t kEntriesOfLoad = 5'000;
  constexpr std::chrono::milliseconds kQuietTime{1'500};
  const auto now = std::chrono::steady_clock::now();
  const View& view = layers_->view();
  if (view.frozen != nullptr || view.freezes != seen_freezes_ ||
      view.active.entries() > seen_entries_ + kEntriesOfLoad)
    loading_until_ = now + kQuietTime;
  seen_freezes_ = view.freezes;
  seen_entries_ = view.active.entries();
  return now < loading_until_;
}

std::vector<LiveSegment> IndexKeeper::ChooseMerge(const View& view, bool loading) const {
  // A merge holds a few bitmaps of its rows, which then take about as much as a memtable.
  constexpr uint64_t kUsualItemBytes = 128;
  return MergePolicy{options_.tablet_bytes / kUsualItemBytes,
                     std::min<uint64_t>(options_.memtable_bytes, kUniverseMax), loading}
      .Choose(*view.index);
}

Status IndexKeeper::Merge(std::vector<LiveSegment> inputs) {
  // With its scratch files. It must not take the room that writes need.
  uint64_t needed = options_.background ? options_.reserved_bytes + options_.log_segment_bytes : 0;
  for (const LiveSegment& input : inputs)
    needed += 3 * input->file().bytes().size() / input->rows() * input.live_rows() / 2;
  const Result<uint64_t> free = options_.file_system->FreeBytes(options_.folder);
  if (free.ok() && *free < needed) {
    return {StatusCode::kDiskFull,
            StrCat("merging segments needs ", needed, " free bytes in ", options_.folder)};
  }
  SegmentMerge merge(std::move(inputs), directory_, &stopping_);
  TRIFECTA_RETURN_IF_ERROR(merge.Run());
  const MutexLock turn(&turn_);
  const MutexLock changing(files_->mutex());
  SegmentSet set = *layers_->view().index;
  merge.Commit(&set);
  Publish(std::move(set));
  Save();
  ++merges_;
  reported_ = StatusCode::kOk;
  layers_->epoch()->Reclaim();
  return Status::Ok();
}

Status IndexKeeper::IndexUnindexed() {
  constexpr std::chrono::seconds kLogInterval{5};
  std::chrono::steady_clock::time_point next_log{};
  for (size_t done = 1; !stopping_; ++done) {
    if (const Epoch::Guard guard(layers_->epoch()); !NeedsRepair(*layers_->view().index)) break;
    const MutexLock turn(&turn_);
    const MutexLock changing(files_->mutex());
    size_t left = 0;
    TRIFECTA_RETURN_IF_ERROR(IndexNextTablet(done == 1, &left));
    if (left == 0) break;
    if (const auto now = std::chrono::steady_clock::now(); left == 1 || now >= next_log) {
      options_.logger->Info(
          StrCat("indexed the items of ", done, " of ", done + left - 1, " base files"));
      next_log = now + kLogInterval;
    }
  }
  return Status::Ok();
}

Status IndexKeeper::IndexNextTablet(bool is_first, size_t* left) {
  const View& now = layers_->view();
  if (now.frozen != nullptr) return Status::Ok();  // a failed checkpoint has to finish first
  SegmentSet set = *Settled(*now.index);
  if (now.tablets.empty()) set.unindexed.clear();
  for (size_t i = 0; i < now.tablets.size(); ++i) {
    const WordRange range = now.tablets.RangeOf(i);
    if (set.Covers(range)) continue;
    if (MayHoldItems(now.tablets, i)) {
      const Tablet& tablet = *now.tablets[i];
      if (tablet.damaged() || ++*left > 1) continue;
      if (is_first && reported_ == StatusCode::kOk)
        options_.logger->Info("indexing items from the base files");
      const Status added = IndexUpdate(&set, directory_, options_.tablet_bytes).AddTablet(tablet);
      // The next call passes over a corrupt file.
      if (!health_->Note(added).ok()) return tablet.damaged() ? Status::Ok() : added;
      ++indexed_tablets_;
    }
    SubtractRange(&set.unindexed, range);
  }
  const bool has_changed = set.unindexed != now.index->unindexed;
  Publish(std::move(set));
  if (has_changed || *left > 0) Save();
  return Status::Ok();
}

// The work is retried every second, so each reason is logged once.
void IndexKeeper::Report(const Status& status) {
  if (status.ok() || stopping_ || reported_.exchange(status.code()) == status.code()) return;
  options_.logger->Warning(StrCat("cannot update the item index yet: ", status.message()));
}

void IndexKeeper::Describe(const View& view, IndexStats* stats) const {
  for (const LiveSegment& segment : view.index->segments) {
    ++stats->segments;
    stats->bytes += segment->file().bytes().size();
    stats->rows += segment->rows();
    stats->dead_rows += segment.dead_rows();
  }
  stats->merges = merges_;
  stats->indexed_tablets = indexed_tablets_;
  stats->merge_pending = !ChooseMerge(view, false).empty();
  stats->incomplete = NeedsRepair(*view.index);
}

}  // namespace trifecta::storage
