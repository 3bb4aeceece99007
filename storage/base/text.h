// Building sentences from parts, and numbers for people.
#pragma once

#include <charconv>
#include <concepts>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

namespace trifecta {

// A part of a text, as StrCat takes it: a text, a character or a whole number.
class TextPart {
 public:
  explicit TextPart(std::string_view text) : text_(text) {}
  explicit TextPart(char character) : digits_{character}, text_(digits_, 1) {}
  template <std::integral T>
  requires(!std::same_as<T, char> && !std::same_as<T, bool>) explicit TextPart(T number)
      : text_(digits_, std::to_chars(digits_, digits_ + sizeof digits_, number).ptr) {}
  TextPart(const TextPart&) = delete;
  TextPart& operator=(const TextPart&) = delete;

  std::string_view text() const { return text_; }

 private:
  char digits_[24];
  std::string_view text_;
};

// Appends the parts, none of which lies in `to`, which grows once.
void AppendParts(std::string* to, std::initializer_list<std::string_view> parts);

// StrAppend(&text, "line ", 7, ": empty").
template <typename... Parts>
void StrAppend(std::string* to, const Parts&... parts) {
  AppendParts(to, {TextPart(parts).text()...});
}

// StrCat("line ", 7, ": empty").
template <typename... Parts>
std::string StrCat(const Parts&... parts) {
  std::string text;
  StrAppend(&text, parts...);
  return text;
}

// StrJoin(names, ", ").
template <typename Texts>
std::string StrJoin(const Texts& texts, std::string_view separator) {
  std::string joined;
  for (const auto& text : texts) StrAppend(&joined, joined.empty() ? "" : separator, text);
  return joined;
}

// The last `digits` hexadecimal digits of `number`, in lower case.
std::string ToHex(uint64_t number, size_t digits);

// The value of `text`, if all of it is a number that T can hold.
template <typename T>
std::optional<T> ParseDecimal(std::string_view text) {
  T number{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

// U+FEFF, which Excel and PowerShell write at the start of a text: a mark of the file, no part of
// it.
inline constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";

// Up to so many bytes of UTF-8, without a part of a character.
std::string_view FirstBytesOf(std::string_view text, size_t bytes);

}  // namespace trifecta
