#include "storage/relevance/query_readings.h"

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

#include "storage/base/word.h"
#include "storage/match/letter_kinds.h"
#include "storage/match/query.h"
#include "storage/match/terms.h"
#include "storage/relevance/grams.h"
#include "storage/relevance/word_match.h"

namespace trifecta::storage {
namespace {

// Rules that relate each term to several others apply to so many. The rest of a pasted text needs
// none of them to find its item.
constexpr size_t kRelatedTermsMax = 12;

bool EndsWithDigit(const QueryWord& word) { return IsAsciiDigit(word.letters.back()); }
size_t SignsOf(const QueryWord& word) {
  return word.letters.size() - 1 - word.letters.find_last_not_of("+#");
}

// Whether two terms can be one part. Any others are found in "128GB" as they are.
bool MayRunTogether(const QueryWord& left, const QueryWord& right) {
  return !left.unspaced && !right.unspaced && !right.follows_point && SignsOf(left) == 0 &&
         EndsWithDigit(left) == IsAsciiDigit(right.letters[0]);
}

// Of three or more terms, the one that is half as long again as any other; else their number.
size_t LongTermOf(std::span<const QueryWord> terms) {
  if (terms.size() < 3) return terms.size();
  const auto length = [](const QueryWord& term) { return CountCharacters(term.letters); };
  const auto longest = std::ranges::max_element(terms, {}, length);
  const auto is_close = [most = length(*longest)](size_t other) { return 3 * other > 2 * most; };
  return std::ranges::count_if(terms, is_close, length) == 1 ? longest - terms.begin()
                                                             : terms.size();
}

// A script without spaces puts none around a number either.
bool IsCode(std::string_view text, std::span<const QueryWord> terms) {
  return terms.size() > 1 && std::ranges::any_of(terms, &QueryWord::has_digits) &&
         std::ranges::none_of(terms, &QueryWord::unspaced) &&
         text.find(' ', text.find_first_not_of(' ')) > text.find_last_not_of(' ');
}

// Unlike the letters of most part numbers, a word is long and has vowels.
bool IsWord(const QueryWord& word) {
  constexpr size_t kLettersMin = 5, kLettersPerVowel = 5;
  static constexpr std::string_view kVowels = "aeiouy";
  const auto is_vowel = [](char byte) { return kVowels.find(byte) != kVowels.npos; };
  const size_t vowels = std::ranges::count_if(word.letters, is_vowel);
  return !word.has_digits() && CountCharacters(word.letters) >= kLettersMin &&
         (!IsAscii(word.letters) || kLettersPerVowel * vowels >= word.letters.size());
}

Pattern TyposOf(std::string_view letters, unsigned typos) {
  return {letters,
          nullptr,
          Pattern::Extent::kWhole,
          typos,
          Pattern::Marks::kExact,
          typos == 1 && CountCharacters(letters) >= 4 ? Pattern::FirstLetter::kFallible
                                                      : Pattern::FirstLetter::kExact};
}

class ReadingLister {
 public:
  ReadingLister(std::string_view text, const RelevanceOptions* options)
      : text_(text), options_(*options), terms_(WordsOf(text, options->language.simplifies_han)) {
    constexpr size_t kUsualReadings = 10;
    if (std::ranges::any_of(terms_,
                            [](const QueryWord& word) { return word.spelled() != word.letters; }))
      ungrouped_ = WordsOf(text, options_.language.simplifies_han, false);
    if (terms_.size() > 1 && !terms_.back().unspaced && IsValidUtf8(text) &&
        WithoutOpenSyllable(text) != text)
      list_.optional_term = terms_.size() - 1;
    list_.long_term = LongTermOf(terms_);
    list_.terms = terms_.size();
    list_.is_code = IsCode(text, terms_);
    list_.readings.reserve(kUsualReadings * terms_.size() + 2 * options_.synonyms.size());
    list_.words.reserve(list_.readings.capacity());
    list_.words.assign(terms_.begin(), terms_.end());
  }

  QueryReadings List() && {
    const bool needs_all = options_.match_all || list_.is_code;
    for (first_ = 0; first_ < terms_.size(); ++first_) {
      end_ = first_ + 1;
      const bool has_rivals = AddPrefix().places_min > 1;
      AddOtherForms(has_rivals ? kLooseCost : 0);
      AddCorrections();
      if (!needs_all) AddPartial();
      if (!has_rivals) AddSpellings(Ungrouped(first_));
      AddSpellingsOfSeveral();
    }
    for (const RelevanceOptions::Synonym& synonym : options_.synonyms) AddSynonym(synonym);
    if (!options_.language.layout.empty()) AddLayout();
    if (!needs_all) AddNames();
    return std::move(list_);
  }

 private:
  using enum Reading::Kind;
  using enum Reading::Ending;

  const QueryWord& term() const { return terms_[first_]; }
  const QueryWord& Ungrouped(size_t i) const {
    return ungrouped_.empty() ? terms_[i] : ungrouped_[i];
  }

  Reading& Add(Reading::Kind kind, unsigned cost) {
    return list_.readings.emplace_back(Reading{kind, cost, first_, end_, first_});
  }
  Reading& Add(Reading::Kind kind, unsigned cost, std::span<const QueryWord> words,
               Reading::Ending ending) {
    list_.words.insert(list_.words.end(), words.begin(), words.end());
    return list_.readings.emplace_back(
        Reading{kind, cost, first_, end_, list_.words.size() - words.size(), words.size(), ending});
  }
  Reading& Add(Reading::Kind kind, unsigned cost, const QueryWord& word, Reading::Ending ending) {
    return Add(kind, cost, {&word, 1}, ending);
  }

  Reading::Ending TypedEnding() const {
    const bool is_finished = end_ < terms_.size() || text_.ends_with(' ');
    return EndsWithDigit(term()) && is_finished ? kWithNumber : kAnywhere;
  }

  Reading& AddPrefix() {
    Reading& prefix = Add(kPrefix, 0);
    prefix.ending = TypedEnding();
    // Each longer term that begins with this one takes a word, and so does each earlier equal one.
    const size_t rivals = term().unspaced || first_ >= kRelatedTermsMax
                              ? 0
                              : std::min(terms_.size(), kRelatedTermsMax);
    for (size_t other = 0; other < rivals && prefix.places_min < kPlacesMax; ++other) {
      const std::string &own = term().spelled(), &rival = terms_[other].spelled();
      if (rival == own ? other < first_ : prefix.ending == kAnywhere && rival.starts_with(own))
        ++prefix.places_min;
    }
    prefix.may_be_loose = prefix.places_min > 1 || term().has_digits();
    // An unfinished kana must not favor whichever Latin words begin with it.
    if (first_ == list_.optional_term) prefix.ending = kWithWord;
    return prefix;
  }

  void AddOtherForms(unsigned cost) {
    for (const QueryWord& word : InflectionsOf(term())) Add(kPlural, cost, word, kWithWord);
    const std::string& letters = term().letters;
    if (letters == "and" && first_ > 0)
      Add(kSynonym, 0, QueryWord{std::string(kAmpersand)}, kWithWord);
    const std::string_view article = options_.language.article;
    if (article.empty() || term().has_digits() || term().unspaced || CountCharacters(letters) < 3)
      return;
    Add(kArticle, cost,
        QueryWord{letters.starts_with(article) ? letters.substr(article.size())
                                               : std::string(article) + letters},
        kAnywhere);
  }

  void AddCorrections() {
    const std::string& letters = term().letters;
    const size_t length = CountCharacters(letters), signs = SignsOf(term());
    if (signs > 0 && length - signs >= 2)
      Add(kSign, kCostUnit, term().WithEnding(signs, ""), kWithWord);
    if (term().has_digits()) Add(kDigits, kMissingCost);
    // A word with typos must fit a token of the index.
    if (signs > 0 || term().unspaced || length + Pattern::kErrorsMax >= kTermLettersMax) return;
    if (term().has_digits() || list_.is_code) return AddTypoBesideDigits();
    // Two typos in a shorter term are hardly ever close.
    constexpr size_t kCloseLettersMin = 6;
    const bool may_have_two = !options_.corrects_less || length >= kCloseLettersMin;
    const unsigned most = std::min(TyposWorthTrying(letters), may_have_two ? 2U : 1U);
    for (unsigned typos = 1; typos <= most; ++typos) {
      Reading& typo = Add(kTypo, typos * kCostUnit);
      typo.typos.emplace(TyposOf(letters, typos));
      typo.needs_spelling = typos == 2 && options_.corrects_less && !options_.keeps_close_matches;
    }
  }

  // A similar number means another part, but a word beside it may be mistyped like any other.
  void AddTypoBesideDigits() {
    if (term().follows_point) return;
    const std::vector<QueryWord> runs = term().has_digits() ? RunsOf(term()) : std::vector{term()};
    const auto word = std::ranges::find_if(runs, IsWord);
    if (word == runs.end()) return;
    Reading& typo = Add(kTypo, kCostUnit, runs, TypedEnding());
    typo.typos.emplace(TyposOf(word->letters, 1));
    typo.mistyped = word - runs.begin();
  }

  void AddPartial() {
    for (const size_t index : partials_) {
      const Reading& earlier = list_.readings[index];
      if (terms_[earlier.first].letters != term().letters) continue;
      return list_.readings.push_back(
          {kPartial, kPartialCostMin, first_, end_, earlier.first_word, earlier.words});
    }
    if (grams_ > kGramsMax) return;
    const size_t first_gram = list_.words.size();
    AppendGrams(term(), &list_.words);
    const size_t grams = list_.words.size() - first_gram;
    grams_ += grams;
    if (grams == 0 || grams_ > kGramsMax) return;
    partials_.push_back(list_.readings.size());
    list_.readings.push_back({kPartial, kPartialCostMin, first_, end_, first_gram, grams});
  }

  void AddSpellings(const QueryWord& word) {
    const auto add = [this](const QueryWord& form) -> Reading& {
      return Add(kSpelling, kSpellingCost, form, EndsWithDigit(form) ? kWithNumber : kWithWord);
    };
    // A short number may still lack leading zeros, and two letters may be one word.
    if (word.spelled() == word.letters && IsTooShortForGaps(word) &&
        word.has_digits() != (end_ == first_ + 1))
      return;
    add(word).may_be_loose = true;
    for (const QueryWord& other : InflectionsOf(word)) add(other);
    if (word.follows_point) {
      add({"0" + word.letters, "0." + word.spelling});
    } else if (word.spelling.starts_with("0.")) {
      add({.letters = word.letters.substr(1),
           .spelling = word.spelling.substr(2),
           .follows_point = true});
    } else if (const size_t zeros = LeadingZerosOf(word.spelling); zeros > 0) {
      add({word.letters.substr(zeros), word.spelling.substr(zeros)});
    }
  }

  void AddSpellingsOfSeveral() {
    constexpr size_t kCharactersMax = 20;  // of more than two terms
    QueryWord word = Ungrouped(first_);
    std::string with_points = word.spelled();  // "php8 2" is also php8.2
    while (end_ < terms_.size() && MayRunTogether(word, Ungrouped(end_))) {
      const QueryWord& next = Ungrouped(end_++);
      if (word.has_digits() || next.has_digits()) word.spelling = word.spelled() + next.spelled();
      with_points.append(EndsWithDigit(word) ? "." : "").append(next.spelled());
      word.letters += next.letters;
      if (end_ > first_ + 2 &&
          (end_ > kRelatedTermsMax || CountCharacters(word.letters) > kCharactersMax))
        return;
      AddSpellings(word);
      if (with_points != word.spelled()) AddSpellings({word.letters, with_points});
    }
  }

  // A short name is as likely the beginning of a mistyped one, as San is in "san fransisko".
  void AddNames() {
    constexpr size_t kCharactersMin = 5;
    first_ = 0;
    end_ = terms_.size();
    if (end_ < 2 || end_ > kRelatedTermsMax) return;
    for (const size_t first : {0, 1}) {
      // The long term says too much to be an extra one.
      if (list_.long_term == (first == 0 ? end_ - 1 : 0)) continue;
      const std::span name = std::span(terms_).subspan(first, end_ - 1);
      size_t characters = 0;
      for (const QueryWord& word : name) characters += CountCharacters(word.letters);
      if (characters >= kCharactersMin) Add(kName, kExtraTermCost, name, kWithWord);
    }
  }

  void AddSynonym(const RelevanceOptions::Synonym& synonym) {
    first_ = synonym.first;
    end_ = synonym.end;
    std::vector<QueryWord> words = WordsOf(synonym.text, options_.language.simplifies_han);
    if (synonym.text == kAmpersand && first_ > 0) words.push_back({synonym.text});
    if (first_ >= end_ || end_ > terms_.size() || words.empty()) return;
    if (list_.is_code && synonym.cost >= kCostUnit) return;
    Add(kSynonym, synonym.cost, words, kWithWord);
    for (QueryWord& last : AllInflectionsOf(words.back())) {
      words.back() = std::move(last);
      Add(kSynonym, synonym.cost, words, kWithWord);
    }
  }

  // Punctuation is on the keys of letters, so each run without spaces is retyped as a whole.
  void AddLayout() {
    if (!IsAscii(text_)) return;
    bool is_first = true;
    for (first_ = end_ = 0; first_ < std::min(terms_.size(), kRelatedTermsMax); first_ = end_) {
      std::string_view keys =
          text_.substr(text_.rfind(' ', term().typed.data() - text_.data()) + 1);
      keys = keys.substr(0, keys.find(' '));
      while (end_ < terms_.size() && terms_[end_].typed.data() < keys.data() + keys.size()) ++end_;
      std::string retyped;
      for (const char key : keys) {
        const char32_t small = FoldTable::FoldAscii(static_cast<uint8_t>(key));
        const size_t at = kLayoutKeys.find(static_cast<char>(small));
        AppendLetter(at == std::string_view::npos ? small : options_.language.layout[at], &retyped);
      }
      if (IsAscii(retyped)) continue;
      const std::vector<QueryWord> words = WordsOf(retyped);
      Add(kLayout, kCostUnit, words, kAnywhere);
      if (!std::exchange(is_first, false)) Add(kLayout, 0, words, kAnywhere);
    }
  }

  const std::string_view text_;
  const RelevanceOptions& options_;
  std::vector<QueryWord> terms_, ungrouped_;
  size_t first_ = 0, end_ = 0;  // the terms that are being read
  size_t grams_ = 0;
  std::vector<size_t> partials_;  // the readings that have grams of their own
  QueryReadings list_;
};

}  // namespace

QueryReadings ReadingsOf(std::string_view text, const RelevanceOptions& options) {
  return ReadingLister(text, &options).List();
}

}  // namespace trifecta::storage
