#include "storage/relevance/relevance_matcher.h"

#include <algorithm>
#include <array>
#include <string>

#include "storage/relevance/accents.h"
#include "storage/relevance/strength.h"

namespace trifecta::storage {

SortKey RelevanceMatcher::KeyOf(const ItemView& item, const SortKey& row) {
  Read(item.texts(), item.details());
  const std::optional<Price> price = FindSteps({typos_}, kCostMax, query_.missing_max());
  const SortKey no_match{SortKey::kNoMatch, row.score, row.length, row.key};
  if (!price || (price->missing > 0 && !HasSignificantMatch())) return no_match;
  const auto [cost, missing, synonyms] = *price;
  const Factors phrase = PhraseFactors();
  factors_ = TermFactors() | (synonyms == 0 ? phrase | kNoSynonym : phrase & kPhrase);
  if (query_.rewards_accents() && HasTypedAccents(item)) factors_ |= kAccents;
  grade_ = Grade::Of(cost, factors_,
                     query_.puts_identity_first() && text_.HasIdentity(query_.identity()));
  if (cost > 0 && missing == 0 && HasCode()) {
    factors_ = 0;
    grade_ = kCodeGrade;
  }
  if (const RelevanceOptions& options = query_.options();
      !options.is_wide() &&
      FindStrength() < (missing > 0 ? Strength::kClose : options.strength_min))
    return no_match;
  if (steps_.size() == 1 && steps_[0].places > 0 &&
      PlacesOf(steps_[0])[0].reading->kind == Reading::kName)
    DivideName();
  return grade_.Apply(row, query_.decay());
}

bool RelevanceMatcher::MatchText(std::string_view text, Tolerance tolerance) {
  tolerance.extra_term = false;
  Read({&text, 1}, {});
  const auto terms = static_cast<unsigned>(query_.terms().size());
  const std::optional<Price> price = FindSteps(tolerance, kMissingCost * terms, terms);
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

std::optional<RelevanceMatcher::Price> RelevanceMatcher::FindSteps(Tolerance tolerance,
                                                                   unsigned cost_max,
                                                                   size_t missing_max) {
  const size_t terms = query_.terms().size();
  const auto is_allowed = [&](const Price& price) {
    return price.cost <= cost_max && price.missing <= missing_max;
  };
  places_.clear();
  steps_.clear();
  // The fixed charge for an item covers going through the terms of an ordinary query.
  constexpr size_t kOrdinaryTerms = 16, kTermSteps = 13;
  work_ += kTermSteps * (terms - std::min(terms, kOrdinaryTerms));
  by_group_.assign(query_.groups().size(), std::nullopt);
  cheapest_.assign(terms + 1, {{cost_max + 1}});
  cheapest_[0].price = {};
  for (const ReadingGroup& group : query_.groups()) {
    const std::span<const Reading> readings = query_.ReadingsIn(group);
    const size_t first = readings[0].first, end = readings[0].end;
    const Step& before = cheapest_[first];
    if (!is_allowed(before.price) ||
        before.price.cost + readings[0].cost > cheapest_[end].price.cost)
      continue;
    std::optional<Step>& found = by_group_[group.original];
    if (!found) found = StepOf(readings, tolerance, before.is_retyped);
    work_ += 1 + found->places;
    if (found->places == 0 && end > first + 1) continue;
    Step step = *found;
    step.cost = step.price.cost;
    step.price = {before.price.cost + step.price.cost, before.price.missing + step.price.missing,
                  before.price.synonyms + step.price.synonyms};
    step.first = first;
    step.end = end;
    step.is_retyped |= before.is_retyped;
    if (step.price < cheapest_[end].price) cheapest_[end] = step;
  }
  if (!is_allowed(cheapest_[terms].price)) return std::nullopt;
  steps_.reserve(terms);
  for (size_t end = terms; end > 0; end = cheapest_[end].first) steps_.push_back(cheapest_[end]);
  std::ranges::reverse(steps_);
  return cheapest_[terms].price;
}

RelevanceMatcher::Step RelevanceMatcher::StepOf(std::span<const Reading> readings,
                                                Tolerance tolerance, bool is_retyped) {
  Step step{.price = query_.IsOptional(readings[0].first) ? Price{kSpellingCost}
                                                          : Price{kMissingCost, 1}};
  work_ += readings.size() / 4;
  for (const Reading& reading : readings) {
    if (reading.cost > step.price.cost && !IsInPieces(step)) break;
    if (!initials_.MayHave(reading.initials) || !reading.IsAllowedBy(tolerance) ||
        !letters_.MayHave(reading.letters, reading.typo_count()) ||
        (reading.kind == Reading::kLayout && reading.cost == 0 && !is_retyped))
      continue;
    const size_t first = places_.size();
    const Price price{FindPlaces(reading), 0, reading.kind == Reading::kSynonym ? 1U : 0U};
    if (places_.size() == first) continue;
    if (price < step.price || (reading.lends_places() && IsInPieces(step))) {
      step.price = std::min(step.price, price);
      step.first_place = first;
      step.is_retyped = reading.kind == Reading::kLayout;
    } else if (price > step.price || step.places == 0) {
      places_.erase(places_.begin() + static_cast<ptrdiff_t>(first), places_.end());
      continue;
    }
    step.places = places_.size() - step.first_place;
  }
  if (!details_text_.empty() && step.price.cost > kDetailsCost) TryDetails(readings, &step);
  return step;
}

unsigned RelevanceMatcher::FindPlaces(const Reading& reading) {
  const std::span<const QueryWord> words = query_.WordsIn(reading);
  const std::span<const TextPart> parts = text_.parts();
  if (reading.kind == Reading::kPartial) {
    work_ += words.size() * (1 + text_.letters().size() / 16);
    return MatchGrams(reading, words, text_, &places_);
  }
  const auto first = std::ssize(places_);
  // The repeats of a term may differ in the words that they need, but not in their typos.
  if (const Reading* const original = &query_.readings()[reading.original];
      reading.typos && original != &reading) {
    for (ptrdiff_t i = 0; i < first; ++i) {
      if (places_[i].reading == original)
        places_.emplace_back(Place(places_[i])).reading = &reading;
    }
    if (std::ssize(places_) > first) return reading.cost;
  }
  size_t strict = 0;
  work_ += parts.size() / 4;
  for (size_t i = 0; i < parts.size(); ++i) {
    const TextPart& part = parts[i];
    if (!reading.initials.empty() && text_.letters()[part.begin] != words[0].letters[0]) continue;
    if (reading.typos && !part_letters_[i].MayHave(reading.letters, reading.typo_count())) continue;
    work_ += reading.kind == Reading::kSpelling ? 5 : 2;
    const auto place = reading.typos ? MatchTypos(reading, words[0], text_, part, &work_)
                       : reading.kind == Reading::kSpelling
                           ? MatchSpelling(reading, words[0], text_, part)
                           : MatchWords(reading, words, text_, part);
    if (!place || IsHalfOfSplit(*place)) continue;
    places_.push_back(*place);
    strict += place->strict ? 1 : 0;
  }
  if (reading.may_be_loose && strict < reading.places_min) return kLooseCost;
  places_.erase(std::remove_if(places_.begin() + first, places_.end(),
                               [](const Place& place) { return !place.strict; }),
                places_.end());
  return reading.cost;
}

void RelevanceMatcher::ReadDetails() {
  if (std::exchange(has_read_details_, true)) return;
  details_.Assign({&details_text_, 1});
  work_ += details_text_.size();
}

void RelevanceMatcher::TryDetails(std::span<const Reading> readings, Step* step) {
  const size_t first_place = places_.size();
  for (const Reading& reading : readings) {
    if (!reading.applies_to_details()) continue;
    ReadDetails();
    work_ += details_.parts().size() / 4;
    const char initial = query_.WordsIn(reading)[0].letters[0];
    const bool needs_whole = query_.NeedsWholeDetails(reading);
    for (const TextPart& part : details_.parts()) {
      if (details_.Letters(part, part.word_end)[0] != initial) continue;
      const auto place = MatchWords(reading, query_.WordsIn(reading), details_, part);
      if (place && place->strict && (place->whole || !needs_whole)) places_.push_back(*place);
    }
  }
  if (places_.size() == first_place) return;
  *step = {.price = {kDetailsCost},
           .first_place = first_place,
           .places = places_.size() - first_place,
           .in_details = true};
}

bool RelevanceMatcher::HasCode() {
  if (details_text_.empty() || !query_.may_be_code()) return false;
  ReadDetails();
  return std::ranges::any_of(details_.parts(), [this](const TextPart& part) {
    return details_.Letters(part, part.chunk_end) == query_.identity() && details_.BeginsCode(part);
  });
}

// In "fire fox", "fire" is not short for Firefox, even if "fox" begins another word of the item.
bool RelevanceMatcher::IsHalfOfSplit(const Place& place) const {
  const auto& [reading, part, begin, end, whole, strict] = place;
  if (reading->kind != Reading::kPrefix || reading->end == query_.terms().size() ||
      end >= part->word_end)
    return false;
  const TextPart* const next = text_.Next(*part, end);
  return (next == nullptr || next->begin != end) &&
         text_.Letters(*part, part->word_end).substr(end - begin) ==
             query_.terms()[reading->end].letters;
}

void RelevanceMatcher::DivideName() {
  const Place name = PlacesOf(steps_[0])[0];
  const TextPart* part = name.part;
  std::span<const QueryWord> words = query_.WordsIn(*name.reading);
  steps_.clear();
  for (const QueryWord& term : query_.terms()) {
    Step step{{}, steps_.size(), steps_.size() + 1, places_.size()};
    if (words.empty() || words[0].typed.data() != term.typed.data() ||
        words[0].letters != term.letters) {
      step.cost = name.reading->cost;
    } else {
      step.places = 1;
      places_.push_back({name.reading, part, part->begin, part->begin + term.letters.size(), true});
      part = text_.Next(*part, places_.back().end);
      words = words.subspan(1);
    }
    steps_.push_back(step);
  }
}

bool RelevanceMatcher::HasSignificantMatch() const {
  return std::ranges::any_of(steps_, [this](const Step& step) {
    return step.places > 0 && query_.IsSignificant(step.first, step.end);
  });
}

Strength RelevanceMatcher::FindStrength() const {
  if (grade_.level < LevelOf(kCostUnit)) return Strength::kClose;
  const bool has_significant = HasSignificantMatch();
  Strength best = Strength::kFaint;
  for (const Step& step : steps_) {
    if (has_significant && !query_.IsSignificant(step.first, step.end)) continue;
    // All pieces of a term are as strong.
    for (const Place& place : PlacesOf(step).first(IsInPieces(step) ? 1 : step.places)) {
      work_ += text_.letters().size() / 4;
      best = std::max(best, StrengthOf(query_.terms()[step.first], place, text_));
      if (best == Strength::kClose) return best;
    }
  }
  return best;
}

bool RelevanceMatcher::HasTypedAccents(const ItemView& item) const {
  bool has_any = false;
  for (const Step& step : steps_) {
    std::u32string typed;
    for (size_t term = step.first; term < step.end; ++term) typed += query_.AccentsOf(term);
    if (typed.empty() || step.places == 0) continue;
    has_any = std::ranges::any_of(PlacesOf(step), [&](const Place& place) {
      const auto [begin, end] = SourceOf(step, place);
      work_ += end - begin;
      return AccentsIn(step.in_details ? item.details() : item.texts()[place.part->text], begin,
                       end) == typed;
    });
    if (!has_any) break;
  }
  return has_any;
}

Factors RelevanceMatcher::TermFactors() const {
  Factors factors = kWholeWords | kWholeLast;
  for (const Step& step : steps_) {
    if (step.places == 0) continue;
    factors |= query_.FactorFor(step.first, step.end);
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
    phrases_[i] = kPhrase | (parts[i].begins_name ? exact : 0) |
                  (i == 0 && parts[i].text == 0 ? Factors{kStart} : 0);
  }
  Factors best = kPhrase | kStart | exact;  // if there are no terms
  for (const Step& step : steps_) {
    if (step.in_details || IsInPieces(step)) return 0;
    if (step.places == 0) continue;
    best = 0;
    work_ += step.places - 1;
    next_phrases_.assign(parts.size(), 0);
    for (const Place& place : PlacesOf(step)) {
      Factors factors = phrases_[place.part - parts.data()] & (place.whole ? ~0U : ~exact);
      if (factors == 0) continue;
      const TextPart* next = text_.Next(*place.part, place.end);
      if (place.end == place.begin) {
        next_phrases_[place.part - parts.data()] |= factors;
      } else if (next != nullptr) {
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

std::pair<size_t, size_t> RelevanceMatcher::SourceOf(const Step& step, const Place& place) const {
  if (place.end == place.begin) return {place.part->ampersand_end - 1, place.part->ampersand_end};
  return (step.in_details ? details_ : text_).Source(place.begin, place.end);
}

void RelevanceMatcher::Describe(Grading* grading, std::vector<MatchMark>* marks) {
  grading->is_phrase = (~factors_ & (kPhrase | kWholeWords)) == 0;
  grading->has_whole_last = (factors_ & kWholeLast) != 0;
  grading->text = TextWithMostTerms();
  const auto add = [marks](MatchMark::Kind kind, size_t begin, size_t end) {
    marks->push_back({kind, static_cast<uint16_t>(begin), static_cast<uint16_t>(end)});
  };
  // Places that begin together share a mark, so a long query does not multiply the marks.
  mark_of_part_.assign(text_.parts().size() + (has_read_details_ ? details_.parts().size() : 0),
                       SIZE_MAX);
  for (const Step& step : steps_) {
    work_ += 1 + 2 * step.places;
    grading->is_partial |= IsInPieces(step);
    grading->is_phrase &= step.places > 0 || query_.IsOptional(step.first);
    if (step.places == 0 && !query_.IsOptional(step.first))
      add(MatchMark::kMissing, step.first, step.end);
    for (const Place& place : PlacesOf(step)) {
      grading->typos = std::max(grading->typos, static_cast<uint8_t>(place.reading->typo_count()));
      if (!step.in_details && place.part->text != grading->text) continue;
      const auto [begin, end] = SourceOf(step, place);
      size_t& mark = mark_of_part_[step.in_details ? std::ssize(text_.parts()) +
                                                         (place.part - details_.parts().data())
                                                   : place.part - text_.parts().data()];
      if (mark != SIZE_MAX && (*marks)[mark].begin == begin) {
        (*marks)[mark].end = std::max((*marks)[mark].end, static_cast<uint16_t>(end));
      } else {
        mark = marks->size();
        add(step.in_details ? MatchMark::kDetails : MatchMark::kText, begin, end);
      }
    }
  }
}

Explanation::Term RelevanceMatcher::ExplainStep(const Step& step, const ItemView& item) const {
  const std::string_view typed(query_.terms()[step.first].typed.begin(),
                               query_.terms()[step.end - 1].typed.end());
  if (step.places == 0)
    return {typed, query_.IsOptional(step.first) ? "ignored" : "missing", {}, step.cost};
  Place place = *std::ranges::max_element(PlacesOf(step), {}, &Place::whole);
  for (const Place& piece : PlacesOf(step)) {
    if (!IsInPieces(step) || piece.part->text != place.part->text) continue;
    place.begin = std::min(place.begin, piece.begin);
    place.end = std::max(place.end, piece.end);
  }
  const auto [begin, end] = SourceOf(step, place);
  const std::string_view text = step.in_details ? item.details() : item.texts()[place.part->text];
  return {typed, place.name(), text.substr(begin, end - begin), step.cost, step.in_details};
}

Explanation RelevanceMatcher::Explain(const ItemView& item) const {
  Explanation explanation{{},
                          cheapest_.back().price.cost,
                          steps_.empty() ? 0 : factors_,
                          grade_.level == 0,
                          grade_ == kCodeGrade,
                          FindStrength()};
  for (const Step& step : steps_) explanation.terms.push_back(ExplainStep(step, item));
  return explanation;
}

}  // namespace trifecta::storage
