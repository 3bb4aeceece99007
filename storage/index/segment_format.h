// Constants shared by the writer and the reader of segments: docs/internals/disk-format.md, "Item
// index".
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace trifecta::storage {

// Raise it with any change to the bytes of segments or their list, or to the tokens of an item
// that a release can have stored. A node rebuilds an index that it cannot read from its entries.
inline constexpr uint32_t kIndexVersion = 9;
// Version 8 only lacks the lists of numbers, and tokens of more than 320 bytes.
constexpr bool IsReadableIndex(uint32_t version) {
  return version == 8 || version == kIndexVersion;
}
inline constexpr std::string_view kSegmentMagic = "TRIFSEG\n";
inline constexpr size_t kSegmentPageBytes = 4096;

inline constexpr size_t kRowOffsetBytes = 5, kChildOffsetBytes = 3;

inline constexpr char kTermMark = 0;  // stands for no mark
// The first byte of the tokens that are no terms or words of a text. None of those begins with one.
inline constexpr char kTagTokenMark = 1, kIdentityTokenMark = 2, kGramTokenMark = 3;
inline constexpr char kOriginTokenMark = 4;
// It precedes the words of details, and their own marks.
inline constexpr char kDetailsTokenMark = 5;
inline constexpr char kGapTokenMark = 7, kZerosTokenMark = 8;
inline constexpr char kRepeatTokenMark = 9, kCellTokenMark = 10, kLastTokenMark = kCellTokenMark;
// Whether the lists of tokens with this first byte are looked up by prefix.
constexpr bool HasUnions(char first) { return static_cast<uint8_t>(first) >= kRepeatTokenMark; }
inline constexpr size_t kTokenBytesMax = 1088;  // a tag and its mark, with room
// A prefix whose terms would take more lists than this has one of its own, their union.
inline constexpr uint32_t kListsPerPrefixMax = 16;
// A list of up to this size is stored in its trie node.
inline constexpr size_t kInlineListBytesMax = 8;
// So many of the names of a part's numbers get a column.
inline constexpr size_t kNumberColumnsMax = 32;
inline constexpr size_t kNodeBytesMax = kTokenBytesMax + 256 * (1 + kChildOffsetBytes) + 96;

}  // namespace trifecta::storage
