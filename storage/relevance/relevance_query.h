// A query under Ranking::kRelevance: its terms, and every way in which they may be read.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/match/pattern.h"
#include "storage/relevance/grade.h"
#include "storage/relevance/letter_set.h"

namespace trifecta::storage {

struct QueryWord {
  std::string letters;       // folded
  std::string spelling{};    // TextParts::Spelling, if it has digits
  std::string_view typed{};  // in the text that it is from

  const std::string& spelled() const { return spelling.empty() ? letters : spelling; }
};
std::vector<QueryWord> WordsOf(std::string_view text);

inline constexpr size_t kQuerySynonymsMax = 64;

// What the order depends on, besides the text of the query and the item.
struct RelevanceOptions {
  // The terms from `first` up to `end` also match `text`.
  struct Synonym {
    size_t first, end;
    std::string text;
  };

  bool match_all = false;
  uint32_t half_life_seconds = 0;
  std::vector<Synonym> synonyms{};
};

// One way to match the terms from `first` up to `end`.
struct Reading {
  enum Kind : uint8_t {
    kPrefix,   // the term begins a part
    kPlural,   // its singular is a whole word
    kSynonym,  // other whole words, in order
    kTypo,     // with a typo for each kCostUnit of its cost
    kJoined,   // it is the end of a chunk, and the beginning of the next
    kSplit,    // two terms, as one, begin a part
    kSign,     // without its + or #, it is a whole word
    kDigits,   // it begins a part, but for the separators of numbers
  };

  Kind kind;
  unsigned cost;
  size_t first, end;
  size_t first_word, words = 1;    // to look for: see RelevanceQuery::WordsIn
  std::optional<Pattern> typos{};  // of kTypo, for whole words
  // What an item needs: these letters but for the typos, and parts that begin with these bytes.
  LetterSet letters{}, initials{};

  unsigned typo_count() const { return kind == kTypo ? cost / kCostUnit : 0; }
  bool has_exact_initial() const { return typo_count() != 1; }
  bool needs_whole_words() const { return kind == kPlural || kind == kSynonym || kind == kSign; }
  bool IsWithin(unsigned typos_allowed) const { return typo_count() <= typos_allowed; }
  bool applies_to_details() const { return kind == kPrefix || kind == kPlural; }
};

// The readings of the same terms.
struct ReadingGroup {
  size_t first_reading, readings;
  size_t original;  // an earlier group that matches any item alike, or else this one
};

// Immutable and thread-safe.
class RelevanceQuery {
 public:
  // `text` outlives the query. Synonyms that do not fit it are ignored.
  RelevanceQuery(std::string_view text, RelevanceOptions options);

  const RelevanceOptions& options() const { return options_; }
  const Decay& decay() const { return decay_; }
  std::span<const QueryWord> terms() const { return {words_.data(), terms_}; }
  // Ordered by `first`, `end` and cost, with synonyms after typed forms.
  const std::vector<Reading>& readings() const { return readings_; }
  std::span<const QueryWord> WordsIn(const Reading& reading) const {
    return {&words_[reading.first_word], reading.words};
  }
  const std::vector<ReadingGroup>& groups() const { return groups_; }
  std::span<const Reading> ReadingsIn(const ReadingGroup& group) const {
    return {&readings_[group.first_reading], group.readings};
  }

  size_t missing_max() const;
  // An item that lacks terms needs such a match: "the" or one letter says nothing about it.
  bool IsSignificant(const Reading& reading) const;
  // kLongTerm if the reading covers a term that is much longer than the others, which tends to be
  // the rarest and to say the most.
  Factors FactorFor(const Reading& reading) const {
    return reading.first <= long_term_ && long_term_ < reading.end ? Factors{kLongTerm} : 0;
  }
  // kExact or kExactLetter.
  Factor exact_factor() const { return exact_factor_; }
  // TextParts::identity of the items that rank first; empty if the query is too short for that.
  const std::string& identity() const { return identity_; }
  // Whether that identity may be a code (TextParts::BeginsCode).
  bool may_be_code() const {
    return !identity_.empty() && (terms_ > 1 || (terms_ == 1 && !words_[0].spelling.empty()));
  }
  // Whether a reading matches only whole words of the details, where short prefixes abound.
  bool NeedsWholeDetails(const Reading& reading) const;

 private:
  void AddReadings(size_t term);
  void AddSynonyms();
  void GroupReadings();
  void FindRepeats();

  RelevanceOptions options_;
  Decay decay_;
  std::vector<QueryWord> words_;  // the terms, then the other words of readings
  size_t terms_, long_term_;
  std::vector<Reading> readings_;
  std::vector<ReadingGroup> groups_;
  Factor exact_factor_ = kExact;
  std::string identity_;
};

}  // namespace trifecta::storage
