// Matches the terms of a query with some strings of an item: its names, or those and its details.
// It finds the cheapest way through the terms, and then the factors of that way.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/base/details.h"
#include "storage/match/sort_key.h"
#include "storage/relevance/explanation.h"
#include "storage/relevance/relevance_query.h"
#include "storage/relevance/word_match.h"

namespace trifecta::storage {

// One thread.
class TextMatch {
 public:
  // `query` outlives it.
  explicit TextMatch(const RelevanceQuery* query)
      : query_(*query), text_(query->options().language.simplifies_han) {}

  // These two allow `typos` per term, and return the default if the item is no result.
  Grade GradeNames(const ItemView& item, unsigned typos);
  // Only an item that needs its details is a result, and only up to `cost_max`.
  Grade GradeWithDetails(const ItemView& item, unsigned typos, unsigned cost_max);

  // Matches a text by itself, as a name or as a detail, however many terms it lacks. Returns
  // whether it has all. Of the following, only Describe applies then.
  bool MatchText(std::string_view text, bool is_detail, Tolerance tolerance);

  // The work done since the last call, in the steps of Deadline.
  size_t TakeWork() { return std::exchange(work_, 0); }

  // The rest is about the item that was graded last.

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
    bool needs_prose = false;
    bool is_retyped = false;  // it or a step before it needs another layout
  };

  std::span<const Place> PlacesOf(const Step& step) const {
    return {places_.data() + step.first_place, step.places};
  }
  void ReadNames(std::span<const std::string_view> texts);
  // These two take a text and its place in the details.
  void ReadDetail(std::string_view text, size_t offset, TextPart::Source source);
  // It leaves out the chunks whose letters rule out every reading.
  void ReadProse(std::string_view text, size_t offset);
  void ListProseLetters();
  // Completes the sets of letters for the parts that were read since the last call.
  void NoteLetters();
  // Sets `steps_` to the cheapest way through all terms. Nothing if that exceeds a limit.
  std::optional<Price> FindSteps(Tolerance tolerance, unsigned cost_max, size_t missing_max);
  // For readings of the same terms.
  Step StepOf(std::span<const Reading> readings, Tolerance tolerance, bool is_retyped);
  // The same in the first parts alone.
  Step StepIn(size_t parts, std::span<const Reading> readings, Tolerance tolerance,
              bool is_retyped);
  // Appends the cheapest places to `places_`. Returns their cost, if there are any.
  unsigned FindPlaces(std::span<const TextPart> parts, const Reading& reading);
  // Of the way that FindSteps has found.
  Grade Judge(const ItemView& item, const Price& price, bool with_details);
  bool HasCodeInProse() const;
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
  // Of the phrases that begin with this part or a later one.
  Factors PhraseFactors(size_t first);
  uint8_t TextWithMostTerms() const;
  // Where the place is in TextOf.
  std::pair<size_t, size_t> SourceOf(const Place& place) const;
  static std::string_view TextOf(const Place& place, const ItemView& item) {
    return place.is_in_name() ? item.texts()[place.part->text] : item.details();
  }
  Explanation::Term ExplainStep(const Step& step, const ItemView& item) const;

  const RelevanceQuery& query_;
  TextParts text_;
  size_t plain_parts_ = 0;               // the later ones serve only a term that they make cheaper
  LetterSet letters_, initials_;         // of `text_`
  std::vector<LetterSet> part_letters_;  // by part: from there to the end of its chunk
  std::vector<DetailView> details_;
  // A chunk of prose needs one of these sets, but for so many typos. Empty until there is prose.
  std::vector<std::pair<LetterSet, unsigned>> prose_letters_;
  std::vector<Place> places_;
  std::vector<std::optional<Step>> by_group_;
  std::vector<Step> cheapest_;  // by the term before which they end
  std::vector<Step> steps_;
  std::vector<uint8_t> phrases_, next_phrases_;  // by part: the factors of those that it continues
  std::vector<size_t> mark_of_part_;             // the latest
  mutable size_t work_ = 0;
  unsigned cost_ = 0;
  Factors factors_ = 0;
  Grade grade_;
};

}  // namespace trifecta::storage
