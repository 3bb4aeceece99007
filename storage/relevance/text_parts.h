// Texts as relevance sees them: their folded letters in one string, divided into parts.
//
// A match begins at a part, and may run on to the end of its chunk. "T-Shirt 1.5kg" has the chunks
// "tshirt" and "15kg", the words "t", "shirt" and "15kg", and in the last word the parts "1", "5"
// and "kg". A capital in camelCase begins a part too.
//
// Indexes hold tokens of these parts, and replicas must agree on them: a change needs a new
// kIndexVersion and a new protocol version.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace trifecta::storage {

struct TextPart {
  // The largest unit that begins with the part. Spaces end chunks, and punctuation ends words.
  enum Begins : uint8_t { kNothing, kPart, kWord, kChunk, kText };
  // The item's text or an alias, or one of its details (storage/base/details.h).
  enum Source : uint8_t { kName, kShort, kProse };

  uint32_t begin = 0, word_end = 0, chunk_end = 0;  // in the letters
  uint16_t ampersand_end = 0;                       // in its text, of an & right before it
  uint16_t text = 0;  // its index among the texts; in prose, each chunk is a text
  Source source = kName;
  Begins begins = kNothing;
  char separator = 0;  // between a digit and this one: '.' (also for a comma), '/', or else '-'
  bool is_grouping = false;    // that separator does not change the number, as in 10,000 or 205/55
  bool follows_point = false;  // it is a number like .5
  bool unspaced = false;       // it is a letter of a script without spaces
  bool begins_name = false;    // it begins its text, or follows a qualifier, as in jQuery.ajax
  bool ends_name = false;      // its chunk ends the text, or precedes its first " - ", " (" or ": "

  bool IsWholeUpTo(size_t end) const { return end == word_end || end == chunk_end; }
};

// Reuses its memory from one Assign to the next.
class TextParts {
 public:
  explicit TextParts(bool simplifies_han = false) : simplifies_han_(simplifies_han) {}

  // Starts again with these names.
  void Assign(std::span<const std::string_view> texts);
  // Appends a text that lies at `offset` in the item's details, to which its sources then refer.
  // Earlier views and pointers become invalid, and so does the identity.
  void AddDetail(std::string_view text, size_t offset, TextPart::Source source);

  std::span<const TextPart> parts() const { return parts_; }
  std::span<const TextPart> name_parts() const { return parts().first(name_parts_); }
  std::string_view name_letters() const { return {letters_.data(), name_letters_}; }
  std::string_view letters() const { return {letters_.data(), size_}; }
  // From the beginning of `part` up to `end`.
  std::string_view Letters(const TextPart& part, size_t end) const {
    return {letters_.data() + part.begin, end - part.begin};
  }
  // The same with the separators of numbers, by which 15 differs from 1.5, and 5 from its fraction.
  std::string Spelling(const TextPart& part, size_t end, bool with_grouping = true) const;
  // Where some letters are in their text.
  std::pair<size_t, size_t> Source(size_t begin, size_t end) const {
    return {sources_[begin].first, sources_[end - 1].second};
  }
  // Whether only a space parts it from a digit before it, as in 10 000.
  bool ContinuesDigits(const TextPart& part) const;
  // The first part after `part` that begins at `at` or later, if its text has one.
  const TextPart* Next(const TextPart& part, size_t at) const;
  // What an equal query shares with the first text: its letters, or the text itself if it has none.
  std::string_view identity() const { return identity_; }
  // Whether any text has this identity, which is not empty.
  bool HasIdentity(std::string_view identity) const;

 private:
  void Append(std::string_view text, TextPart::Source source);
  void SetEnds(size_t first, std::string_view text);
  void FindQualifiers(size_t first, std::string_view text);
  bool IsGrouping(size_t part) const;

  bool simplifies_han_;
  std::string letters_;  // then room for more
  uint32_t size_ = 0, name_letters_ = 0, name_parts_ = 0;
  uint16_t texts_ = 0;
  std::vector<std::pair<uint16_t, uint16_t>> sources_;  // of a letter's first and last byte
  std::vector<TextPart> parts_;
  std::string_view identity_;
};

}  // namespace trifecta::storage
