#include "net/json.h"

#include <simdjson.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <cstring>
#include <exception>
#include <utility>

#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/base/weight.h"

namespace trifecta::net {
namespace {

namespace dom = simdjson::dom;

// --- writing

// Eight bytes at a time: false only when none of them is a quote, a backslash or below a space.
bool MayNeedEscape(uint64_t bytes) {
  constexpr uint64_t kOnes = 0x0101010101010101;
  const uint64_t quote = bytes ^ (kOnes * '"');
  const uint64_t backslash = bytes ^ (kOnes * '\\');
  return ((((quote - kOnes) & ~quote) | ((backslash - kOnes) & ~backslash) |
           ((bytes - kOnes * 0x20) & ~bytes)) &
          (kOnes * 0x80)) != 0;
}

bool NeedsEscape(char c) { return static_cast<uint8_t>(c) < 0x20 || c == '"' || c == '\\'; }

// The length of the run at the front of `text` that goes out as it is.
size_t PlainLength(std::string_view text) {
  size_t i = 0;
  for (uint64_t bytes; i + 8 <= text.size(); i += 8) {
    std::memcpy(&bytes, text.data() + i, 8);
    if (MayNeedEscape(bytes)) break;
  }
  while (i < text.size() && !NeedsEscape(text[i])) ++i;
  return i;
}

void AppendEscaped(std::string* to, char c) {
  constexpr char kHex[] = "0123456789abcdef";
  switch (c) {
    case '"':
      to->append("\\\"");
      break;
    case '\\':
      to->append("\\\\");
      break;
    case '\n':
      to->append("\\n");
      break;
    case '\r':
      to->append("\\r");
      break;
    case '\t':
      to->append("\\t");
      break;
    default:
      to->append("\\u00");
      to->push_back(kHex[static_cast<uint8_t>(c) >> 4]);
      to->push_back(kHex[c & 0xf]);
  }
}

// --- reading

// What a thread keeps to parse with: simdjson's parser and a copy of the text that has the padding
// it reads beyond the end. Neither allocates once it has seen its largest document.
struct ThreadParser {
  ThreadParser() = default;
  dom::parser parser;
  std::string padded;
};

// Above this a thread gives its buffers back after use: only answers to the client get so large,
// and a thread of the server should not keep some four times that for ever.
constexpr size_t kKeptBytesMax = 1 << 20;

Status Malformed(std::string text) { return {StatusCode::kInvalidArgument, std::move(text)}; }

Status MalformedBy(simdjson::error_code error) {
  switch (error) {
    case simdjson::EMPTY:
      return Malformed("not JSON: the document is empty");
    case simdjson::UTF8_ERROR:
      return Malformed("not JSON: not valid UTF-8");
    case simdjson::STRING_ERROR:
      return Malformed("not JSON: invalid escape sequence or lone surrogate in a string");
    case simdjson::UNESCAPED_CHARS:
      return Malformed("not JSON: unescaped control character in a string; write it as \\u00XX");
    case simdjson::UNCLOSED_STRING:
      return Malformed("not JSON: unterminated string");
    case simdjson::NUMBER_ERROR:
      return Malformed("not JSON: malformed number");
    case simdjson::DEPTH_ERROR:
      return Malformed("not JSON: nested too deeply");
    case simdjson::CAPACITY:
      return Malformed("not JSON: the document is too large");
    case simdjson::MEMALLOC:
      return {StatusCode::kUnavailable, "cannot parse JSON: out of memory"};
    default:
      return Malformed("not JSON: misplaced bracket, comma or quote, or trailing data");
  }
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

// The first of what looks like a number outside of strings; empty at the end of the text. The text
// does not begin in a string.
std::string_view FirstNumber(std::string_view text) {
  constexpr std::string_view kBegin = "-0123456789", kNumber = "+-.0123456789Ee";
  bool in_string = false;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '"') in_string = !in_string;
    if (in_string && text[i] == '\\') ++i;
    if (in_string || kBegin.find(text[i]) == std::string_view::npos) continue;
    return text.substr(i, text.find_first_not_of(kNumber, i) - i);
  }
  return text.substr(text.size());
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

// Parses `text` with the thread's parser and hands the root to `use`; the root is gone afterwards.
template <typename T, typename Use>
Result<T> WithDocument(std::string_view text, Use use) {
  static thread_local ThreadParser thread;
  // Windows tools write a byte order mark, which a parser may ignore (RFC 8259, section 8.1).
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  try {
    dom::element root;
    const auto parse = [&root](std::string_view json) {
      thread.padded.reserve(json.size() + simdjson::SIMDJSON_PADDING);
      thread.padded.assign(json);
      return thread.parser.parse(thread.padded.data(), json.size(), false).get(root);
    };
    simdjson::error_code error = parse(text);
    if (IsNumberError(error)) error = parse(WithNumbersInRange(text));
    Result<T> result = error != simdjson::SUCCESS ? Result<T>(MalformedBy(error)) : use(root);
    if (text.size() > kKeptBytesMax) thread = ThreadParser();
    return result;
  } catch (const std::exception& exception) {
    return Status(StatusCode::kUnavailable, StrCat("cannot parse JSON: ", exception.what()));
  }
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
    if (HasNul(member.key)) return Malformed("a member name contains NUL");
    const auto [place, is_new] = members.try_emplace(std::string(member.key));
    if (!is_new) return Malformed(StrCat("the member \"", member.key, "\" is given twice"));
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
      if (HasNul(text)) return Malformed("a string contains NUL");
      to->value_ = std::string(text);
      break;
    }
    default:  // simdjson 4 has a type for big integers, which it produces only on request
      return Malformed("unsupported type of JSON value");
  }
  return Status::Ok();
}

// The source text of the value of the member at `index` in `object`, which is valid JSON.
// simdjson's DOM does not keep it, and printing the parsed value would round long numbers.
std::string_view MemberSource(std::string_view object, size_t index) {
  size_t depth = 0, begin = 0;
  bool in_string = false;
  for (size_t i = 0; i < object.size(); ++i) {
    const char c = object[i];
    if (in_string) {
      if (c == '\\') ++i;
      in_string = c != '"';
      continue;
    }
    in_string = c == '"';
    if (depth == 1 && c == ':') begin = i + 1;
    if (depth == 1 && (c == ',' || c == '}') && index-- == 0)
      return object.substr(begin, i - begin);
    if (c == '{' || c == '[') ++depth;
    if (c == '}' || c == ']') --depth;
  }
  return {};
}

// `source` is valid JSON.
Result<std::string> ValueOf(std::string_view source) {
  std::string value(source.size() + simdjson::SIMDJSON_PADDING, '\0');
  size_t bytes = 0;
  if (const auto error = simdjson::minify(source.data(), source.size(), value.data(), bytes)) {
    return MalformedBy(error);
  }
  if (bytes > kValueBytesMax) {
    return Status(StatusCode::kInvalidValue,
                  StrCat("the value has ", bytes, " bytes as JSON, and the limit is ",
                         kValueBytesMax, "; store it elsewhere and keep a reference to it"));
  }
  value.resize(bytes);
  if (value == "null") value.clear();
  return value;
}

// `member` is at `index` in the object `text`.
Status ReadWeight(const dom::key_value_pair& member, std::string_view text, size_t index,
                  std::optional<uint64_t>* number) {
  double value;
  if (!member.value.is_number() || member.value.get(value) != simdjson::SUCCESS) {
    return Malformed(StrCat("\"", member.key, "\" is not a number"));
  }
  Result<uint64_t> weight = WeightOf(value);
  if (weight.ok() && member.value.is_double()) {  // which may be whole only since it is rounded
    weight = ParseWeight(FirstNumber(MemberSource(text, index)));
  }
  if (weight.ok()) *number = *weight;
  return weight.status();
}

// `root` was parsed from `text`.
Result<WordObject> WordOf(dom::element root, std::string_view text, std::string_view known) {
  dom::object members;
  if (root.get(members) != simdjson::SUCCESS) {
    return Malformed("not an object: expected {\"word\": \"...\"}");
  }
  WordObject object{std::string(known), {}, {}};
  bool has_word = false, has_value = false;
  size_t members_read = 0;
  for (dom::key_value_pair member : members) {
    const size_t index = members_read++;
    if (member.key == "word") {
      if (has_word) return Malformed("the member \"word\" is given twice");
      std::string_view value;
      if (member.value.get(value) != simdjson::SUCCESS) {
        return Malformed("\"word\" is not a string");
      }
      if (!known.empty() && value != known) {
        return Malformed("\"word\" differs from the word in the path or query");
      }
      object.word = value;
      has_word = true;
      continue;
    }
    if (member.key == "value") {
      if (std::exchange(has_value, true)) return Malformed("the member \"value\" is given twice");
      Result<std::string> value = ValueOf(MemberSource(text, index));
      if (!value.ok()) return value.status();
      object.value = std::move(*value);
      continue;
    }
    if (member.key == "blocked") {
      if (object.blocked) return Malformed("the member \"blocked\" is given twice");
      if (!member.value.is_bool()) return Malformed("\"blocked\" is not true or false");
      object.blocked = bool(member.value);
      continue;
    }
    const bool weighs = member.key == "weight";
    if (!weighs && member.key != "increment") {
      return Malformed(
          StrCat("unknown member \"", member.key,
                 "\": expected \"word\", \"weight\", \"increment\", \"value\" or \"blocked\""));
    }
    std::optional<uint64_t>* const number = weighs ? &object.weight : &object.increment;
    if (*number) return Malformed(StrCat("the member \"", member.key, "\" is given twice"));
    TRIFECTA_RETURN_IF_ERROR(ReadWeight(member, text, index, number));
  }
  if (!has_word && known.empty())
    return Malformed("no member \"word\": expected {\"word\": \"...\"}");
  return object;
}

Status WrongItemType(std::string_view member, std::string_view expected) {
  return {StatusCode::kInvalidItem, StrCat("\"", member, "\" must be ", expected)};
}

Status ReadStrings(const dom::key_value_pair& member, std::vector<std::string>* strings) {
  dom::array array;
  if (member.value.get(array) != simdjson::SUCCESS) {
    return WrongItemType(member.key, "an array of strings");
  }
  for (const dom::element element : array) {
    if (!element.is_string()) return WrongItemType(member.key, "an array of strings");
    strings->emplace_back(std::string_view(element));
  }
  return Status::Ok();
}

// `member` is at `index` in the object `text`, is not null, and has a known name.
Status ReadItemMember(const dom::key_value_pair& member, std::string_view text, size_t index,
                      ItemObject* object) {
  Item& item = object->item;
  const std::string_view name = member.key;
  if (name == "weight") return ReadWeight(member, text, index, &object->weight);
  if (name == "increment") return ReadWeight(member, text, index, &object->increment);
  if (name == "aliases") return ReadStrings(member, &item.aliases);
  if (name == "tags") return ReadStrings(member, &item.tags);
  if (name == "value") {
    Result<std::string> value = ValueOf(MemberSource(text, index));
    if (value.ok()) item.value = std::move(*value);
    return value.status();
  }
  if (name == "blocked") {
    if (!member.value.is_bool()) return Malformed("\"blocked\" is not true or false");
    object->blocked = bool(member.value);
    return Status::Ok();
  }
  std::string& field = name == "id" ? item.id : item.text;
  if (member.value.is_string()) {
    field = std::string_view(member.value);
    if (field.empty()) return {StatusCode::kInvalidItem, StrCat(name, " is empty")};
    return Status::Ok();
  }
  if (name == "text") return WrongItemType(name, "a string");
  // From the source, so that an id beyond 64 bits keeps its digits.
  if (member.value.is_number()) field = FirstNumber(MemberSource(text, index));
  if (!field.empty() && field.find_first_of(".eE") == std::string::npos) return Status::Ok();
  return WrongItemType(name, "a string or an integer");
}

// `root` was parsed from `text`.
Result<ItemObject> ItemOf(dom::element root, std::string_view text, std::string_view known_id) {
  constexpr std::string_view kNames[] = {"id",   "text",  "weight",    "aliases",
                                         "tags", "value", "increment", "blocked"};
  dom::object members;
  if (root.get(members) != simdjson::SUCCESS) {
    return Malformed("not an object: expected {\"text\": \"...\"}");
  }
  ItemObject object;
  unsigned seen = 0;
  size_t index = 0;
  for (dom::key_value_pair member : members) {
    const auto* const name = std::ranges::find(kNames, member.key);
    if (name == std::end(kNames)) {
      return Malformed(StrCat("unknown member \"", member.key, "\": an item has ",
                              StrJoin(kNames, ", "), "; put other data in \"value\""));
    }
    const unsigned bit = 1U << (name - kNames);
    if ((std::exchange(seen, seen | bit) & bit) != 0) {
      return Malformed(StrCat("the member \"", member.key, "\" is given twice"));
    }
    if (!member.value.is_null()) {
      TRIFECTA_RETURN_IF_ERROR(ReadItemMember(member, text, index, &object));
    }
    ++index;
  }
  Item& item = object.item;
  std::erase(item.aliases, "");
  if (item.id.empty()) item.id = known_id.empty() ? item.text : known_id;
  if (!known_id.empty() && item.id != known_id) {
    return Malformed("\"id\" differs from the id in the path or query");
  }
  const bool is_id_alone =
      !item.id.empty() && item.aliases.empty() && item.tags.empty() && item.value.empty();
  if (item.text.empty() && !is_id_alone) return MissingItemText();
  TRIFECTA_RETURN_IF_ERROR(item.text.empty() ? ValidateItemId(item.id) : ValidateItem(item));
  return object;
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

void AppendJsonStrings(std::string* to, std::span<const std::string_view> texts) {
  to->push_back('[');
  for (size_t i = 0; i < texts.size(); ++i) {
    if (i > 0) to->push_back(',');
    AppendJsonString(to, texts[i]);
  }
  to->push_back(']');
}

void AppendItemMembers(std::string* to, const ItemView& item, uint64_t weight) {
  AppendJsonString(&to->append(R"("id":)"), item.id());
  AppendJsonString(&to->append(R"(,"text":)"), item.text());
  StrAppend(to, R"(,"weight":)", weight);
  if (!item.aliases().empty()) AppendJsonStrings(&to->append(R"(,"aliases":)"), item.aliases());
  if (!item.tags().empty()) AppendJsonStrings(&to->append(R"(,"tags":)"), item.tags());
  if (!item.value().empty()) to->append(R"(,"value":)").append(item.value());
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
  return WithDocument<JsonValue>(text, [](dom::element root) -> Result<JsonValue> {
    JsonValue value;
    TRIFECTA_RETURN_IF_ERROR(CopyValue(root, &value));
    return value;
  });
}

Result<WordObject> ParseWordObject(std::string_view text, std::string_view known) {
  return WithDocument<WordObject>(text,
                                  [&](dom::element root) { return WordOf(root, text, known); });
}

Result<ItemObject> ParseItemObject(std::string_view text, std::string_view known_id) {
  return WithDocument<ItemObject>(text,
                                  [&](dom::element root) { return ItemOf(root, text, known_id); });
}

Status MissingItemText() { return {StatusCode::kInvalidItem, "the item has no \"text\""}; }

Result<std::string> ParseValue(std::string_view text) {
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  Result<std::string> value = Malformed("not JSON: misplaced byte order mark");
  if (!text.starts_with(kByteOrderMark)) {
    value = WithDocument<std::string>(text, [text](dom::element) { return ValueOf(text); });
  }
  return value.ok() ? value : Status(StatusCode::kInvalidValue, value.status().message());
}

std::optional<uint64_t> ParseExportEnd(std::string_view text) {
  constexpr size_t kBytesMax = 100;  // it has some 40; other lines need not be parsed
  if (text.size() > kBytesMax || text.find("\"end\"") == std::string_view::npos)
    return std::nullopt;
  const Result<JsonValue> json = ParseJson(text);
  if (!json.ok() || !(*json)["end"].boolean() || (*json)["count"].is_null()) return std::nullopt;
  return (*json)["count"].number();
}

}  // namespace trifecta::net
