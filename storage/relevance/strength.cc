#include "storage/relevance/strength.h"

#include <algorithm>
#include <array>
#include <string>

#include "storage/base/word.h"

namespace trifecta::storage {
namespace {

// Spellings of one word mostly differ in their vowels, or in letters that sound alike. Words of
// other alphabets have none of these, and so compare equal.
std::string ConsonantsOf(std::string_view letters) {
  static constexpr auto kSounds = [] {
    constexpr std::string_view kWritten = "bcdfgjklmnpqrstvwxz", kRead = "bcdfgjclmnpcrstfwxs";
    std::array<char, 256> sounds{};
    for (size_t i = 0; i < kWritten.size(); ++i) sounds[kWritten[i]] = kRead[i];
    return sounds;
  }();
  std::string consonants;
  for (size_t i = 0; i < letters.size(); ++i) {
    const char own = letters[i], next = i + 1 < letters.size() ? letters[i + 1] : '\0';
    const bool is_soft = own == 'c' && (next == 'e' || next == 'i' || next == 'y');
    const char sound = own == 'p' && next == 'h' ? 'f'
                       : is_soft                 ? 's'
                                                 : kSounds[static_cast<uint8_t>(own)];
    if (sound != 0 && !consonants.ends_with(sound)) consonants += sound;
  }
  return consonants;
}

// As in compounds and inflections: the term is inside a word, or a word begins or ends the term.
// A code shares much of itself with other codes, so only the first counts for it.
bool SharesWord(std::string_view term, const TextParts& text, bool is_code) {
  return CountCharacters(term) >= kSharedLettersMin &&
         std::ranges::any_of(text.name_parts(), [&](const TextPart& part) {
           const std::string_view word = text.Letters(part, part.word_end);
           return word.find(term) != std::string_view::npos ||
                  (!is_code && (term.starts_with(word) || term.ends_with(word)) &&
                   CountCharacters(word) >= kSharedLettersMin);
         });
}

}  // namespace

bool IsSpelling(std::string_view term, const MatchPlace& place, const TextParts& text) {
  const size_t typos = place.reading->typo_count(), length = CountCharacters(term);
  const std::string_view found = text.Letters(*place.part, place.end);
  if (place.whole && term.ends_with('s') && !found.ends_with('s') &&
      ConsonantsOf(found) == ConsonantsOf(term.substr(0, term.size() - 1)))
    return true;
  if (typos > 1 && length < 6) return false;
  const std::string_view word =
      text.Letters(*place.part, std::max<size_t>(place.end, place.part->word_end));
  const std::string consonants = ConsonantsOf(term);
  if ((place.whole || word.substr(found.size()) == "s") && ConsonantsOf(found) == consonants)
    return true;
  return length == 5 && ConsonantsOf(word).starts_with(consonants);
}

Strength LeastStrengthOfTypos(const QueryWord& term, size_t typos) {
  if (term.unspaced || CountCharacters(term.letters) >= 4 + 2 * typos) return Strength::kClose;
  return typos == 1 ? Strength::kWeak : Strength::kFaint;
}

Strength LeastStrengthOfPieces(const QueryWord& term, const Reading& partial) {
  constexpr size_t kWeakLettersMin = 8;
  if (partial.is_of_code || partial.must_be_close) return Strength::kFaint;
  if (term.unspaced) return Strength::kClose;
  return CountCharacters(term.letters) >= kWeakLettersMin ? Strength::kWeak : Strength::kFaint;
}

Strength StrengthOf(const QueryWord& term, const MatchPlace& place, const TextParts& text) {
  const Reading& reading = *place.reading;
  const bool is_typo = reading.kind == Reading::kTypo;
  if (!is_typo && reading.kind != Reading::kPartial) return Strength::kClose;
  const Strength least = is_typo ? LeastStrengthOfTypos(term, reading.typo_count())
                                 : LeastStrengthOfPieces(term, reading);
  const bool is_close = least == Strength::kClose ||
                        (is_typo && IsSpelling(term.letters, place, text)) ||
                        SharesWord(term.letters, text, reading.is_of_code);
  return is_close ? Strength::kClose : least;
}

CloseTypos::CloseTypos(std::string_view term, size_t typos)
    : length_(CountCharacters(term)),
      typos_(typos),
      has_plural_(term.ends_with('s')),
      consonants_(ConsonantsOf(term)),
      of_singular_(has_plural_ ? ConsonantsOf(term.substr(0, term.size() - 1)) : consonants_) {}

CloseTypos::Verdict CloseTypos::Of(std::string_view beginning) const {
  const std::string own = ConsonantsOf(beginning);
  if (looks_ahead() && own.starts_with(consonants_)) return {true, true, true};
  // The next letter decides how these two sound.
  const bool is_open = beginning.ends_with('c') || beginning.ends_with('p');
  const std::string settled =
      is_open ? ConsonantsOf(beginning.substr(0, beginning.size() - 1)) : own;
  return {
      consonants_.starts_with(settled) || of_singular_.starts_with(settled),
      (own == consonants_ && (typos_ == 1 || length_ > 5)) || (has_plural_ && own == of_singular_),
      false};
}

}  // namespace trifecta::storage
