// Names that differ only in letter case, such as those of columns and sheets.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace trifecta {

wchar_t TakeLowerWideLetter(std::string_view* text);

// A letter and its loose accents count as their composed form. An invalid byte is a letter.
inline wchar_t TakeLowerLetter(std::string_view* text) {
  const auto first = static_cast<uint8_t>(text->front());
  if (first >= 0x80 || (text->size() > 1 && static_cast<uint8_t>((*text)[1]) >= 0x80))
    return TakeLowerWideLetter(text);
  text->remove_prefix(1);
  return first >= 'A' && first <= 'Z' ? first - 'A' + 'a' : first;
}

// Removes the letters with which both begin.
void SkipSameLetters(std::string_view* a, std::string_view* b);

// Equal for texts that differ only in letter case.
std::wstring LowerLetters(std::string_view text);
bool IsSameName(std::string_view a, std::string_view b);

}  // namespace trifecta
