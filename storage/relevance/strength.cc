#include "storage/relevance/strength.h"

#include <algorithm>
#include <string>

#include "storage/base/word.h"

namespace trifecta::storage {
namespace {

// Spellings of one word mostly differ in their vowels, or in letters that sound alike. Words of
// other alphabets have none of these, and so compare equal.
std::string ConsonantsOf(std::string_view letters) {
  constexpr std::string_view kWritten = "bcdfgjklmnpqrstvwxz", kRead = "bcdfgjclmnpcrstfwxs";
  constexpr std::string_view kSoftC[] = {"ce", "ci", "cy"};
  std::string consonants;
  for (; !letters.empty(); letters.remove_prefix(1)) {
    const bool is_soft = std::ranges::count(kSoftC, letters.substr(0, 2)) > 0;
    const size_t at = kWritten.find(letters.starts_with("ph") ? 'f' : is_soft ? 's' : letters[0]);
    if (at != std::string_view::npos && !consonants.ends_with(kRead[at])) consonants += kRead[at];
  }
  return consonants;
}

// As in compounds and inflections: the term is inside a word, or a word begins or ends the term.
bool SharesWord(std::string_view term, const TextParts& text) {
  constexpr size_t kLettersMin = 4;
  return CountCharacters(term) >= kLettersMin &&
         std::ranges::any_of(text.parts(), [&](const TextPart& part) {
           const std::string_view word = text.Letters(part, part.word_end);
           return word.find(term) != std::string_view::npos ||
                  ((term.starts_with(word) || term.ends_with(word)) &&
                   CountCharacters(word) >= kLettersMin);
         });
}

bool IsCloseTypo(std::string_view term, size_t length, const MatchPlace& place,
                 const TextParts& text) {
  const size_t typos = place.reading->typo_count();
  if (length >= 4 + 2 * typos) return true;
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

}  // namespace

std::string_view NameOf(Strength strength) {
  constexpr std::string_view kNames[] = {"faint", "weak", "close"};
  return kNames[static_cast<size_t>(strength)];
}

Strength StrengthOf(const QueryWord& term, const MatchPlace& place, const TextParts& text) {
  constexpr size_t kWeakPartialLettersMin = 8;
  const Reading& reading = *place.reading;
  const bool is_typo = reading.kind == Reading::kTypo;
  if ((!is_typo && reading.kind != Reading::kPartial) || term.unspaced) return Strength::kClose;
  const size_t length = CountCharacters(term.letters);
  if ((is_typo && IsCloseTypo(term.letters, length, place, text)) || SharesWord(term.letters, text))
    return Strength::kClose;
  const bool is_weak = is_typo ? reading.typo_count() == 1 : length >= kWeakPartialLettersMin;
  return is_weak ? Strength::kWeak : Strength::kFaint;
}

}  // namespace trifecta::storage
