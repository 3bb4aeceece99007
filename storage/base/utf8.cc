#include "storage/base/utf8.h"

#include <utf8proc.h>

#include <algorithm>
#include <array>

namespace trifecta {
namespace {

size_t DecodeFirst(std::string_view text, utf8proc_int32_t* character) {
  const auto* const bytes = reinterpret_cast<const utf8proc_uint8_t*>(text.data());
  return std::max<utf8proc_ssize_t>(0, utf8proc_iterate(bytes, std::ssize(text), character));
}

}  // namespace

size_t CharacterBytes(std::string_view text) {
  utf8proc_int32_t character = 0;
  return DecodeFirst(text, &character);
}

size_t PrintableBytes(std::string_view text) {
  utf8proc_int32_t character = 0;
  const size_t bytes = DecodeFirst(text, &character);
  const bool reorders =
      (character >= 0x202a && character <= 0x202e) || (character >= 0x2066 && character <= 0x2069);
  return reorders || utf8proc_category(character) == UTF8PROC_CATEGORY_CC ? 0 : bytes;
}

std::string Utf8Of(char32_t character) {
  std::array<utf8proc_uint8_t, 4> bytes{};
  return {bytes.data(), bytes.data() + utf8proc_encode_char(
                                           static_cast<utf8proc_int32_t>(character), bytes.data())};
}

size_t TextColumns(std::string_view text) {
  size_t columns = 0;
  for (utf8proc_int32_t character = 0; !text.empty();) {
    text.remove_prefix(std::max<size_t>(1, DecodeFirst(text, &character)));
    columns += utf8proc_charwidth(character);
  }
  return columns;
}

}  // namespace trifecta
