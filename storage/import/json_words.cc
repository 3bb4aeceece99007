#include "storage/import/json_words.h"

#include <algorithm>

#include "storage/base/text.h"
#include "storage/record/json_fields.h"

namespace trifecta {

Result<WordObject> WordOfJson(std::string_view value, const std::string& field, bool with_weight) {
  TRIFECTA_RETURN_IF_ERROR(CheckJson(value));
  const std::string_view name = field.empty() ? "word" : std::string_view(field);
  const bool is_object = !MembersOf(value).empty();
  std::string_view parent;  // the object that has the word
  const Result<std::string_view> word = is_object ? FindMember(value, name, &parent) : value;
  if (!word.ok()) return word.status();
  const auto json = ParseJson(word->empty() ? "null" : *word);
  if (!json.ok()) return json.status();
  if (!std::holds_alternative<std::string>(json->value_)) {
    return InvalidArgument(is_object ? StrCat("no string field \"", name, "\"")
                                     : "neither a string nor an object with a word");
  }
  WordObject found{std::string(json->string()), {}, {}};
  TRIFECTA_RETURN_IF_ERROR(
      ReadJsonWeight(FindMember(with_weight ? parent : "", "weight"), &found.weight));
  return found;
}

Result<ItemObject> EntryOfJson(std::string_view value, const RecordRules& fields) {
  if (fields.weight_scale && fields.weight.empty()) {
    RecordRules named = fields;
    named.weight = "weight";
    return EntryOfJson(value, named);
  }
  Result<WordObject> word = WordOfJson(value, fields.word, fields.weight.empty());
  if (!word.ok()) return word.status();
  std::string text;
  AppendJsonString(&text, word->word);
  Record record{.is_json = true, .text{fields.word, text}, .weight = word->weight};
  TRIFECTA_RETURN_IF_ERROR(ApplyFields(MembersOf(value), fields, IgnoreNote, &record));
  ItemObject entry;
  TRIFECTA_RETURN_IF_ERROR(ConvertRecord(record, fields, IgnoreNote, &entry));
  return entry;
}

bool HasJsonMember(std::string_view value, std::string_view name) {
  if (value.find(StrCat("\"", name, "\"")) == std::string_view::npos) return false;
  const auto json = ParseJson(value);
  return json.ok() && !(*json)[name].is_null();
}

bool HasForeignMember(std::string_view value) {
  const auto json = ParseJson(value);
  return json.ok() && std::ranges::any_of(json->object(), [](const auto& member) {
           const std::string& name = member.first;
           return name != "word" && name != "weight" && name != "value" && name != "blocked";
         });
}

}  // namespace trifecta
