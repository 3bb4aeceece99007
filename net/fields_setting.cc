#include "net/fields_setting.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "net/json.h"
#include "storage/base/item_members.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

// The members that came with kMappingProtocol. An empty one is never stored.
constexpr std::string_view kMappingLists[] = {"exact", "split"};

// In the text of a setting, only a member's name precedes a colon.
bool HasFilledMember(std::string_view text, std::string_view name) {
  const std::string key = StrCat('"', name, "\":");
  const size_t at = text.find(key);
  return at != std::string_view::npos && !text.substr(at + key.size()).starts_with("[]");
}

Status CheckMappingLists(const JsonValue& fields) {
  const std::vector<std::string> tags = NamesInSetting(fields["tags"]);
  for (const std::string& name : NamesInSetting(fields["exact"])) {
    if (std::ranges::count(tags, name, NameOfTag) > 0) continue;
    return InvalidArgument(StrCat(R"("exact" has ")", name,
                                  R"(", but "tags" gives no tag of that name; add it there)"));
  }
  const auto path_of = [](std::string_view tag) { return tag.substr(tag.find('=') + 1); };
  for (const std::string& path : NamesInSetting(fields["split"])) {
    if (std::ranges::count(tags, path, path_of) > 0) continue;
    return InvalidArgument(
        StrCat(R"("split" has ")", path, R"(", but "tags" does not read it; add it there)"));
  }
  return Status::Ok();
}

}  // namespace

Status CheckFieldsSetting(std::string_view json) {
  const Result<JsonValue> fields = ParseJson(json);
  if (!fields.ok()) return fields.status();
  std::vector<std::string_view> known = {"id", "text", "weight", "separator"};
  for (const ItemMember& member : kItemMembers) known.insert(known.end() - 1, member.name);
  known.insert(known.end(), std::begin(kMappingLists), std::end(kMappingLists));
  const auto is_name = [](const JsonValue& one) { return !one.string().empty(); };
  for (const auto& [role, names] : fields->object()) {
    if (std::ranges::count(known, role) == 0) {
      return InvalidArgument(
          StrCat("unknown member \"", role, "\": expected ", StrJoin(known, ", ")));
    }
    const bool takes_list = role == "text" || FindItemMember(role) != nullptr ||
                            std::ranges::count(kMappingLists, role) > 0;
    const bool is_list = std::holds_alternative<JsonValue::Array>(names.value_) &&
                         std::ranges::all_of(names.array(), is_name);
    if (role == kLocationMember.name && names.array().size() > 2)
      return InvalidArgument(
          R"("location" takes one name, or two: the latitude and the longitude)");
    if (is_name(names) || (takes_list && is_list)) continue;
    return InvalidArgument(StrCat('"', role, "\" must be a string that is not empty",
                                  takes_list ? ", or a list of such strings" : ""));
  }
  if (!NamesInSetting((*fields)["text"]).empty()) return CheckMappingLists(*fields);
  return InvalidArgument(R"("text" is required, as in {"text":"name"})");
}

std::vector<std::string> NamesInSetting(const JsonValue& member) {
  std::vector<std::string> names = {std::string(member.string())};
  for (const JsonValue& name : member.array()) names.emplace_back(name.string());
  std::erase(names, "");
  return names;
}

bool HasExactTags(std::string_view text) { return HasFilledMember(text, "exact"); }

ProtocolVersion ProtocolOfFields(std::string_view text) {
  const auto has = [text](std::string_view name) { return HasFilledMember(text, name); };
  return std::ranges::any_of(kMappingLists, has) ? kMappingProtocol : kRecordsProtocol;
}

JsonValue ReplacedFields(const JsonValue& stored, JsonValue given) {
  auto& members = std::get<JsonValue::Object>(given.value_);
  if (members.try_emplace("exact", stored["exact"]).second) {
    const std::vector<std::string> exact = NamesInSetting(stored["exact"]);
    const std::vector<std::string> tags = NamesInSetting(given["tags"]);
    for (const std::string& tag : NamesInSetting(stored["tags"])) {
      const std::string_view name = NameOfTag(tag);
      if (std::ranges::count(exact, name) == 0 || std::ranges::count(tags, name, NameOfTag) > 0)
        continue;
      JsonValue& all = members["tags"];
      JsonValue::Array list = all.string().empty() ? all.array() : JsonValue::Array(1, all);
      list.emplace_back().value_ = tag;
      all.value_ = std::move(list);
    }
  }
  for (const std::string_view name : kMappingLists) {
    if (NamesInSetting(given[name]).empty()) members.erase(std::string(name));
  }
  return given;
}

}  // namespace trifecta::net
