// Builds the inverted index of a base file or of a memtable's run.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace trifecta::storage {

struct IndexedItem {
  std::string_view key, body;
  uint64_t weight;
  uint64_t place;  // below 2^40; ItemIndex::PlaceOf returns it
};

// `items` are in strictly ascending order of their keys. The same items always give the same bytes,
// and none give none.
std::string BuildItemIndex(std::span<const IndexedItem> items);

}  // namespace trifecta::storage
