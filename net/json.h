// JSON in (simdjson, in json.cc alone) and out (a small writer: simdjson has none).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "storage/base/item.h"
#include "storage/base/status.h"

namespace trifecta::net {

// Appends `text` as a JSON string, quotes included. `text` must be valid UTF-8.
void AppendJsonString(std::string* to, std::string_view text);
void AppendJsonStrings(std::string* to, std::span<const std::string_view> texts);

// Appends the members of an item's object, without braces. Empty ones are omitted.
void AppendItemMembers(std::string* to, const ItemView& item, uint64_t weight);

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

// What a word's body or NDJSON line holds: {"word": "...", "weight": 120}, or with "increment".
struct WordObject {
  std::string word;  // not validated
  std::optional<uint64_t> weight, increment;
  // The member "value" as it was written, without insignificant white space; empty if it is absent
  // or null.
  std::string value{};
  std::optional<bool> blocked{};
};

// kInvalidArgument when the text is not JSON, not an object, has no string "word", has a member
// twice, or another one; kInvalidWeight for a number that is no weight; kInvalidValue for a value
// above kValueBytesMax. The fast path of bulk requests: about 100 ns.
// Where the word is known already (`known` is not empty) the object need not have it, and
// kInvalidArgument is also for one that has another.
Result<WordObject> ParseWordObject(std::string_view text, std::string_view known = {});

// What an item's body or NDJSON line holds.
struct ItemObject {
  // Valid, or with nothing but a valid id: that is enough to count, block or delete an item.
  Item item;
  std::optional<uint64_t> weight{}, increment{};
  std::optional<bool> blocked{};
};

// Fails like ParseWordObject, and with kInvalidItem. Null members and empty aliases count as
// absent. The id defaults to `known_id`, then to the text.
Result<ItemObject> ParseItemObject(std::string_view text, std::string_view known_id = {});
// For an object without a text where one is required.
Status MissingItemText();

// One JSON document as the value of an entry: see WordObject::value. Fails with kInvalidValue.
Result<std::string> ParseValue(std::string_view text);

// The count of {"end":true,"count":6}, the last line of an export as NDJSON, which says that the
// export is whole; nothing for any other text.
std::optional<uint64_t> ParseExportEnd(std::string_view text);

}  // namespace trifecta::net
