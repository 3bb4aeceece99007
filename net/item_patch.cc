#include "net/item_patch.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "net/json_source.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

struct SourceMember {
  std::string name;  // decoded
  std::string_view quoted;
  std::string value;
};
using SourceMembers = std::vector<SourceMember>;

// None if `json` is not an object.
SourceMembers SourceMembersOf(std::string_view json) {
  SourceMembers members;
  if (!json.starts_with('{')) return members;
  for (const std::string_view part : JsonParts(json)) {
    const auto [name, value] = SplitJsonMember(part);
    const std::string_view quoted = WithoutJsonSpace(name);
    if (quoted.size() < 2) continue;
    members.push_back({std::string(quoted.substr(1, quoted.size() - 2)), quoted,
                       std::string(WithoutJsonSpace(value))});
    if (quoted.find('\\') == std::string_view::npos) continue;
    if (const Result<JsonValue> decoded = ParseJson(quoted); decoded.ok()) {
      members.back().name = decoded->string();
    }
  }
  return members;
}

std::string MergeMembers(SourceMembers target, const SourceMembers& patch) {
  for (const SourceMember& change : patch) {
    const auto is_changed = [&](const SourceMember& one) { return one.name == change.name; };
    if (change.value == "null") {
      std::erase_if(target, is_changed);
      continue;
    }
    // Of repeated names, most readers use the last.
    const auto found = std::find_if(target.rbegin(), target.rend(), is_changed);
    if (found == target.rend()) {
      target.push_back({change.name, change.quoted, MergePatch({}, change.value)});
    } else {
      found->value = MergePatch(found->value, change.value);
    }
  }
  std::string json = "{";
  for (const SourceMember& member : target) {
    StrAppend(&json, json.size() > 1 ? "," : "", member.quoted, ":", member.value);
  }
  return json + "}";
}

Result<SourceMembers> ReadPatch(std::string_view text) {
  constexpr std::string_view kNames[] = {"id",   "text",  "weight",   "aliases",
                                         "tags", "value", "add_tags", "remove_tags"};
  if (text.size() > kPatchBytesMax) {
    return Status(StatusCode::kInvalidItem, StrCat("the patch has ", text.size(),
                                                   " bytes, and the limit is ", kPatchBytesMax));
  }
  TRIFECTA_RETURN_IF_ERROR(CheckJson(text));
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  text = WithoutJsonSpace(text);
  if (!text.starts_with('{')) return InvalidArgument(R"(not an object: expected {"value": {...}})");
  SourceMembers members = SourceMembersOf(text);
  for (const SourceMember& member : members) {
    if (std::ranges::count(kNames, member.name) == 0) {
      return InvalidArgument(StrCat("unknown member ", member.quoted, ": a patch has ",
                                    StrJoin(kNames, ", "), "; put other data in \"value\""));
    }
    if (std::ranges::count(members, member.name, &SourceMember::name) > 1) {
      return InvalidArgument(StrCat("the member ", member.quoted, " is given twice"));
    }
  }
  return members;
}

// Removes the list `name` from the patch.
Result<std::vector<std::string>> TakeTags(std::string_view name, SourceMembers* patch) {
  std::vector<std::string> tags;
  const auto member = std::ranges::find(*patch, name, &SourceMember::name);
  if (member == patch->end()) return tags;
  const Result<JsonValue> list = ParseJson(member->value);
  const auto is_string = [](const JsonValue& tag) {
    return std::holds_alternative<std::string>(tag.value_);
  };
  if (!list.ok() || !(list->is_null() || member->value.starts_with('[')) ||
      !std::ranges::all_of(list->array(), is_string)) {
    return Status(StatusCode::kInvalidItem, StrCat("\"", name, "\" must be an array of strings"));
  }
  for (const JsonValue& tag : list->array()) {
    TRIFECTA_RETURN_IF_ERROR(ValidateTag(tags.emplace_back(tag.string())));
  }
  patch->erase(member);
  return tags;
}

Result<ItemObject> PatchObject(std::string_view target, SourceMembers patch, std::string_view id) {
  const auto added = TakeTags("add_tags", &patch);
  if (!added.ok()) return added.status();
  const auto removed = TakeTags("remove_tags", &patch);
  if (!removed.ok()) return removed.status();
  Result<ItemObject> object = ParseItemObject(MergeMembers(SourceMembersOf(target), patch), id);
  if (!object.ok()) return object;
  if (object->item.text.empty()) return MissingItemText();
  std::vector<std::string>& tags = object->item.tags;
  for (const std::string& tag : *removed) std::erase(tags, tag);
  for (const std::string& tag : *added) {
    if (std::ranges::count(tags, tag) == 0) tags.push_back(tag);
  }
  TRIFECTA_RETURN_IF_ERROR(ValidateItem(object->item));
  return object;
}

}  // namespace

std::string MergePatch(std::string_view target, std::string_view patch) {
  if (!patch.starts_with('{')) return std::string(patch);
  return MergeMembers(SourceMembersOf(target), SourceMembersOf(patch));
}

Result<ItemObject> ParseItemPatch(std::string_view text, std::string_view known_id) {
  const Result<SourceMembers> patch = ReadPatch(text);
  if (!patch.ok()) return patch.status();
  const auto find = [&](std::string_view name) {
    return std::ranges::find(*patch, name, &SourceMember::name);
  };
  if (known_id.empty() && (find("id") == patch->end() || find("id")->value == "null")) {
    return Status(StatusCode::kInvalidItem, "the patch has no \"id\"");
  }
  // What makes the smallest item invalid makes every item invalid.
  Result<ItemObject> smallest = PatchObject(R"({"text":"x"})", *patch, known_id);
  if (!smallest.ok()) return smallest;
  ItemObject record{.item = {smallest->item.id, {}}, .patch = std::string(text)};
  if (find("text") != patch->end()) record.item.text = smallest->item.text;
  if (find("weight") != patch->end()) record.weight = smallest->weight.value_or(0);
  return record;
}

Result<Item> ApplyItemPatch(const ItemView& item, std::string_view patch) {
  Result<SourceMembers> members = ReadPatch(patch);
  if (!members.ok()) return members.status();
  std::string target = "{";
  AppendItemMembers(&target, item, 0);
  Result<ItemObject> object = PatchObject(target + "}", std::move(*members), item.id());
  if (!object.ok()) return object.status();
  return std::move(object->item);
}

}  // namespace trifecta::net
