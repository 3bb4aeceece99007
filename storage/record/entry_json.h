// Words and items as JSON: the record of a write, its parsers and its writers.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/base/details.h"
#include "storage/base/word_parts.h"
#include "storage/json/json.h"

namespace trifecta {

struct ItemPatch;

// The members "expires" and "ttl" in seconds, of which a write has at most one. 0: absent.
struct Lifetime {
  uint64_t expires = 0, ttl = 0;
  bool empty() const { return expires == 0 && ttl == 0; }
};

// What a word's body or NDJSON line holds: {"word": "...", "weight": 120}, or with "increment".
struct WordObject {
  std::string word;  // not validated
  std::optional<uint64_t> weight, increment;
  // The member "value" as it was written, without insignificant white space; empty if it is absent
  // or null.
  std::string value{};
  std::optional<bool> blocked{};
  Lifetime lifetime{};
  WordParts removed = 0;  // the members that are null
};

// kInvalidArgument when the text is not JSON, not an object, has no string "word", has a member
// twice, or another one; kInvalidWeight for a number that is no weight; kInvalidValue for a value
// above kValueBytesMax. The fast path of bulk requests: about 100 ns.
Result<WordObject> ParseWordObject(std::string_view text);

// A part of a user's record that its item lacks.
struct RecordFault {
  std::string_view part;  // "text", "weight" or the name of a member
  Status cause;
  bool is_noted = false;  // a note has told of it, and it is no error
  std::string tag_name{};
};

inline constexpr std::string_view kHiddenByName = "hidden_by";

// The record of a write: what a request body, a bulk line or a table's row holds.
struct ItemObject {
  // Valid, or with nothing but a valid id and expiry: that is enough to count, block or delete an
  // item. In the record of a word, the id is the word, and only the value and the expiry may be
  // set.
  Item item;
  std::optional<uint64_t> weight{}, increment{};
  std::optional<bool> blocked{};
  std::shared_ptr<const ItemPatch> patch{};  // of a partial update (item_patch.h)
  uint64_t ttl = 0;
  std::vector<RecordFault> faults{};
  // What a user's record has given, if the item had no room for it. See
  // storage/record/detail_fit.h.
  std::vector<Detail> unfitted_details{};
  // Of a user's record: the name and the beginning of each cell that has given no number.
  std::vector<std::pair<std::string, std::string>> unread_numbers{};
  // The names of the numbers that RecordRules::file_styles have read differently.
  std::vector<std::string> restyled_numbers{};
  WordParts removed = 0;    // of a word: the members that are null
  std::string hidden_by{};  // of an exported item: JSON, see daemon/api/hidden_by.h

  Lifetime lifetime() const { return {item.expiry(), ttl}; }
  void set_lifetime(const Lifetime& lifetime) {
    item.set_expiry(lifetime.expires);
    ttl = lifetime.ttl;
  }
};

// ParseWordObject, as a record. If the word is `known`, the object may omit it but not differ.
Result<ItemObject> ParseWordRecord(std::string_view text, std::string_view known = {});
// Fails like ParseWordObject, and with kInvalidItem. Null members and empty aliases count as
// absent. The id defaults to `known_id`, then to the text.
// If the caller `derives`, an item with a record needs neither, and is not validated then.
Result<ItemObject> ParseItemObject(std::string_view text, std::string_view known_id = {},
                                   bool derives = false);
// For an object without a text where one is required.
Status MissingItemText();

// One JSON document as the value of an entry: see WordObject::value. Fails with kInvalidValue.
Result<std::string> ParseValue(std::string_view text, const ItemMember& member = kWordValueMember);

// The count of {"end":true,"count":6}, the last line of an export as NDJSON, which says that the
// export is whole; nothing for any other text.
std::optional<uint64_t> ParseExportEnd(std::string_view text);

// A word as the body of a request or a line of NDJSON, without the newline.
std::string WordJson(const WordObject& word);
// The same for an item, without its empty members.
std::string ItemJson(const ItemObject& object);
// The item whose id and text are the word.
ItemObject ItemOfWord(WordObject word);

// Appends the value and the expiry of a stored word, each after a comma, if it has them.
void AppendWordMembers(std::string* to, const Value& stored);
// Only the value, also of an item.
void AppendValueMember(std::string* to, const Value& stored);

// Appends the members of a stored item, without braces. Empty ones are omitted.
void AppendItemMembers(std::string* to, const ItemView& item, std::optional<uint64_t> weight);
// The same as searches show them, which is without the names of its details.
void AppendShownMembers(std::string* to, const ItemView& item, std::optional<uint64_t> weight);
// Appends its record and its origin, each after a comma, if it has them.
void AppendRecordMembers(std::string* to, const ItemView& item);
// Appends only what the origin says of the details, which keeps them private wherever it is loaded.
void AppendSearchedOrigin(std::string* to, const ItemView& item);

}  // namespace trifecta
