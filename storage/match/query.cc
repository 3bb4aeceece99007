#include "storage/match/query.h"

#include <algorithm>
#include <cassert>

#include "storage/base/key.h"
#include "storage/base/word.h"
#include "storage/match/letter_kinds.h"

namespace trifecta::storage {
namespace {

bool IsKana(char32_t folded) {
  return (folded >= 0x3041 && folded <= 0x309a) || folded == 0x30fc;  // the long mark
}

bool IsConsonant(char32_t folded) {
  constexpr std::string_view kConsonants = "bcdfghjklmnpqrstvwxyz";
  return folded < 0x80 && kConsonants.find(static_cast<char>(folded)) != std::string_view::npos;
}

// Unicode's White_Space property.
bool IsWhiteSpace(char32_t character) {
  constexpr std::u32string_view kOthers =
      U"\t\n\v\f\r \x85\u00a0\u1680\u2028\u2029\u202f\u205f\u3000";
  return (character >= 0x2000 && character <= 0x200a) ||
         kOthers.find(character) != std::u32string_view::npos;
}

// Folding leaves nothing of a lone accent or virama, and every word begins with nothing.
bool IsNothing(std::string_view text) {
  while (!text.empty()) {
    if (!FoldTable::Full().Fold(TakeCharacter(&text)).empty()) return false;
  }
  return true;
}

// Whether folding changes more than case and marks.
bool HasAccents(std::string_view text) {
  while (!text.empty()) {
    const char32_t character = TakeCharacter(&text);
    if (character >= 0x80 && !std::ranges::equal(FoldTable::Full().Fold(character),
                                                 FoldTable::CaseAndMarks().Fold(character))) {
      return true;
    }
  }
  return false;
}

uint64_t SkeletonByte(char32_t letter) { return letter < 0x80 ? letter : 0x80 | (letter & 0x7f); }

}  // namespace

Query::Query(std::string_view prefix, bool fold, unsigned typos, std::string_view delimiter)
    : lead_(LeadOf(prefix)), delimiter_(delimiter) {
  assert(typos == 0 || delimiter.empty());
  using enum Closeness;
  using enum Pattern::Extent;
  const std::string_view text = prefix.substr(lead_.size());
  fold = fold && !IsNothing(text);
  const FoldTable* const table = fold ? &FoldTable::Full() : nullptr;
  const auto marks = fold ? Pattern::Marks::kLenient : Pattern::Marks::kExact;
  const std::string_view beginning = fold ? WithoutOpenSyllable(text) : text;
  has_folded_ = fold && beginning.size() == text.size();
  levels_.reserve(4 + 2 * typos);
  if (!text.empty()) levels_.push_back({kTyped, Pattern(text, nullptr, kWhole, 0)});
  if (fold) {
    levels_.push_back({kEqual, Pattern(text, table, kWhole, 0, marks)});
    if (!has_folded_ || HasAccents(text)) {
      levels_.push_back({kBegins, Pattern(text, &FoldTable::CaseAndMarks(), kBeginning, 0, marks)});
    }
  }
  levels_.push_back({fold ? kFolded : kBegins, Pattern(beginning, table, kBeginning, 0, marks)});
  for (unsigned errors = 1; errors <= typos && !text.empty(); ++errors) {
    levels_.push_back({errors == 1 ? kOneErrorOff : kTwoErrorsOff,
                       Pattern(beginning, table, kWhole, errors, marks)});
    levels_.push_back({errors == 1 ? kOneError : kTwoErrors,
                       Pattern(beginning, table, kBeginning, errors, marks)});
  }
}

Closeness Query::ClosenessOf(std::string_view key) const {
  if (LeadOf(key) != lead_) return Closeness::kNone;
  const std::string_view text = key.substr(lead_.size());
  for (const Level& level : levels_) {
    if (level.pattern.Matches(text) && (!level.has_whole_words() || BranchOf(key).empty()))
      return level.closeness;
  }
  return Closeness::kNone;
}

std::string_view Query::BranchOf(std::string_view key) const {
  if (delimiter_.empty() || LeadOf(key) != lead_) return {};
  const std::string_view text = key.substr(lead_.size());
  const size_t at = text.find(delimiter_, levels_.back().pattern.EndOfMatch(text));
  return key.substr(0, at == text.npos ? 0 : lead_.size() + at + delimiter_.size());
}

bool Query::MayMatchBetween(std::string_view low, std::string_view end) const {
  return std::ranges::any_of(levels_, [&](const Level& level) {
    // A word that matches whole also matches by its beginning.
    return !level.has_whole_words() && level.pattern.MayMatchBetween(lead_, low, end);
  });
}

uint64_t SkeletonOf(std::string_view word) {
  uint64_t skeleton = 0;
  unsigned bits = 0;
  const Separators& separators = Separators::Get();
  const auto add = [&](char32_t letter) {
    if (separators.Has(letter) || bits == 64) return;
    skeleton |= SkeletonByte(letter) << bits;
    bits += 8;
  };
  while (!word.empty() && bits < 64) {
    if (const auto byte = static_cast<uint8_t>(word.front()); byte < 0x80) {
      add(FoldTable::FoldAscii(byte));
      word.remove_prefix(1);
    } else {
      std::ranges::for_each(FoldTable::Full().Fold(TakeCharacter(&word)), add);
    }
  }
  return skeleton;
}

uint64_t SkeletonOfMatches(std::string_view query, unsigned typos) {
  if (typos == 0 || query.empty()) return SkeletonOf(WithoutOpenSyllable(query));
  // Any letter but the first may be a typo.
  const Letters first = FoldTable::Full().Fold(TakeCharacter(&query));
  return first.empty() || Separators::Get().Has(*first.begin()) ? 0 : SkeletonByte(*first.begin());
}

unsigned TyposWorthTrying(std::string_view query) {
  constexpr size_t kCharactersForOne = 3, kCharactersForTwo = 5;
  const size_t characters = CountCharacters(query);
  return (characters >= kCharactersForOne ? 1 : 0) + (characters >= kCharactersForTwo ? 1 : 0);
}

std::string_view WithoutOpenSyllable(std::string_view query) {
  if (IsAscii(query)) return query;
  size_t kana_end = 0;
  bool is_open = false;
  for (std::string_view rest = query; !rest.empty();) {
    for (const char32_t letter : FoldTable::Full().Fold(TakeCharacter(&rest))) {
      if (IsKana(letter)) {
        is_open = true;
        kana_end = query.size() - rest.size();
      } else {
        is_open = is_open && IsConsonant(letter);
      }
    }
  }
  return is_open ? query.substr(0, kana_end) : query;
}

std::string_view WithoutLeadingBlanks(std::string_view query) {
  for (std::string_view rest = query; !rest.empty() && IsWhiteSpace(TakeCharacter(&rest));) {
    query = rest;
  }
  return query;
}

}  // namespace trifecta::storage
