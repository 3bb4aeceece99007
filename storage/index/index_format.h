// Constants of the item index, shared by its builder and its reader: docs/internals/disk-format.md,
// "Item index". DO NOT CHANGE: files with them exist.
#pragma once

#include <cstddef>
#include <cstdint>

namespace trifecta::storage {

// A tag is indexed as this byte followed by the tag. No term begins with it.
inline constexpr char kTagTokenMark = '\x01';

// A prefix that more tokens share has a list of its own, their union. So a term of a query opens at
// most this many lists.
inline constexpr uint32_t kListsPerPrefixMax = 16;

// The first eight bytes of every such token are repeated in a dense array, which a lookup searches
// first. That saves most of its cache misses.
inline constexpr uint32_t kTokensPerHead = 16;

// The weight (u64) and text length (u16) of every such rank are stored, to end searches early.
inline constexpr uint32_t kRanksPerBound = 256;
inline constexpr size_t kRankBoundBytes = 10;

// Where the owner of the index finds the item of a rank.
inline constexpr size_t kItemPlaceBytes = 5;

// A list is an array of ascending ranks of this width, unless a bitmap is no larger.
constexpr unsigned RankWidthFor(uint32_t items) {
  return items <= 1U << 16 ? 2 : items <= 1U << 24 ? 3 : 4;
}
constexpr size_t BitmapBytesFor(uint32_t items) { return (size_t{items} + 63) / 64 * 8; }

// Unions are sorted by their first token, then by the length of the prefix that their tokens share.
constexpr uint64_t UnionKeyOf(uint32_t first_token, size_t shared_bytes) {
  return uint64_t{first_token} << 8 | shared_bytes;
}

}  // namespace trifecta::storage
