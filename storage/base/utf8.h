// Single characters of UTF-8, read and written by utf8proc.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace trifecta {

// The size of the first character of `text`, which is not empty; 0 if it is invalid (RFC 3629).
size_t CharacterBytes(std::string_view text);
// The same, but also 0 for a control character, and for one that would reorder the rest of a line.
size_t PrintableBytes(std::string_view text);

std::string Utf8Of(char32_t character);

// The columns that a terminal gives to the text: two for a Chinese character, none for an accent.
size_t TextColumns(std::string_view text);

}  // namespace trifecta
