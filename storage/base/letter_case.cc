#include "storage/base/letter_case.h"

#include <clocale>
#include <cwctype>

namespace trifecta {

wchar_t LowerTwoByteLetter(uint8_t first, uint8_t second) {
  static const auto locale = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  const wint_t letter = (first & 0x1fU) << 6 | (second & 0x3fU);
  return static_cast<wchar_t>(locale == nullptr ? letter : towlower_l(letter, locale));
}

void SkipSameLetters(std::string_view* a, std::string_view* b) {
  for (std::string_view x = *a, y = *b; !x.empty() && !y.empty(); *a = x, *b = y) {
    if (TakeLowerLetter(&x) != TakeLowerLetter(&y)) return;
  }
}

std::wstring LowerLetters(std::string_view text) {
  std::wstring letters;
  while (!text.empty()) letters.push_back(TakeLowerLetter(&text));
  return letters;
}

bool IsSameName(std::string_view a, std::string_view b) {
  SkipSameLetters(&a, &b);
  return a.empty() && b.empty();
}

}  // namespace trifecta
