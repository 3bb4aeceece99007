#include "storage/relevance/relevance_matcher.h"

#include <algorithm>
#include <array>

namespace trifecta::storage {

SortKey RelevanceMatcher::KeyOf(const ItemView& item, const SortKey& row) {
  Read(item.texts(), item.details());
  const std::optional<Price> price = FindSteps(typos_, kCostMax, query_.missing_max());
  if (!price || (price->missing > 0 && !HasSignificantMatch()))
    return {SortKey::kNoMatch, row.score, row.length, row.key};
  const auto [cost, missing, synonyms] = *price;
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
  Read({&text, 1}, {});
  const auto terms = static_cast<unsigned>(query_.terms().size());
  const std::optional<Price> price = FindSteps(typos, kMissingCost * terms, terms);
  return price && price->missing == 0;
}

void RelevanceMatcher::Read(std::span<const std::string_view> texts, std::string_view details) {
  for (const std::string_view text : texts) work_ += text.size();
  text_.Assign(texts);
  details_text_ = details;
  has_read_details_ = false;
  const std::span<const TextPart> parts = text_.parts();
  letters_ = initials_ = {};
  part_letters_.resize(parts.size());
  for (size_t i = parts.size(); i-- > 0;) {
    const bool ends_chunk = i + 1 == parts.size() || parts[i + 1].begin >= parts[i].chunk_end;
    const std::string_view own =
        text_.Letters(parts[i], ends_chunk ? parts[i].chunk_end : parts[i + 1].begin);
    LetterSet letters = ends_chunk ? LetterSet() : part_letters_[i + 1];
    for (const char byte : own) letters.AddByte(byte);
    part_letters_[i] = letters;
    letters_.Add(letters);
    initials_.AddByte(own[0]);
  }
}

std::optional<RelevanceMatcher::Price> RelevanceMatcher::FindSteps(unsigned typos,
                                                                   unsigned cost_max,
                                                                   size_t missing_max) {
  const size_t terms = query_.terms().size();
  const auto is_allowed = [&](const Price& price) {
    return price.cost <= cost_max && price.missing <= missing_max;
  };
  places_.clear();
  steps_.clear();
  by_group_.clear();
  by_group_.reserve(query_.groups().size());
  cheapest_.assign(terms + 1, {{cost_max + 1}});
  cheapest_[0].price = {};
  size_t reached = 0;  // no allowed way leads further
  for (const ReadingGroup& group : query_.groups()) {
    const std::span<const Reading> readings = query_.ReadingsIn(group);
    const size_t first = readings[0].first, end = readings[0].end;
    if (first > reached) return std::nullopt;
    Step step =
        group.original < by_group_.size() ? by_group_[group.original] : StepOf(readings, typos);
    by_group_.push_back(step);
    work_ += 1 + step.places;
    if (step.places == 0 && end > first + 1) continue;
    const Price& before = cheapest_[first].price;
    step.price = {before.cost + step.price.cost, before.missing + step.price.missing,
                  before.synonyms + step.price.synonyms};
    step.first = first;
    step.end = end;
    if (step.price < cheapest_[end].price) cheapest_[end] = step;
    if (is_allowed(step.price)) reached = std::max(reached, end);
  }
  if (!is_allowed(cheapest_[terms].price)) return std::nullopt;
  steps_.reserve(terms);
  for (size_t end = terms; end > 0; end = cheapest_[end].first) steps_.push_back(cheapest_[end]);
  std::ranges::reverse(steps_);
  return cheapest_[terms].price;
}

RelevanceMatcher::Step RelevanceMatcher::StepOf(std::span<const Reading> readings, unsigned typos) {
  Step step{.price = {kMissingCost, 1}, .first_place = places_.size()};
  work_ += readings.size() / 4;
  for (const Reading& reading : readings) {
    if (!initials_.MayHave(reading.initials) || !reading.IsWithin(typos) ||
        !letters_.MayHave(reading.letters, reading.typo_count()))
      continue;
    const Price price{reading.cost, 0, reading.kind == Reading::kSynonym ? 1U : 0U};
    if (price > step.price) break;
    FindPlaces(reading);
    step.places = places_.size() - step.first_place;
    if (step.places > 0) step.price = price;
  }
  if (!details_text_.empty() && step.price.cost > kDetailsCost) TryDetails(readings, &step);
  return step;
}

void RelevanceMatcher::FindPlaces(const Reading& reading) {
  const std::span<const TextPart> parts = text_.parts();
  const char initial = query_.WordsIn(reading)[0].letters[0];
  work_ += parts.size() / 4;
  for (size_t i = 0; i < parts.size(); ++i) {
    const TextPart& part = parts[i];
    if (reading.has_exact_initial() && text_.Letters(part, part.word_end)[0] != initial) continue;
    if (reading.typos && !part_letters_[i].MayHave(reading.letters, reading.typo_count())) continue;
    ++work_;
    const auto place = reading.typos ? MatchTypos(reading, part) : Match(reading, text_, part);
    if (place && !IsHalfOfSplit(*place)) places_.push_back(*place);
  }
}

void RelevanceMatcher::TryDetails(std::span<const Reading> readings, Step* step) {
  const size_t first_place = places_.size();
  for (const Reading& reading : readings) {
    if (!reading.applies_to_details()) continue;
    if (!std::exchange(has_read_details_, true)) {
      details_.Assign({&details_text_, 1});
      work_ += details_text_.size();
    }
    work_ += details_.parts().size() / 4;
    const char initial = query_.WordsIn(reading)[0].letters[0];
    const bool needs_whole = query_.NeedsWholeDetails(reading);
    for (const TextPart& part : details_.parts()) {
      if (details_.Letters(part, part.word_end)[0] != initial) continue;
      const auto place = Match(reading, details_, part);
      if (place && (place->whole || !needs_whole)) places_.push_back(*place);
    }
  }
  if (places_.size() == first_place) return;
  *step = {.price = {kDetailsCost},
           .first_place = first_place,
           .places = places_.size() - first_place,
           .in_details = true};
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
                                                                    const TextPart& part) {
  if (part.unspaced) return std::nullopt;
  const size_t typed_end = part.begin + query_.WordsIn(reading)[0].letters.size();
  std::optional<Place> place;
  Pattern::State state = reading.typos->Start();
  size_t end = part.begin;
  for (const char byte : text_.Letters(part, part.chunk_end)) {
    work_ += 2;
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
    if (best == 0) break;
    phrases_.swap(next_phrases_);
  }
  return best;
}

uint8_t RelevanceMatcher::TextWithMostTerms() const {
  if (text_.parts().empty() || text_.parts().back().text == 0) return 0;
  std::array<size_t, 1 + kItemAliasesMax> terms{}, counted_to{};
  for (const Step& step : steps_) {
    if (step.in_details) continue;
    for (const Place& place : PlacesOf(step)) {
      if (std::exchange(counted_to[place.part->text], step.end) != step.end)
        terms[place.part->text] += step.end - step.first;
    }
  }
  return static_cast<uint8_t>(std::ranges::max_element(terms) - terms.begin());
}

void RelevanceMatcher::AppendMarks(MatchMark::Kind kind, size_t text,
                                   std::vector<MatchMark>* marks) {
  const bool in_details = kind == MatchMark::kDetails;
  const TextParts& marked = in_details ? details_ : text_;
  const std::span<const TextPart> parts = marked.parts();
  marked_ends_.clear();
  marked_ends_.resize(parts.size());
  for (const Step& step : steps_) {
    if (step.in_details != in_details) continue;
    for (const Place& place : PlacesOf(step)) {
      size_t& end = marked_ends_[place.part - parts.data()];
      end = std::max(end, place.end);
    }
  }
  for (size_t i = 0; i < parts.size(); ++i) {
    if (marked_ends_[i] == 0 || parts[i].text != text) continue;
    const auto [begin, end] = marked.Source(parts[i], marked_ends_[i]);
    marks->push_back({kind, static_cast<uint16_t>(begin), static_cast<uint16_t>(end)});
  }
}

void RelevanceMatcher::Describe(Grading* grading, std::vector<MatchMark>* marks) {
  grading->is_phrase = (~factors_ & (kPhrase | kWholeWords)) == 0;
  grading->text = TextWithMostTerms();
  AppendMarks(MatchMark::kText, grading->text, marks);
  if (has_read_details_) AppendMarks(MatchMark::kDetails, 0, marks);
  for (const Step& step : steps_) {
    for (const Place& place : PlacesOf(step))
      grading->typos = std::max(grading->typos, static_cast<uint8_t>(place.reading->typo_count()));
    if (step.places > 0) continue;
    marks->push_back(
        {MatchMark::kMissing, static_cast<uint16_t>(step.first), static_cast<uint16_t>(step.end)});
  }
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
