// Constants of the base file, shared by its writer and its reader: docs/internals/disk-format.md,
// "Base file". DO NOT CHANGE: files with them exist.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "storage/base/entry.h"

namespace trifecta::storage {

inline constexpr uint64_t kBaseMagic = 0x3145534142495254;  // "TRIBASE1"
inline constexpr uint32_t kBaseFormat = 1;
// Of a file that holds extended entries (storage/base/extended_entry.h). A superset of format 1.
inline constexpr uint32_t kExtendedBaseFormat = 2;
// Of a file that holds items: format 2 with an item index.
inline constexpr uint32_t kIndexedBaseFormat = 3;
// Of a compact file. If it holds items, it has an item index.
inline constexpr uint32_t kCompactBaseFormat = 4;
// Of a compact file that holds items, and no index of them.
inline constexpr uint32_t kItemBaseFormat = 5;
// Of a compact file that holds update stamps. It has no item index.
inline constexpr uint32_t kStampedBaseFormat = 6;
// Of a delta file, and of a file with compressed values. A superset of format 6.
inline constexpr uint32_t kLayeredBaseFormat = 7;
// Of a file that holds wide entries, whether or not it is a delta. A superset of format 7.
inline constexpr uint32_t kWideBaseFormat = 8;
// Of a file that holds expiries: format 8 with an expiry list.
inline constexpr uint32_t kExpiryBaseFormat = 9;
// Of a file that may hold large entries, and of every new file without partial words. A superset of
// format 9.
inline constexpr uint32_t kLargeBaseFormat = 10;
// Of a file that holds partial words. A superset of format 10.
inline constexpr uint32_t kPartialBaseFormat = 11;
constexpr bool IsKnownBaseFormat(uint32_t format) {
  return format >= kBaseFormat && format <= kPartialBaseFormat;
}

// How the words of a file are coded.
enum class Encoding : uint8_t {
  kCompatible,  // formats 1 to 3: at most 255 symbols of up to 8 bytes, and fixed entry heads
  kCompact,     // formats 4 to 11: thousands of symbols of up to 16 bytes, and trained entry heads
};
constexpr Encoding EncodingOf(uint32_t format) {
  return format >= kCompactBaseFormat ? Encoding::kCompact : Encoding::kCompatible;
}
inline constexpr size_t kCompatibleSymbolBytesMax = 8;

// A checksum covers a page, the unit in which the system reads a mapped file.
inline constexpr size_t kBasePageBytes = 4096;
// Zeros after each section's bytes, so that a reader may load 16 bytes at any offset in it.
inline constexpr size_t kSectionSlack = 16;

enum BaseSection : uint32_t {
  kEntries,    // buckets of front-coded entries, in order of their words
  kLabels,     // the double array: a label a unit
  kValues,     // the double array: a value a unit
  kChains,     // strings of single children, and what follows them
  kSymbols,    // symbol table of the suffixes
  kVersions,   // dictionary of versions
  kRanks,      // for each page of entries: its first bucket, and the live words before it
  kTops,       // the double array: for each unit the class of the greatest weight below it
  kBestTable,  // which nodes have lists of their best words, and where
  kBestLists,  // those
  kChecksums,  // CRC-32C of each page of the file before this section, the header's excepted
  kSectionCount,
};

struct SectionExtent {
  uint64_t offset;  // from the start of the file
  uint64_t bytes;   // without slack and padding
};

struct BaseHeader {
  uint64_t magic;
  uint32_t format;
  uint32_t header_crc;  // CRC-32C of the header's page with this field zero
  uint64_t file_bytes;
  uint64_t file_number;
  uint64_t live;
  uint64_t tombstones;
  uint64_t buckets;
  uint64_t min_time;  // what raw versions are relative to
  uint64_t max_time;
  uint32_t root;           // TrieValue
  uint32_t checksums_crc;  // CRC-32C of the checksum section
  uint64_t has_weights;    // 1: each bucket has a block of weights
  uint64_t weight_max;     // of the live words
  SectionExtent sections[kSectionCount];
  // The values of the entries, in their order, between kEntries and kLabels. Zero if there are
  // none.
  SectionExtent entry_values;
  // Between the values and kLabels in formats 3 and 4 with items. Only release 0.2.0 reads it.
  SectionExtent item_index;
  // In format 4: the number of entries for which the symbols and entry heads were trained.
  uint64_t trained_entries;
  uint64_t has_items;  // from format 6: 1 if the file holds items
  // The rest is zero before format 7. Both sections lie between the values and kLabels.
  SectionExtent dictionary;
  uint64_t dictionary_id;    // DictionaryIdOf
  uint64_t dictionary_cost;  // ValueEncoder::CostOf when it was trained
  SectionExtent filter;      // of a delta
  uint64_t replacing;        // entries with kReplacesLive
  // From format 9; zero if no entry is to be deleted. The section lies before kLabels too.
  SectionExtent expiry_list;
  uint64_t earliest_expiry;
  // From format 11: what each version in the dictionary has beyond kVersionBytes. That is a byte
  // which is 1 for partial words, and then their WordState::erased unless all of those are zero.
  uint64_t version_extra_bytes;
};
// In format 4, where the entry heads (storage/tablet/entry_heads.h) are in the header's page.
inline constexpr size_t kEntryHeadsOffset = 1024;
static_assert(sizeof(BaseHeader) <= kEntryHeadsOffset);

// Flags of an entry in format 7, beside those of storage/base/entry.h.
inline constexpr uint8_t kReplacesLive = 64;  // in a delta: the key is live in the layers below
inline constexpr uint8_t kPlainValue = 128;   // uncompressed, although the file has a dictionary

// What an entry adds to the number of live keys, modulo 2^64.
constexpr uint64_t LiveChangeOf(uint8_t flags) {
  return uint64_t{(flags & kTombstone) == 0} - uint64_t{(flags & kReplacesLive) != 0};
}

struct StoredValue {
  std::string_view bytes;
  bool compressed = false;
};

// A bucket's first byte.
inline constexpr uint8_t kBucketCountMask = 0x1f;   // entries, less one
inline constexpr unsigned kBucketVersionShift = 5;  // two bits: VersionMode
inline constexpr uint8_t kBucketHasFlags = 0x80;    // each entry has a flags byte

// A subtrie of at most this many words is written as one bucket.
inline constexpr size_t kBucketEntriesMax = 32;

// The bits of a bucket's depth field from this one on give the width of its values' lengths: 1 to
// 3, or 0 if it has no value block. So buckets without values pay neither a byte nor a branch.
inline constexpr unsigned kValueWidthShift = 11;

enum class VersionMode : uint8_t {
  kFirst = 0,   // all entries have the dictionary's first version
  kShared = 1,  // all have one version: varint dictionary code
  kCodes = 2,   // u8 width (1 to 3), then a code of that width for each entry
  kRaw = 3,     // u8 width (1..8), then for each: time - min_time in that width, u16 node
};

// In format 11, these are added to the width of VersionMode::kRaw.
inline constexpr uint8_t kRawWidthMask = 0x0f;
inline constexpr uint8_t kRawAllPartial = 0x10;  // each live entry is partial, and nothing erased
// A u32 mask of the partial entries follows the versions, then one of those whose
// WordState::erased is not zero, and then those versions.
inline constexpr uint8_t kRawPartialMasks = 0x20;

// Children of a node share a bucket only where their labels are of one kind: capitals, bytes of
// characters beyond ASCII, or others. A folded search looks for the first two nearly everywhere,
// and sees by the labels where there are none.
inline constexpr unsigned LabelKind(uint8_t label) {
  return label >= 0x80 ? 2 : label >= 'A' && label <= 'Z' ? 1 : 0;
}

// The first byte of a bucket's block of weights: this bit, and a mode. Mode 0: all weigh nothing;
// up to 7: one weight for all, in so many bytes; from 8 on: each has its own, in four bits or,
// where they are all set, a varint behind, of which there are mode - 8 bytes.
inline constexpr uint8_t kWeightVersionsFollow = 0x80;
inline constexpr uint8_t kWeightsSingly = 8;
inline constexpr uint8_t kWeightsMany = 127;  // as 8, with the bytes of varints in a u16 behind

// A node with more live words below it than this has a list of its best: on 3 million phrases 0.5
// bytes a word, and no search for ten reads more than a few buckets. From 64 words on it would be
// 0.9 bytes, from 256 on 0.3 and searches that take 1.1 times as long.
inline constexpr size_t kBestListWords = 128;
// Ten are asked for mostly, and one more says whether there is a next page.
inline constexpr size_t kBestWords = 11;

// An open hash table: a node's slot is BestSlotOf its base, or the next that is free behind it.
struct BestSlot {
  uint32_t base;
  uint32_t list;  // offset in kBestLists; kNoBestList: the slot is free
};
inline constexpr uint32_t kNoBestList = ~uint32_t{0};
inline size_t BestSlotOf(uint32_t base, size_t slots) {
  return static_cast<size_t>(uint64_t{base * 0x9e3779b1u} * slots >> 32);
}

struct RankSample {
  uint32_t bucket;  // offset of the first bucket that starts in the page or after it
  uint32_t live;    // live words before that bucket, less the replacing entries; signed
};

inline constexpr size_t kVersionBytes = 10;  // u64 time, u16 node
inline constexpr size_t kVersionExtraBytesMax = 1 + kVersionBytes;
// Codes of at most three bytes; a file holds about as many entries.
inline constexpr size_t kVersionDictionaryMax = 1u << 18;
inline constexpr unsigned kVersionCodeBytesMax = 3;

}  // namespace trifecta::storage
