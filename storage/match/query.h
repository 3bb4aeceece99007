// Whether a word matches a typed prefix, and how closely. The closeness is the tier of its sort
// key.
//
// A query stays in the key space of its prefix (storage/base/key.h): the lead is compared byte for
// byte, and folding and typos apply only to the text after it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "storage/match/pattern.h"
#include "storage/match/sort_key.h"

namespace trifecta::storage {

// The closest first.
enum class Closeness : uint8_t {
  kTyped,         // the word is just what was typed
  kEqual,         // with fold: it is, but for case, accents and marks (Pattern::Marks)
  kBegins,        // it begins with what was typed; with fold: has the accents that were typed
  kFolded,        // with fold: it begins so, but for case, accents and marks
  kOneErrorOff,   // with typos: the word is one error from what was typed
  kOneError,      // its beginning is
  kTwoErrorsOff,  // the word is two errors from what was typed
  kTwoErrors,     // its beginning is
  kNone = SortKey::kNoMatch,  // it is no answer
};

// Immutable, any thread. Takes about a microsecond to make.
class Query {
 public:
  // The text of every key that has this closeness matches the pattern; that of a closer one may
  // match it, too.
  struct Level {
    Closeness closeness;
    Pattern pattern;

    bool has_whole_words() const { return pattern.extent() == Pattern::Extent::kWhole; }
  };

  // `typos`: how many errors are allowed, Pattern::kErrorsMax at most. `prefix`, a lead followed by
  // the typed text, is copied. A `delimiter` allows no typos.
  Query(std::string_view prefix, bool fold, unsigned typos, std::string_view delimiter = {});

  // The closest first.
  const std::vector<Level>& levels() const { return levels_; }
  // The pattern that finds all words up to kFolded in one walk: kEqual's, whose beginnings are
  // those of kFolded, and some of these are kBegins'. Null: each level needs its own.
  const Pattern* folded() const { return has_folded_ ? &levels_[1].pattern : nullptr; }
  // kNone for a key with another lead.
  Closeness ClosenessOf(std::string_view key) const;
  SortKey KeyOf(std::string_view key, uint64_t weight) const {
    return {static_cast<unsigned>(ClosenessOf(key)), weight, 0, key};
  }
  // The key up to and including the first delimiter that follows the match; empty if there is
  // none. All keys that begin with a branch have that branch, and the same closeness.
  std::string_view BranchOf(std::string_view key) const;
  // What a listing shows for a key: its branch, or else all of it.
  std::string_view ChildOf(std::string_view key) const {
    const std::string_view branch = BranchOf(key);
    return branch.empty() ? key : branch;
  }
  // Whether a key from `low` on and below `end` (empty: no bound) may match. It may err toward
  // true.
  bool MayMatchBetween(std::string_view low, std::string_view end) const;

 private:
  std::string lead_, delimiter_;
  std::vector<Level> levels_;
  bool has_folded_ = false;
};

// The functions below take text without a lead.

// The skeleton of a word: its first eight folded letters other than separators, each reduced to a
// nonzero byte, the first one lowest.
uint64_t SkeletonOf(std::string_view word);
// A prefix of the skeleton of every word that matches the query, with or without folding.
uint64_t SkeletonOfMatches(std::string_view query, unsigned typos);

// How many errors `typos=auto` allows at most, where fewer find nothing: one from 3 characters, two
// from 5. In shorter queries nearly every word would be near enough.
unsigned TyposWorthTrying(std::string_view query);

// An input method for Japanese leaves Latin consonants behind the kana until their vowel comes: かm
// on the way to かめ. Without them the text is the beginning of what is meant.
std::string_view WithoutOpenSyllable(std::string_view query);

// The suffix of `query`, which is valid UTF-8, that follows its leading Unicode white space.
std::string_view WithoutLeadingBlanks(std::string_view query);

}  // namespace trifecta::storage
