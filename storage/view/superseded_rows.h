// Finds the rows of a collection that the memtables supersede, as bitmaps.
//
// A memtable has a shadow (storage/memtable/item_slot.h) for each item below it that it has
// changed. The shadow remembers where the item's row was last found, so filling the bitmaps mostly
// takes a few nanoseconds for each shadow. A remembered place stays valid until a checkpoint or a
// merge moves the row. Shadows are only appended, so a search also continues the bitmaps of the
// search before it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/entry.h"
#include "storage/base/mutex.h"
#include "storage/view/view.h"

namespace trifecta::storage {

// Returns the frozen memtable, or null if there is none or the segments have its items.
inline const Memtable* UnindexedFrozen(const View& view) {
  return view.frozen_indexed ? nullptr : view.frozen;
}

// Returns the value of Shadow::place for the row that a write of `key` to the active memtables
// supersedes. `older` is the item below those. Inside a guard of the epoch.
uint64_t PlaceOfOlderItem(const View& view, std::string_view key, const Lookup& older);

// Finds the remembered places again whose rows have moved. Inside a guard of the epoch.
void RefreshPlaces(const View& view);

// A memtable with changed items, and the count of its positions that a search reads.
struct MemtableMoment {
  const Memtable* memtable;
  uint32_t now;
};

// The rows that the shadows of some memtables, up to some point, supersede. Methods that take a
// view or moments need a guard of the epoch.
class SupersededRows {
 public:
  // Has read no shadow yet.
  SupersededRows(const View& view, std::string_view lead, std::span<const MemtableMoment> moments);

  // Returns whether it is for these arguments, and has read no shadow beyond those moments. The
  // other methods that take such arguments require that.
  bool Precedes(const View& view, std::string_view lead,
                std::span<const MemtableMoment> moments) const;
  // Returns 0 if it has read all shadows up to those moments, or else about how many it lacks.
  uint64_t CountUnread(std::span<const MemtableMoment> moments) const;
  // Reads those shadows. Each place that has to be looked up decrements `lookups_left`. Returns
  // false, and stops early, if that is not enough.
  bool Advance(const View& view, std::span<const MemtableMoment> moments, size_t* lookups_left);

  // A bit for each row of a segment of the view. It is empty if no bit is set.
  std::span<const uint64_t> OfSegment(size_t segment) const { return bitmaps_[segment]; }
  // The same for each position of the frozen memtable.
  std::span<const uint64_t> OfFrozen() const { return bitmaps_.back(); }

 private:
  struct Progress {
    MemtableMoment limit;  // it has read no shadow beyond that
    LeadList<Shadow>::Cursor next;
  };

  // These three identify the layers. A view with the same ones has the same memtables.
  std::weak_ptr<const SegmentSet> index_;
  uint64_t freezes_;
  std::string lead_;
  std::vector<Progress> progress_;  // by memtable
  std::vector<std::vector<uint64_t>> bitmaps_;
};

// Keeps the latest SupersededRows of a few collections. Thread-safe.
class SupersededRowsCache {
 public:
  // May return null, or those of another collection.
  std::shared_ptr<const SupersededRows> Find(std::string_view lead) const;
  void Keep(std::string_view lead, std::shared_ptr<const SupersededRows> rows);

 private:
  static constexpr size_t kEntries = 8;

  mutable Mutex mutex_;
  std::array<std::shared_ptr<const SupersededRows>, kEntries> entries_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::storage
