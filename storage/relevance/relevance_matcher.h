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
  // whether it has all. Of the following, only Locate applies then.
  bool MatchText(std::string_view text, unsigned typos);

  // The rest describes the item of the last KeyOf.

  Factors factors() const { return factors_; }
  // Returns the index of the text or alias with the most terms, and sets where they are in it.
  size_t Locate(std::vector<std::pair<size_t, size_t>>* extents) const;
  // Sets where the terms are that only the details have.
  void LocateInDetails(std::vector<std::pair<size_t, size_t>>* extents) const;
  // The most typos that any term needs.
  unsigned TyposNeeded() const;
  std::vector<std::string_view> Missing() const;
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
    Price price;  // including the steps before it
    size_t first = 0, end = 0, first_place = 0, places = 0;
    bool in_details = false;
  };

  std::span<const Place> PlacesOf(const Step& step) const {
    return {places_.data() + step.first_place, step.places};
  }
  // Sets `steps_` to the cheapest way through all terms.
  Price FindSteps(unsigned typos, unsigned cost_max);
  // For readings of the same terms.
  Step StepOf(std::span<const Reading> readings, unsigned typos);
  // Replaces the step if the details match.
  void TryDetails(std::span<const Reading> readings, Step* step);
  bool HasCode() const;
  std::optional<Place> Match(const Reading& reading, const TextParts& text,
                             const TextPart& part) const;
  std::optional<Place> MatchTypos(const Reading& reading, const TextPart& part) const;
  bool IsHalfOfSplit(const Place& place) const;
  bool HasSignificantMatch() const;
  Factors TermFactors() const;
  Factors PhraseFactors();

  const RelevanceQuery& query_;
  const unsigned typos_;
  TextParts text_;
  std::string_view details_text_;
  TextParts details_;
  bool has_read_details_ = false;  // they are divided only once a term needs them
  std::vector<Place> places_;
  std::vector<Step> cheapest_;  // by the term before which they end
  std::vector<Step> steps_;
  std::vector<uint8_t> phrases_, next_phrases_;  // by part: the factors of those that it continues
  Factors factors_ = 0;
  Grade grade_;
};

}  // namespace trifecta::storage
