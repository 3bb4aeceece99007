// Entry heads: the meaning of the first byte of a bucket entry.
//
// The byte indexes a table of 256 heads. A head gives the entry's shared length and the number of
// its codes, each exactly or as a base for a varint. A head may also hold the codes, so that the
// most frequent short suffixes ("s", "ed") take no further byte. Format 4 trains the table for each
// file; earlier formats have a fixed one.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "storage/base/coding.h"

namespace trifecta::storage {

// As stored.
struct EntryHead {
  static constexpr uint8_t kCountMask = 0x1f;
  static constexpr uint8_t kSharedFollows = 0x20;  // a varint is added to `shared`
  static constexpr uint8_t kCountFollows = 0x40;   // then one to the count
  static constexpr uint8_t kHasCodes = 0x80;       // the codes are here, not in the entry
  static constexpr size_t kCodesMax = 2;

  uint8_t shared = 0;
  uint8_t count_and_flags = 0;
  std::array<uint8_t, kCodesMax> codes{};

  unsigned count() const { return count_and_flags & kCountMask; }
  bool Has(uint8_t flags) const { return (count_and_flags & flags) != 0; }
  // Where the codes are if the entry would have them at `in_entry`, and how much of it they take.
  // Whether a head has codes is unpredictable, so these avoid a branch.
  const uint8_t* CodesAt(const uint8_t* in_entry) const {
    const uint8_t* const places[] = {in_entry, codes.data()};
    return places[count_and_flags / kHasCodes];
  }
  size_t BytesInEntry(size_t count) const {
    return count & (size_t{count_and_flags} / kHasCodes - 1);
  }
  bool IsValid() const { return !Has(kHasCodes) || (count() <= kCodesMax && !Has(kCountFollows)); }
  bool operator==(const EntryHead&) const = default;
};
using EntryHeads = std::array<EntryHead, 256>;
static_assert(sizeof(EntryHeads) == 1024);

// The table of formats 1 to 3: four bits for each length, of which 15 continues in a varint.
inline constexpr EntryHeads kFixedEntryHeads = [] {
  EntryHeads heads;
  for (unsigned byte = 0; byte < heads.size(); ++byte) {
    const unsigned shared = byte >> 4, count = byte & 15;
    heads[byte].shared = static_cast<uint8_t>(shared);
    heads[byte].count_and_flags =
        static_cast<uint8_t>(count | (shared == 15 ? EntryHead::kSharedFollows : 0) |
                             (count == 15 ? EntryHead::kCountFollows : 0));
  }
  return heads;
}();

// Chooses the heads that save the most bytes in a sample of entries.
class EntryHeadTrainer {
 public:
  void Add(size_t shared, std::span<const uint8_t> codes);
  // The result can express any entry.
  EntryHeads Train();

 private:
  std::vector<uint32_t> candidates_;  // heads, once for each byte that they would save
};

// Immutable and thread-safe.
class EntryWriter {
 public:
  explicit EntryWriter(const EntryHeads& heads);

  // Whether the heads can express any entry. Write requires it.
  bool IsComplete() const;
  const EntryHeads& heads() const { return heads_; }

  // Writes the head byte and its varints, at most 5 bytes, and advances `to`. Returns whether the
  // codes must follow.
  bool Write(size_t shared, std::span<const uint8_t> codes, uint8_t** to) const;

 private:
  // The last row and column stand for all greater lengths too.
  static constexpr size_t kRows = 256, kColumns = 32;
  static constexpr uint16_t kNone = 256;
  static constexpr unsigned kCodeSlotBits = 12;

  static size_t CodeSlotOf(uint32_t head) { return head * 0x9e3779b1 >> (32 - kCodeSlotBits); }

  EntryHeads heads_;
  std::array<std::array<uint16_t, kColumns>, kRows> by_lengths_{};
  // Heads with codes, by hash. One that collides with an earlier one is not used.
  std::array<uint8_t, size_t{1} << kCodeSlotBits> by_codes_{};
};

}  // namespace trifecta::storage
