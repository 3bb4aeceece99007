// Inverts items in memory: puts them in rank order, and finds the ranks of each term and tag.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/item.h"
#include "storage/index/item_tokens.h"
#include "storage/index/segment.h"

namespace trifecta::storage {

struct IndexedItem {
  std::string_view key, body;
  uint64_t weight;
  uint64_t place = 0;  // for the caller
};

// What an index stores of an item, and orders it by.
inline SortKey RowOf(std::string_view id, uint64_t weight, std::string_view body) {
  return {0, weight, TextLengthOf(id, body), id};
}

// The items of one collection.
struct Inversion {
  // Takes those of the first lead off the front of `items`, which are in strictly ascending order
  // of their keys and outlive the result.
  explicit Inversion(std::span<const IndexedItem>* items);

  uint32_t tokens() const { return static_cast<uint32_t>(token_ends.size() - 1); }
  // In byte order.
  std::string_view Token(uint32_t i) const {
    return {token_bytes.data() + token_ends[i], token_ends[i + 1] - token_ends[i]};
  }
  // The ascending ranks in the list of a token, and its postings as a word. One may be empty.
  std::span<const uint32_t> Ranks(uint32_t i) const { return Entries(2 * i); }
  std::span<const uint32_t> Postings(uint32_t i) const { return Entries(2 * i + 1); }
  std::span<const uint32_t> Entries(uint32_t list) const {
    return {entries.data() + entry_ends[list], entries.data() + entry_ends[list + 1]};
  }

  struct Row {
    uint64_t weight;
    uint32_t length, record_bytes;
    const IndexedItem* item;
  };
  std::string_view lead;
  std::vector<Row> rows;            // by rank
  std::string records;              // by rank, with the numbers that index `numbers`
  std::vector<uint32_t> numbers;    // of the words in a segment
  std::vector<Position> positions;  // by rank
  std::string item_numbers;         // by rank, each after its length; see ForwardRecord
  std::string token_bytes;
  std::vector<uint32_t> token_ends = {0}, entry_ends = {0}, entries;
};

// `items` are as for Inversion. Without a directory, the segment is in memory and this cannot fail.
// `places`, unless null, gets that of each row.
Result<SegmentPtr> BuildSegment(std::span<const IndexedItem> items, IndexDirectory* directory,
                                std::vector<uint32_t>* places = nullptr);

}  // namespace trifecta::storage
