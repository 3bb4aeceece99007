// Which encoding a text is in that is not UTF-8, judged by the bytes of a whole list: a word alone
// tells little.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace trifecta {

// Excel writes CSV in the system's code page. That of Western Europe is read without asking.
inline constexpr std::string_view kWesternCodePage = "WINDOWS-1252";
// The most likely encoding, by the name that iconv has for it; empty if uchardet has no idea.
std::string GuessEncoding(std::string_view text);

// How many characters of valid UTF-8 are parts of a letter that Unicode also has as one character:
// marks such as accents, and the vowels and endings of Korean syllables. Keyboards give the one
// character (NFC); file names of macOS and some dictionaries have the parts (NFD). They look the
// same.
size_t CountLetterParts(std::string_view text);

}  // namespace trifecta
