// The sketch of a row: the parts of the item's text and aliases in order, a byte for each.
//
// Posting lists say which words an item has, but not where. That byte, the part's head, is a hash
// of its first two letters. It is enough to tell that "york new" is no phrase of "New York City"
// without reading the item. A sketch may admit a phrase that the item lacks, but never denies one
// that it has. docs/internals/disk-format.md, "Sketch", has the bytes.
#pragma once

#include <bit>
#include <bitset>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "storage/base/coding.h"
#include "storage/relevance/text_parts.h"

namespace trifecta::storage {

using Heads = std::bitset<256>;

// The heads of the parts that begin with these folded letters, of which there is at least one.
Heads HeadsOf(std::string_view letters);

class Sketch {
 public:
  // A bit for each part, and one for the end.
  using Places = uint64_t;
  // Where the phrases of some words may go on: all of them, those that began a text or an alias,
  // and those that began the text.
  struct Phrases {
    Places any = 0, of_names = 0, of_start = 0;

    void Add(const Phrases& other) {
      *this = {any | other.any, of_names | other.of_names, of_start | other.of_start};
    }
  };
  // An item with more parts has an empty sketch, which admits everything.
  static constexpr size_t kPartsMax = 63;
  // The work of reading and testing one, in the steps of Deadline.
  static constexpr size_t kSteps = 12;

  explicit Sketch(std::string_view bytes) {
    Decoder from(bytes);
    inner_ = from.Varint();
    aliases_ = from.Varint();
    subtitles_ = from.Varint();
    heads_ = from.rest().substr(0, kPartsMax);
  }

  // Before the first word.
  Phrases Start() const { return {UINT64_MAX, aliases_ | 1, 1}; }
  Phrases After(Phrases phrases, std::span<const Heads> words) const {
    for (const Heads& heads : words.first(heads_.empty() ? 0 : words.size())) {
      Places found = 0;
      for (Places rest = phrases.any & (end() - 1); rest != 0; rest &= rest - 1) {
        const int part = std::countr_zero(rest);
        found |= Places{heads[static_cast<uint8_t>(heads_[part])]} << part;
      }
      phrases = {Following(found), Following(found & phrases.of_names),
                 Following(found & phrases.of_start)};
    }
    return phrases;
  }
  // Whether one of the phrases may be a whole name.
  bool IsName(const Phrases& phrases) const {
    return (phrases.of_names & (aliases_ | subtitles_ | end())) != 0;
  }

 private:
  Places end() const { return Places{1} << heads_.size(); }
  // A match may run on to the end of its chunk. The carry of the sum does so too.
  Places Following(Places parts) const {
    const Places next = parts << 1;
    return next | (((next & inner_) + inner_) ^ inner_);
  }

  Places inner_;      // parts that do not begin a chunk, or continue its digits
  Places aliases_;    // that begin a further name
  Places subtitles_;  // that follow a name within its text
  std::string_view heads_;
};

// Reuses its memory from item to item.
class SketchWriter {
 public:
  // The item's text, and then each alias.
  void Add(const TextParts& text);
  // Ends the item. The bytes are valid until the next call.
  std::string_view Finish();

 private:
  Sketch::Places inner_ = 0, aliases_ = 0, subtitles_ = 0;
  std::string heads_, bytes_;
};

}  // namespace trifecta::storage
