#include "storage/item_indexer.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string_view>
#include <vector>

#include "storage/memtable/deferred_load.h"
#include "storage/view/index_update.h"
#include "storage/view/superseded_rows.h"

namespace trifecta::storage {
namespace {

constexpr uint64_t kShortTail = RecentItems::kShortTail;

bool AsksOnlyForMarks(const ItemQuery& query) {
  const auto& clauses = query.clauses().list();
  return query.text().empty() && query.relevance() == nullptr && !clauses.empty() &&
         std::ranges::all_of(clauses, &Clause::has_marks);
}

// Its checkpoint indexes it.
bool HasFrozenBacklog(const Layers& layers) {
  const Epoch::Guard guard(layers.epoch());
  const View& view = layers.view();
  return view.frozen != nullptr && !view.frozen_indexed && view.frozen->items() != nullptr &&
         view.frozen->items()->unindexed() > kShortTail;
}

// Whether a search of the collection would match so many items one by one that it had better wait.
bool HasLongBacklog(const Layers& layers, std::string_view lead) {
  constexpr uint64_t kRecordsMax = 4'096;
  const Epoch::Guard guard(layers.epoch());
  const View& view = layers.view();
  uint64_t records = 0;
  const auto count = [&](const Memtable* memtable) {
    const RecentItems* const items = memtable == nullptr ? nullptr : memtable->items();
    if (items == nullptr || items->unindexed() <= kRecordsMax / (view.active.size() + 1)) return;
    const auto all = [](const auto& /*marks*/) { return true; };
    items->VisitUnindexed(items->snapshot(), lead, all, [&](const ItemSlot& slot) {
      records += slot.record->word().starts_with(lead) ? 1 : 0;
      return records <= kRecordsMax;
    });
  };
  for (const MemtableSet::Part& part : view.active.parts()) count(part.memtable);
  count(UnindexedFrozen(view));
  return records > kRecordsMax;
}

// When the oldest record that is still deferred was written; the greatest time if there is none.
RecentItems::Time DeferredSince(const Layers& layers) {
  const Epoch::Guard guard(layers.epoch());
  const View& view = layers.view();
  auto since = RecentItems::Time::max();
  const auto note = [&since](const Memtable* memtable) {
    if (memtable != nullptr && memtable->items() != nullptr)
      since = std::min(since, memtable->items()->snapshot().deferred.written_at);
  };
  for (const MemtableSet::Part& part : view.active.parts()) note(part.memtable);
  if (!view.frozen_indexed) note(view.frozen);
  return since;
}

}  // namespace

bool ItemIndexer::IsCrowded() const {
  const Epoch::Guard guard(layers_->epoch());
  return std::ranges::any_of(layers_->view().active.parts(), [](const MemtableSet::Part& part) {
    return part.memtable->items() != nullptr && part.memtable->items()->is_crowded();
  });
}

void ItemIndexer::OnSearch(const SearchPlan& plan, bool may_wait) {
  constexpr std::chrono::seconds kPatience{5}, kTurn{1};
  // Listings, probes for a single item and searches for marks come from the node's own tasks.
  const auto* const terms = std::get_if<TermQuery>(&plan.query);
  if (terms == nullptr || terms->parsed->is_listing() ||
      (plan.limit <= 1 && plan.count == nullptr) || AsksOnlyForMarks(*terms->parsed))
    return;
  const Clock::time_point now = Clock::now();
  searched_.Note(plan.prefix, now);
  const auto is_behind = [&] { return HasLongBacklog(*layers_, plan.prefix); };
  if (!background_ || !may_wait || !is_behind()) return;
  // If the index takes longer, the searches match the items in turns, which leaves it the CPUs.
  IndexProgress& progress = *layers_->index_progress();
  progress.Await(now + std::min<Clock::duration>(kPatience, (plan.deadline.at - now) / 2),
                 is_behind);
  while (is_behind() && Clock::now() < plan.deadline.at) {
    Clock::time_point turn = next_turn_;
    if (turn <= Clock::now() && next_turn_.compare_exchange_strong(turn, Clock::now() + kTurn))
      return;
    progress.Await(std::min(turn, plan.deadline.at), is_behind);
  }
}

void ItemIndexer::Prepare(BatchRuns* runs, uint64_t run_bytes) {
  constexpr uint64_t kLargeWriteBytes = 256 << 10;
  constexpr std::chrono::milliseconds kPatiencePerItem{2}, kPatienceMax{500};
  if (runs->count() < 2) return;
  if (background_ && IsCrowded()) {
    const auto patience =
        std::min(kPatienceMax, kPatiencePerItem * static_cast<int64_t>(runs->count()));
    layers_->index_progress()->Await(Clock::now() + patience, [this] { return IsCrowded(); });
  }
  if (runs->bytes() < kLargeWriteBytes) return runs->Build(run_bytes);
  const MutexLock turn(&building_);
  runs->Build(run_bytes);
}

void ItemIndexer::OnApplied(const MemtableSet& active) {
  constexpr uint64_t kForegroundTailMax = 32;
  for (const MemtableSet::Part& part : active.parts()) {
    RecentItems* const items = part.memtable->items();
    if (items == nullptr) continue;
    const auto [tail, has_runs_to_merge] = [&] {
      const Epoch::Guard guard(layers_->epoch());
      return std::pair(items->tail_size(), items->has_runs_to_merge());
    }();
    if (!background_) {
      if (tail >= kForegroundTailMax || has_runs_to_merge) Index(items, false);
    } else if (tail > 0 || has_runs_to_merge) {
      if (task_ == nullptr) {
        task_ = std::make_unique<BackgroundTask>([this] {
          do {
            IndexAndPause();
          } while (!stopping_ && DeferredSince(*layers_) != kNever);
          return true;
        });
      }
      if (waiting_since_.load() == kNever) waiting_since_ = Clock::now();
      return task_->Request();
    }
  }
}

uint64_t ItemIndexer::Backlog(const Layers& layers) {
  const Epoch::Guard guard(layers.epoch());
  uint64_t records = 0;
  for (const MemtableSet::Part& part : layers.view().active.parts()) {
    if (const RecentItems* items = part.memtable->items()) records += items->unindexed();
  }
  return records;
}

uint64_t ItemIndexer::LagMillis() const {
  const Clock::time_point waiting = waiting_since_,
                          since =
                              std::min({waiting, working_since_.load(), DeferredSince(*layers_)});
  if (Backlog(*layers_) <= kShortTail && !HasFrozenBacklog(*layers_)) return 0;
  const Clock::time_point now = Clock::now();
  return 1 + std::chrono::floor<std::chrono::milliseconds>(now - std::min(now, since)).count();
}

bool ItemIndexer::Index(RecentItems* items, bool defers) const {
  const auto find = [this](const RecentItems::Records& records) {
    const Epoch::Guard guard(layers_->epoch());
    return FindKnownBodies(layers_->view(), records);
  };
  const std::shared_ptr<const SegmentSet> segments = [this] {
    const Epoch::Guard guard(layers_->epoch());
    return layers_->view().index;
  }();
  const auto is_searched = [this](std::string_view lead) { return HasVisitors(lead); };
  std::optional<RecentItems::Deferral> deferral;
  if (defers) deferral = {Clock::now(), working_since_, is_searched};
  return items->Index(*segments, find, deferral);
}

bool ItemIndexer::IndexTails(bool may_defer) {
  using enum DeferredLoad::Step;
  std::vector<std::pair<std::shared_ptr<RecentItems>, DeferredLoad::Step>> all;
  {
    const Epoch::Guard guard(layers_->epoch());
    const View& view = layers_->view();
    const Clock::time_point now = Clock::now();
    for (const MemtableSet::Part& part : view.active.parts()) {
      RecentItems* const items = part.memtable->items();
      if (items == nullptr) continue;
      DeferredLoad::Step step = may_defer ? kDefer : kIndex;
      if (const RecentItems::Deferred& deferred = items->snapshot().deferred;
          deferred.records > 0) {
        step =
            DeferredLoad{deferred.records,       part.memtable->entries(), now - deferred.first_at,
                         now - deferred.last_at, items->is_wanted(),       view.frozen != nullptr}
                .NextStep();
      }
      all.emplace_back(items->shared_from_this(), step);
    }
  }
  bool has_indexed = false;
  for (const auto& [items, step] : all) {
    has_indexed |= Index(items.get(), step != kIndex);
    if (step == kCheckpoint) request_checkpoint_();
  }
  return has_indexed;
}

// The pause lets writes accumulate, so that they make few runs and keep their CPUs. It ends when
// somebody waits for the next round. Without visitors it is longer, because each round copies the
// overlays and the smallest runs.
void ItemIndexer::IndexAndPause() {
  constexpr Clock::duration kPauseMax = std::chrono::milliseconds(250);
  const Clock::time_point began = Clock::now();
  const Clock::duration pause_min =
      std::chrono::milliseconds(searched_.HasAnySince(began - std::chrono::seconds(1)) ? 5 : 25);
  working_since_ = std::min(working_since_.load(), waiting_since_.load());
  waiting_since_ = kNever;
  if (IndexTails(true)) layers_->index_progress()->Notify();
  if (!HasFrozenBacklog(*layers_)) working_since_ = kNever;
  const Clock::time_point until =
      Clock::now() + std::clamp(3 * (Clock::now() - began), pause_min, kPauseMax);
  layers_->index_progress()->Pause(until, [this] { return IsCrowded(); });
}

}  // namespace trifecta::storage
