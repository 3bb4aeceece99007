#include "daemon/algolia/json_cursor.h"

#include <array>
#include <charconv>
#include <cstddef>
#include <cstdint>

#include "storage/json/json_source.h"
#include "storage/match/letter_kinds.h"

namespace trifecta::daemon::algolia {
namespace {

std::string_view TakeFront(std::string_view* text, size_t bytes) {
  const std::string_view front = text->substr(0, bytes);
  text->remove_prefix(front.size());
  return front;
}

// Reads \uXXXX.
char32_t TakeCodeUnit(std::string_view* text) {
  TakeFront(text, 2);
  const std::string_view digits = TakeFront(text, 4);
  uint16_t unit = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), unit, 16);
  return unit;
}

// `text` begins with a backslash.
char32_t TakeEscape(std::string_view* text) {
  if (text->starts_with("\\u")) {
    const char32_t unit = TakeCodeUnit(text);
    const bool begins_pair = (unit & 0xfc00) == 0xd800;
    return begins_pair ? 0x10000 + ((unit & 0x3ff) << 10 | (TakeCodeUnit(text) & 0x3ff)) : unit;
  }
  constexpr std::string_view kLetters = "bfnrt", kControls = "\b\f\n\r\t";
  const char letter = TakeFront(text, 2).back();
  const size_t control = kLetters.find(letter);
  return static_cast<uint8_t>(control == kLetters.npos ? letter : kControls[control]);
}

}  // namespace

bool JsonCursor::NextPart() {
  if (!IsAt('}') && !IsAt(']')) TakeFront(&rest_, 1);
  if (!IsAt('}') && !IsAt(']')) return !rest_.empty();
  rest_.remove_prefix(1);
  return false;
}

std::string_view JsonCursor::TakeName() {
  const auto [name, rest] = SplitJsonMember(rest_);
  rest_ = rest;
  return name;
}

std::string_view JsonCursor::TakeValue() { return TakeFront(&rest_, EndOfPart(rest_)); }

std::string_view UnquoteJson(std::string_view quoted, std::string* room) {
  if (quoted.size() < 2) return {};
  std::string_view text = quoted.substr(1, quoted.size() - 2);
  if (text.find('\\') == text.npos) return text;
  room->clear();
  while (true) {
    room->append(TakeFront(&text, text.find('\\')));
    if (text.empty()) return *room;
    std::array<char, storage::kLetterBytesMax> bytes{};
    room->append(bytes.data(), storage::WriteLetter(TakeEscape(&text), bytes.data()));
  }
}

}  // namespace trifecta::daemon::algolia
