#include "storage/base/letter_case.h"

#include <utf8proc.h>

#include <array>
#include <cassert>

#include "storage/base/ascii.h"

namespace trifecta {
namespace {

// Negative, without a change, unless the text begins with valid UTF-8.
utf8proc_int32_t TakeCodePoint(std::string_view* text) {
  utf8proc_int32_t point = -1;
  const utf8proc_ssize_t bytes =
      utf8proc_iterate(reinterpret_cast<const uint8_t*>(text->data()),
                       static_cast<utf8proc_ssize_t>(text->size()), &point);
  if (bytes > 0) text->remove_prefix(static_cast<size_t>(bytes));
  return bytes > 0 ? point : -1;
}

}  // namespace

wchar_t TakeLowerWideLetter(std::string_view* text) {
  assert(!text->empty());
  utf8proc_int32_t letter = TakeCodePoint(text);
  if (letter < 0) {
    letter = static_cast<uint8_t>(text->front());
    text->remove_prefix(1);
    return letter;
  }
  // The first bytes of U+0300 to U+037F.
  for (std::string_view rest = *text; rest.starts_with('\xcc') || rest.starts_with('\xcd');
       *text = rest) {
    std::array pair = {letter, TakeCodePoint(&rest)};
    if (pair[1] < 0 || utf8proc_normalize_utf32(pair.data(), 2, UTF8PROC_COMPOSE) != 1) break;
    letter = pair[0];
  }
  return utf8proc_tolower(letter);
}

void SkipSameLetters(std::string_view* a, std::string_view* b) {
  // No accent makes two such letters alike, and most names differ here.
  if (!a->empty() && !b->empty() && ((a->front() | b->front()) & 0x80) == 0 &&
      LowerCase(a->front()) != LowerCase(b->front()))
    return;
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
