// JSON in (simdjson) and out (a small writer: simdjson has none).
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "storage/base/status.h"

namespace trifecta {

// Appends `text` as a JSON string, quotes included. `text` must be valid UTF-8.
void AppendJsonString(std::string* to, std::string_view text);
void AppendJsonStrings(std::string* to, const auto& texts) {
  to->push_back('[');
  for (size_t i = 0; i < texts.size(); ++i) {
    if (i > 0) to->push_back(',');
    AppendJsonString(to, texts[i]);
  }
  to->push_back(']');
}

// Writes one document: Begin/End pairs nest, Key comes before each value of an object, commas are
// put by the writer. Output is compact, on one line.
class JsonWriter {
 public:
  JsonWriter& BeginObject() { return Open('{'); }
  JsonWriter& EndObject() { return Close('}'); }
  JsonWriter& BeginArray() { return Open('['); }
  JsonWriter& EndArray() { return Close(']'); }
  JsonWriter& Key(std::string_view name);
  JsonWriter& String(std::string_view value);
  JsonWriter& Number(uint64_t value);
  JsonWriter& Number(int64_t value);
  JsonWriter& Number(double value, int decimals);
  JsonWriter& Bool(bool value);
  JsonWriter& Null();
  JsonWriter& Strings(const auto& texts) {
    BeginArray();
    for (const auto& text : texts) String(text);
    return EndArray();
  }
  JsonWriter& Raw(std::string_view json);  // a value that is JSON already

  std::string Take() { return std::move(out_); }

 private:
  JsonWriter& Open(char bracket);
  JsonWriter& Close(char bracket);
  void Separate();
  std::string out_;
  bool first_ = true;  // no value yet at this level
  bool after_key_ = false;
};

// A parsed document, for the few places that look into one (the client, tests). Small by intent.
class JsonValue {
 public:
  using Array = std::vector<JsonValue>;
  using Object = std::map<std::string, JsonValue, std::less<>>;

  bool is_null() const { return std::holds_alternative<std::monostate>(value_); }
  // The member, or a null value when this is not an object or has no such member.
  const JsonValue& operator[](std::string_view name) const;
  std::string_view string() const;  // "" when it is not one
  uint64_t number() const;          // 0 when it is not a non-negative integer
  double real() const;              // 0 when it is not a number
  bool boolean() const;             // false when it is not one
  const Array& array() const;       // empty when it is not one
  const Object& object() const;     // empty when it is not one

  std::variant<std::monostate, bool, int64_t, uint64_t, double, std::string, Array, Object> value_;
};

// Parses one whole document; kInvalidArgument with the reason for anything else (trailing bytes,
// duplicate keys of one object, invalid UTF-8 included).
Result<JsonValue> ParseJson(std::string_view text);
// Checks only the syntax, so it accepts repeated names and \u0000.
Status CheckJson(std::string_view text);

}  // namespace trifecta
