// Names that differ only in letter case, such as those of columns and sheets.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace trifecta {

wchar_t LowerTwoByteLetter(uint8_t first, uint8_t second);

// The alphabets that have letter case take one or two bytes per letter in UTF-8.
inline wchar_t TakeLowerLetter(std::string_view* text) {
  const auto first = static_cast<uint8_t>(text->front());
  text->remove_prefix(1);
  if (first >= 'A' && first <= 'Z') return first - 'A' + 'a';
  if (first >> 5 != 0b110 || text->empty()) return first;
  const auto second = static_cast<uint8_t>(text->front());
  text->remove_prefix(1);
  return LowerTwoByteLetter(first, second);
}

// Removes the letters with which both begin.
void SkipSameLetters(std::string_view* a, std::string_view* b);

// Equal for texts that differ only in letter case.
std::wstring LowerLetters(std::string_view text);
bool IsSameName(std::string_view a, std::string_view b);

}  // namespace trifecta
