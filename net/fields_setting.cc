#include "net/fields_setting.h"

#include <algorithm>
#include <vector>

#include "net/json.h"
#include "storage/base/item_members.h"
#include "storage/base/text.h"

namespace trifecta::net {

Status CheckFieldsSetting(std::string_view json) {
  const Result<JsonValue> fields = ParseJson(json);
  if (!fields.ok()) return fields.status();
  std::vector<std::string_view> known = {"id", "text", "weight", "separator"};
  for (const ItemMember& member : kItemMembers) known.insert(known.end() - 1, member.name);
  const auto is_name = [](const JsonValue& one) { return !one.string().empty(); };
  for (const auto& [role, names] : fields->object()) {
    if (std::ranges::count(known, role) == 0) {
      return InvalidArgument(
          StrCat("unknown member \"", role, "\": expected ", StrJoin(known, ", ")));
    }
    const bool takes_list = role == "text" || FindItemMember(role) != nullptr;
    const bool is_list = std::holds_alternative<JsonValue::Array>(names.value_) &&
                         std::ranges::all_of(names.array(), is_name);
    if (role == kLocationMember.name && names.array().size() > 2)
      return InvalidArgument(
          R"("location" takes one name, or two: the latitude and the longitude)");
    if (is_name(names) || (takes_list && is_list)) continue;
    return InvalidArgument(StrCat('"', role, "\" must be a string that is not empty",
                                  takes_list ? ", or a list of such strings" : ""));
  }
  if (is_name((*fields)["text"]) || !(*fields)["text"].array().empty()) return Status::Ok();
  return InvalidArgument(R"("text" is required, as in {"text":"name"})");
}

}  // namespace trifecta::net
