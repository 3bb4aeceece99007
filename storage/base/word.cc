#include "storage/base/word.h"

#include <algorithm>
#include <cstdint>
#include <cstdio>

#include "storage/base/limits.h"
#include "storage/base/utf8.h"
#include "storage/base/word_head.h"

namespace trifecta {
namespace {

Status Invalid(std::string text) { return {StatusCode::kInvalidWord, std::move(text)}; }

// Eight bytes at a time: true when all are printable ASCII (0x20..0x7e).
bool AllPrintableAscii(uint64_t bytes) {
  constexpr uint64_t kHigh = 0x8080808080808080;
  const uint64_t below_space = (bytes - 0x2020202020202020) & ~bytes;
  const uint64_t is_del = (bytes ^ 0x7f7f7f7f7f7f7f7f) - 0x0101010101010101;
  return ((bytes | below_space | (is_del & ~(bytes ^ 0x7f7f7f7f7f7f7f7f))) & kHigh) == 0;
}

Status ValidateCharacters(std::string_view text) {
  const auto* at = reinterpret_cast<const uint8_t*>(text.data());
  size_t i = 0;
  while (i < text.size()) {
    // Blanks stand for bytes behind the end: most words are shorter than eight.
    const size_t left = text.size() - i;
    uint64_t bytes = LoadAtMost8(text.data() + i, left);
    if (left < 8) bytes |= 0x2020202020202020 << 8 * left;
    if (AllPrintableAscii(bytes)) {
      i += std::min<size_t>(left, 8);
      continue;
    }
    if (at[i] < 0x20 || at[i] == 0x7f) {
      char name[8];
      std::snprintf(name, sizeof name, "U+%04X", at[i]);
      return Invalid(std::string("control character ") + name + " at byte " +
                     std::to_string(i + 1) + " (words may not contain control characters)");
    }
    const size_t length = at[i] < 0x80 ? 1 : CharacterBytes(text.substr(i));
    if (length == 0) return Invalid("not valid UTF-8 at byte " + std::to_string(i + 1));
    i += length;
  }
  return Status::Ok();
}

}  // namespace

Status ValidatePrefix(std::string_view prefix) {
  if (prefix.size() > kWordBytesMax) {
    return Invalid("longer than " + std::to_string(kWordBytesMax) + " bytes (it has " +
                   std::to_string(prefix.size()) + ")");
  }
  return ValidateCharacters(prefix);
}

Status ValidateWord(std::string_view word) {
  if (word.empty()) return Invalid("empty (a word has 1 to 1024 bytes)");
  return ValidatePrefix(word);
}

bool IsValidUtf8(std::string_view text) {
  while (!text.empty()) {
    const size_t length = static_cast<uint8_t>(text[0]) < 0x80 ? 1 : CharacterBytes(text);
    if (length == 0) return false;
    text.remove_prefix(length);
  }
  return true;
}

size_t CountCharacters(std::string_view text) {
  return static_cast<size_t>(std::count_if(
      text.begin(), text.end(), [](char c) { return (static_cast<uint8_t>(c) & 0xc0) != 0x80; }));
}

std::string PrefixEnd(std::string_view prefix) {
  std::string end(prefix);
  while (!end.empty() && static_cast<uint8_t>(end.back()) == 0xff) end.pop_back();
  if (!end.empty()) ++end.back();
  return end;
}

std::string_view ShardRoot(std::string_view word, unsigned characters) {
  size_t i = 0;
  for (; characters > 0 && i < word.size(); --characters) {
    ++i;
    while (i < word.size() && (static_cast<uint8_t>(word[i]) & 0xc0) == 0x80) ++i;
  }
  return characters == 0 ? word.substr(0, i) : std::string_view();
}

}  // namespace trifecta
