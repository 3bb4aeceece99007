// A user's own records in the requests that a node serves: whole ones, and partial ones that are
// merged into the record which an item keeps as its value. Pure.
#pragma once

#include <string_view>

#include "net/record/record.h"

namespace trifecta::net {

// The following take valid JSON, and the result of FieldsOfSetting. Their errors and notes name no
// flags of the CLI.

std::string_view WithoutFlagAdvice(std::string_view message);

// ItemOfRecord for a write. Unless it `needs_text`, an id is enough.
Result<ItemObject> ReadWholeRecord(std::string_view object, const Fields& fields, bool needs_text,
                                   const NoteSink& note = nullptr);

// Checks all that does not depend on the stored record. The result has the id, the weight and text
// if `object` sets them, and a patch whose text is for MergeRecord.
Result<ItemObject> ReadPartialRecord(std::string_view object, const Fields& fields,
                                     const NoteSink& note = nullptr);

// The item of the stored record in which `members` replace their namesakes. It keeps the id, and
// whatever `fields` does not map. For an absent item, `stored` has only the id.
Result<Item> MergeRecord(Item stored, std::string_view members, Fields fields,
                         const NoteSink& note = nullptr);

// Fails if a patch has changed an exact tag, in the item or in the record that is its value.
Status CheckExactTagsStay(const Item& stored, const Item& patched, const Fields& fields);

}  // namespace trifecta::net
