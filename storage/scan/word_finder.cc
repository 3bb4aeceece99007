#include "storage/scan/word_finder.h"

#include <algorithm>
#include <cassert>
#include <utility>

#include "storage/base/word.h"
#include "storage/match/letter_kinds.h"
#include "storage/relevance/han_variants.h"
#include "storage/relevance/strength.h"
#include "storage/relevance/word_match.h"

namespace trifecta::storage {

void WordFinder::Descend(Spot spot, std::string_view text, bool skips_separators) {
  const bool has_variants = query_.options().language.simplifies_han;
  if (text.empty() || (!skips_separators && !has_variants)) {
    if (trie_.Follow(text, &spot)) spots_.push_back(spot);
    return;
  }
  const auto go_on = [&](std::string_view bytes, std::string_view rest) {
    if (Spot next = spot; trie_.Follow(bytes, &next)) Descend(next, rest, skips_separators);
  };
  if (skips_separators && IsAsciiDigit(text[0])) {
    for (const char& byte : spot.next_bytes()) {
      if (IsNumberSeparator(byte)) go_on({&byte, 1}, text);
    }
  }
  std::string_view rest = text;
  const char32_t letter = TakeCharacter(&rest);
  go_on(text.substr(0, text.size() - rest.size()), rest);
  for (const char32_t other : has_variants ? TraditionalVariantsOf(letter) : U"") {
    std::string bytes;
    AppendLetter(other, &bytes);
    go_on(bytes, rest);
  }
}

void WordFinder::Descend(char mark, const Piece& piece) {
  const std::string_view text = CutAsWord(piece.text);
  const auto is_in = [&piece](unsigned where) { return (piece.where & where) != 0; };
  const auto descend_after = [&](std::string_view lead) {
    if (Spot spot = trie_.Start(mark); trie_.Follow(lead, &spot)) Descend(spot, text, false);
  };
  if (is_in(kAsSpelled | kAnySeparators))
    Descend(trie_.Start(mark), text,
            is_in(kAnySeparators) && std::ranges::any_of(text, IsAsciiDigit));
  if (is_in(kAfterPoint)) descend_after(kLeadingPoint);
  if (is_in(kWithGaps)) descend_after({&kGapTokenMark, 1});
  if (is_in(kWithZeros)) descend_after({&kZerosTokenMark, 1});
}

void WordFinder::AppendWords(Reading::Ending ending, char last, std::vector<WordSpan>* words) {
  for (const Spot& spot : spots_) {
    words->push_back(ending == Reading::kAnywhere ? spot.words() : spot.word());
    if (ending != Reading::kWithNumber) continue;
    // The run of digits, or of other letters, must not go on.
    for (const char& byte : spot.next_bytes()) {
      if (IsOfNumber(byte) == IsOfNumber(last)) continue;
      if (Spot next = spot; trie_.Follow({&byte, 1}, &next)) words->push_back(next.words());
    }
  }
}

bool WordFinder::EndPiece(size_t first) {
  NormalizeSpans(&spans_, first);
  pieces_.emplace_back(first, spans_.size());
  return spans_.size() > first;
}

Form* WordFinder::AddForm(const Reading& reading, Form::Side side, std::vector<Form>* forms) {
  constexpr size_t kUsualSpans = 64;
  spans_.reserve(kUsualSpans);
  pieces_.reserve(kUsualSpans / 2);
  const size_t first_span = spans_.size(), first_piece = pieces_.size();
  for (const Piece& piece : wanted_) {
    const size_t first = spans_.size();
    spots_.clear();
    if (piece.near != nullptr) {
      spans_.insert(spans_.end(), piece.near->begun.begin(), piece.near->begun.end());
    } else {
      Descend(MarkOf(side), piece);
    }
    if (side == Form::kNamesOrShort) Descend(kTermMark, piece);
    AppendWords(piece.ending, piece.text.back(), &spans_);
    if (EndPiece(first)) continue;
    spans_.resize(first_span);
    pieces_.resize(first_piece);
    return nullptr;
  }
  const size_t first = spans_.size();
  AppendWords(Reading::kWithWord, 0, &spans_);
  if (const TokenTrie::NearWords* const near = wanted_.back().near)
    spans_.insert(spans_.end(), near->whole.begin(), near->whole.end());
  EndPiece(first);
  return &forms->emplace_back(Form{&reading, static_cast<uint32_t>(first_piece),
                                   static_cast<uint32_t>(wanted_.size()), side});
}

unsigned WordFinder::WhereIs(const QueryWord& word, bool is_loose) {
  if (is_loose && IsAsciiDigit(word.letters[0])) return kAsSpelled | kAfterPoint;
  return word.follows_point ? kAfterPoint : kAsSpelled;
}

void WordFinder::Find(const Reading& reading, bool is_loose, bool with_details,
                      std::vector<Form>* forms) {
  const auto find = [&](Form::Side side) {
    if (reading.typos) return FindTypos(reading, side, forms);
    if (reading.kind == Reading::kSpelling) return FindSpellings(reading, is_loose, side, forms);
    FindWords(reading, is_loose, side, forms);
  };
  if (!with_details) return find(Form::kNames);
  // A match that needs the details has no extra term.
  if (!reading.AppliesTo(TextPart::kShort)) return;
  if (reading.places_min > 1 && !is_loose) {
    assert(reading.kind == Reading::kPrefix);
    find(Form::kNamesOrShort);
    return find(Form::kProse);
  }
  find(Form::kNames);
  find(reading.applies_to_prose ? Form::kDetails : Form::kShort);
}

void WordFinder::FindWords(const Reading& reading, bool is_loose, Form::Side side,
                           std::vector<Form>* forms) {
  const std::span<const QueryWord> words = query_.WordsIn(reading);
  wanted_.clear();
  for (const QueryWord& word : words) {
    const Reading::Ending ending = is_loose ? Reading::kAnywhere : reading.EndingOf(word);
    wanted_.push_back(reading.kind == Reading::kDigits
                          ? Piece{word.letters, ending, kAnySeparators}
                          : Piece{word.spelled(), ending, WhereIs(word, is_loose)});
  }
  Form* const form = AddForm(reading, side, forms);
  // Nothing counts the places in prose.
  if (form == nullptr || side == Form::kProse) return;
  form->places_min = is_loose ? 1 : reading.places_min;
  // The tokens of repeats have up to eight bytes, and no separators.
  const bool counts_places =
      form->places_min == 1 || (reading.ending == Reading::kAnywhere && !words[0].has_digits() &&
                                words[0].letters.size() <= sizeof(uint64_t));
  form->is_certain = words.size() == 1 && counts_places && reading.is_of_one_term() &&
                     reading.kind != Reading::kLayout && !MayBeCutWord(wanted_[0].text);
}

// A part begins wherever letters and digits meet, and marked words run through the gaps among
// digits. So only a space between letters has to be tried in each place.
void WordFinder::FindSpellings(const Reading& reading, bool is_loose, Form::Side side,
                               std::vector<Form>* forms) {
  const QueryWord& word = query_.WordsIn(reading)[0];
  const std::string_view text = word.spelled();
  wanted_.clear();
  size_t begin = 0;
  for (size_t at = 1; at < text.size() && text[at] != '+' && text[at] != '#'; ++at) {
    if (IsOfNumber(text[at]) == IsOfNumber(text[at - 1])) continue;
    wanted_.push_back({text.substr(begin, at - begin), Reading::kWithNumber});
    begin = at;
  }
  wanted_.push_back({text.substr(begin), is_loose ? Reading::kAnywhere : reading.EndingOf(word)});
  // The term's own reading finds a number as it was typed.
  const bool is_as_typed = wanted_.size() == 1 && word.has_digits() && reading.is_of_one_term() &&
                           !word.follows_point && !query_.terms()[reading.first].follows_point &&
                           query_.IsAsTyped(reading) && text == word.letters;
  wanted_[0].where = is_as_typed ? 0 : WhereIs(word, is_loose);
  if (IsOfNumber(text[0]) && text[0] != '0' && !word.follows_point) wanted_[0].where |= kWithZeros;
  for (Piece& piece : wanted_) {
    if (IsOfNumber(piece.text[0]) && !IsTooShortForGaps(word)) piece.where |= kWithGaps;
  }
  if (word.has_digits() || !reading.is_of_one_term()) {
    // Joined terms without digits are one word, which a row has or lacks.
    if (Form* const form = AddForm(reading, side, forms)) {
      form->is_certain = !word.has_digits() && wanted_.size() == 1 && side != Form::kProse &&
                         !IsTooShortForGaps(word) && !MayBeCutWord(wanted_[0].text);
    }
  }

  if (side == Form::kDetails) side = Form::kShort;  // nothing in prose spans a space
  for (ptrdiff_t i = 0; reading.is_of_one_term() && i < std::ssize(wanted_); ++i) {
    const Piece run = wanted_[i];
    if (IsOfNumber(run.text[0])) continue;
    wanted_.insert(wanted_.begin() + i, {{}, Reading::kWithWord});
    const bool has_variants = query_.options().language.simplifies_han;
    Spot spot = trie_.Start(MarkOf(side));  // at the end of the left piece, unless it has variants
    for (std::string_view& right = wanted_[i + 1].text;;) {
      const std::string_view before = right;
      TakeCharacter(&right);
      if (right.empty()) break;
      const std::string_view left = wanted_[i].text =
          run.text.substr(0, run.text.size() - right.size());
      if (!has_variants && CutAsWord(left) == left) {
        if (!trie_.Follow(before.substr(0, before.size() - right.size()), &spot)) break;
        if (spot.word().empty()) continue;
      }
      AddForm(reading, side, forms);
    }
    *wanted_.erase(wanted_.begin() + i) = run;
  }
}

void WordFinder::FindTypos(const Reading& reading, Form::Side side, std::vector<Form>* forms) {
  const TokenTrie::NearWords& near = NearWordsOf(reading, side);
  if (reading.words > 1) {
    wanted_.clear();
    for (const QueryWord& run : query_.WordsIn(reading))
      wanted_.push_back({run.spelled(), Reading::kWithNumber});
    wanted_.back().ending = reading.ending;
    wanted_[reading.mistyped].near = &near;
    AddForm(reading, side, forms);
    return;
  }
  const auto add = [&](Form::Side own, const std::vector<WordSpan>& words) {
    if (words.empty()) return;
    forms->push_back(
        {&reading, static_cast<uint32_t>(pieces_.size()), 1, own, 1, !reading.needs_spelling});
    for (const std::vector<WordSpan>* piece : {&words, &near.whole}) {
      pieces_.emplace_back(spans_.size(), spans_.size() + piece->size());
      spans_.insert(spans_.end(), piece->begin(), piece->end());
    }
  };
  add(side == Form::kNames ? side : Form::kShort, near.begun);
  if (side == Form::kDetails) add(Form::kProse, near.whole);
}

void WordFinder::FindLetters(char mark, std::string_view letters, bool is_whole,
                             std::vector<WordSpan>* words) {
  spots_.clear();
  Descend(mark, {letters, Reading::kAnywhere, kAnySeparators});
  AppendWords(is_whole ? Reading::kWithWord : Reading::kAnywhere, 0, words);
}

// Goes only where both the typos and the consonants allow.
class WordFinder::CloseWalk {
 public:
  CloseWalk(TokenTrie* trie, std::string_view term, const Reading& reading,
            std::vector<WordSpan>* words)
      : trie_(*trie),
        automaton_(term, &*reading.typos),
        close_(term, reading.typo_count()),
        words_(*words) {}

  void Visit(const Spot& spot, TermAutomaton::State state, bool was_near) {
    for (const char& byte : spot.next_bytes()) {
      const TermAutomaton::State next =
          state == TermAutomaton::kDead ? state : automaton_.Next(state, byte);
      const bool is_alive = next != TermAutomaton::kDead;
      if (static_cast<uint8_t>(byte) <= kLastTokenMark ||
          (!is_alive && !(was_near && close_.looks_ahead())))
        continue;
      path_ += byte;
      const CloseTypos::Verdict verdict = close_.Of(path_);
      if (Spot below = spot; verdict.may_go_on && trie_.Follow({&byte, 1}, &below)) {
        const bool is_near = is_alive && automaton_.IsNear(next);
        if (verdict.are_all && (was_near || is_near)) {
          words_.push_back(below.words());
        } else {
          if (verdict.is_close && is_near) AddWithPlural(below);
          Visit(below, next, was_near || is_near);
        }
      }
      path_.pop_back();
    }
  }

 private:
  void AddWithPlural(Spot spot) {
    words_.push_back(spot.word());
    if (trie_.Follow("s", &spot)) words_.push_back(spot.word());
  }

  TokenTrie& trie_;
  TermAutomaton automaton_;
  const CloseTypos close_;
  std::vector<WordSpan>& words_;
  std::string path_;
};

const TokenTrie::NearWords& WordFinder::NearWordsOf(const Reading& reading, Form::Side side,
                                                    bool only_close) {
  constexpr size_t kEarlierBytesMin = 4;
  constexpr auto kKind = PartRows::Kind::kNear;
  const std::string& letters = query_.WordsIn(reading)[only_close ? 0 : reading.mistyped].letters;
  // The letters come last, so that the key of an earlier keystroke begins this one.
  const auto rules = (only_close ? 32 : 0) + (reading.needs_spelling ? 16 : 0) +
                     4 * reading.typo_count() + (side == Form::kNames ? 0 : 2) +
                     (reading.typos->is_first_letter_fallible() ? 1 : 0);
  const std::string key = static_cast<char>(rules) + letters;
  const CachedRows* known = rows_.Recall(kKind, key);
  if (known == nullptr && (only_close || reading.needs_spelling)) {
    std::vector<WordSpan> words;
    CloseWalk(&trie_, query_.WordsIn(reading)[0].letters, reading, &words)
        .Visit(trie_.Start(MarkOf(side)), TermAutomaton::kStart, false);
    NormalizeSpans(&words);
    known = &rows_.Keep(kKind, key, {.near = {words, words, {}}});
  } else if (known == nullptr) {
    const CachedRows* earlier = nullptr;
    for (size_t size = letters.size() - 1; earlier == nullptr && size >= kEarlierBytesMin; --size)
      earlier = rows_.Recall(kKind, std::string_view(key).substr(0, 1 + size));
    TermAutomaton automaton(letters, &*reading.typos);
    TokenTrie::NearWords near = trie_.FindNearWords(
        MarkOf(side), &automaton, earlier == nullptr ? nullptr : &earlier->near.branches);
    NormalizeSpans(&near.begun);
    NormalizeSpans(&near.whole);
    known = &rows_.Keep(kKind, key, {.near = std::move(near)});
  }
  return known->near;
}

}  // namespace trifecta::storage
