#include "storage/record/fields.h"

#include <algorithm>
#include <utility>

#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/json/json.h"
#include "storage/record/column_names.h"
#include "storage/record/fields_setting.h"

namespace trifecta {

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

bool Fields::Replaces(const ItemMember& member) const {
  const auto replaces = [&](const auto& field) { return member != kTagsMember || !IsExact(field); };
  return only_named[member] || (member == kValueMember && whole_record) ||
         std::ranges::any_of(members[member], replaces);
}

bool IsLeafTag(std::string_view tag, std::string_view name) {
  return NameOfTag(tag).size() > name.size() && tag.starts_with(name) && tag[name.size()] == '.';
}

bool Fields::IsExact(std::string_view tag) const {
  if (std::ranges::count(exact, NameOfTag(tag)) > 0) return true;
  return std::ranges::any_of(exact, [tag](const auto& name) { return IsLeafTag(tag, name); }) &&
         std::ranges::count(tags(), NameOfTag(tag), NameOfTag) == 0;
}

bool Fields::OnlySearches(std::string_view path) const {
  if (!AnyCovers(search, path) || ValueShows(path)) return false;
  // A role reads only some of an object, so it must name the very path.
  const auto names_it = [path](const ItemMember* member, const std::vector<std::string>& fields) {
    return std::ranges::any_of(
        fields, [&](const auto& field) { return IsSameName(FieldPath(*member, field), path); });
  };
  for (const ItemMember* member : {&kAliasesMember, &kTagsMember, &kDetailsMember}) {
    if (names_it(member, members[*member])) return false;
  }
  return !IsSameName(id, path) && !IsSameName(word, path);
}

void Fields::AdoptPolicyOf(const Fields& stored) {
  for (const auto list : {&Fields::search, &Fields::hidden, &Fields::discard}) {
    std::vector<std::string> all = stored.*list;
    for (const std::string& path : this->*list) {
      if (FindName(all, path).empty()) all.push_back(path);
    }
    this->*list = FindName(all, kEveryPath).empty() ? all : std::vector{std::string(kEveryPath)};
  }
  if (!has_weight() && !stored.order.empty()) {
    order = stored.order;
    weight = kNoWeightField;
  }
  decimal = stored.decimal;
  rederives = stored.rederives;
  all_numbers = stored.all_numbers;
  group = stored.group;
}

std::vector<std::string> Fields::Columns() const {
  std::vector<std::string> names = {word, weight == kNoWeightField ? "" : weight, id};
  names.insert(names.end(), joined.begin(), joined.end());
  names.insert(names.end(), id_parts.begin(), id_parts.end());
  for (const ItemMember& member : kItemMembers) {
    for (const std::string& field : members[member]) {
      if (member != kNumbersMember || field != kEveryPath)
        names.emplace_back(FieldPath(member, field));
    }
  }
  std::erase(names, "");
  return names;
}

std::vector<std::string> Fields::Names() const {
  std::vector<std::string> names = Columns();
  std::erase_if(names, [](const auto& name) { return ParseDecimal<size_t>(name).has_value(); });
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

Fields FieldsOfSetting(std::string_view json) {
  Result<JsonValue> setting = ParseJson(json);
  if (!setting.ok()) setting = JsonValue();
  const auto one = [&](std::string_view role) { return std::string((*setting)[role].string()); };
  const auto all = [&](std::string_view role) { return NamesInSetting((*setting)[role]); };
  Fields fields{.weight = one("weight"),
                .list_separator = one("separator"),
                .joined = all("text"),
                .whole_record = one("value") == "*",
                .exact = all("exact"),
                .clears_exact = setting->object().contains("exact") && all("exact").empty(),
                .split = all("split"),
                .id_parts = all("id"),
                .search = all("search"),
                .hidden = all("hidden"),
                .discard = all("discard"),
                .order = all("order"),
                .decimal = one("decimal") == "," ? ',' : '.',
                .rederives = (*setting)["rederive"].boolean(),
                .numbers_repeats = (*setting)[kNumberRepeatsName].boolean(),
                .group = one(kGroupName)};
  if (Result<NumberStyles> styles = NumberStyles::Of((*setting)[kStylesName]); styles.ok())
    fields.styles = std::move(*styles);
  for (auto [first, rest] :
       {std::pair(&fields.word, &fields.joined), {&fields.id, &fields.id_parts}}) {
    if (rest->empty()) continue;
    *first = rest->front();
    rest->erase(rest->begin());
  }
  for (const ItemMember& member : kItemMembers) {
    if (member != kValueMember || !fields.whole_record) fields.members[member] = all(member.name);
    fields.only_named[member] = setting->object().contains(member.name);
  }
  fields.all_numbers =
      fields.whole_record && std::erase(fields.members[kNumbersMember], kEveryPath) > 0;
  return fields;
}

std::string SettingOfFields(const Fields& fields) {
  JsonWriter json;
  const auto parts = [&](std::string_view role, const std::string& first,
                         std::vector<std::string> rest) {
    if (first.empty()) return;
    rest.insert(rest.begin(), first);
    rest.size() == 1 ? json.Key(role).String(first) : json.Key(role).Strings(rest);
  };
  json.BeginObject();
  parts("id", fields.id, fields.id_parts);
  parts("text", fields.word, fields.joined);
  if (!fields.weight.empty()) json.Key("weight").String(fields.weight);
  for (const ItemMember& member : kItemMembers) {
    if (member == kValueMember && fields.whole_record) {
      json.Key(member.name).String("*");
    } else if (member == kNumbersMember && fields.all_numbers && fields.whole_record) {
      std::vector<std::string> names = fields.members[member];
      names.emplace_back(kEveryPath);
      json.Key(member.name).Strings(names);
    } else if (!fields.members[member].empty() ||
               (fields.only_named[member] && member != kNumbersMember)) {
      json.Key(member.name).Strings(fields.members[member]);
    }
  }
  if (!fields.list_separator.empty()) json.Key("separator").String(fields.list_separator);
  if (!fields.exact.empty() || fields.clears_exact) json.Key("exact").Strings(fields.exact);
  for (const auto& [role, paths] : {std::pair("split", &fields.split),
                                    {"search", &fields.search},
                                    {"hidden", &fields.hidden},
                                    {"discard", &fields.discard},
                                    {"order", &fields.order}}) {
    if (paths->size() == 1 && paths->front() == kEveryPath) {
      json.Key(role).String(kEveryPath);
    } else if (!paths->empty()) {
      json.Key(role).Strings(*paths);
    }
  }
  if (fields.decimal != '.') json.Key("decimal").String({&fields.decimal, 1});
  if (!fields.styles.empty()) json.Key(kStylesName).Raw(fields.styles.Json());
  if (!fields.group.empty()) json.Key(kGroupName).String(fields.group);
  if (fields.numbers_repeats) json.Key(kNumberRepeatsName).Bool(true);
  if (fields.rederives) json.Key("rederive").Bool(true);
  return json.EndObject().Take();
}

}  // namespace trifecta
