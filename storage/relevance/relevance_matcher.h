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
#include "storage/relevance/relevance_query.h"
#include "storage/relevance/text_parts.h"

namespace trifecta::storage {

// Why an item has its place. The views point into the query and the item. Costs are in eighths.
struct Explanation {
  struct Term {
    std::string_view typed, match, found;  // `found` is empty if the term is missing
    unsigned cost;
    bool in_details = false;
  };
  std::vector<Term> terms;
  unsigned cost = 0;
  Factors factors = 0;
  bool equal = false, is_code = false;
};

// One thread. It ignores tags.
class RelevanceMatcher {
 public:
  // `query` outlives the matcher. `typos` are allowed per term.
  RelevanceMatcher(const RelevanceQuery* query, unsigned typos) : query_(*query), typos_(typos) {}

  // `row` is the item's sort key by weight alone.
  SortKey KeyOf(const ItemView& item, const SortKey& row);

  // Matches a text by itself with up to `typos` per term, however many terms it lacks. Returns
  // whether it has all. Of the following, only Describe applies then.
  bool MatchText(std::string_view text, unsigned typos);

  // The work done since the last call, in the steps of Deadline.
  size_t TakeWork() { return std::exchange(work_, 0); }

  // The rest is about the item of the last KeyOf.

  // Completes its grading, and appends its marks: at most one per part or missing term.
  void Describe(Grading* grading, std::vector<MatchMark>* marks);
  Explanation Explain(const ItemView& item) const;

 private:
  // Where a reading matches: from `part` up to `end`.
  struct Place {
    const Reading* reading;
    const TextPart* part;
    size_t end;
    bool whole;
  };
  // Lower is better.
  struct Price {
    unsigned cost = 0, missing = 0, synonyms = 0;
    auto operator<=>(const Price&) const = default;
  };
  // The cheapest matches of the terms from `first` up to `end`; none if the term is missing.
  struct Step {
    Price price;  // in a way, including the steps before it
    size_t first = 0, end = 0, first_place = 0, places = 0;
    bool in_details = false;
  };

  std::span<const Place> PlacesOf(const Step& step) const {
    return {places_.data() + step.first_place, step.places};
  }
  void Read(std::span<const std::string_view> texts, std::string_view details);
  // Sets `steps_` to the cheapest way through all terms. Nothing if that exceeds a limit.
  std::optional<Price> FindSteps(unsigned typos, unsigned cost_max, size_t missing_max);
  // For readings of the same terms.
  Step StepOf(std::span<const Reading> readings, unsigned typos);
  // Appends to `places_`.
  void FindPlaces(const Reading& reading);
  // Replaces the step if the details match.
  void TryDetails(std::span<const Reading> readings, Step* step);
  bool HasCode() const;
  std::optional<Place> Match(const Reading& reading, const TextParts& text,
                             const TextPart& part) const;
  std::optional<Place> MatchTypos(const Reading& reading, const TextPart& part);
  bool IsHalfOfSplit(const Place& place) const;
  bool HasSignificantMatch() const;
  Factors TermFactors() const;
  Factors PhraseFactors();
  uint8_t TextWithMostTerms() const;
  void AppendMarks(MatchMark::Kind kind, size_t text, std::vector<MatchMark>* marks);

  const RelevanceQuery& query_;
  const unsigned typos_;
  TextParts text_;
  LetterSet letters_, initials_;         // of `text_`
  std::vector<LetterSet> part_letters_;  // by part: from there to the end of its chunk
  std::string_view details_text_;
  TextParts details_;
  bool has_read_details_ = false;  // they are divided only once a term needs them
  std::vector<Place> places_;
  std::vector<Step> by_group_;
  std::vector<Step> cheapest_;  // by the term before which they end
  std::vector<Step> steps_;
  std::vector<uint8_t> phrases_, next_phrases_;  // by part: the factors of those that it continues
  std::vector<size_t> marked_ends_;              // by part
  size_t work_ = 0;
  Factors factors_ = 0;
  Grade grade_;
};

}  // namespace trifecta::storage
