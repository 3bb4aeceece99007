#include "storage/match/terms.h"

#include <algorithm>

#include "storage/base/word.h"
#include "storage/match/letter_kinds.h"
#include "storage/match/query.h"

namespace trifecta::storage {

std::string_view CutAsTerm(std::string_view letters) {
  if (letters.size() <= kUnspacedTermLettersMax) return letters;
  const size_t most = BeginsUnspaced(letters) ? kUnspacedTermLettersMax : kTermLettersMax;
  const std::string_view cut = letters.size() <= most ? "" : ShardRoot(letters, most);
  return cut.empty() ? letters : cut;
}

void ItemTerms::Assign(std::string_view text) {
  using enum LetterKind;
  constexpr size_t kUsualTerms = 16;
  terms_.clear();
  terms_.reserve(kUsualTerms);
  size_t length = 0, chunk = 0;  // of the letters so far; the first term of the current chunk
  LetterKind previous = kSpace;
  // Highlighting a page spends most of its time here.
  VisitLetters(
      text, [&](char32_t letter, LetterKind kind, size_t begin,
                size_t end) __attribute__((always_inline)) {
        if (kind == kNothing) {
          // An accent is highlighted with its letter.
          const bool follows_letter =
              keeps_sources_ && length > 0 && sources_[length - 1].end == begin;
          if (follows_letter) sources_[length - 1].end = end;
          return;
        }
        kind = KindAfter(previous, kind);
        if (kind == kSpace) {
          EndChunk(std::exchange(chunk, terms_.size()), length);
        } else if (kind != kPunctuation && kind != kApostrophe) {
          if (kind == kUnspaced || (kind == kLetter && previous != kLetter)) {
            terms_.push_back({static_cast<uint32_t>(length), 0});
          }
          if (length + kLetterBytesMax > letters_.size()) Grow(length + text.size());
          const size_t first = length;
          length += WriteLetter(letter, &letters_[length]);
          // SourceOf reads the first and the last byte of a letter.
          if (keeps_sources_) {
            sources_[first] =
                sources_[length - 1] = {static_cast<uint32_t>(begin), static_cast<uint32_t>(end)};
          }
        }
        previous = kind;
      });
  EndChunk(chunk, length);
}

void ItemTerms::Grow(size_t bytes) {
  letters_.resize(2 * bytes + kLetterBytesMax);
  if (keeps_sources_) sources_.resize(letters_.size());
}

void ItemTerms::EndChunk(size_t first, size_t length) {
  for (size_t i = first; i < terms_.size(); ++i) {
    const std::string_view rest(letters_.data() + terms_[i].begin, length - terms_[i].begin);
    terms_[i].end = terms_[i].begin + static_cast<uint32_t>(CutAsTerm(rest).size());
  }
}

std::vector<QueryTerm> TermsOfQuery(std::string_view query) {
  using enum LetterKind;
  std::vector<QueryTerm> terms;
  size_t letters = 0;  // of the last term
  LetterKind previous = kSpace;
  VisitLetters(query, [&](char32_t letter, LetterKind kind, size_t, size_t) {
    if (kind == kNothing) return;
    kind = KindAfter(previous, kind);
    const bool is_in_word = previous == kLetter || previous == kApostrophe;
    if (kind == kApostrophe && !is_in_word) kind = kPunctuation;
    const bool continues_run = previous == kUnspaced && letters < kUnspacedTermLettersMax;
    previous = kind;
    if (kind != kLetter && kind != kSuffix && kind != kUnspaced) return;
    if ((kind == kLetter && !is_in_word) || (kind == kUnspaced && !continues_run)) {
      terms.push_back({{}, Pattern::kErrorsMax});
      letters = 0;
    }
    if (kind != kLetter || IsAsciiDigit(letter)) terms.back().typos_max = 0;
    if (letters++ < kTermLettersMax) AppendLetter(letter, &terms.back().text);
  });
  for (QueryTerm& term : terms) {
    term.typos_max = std::min(term.typos_max, TyposWorthTrying(term.text));
  }
  return terms;
}

}  // namespace trifecta::storage
