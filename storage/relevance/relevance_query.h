// A query under Ranking::kRelevance: its terms, and every way in which they may be read.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/relevance/query_readings.h"

namespace trifecta::storage {

// The readings of the same terms.
struct ReadingGroup {
  size_t first_reading, readings;
  size_t original;  // an earlier group that matches any item alike, or else this one
};

// Immutable and thread-safe.
class RelevanceQuery {
 public:
  // `text` outlives the query.
  RelevanceQuery(std::string_view text, RelevanceOptions options);

  const RelevanceOptions& options() const { return options_; }
  const Decay& decay() const { return decay_; }
  std::span<const QueryWord> terms() const { return {words_.data(), terms_}; }
  // Ordered by `end`, number of terms and cost, with synonyms after typed forms.
  const std::vector<Reading>& readings() const { return readings_; }
  std::span<const QueryWord> WordsIn(const Reading& reading) const {
    return {&words_[reading.first_word], reading.words};
  }
  const std::vector<ReadingGroup>& groups() const { return groups_; }
  std::span<const Reading> ReadingsIn(const ReadingGroup& group) const {
    return {&readings_[group.first_reading], group.readings};
  }

  // Whether it looks for the letters of its term, which was typed without separators.
  bool IsAsTyped(const Reading& reading) const {
    return WordsIn(reading)[0].letters == words_[reading.first].spelled();
  }

  size_t missing_max() const;
  // Whether the term is what an input method shows of an unfinished kana, as in かめr. It may also
  // be a word, as in ノートpc, so an item without it pays kSpellingCost, but does not lack it.
  bool IsOptional(size_t term) const { return term == optional_term_; }
  // An item that lacks terms must match some such terms: "the" or one letter says nothing about it.
  bool IsSignificant(size_t first, size_t end) const;
  // kLongTerm if one of these terms is much longer than the others, which tends to be
  // the rarest and to say the most.
  Factors FactorFor(size_t first, size_t end) const {
    return first <= long_term_ && long_term_ < end ? Factors{kLongTerm} : 0;
  }
  // Whether kAccents may apply. Only then do the terms have these: see AccentsIn.
  bool rewards_accents() const { return !accents_.empty(); }
  const std::u32string& AccentsOf(size_t term) const { return accents_[term]; }
  // kExact or kExactLetter.
  Factor exact_factor() const { return exact_factor_; }
  // TextParts::identity of the items that rank first; empty if the query is too short for that.
  const std::string& identity() const { return identity_; }
  bool puts_identity_first() const { return options_.puts_names_first && !identity_.empty(); }
  // See QueryReadings::is_code.
  bool is_code() const { return is_code_; }
  // Whether a detail that is the whole query counts like a name.
  bool puts_code_first() const { return puts_code_first_; }

 private:
  void SetReadings(std::vector<Reading> readings);
  void FindRepeatedReadings();
  void GroupReadings();
  void FindAccents(std::string_view text);

  RelevanceOptions options_;
  Decay decay_;
  std::vector<QueryWord> words_;  // the terms, then the other words of readings
  size_t terms_ = 0, long_term_ = 0, optional_term_ = 0;
  bool is_code_ = false;
  std::vector<Reading> readings_;
  std::vector<ReadingGroup> groups_;
  Factor exact_factor_ = kExact;
  bool puts_code_first_ = false;
  std::string identity_;
  std::vector<std::u32string> accents_;  // by term
};

}  // namespace trifecta::storage
