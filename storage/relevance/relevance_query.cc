#include "storage/relevance/relevance_query.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "storage/base/hash.h"
#include "storage/base/repeats.h"
#include "storage/base/word.h"
#include "storage/match/letter_kinds.h"
#include "storage/match/query.h"
#include "storage/relevance/accents.h"

namespace trifecta::storage {
namespace {

// In scripts without spaces, one letter is often a word.
bool IsOneLetter(std::string_view letters) {
  return CountCharacters(letters) == 1 && !BeginsUnspaced(letters);
}

bool AppliesToProse(const Reading& reading, std::span<const QueryWord> words) {
  constexpr size_t kTypoLettersMin = 5;
  if (!reading.AppliesTo(TextPart::kShort) || words.size() > 1 || words[0].letters == kAmpersand)
    return false;
  return reading.kind != Reading::kTypo ||
         (reading.typo_count() == 1 && CountCharacters(words[0].letters) >= kTypoLettersMin);
}

}  // namespace

RelevanceQuery::RelevanceQuery(std::string_view text, RelevanceOptions options)
    : options_(std::move(options)), decay_(options_.half_life_seconds) {
  constexpr size_t kEqualCharactersMin = 3;
  QueryReadings list = ReadingsOf(text, options_);
  terms_ = list.terms;
  words_ = std::move(list.words);
  long_term_ = list.long_term;
  optional_term_ = list.optional_term;
  is_code_ = list.is_code;
  SetReadings(std::move(list.readings));
  FindRepeatedReadings();
  GroupReadings();
  if (!options_.is_wide() && !IsAscii(text) && IsValidUtf8(text)) FindAccents(text);

  for (const QueryWord& term : terms()) identity_ += term.letters;
  if (IsOneLetter(identity_)) exact_factor_ = kExactLetter;
  text = WithoutLeadingBlanks(text.substr(0, text.find_last_not_of(' ') + 1));
  if (terms_ == 0) {
    identity_ = text;
  } else if (CountCharacters(text) < kEqualCharactersMin) {
    identity_.clear();
  }
  // AB100 and 4036011 are codes too, but 1984 and 128GB are mostly not.
  constexpr size_t kCodeBytesMin = 5;
  const bool is_one_code =
      terms_ == 1 && terms()[0].has_digits() && !terms()[0].unspaced &&
      identity_.size() >= kCodeBytesMin &&
      (!IsAsciiDigit(identity_[0]) || std::ranges::all_of(identity_, IsAsciiDigit));
  puts_code_first_ = (is_code_ || is_one_code) && puts_identity_first();
}

void RelevanceQuery::SetReadings(std::vector<Reading> readings) {
  std::vector<std::pair<uint64_t, Reading*>> order;
  order.reserve(readings.size());
  for (Reading& reading : readings) {
    order.emplace_back(reading.end << 32 | (reading.end - reading.first) << 16 | reading.cost << 1 |
                           (reading.kind == Reading::kSynonym ? 1 : 0),
                       &reading);
    if (reading.kind == Reading::kPartial) {
      const QueryWord& term = words_[reading.first];
      reading.is_of_code = term.has_digits();
      if (options_.corrects_less && !term.has_digits() && !term.unspaced) {
        reading.must_be_close = terms_ == 1 && options_.keeps_close_matches;
        reading.needs_all_triples = !reading.must_be_close;
      }
      continue;
    }
    reading.applies_to_prose = AppliesToProse(reading, WordsIn(reading));
    const std::span<const QueryWord> words = WordsIn(reading);
    for (const QueryWord& word : reading.typos ? words.subspan(reading.mistyped, 1) : words) {
      if (word.letters == kAmpersand) continue;
      reading.letters.Add(word.letters);
      const bool may_begin_otherwise =
          reading.typos ? reading.typos->is_first_letter_fallible()
                        : reading.kind == Reading::kSpelling && IsAsciiDigit(word.letters[0]);
      if (!may_begin_otherwise) reading.initials.AddByte(word.letters[0]);
    }
  }
  std::ranges::sort(order);
  readings_.reserve(order.size());
  for (const auto& [key, reading] : order) readings_.push_back(std::move(*reading));
}

void RelevanceQuery::FindRepeatedReadings() {
  const auto rules_of = [](const Reading& reading) {
    return std::tuple(reading.kind, reading.cost, reading.rules(), reading.end - reading.first);
  };
  const auto text_of = [](const QueryWord& word) {
    return std::tie(word.spelled(), word.follows_point);
  };
  Repeats repeats;
  for (size_t i = 0; i < readings_.size(); ++i) {
    Reading& own = readings_[i];
    own.original = repeats.OriginalOf(
        i, HashBytes(WordsIn(own).back().letters) + own.kind + own.cost, [&](size_t earlier) {
          return rules_of(readings_[earlier]) == rules_of(own) &&
                 std::ranges::equal(WordsIn(readings_[earlier]), WordsIn(own), {}, text_of,
                                    text_of);
        });
  }
}

void RelevanceQuery::GroupReadings() {
  groups_.reserve(readings_.size());
  for (size_t i = 0; i < readings_.size(); ++i) {
    if (i == 0 || readings_[i].first != readings_[i - 1].first ||
        readings_[i].end != readings_[i - 1].end)
      groups_.push_back({i, 0, groups_.size()});
    ++groups_.back().readings;
  }
  // What a group matches depends on its readings and the next term, and with a layout on the
  // matches before it.
  Repeats repeats;
  for (ReadingGroup& group : groups_) {
    const std::span<const Reading> own = ReadingsIn(group);
    if (own[0].end == terms_ || std::ranges::count(own, Reading::kLayout, &Reading::kind) > 0)
      continue;
    const std::string& next = words_[own[0].end].letters;
    group.original =
        repeats.OriginalOf(group.original, own[0].original + HashBytes(next), [&](size_t earlier) {
          const std::span<const Reading> other = ReadingsIn(groups_[earlier]);
          return words_[other[0].end].letters == next &&
                 std::ranges::equal(own, other, {}, &Reading::original, &Reading::original);
        });
  }
}

// The index knows only where accents may be, and a single letter has too many such matches.
void RelevanceQuery::FindAccents(std::string_view text) {
  for (const QueryWord& term : terms()) {
    const size_t begin = term.typed.data() - text.data();
    accents_.push_back(
        IsOneLetter(term.letters) ? U"" : AccentsIn(text, begin, begin + term.typed.size()));
  }
  if (std::ranges::all_of(accents_, &std::u32string::empty)) accents_.clear();
}

size_t RelevanceQuery::missing_max() const {
  return options_.match_all || is_code_ ? 0 : std::min(terms_ / 2, kMissingTermsMax);
}

bool RelevanceQuery::IsSignificant(size_t first, size_t end) const {
  constexpr std::string_view kFunctionWords[] = {"an", "and", "for", "in",
                                                 "of", "the", "to",  "with"};
  const std::string& letters = words_[first].letters;
  return end - first > 1 ||
         (!IsOneLetter(letters) && std::ranges::count(kFunctionWords, letters) == 0);
}

}  // namespace trifecta::storage
