#include "storage/scan/form_finder.h"

#include <algorithm>
#include <utility>

#include "storage/base/word.h"
#include "storage/index/item_tokens.h"
#include "storage/match/letter_kinds.h"
#include "storage/relevance/han_variants.h"
#include "storage/relevance/word_match.h"

namespace trifecta::storage {

std::vector<std::string> FormFinder::VariantsOf(char mark, std::string_view letters) {
  std::vector<std::string> found(1), longer;
  while (!letters.empty() && !found.empty()) {
    const char32_t letter = TakeCharacter(&letters);
    const std::u32string_view others =
        query_.options().language.simplifies_han ? TraditionalVariantsOf(letter) : U"";
    for (std::string& beginning : found) {
      for (const char32_t other : others) AppendLetter(other, &longer.emplace_back(beginning));
      AppendLetter(letter, &beginning);
    }
    if (others.empty()) continue;
    found.insert(found.end(), longer.begin(), longer.end());
    longer.clear();
    std::erase_if(found, [&](const std::string& text) { return !trie_.HasPrefix({mark, text}); });
  }
  return found;
}

void FormFinder::Append(char mark, std::string_view letters, Reading::Ending ending) {
  lists_.reserve(kListsPerPrefixMax);
  const auto append = [&](std::string_view text) {
    if (ending == Reading::kAnywhere) return trie_.AppendPrefix({mark, text}, &lists_);
    ending == Reading::kWithWord ? trie_.AppendToken({mark, text}, &lists_)
                                 : trie_.AppendRun({mark, text}, &lists_);
  };
  if (!query_.options().language.simplifies_han) return append(CutAsTerm(letters));
  std::ranges::for_each(VariantsOf(mark, CutAsTerm(letters)), append);
}

FeaturePtr FormFinder::WithWord(std::string_view letters, Reading::Ending ending) {
  for (const char mark : {kTermMark, kPartTokenMark}) Append(mark, letters, ending);
  return TakeFeature();
}

FeaturePtr FormFinder::WithAny(char mark, std::span<const std::string> tokens) {
  trie_.AppendEach(mark, tokens, true, &lists_);
  return TakeFeature();
}

FeaturePtr FormFinder::WithCode(std::string_view letters) {
  return WithAny(kDetailsTokenMark, VariantsOf(kDetailsTokenMark, CodeToken(letters)));
}

FeaturePtr FormFinder::WithSign(std::string_view token) {
  trie_.AppendToken({kSignTokenMark, token}, &lists_);
  return TakeFeature();
}

void FormFinder::RequireSeparator(const QueryWord& word, std::vector<FeaturePtr>* all) {
  const size_t at = word.spelling.find_first_of("./");
  if (at != std::string::npos) all->push_back(WithSign(word.spelling.substr(at - 1, 3)));
}

void FormFinder::AddFactors(std::string_view first, std::string_view last, Form* form) {
  using enum Expansion::Role;
  auto& features = form->features;
  Append(kStartTokenMark, first, Reading::kAnywhere);
  features[kBeginsText] = TakeFeature();
  if (form->may_be_any_name || (!form->is_whole && features[kWhole] == nullptr)) return;
  Append(kAliasTokenMark, first, Reading::kWithWord);
  features[kBeginsAlias] = TakeFeature();
  Append(kEndTokenMark, last, Reading::kWithWord);
  features[kEndsName] = TakeFeature();
}

Expansion::Form FormFinder::OfWords(const Reading& reading) {
  using enum Expansion::Role;
  const std::span<const QueryWord> words = query_.WordsIn(reading);
  const QueryWord& last = words.back();
  if (last.letters == kAmpersand) return {{WithSign(kAmpersand)}, true};
  Form form{.is_whole = reading.EndingOf(last) == Reading::kWithWord};
  std::vector<FeaturePtr> all;
  if (reading.kind == Reading::kName) {
    Append(kEndTokenMark, last.letters, Reading::kWithWord);
    if (all.emplace_back(TakeFeature()) == nullptr) return {};
    Append(kStartTokenMark, words[0].letters, Reading::kAnywhere);
    Append(kAliasTokenMark, words[0].letters, reading.EndingOf(words[0]));
    if (all.emplace_back(TakeFeature()) == nullptr) return {};
    form.is_whole = true;
  }
  for (const QueryWord& word : words) {
    all.push_back(
        WithWord(word.letters, reading.may_be_loose ? Reading::kAnywhere : reading.EndingOf(word)));
    if (all.back() == nullptr) return {};
    form.words.push_back(HeadsOf(word.letters));
    if (reading.kind != Reading::kDigits) RequireSeparator(word, &all);
  }
  if (!form.is_whole) {
    FeaturePtr whole = WithWord(last.letters, Reading::kWithWord);
    form.is_whole = whole != nullptr && whole->count() == all[0]->count();
    if (!form.is_whole) form.features[kWhole] = std::move(whole);
  }
  if (reading.may_be_loose &&
      (reading.ending != Reading::kAnywhere || reading.places_min > 1 || last.follows_point)) {
    form.features[kMatchesLoosely] = Feature::AllOf(all, {});
    if (reading.ending != Reading::kAnywhere) all[0] = WithWord(last.letters, reading.ending);
    if (last.follows_point) all.push_back(WithSign(PointToken(last.letters[0])));
    if (reading.places_min > 1) {
      const std::string token = RepeatToken(reading.places_min, last.letters);
      if (token.ends_with(last.letters) && reading.ending == Reading::kAnywhere)
        all.erase(all.begin());
      trie_.AppendPrefix({kRepeatTokenMark, token}, &lists_);
      all.push_back(TakeFeature());
    }
  }
  form.features[kMatches] = Feature::AllOf(std::move(all), form.words);
  // Several words need not be whole, so the tokens of names do not apply.
  form.may_be_any_name = words.size() > 1;
  if (reading.kind != Reading::kSynonym) AddFactors(words[0].letters, last.letters, &form);
  return form;
}

Expansion::Form FormFinder::InDetails(const Reading& reading) {
  const std::string& letters = query_.WordsIn(reading)[0].letters;
  Form form{.is_whole = query_.NeedsWholeDetails(reading)};
  Append(kDetailsTokenMark, letters, form.is_whole ? Reading::kWithWord : reading.ending);
  form.features[Expansion::kMatches] = TakeFeature();
  if (!form.is_whole) Append(kDetailsTokenMark, letters, Reading::kWithWord);
  form.features[Expansion::kWhole] = TakeFeature();
  return form;
}

Expansion::Form FormFinder::OfGram(std::string_view letters, bool begins_part) {
  if (begins_part) return {{WithWord(letters, Reading::kAnywhere)}};
  trie_.AppendToken({kGramTokenMark, letters}, &lists_);
  return {{TakeFeature()}};
}

FeaturePtr FormFinder::WithPiece(const Piece& piece, Reading::Ending ending) {
  if (!IsAsciiDigit(piece.letters[0])) return WithWord(piece.letters, ending);
  for (const char mark : {kTermMark, kPartTokenMark, kDigitsTokenMark}) {
    const bool has_spaces = mark == kDigitsTokenMark;
    if (has_spaces && piece.is_found_as_typed && piece.letters.size() < 3) continue;
    for (std::string zeros;;) {
      if (has_spaces || !zeros.empty() || !piece.is_found_as_typed)
        Append(mark, zeros + std::string(piece.letters), has_spaces ? Reading::kAnywhere : ending);
      zeros += '0';
      if (!piece.may_lack_zeros || zeros.size() > kLeadingZerosMax ||
          !trie_.HasPrefix({mark, zeros}))
        break;
    }
  }
  return TakeFeature();
}

Expansion::Form FormFinder::OfPieces(const Reading& reading, std::span<const Piece> pieces) {
  using enum Expansion::Role;
  const QueryWord& word = query_.WordsIn(reading)[0];
  const Piece &first = pieces.front(), &last = pieces.back();
  const bool may_be_loose = reading.may_be_loose && last.ending != Reading::kAnywhere;
  std::vector<FeaturePtr> all;
  RequireSeparator(word, &all);
  for (const Piece& piece : pieces) {
    FeaturePtr feature =
        WithPiece(piece, may_be_loose && &piece == &last ? Reading::kAnywhere : piece.ending);
    if (feature == nullptr) return {};
    all.push_back(std::move(feature));
  }
  Form form{.is_whole = !may_be_loose && last.ending == Reading::kWithWord,
            .may_be_any_name = word.has_digits()};
  // A space may follow the first digit.
  const auto beginning = [](const Piece& piece) {
    return IsAsciiDigit(piece.letters[0]) ? piece.letters.substr(0, 1) : piece.letters;
  };
  for (const Piece& piece : pieces) form.words.push_back(HeadsOf(beginning(piece)));
  if (first.may_lack_zeros) form.words[0] |= HeadsOf("0");

  if (!form.is_whole) form.features[kWhole] = WithPiece(last, Reading::kWithWord);
  if (may_be_loose) {
    form.features[kMatchesLoosely] = Feature::AllOf(all, form.words);
    all.back() =
        last.ending == Reading::kWithWord ? form.features[kWhole] : WithPiece(last, last.ending);
  }
  if (word.follows_point) all.push_back(WithSign(PointToken(word.letters[0])));
  form.features[kMatches] = Feature::AllOf(std::move(all), form.words);
  if (first.may_lack_zeros) Append(kStartTokenMark, "0", Reading::kAnywhere);
  AddFactors(beginning(first), last.letters, &form);
  return form;
}

// A part begins wherever letters and digits meet, and tokens run through the spaces among digits.
// So only a space between letters has to be tried in each place.
void FormFinder::AddSpellings(const Reading& reading, std::vector<Form>* forms) {
  const QueryWord& word = query_.WordsIn(reading)[0];
  const std::string_view letters = word.letters;
  std::vector<Piece> pieces;
  size_t begin = 0;
  for (size_t at = 1; at < letters.size() && letters[at] != '+' && letters[at] != '#'; ++at) {
    if (IsAsciiDigit(letters[at]) == IsAsciiDigit(letters[at - 1])) continue;
    pieces.push_back({letters.substr(begin, at - begin), Reading::kWithNumber});
    begin = at;
  }
  pieces.push_back({letters.substr(begin), reading.EndingOf(word)});
  pieces[0].may_lack_zeros = IsAsciiDigit(letters[0]) && letters[0] != '0' && !word.follows_point;
  pieces[0].is_found_as_typed = pieces.size() == 1 && query_.IsAsTyped(reading);

  const auto add = [&] {
    if (Form form = OfPieces(reading, pieces); form.has_rows()) forms->push_back(std::move(form));
  };
  if (word.has_digits() || !reading.is_of_one_term()) add();
  for (ptrdiff_t i = 0; reading.is_of_one_term() && i < std::ssize(pieces); ++i) {
    const Piece run = pieces[i];
    if (IsAsciiDigit(run.letters[0])) continue;
    pieces.insert(pieces.begin() + i, {{}, Reading::kWithWord});
    for (std::string_view& right = pieces[i + 1].letters; TakeCharacter(&right), !right.empty();) {
      pieces[i].letters = run.letters.substr(0, run.letters.size() - right.size());
      add();
    }
    *pieces.erase(pieces.begin() + i) = run;
  }
}

Expansion::Form FormFinder::OfTypos(const Reading& reading, const Expansion* earlier,
                                    std::string* branches) {
  using enum Expansion::Role;
  const std::string& letters = query_.WordsIn(reading)[0].letters;
  TermAutomaton automaton(letters, &*reading.typos);
  TokenTrie::Variants variants;
  if (earlier != nullptr) {
    trie_.AppendMatchesIn(earlier->branches, &automaton, &lists_, &variants);
  } else {
    for (const char mark : {kTermMark, kPartTokenMark})
      trie_.AppendMatches(mark, &automaton, &lists_, &variants);
  }
  *branches = std::move(variants.branches);

  Expansion::Form form{.words = {Heads()}};
  form.features[kMatches] = TakeFeature();
  form.features[kWhole] = Feature::AnyOf(&variants.word_lists);
  for (const std::string& prefix : variants.prefixes) {
    if (prefix.empty() || !IsValidUtf8(prefix)) continue;  // only in a malformed segment
    form.words[0] |= HeadsOf(prefix);
  }
  trie_.AppendEach(kStartTokenMark, variants.prefixes, false, &lists_);
  form.features[kBeginsText] = TakeFeature();
  form.features[kBeginsAlias] = WithAny(kAliasTokenMark, variants.words);
  form.features[kEndsName] = WithAny(kEndTokenMark, variants.words);
  return form;
}

}  // namespace trifecta::storage
