// Phrases, by which suggestions are found. A phrase is folded, and has single spaces between its
// words. Its last word is a prefix, unless a space follows it.
//
// DO NOT CHANGE: replicas must agree on which texts have a phrase.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace trifecta::storage {

// These separate words, although they fold to letters.
inline bool IsTrademark(std::string_view character) { return character == "™" || character == "℠"; }

// A valid UTF-8 text in the form of a phrase. Reuses its memory from text to text.
class Phrase {
 public:
  // Where a word begins in folded(), and in the text.
  struct Word {
    size_t folded, source;
  };

  Phrase() = default;
  explicit Phrase(std::string_view text) { Assign(text); }
  void Assign(std::string_view text);

  const std::string& folded() const { return folded_; }
  const std::vector<Word>& words() const { return words_; }
  // The first word with which the folded `phrase` begins; null if there is none.
  const Word* Find(std::string_view phrase) const;

 private:
  std::string folded_;
  std::vector<Word> words_;
};

}  // namespace trifecta::storage
