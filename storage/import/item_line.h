// A JSON value of a load's input as an item.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "storage/base/status.h"
#include "storage/record/entry_json.h"
#include "storage/record/record.h"

namespace trifecta {

// Whether a load reads `value` as the API does, and whether it also has the id and the weight
// that `dump` prints. Names and types decide, not their order or spacing.
bool IsApiItem(std::string_view value);
bool IsDumpedItem(std::string_view value);

// The item, if `value` is the line of a dump and has an origin.
std::optional<ItemObject> ParseDumpedRecord(std::string_view value);

// Whether `value` is meant as an item, valid or not: an object with a string "text" and without
// words, or one that only refers to an item by its "id".
bool LooksLikeItem(std::string_view value);

// Whether the valid JSON `value` has a tagged member (storage/base/item_members.h), and is a line
// of a dump. In any other line, a member of that name is the user's own data, as it was
// before items had it, and is read only if a flag names it.
bool HasDumpedMembers(std::string_view value);

// ParseWordObject, but "expires" and "ttl" are unknown members outside the lines of a dump.
Result<WordObject> ParseLoadedWord(std::string_view value);

// Whether the valid JSON `value` has one of those two members.
bool NamesLifetime(std::string_view value);

struct ItemLine {
  ItemObject object;
  bool verbatim = false;  // a bulk request may hold the value as it is
};

// A string or a word becomes the item with that id and text. `named` is `fields.Names()`.
Result<ItemLine> ParseItemLine(std::string_view value, const RecordRules& fields,
                               std::span<const std::string> named, const NoteSink& note);

}  // namespace trifecta
