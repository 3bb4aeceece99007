#include "storage/view/superseded_rows.h"

#include <algorithm>
#include <atomic>
#include <cassert>
#include <optional>

#include "storage/base/hash.h"
#include "storage/base/item.h"
#include "storage/base/key.h"
#include "storage/index/inversion.h"
#include "storage/index/rows.h"

namespace trifecta::storage {
namespace {

// A place has a tag in its upper half, and an index in its lower half. The tag names a segment,
// whose row is the index, or the frozen memtable, whose position is the index.
constexpr uint32_t kTagsOfEachKind = 1U << 30;

uint64_t TagOf(const LiveSegment& segment) { return segment->serial() % kTagsOfEachKind; }
// The count of freezes also grows when a purge gives the frozen records new positions.
uint64_t TagOfFrozen(const View& view) { return kTagsOfEachKind + view.freezes % kTagsOfEachKind; }

uint64_t FindPlace(const View& view, bool is_of_active, std::string_view key, const SortKey& row) {
  const Memtable* const frozen = is_of_active ? UnindexedFrozen(view) : nullptr;
  const MemtableRecord* const record = frozen == nullptr ? nullptr : frozen->Find(key);
  if (record != nullptr && record->has_slot)
    return TagOfFrozen(view) << 32 | record->slot()->position.load(std::memory_order_relaxed);
  const std::optional<SegmentSet::Place> place = view.index->Find(LeadOf(key), row);
  return place ? TagOf(view.index->segments[place->segment]) << 32 | place->row
               : Shadow::kUnknownPlace;
}

uint64_t FindAgain(const View& view, const Memtable& memtable, const Shadow& shadow) {
  const std::string_view key = shadow.record->word();
  const uint64_t place = FindPlace(view, &memtable != view.frozen, key,
                                   {0, shadow.weight, shadow.length, TextOf(key)});
  shadow.place.store(place, std::memory_order_relaxed);
  return place;
}

// Tells which source of a view has a place: a segment, or after those, the frozen memtable.
class Sources {
 public:
  static constexpr size_t kNone = SIZE_MAX;

  explicit Sources(const View& view) : segments_(view.index->segments) {
    for (const LiveSegment& segment : segments_) all_.push_back({TagOf(segment), segment->rows()});
    if (const Memtable* const frozen = UnindexedFrozen(view); frozen && frozen->items())
      all_.push_back({TagOfFrozen(view), frozen->items()->entered()});
  }

  // Returns kNone if the place is unknown or outdated.
  size_t Of(uint64_t place) const {
    const auto index = static_cast<uint32_t>(place);
    for (size_t i = 0; i < all_.size(); ++i) {
      if (all_[i].tag != place >> 32 || index >= all_[i].size) continue;
      return i < segments_.size() && segments_[i].IsDead(index) ? kNone : i;
    }
    return kNone;
  }
  uint32_t size(size_t source) const { return all_[source].size; }

 private:
  struct Source {
    uint64_t tag;
    uint32_t size;
  };

  const std::vector<LiveSegment>& segments_;
  std::vector<Source> all_;
};

}  // namespace

uint64_t PlaceOfOlderItem(const View& view, std::string_view key, const Lookup& older) {
  if (!IsItemBody(older.value.bytes())) return Shadow::kUnknownPlace;
  return FindPlace(view, true, key, RowOf(TextOf(key), older.weight, older.value.bytes()));
}

void RefreshPlaces(const View& view) {
  const Sources sources(view);
  for (const MemtableSet::Part& part : view.active.parts()) {
    const RecentItems* const items = part.memtable->items();
    if (items == nullptr) continue;
    items->shadows().Visit(items->shadows().begin(), {}, [&](const Shadow& shadow) {
      const uint64_t place = shadow.place.load(std::memory_order_relaxed);
      if (place != Shadow::kUnknownPlace && sources.Of(place) == Sources::kNone)
        FindAgain(view, *part.memtable, shadow);
      return true;
    });
  }
}

SupersededRows::SupersededRows(const View& view, std::string_view lead,
                               std::span<const MemtableMoment> moments)
    : index_(view.index),
      freezes_(view.freezes),
      lead_(lead),
      bitmaps_(view.index->segments.size() + 1) {
  for (const MemtableMoment& moment : moments)
    progress_.push_back({{moment.memtable, 0}, moment.memtable->items()->shadows().begin()});
}

bool SupersededRows::Precedes(const View& view, std::string_view lead,
                              std::span<const MemtableMoment> moments) const {
  const auto precedes = [](const Progress& own, const MemtableMoment& moment) {
    return own.limit.memtable == moment.memtable && own.limit.now <= moment.now;
  };
  return freezes_ == view.freezes && lead_ == lead && !index_.owner_before(view.index) &&
         !view.index.owner_before(index_) && std::ranges::equal(progress_, moments, precedes);
}

uint64_t SupersededRows::CountUnread(std::span<const MemtableMoment> moments) const {
  uint64_t unread = 0;
  for (size_t i = 0; i < moments.size(); ++i)
    unread += moments[i].memtable->items()->shadows().size() - progress_[i].next.index;
  return unread;
}

bool SupersededRows::Advance(const View& view, std::span<const MemtableMoment> moments,
                             size_t* lookups_left) {
  assert(Precedes(view, lead_, moments));
  const Sources sources(view);
  bool has_lookups = true;
  for (size_t i = 0; i < moments.size() && has_lookups; ++i) {
    const MemtableMoment& moment = progress_[i].limit = moments[i];
    const auto add = [&](const Shadow& shadow) {
      if (shadow.position >= moment.now) return false;
      uint64_t place = shadow.place.load(std::memory_order_relaxed);
      size_t source = sources.Of(place);
      if (source == Sources::kNone) {
        if (!shadow.record->word().starts_with(lead_)) return true;
        has_lookups = *lookups_left > 0;
        if (!has_lookups) return false;
        --*lookups_left;
        source = sources.Of(place = FindAgain(view, *moment.memtable, shadow));
        if (source == Sources::kNone) return true;  // a purge has removed the row
      }
      std::vector<uint64_t>& bitmap = bitmaps_[source];
      if (bitmap.empty()) bitmap.resize(BlocksOf(sources.size(source)));
      bitmap[static_cast<uint32_t>(place) / 64] |= uint64_t{1} << place % 64;
      return true;
    };
    progress_[i].next = moment.memtable->items()->shadows().Visit(progress_[i].next, lead_, add);
  }
  return has_lookups;
}

std::shared_ptr<const SupersededRows> SupersededRowsCache::Find(std::string_view lead) const {
  const MutexLock lock(&mutex_);
  return entries_[HashBytes(lead) % kEntries];
}

void SupersededRowsCache::Keep(std::string_view lead, std::shared_ptr<const SupersededRows> rows) {
  const MutexLock lock(&mutex_);
  entries_[HashBytes(lead) % kEntries].swap(rows);
}

}  // namespace trifecta::storage
