// The record of a row: the numbers of the words of an item's text and aliases, in their order.
//
// Postings say which words an item has, but not where. The record tells that "york new" is no
// phrase of "New York City" by comparing numbers, without reading the item.
// docs/internals/disk-format.md, "Word record", has the bytes.
#pragma once

#include <algorithm>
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
  // An item with more parts has an empty record.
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
    slots_ = from.rest();
  }

  // Begins the record of these parts. Their slots follow.
  static void AppendHead(const TextParts& text, std::string* to);
  // Appends a record with `renumber(number)` for each number; nothing if one does not fit a slot.
  static void AppendRenumbered(std::string_view bytes, const auto& renumber, std::string* to) {
    const size_t begin = to->size();
    to->append(bytes);
    for (size_t at = to->size() - WordRecord(bytes).slots_.size(); at + kSlotBytes <= to->size();
         at += kSlotBytes) {
      const auto slot = LoadFixed<uint32_t>(&(*to)[at]);
      const uint32_t number = renumber(slot >> kSlotFlagBits);
      if (number > UINT32_MAX >> kSlotFlagBits) return to->resize(begin);
      StoreFixed(&(*to)[at], number << kSlotFlagBits | slot % (1U << kSlotFlagBits));
    }
  }

  // Such a record says nothing about its item.
  bool empty() const { return slots_.empty(); }
  // The parts that continue a chunk, or its digits after a space.
  Places inner() const { return inner_; }
  Places name_begins() const { return name_begins_; }
  // The places right after a name.
  Places name_ends() const { return name_ends_; }

  // `words` ascend, and are not empty.
  Found Find(std::span<const WordSpan> words) const {
    const uint32_t least = words.front().begin, width = words.back().end - least;
    Found found;
    unsigned place = 0;
    for (size_t at = 0; at + kSlotBytes <= slots_.size(); at += kSlotBytes) {
      const auto slot = LoadFixed<uint32_t>(slots_.data() + at);
      const uint32_t number = slot >> kSlotFlagBits;
      place += slot & kAtNextPlace;
      if (number - least >= width || (words.size() > 1 && !IsAmong(words, number))) continue;
      const Places bit = Places{1} << place % 64;
      found.all |= bit;
      found.to_chunk_end |= (slot & kEndsChunk) != 0 ? bit : 0;
      found.accented |= (slot & kAccented) != 0 ? bit : 0;
    }
    return found;
  }
  // Where a phrase may go on. A match may run to the end of its chunk, as the sum's carry does.
  Places Following(Places parts) const {
    const Places next = parts << 1;
    return next | (((next & inner_) + inner_) ^ inner_);
  }

 private:
  static constexpr size_t kSlotBytes = sizeof(uint32_t);

  static bool IsAmong(std::span<const WordSpan> words, uint32_t number) {
    const WordSpan* last = words.data();  // that does not begin after the number
    for (size_t count = words.size(); count > 1; count -= count / 2)
      last += last[count / 2].begin <= number ? count / 2 : 0;
    return number < last->end;
  }

  Places inner_, name_begins_, name_ends_;
  std::string_view slots_;
};

}  // namespace trifecta::storage
