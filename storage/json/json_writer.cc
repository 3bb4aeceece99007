// The writing half of json.h.
#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>

#include "storage/base/text.h"
#include "storage/base/word_head.h"
#include "storage/json/json.h"

namespace trifecta {
namespace {

// The length of the run at the front of `text` that goes out as it is: up to the first quote,
// backslash or byte below a space. The zeros that pad the last bytes end the run too.
size_t PlainLength(std::string_view text) {
  using Bytes [[gnu::vector_size(16)]] = uint8_t;
  using Words [[gnu::vector_size(16)]] = uint64_t;
  for (size_t i = 0;; i += sizeof(Bytes)) {
    const size_t rest = text.size() - i, half = std::min(rest, sizeof(uint64_t));
    const auto bytes = std::bit_cast<Bytes>(Words{
        LoadAtMost8(text.data() + i, rest), LoadAtMost8(text.data() + i + half, rest - half)});
    const auto marks = std::bit_cast<Words>((bytes == '"') | (bytes == '\\') | (bytes < ' '));
    if ((marks[0] | marks[1]) == 0) continue;
    return i + (marks[0] != 0 ? std::countr_zero(marks[0]) : 64 + std::countr_zero(marks[1])) / 8;
  }
}

void AppendEscaped(std::string* to, char c) {
  constexpr std::string_view kNamed = "\"\\\n\r\t", kLetters = "\"\\nrt";
  const size_t at = kNamed.find(c);
  if (at == std::string_view::npos) return StrAppend(to, "\\u", ToHex(static_cast<uint8_t>(c), 4));
  to->push_back('\\');
  to->push_back(kLetters[at]);
}

}  // namespace

void AppendJsonString(std::string* to, std::string_view text) {
  to->push_back('"');
  while (true) {
    const size_t plain = PlainLength(text);
    to->append(text.substr(0, plain));
    if (plain == text.size()) break;
    AppendEscaped(to, text[plain]);
    text.remove_prefix(plain + 1);
  }
  to->push_back('"');
}

void JsonWriter::Separate() {
  if (after_key_) {
    after_key_ = false;
    return;
  }
  if (!first_) out_.push_back(',');
  first_ = false;
}

JsonWriter& JsonWriter::Raw(std::string_view json) {
  Separate();
  out_.append(json);
  return *this;
}

JsonWriter& JsonWriter::Open(char bracket) {
  Separate();
  out_.push_back(bracket);
  first_ = true;
  return *this;
}

JsonWriter& JsonWriter::Close(char bracket) {
  out_.push_back(bracket);
  first_ = false;
  return *this;
}

JsonWriter& JsonWriter::Key(std::string_view name) {
  String(name);
  out_.push_back(':');
  after_key_ = true;
  return *this;
}

JsonWriter& JsonWriter::String(std::string_view value) {
  Separate();
  AppendJsonString(&out_, value);
  return *this;
}

JsonWriter& JsonWriter::Number(uint64_t value) { return Raw(StrCat(value)); }

JsonWriter& JsonWriter::Number(int64_t value) { return Raw(StrCat(value)); }

JsonWriter& JsonWriter::Number(double value, int decimals) {
  if (!std::isfinite(value)) return Null();
  char digits[400];  // the largest double has 309 digits before the point
  const auto end =
      std::to_chars(digits, digits + sizeof digits, value, std::chars_format::fixed, decimals);
  return end.ec == std::errc() ? Raw({digits, static_cast<size_t>(end.ptr - digits)}) : Null();
}

JsonWriter& JsonWriter::Bool(bool value) { return Raw(value ? "true" : "false"); }

JsonWriter& JsonWriter::Null() { return Raw("null"); }

}  // namespace trifecta
