#include "net/api/algolia_setting.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "net/api/algolia_name.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/record/fields_setting.h"

namespace trifecta::net {
namespace {

using Paths = std::vector<std::string>;

constexpr std::string_view kSearchedName = "searchableAttributes";

// "a" for "afterDistinct(searchable(a))".
std::string WithoutModifiers(std::string_view attribute) {
  for (const std::string_view modifier : {"afterDistinct(", "searchable(", "filterOnly(",
                                          "unordered(", "ordered(", "asc(", "desc("}) {
    if (attribute.starts_with(modifier) && attribute.ends_with(')'))
      attribute = attribute.substr(modifier.size(), attribute.size() - modifier.size() - 1);
  }
  return std::string(Trim(attribute));
}

Paths SearchedPathsOf(const JsonValue& list) {
  Paths paths;
  for (const std::string& peers : NamesInSetting(list)) {
    // The modifier may enclose all of them, or each.
    const bool encloses_all = peers.find(')') == peers.size() - 1;
    for (const auto& one : SplitAtCommas(encloses_all ? WithoutModifiers(peers) : peers))
      paths.push_back(WithoutModifiers(one));
  }
  return paths.empty() ? Paths{"*"} : paths;
}

Paths OrderKeysOf(const JsonValue& list) {
  Paths keys = NamesInSetting(list);
  keys.resize(std::min(keys.size(), kOrderKeysMax));
  for (std::string& key : keys) key = (key.starts_with("desc(") ? "-" : "") + WithoutModifiers(key);
  return keys;
}

Paths FacetPathsOf(const JsonValue& list) {
  Paths paths = NamesInSetting(list);
  std::ranges::transform(paths, paths.begin(), WithoutModifiers);
  std::erase(paths, "_tags");  // every index has these
  return paths;
}

struct FieldsPart {
  std::string_view setting, member;
  Paths (*paths_of)(const JsonValue& list);
  bool is_shared;  // the member may have further paths, which stay
};

constexpr FieldsPart kFieldsParts[] = {
    {kSearchedName, "search", SearchedPathsOf, false},
    {"customRanking", "order", OrderKeysOf, false},
    {"attributesForFaceting", "tags", FacetPathsOf, true},
    {"attributesForFaceting", "exact", FacetPathsOf, true},
    {"unretrievableAttributes", "hidden", NamesInSetting, true},
};

bool IsSortKey(std::string_view key) {
  return (key.starts_with("asc(") || key.starts_with("desc(")) && key.ends_with(')');
}

Status CheckSetting(std::string_view name, const JsonValue& value) {
  const Paths strings = NamesInSetting(value);
  if ((name == "replicas" || name == "slaves") && !strings.empty())
    return InvalidArgument("replicas are not supported; write to one index for each order");
  if (name == "ranking" && std::ranges::any_of(strings, IsSortKey))
    return InvalidArgument("sorting by an attribute is not supported; customRanking breaks ties");
  if (name == "attributeForDistinct" && !std::holds_alternative<std::string>(value.value_))
    return InvalidArgument("expected the name of an attribute");
  if (std::ranges::count(kFieldsParts, name, &FieldsPart::setting) == 0) return Status::Ok();
  if (!std::holds_alternative<JsonValue::Array>(value.value_) ||
      strings.size() != value.array().size())
    return InvalidArgument("expected a list of attributes");
  if (name == "customRanking" && !std::ranges::all_of(strings, IsSortKey))
    return InvalidArgument("expected a list of asc(ATTRIBUTE) and desc(ATTRIBUTE)");
  const auto has_sign = [](const std::string& one) { return one.find('=') != std::string::npos; };
  if (name == "attributesForFaceting" && std::ranges::any_of(strings, has_sign))
    return InvalidArgument("the name of a facet cannot contain '='");
  return Status::Ok();
}

}  // namespace

std::shared_ptr<const IndexSetting> IndexSetting::Of(std::string_view text) {
  thread_local std::string last_text;
  thread_local std::shared_ptr<const IndexSetting> last;
  if (last == nullptr || text != last_text) {
    const Result<JsonValue> json = ParseJson(last_text = text);
    last = std::make_shared<const IndexSetting>(
        json.ok() ? IndexSetting{std::string((*json)["name"].string()), (*json)["settings"],
                                 (*json)["own"].object()}
                  : IndexSetting());
  }
  return last;
}

JsonValue IndexSetting::Json() const {
  JsonValue::Object members{{"name", {name}}};
  if (!settings.is_null()) members.emplace("settings", settings);
  if (!own.empty()) members.emplace("own", JsonValue{own});
  return {std::move(members)};
}

Status IndexSetting::Merge(const JsonValue& changes) {
  if (!std::holds_alternative<JsonValue::Object>(changes.value_))
    return InvalidArgument("expected an object of settings");
  JsonValue::Object merged = settings.object();
  for (const auto& [given, value] : changes.object()) {
    merged.erase(given);
    const bool is_former_name = given == "attributesToIndex" &&
                                !changes.object().contains(kSearchedName) &&
                                (value.is_null() || CheckSetting(kSearchedName, value).ok());
    const std::string setting(is_former_name ? kSearchedName : given);
    merged.erase(setting);
    if (value.is_null()) continue;
    TRIFECTA_RETURN_IF_ERROR(CheckSetting(setting, value).WithContext(setting));
    merged.emplace(setting, value);
  }
  settings.value_ = std::move(merged);
  return Status::Ok();
}

void IndexSetting::NoteOwnFields(const JsonValue& fields) {
  for (const FieldsPart& part : kFieldsParts) {
    if (!part.is_shared || fields[part.member].is_null()) continue;
    const Paths given = part.paths_of(settings[part.setting]);
    JsonValue::Array both;
    for (const std::string& path : NamesInSetting(fields[part.member])) {
      if (std::ranges::count(given, path) > 0) both.push_back({path});
    }
    own.erase(std::string(part.member));
    if (!both.empty()) own.emplace(part.member, JsonValue{std::move(both)});
  }
}

std::vector<std::string> IndexSetting::Ignored() const {
  std::vector<std::string> names;
  for (const auto& [setting, value] : settings.object()) {
    if (setting != "attributeForDistinct" && setting != kPaginationLimitName &&
        std::ranges::count(kSearchDefaults, setting) == 0 &&
        std::ranges::count(kFieldsParts, setting, &FieldsPart::setting) == 0)
      names.push_back(setting);
  }
  return names;
}

std::vector<std::string> IndexSetting::FilterOnly() const {
  Paths paths;
  for (const JsonValue& one : settings["attributesForFaceting"].array()) {
    if (one.string().find("filterOnly(") != std::string_view::npos)
      paths.push_back(WithoutModifiers(one.string()));
  }
  return paths;
}

Status CheckIndexSetting(std::string_view json) {
  const Result<JsonValue> given = ParseJson(json);
  if (!given.ok()) return given.status();
  const JsonValue& settings = (*given)["settings"];
  if (!CollectionOfIndex((*given)["name"].string()).ok() ||
      given->object().size() !=
          (settings.is_null() ? 1U : 2U) + ((*given)["own"].object().empty() ? 0U : 1U))
    return InvalidArgument(R"(expected the "name" of an index, and optional "settings")");
  return settings.is_null() ? Status::Ok() : IndexSetting().Merge(settings);
}

JsonValue WithIndexSettings(JsonValue fields, const IndexSetting& before, IndexSetting* after) {
  const JsonValue shared{before.own};
  JsonValue::Object owners;
  for (const FieldsPart& part : kFieldsParts) {
    const Paths former = part.paths_of(before.settings[part.setting]);
    const Paths next = part.paths_of(after->settings[part.setting]);
    JsonValue::Array paths;
    const auto add = [&paths](const std::string& path) {
      if (std::ranges::count(paths, path, &JsonValue::string) == 0) paths.push_back({path});
    };
    for (const std::string& path : NamesInSetting(fields[part.member])) {
      if (part.is_shared && (std::ranges::count(former, path) == 0 ||
                             std::ranges::count(NamesInSetting(shared[part.member]), path) > 0))
        add(path);
    }
    owners.emplace(part.member, JsonValue{paths});
    if (former == next) continue;
    std::ranges::for_each(next, add);
    std::get<JsonValue::Object>(fields.value_)[std::string(part.member)] =
        next == Paths{"*"} && !part.is_shared ? paths.front() : JsonValue{paths};
  }
  after->NoteOwnFields({std::move(owners)});
  return fields;
}

}  // namespace trifecta::net
