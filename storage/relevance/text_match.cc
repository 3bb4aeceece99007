#include "storage/relevance/text_match.h"

#include <algorithm>
#include <array>
#include <cassert>
#include <string>
#include <tuple>

#include "storage/match/fold_table.h"
#include "storage/relevance/accents.h"
#include "storage/relevance/strength.h"

namespace trifecta::storage {
namespace {

// A character beyond ASCII may fold to any letter.
const std::array<LetterSet, 256> kLettersOfBytes = [] {
  std::array<LetterSet, 256> sets;
  for (unsigned byte = 0; byte < 0x80; ++byte) {
    sets[byte].AddByte(static_cast<char>(FoldTable::FoldAscii(byte)));
    for (LetterSet& other : std::span(sets).subspan(0x80)) other.AddByte(static_cast<char>(byte));
  }
  return sets;
}();

}  // namespace

Grade TextMatch::GradeNames(const ItemView& item, unsigned typos) {
  ReadNames(item.texts());
  const std::optional<Price> price = FindSteps({typos}, kCostMax, query_.missing_max());
  return price ? Judge(item, *price, false) : Grade();
}

Grade TextMatch::GradeWithDetails(const ItemView& item, unsigned typos, unsigned cost_max) {
  assert(cost_max >= kDetailsCost);
  const std::string_view joined = item.details();
  std::optional<Price> price;
  // Adds the details of one kind, and matches again if that may help.
  const auto try_with = [&](bool is_prose) {
    const size_t before = text_.parts().size();
    for (const DetailView& one : details_) {
      if (one.is_prose() != is_prose) continue;
      const size_t offset = one.text.data() - joined.data();
      is_prose ? ReadProse(one.text, offset) : ReadDetail(one.text, offset, TextPart::kShort);
    }
    if (text_.parts().size() == before) return;
    if (!is_prose) plain_parts_ = text_.parts().size();
    price = FindSteps({typos}, cost_max - kDetailsCost, query_.missing_max());
  };
  ReadNames(item.texts());
  ReadDetails(joined, item.field(kDetailNamesField), &details_);
  try_with(false);
  if (!price || price->cost > 0) try_with(true);
  const auto has_only_names = [this](const Step& step) {
    return std::ranges::all_of(PlacesOf(step), &Place::is_in_name);
  };
  if (!price || std::ranges::all_of(steps_, has_only_names)) return {};
  price->cost += kDetailsCost;
  return Judge(item, *price, true);
}

Grade TextMatch::Judge(const ItemView& item, const Price& price, bool with_details) {
  const auto [cost, missing, synonyms] = price;
  if (missing > 0 && !HasSignificantMatch()) return {};
  const Factors phrase = PhraseFactors(with_details ? text_.name_parts().size() : 0);
  // Otherwise FAST-032 would find FAST-007 of the size 8-32.
  if (with_details && query_.is_code() && phrase == 0 && !HasCodeInProse()) return {};
  cost_ = cost;
  factors_ = TermFactors() | (synonyms == 0 ? phrase | kNoSynonym : phrase & kPhrase);
  if (query_.rewards_accents() && HasTypedAccents(item)) factors_ |= kAccents;
  if (with_details) {
    size_t prose_terms = 0;
    for (const Step& step : steps_) prose_terms += step.needs_prose ? step.end - step.first : 0;
    factors_ |= ShortFactorsOf(prose_terms);
  }
  grade_ = Grade::Of(cost, factors_,
                     with_details ? query_.puts_code_first()
                                  : cost == 0 && query_.puts_identity_first() &&
                                        text_.HasIdentity(query_.identity()));
  if (const RelevanceOptions& options = query_.options();
      !options.is_wide() &&
      FindStrength() < (missing > 0 ? Strength::kClose : options.strength_min))
    return {};
  if (steps_.size() == 1 && steps_[0].places > 0 &&
      PlacesOf(steps_[0])[0].reading->kind == Reading::kName)
    DivideName();
  return grade_;
}

bool TextMatch::MatchText(std::string_view text, bool is_detail, Tolerance tolerance) {
  tolerance.extra_term = false;
  const std::string_view name = is_detail ? "" : text;
  ReadNames({&name, 1});
  if (is_detail && DetailView{{}, text}.is_prose()) {
    ReadProse(text, 0);
  } else if (is_detail) {
    ReadDetail(text, 0, TextPart::kShort);
  }
  plain_parts_ = text_.parts().size();
  const auto terms = static_cast<unsigned>(query_.terms().size());
  const std::optional<Price> price = FindSteps(tolerance, kMissingCost * terms, terms);
  return price && price->missing == 0;
}

void TextMatch::ReadNames(std::span<const std::string_view> texts) {
  for (const std::string_view text : texts) work_ += text.size();
  text_.Assign(texts);
  plain_parts_ = text_.parts().size();
  letters_ = initials_ = {};
  part_letters_.clear();
}

void TextMatch::ReadDetail(std::string_view text, size_t offset, TextPart::Source source) {
  work_ += 2 + text.size();
  text_.AddDetail(text, offset, source);
}

void TextMatch::ListProseLetters() {
  constexpr size_t kSetsMax = 32;
  for (const Reading& reading : query_.readings()) {
    const unsigned typos = reading.typos ? reading.typo_count() : 0;
    const auto is_weaker = [&](const auto& set) {
      return set.second >= typos && reading.letters.MayHave(set.first, set.second - typos);
    };
    if (!reading.applies_to_prose || std::ranges::any_of(prose_letters_, is_weaker)) continue;
    prose_letters_.emplace_back(reading.letters, typos);
    if (prose_letters_.size() > kSetsMax) break;
  }
  if (prose_letters_.empty() || prose_letters_.size() > kSetsMax) prose_letters_.assign(1, {});
}

void TextMatch::ReadProse(std::string_view text, size_t offset) {
  if (prose_letters_.empty()) ListProseLetters();
  work_ += text.size() * (4 + prose_letters_.size()) / 32;
  for (size_t begin = 0, end = 0; begin < text.size(); begin = ++end) {
    LetterSet letters;
    for (; end < text.size() && text[end] != ' '; ++end)
      letters.Add(kLettersOfBytes[static_cast<uint8_t>(text[end])]);
    const auto may_match = [letters](const auto& set) {
      return letters.MayHave(set.first, set.second);
    };
    if (std::ranges::any_of(prose_letters_, may_match))
      ReadDetail(text.substr(begin, end - begin), offset + begin, TextPart::kProse);
  }
}

void TextMatch::NoteLetters() {
  const std::span<const TextPart> parts = text_.parts();
  const size_t first = part_letters_.size();
  part_letters_.resize(parts.size());
  for (size_t i = parts.size(); i-- > first;) {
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

std::optional<TextMatch::Price> TextMatch::FindSteps(Tolerance tolerance, unsigned cost_max,
                                                     size_t missing_max) {
  const size_t terms = query_.terms().size();
  const auto is_allowed = [&](const Price& price) {
    return price.cost <= cost_max && price.missing <= missing_max;
  };
  NoteLetters();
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

TextMatch::Step TextMatch::StepOf(std::span<const Reading> readings, Tolerance tolerance,
                                  bool is_retyped) {
  Step step = StepIn(plain_parts_, readings, tolerance, is_retyped);
  if (step.price.cost == 0 || plain_parts_ == text_.parts().size()) return step;
  Step other = StepIn(text_.parts().size(), readings, tolerance, is_retyped);
  other.needs_prose = true;
  const auto price_of = [](const Step& one) { return std::tie(one.price.cost, one.price.missing); };
  return price_of(other) < price_of(step) ? other : step;
}

TextMatch::Step TextMatch::StepIn(size_t parts, std::span<const Reading> readings,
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
    const Price price{FindPlaces(text_.parts().first(parts), reading), 0,
                      reading.kind == Reading::kSynonym ? 1U : 0U};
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
  return step;
}

unsigned TextMatch::FindPlaces(std::span<const TextPart> parts, const Reading& reading) {
  const std::span<const QueryWord> words = query_.WordsIn(reading);
  if (reading.kind == Reading::kPartial) {
    work_ += words.size() * (1 + text_.name_letters().size() / 16);
    return MatchGrams(reading, words, text_, &places_);
  }
  const auto first = std::ssize(places_);
  // The repeats of a term may differ in the words that they need, but not in their typos.
  if (const Reading* const original = &query_.readings()[reading.original];
      reading.typos && original != &reading && plain_parts_ == text_.parts().size()) {
    for (ptrdiff_t i = 0; i < first; ++i) {
      if (places_[i].reading == original)
        places_.emplace_back(Place(places_[i])).reading = &reading;
    }
    if (std::ssize(places_) > first) return reading.cost;
  }
  size_t strict = 0, halves = 0;
  work_ += parts.size() / 4;
  for (size_t i = 0; i < parts.size(); ++i) {
    const TextPart& part = parts[i];
    if (!reading.initials.empty() && text_.letters()[part.begin] != words[0].letters[0]) continue;
    if (reading.typos && reading.mistyped == 0 &&
        !part_letters_[i].MayHave(reading.letters, reading.typo_count()))
      continue;
    if (!reading.AppliesTo(part.source)) continue;
    work_ += reading.kind == Reading::kSpelling ? 5 : 2;
    const auto place = reading.typos ? MatchTypos(reading, words, text_, part, &work_)
                       : reading.kind == Reading::kSpelling
                           ? MatchSpelling(reading, words[0], text_, part)
                           : MatchWords(reading, words, text_, part);
    if (!place) continue;
    if (IsHalfOfSplit(*place)) {
      // In "fire fox firefox", this is the word that the third term needs.
      halves += place->strict ? 1 : 0;
      continue;
    }
    if (reading.typos && part.source == TextPart::kProse && !place->whole) continue;
    if (reading.needs_spelling && !IsSpelling(words[0].letters, *place, text_)) continue;
    places_.push_back(*place);
    strict += place->strict ? 1 : 0;
  }
  if (reading.may_be_loose && (strict == 0 || strict + halves < reading.places_min))
    return kLooseCost;
  places_.erase(std::remove_if(places_.begin() + first, places_.end(),
                               [](const Place& place) { return !place.strict; }),
                places_.end());
  return reading.cost;
}

bool TextMatch::HasCodeInProse() const {
  return std::ranges::any_of(text_.parts().subspan(plain_parts_), [this](const TextPart& part) {
    return text_.Letters(part, part.chunk_end).starts_with(query_.identity());
  });
}

// In "fire fox", "fire" is not short for Firefox, even if "fox" begins another word of the item.
bool TextMatch::IsHalfOfSplit(const Place& place) const {
  const auto& [reading, part, begin, end, whole, strict] = place;
  if (reading->kind != Reading::kPrefix || reading->end == query_.terms().size() ||
      end >= part->word_end)
    return false;
  const TextPart* const next = text_.Next(*part, end);
  return (next == nullptr || next->begin != end) &&
         text_.Letters(*part, part->word_end).substr(end - begin) ==
             query_.terms()[reading->end].letters;
}

void TextMatch::DivideName() {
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

bool TextMatch::HasSignificantMatch() const {
  return std::ranges::any_of(steps_, [this](const Step& step) {
    return step.places > 0 && query_.IsSignificant(step.first, step.end);
  });
}

Strength TextMatch::FindStrength() const {
  if (grade_.level < LevelOf(kCostUnit)) return Strength::kClose;
  const bool has_significant = HasSignificantMatch();
  Strength best = Strength::kFaint;
  for (const Step& step : steps_) {
    if (has_significant && !query_.IsSignificant(step.first, step.end)) continue;
    // All pieces of a term are as strong.
    for (const Place& place : PlacesOf(step).first(IsInPieces(step) ? 1 : step.places)) {
      work_ += text_.name_letters().size() / 4;
      best = std::max(best, StrengthOf(query_.terms()[step.first], place, text_));
      if (best == Strength::kClose) return best;
    }
  }
  return best;
}

bool TextMatch::HasTypedAccents(const ItemView& item) const {
  bool has_any = false;
  for (const Step& step : steps_) {
    std::u32string typed;
    for (size_t term = step.first; term < step.end; ++term) typed += query_.AccentsOf(term);
    if (typed.empty() || step.places == 0) continue;
    has_any = std::ranges::any_of(PlacesOf(step), [&](const Place& place) {
      const auto [begin, end] = SourceOf(place);
      work_ += end - begin;
      return AccentsIn(TextOf(place, item), begin, end) == typed;
    });
    if (!has_any) break;
  }
  return has_any;
}

Factors TextMatch::TermFactors() const {
  Factors factors = kWholeWords | kWholeLast;
  for (const Step& step : steps_) {
    if (step.places == 0) continue;
    factors |= query_.FactorFor(step.first, step.end);
    if (std::ranges::none_of(PlacesOf(step), &Place::whole))
      factors &= &step == &steps_.back() ? ~kWholeLast : ~kWholeWords;
  }
  return factors;
}

Factors TextMatch::PhraseFactors(size_t first) {
  const std::span<const TextPart> parts = text_.parts();
  const Factors exact = query_.exact_factor();
  phrases_.assign(parts.size(), 0);
  for (size_t i = first; i < parts.size(); ++i) {
    phrases_[i] = kPhrase | (parts[i].begins_name ? exact : 0) |
                  (i == 0 && parts[i].text == 0 ? Factors{kStart} : 0);
  }
  Factors best = kPhrase | kStart | exact;  // if there are no terms
  for (const Step& step : steps_) {
    if (step.needs_prose || IsInPieces(step)) return 0;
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

uint8_t TextMatch::TextWithMostTerms() const {
  if (text_.name_parts().empty() || text_.name_parts().back().text == 0) return 0;
  std::array<size_t, 1 + kItemAliasesMax> terms{}, counted_to{};
  for (const Step& step : steps_) {
    for (const Place& place : PlacesOf(step)) {
      if (place.is_in_name() && std::exchange(counted_to[place.part->text], step.end) != step.end)
        terms[place.part->text] += step.end - step.first;
    }
  }
  return static_cast<uint8_t>(std::ranges::max_element(terms) - terms.begin());
}

std::pair<size_t, size_t> TextMatch::SourceOf(const Place& place) const {
  if (place.end == place.begin) return {place.part->ampersand_end - 1, place.part->ampersand_end};
  return text_.Source(place.begin, place.end);
}

void TextMatch::Describe(Grading* grading, std::vector<MatchMark>* marks) {
  grading->is_phrase = (~factors_ & (kPhrase | kWholeWords)) == 0;
  grading->has_whole_last = (factors_ & kWholeLast) != 0;
  grading->text = TextWithMostTerms();
  const auto add = [marks](MatchMark::Kind kind, size_t begin, size_t end) {
    marks->push_back({kind, static_cast<uint16_t>(begin), static_cast<uint16_t>(end)});
  };
  // Places that begin together share a mark, so a long query does not multiply the marks.
  mark_of_part_.assign(text_.parts().size(), SIZE_MAX);
  for (const Step& step : steps_) {
    work_ += 1 + 2 * step.places;
    grading->is_partial |= IsInPieces(step);
    grading->is_phrase &= step.places > 0 || query_.IsOptional(step.first);
    if (step.places == 0 && !query_.IsOptional(step.first))
      add(MatchMark::kMissing, step.first, step.end);
    for (const Place& place : PlacesOf(step)) {
      grading->typos = std::max(grading->typos, static_cast<uint8_t>(place.reading->typo_count()));
      if (place.is_in_name() && place.part->text != grading->text) continue;
      const auto [begin, end] = SourceOf(place);
      size_t& mark = mark_of_part_[place.part - text_.parts().data()];
      if (mark != SIZE_MAX && (*marks)[mark].begin == begin) {
        (*marks)[mark].end = std::max((*marks)[mark].end, static_cast<uint16_t>(end));
      } else {
        mark = marks->size();
        add(place.is_in_name() ? MatchMark::kText : MatchMark::kDetails, begin, end);
      }
    }
  }
}

Explanation::Term TextMatch::ExplainStep(const Step& step, const ItemView& item) const {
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
  const auto [begin, end] = SourceOf(place);
  Explanation::Term term{typed, place.name(), TextOf(place, item).substr(begin, end - begin),
                         step.cost, !place.is_in_name()};
  for (size_t i = 0; term.in_details && i < details_.size(); ++i) {
    if (details_[i].text.data() <= term.found.data()) term.field = details_[i].name;
  }
  return term;
}

Explanation TextMatch::Explain(const ItemView& item) const {
  Explanation explanation{
      {}, cost_, steps_.empty() ? 0 : factors_, grade_.level == 0, FindStrength()};
  for (const Step& step : steps_) explanation.terms.push_back(ExplainStep(step, item));
  return explanation;
}

}  // namespace trifecta::storage
