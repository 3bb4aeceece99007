// The words in JSON values.
#pragma once

#include <string>
#include <string_view>

#include "storage/base/status.h"
#include "storage/record/entry_json.h"
#include "storage/record/record_rules.h"

namespace trifecta {

// The word of a value: a string, or the string that an object has as its member `field` (empty:
// "word"), with the object's "weight". "a.b" is the member b of the object a, where no member has
// that very name; the weight is then that of a. kInvalidArgument where there is no word,
// kInvalidWeight where the weight is none.
Result<WordObject> WordOfJson(std::string_view value, const std::string& field,
                              bool with_weight = true);
// The same with all that `fields` names. The word is the text.
Result<ItemObject> EntryOfJson(std::string_view value, const RecordRules& fields);

// Whether `value` is an object with the member `name`.
bool HasJsonMember(std::string_view value, std::string_view name);
// Whether it is an object with a member that the lines of a bulk request cannot have.
bool HasForeignMember(std::string_view value);

}  // namespace trifecta
