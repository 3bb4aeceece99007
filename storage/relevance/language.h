// The further readings that a collection's language gives to its queries. None is in the index, so
// the setting can change at any time.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

namespace trifecta::storage {

// Of a US keyboard.
inline constexpr std::string_view kLayoutKeys = "qwertyuiop[]asdfghjkl;'zxcvbnm,.`{}:\"<>~";

struct Language {
  std::string_view code{};
  std::string_view article{};  // which is written as the beginning of its noun
  bool simplifies_han = false;
  std::u32string_view layout{};  // what each of kLayoutKeys types
};

inline constexpr auto kLanguageRows = std::to_array<Language>({
    {.code = "ar", .article = "\u0627\u0644"},
    {.code = "he", .article = "\u05d4"},
    {.code = "ja", .simplifies_han = true},
    {.code = "ru", .layout = U"йцукенгшщзхъфывапролджэячсмитьбюёхъжэбюё"},
    {.code = "zh", .simplifies_han = true},
});

// A language without a row has no code, and changes nothing.
constexpr Language LanguageOf(std::string_view code) {
  const auto* const row = std::ranges::find(kLanguageRows, code, &Language::code);
  return row == kLanguageRows.end() ? Language() : *row;
}

}  // namespace trifecta::storage
