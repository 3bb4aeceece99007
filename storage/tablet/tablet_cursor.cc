#include "storage/tablet/tablet_cursor.h"

#include <algorithm>
#include <type_traits>

namespace trifecta::storage {
namespace {

template <typename FileCursor>
constexpr bool kAscends = std::is_same_v<FileCursor, BaseCursor>;

// Negative if `a` is ahead in its direction.
template <typename FileCursor>
int ComparePlaces(const FileCursor& a, const FileCursor& b) {
  return kAscends<FileCursor> ? a.word().compare(b.word()) : b.word().compare(a.word());
}

void SeekWithin(BaseCursor* cursor, std::optional<std::string_view> key, const WordRange* range,
                const BaseProbe* probe) {
  if (probe != nullptr) return cursor->Seek(*probe);
  const std::string_view from = key.value_or("");
  cursor->Seek(range != nullptr && range->low > from ? range->low : from);
}

void SeekWithin(BaseReverseCursor* cursor, std::optional<std::string_view> key,
                const WordRange* range, const BaseProbe* /*probe*/) {
  if (range != nullptr && !range->end.empty() && (!key || range->end < *key)) key = range->end;
  key ? cursor->SeekBefore(*key) : cursor->SeekToLast();
}

}  // namespace

template <typename FileCursor>
void LayeredCursor<FileCursor>::AddSlices(const Tablet& tablet, size_t first_layer) {
  slices_.reserve(tablet.deltas.size());
  for (size_t i = std::max<size_t>(first_layer, 1); i < tablet.layers(); ++i) {
    slices_.emplace_back(tablet.layer(i).get(), &tablet.record.deltas[i - 1].range);
  }
}

template <typename FileCursor>
void LayeredCursor<FileCursor>::Seek(std::optional<std::string_view> key, const BaseProbe* probe) {
  if (has_base_) SeekWithin(&base_, key, nullptr, probe);
  if (slices_.empty()) return;
  failed_ = false;
  for (Slice& slice : slices_) {
    SeekWithin(&slice.cursor, key, slice.range, nullptr);
    Arrive(&slice);
  }
  PickSlices();
  Pick();
}

template <typename FileCursor>
const Status& LayeredCursor<FileCursor>::StatusOfAll() const {
  for (const Slice& slice : slices_) {
    if (!slice.cursor.status().ok()) return slice.cursor.status();
  }
  return base_.status();
}

template <typename FileCursor>
void LayeredCursor<FileCursor>::NextOfAll() {
  if (from_base_) base_.Next();
  if (from_slices_) {
    for (uint32_t rest = foremost_; rest != 0; rest &= rest - 1) {
      Slice& slice = slices_[std::countr_zero(rest)];
      slice.cursor.Next();
      Arrive(&slice);
    }
    PickSlices();
  }
  Pick();
}

template <typename FileCursor>
void LayeredCursor<FileCursor>::Arrive(Slice* slice) {
  const FileCursor& cursor = slice->cursor;
  const auto& [low, end] = *slice->range;
  failed_ |= !cursor.status().ok();
  slice->valid = cursor.valid() &&
                 (kAscends<FileCursor> ? end.empty() || cursor.word() < end : cursor.word() >= low);
}

template <typename FileCursor>
void LayeredCursor<FileCursor>::PickSlices() {
  foremost_ = 0;
  for (size_t i = 0; i < slices_.size(); ++i) {
    if (!slices_[i].valid) continue;
    const int order = foremost_ == 0 ? -1
                                     : ComparePlaces(slices_[i].cursor,
                                                     slices_[std::countr_zero(foremost_)].cursor);
    if (order < 0) foremost_ = 0;
    if (order <= 0) foremost_ |= 1U << i;
  }
}

template <typename FileCursor>
void LayeredCursor<FileCursor>::Pick() {
  from_base_ = base_.valid() && !failed_;
  from_slices_ = foremost_ != 0 && !failed_ && base_.status().ok();
  if (!from_base_ || !from_slices_) return;
  const int order = ComparePlaces(base_, entry());
  from_base_ = order <= 0;
  from_slices_ = order >= 0;
}

template class LayeredCursor<BaseCursor>;
template class LayeredCursor<BaseReverseCursor>;

}  // namespace trifecta::storage
