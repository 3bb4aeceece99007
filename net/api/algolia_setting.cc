#include "net/api/algolia_setting.h"

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>
#include <variant>

#include "net/api/algolia_name.h"
#include "net/api/collection_settings.h"
#include "storage/base/ascii.h"
#include "storage/base/item_members.h"
#include "storage/base/text.h"
#include "storage/record/field_path.h"
#include "storage/record/fields_setting.h"

namespace trifecta::net {
namespace {

using Paths = std::vector<std::string>;

constexpr std::string_view kSearchedName = "searchableAttributes",
                           kNumericName = "numericAttributesForFiltering",
                           kFormerNumericName = "numericAttributesToIndex",
                           kDistinctName = "attributeForDistinct";

// "a" for "afterDistinct(searchable(a))".
std::string WithoutModifiers(std::string_view attribute) {
  for (const std::string_view modifier :
       {"afterDistinct(", "searchable(", "filterOnly(", "equalOnly(", "virtual(", "unordered(",
        "ordered(", "asc(", "desc("}) {
    if (attribute.starts_with(modifier) && attribute.ends_with(')'))
      attribute = attribute.substr(modifier.size(), attribute.size() - modifier.size() - 1);
  }
  return std::string(Trim(attribute));
}

Paths SearchedPathsOf(const IndexSetting& index) {
  Paths paths;
  for (const std::string& peers : NamesInSetting(index.settings[kSearchedName])) {
    // The modifier may enclose all of them, or each.
    const bool encloses_all = peers.find(')') == peers.size() - 1;
    for (const auto& one : SplitAtCommas(encloses_all ? WithoutModifiers(peers) : peers))
      paths.push_back(WithoutModifiers(one));
  }
  return paths.empty() ? Paths{"*"} : paths;
}

bool IsSortKey(std::string_view key) {
  return (key.starts_with("asc(") || key.starts_with("desc(")) && key.ends_with(')');
}

// "-a" for "desc(a)", and nothing for "typo".
Paths SortKeysAmong(std::span<const std::string> criteria) {
  Paths keys;
  for (const std::string& key : criteria) {
    if (IsSortKey(key))
      keys.push_back((key.starts_with("desc(") ? "-" : "") + WithoutModifiers(key));
  }
  return keys;
}

struct RankingKeys {
  Paths sort;  // those that precede the criteria of the text
  Paths ties;  // the later ones, and those of customRanking
};

RankingKeys RankingKeysOf(const IndexSetting& index) {
  constexpr std::string_view kTextCriteria[] = {"attribute", "proximity", "exact"};
  Paths ranking = NamesInSetting(index.settings["ranking"]);
  const auto first = std::ranges::find_first_of(ranking, kTextCriteria) - ranking.begin();
  std::ranges::move(NamesInSetting(index.settings["customRanking"]), std::back_inserter(ranking));
  return {SortKeysAmong(std::span(ranking).first(first)),
          SortKeysAmong(std::span(ranking).subspan(first))};
}

Paths OrderKeysOf(const IndexSetting& index) {
  Paths keys = RankingKeysOf(index).ties;
  keys.resize(std::min(keys.size(), kOrderKeysMax));
  return keys;
}

Paths AttributesIn(const JsonValue& list) {
  Paths paths = NamesInSetting(list);
  std::ranges::transform(paths, paths.begin(), WithoutModifiers);
  return paths;
}

Paths FacetPathsOf(const IndexSetting& index) {
  Paths paths = AttributesIn(index.settings["attributesForFaceting"]);
  std::erase(paths, "_tags");  // every index has these
  return paths;
}

Paths HiddenPathsOf(const IndexSetting& index) {
  return NamesInSetting(index.settings["unretrievableAttributes"]);
}

Paths ListedNumbersOf(const IndexSetting& index) {
  const JsonValue& listed = index.settings[kNumericName];
  return AttributesIn(listed.is_null() ? index.settings[kFormerNumericName] : listed);
}

// An item has room for few, so the facets come last: most of them are texts.
Paths NumberPathsOf(const IndexSetting& index) {
  auto [paths, ties] = RankingKeysOf(index);
  std::ranges::move(ties, std::back_inserter(paths));
  for (std::string& path : paths) path.erase(0, path.starts_with('-') ? 1 : 0);
  paths.insert(paths.begin(), index.sorted.begin(), index.sorted.end());
  std::ranges::move(ListedNumbersOf(index), std::back_inserter(paths));
  std::ranges::move(FacetPathsOf(index), std::back_inserter(paths));
  std::erase_if(paths, [](const std::string& path) {
    return path == kEveryPath || !ValidateNumberName(path).ok();
  });
  return paths;
}

struct FieldsPart {
  std::string_view member;
  Paths (*paths_of)(const IndexSetting& index);
  bool is_shared;  // the member may have further paths, which stay
};

constexpr FieldsPart kFieldsParts[] = {
    {"search", SearchedPathsOf, false}, {"order", OrderKeysOf, false},
    {"tags", FacetPathsOf, true},       {"exact", FacetPathsOf, true},
    {"hidden", HiddenPathsOf, true},    {kNumbersMember.name, NumberPathsOf, true},
};

constexpr std::string_view kListSettings[] = {kSearchedName, "customRanking",
                                              "attributesForFaceting", "unretrievableAttributes"};

Status CheckSetting(std::string_view name, const JsonValue& value) {
  const Paths strings = NamesInSetting(value);
  if (name == "slaves" && !strings.empty()) return InvalidArgument("its name is replicas now");
  for (const std::string& replica : name == "replicas" ? AttributesIn(value) : Paths())
    TRIFECTA_RETURN_IF_ERROR(CollectionOfIndex(replica).status());
  if (name == kDistinctName && !std::holds_alternative<std::string>(value.value_))
    return InvalidArgument("expected the name of an attribute");
  const bool sorts = (name == "replicas" && !strings.empty()) ||
                     (name == "ranking" && std::ranges::any_of(strings, IsSortKey));
  if (!sorts && std::ranges::count(kListSettings, name) == 0) return Status::Ok();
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

IndexSetting IndexSetting::Of(std::string_view text) {
  const Result<JsonValue> json = ParseJson(text);
  if (!json.ok()) return {};
  return {std::string((*json)["name"].string()), (*json)["settings"], (*json)["own"].object(),
          std::string((*json)["primary"].string()), NamesInSetting((*json)["sorted"])};
}

JsonValue IndexSetting::Json() const {
  JsonValue::Object members{{"name", {name}}};
  if (!settings.is_null()) members.emplace("settings", settings);
  if (!own.empty()) members.emplace("own", JsonValue{own});
  if (!primary.empty()) members.emplace("primary", JsonValue{primary});
  JsonValue::Array paths;
  for (const std::string& path : sorted) paths.push_back({path});
  if (!paths.empty()) members.emplace("sorted", JsonValue{std::move(paths)});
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
    const Paths given = part.paths_of(*this);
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
    const bool is_within_reach = setting == kPaginationLimitName && value.number() <= kKeyReachMax;
    if (setting != kDistinctName && !is_within_reach && setting != kFormerNumericName &&
        std::ranges::count(kSearchDefaults, setting) == 0 &&
        std::ranges::count(kListSettings, setting) == 0 && setting != kNumericName &&
        setting != "replicas" &&
        (setting != "ranking" || SortKeysAmong(NamesInSetting(value)).empty()))
      names.push_back(setting);
  }
  const auto counts_groups = [](const std::string& one) {
    return one.find("afterDistinct(") != std::string::npos;
  };
  if (std::ranges::any_of(NamesInSetting(settings["attributesForFaceting"]), counts_groups))
    names.emplace_back("afterDistinct");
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

std::vector<std::string> IndexSetting::Sort() const {
  if (primary.empty() && settings["ranking"].is_null()) return {};
  auto [keys, ties] = RankingKeysOf(*this);
  return keys.empty() && !primary.empty() ? ties : keys;
}

std::vector<std::string> IndexSetting::Criteria() const {
  auto [keys, ties] = RankingKeysOf(*this);
  std::ranges::move(ties, std::back_inserter(keys));
  return keys;
}

Result<std::vector<std::string>> IndexSetting::SortedPaths(
    const std::function<Result<IndexSetting>(const std::string& collection)>& read) const {
  Paths paths;
  for (const std::string& replica : Replicas()) {
    const Result<std::string> collection = CollectionOfIndex(replica);
    const Result<IndexSetting> setting = collection.ok() ? read(*collection) : collection.status();
    if (!setting.ok()) return setting.status();
    for (std::string& path : setting->Criteria()) {
      path.erase(0, path.starts_with('-') ? 1 : 0);
      if (std::ranges::count(paths, path) == 0) paths.push_back(std::move(path));
    }
  }
  return paths;
}

std::vector<std::string> IndexSetting::Replicas() const {
  return AttributesIn(settings["replicas"]);
}

bool IndexSetting::ListsReplica(std::string_view collection) const {
  return std::ranges::any_of(Replicas(), [collection](const std::string& replica) {
    const Result<std::string> listed = CollectionOfIndex(replica);
    return listed.ok() && *listed == collection;
  });
}

bool IndexSetting::HasSorts() const {
  return !primary.empty() || !sorted.empty() || !Replicas().empty() ||
         !SortKeysAmong(NamesInSetting(settings["ranking"])).empty();
}

Status CheckIndexSetting(std::string_view json) {
  const Result<JsonValue> given = ParseJson(json);
  if (!given.ok()) return given.status();
  const JsonValue& settings = (*given)["settings"];
  const IndexSetting index = IndexSetting::Of(json);
  // Stored settings and backups may have "lower_case", which has no effect.
  if (!CollectionOfIndex(index.name).ok() ||
      given->object().size() - given->object().count("lower_case") !=
          index.Json().object().size() ||
      (!index.primary.empty() && !CollectionOfIndex(index.primary).ok()))
    return InvalidArgument(R"(expected the "name" of an index, and optional "settings")");
  return settings.is_null() ? Status::Ok() : IndexSetting().Merge(settings);
}

JsonValue WithIndexSettings(JsonValue fields, const IndexSetting& before, IndexSetting* after,
                            bool gives_numbers) {
  const JsonValue shared{before.own};
  JsonValue::Object owners;
  for (const FieldsPart& part : kFieldsParts) {
    const bool is_numbers = part.member == kNumbersMember.name;
    const Paths former = part.paths_of(before);
    const Paths next = is_numbers && !gives_numbers ? Paths() : part.paths_of(*after);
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
    // An index of an earlier release lacks the numbers that its settings give.
    if (former == next && (!is_numbers || next.empty())) continue;
    std::ranges::for_each(next, add);
    std::get<JsonValue::Object>(fields.value_)[std::string(part.member)] =
        next == Paths{"*"} && !part.is_shared ? paths.front() : JsonValue{paths};
  }
  after->NoteOwnFields({std::move(owners)});
  return fields;
}

JsonValue WithInternalNumbers(JsonValue fields, const IndexSetting& before,
                              const IndexSetting* after) {
  auto& members = std::get<JsonValue::Object>(fields.value_);
  if (!before.settings[kDistinctName].string().empty()) members.erase(std::string(kGroupName));
  if (after != nullptr && !after->settings[kDistinctName].string().empty())
    members.insert_or_assign(std::string(kGroupName), after->settings[kDistinctName]);
  if (!fields["text"].is_null() || fields[kValueMember.name].string() != kEveryPath) return fields;
  JsonValue::Array numbers;
  for (const std::string& path : NamesInSetting(fields[kNumbersMember.name])) {
    if (path != kEveryPath) numbers.push_back({path});
  }
  if (after != nullptr && ListedNumbersOf(*after).empty())
    numbers.push_back({std::string(kEveryPath)});
  members.erase(std::string(kNumbersMember.name));
  if (!numbers.empty()) members.emplace(kNumbersMember.name, JsonValue{std::move(numbers)});
  return fields;
}

std::string RenewedFields(std::string_view fields, const IndexSetting& before,
                          IndexSetting* after) {
  const Result<JsonValue> stored = ParseJson(fields);
  if (!stored.ok() || before.name.empty()) return "";
  const Result<std::string> text = kFieldsSetting.Parse(ReplacedFields(
      {}, WithInternalNumbers(WithIndexSettings(*stored, before, after), before, after)));
  return text.ok() && *text != fields ? *text : "";
}

}  // namespace trifecta::net
