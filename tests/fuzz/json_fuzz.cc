// JSON bodies: whatever arrives, parsing ends with a value or a Status, and what was understood can
// be written and read again.
#include <cstdint>
#include <cstdlib>

#include "storage/json/json_source.h"
#include "storage/record/entry_json.h"
#include "storage/record/known_members.h"

using trifecta::AppendJsonString;
using trifecta::JsonValue;

namespace {

void MustReadBack(std::string_view text) {
  std::string quoted;
  AppendJsonString(&quoted, text);
  const auto again = trifecta::ParseJson(quoted);
  if (!again.ok() || again->string() != text) std::abort();
}

void CheckStrings(const JsonValue& value) {
  if (!value.string().empty()) MustReadBack(value.string());
  for (const JsonValue& item : value.array()) CheckStrings(item);
  for (const auto& [name, member] : value.object()) {
    MustReadBack(name);
    CheckStrings(member);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto json = trifecta::ParseJson(text);
  if (json.ok()) CheckStrings(*json);

  const auto word = trifecta::ParseWordObject(text);
  if (word.ok() && json.ok() && (*json)["word"].string() != word->word) std::abort();

  for (const bool is_item : {false, true}) {
    const auto known = trifecta::WithoutUnknownMembers(text, is_item);
    if (known && trifecta::WithoutUnknownMembers(known->json, is_item)) std::abort();
  }

  (void)trifecta::JsonMember(text, "value");
  const auto minified = trifecta::ParseValue(text);
  if (json.ok() && minified.ok() &&
      trifecta::JsonParts(*minified).size() != json->array().size() + json->object().size()) {
    std::abort();
  }
  return 0;
}
