#include "storage/json/json.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <deque>
#include <exception>
#include <memory>
#include <utility>

#include "storage/base/text.h"
#include "storage/json/json_document.h"

namespace trifecta {
namespace {

// What a thread keeps to parse with: simdjson's parser and a copy of the text that has the padding
// it reads beyond the end. Neither allocates once it has seen its largest document.
struct ThreadParser {
  ThreadParser() = default;
  dom::parser parser;
  std::string padded;
};

// The first number outside strings, or the empty end of `text`.
std::string_view FirstNumber(std::string_view text) {
  size_t at = 0;
  for (bool is_quoted = false; at < text.size(); ++at) {
    if (!is_quoted && (text[at] == '-' || (text[at] >= '0' && text[at] <= '9'))) break;
    is_quoted ^= text[at] == '"';
    at += text[at] == '\\' ? 1 : 0;
  }
  text.remove_prefix(std::min(at, text.size()));
  return text.substr(0, text.find_first_not_of("+-.0123456789Ee"));
}

// Whether `number` is one that no double can hold, written as JSON has it: strtod takes more forms.
bool IsBeyondDouble(const std::string& number) {
  const auto has_digit = [&number](size_t at) { return number[at] >= '0' && number[at] <= '9'; };
  const size_t whole = number.front() == '-' ? 1 : 0;
  const size_t point = number.find('.');
  if (!has_digit(whole) || (number[whole] == '0' && has_digit(whole + 1))) return false;
  if (point != std::string::npos && !has_digit(point + 1)) return false;
  char* end = nullptr;
  return std::isinf(std::strtod(number.c_str(), &end)) && *end == '\0';
}

bool FitsInteger(const std::string& number) {
  const char* const end = number.data() + number.size();
  int64_t with_sign;
  uint64_t without;
  return std::from_chars(number.data(), end, with_sign).ec == std::errc() ||
         std::from_chars(number.data(), end, without).ec == std::errc();
}

// JSON sets numbers no limit, but simdjson refuses a whole document for one beyond 64 bits or the
// range of a double. Gives the document with such numbers as the nearest double, so that whoever
// reads the member can say what is wrong with it, and the others are read as ever.
std::string WithNumbersInRange(std::string_view text) {
  std::string result;
  while (true) {
    const std::string_view found = FirstNumber(text);
    result.append(text.data(), found.data());
    if (found.empty()) return result;
    text = {found.end(), text.end()};
    const std::string number(found);
    if (IsBeyondDouble(number)) {
      result.append(number.front() == '-' ? "-" : "").append("1.7976931348623157e308");
    } else {
      result.append(number);
      const bool is_whole = number.find_first_of(".Ee") == std::string::npos;
      if (is_whole && !FitsInteger(number)) result.append("e0");
    }
  }
}

// Newer versions of simdjson have a separate code for an integer beyond 64 bits.
template <typename ErrorCode>
bool IsNumberError(ErrorCode error) {
  if constexpr (requires { ErrorCode::BIGINT_ERROR; }) {
    if (error == ErrorCode::BIGINT_ERROR) return true;
  }
  return error == ErrorCode::NUMBER_ERROR;
}

bool HasNul(std::string_view text) { return text.find('\0') != std::string_view::npos; }

Status CopyValue(dom::element from, JsonValue* to);

Status CopyArray(dom::array from, JsonValue* to) {
  JsonValue::Array items;
  for (dom::element item : from) {
    TRIFECTA_RETURN_IF_ERROR(CopyValue(item, &items.emplace_back()));
  }
  to->value_ = std::move(items);
  return Status::Ok();
}

Status CopyObject(dom::object from, JsonValue* to) {
  JsonValue::Object members;
  for (dom::key_value_pair member : from) {
    if (HasNul(member.key)) return InvalidArgument("a member name contains NUL");
    const auto [place, is_new] = members.try_emplace(std::string(member.key));
    if (!is_new) return InvalidArgument(StrCat("the member \"", member.key, "\" is given twice"));
    TRIFECTA_RETURN_IF_ERROR(CopyValue(member.value, &place->second));
  }
  to->value_ = std::move(members);
  return Status::Ok();
}

// Recursion ends: simdjson refuses documents deeper than 1,024 levels.
Status CopyValue(dom::element from, JsonValue* to) {
  switch (from.type()) {
    case dom::element_type::ARRAY:
      return CopyArray(dom::array(from), to);
    case dom::element_type::OBJECT:
      return CopyObject(dom::object(from), to);
    case dom::element_type::INT64:
      to->value_ = int64_t(from);
      break;
    case dom::element_type::UINT64:
      to->value_ = uint64_t(from);
      break;
    case dom::element_type::DOUBLE:
      to->value_ = double(from);
      break;
    case dom::element_type::BOOL:
      to->value_ = bool(from);
      break;
    case dom::element_type::NULL_VALUE:
      break;
    case dom::element_type::STRING: {
      const auto text = std::string_view(from);
      if (HasNul(text)) return InvalidArgument("a string contains NUL");
      to->value_ = std::string(text);
      break;
    }
    default:  // simdjson 4 has a type for big integers, which it produces only on request
      return InvalidArgument("unsupported type of JSON value");
  }
  return Status::Ok();
}

Status MalformedBy(simdjson::error_code error) {
  switch (error) {
    case simdjson::EMPTY:
      return InvalidArgument("not JSON: the document is empty");
    case simdjson::UTF8_ERROR:
      return InvalidArgument("not JSON: not valid UTF-8");
    case simdjson::STRING_ERROR:
      return InvalidArgument("not JSON: invalid escape sequence or lone surrogate in a string");
    case simdjson::UNESCAPED_CHARS:
      return InvalidArgument(
          "not JSON: unescaped control character in a string; write it as \\u00XX");
    case simdjson::UNCLOSED_STRING:
      return InvalidArgument("not JSON: unterminated string");
    case simdjson::NUMBER_ERROR:
      return InvalidArgument("not JSON: malformed number");
    case simdjson::DEPTH_ERROR:
      return InvalidArgument("not JSON: nested too deeply");
    case simdjson::CAPACITY:
      return InvalidArgument("not JSON: the document is too large");
    case simdjson::MEMALLOC:
      return {StatusCode::kUnavailable, "cannot parse JSON: out of memory"};
    default:
      return InvalidArgument("not JSON: misplaced bracket, comma or quote, or trailing data");
  }
}

}  // namespace

Status WithDocument(std::string_view text, const std::function<Status(dom::element)>& use) {
  // `use` may parse a part of the document again, which must leave its root valid.
  static thread_local std::deque<ThreadParser> parsers;
  static thread_local size_t depth = 0;
  ThreadParser& thread = depth < parsers.size() ? parsers[depth] : parsers.emplace_back();
  // Windows tools write a byte order mark, which a parser may ignore (RFC 8259, section 8.1).
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  try {
    dom::element root;
    const auto parse = [&root, &thread](std::string_view json) {
      thread.padded.reserve(json.size() + simdjson::SIMDJSON_PADDING);
      thread.padded.assign(json);
      return thread.parser.parse(thread.padded.data(), json.size(), false).get(root);
    };
    simdjson::error_code error = parse(text);
    if (IsNumberError(error)) error = parse(WithNumbersInRange(text));
    ++depth;
    const std::unique_ptr<size_t, void (*)(size_t*)> nested(&depth, [](size_t* own) { --*own; });
    Status result = error != simdjson::SUCCESS ? MalformedBy(error) : use(root);
    if (text.size() > kKeptParserBytesMax) thread = ThreadParser();
    return result;
  } catch (const std::exception& exception) {
    return Status(StatusCode::kUnavailable, StrCat("cannot parse JSON: ", exception.what()));
  }
}

const JsonValue& JsonValue::operator[](std::string_view name) const {
  static const JsonValue null;
  const auto member = object().find(name);
  return member == object().end() ? null : member->second;
}

std::string_view JsonValue::string() const {
  const auto* text = std::get_if<std::string>(&value_);
  return text == nullptr ? std::string_view() : *text;
}

uint64_t JsonValue::number() const {
  if (const auto* value = std::get_if<uint64_t>(&value_)) return *value;
  if (const auto* value = std::get_if<int64_t>(&value_); value != nullptr && *value > 0) {
    return static_cast<uint64_t>(*value);
  }
  return 0;
}

double JsonValue::real() const {
  if (const auto* value = std::get_if<double>(&value_)) return *value;
  if (const auto* value = std::get_if<int64_t>(&value_)) return static_cast<double>(*value);
  return static_cast<double>(number());
}

bool JsonValue::boolean() const {
  const auto* value = std::get_if<bool>(&value_);
  return value != nullptr && *value;
}

const JsonValue::Array& JsonValue::array() const {
  static const Array empty;
  const auto* items = std::get_if<Array>(&value_);
  return items == nullptr ? empty : *items;
}

const JsonValue::Object& JsonValue::object() const {
  static const Object empty;
  const auto* members = std::get_if<Object>(&value_);
  return members == nullptr ? empty : *members;
}

Result<JsonValue> ParseJson(std::string_view text) {
  Result<JsonValue> value = JsonValue();
  TRIFECTA_RETURN_IF_ERROR(
      WithDocument(text, [&value](dom::element root) { return CopyValue(root, &*value); }));
  return value;
}

Status CheckJson(std::string_view text) {
  return WithDocument(text, [](dom::element) { return Status::Ok(); });
}

}  // namespace trifecta
