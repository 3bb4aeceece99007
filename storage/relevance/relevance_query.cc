#include "storage/relevance/relevance_query.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "storage/base/hash.h"
#include "storage/base/repeats.h"
#include "storage/base/word.h"
#include "storage/match/letter_kinds.h"
#include "storage/match/query.h"
#include "storage/match/terms.h"
#include "storage/relevance/text_parts.h"

namespace trifecta::storage {
namespace {

// In scripts without spaces, one letter is often a word.
bool IsOneLetter(std::string_view letters) {
  return CountCharacters(letters) == 1 && !BeginsUnspaced(letters);
}

// Of three or more terms, the one that is half as long again as any other; else their number.
size_t LongTermOf(const std::vector<QueryWord>& terms) {
  if (terms.size() < 3) return terms.size();
  const auto length = [](const QueryWord& term) { return CountCharacters(term.letters); };
  const auto longest = std::ranges::max_element(terms, {}, length);
  const auto is_close = [most = length(*longest)](size_t other) { return 3 * other > 2 * most; };
  return std::ranges::count_if(terms, is_close, length) == 1 ? longest - terms.begin()
                                                             : terms.size();
}

// `parts` has the text.
void AppendWordsOf(std::string_view text, const TextParts& parts, std::vector<QueryWord>* words) {
  for (const TextPart& part : parts.parts()) {
    if (part.begins < TextPart::kWord) continue;
    const std::string_view letters = parts.Letters(part, part.word_end);
    const auto [begin, end] = parts.Source(part, part.word_end);
    words->push_back(
        {std::string(letters),
         std::ranges::any_of(letters, IsAsciiDigit) ? parts.Spelling(part, part.word_end) : "",
         text.substr(begin, end - begin)});
  }
}

}  // namespace

std::vector<QueryWord> WordsOf(std::string_view text) {
  TextParts parts;
  parts.Assign({&text, 1});
  std::vector<QueryWord> words;
  words.reserve(2 * parts.parts().size());
  AppendWordsOf(text, parts, &words);
  return words;
}

RelevanceQuery::RelevanceQuery(std::string_view text, RelevanceOptions options)
    : options_(std::move(options)),
      decay_(options_.half_life_seconds),
      words_(WordsOf(text)),
      terms_(words_.size()),
      long_term_(LongTermOf(words_)) {
  constexpr size_t kUsualReadings = 6, kEqualCharactersMin = 3;
  readings_.reserve(kUsualReadings * terms_ + options_.synonyms.size());
  for (size_t term = 0; term < terms_; ++term) {
    identity_ += words_[term].letters;
    AddReadings(term);
  }
  if (!options_.synonyms.empty()) AddSynonyms();
  for (Reading& reading : readings_) {
    for (const QueryWord& word : WordsIn(reading)) {
      reading.letters.Add(word.letters);
      if (reading.has_exact_initial()) reading.initials.AddByte(word.letters[0]);
    }
  }
  GroupReadings();
  FindRepeats();

  if (IsOneLetter(identity_)) exact_factor_ = kExactLetter;
  text = WithoutLeadingBlanks(text.substr(0, text.find_last_not_of(' ') + 1));
  if (terms_ == 0) {
    identity_ = text;
  } else if (CountCharacters(text) < kEqualCharactersMin) {
    identity_.clear();
  }
}

void RelevanceQuery::AddReadings(size_t term) {
  using enum Reading::Kind;
  const QueryWord word = words_[term];
  const std::string& letters = word.letters;
  const size_t length = CountCharacters(letters);
  const size_t signs = letters.size() - 1 - letters.find_last_not_of("+#");
  const bool has_digits = !word.spelling.empty();

  const auto add = [&](Reading::Kind kind, unsigned units) -> Reading& {
    return readings_.emplace_back(Reading{kind, units * kCostUnit, term, term + 1, term});
  };
  const auto add_stem = [&](Reading::Kind kind, unsigned units, size_t cut, const char* ending) {
    const auto stem = [&](const std::string& of) { return of.substr(0, of.size() - cut) + ending; };
    add(kind, units).first_word = words_.size();
    words_.push_back({stem(letters), has_digits ? stem(word.spelling) : ""});
  };
  // A word with typos must fit a token of the index.
  const bool may_have_typos = !has_digits && signs == 0 && !BeginsUnspaced(letters) &&
                              length + Pattern::kErrorsMax < kTermLettersMax;
  const auto add_typos = [&](unsigned typos, Pattern::FirstLetter first) {
    if (!may_have_typos || typos > TyposWorthTrying(letters)) return;
    add(kTypo, typos)
        .typos.emplace(letters, nullptr, Pattern::Extent::kWhole, typos, Pattern::Marks::kExact,
                       first);
  };

  add(kPrefix, 0);
  if (length >= 4 && letters.ends_with('s')) add_stem(kPlural, 0, 1, "");
  if (length >= 5 && letters.ends_with("es")) add_stem(kPlural, 0, 2, "");
  if (length >= 5 && letters.ends_with("ies")) add_stem(kPlural, 0, 3, "y");
  if (length >= 3) add(kJoined, 1);
  if (signs > 0 && length - signs >= 2) add_stem(kSign, 1, signs, "");
  add_typos(1, length >= 4 ? Pattern::FirstLetter::kFallible : Pattern::FirstLetter::kExact);
  add_typos(2, Pattern::FirstLetter::kExact);
  if (has_digits) add(kDigits, 2);
  if (term + 1 == terms_) return;
  const QueryWord& next = words_[term + 1];
  readings_.push_back({kSplit, kCostUnit, term, term + 2, words_.size()});
  words_.push_back({letters + next.letters,
                    has_digits || !next.spelling.empty() ? word.spelled() + next.spelled() : ""});
}

void RelevanceQuery::AddSynonyms() {
  TextParts parts;
  for (const auto& [first, end, synonym] : options_.synonyms) {
    if (first >= end || end > terms_) continue;
    const std::string_view text = synonym;
    const size_t before = words_.size();
    parts.Assign({&text, 1});
    AppendWordsOf(text, parts, &words_);
    if (words_.size() == before) continue;
    const auto place = std::ranges::upper_bound(
        readings_, std::tuple(first, end, 0U), {},
        [](const Reading& other) { return std::tuple(other.first, other.end, other.cost); });
    readings_.insert(place, {Reading::kSynonym, 0, first, end, before, words_.size() - before});
  }
}

void RelevanceQuery::GroupReadings() {
  groups_.reserve(2 * terms_);
  for (size_t i = 0; i < readings_.size(); ++i) {
    if (i == 0 || readings_[i].first != readings_[i - 1].first ||
        readings_[i].end != readings_[i - 1].end)
      groups_.push_back({i, 0, groups_.size()});
    ++groups_.back().readings;
  }
}

// Without synonyms, what a group matches depends only on its first term and the next one.
void RelevanceQuery::FindRepeats() {
  const auto key_of = [this](size_t group) {
    const Reading& reading = readings_[groups_[group].first_reading];
    return std::tuple<size_t, std::string_view, std::string_view>(
        reading.end - reading.first, words_[reading.first].spelled(),
        words_[reading.first + 1].spelled());
  };
  Repeats repeats;
  for (size_t i = 0; i + 1 < groups_.size(); ++i) {
    if (std::ranges::count(ReadingsIn(groups_[i]), Reading::kSynonym, &Reading::kind) > 0) continue;
    const auto [terms, word, next] = key_of(i);
    groups_[i].original =
        repeats.OriginalOf(i, terms + HashBytes(word) + (HashBytes(next) >> 8),
                           [&](size_t earlier) { return key_of(earlier) == key_of(i); });
  }
}

size_t RelevanceQuery::missing_max() const {
  return options_.match_all ? 0 : std::min(terms_, kDrivingTermsMax) / 2;
}

bool RelevanceQuery::NeedsWholeDetails(const Reading& reading) const {
  const std::string& letters = words_[reading.first].letters;
  return reading.needs_whole_words() ||
         CountCharacters(letters) < (BeginsUnspaced(letters) ? 2U : 3U);
}

bool RelevanceQuery::IsSignificant(const Reading& reading) const {
  constexpr std::string_view kFunctionWords[] = {"an", "and", "for", "in",
                                                 "of", "the", "to",  "with"};
  const std::string& letters = words_[reading.first].letters;
  return reading.end - reading.first > 1 ||
         (!IsOneLetter(letters) && std::ranges::count(kFunctionWords, letters) == 0);
}

}  // namespace trifecta::storage
