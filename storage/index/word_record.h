// The record of a row: the numbers of the words of an item's names and short details, in their
// order.
//
// Postings say which words an item has, but not where. The record tells that "york new" is no
// phrase of "New York City" by comparing numbers, without reading the item.
// docs/internals/disk-format.md, "Word record", has the bytes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "storage/base/coding.h"
#include "storage/index/dictionary.h"
#include "storage/relevance/text_parts.h"

namespace trifecta::storage {

// A bit for each TextPart of an item, and one for the end.
using Places = uint64_t;

class WordRecord {
 public:
  // An item whose names have more parts has an empty record. The short details follow if all fit.
  static constexpr size_t kPartsMax = 63;
  // A slot is the number of a word, shifted left, with these flags.
  enum SlotFlag : uint32_t { kAtNextPlace = 1, kEndsChunk = 2, kAccented = 4 };
  static constexpr unsigned kSlotFlagBits = 3;
  // The work of reading and testing one, in the steps of Deadline.
  static constexpr size_t kSteps = 6;

  // Where some words begin: all of them, and those with each flag.
  struct Found {
    Places all = 0, to_chunk_end = 0, accented = 0;
  };

  explicit WordRecord(std::string_view bytes) {
    Decoder from(bytes);
    inner_ = from.Varint();
    name_begins_ = from.Varint();
    name_ends_ = from.Varint();
    if ((name_ends_ & kHasDetails) != 0) details_ = from.Varint();
    slots_ = from.rest();
    slot_bytes_ -= inner_ & kIsNarrow;
    inner_ &= ~kIsNarrow;
  }

  // Begins the record of the first `parts` of the text. Their slots follow.
  static void AppendHead(const TextParts& text, size_t parts, std::string* to);
  // Appends a record with `renumber(number)` for each number; nothing if one does not fit a slot.
  // If it `may_narrow`, the slots get three bytes where all of them allow that.
  static void AppendRenumbered(std::string_view bytes, const auto& renumber, bool may_narrow,
                               std::string* to) {
    const WordRecord record(bytes);
    if (record.empty()) return;
    const size_t begin = to->size();
    to->append(bytes.substr(0, bytes.size() - record.slots_.size()));
    (*to)[begin] = static_cast<char>((*to)[begin] & ~kIsNarrow);
    const size_t first = to->size();
    uint32_t bits = 0;
    for (size_t at = 0; at + record.slot_bytes_ <= record.slots_.size(); at += record.slot_bytes_) {
      const uint32_t slot = record.SlotAt(at, record.slot_bytes_),
                     number = renumber(slot >> kSlotFlagBits);
      if (number > UINT32_MAX >> kSlotFlagBits) return to->resize(begin);
      bits |= number << kSlotFlagBits;
      PutFixed(to, number << kSlotFlagBits | slot % (1U << kSlotFlagBits));
    }
    if (may_narrow && bits >> 8 * (kSlotBytes - 1) == 0) Narrow(begin, first, to);
  }

  // Such a record says nothing about its item.
  bool empty() const { return slots_.empty(); }
  // The parts that continue a chunk, or its digits after a space.
  Places inner() const { return inner_; }
  Places name_begins() const { return name_begins_; }
  // The places right after a name.
  Places name_ends() const { return name_ends_ & ~kHasDetails; }
  // The first part of each detail, with which no phrase goes on.
  Places detail_begins() const { return details_ >> 1 & ~Places{1}; }
  // The item has words that the record does not.
  bool lacks_short_details() const { return (details_ & kLacksShortDetails) != 0; }
  bool has_prose() const { return (details_ & kHasProse) != 0; }
  // Whether the item may have a word that Find misses, in the places where the word is sought.
  bool MayLack(bool in_short_details, bool in_prose) const {
    return empty() || (in_short_details && lacks_short_details()) || (in_prose && has_prose());
  }

  // `words` ascend, and are not empty.
  Found Find(std::span<const WordSpan> words) const {
    return slot_bytes_ == kSlotBytes ? FindIn<kSlotBytes>(words) : FindIn<kSlotBytes - 1>(words);
  }
  // Where a phrase may go on. A match may run to the end of its chunk, as the sum's carry does.
  Places Following(Places parts) const {
    const Places next = parts << 1;
    return next | (((next & inner_) + inner_) ^ inner_);
  }

 private:
  static constexpr size_t kSlotBytes = sizeof(uint32_t);
  // No chunk goes on, no name ends and no detail begins at the first place, which leaves room for
  // these.
  static constexpr Places kIsNarrow = 1;                          // in `inner_`
  static constexpr Places kHasDetails = 1;                        // in `name_ends_`
  static constexpr Places kHasProse = 1, kLacksShortDetails = 2;  // in `details_`

  // A narrow slot is read with the byte before it, which the head provides for the first.
  uint32_t SlotAt(size_t at, size_t bytes) const {
    const size_t lacking = kSlotBytes - bytes;
    return LoadFixed<uint32_t>(slots_.data() + at - lacking) >> 8 * lacking;
  }
  // Each graded row passes this loop for each term, so the size of a slot is a constant in it.
  template <size_t kBytes>
  Found FindIn(std::span<const WordSpan> words) const {
    const uint32_t least = words.front().begin, width = words.back().end - least;
    Found found;
    unsigned place = 0;
    for (size_t at = 0; at + kBytes <= slots_.size(); at += kBytes) {
      const uint32_t slot = SlotAt(at, kBytes), number = slot >> kSlotFlagBits;
      place += slot & kAtNextPlace;
      if (number - least >= width || (words.size() > 1 && !IsAmong(words, number))) continue;
      const Places bit = Places{1} << place % 64;
      found.all |= bit;
      found.to_chunk_end |= (slot & kEndsChunk) != 0 ? bit : 0;
      found.accented |= (slot & kAccented) != 0 ? bit : 0;
    }
    return found;
  }
  // Of the record from `begin` to the end of `bytes`, whose slots begin at `first`.
  static void Narrow(size_t begin, size_t first, std::string* bytes);

  static bool IsAmong(std::span<const WordSpan> words, uint32_t number) {
    const WordSpan* last = words.data();  // that does not begin after the number
    for (size_t count = words.size(); count > 1; count -= count / 2)
      last += last[count / 2].begin <= number ? count / 2 : 0;
    return number < last->end;
  }

  Places inner_, name_begins_, name_ends_, details_ = 0;
  std::string_view slots_;
  size_t slot_bytes_ = kSlotBytes;
};

}  // namespace trifecta::storage
