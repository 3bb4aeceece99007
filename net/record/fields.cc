#include "net/record/fields.h"

#include <algorithm>

#include "net/fields_setting.h"
#include "net/json.h"
#include "net/record/column_names.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"

namespace trifecta::net {

bool Fields::has_item_parts() const {
  const auto is_named = [this](const auto& one) {
    return !IsMemberOfWords(one) && !members[one].empty();
  };
  return !id.empty() || whole_record || !joined.empty() ||
         std::ranges::any_of(kItemMembers, is_named);
}

bool Fields::has_column_flags() const {
  return !empty() || clears_exact || std::ranges::count(only_named, true) > 0;
}

bool Fields::has_optional_flags() const {
  Fields rest{
      .weight = weight, .members = members, .only_named = only_named, .whole_record = whole_record};
  std::erase_if(rest.members[kTagsMember], [this](const auto& tag) { return IsExact(tag); });
  return rest.has_column_flags();
}

bool Fields::IsExact(std::string_view tag) const {
  return std::ranges::count(exact, NameOfTag(tag)) > 0;
}

std::vector<std::string> Fields::Names() const {
  std::vector<std::string> names = {word, weight == kNoWeightField ? "" : weight, id};
  names.insert(names.end(), joined.begin(), joined.end());
  for (const ItemMember& member : kItemMembers) {
    for (const std::string& field : members[member]) names.emplace_back(FieldPath(member, field));
  }
  std::erase_if(names, [](const auto& name) { return name.empty() || ParseDecimal<size_t>(name); });
  return names;
}

Fields Fields::WithUsualItemParts(std::span<const std::string> names) const {
  Fields all = *this;
  all.members[kValueMember].clear();  // a field that is kept in the value still has its usual role
  const std::vector<std::string> named = all.Names();
  all.members[kValueMember] = values();
  if (id.empty()) all.id = FindIdName(names);
  for (const ItemMember& member : kItemMembers) {
    const auto* const usual = std::ranges::find_if(member.usual_columns, [names](auto name) {
      return !name.empty() && !FindName(names, name).empty();
    });
    if (usual == member.usual_columns.end() || only_named[member] ||
        !FindName(named, *usual).empty())
      continue;
    all.members[member].insert(all.members[member].begin(),
                               StrCat(member == kTagsMember ? "=" : "", FindName(names, *usual)));
  }
  return all;
}

Fields FieldsOfSetting(std::string_view json, bool splits_all) {
  Result<JsonValue> setting = ParseJson(json);
  if (!setting.ok()) setting = JsonValue();
  const auto one = [&](std::string_view role) { return std::string((*setting)[role].string()); };
  const auto all = [&](std::string_view role) { return NamesInSetting((*setting)[role]); };
  Fields fields{.weight = one("weight"),
                .id = one("id"),
                .items = true,
                .list_separator = one("separator"),
                .joined = all("text"),
                .whole_record = one("value") == "*",
                .is_chosen = true,
                .exact = all("exact"),
                .split = all("split"),
                .splits_all = splits_all};
  if (!fields.joined.empty()) {
    fields.word = fields.joined.front();
    fields.joined.erase(fields.joined.begin());
  }
  for (const ItemMember& member : kItemMembers) {
    if (member != kValueMember || !fields.whole_record) fields.members[member] = all(member.name);
    fields.only_named[member] = setting->object().contains(member.name);
  }
  return fields;
}

std::string SettingOfFields(const Fields& fields) {
  JsonWriter json;
  const auto list = [&json](std::string_view role, const std::vector<std::string>& names) {
    json.Key(role).BeginArray();
    for (const std::string& name : names) json.String(name);
    json.EndArray();
  };
  json.BeginObject();
  if (!fields.id.empty()) json.Key("id").String(fields.id);
  std::vector<std::string> texts = fields.joined;
  texts.insert(texts.begin(), fields.word);
  fields.joined.empty() ? void(json.Key("text").String(fields.word)) : list("text", texts);
  if (!fields.weight.empty()) json.Key("weight").String(fields.weight);
  for (const ItemMember& member : kItemMembers) {
    if (member == kValueMember && fields.whole_record) {
      json.Key(member.name).String("*");
    } else if (!fields.members[member].empty() || fields.only_named[member]) {
      list(member.name, fields.members[member]);
    }
  }
  if (!fields.list_separator.empty()) json.Key("separator").String(fields.list_separator);
  if (!fields.exact.empty() || fields.clears_exact) list("exact", fields.exact);
  if (!fields.split.empty()) list("split", fields.split);
  return json.EndObject().Take();
}

}  // namespace trifecta::net
