// Constants shared by the writer and the reader of segments: docs/internals/disk-format.md, "Item
// index".
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace trifecta::storage {

// Raise it with any change to the bytes of segments or their list, or to the tokens of an item
// that a release can have stored. A node rebuilds an index of another version from its entries.
inline constexpr uint32_t kIndexVersion = 5;
inline constexpr std::string_view kSegmentMagic = "TRIFSEG\n";
inline constexpr size_t kSegmentPageBytes = 4096;

inline constexpr uint32_t kRowsPerBlock = 8;
inline constexpr size_t kBlockOffsetBytes = 5, kChildOffsetBytes = 3;

// The first byte of the tokens that are not terms. No term begins with one of these.
inline constexpr char kTagTokenMark = 1, kSignTokenMark = 2, kIdentityTokenMark = 3;
inline constexpr char kEndTokenMark = 4, kAliasTokenMark = 5;
inline constexpr char kStartTokenMark = 6, kPartTokenMark = 7, kDetailsTokenMark = 8;
inline constexpr char kRepeatTokenMark = 9, kDigitsTokenMark = 10, kGramTokenMark = 11;
inline constexpr char kCellTokenMark = 12, kOriginTokenMark = 13, kLastTokenMark = kOriginTokenMark;
// Whether tokens with this first byte are looked up by prefix.
constexpr bool HasUnions(char first) {
  return static_cast<uint8_t>(first) >= kStartTokenMark && first != kGramTokenMark &&
         first != kOriginTokenMark;
}
inline constexpr size_t kTokenBytesMax = 320;
// A prefix whose terms would take more lists than this has one of its own, their union.
inline constexpr uint32_t kListsPerPrefixMax = 16;
// A list of up to this size is stored in its trie node.
inline constexpr size_t kInlineListBytesMax = 8;
inline constexpr size_t kNodeBytesMax = kTokenBytesMax + 256 * (1 + kChildOffsetBytes) + 64;

}  // namespace trifecta::storage
