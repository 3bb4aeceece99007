// Grades an item for a query. This is the definition of relevance: the index only rules out items
// that could not enter a page.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/base/item.h"
#include "storage/match/sort_key.h"
#include "storage/relevance/explanation.h"
#include "storage/relevance/relevance_query.h"
#include "storage/relevance/word_match.h"

namespace trifecta::storage {

// One thread. It ignores tags.
class RelevanceMatcher {
 public:
  // `query` outlives the matcher. `typos` are allowed per term.
  RelevanceMatcher(const RelevanceQuery* query, unsigned typos)
      : query_(*query),
        typos_(typos),
        text_(query->options().language.simplifies_han),
        details_(text_) {}

  // `row` is the item's sort key by weight alone.
  SortKey KeyOf(const ItemView& item, const SortKey& row);

  // Matches a text by itself, however many terms it lacks. Returns
  // whether it has all. Of the following, only Describe applies then.
  bool MatchText(std::string_view text, Tolerance tolerance);

  // The work done since the last call, in the steps of Deadline.
  size_t TakeWork() { return std::exchange(work_, 0); }

  // The rest is about the item of the last KeyOf.

  // Completes its grading, and appends its marks.
  void Describe(Grading* grading, std::vector<MatchMark>* marks);
  Explanation Explain(const ItemView& item) const;

 private:
  using Place = MatchPlace;
  // Lower is better.
  struct Price {
    unsigned cost = 0, missing = 0, synonyms = 0;
    auto operator<=>(const Price&) const = default;
  };
  // The cheapest matches of the terms from `first` up to `end`; none if the term is missing.
  struct Step {
    Price price;  // in a way, including the steps before it
    size_t first = 0, end = 0, first_place = 0, places = 0;
    unsigned cost = 0;  // its own
    bool in_details = false;
    bool is_retyped = false;  // it or a step before it needs another layout
  };

  std::span<const Place> PlacesOf(const Step& step) const {
    return {places_.data() + step.first_place, step.places};
  }
  void Read(std::span<const std::string_view> texts, std::string_view details);
  // Sets `steps_` to the cheapest way through all terms. Nothing if that exceeds a limit.
  std::optional<Price> FindSteps(Tolerance tolerance, unsigned cost_max, size_t missing_max);
  // For readings of the same terms.
  Step StepOf(std::span<const Reading> readings, Tolerance tolerance, bool is_retyped);
  // Appends the cheapest places to `places_`. Returns their cost, if there are any.
  unsigned FindPlaces(const Reading& reading);
  // Replaces the step if the details match.
  void TryDetails(std::span<const Reading> readings, Step* step);
  void ReadDetails();
  bool HasCode();
  bool IsInPieces(const Step& step) const {
    return step.places > 0 && PlacesOf(step)[0].reading->kind == Reading::kPartial;
  }
  bool IsHalfOfSplit(const Place& place) const;
  // Replaces a step of Reading::kName by a step for each term.
  void DivideName();
  bool HasSignificantMatch() const;
  // Of the item: that of its strongest term.
  Strength FindStrength() const;
  bool HasTypedAccents(const ItemView& item) const;
  Factors TermFactors() const;
  Factors PhraseFactors();
  uint8_t TextWithMostTerms() const;
  std::pair<size_t, size_t> SourceOf(const Step& step, const Place& place) const;
  Explanation::Term ExplainStep(const Step& step, const ItemView& item) const;

  const RelevanceQuery& query_;
  const unsigned typos_;
  TextParts text_;
  LetterSet letters_, initials_;         // of `text_`
  std::vector<LetterSet> part_letters_;  // by part: from there to the end of its chunk
  std::string_view details_text_;
  TextParts details_;
  bool has_read_details_ = false;  // they are divided only once a term needs them
  std::vector<Place> places_;
  std::vector<std::optional<Step>> by_group_;
  std::vector<Step> cheapest_;  // by the term before which they end
  std::vector<Step> steps_;
  std::vector<uint8_t> phrases_, next_phrases_;  // by part: the factors of those that it continues
  std::vector<size_t> mark_of_part_;             // the latest; the parts of the details come last
  mutable size_t work_ = 0;
  Factors factors_ = 0;
  Grade grade_;
};

}  // namespace trifecta::storage
