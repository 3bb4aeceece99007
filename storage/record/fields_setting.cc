#include "storage/record/fields_setting.h"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "storage/base/item_members.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/json/json.h"
#include "storage/json/json_source.h"
#include "storage/record/field_path.h"
#include "storage/record/number_style.h"

namespace trifecta {
namespace {

// An empty or false one of these members is never stored.
constexpr std::string_view kMappingLists[] = {"exact",  "split",   "search",
                                              "hidden", "discard", "order"};
constexpr std::string_view kDecimalName = "decimal", kRederiveName = "rederive";

bool HasFilledMember(std::string_view text, std::string_view name) {
  const std::string_view member = JsonMember(text, name);
  return !member.empty() && member != "[]";
}

std::vector<std::string> ListInSetting(std::string_view text, std::string_view name) {
  const Result<JsonValue> fields = ParseJson(text);
  return fields.ok() ? NamesInSetting((*fields)[name]) : std::vector<std::string>();
}

// Fails if the list `name` has a path that one of the `roles` reads.
Status CheckUnread(const JsonValue& fields, std::string_view name,
                   std::span<const std::string_view> roles, std::string_view cause) {
  const std::vector<std::string> listed = NamesInSetting(fields[name]);
  for (const std::string_view role : roles) {
    for (std::string_view path : NamesInSetting(fields[role])) {
      if (role == kTagsMember.name) path.remove_prefix(path.find('=') + 1);
      if (role == "order" && path.starts_with('-')) path.remove_prefix(1);
      if (path == kEveryPath || !(name == "hidden" ? AnyOverlaps : AnyCovers)(listed, path))
        continue;
      return InvalidArgument(
          StrCat('"', name, "\" has \"", path, "\", but \"", role, "\" reads it", cause));
    }
  }
  return Status::Ok();
}

Status CheckPrivateLists(const JsonValue& fields, std::span<const std::string_view> roles) {
  constexpr std::string_view kShownRoles[] = {"id", "text", "aliases"};
  TRIFECTA_RETURN_IF_ERROR(CheckUnread(
      fields, "hidden", kShownRoles,
      R"(, and searches always show that; to search it unseen, name it only in "search")"));
  if (NamesInSetting(fields["discard"]) == std::vector{std::string(kEveryPath)})
    return Status::Ok();
  return CheckUnread(fields, "discard", roles, R"(; remove it from one of them, or use "hidden")");
}

Status CheckOrder(const JsonValue& fields) {
  const std::vector<std::string> order = NamesInSetting(fields["order"]);
  if (order.size() > kOrderKeysMax || std::ranges::count(order, "-") > 0 ||
      std::ranges::count(order, kEveryPath) > 0) {
    return InvalidArgument(
        StrCat(R"("order" takes up to )", kOrderKeysMax, R"( paths, as in ["-sales","price"])"));
  }
  if (const std::string_view weight = fields["weight"].string();
      order.empty() || weight.empty() || weight == "none")
    return Status::Ok();
  return InvalidArgument(R"("order" and "weight" both set the weight; remove one of them)");
}

Status CheckMappingLists(const JsonValue& fields) {
  TRIFECTA_RETURN_IF_ERROR(CheckOrder(fields));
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

std::span<const FieldsMember> FieldsMembers() {
  static const std::vector<FieldsMember> kAll = [] {
    using enum FieldsMember::Type;
    std::vector<FieldsMember> all = {
        {"id", kNames, true}, {"text", kNames, true}, {"weight", kString, true}};
    for (const ItemMember& member : kItemMembers) all.push_back({member.name, kNames, true});
    all.push_back({"separator", kString});
    for (const std::string_view name : kMappingLists)
      all.push_back({name, kNames, name == "search" || name == "order"});
    all.insert(all.end(), {{kDecimalName, kString},
                           {kRederiveName, kFlag},
                           {kNumberRepeatsName, kFlag},
                           {kStylesName, kStyles},
                           {kGroupName, kString}});
    return all;
  }();
  return kAll;
}

Status CheckFieldsSetting(std::string_view json) { return CheckSomeFields(json, true); }

Status CheckSomeFields(std::string_view json, bool is_whole) {
  const Result<JsonValue> fields = ParseJson(json);
  if (!fields.ok()) return fields.status();
  std::vector<std::string_view> known, roles;
  for (const FieldsMember& member : FieldsMembers()) {
    known.push_back(member.name);
    if (member.reads_paths) roles.push_back(member.name);
  }
  const auto is_name = [](const JsonValue& one) { return !one.string().empty(); };
  for (const auto& [role, names] : fields->object()) {
    const auto member = std::ranges::find(FieldsMembers(), role, &FieldsMember::name);
    if (member == FieldsMembers().end()) {
      return InvalidArgument(
          StrCat("unknown member \"", role, "\": expected ", StrJoin(known, ", ")));
    }
    if (member->type == FieldsMember::kFlag) {
      if (!std::holds_alternative<bool>(names.value_))
        return InvalidArgument(StrCat('"', role, "\" must be true or false"));
      if (role != kRederiveName || names.boolean()) continue;
      return InvalidArgument(
          R"("rederive" cannot be false, because stored items always follow the fields; omit it)");
    }
    if (member->type == FieldsMember::kStyles) {
      TRIFECTA_RETURN_IF_ERROR(NumberStyles::Of(names).status());
      continue;
    }
    if (role == kDecimalName && names.string() != "." && names.string() != ",")
      return InvalidArgument(R"("decimal" must be "." or ",")");
    const bool takes_list = member->type == FieldsMember::kNames;
    const bool is_list = std::holds_alternative<JsonValue::Array>(names.value_) &&
                         std::ranges::all_of(names.array(), is_name);
    if (role == kLocationMember.name && names.array().size() > 2)
      return InvalidArgument(
          R"("location" takes one name, or two: the latitude and the longitude)");
    if (is_name(names) || (takes_list && is_list)) continue;
    return InvalidArgument(StrCat('"', role, "\" must be a string that is not empty",
                                  takes_list ? ", or a list of such strings" : ""));
  }
  const auto has = [&fields](std::string_view role) {
    return !NamesInSetting((*fields)[role]).empty();
  };
  if (is_whole && !has("text") && !(has("search") && has("id")))
    return InvalidArgument(
        R"("text" is required, as in {"text":"name"}, unless there are "id" and "search")");
  if (is_whole && (*fields)[kValueMember.name].string() != kEveryPath &&
      std::ranges::count(NamesInSetting((*fields)[kNumbersMember.name]), kEveryPath) > 0)
    return InvalidArgument(R"("*" among the "numbers" requires "value":"*"; list the paths)");
  TRIFECTA_RETURN_IF_ERROR(CheckMappingLists(*fields));
  return CheckPrivateLists(*fields, roles);
}

std::vector<std::string> NamesInSetting(const JsonValue& member) {
  std::vector<std::string> names = {std::string(member.string())};
  for (const JsonValue& name : member.array()) names.emplace_back(name.string());
  std::erase(names, "");
  return names;
}

bool HasOrder(std::string_view text) { return HasFilledMember(text, "order"); }

bool Rederives(std::string_view text) { return JsonMember(text, kRederiveName) == "true"; }

bool ConcealsParts(std::string_view text) {
  return HasFilledMember(text, "hidden") || HasFilledMember(text, "search") || HasOrder(text);
}

bool DiscardsPaths(std::string_view text) { return HasFilledMember(text, "discard"); }

bool SearchesAllButHidden(std::string_view text) {
  return HasFilledMember(text, "hidden") &&
         std::ranges::count(ListInSetting(text, "search"), kEveryPath) > 0;
}

bool SearchesShownPaths(std::string_view text) {
  return HasFilledMember(text, "value") &&
         std::ranges::any_of(ListInSetting(text, "search"),
                             [](const std::string& path) { return path != kEveryPath; });
}

std::vector<std::string> LiftedPaths(std::string_view stored, std::string_view next) {
  const auto private_paths = [](std::string_view text) {
    std::vector<std::string> paths = ListInSetting(text, "discard");
    std::erase(paths, kEveryPath);
    std::ranges::move(ListInSetting(text, "hidden"), std::back_inserter(paths));
    return paths;
  };
  std::vector<std::string> lifted = private_paths(stored);
  std::erase_if(lifted, [kept = private_paths(next)](auto& path) { return AnyCovers(kept, path); });
  return lifted;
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
  for (const std::string_view name : kLastingLists)
    members.try_emplace(std::string(name), stored[name]);
  for (const std::string_view name : kMappingLists) {
    if (NamesInSetting(given[name]).empty()) members.erase(std::string(name));
  }
  if (NamesInSetting(given[kNumbersMember.name]).empty())
    members.erase(std::string(kNumbersMember.name));
  JsonValue& styles =
      members.try_emplace(std::string(kStylesName), stored[kStylesName]).first->second;
  if (auto* const by_path = std::get_if<JsonValue::Object>(&styles.value_)) {
    std::vector<std::string> styled;
    for (const std::string_view role :
         {kNumbersMember.name, kLocationMember.name, std::string_view("weight")})
      std::ranges::move(NamesInSetting(given[role]), std::back_inserter(styled));
    std::erase_if(*by_path, [&styled](auto& one) { return FindName(styled, one.first).empty(); });
  }
  if (styles.object().empty()) members.erase(std::string(kStylesName));
  for (const std::string_view name : {kRederiveName, kNumberRepeatsName}) {
    if (!given[name].boolean()) members.erase(std::string(name));
  }
  return given;
}

std::string WithMember(std::string_view text, std::string_view name, std::string_view json) {
  std::string changed = "{";
  for (const MemberText& member : MembersOf(text)) {
    if (member.name != name) StrAppend(&changed, member.quoted_name, ':', member.value, ',');
  }
  if (!json.empty()) StrAppend(&changed, '"', name, "\":", json, ',');
  if (changed.size() > 1) changed.pop_back();
  return changed + '}';
}

std::string NamingLastingLists(std::string text, std::string_view stored) {
  for (const std::string_view name : kLastingLists) {
    if (!text.empty() && HasFilledMember(stored, name) && !HasFilledMember(text, name))
      text = WithMember(text, name, "[]");
  }
  return text;
}

bool HasLastingLists(std::string_view text) {
  return std::ranges::any_of(kLastingLists,
                             [text](std::string_view name) { return HasFilledMember(text, name); });
}

bool ProtectsPaths(std::string_view text) {
  return !LastingPathsBeyond(text, R"({"discard":"*"})").empty();
}

std::vector<std::string> LastingPathsBeyond(std::string_view text, std::string_view other) {
  std::vector<std::string> paths;
  for (const std::string_view name : kLastingLists) {
    for (const std::string& path : ListInSetting(text, name)) {
      if (std::ranges::count(ListInSetting(other, name), path) == 0)
        paths.push_back(StrCat(name, " '", path, '\''));
    }
  }
  return paths;
}

std::vector<std::string> KeyFieldsOf(std::string_view text) {
  std::vector<std::string> id = ListInSetting(text, "id");
  return id.empty() ? ListInSetting(text, "text") : id;
}

}  // namespace trifecta
