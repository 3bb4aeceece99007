#include "storage/search/expander.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "storage/base/word.h"
#include "storage/match/deadline.h"
#include "storage/match/terms.h"

namespace trifecta::storage {

// The letters come last, so that the key of an earlier keystroke is a prefix of this one.
void Expander::SetKey(const Reading& reading, bool in_details) {
  key_.clear();
  PutVarint(&key_, part_.segment->serial());
  PutVarint(&key_, part_.first_row);
  key_ += static_cast<char>(reading.kind);
  key_ += static_cast<char>(in_details ? kDetailsCost : reading.cost);
  key_ += static_cast<char>(reading.typos && reading.typos->is_first_letter_fallible());
  for (const QueryWord& word : query_.WordsIn(reading)) key_.append(1, ' ').append(word.spelled());
}

ExpansionPtr Expander::Expand(const Reading& reading, bool in_details) {
  constexpr size_t kLookupSteps = 30, kVisitsWorthKeeping = 16;
  steps_ += kLookupSteps;
  SetKey(reading, in_details);
  if (ExpansionPtr cached = cache_.Find(key_)) return Improve(std::move(cached));

  lists_.reserve(kListsPerPrefixMax);
  const size_t visits_before = trie_.visits();
  auto expansion = std::make_shared<Expansion>();
  if (reading.kind == Reading::kJoined) {
    AddJoinedForms(query_.WordsIn(reading)[0].letters, &expansion->forms);
  } else {
    Expansion::Form form = in_details      ? FormInDetails(reading)
                           : reading.typos ? FormOfTypos(reading, &expansion->branches)
                                           : FormOfWords(reading);
    if (form.features[Expansion::kMatches] != nullptr) expansion->forms.push_back(std::move(form));
  }
  const size_t visits = trie_.visits() - visits_before;
  steps_ += Deadline::kEntrySteps * visits;
  if (visits >= kVisitsWorthKeeping || !expansion->forms.empty()) cache_.Keep(key_, expansion);
  return expansion;
}

ExpansionPtr Expander::Improve(ExpansionPtr expansion) {
  // No deadline is checked meanwhile, so a search leaves further merges to later ones.
  constexpr size_t kStepsMax = 50'000;
  if (steps_ > kStepsMax) return expansion;
  for (size_t form = 0; form < expansion->forms.size(); ++form) {
    for (size_t role = 0; role < Expansion::kRoles; ++role) {
      const Feature* const feature = expansion->forms[form].features[role].get();
      if (feature == nullptr || !feature->IsWorthMerging() ||
          expansion->bytes() + feature->merged_bytes_max() > cache_.entry_bytes_max())
        continue;
      auto better = std::make_shared<Expansion>(*expansion);
      better->forms[form].features[role] = feature->Merged(part_, &steps_);
      cache_.Keep(key_, better);
      return better;
    }
  }
  return expansion;
}

uint64_t Expander::CountOf(const Reading& reading) {
  const FeaturePtr feature = WithWord(query_.WordsIn(reading)[0].letters, false);
  return feature == nullptr ? 0 : feature->count();
}

FeaturePtr Expander::WithAny(char mark, std::span<const std::string> tokens) {
  trie_.AppendEach(mark, tokens, true, &lists_);
  return TakeFeature();
}

void Expander::Append(char mark, std::string_view word, bool whole) {
  const MarkedToken token{mark, CutAsTerm(word)};
  whole ? trie_.AppendToken(token, &lists_) : trie_.AppendPrefix(token, &lists_);
}

FeaturePtr Expander::WithWord(std::string_view word, bool whole) {
  for (const char mark : {kTermMark, kPartTokenMark}) Append(mark, word, whole);
  return TakeFeature();
}

void Expander::AddFactors(std::string_view first, std::string_view last, Expansion::Form* form) {
  using enum Expansion::Role;
  auto& features = form->features;
  Append(kStartTokenMark, first, false);
  features[kBeginsText] = TakeFeature();
  if (!form->is_whole) {
    FeaturePtr whole = WithWord(last, true);
    if (whole == nullptr) return;
    form->is_whole = whole->count() == features[kMatches]->count();
    if (!form->is_whole) features[kWhole] = std::move(whole);
  }
  Append(kAliasTokenMark, first, true);
  features[kBeginsAlias] = TakeFeature();
  Append(kEndTokenMark, last, true);
  features[kEndsName] = TakeFeature();
}

Expansion::Form Expander::FormOfWords(const Reading& reading) {
  const std::span<const QueryWord> words = query_.WordsIn(reading);
  Expansion::Form form{.is_whole = reading.needs_whole_words()};
  std::vector<FeaturePtr> all;
  for (const QueryWord& word : words) {
    FeaturePtr has_word = WithWord(word.letters, form.is_whole);
    if (has_word == nullptr) return {};
    all.push_back(std::move(has_word));
    form.words.push_back(HeadsOf(word.letters));
    const size_t separator = word.spelling.find_first_of("./");
    if (separator == std::string::npos || reading.kind == Reading::kDigits) continue;
    Append(kNumberTokenMark, word.spelling.substr(separator - 1, 3), true);
    all.push_back(TakeFeature());
  }
  form.features[Expansion::kMatches] = Feature::AllOf(std::move(all), form.words);
  if (form.features[Expansion::kMatches] != nullptr && reading.kind != Reading::kSynonym)
    AddFactors(words[0].letters, words[0].letters, &form);
  return form;
}

Expansion::Form Expander::FormInDetails(const Reading& reading) {
  const std::string& letters = query_.WordsIn(reading)[0].letters;
  Expansion::Form form{.is_whole = query_.NeedsWholeDetails(reading)};
  Append(kDetailsTokenMark, letters, form.is_whole);
  form.features[Expansion::kMatches] = TakeFeature();
  if (!form.is_whole) Append(kDetailsTokenMark, letters, true);
  form.features[Expansion::kWhole] = TakeFeature();
  return form;
}

void Expander::AddJoinedForms(std::string_view letters, std::vector<Expansion::Form>* forms) {
  for (std::string_view right = letters; TakeCharacter(&right), !right.empty();) {
    const std::string_view left = letters.substr(0, letters.size() - right.size());
    const FeaturePtr has_left = WithWord(left, true);
    const FeaturePtr has_right = has_left == nullptr ? nullptr : WithWord(right, false);
    if (has_right == nullptr) continue;
    Expansion::Form& form = forms->emplace_back();
    form.words = {HeadsOf(left), HeadsOf(right)};
    form.features[Expansion::kMatches] = Feature::AllOf({has_left, has_right}, form.words);
    AddFactors(left, right, &form);
  }
}

ExpansionPtr Expander::FindEarlier(std::string_view letters) {
  constexpr size_t kBytesMin = 4;
  for (size_t cut = 1; cut + kBytesMin <= letters.size(); ++cut) {
    if (ExpansionPtr earlier = cache_.Find({key_.data(), key_.size() - cut})) return earlier;
  }
  return nullptr;
}

Expansion::Form Expander::FormOfTypos(const Reading& reading, std::string* branches) {
  using enum Expansion::Role;
  const std::string& letters = query_.WordsIn(reading)[0].letters;
  TermAutomaton automaton(letters, &*reading.typos);
  TokenTrie::Variants variants;
  if (const ExpansionPtr earlier = FindEarlier(letters)) {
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
