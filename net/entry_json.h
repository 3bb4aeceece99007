// Words and items as JSON: the record of a write, and the one table of an item's members.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "net/json.h"
#include "storage/base/item.h"

namespace trifecta::net {

// Where an attribute is in an item that is being written, and in a stored one.
template <typename Field, typename View>
struct ItemAttribute {
  Field Item::*field = nullptr;
  View (ItemView::*stored)() const = nullptr;

  const Field& Of(const Item& item) const { return item.*field; }
  View Of(const ItemView& item) const { return (item.*stored)(); }
};

struct EntryMember {
  enum Type { kWord, kId, kString, kStrings, kJson, kWeight, kIncrement, kBlocked };
  enum Returned { kAlways, kUnlessEmpty, kNever };

  std::string_view name;
  Type type;
  Returned returned = kUnlessEmpty;
  ItemAttribute<std::string, std::string_view> string{};
  ItemAttribute<std::vector<std::string>, std::span<const std::string_view>> strings{};
};

// In the order of output. Drives the parser, the writers, the loader and the OpenAPI schemas.
inline constexpr EntryMember kItemMembers[] = {
    {"id", EntryMember::kId, EntryMember::kAlways, {&Item::id, &ItemView::id}},
    {"text", EntryMember::kString, EntryMember::kAlways, {&Item::text, &ItemView::text}},
    {"weight", EntryMember::kWeight, EntryMember::kAlways},
    {.name = "aliases",
     .type = EntryMember::kStrings,
     .strings{&Item::aliases, &ItemView::aliases}},
    {.name = "tags", .type = EntryMember::kStrings, .strings{&Item::tags, &ItemView::tags}},
    {.name = "value", .type = EntryMember::kJson, .string{&Item::value, &ItemView::value}},
    {"increment", EntryMember::kIncrement, EntryMember::kNever},
    {"blocked", EntryMember::kBlocked, EntryMember::kNever}};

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
Result<WordObject> ParseWordObject(std::string_view text);

// The record of a write: what a request body, a bulk line or a table's row holds.
struct ItemObject {
  // Valid, or with nothing but a valid id: that is enough to count, block or delete an item.
  // In the record of a word, the id is the word, and only the value may be set besides.
  Item item;
  std::optional<uint64_t> weight{}, increment{};
  std::optional<bool> blocked{};
  std::string patch{};  // of a partial update (item_patch.h)
};

// ParseWordObject, as a record. If the word is `known`, the object may omit it but not differ.
Result<ItemObject> ParseWordRecord(std::string_view text, std::string_view known = {});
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

// A word as the body of a request or a line of NDJSON, without the newline.
std::string WordJson(const WordObject& word);
// The same for an item, without its empty members.
std::string ItemJson(const ItemObject& object);
// The item whose id and text are the word.
ItemObject ItemOfWord(WordObject word);

Item ItemOfView(const ItemView& view);
// Appends the members of a stored item, without braces. Empty ones are omitted.
void AppendItemMembers(std::string* to, const ItemView& item, uint64_t weight);

}  // namespace trifecta::net
