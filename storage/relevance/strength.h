// How likely it is that a match was meant (docs/reference/ranking.md, "Strength"). Its cost cannot
// tell: Camp for "lamp" and Color for "colour" both cost 1.
//
// Replicas must agree on these rules, so a change needs a new protocol version.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "storage/relevance/word_match.h"

namespace trifecta::storage {

// Of the match of `term` at a place in `text`.
Strength StrengthOf(const QueryWord& term, const MatchPlace& place, const TextParts& text);

// Whether the typos at `place` give another spelling of `term`: they keep its consonants.
bool IsSpelling(std::string_view term, const MatchPlace& place, const TextParts& text);

// The rest is for those who read an index instead of the item.

// The strength of any match of the term with so many typos, and of any in pieces.
Strength LeastStrengthOfTypos(const QueryWord& term, size_t typos);
Strength LeastStrengthOfPieces(const QueryWord& term, const Reading& partial);

// A correction may be close in an item whose names have the term inside a word, or a word that
// begins or ends the term, if the shorter of the two has so many letters.
inline constexpr size_t kSharedLettersMin = 4;

// Judges the beginnings of words by their consonants. It admits all spellings of a term.
class CloseTypos {
 public:
  CloseTypos(std::string_view term, size_t typos);

  struct Verdict {
    bool may_go_on;  // otherwise no word with this beginning is close
    bool is_close;   // the word, or that with an s, is so if it is a typo
    bool are_all;    // so is any word with this beginning
  };
  Verdict Of(std::string_view beginning) const;
  // Whether letters after those with the typos matter, besides an s.
  bool looks_ahead() const { return length_ == 5 && typos_ == 1; }

 private:
  const size_t length_, typos_;
  const bool has_plural_;
  const std::string consonants_, of_singular_;
};

}  // namespace trifecta::storage
