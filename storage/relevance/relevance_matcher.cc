#include "storage/relevance/relevance_matcher.h"

#include <algorithm>
#include <array>

namespace trifecta::storage {

SortKey RelevanceMatcher::KeyOf(const ItemView& item, const SortKey& row) {
  text_.Assign(item.texts());
  details_text_ = item.details();
  has_read_details_ = false;
  const auto [cost, missing, synonyms] = FindSteps(typos_, kCostMax);
  if (cost > kCostMax || missing > query_.missing_max() || (missing > 0 && !HasSignificantMatch()))
    return {SortKey::kNoMatch, row.score, row.length, row.key};
  const Factors phrase = PhraseFactors();
  factors_ = TermFactors() | (synonyms == 0 ? phrase | kNoSynonym : phrase & kPhrase);
  grade_ = Grade::Of(cost, factors_,
                     !query_.identity().empty() && text_.identity() == query_.identity());
  if (has_read_details_ && cost > 0 && missing == 0 && HasCode()) {
    factors_ = 0;
    grade_ = kCodeGrade;
  }
  return grade_.Apply(row, query_.decay());
}

bool RelevanceMatcher::MatchText(std::string_view text, unsigned typos) {
  text_.Assign({&text, 1});
  details_text_ = {};
  return FindSteps(typos, kMissingCost * static_cast<unsigned>(query_.terms().size())).missing == 0;
}

RelevanceMatcher::Price RelevanceMatcher::FindSteps(unsigned typos, unsigned cost_max) {
  const size_t terms = query_.terms().size();
  places_.clear();
  steps_.clear();
  cheapest_.assign(terms + 1, {{cost_max + 1}});
  cheapest_[0].price = {};
  const auto offer = [this](Step step) {
    const Price& before = cheapest_[step.first].price;
    step.price = {before.cost + step.price.cost, before.missing + step.price.missing,
                  before.synonyms + step.price.synonyms};
    if (step.price < cheapest_[step.end].price) cheapest_[step.end] = step;
  };
  for (std::span<const Reading> rest = query_.readings(); !rest.empty();) {
    const size_t first = rest[0].first, end = rest[0].end;
    size_t count = 1;
    while (count < rest.size() && rest[count].first == first && rest[count].end == end) ++count;
    if (cheapest_[first].price.cost <= cost_max) {
      Step step = StepOf(rest.first(count), typos);
      if (!details_text_.empty() && step.price.cost > kDetailsCost)
        TryDetails(rest.first(count), &step);
      if (step.places > 0 || end == first + 1) offer(step);
    }
    rest = rest.subspan(count);
  }
  const Price price = cheapest_[terms].price;
  for (size_t end = terms; end > 0 && price.cost <= cost_max; end = cheapest_[end].first)
    steps_.push_back(cheapest_[end]);
  std::ranges::reverse(steps_);
  return price;
}

RelevanceMatcher::Step RelevanceMatcher::StepOf(std::span<const Reading> readings, unsigned typos) {
  Step step{{kMissingCost, 1}, readings[0].first, readings[0].end, places_.size()};
  for (const Reading& reading : readings) {
    const Price price{reading.cost, 0, reading.kind == Reading::kSynonym ? 1U : 0U};
    if (price > step.price) break;
    if (!reading.IsWithin(typos)) continue;
    const char initial = query_.WordsIn(reading)[0].letters[0];
    const bool any_initial = reading.kind == Reading::kTypo && reading.cost == kCostUnit;
    for (const TextPart& part : text_.parts()) {
      if (!any_initial && text_.Letters(part, part.word_end)[0] != initial) continue;
      const auto place = reading.typos ? MatchTypos(reading, part) : Match(reading, text_, part);
      if (!place || IsHalfOfSplit(*place)) continue;
      places_.push_back(*place);
      ++step.places;
      step.price = price;
    }
  }
  return step;
}

void RelevanceMatcher::TryDetails(std::span<const Reading> readings, Step* step) {
  const size_t first_place = places_.size();
  for (const Reading& reading : readings) {
    if (!reading.applies_to_details()) continue;
    if (!std::exchange(has_read_details_, true)) details_.Assign({&details_text_, 1});
    const char initial = query_.WordsIn(reading)[0].letters[0];
    const bool needs_whole = query_.NeedsWholeDetails(reading);
    for (const TextPart& part : details_.parts()) {
      if (details_.Letters(part, part.word_end)[0] != initial) continue;
      const auto place = Match(reading, details_, part);
      if (place && (place->whole || !needs_whole)) places_.push_back(*place);
    }
  }
  if (places_.size() == first_place) return;
  *step = {{kDetailsCost}, step->first, step->end, first_place, places_.size() - first_place, true};
}

bool RelevanceMatcher::HasCode() const {
  return query_.may_be_code() &&
         std::ranges::any_of(details_.parts(), [this](const TextPart& part) {
           return details_.Letters(part, part.chunk_end) == query_.identity() &&
                  details_.BeginsCode(part);
         });
}

std::optional<RelevanceMatcher::Place> RelevanceMatcher::Match(const Reading& reading,
                                                               const TextParts& text,
                                                               const TextPart& part) const {
  Place place{&reading, &part, 0, false};
  for (const QueryWord& word : query_.WordsIn(reading)) {
    const TextPart* const first = place.end == 0 ? &part : text.Next(part, place.end);
    if (first == nullptr) return std::nullopt;
    const TextPart* const last =
        reading.kind == Reading::kJoined ? text.Next(*first, first->chunk_end) : first;
    place.end = first->begin + word.letters.size();
    if (last == nullptr || place.end <= last->begin || place.end > last->chunk_end ||
        text.Letters(*first, place.end) != word.letters)
      return std::nullopt;
    if (!word.spelling.empty() && reading.kind != Reading::kDigits &&
        text.Spelling(*first, place.end) != word.spelling)
      return std::nullopt;
    place.whole = last->IsWholeUpTo(place.end);
    if (reading.needs_whole_words() && !place.whole) return std::nullopt;
  }
  return place;
}

// Prefers a whole word, and otherwise as many letters as were typed.
std::optional<RelevanceMatcher::Place> RelevanceMatcher::MatchTypos(const Reading& reading,
                                                                    const TextPart& part) const {
  if (part.unspaced) return std::nullopt;
  const size_t typed_end = part.begin + query_.WordsIn(reading)[0].letters.size();
  std::optional<Place> place;
  Pattern::State state = reading.typos->Start();
  size_t end = part.begin;
  for (const char byte : text_.Letters(part, part.chunk_end)) {
    if (!reading.typos->Step(static_cast<uint8_t>(byte), &state)) break;
    ++end;
    if (!reading.typos->MayEnd(state)) continue;
    const bool whole = part.IsWholeUpTo(end);
    if (!place || whole || (!place->whole && end <= typed_end))
      place = {&reading, &part, end, whole};
  }
  return place;
}

// In "fire fox", "fire" is not short for Firefox, even if "fox" begins another word of the item.
bool RelevanceMatcher::IsHalfOfSplit(const Place& place) const {
  const auto& [reading, part, end, whole] = place;
  if (reading->kind != Reading::kPrefix || reading->end == query_.terms().size() ||
      end >= part->word_end)
    return false;
  const TextPart* const next = text_.Next(*part, end);
  return (next == nullptr || next->begin != end) &&
         text_.Letters(*part, part->word_end).substr(end - part->begin) ==
             query_.terms()[reading->end].letters;
}

bool RelevanceMatcher::HasSignificantMatch() const {
  return std::ranges::any_of(steps_, [this](const Step& step) {
    return step.places > 0 && query_.IsSignificant(*PlacesOf(step)[0].reading);
  });
}

Factors RelevanceMatcher::TermFactors() const {
  Factors factors = kWholeWords | kWholeLast;
  for (const Step& step : steps_) {
    if (step.places == 0) continue;
    factors |= query_.FactorFor(*PlacesOf(step)[0].reading);
    if (std::ranges::none_of(PlacesOf(step), &Place::whole))
      factors &= &step == &steps_.back() ? ~kWholeLast : ~kWholeWords;
  }
  return factors;
}

Factors RelevanceMatcher::PhraseFactors() {
  const std::span<const TextPart> parts = text_.parts();
  const Factors exact = query_.exact_factor();
  phrases_.resize(parts.size());
  for (size_t i = 0; i < parts.size(); ++i) {
    const Factors at_beginning = parts[i].text == 0 ? exact | kStart : exact;
    phrases_[i] = kPhrase | (parts[i].begins == TextPart::kText ? at_beginning : 0);
  }
  Factors best = kPhrase | kStart | exact;  // if there are no terms
  for (const Step& step : steps_) {
    if (step.in_details) return 0;
    if (step.places == 0) continue;
    best = 0;
    next_phrases_.assign(parts.size(), 0);
    for (const Place& place : PlacesOf(step)) {
      Factors factors = phrases_[place.part - parts.data()] & (place.whole ? ~0U : ~exact);
      if (factors == 0) continue;
      const TextPart* next = text_.Next(*place.part, place.end);
      if (next != nullptr) {
        // The next term begins where this one ends, as in "128 gb" for 128GB, or at the next word.
        const TextPart& last = next[-1];
        if (next->begin == place.end) next_phrases_[next - parts.data()] |= factors;
        next = text_.Next(last, last.word_end);
        if (next != nullptr) next_phrases_[next - parts.data()] |= factors;
        if (!last.ends_name || place.end != last.chunk_end) factors &= ~exact;
      }
      if (DoublingsOf(factors) > DoublingsOf(best)) best = factors;
    }
    phrases_.swap(next_phrases_);
  }
  return best;
}

size_t RelevanceMatcher::Locate(std::vector<std::pair<size_t, size_t>>* extents) const {
  std::array<size_t, 1 + kItemAliasesMax> terms{}, counted_to{};
  for (const Step& step : steps_) {
    if (step.in_details) continue;
    for (const Place& place : PlacesOf(step)) {
      if (std::exchange(counted_to[place.part->text], step.end) != step.end)
        terms[place.part->text] += step.end - step.first;
    }
  }
  const size_t best = std::ranges::max_element(terms) - terms.begin();
  extents->clear();
  for (const Step& step : steps_) {
    if (step.in_details) continue;
    for (const Place& place : PlacesOf(step)) {
      if (place.part->text == best) extents->push_back(text_.Source(*place.part, place.end));
    }
  }
  return best;
}

void RelevanceMatcher::LocateInDetails(std::vector<std::pair<size_t, size_t>>* extents) const {
  extents->clear();
  for (const Step& step : steps_) {
    if (!step.in_details) continue;
    for (const Place& place : PlacesOf(step))
      extents->push_back(details_.Source(*place.part, place.end));
  }
}

unsigned RelevanceMatcher::TyposNeeded() const {
  unsigned most = 0;
  for (const Step& step : steps_) {
    for (const Place& place : PlacesOf(step)) {
      if (place.reading->kind == Reading::kTypo)
        most = std::max(most, place.reading->cost / kCostUnit);
    }
  }
  return most;
}

std::vector<std::string_view> RelevanceMatcher::Missing() const {
  std::vector<std::string_view> missing;
  for (const Step& step : steps_) {
    if (step.places == 0) missing.push_back(query_.terms()[step.first].typed);
  }
  return missing;
}

Explanation RelevanceMatcher::Explain(const ItemView& item) const {
  constexpr std::string_view kNames[] = {"prefix", "plural", "synonym", "typo",
                                         "joined", "split",  "sign",    "digits"};
  Explanation explanation{{},
                          cheapest_.back().price.cost,
                          steps_.empty() ? 0 : factors_,
                          grade_.level == 0,
                          grade_ == kCodeGrade};
  for (const Step& step : steps_) {
    const std::string_view typed(query_.terms()[step.first].typed.begin(),
                                 query_.terms()[step.end - 1].typed.end());
    if (step.places == 0) {
      explanation.terms.push_back({typed, "missing", {}, kMissingCost});
      continue;
    }
    const Place& place = *std::ranges::max_element(PlacesOf(step), {}, &Place::whole);
    const Reading& reading = *place.reading;
    const auto [begin, end] = (step.in_details ? details_ : text_).Source(*place.part, place.end);
    const std::string_view text = step.in_details ? item.details() : item.texts()[place.part->text];
    explanation.terms.push_back(
        {typed, reading.kind == Reading::kPrefix && place.whole ? "word" : kNames[reading.kind],
         text.substr(begin, end - begin), step.in_details ? kDetailsCost : reading.cost,
         step.in_details});
  }
  return explanation;
}

}  // namespace trifecta::storage
