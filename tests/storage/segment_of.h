// Builds a segment in memory from a model's entries.
#pragma once

#include <cstddef>
#include <vector>

#include "storage/index/inversion.h"
#include "storage/index/segment_set.h"
#include "tests/storage/item_model.h"

namespace trifecta::storage {

// Of the entries whose position is `first` modulo `step`.
inline LiveSegment SegmentOf(const test::EntryMap& entries, size_t first = 0, size_t step = 1) {
  std::vector<IndexedItem> items;
  for (size_t i = 0; const auto& [key, state] : entries) {
    if (i++ % step == first) items.push_back({key, state.value.bytes(), state.weight});
  }
  return LiveSegment(*BuildSegment(items, nullptr));
}

}  // namespace trifecta::storage
