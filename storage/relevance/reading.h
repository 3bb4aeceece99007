// One way to match the terms of a query from `first` up to `end`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "storage/match/pattern.h"
#include "storage/relevance/grade.h"
#include "storage/relevance/letter_set.h"
#include "storage/relevance/query_word.h"
#include "storage/relevance/relevance_options.h"

namespace trifecta::storage {

struct Reading {
  enum Kind : uint8_t {
    kPrefix,    // the term begins a part
    kPlural,    // in the singular or the plural
    kArticle,   // with its article removed or added
    kSynonym,   // other words, in order
    kSpelling,  // but for spaces, grouping marks and leading zeros: see MatchSpelling
    kTypo,      // with a typo for each kCostUnit of its cost
    kSign,      // without its + or #
    kLayout,    // as typed on another keyboard layout; without a cost only after another such match
    kPartial,   // in pieces: its words are grams, and its cost is the least (grams.h)
    kDigits,    // but for any separators of numbers
    kName,      // all terms but the first or last are a whole name
  };
  // Where a strict match ends.
  enum Ending : uint8_t { kAnywhere, kWithNumber, kWithWord };

  Kind kind;
  unsigned cost;
  size_t first, end;
  size_t first_word, words = 1;  // to look for: see RelevanceQuery::WordsIn
  Ending ending = kAnywhere;
  // The strict matches that it needs: in "john jo", "jo" needs a word besides that of "john".
  uint8_t places_min = 1;
  // Without them, any other match serves at kLooseCost.
  bool may_be_loose = false;
  std::optional<Pattern> typos{};  // of kTypo, for whole words
  // The one of its words that has those. The others are the rest of a term such as "iphoen15".
  size_t mistyped = 0;
  // What an item needs: these letters but for the typos, and parts that begin with these bytes.
  LetterSet letters{}, initials{};
  size_t original = 0;  // the index of an earlier reading that looks for the same, or else its own
  // It is one word, and has at most the one typo that prose allows. There, that word must be whole.
  bool applies_to_prose = false;
  bool needs_spelling = false;  // of kTypo: see IsSpelling
  bool is_of_code = false;      // of kPartial: the term has digits, so most such matches are faint
  bool needs_all_triples = false;  // of kPartial: only its first gram may be missing
  bool must_be_close = false;      // of kPartial: it is faint otherwise

  // Where the match of one of its words ends. Text without spaces shows no ends of words.
  Ending EndingOf(const QueryWord& word) const { return word.unspaced ? kAnywhere : ending; }
  unsigned typo_count() const { return kind == kTypo || kind == kSynonym ? cost / kCostUnit : 0; }
  // What decides its matches besides its kind and words, as one number.
  unsigned rules() const {
    return ((typo_count() * 4 + ending) * kPlacesMax + places_min - 1) * 2 + (may_be_loose ? 1 : 0);
  }
  bool is_of_one_term() const { return end == first + 1; }
  bool IsAllowedBy(const Tolerance& tolerance) const {
    if (kind == kName) return tolerance.extra_term;
    return kind == kPartial ? tolerance.partial : typo_count() <= tolerance.typos;
  }
  bool AppliesTo(TextPart::Source source) const {
    if (source == TextPart::kProse) return applies_to_prose;
    return source == TextPart::kName || (kind != kPartial && kind != kName);
  }
  // Whether a partial match, which is cheaper, takes its places and factors from this one.
  bool lends_places() const { return cost == kMissingCost && (kind == kTypo || kind == kDigits); }
};

}  // namespace trifecta::storage
