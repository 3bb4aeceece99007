// Finds the rows of a collection that the memtables supersede, as bitmaps.
//
// A memtable has a shadow (storage/memtable/item_slot.h) for each item below it that it has
// changed. The shadow remembers where the item's row was last found, so filling the bitmaps mostly
// takes a few nanoseconds for each shadow. A remembered place stays valid until a checkpoint or a
// merge moves the row.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "storage/base/entry.h"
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

// An object serves one search, inside a guard of the epoch.
class SupersededRows {
 public:
  // `view` must outlive this object.
  explicit SupersededRows(const View& view)
      : view_(view), bitmaps_(view.index->segments.size() + 1) {}

  // Adds the rows of the collection that `memtable` superseded before the position `now`. Each
  // place that has to be looked up decrements `lookups_left`. Returns false, and leaves the bitmaps
  // incomplete, if that is not enough.
  bool Add(const Memtable& memtable, uint32_t now, std::string_view lead, size_t* lookups_left);

  // A bit for each row of a segment of the view. It is empty if no bit is set.
  std::span<const uint64_t> OfSegment(size_t segment) const { return bitmaps_[segment]; }
  // The same for each position of the frozen memtable.
  std::span<const uint64_t> OfFrozen() const { return bitmaps_.back(); }

 private:
  const View& view_;
  std::vector<std::vector<uint64_t>> bitmaps_;
};

}  // namespace trifecta::storage
