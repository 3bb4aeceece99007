// Reads the layers of a tablet as one, in either order: each key once, with its newest entry.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "storage/tablet/base_cursor.h"
#include "storage/tablet/base_reverse_cursor.h"
#include "storage/tablet/tablet.h"

namespace trifecta::storage {

// Not thread-safe. The tablet outlives it. Allocates only if there are deltas.
template <typename FileCursor>
class LayeredCursor {
 public:
  // Leaves out the layers below `first_layer`. Without a tablet, it is never valid.
  explicit LayeredCursor(const Tablet* tablet, size_t first_layer = 0)
      : base_(tablet == nullptr ? nullptr : tablet->file.get()),
        has_base_(tablet != nullptr && first_layer == 0) {
    if (tablet != nullptr && !tablet->deltas.empty()) AddSlices(*tablet, first_layer);
  }

  // Ascending, to the first entry at or above `key`; descending, to the first below it. Without a
  // key, to the very first. `probe` is a finished descent of the base file to the key, or null.
  void Seek(std::optional<std::string_view> key, const BaseProbe* probe = nullptr);
  void Next() { slices_.empty() ? base_.Next() : NextOfAll(); }

  bool valid() const { return from_slices_ || (from_base_ && base_.valid()); }
  // Ok at the end.
  const Status& status() const { return slices_.empty() ? base_.status() : StatusOfAll(); }

  // The newest and the oldest layer that have the current key.
  const FileCursor& entry() const {
    return from_slices_ ? slices_[std::bit_width(foremost_) - 1].cursor : base_;
  }
  const FileCursor& oldest() const {
    return from_base_ || !from_slices_ ? base_ : slices_[std::countr_zero(foremost_)].cursor;
  }
  std::string_view word() const { return entry().word(); }

 private:
  struct Slice {
    Slice(const BaseFile* file, const WordRange* of) : cursor(file), range(of) {}

    FileCursor cursor;
    const WordRange* range;
    bool valid = false;
  };

  void AddSlices(const Tablet& tablet, size_t first_layer);
  const Status& StatusOfAll() const;
  void NextOfAll();
  void Arrive(Slice* slice);
  void PickSlices();
  void Pick();

  FileCursor base_;
  bool has_base_;
  std::vector<Slice> slices_;  // oldest first
  uint32_t foremost_ = 0;      // a bit for each slice at the first of their keys
  bool failed_ = false;        // a slice
  bool from_base_ = true, from_slices_ = false;
};

using TabletCursor = LayeredCursor<BaseCursor>;
using ReverseTabletCursor = LayeredCursor<BaseReverseCursor>;

// Bytes that the current key shares with the previous one, at least.
inline size_t SharedOf(const TabletCursor& cursor) { return cursor.oldest().shared(); }

}  // namespace trifecta::storage
