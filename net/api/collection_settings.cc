#include "net/api/collection_settings.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "net/api/half_life.h"
#include "storage/base/item_members.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/json/json_source.h"
#include "storage/record/fields_history.h"
#include "storage/record/number_style.h"

namespace trifecta::net {
namespace {

Status InvalidSetting(const Setting& setting, std::string_view fault) {
  return {StatusCode::kInvalidCollection,
          StrCat("invalid collection settings: ", setting.name, fault)};
}

// Writes members in the order of their names. Returns how deeply `value` is nested.
int WriteSorted(const JsonValue& value, JsonWriter& json) {
  int depth = 0;
  if (std::holds_alternative<JsonValue::Object>(value.value_)) {
    json.BeginObject();
    for (const auto& [name, member] : value.object())
      depth = std::max(depth, 1 + WriteSorted(member, json.Key(name)));
    json.EndObject();
  } else if (std::holds_alternative<JsonValue::Array>(value.value_)) {
    json.BeginArray();
    for (const JsonValue& one : value.array()) depth = std::max(depth, 1 + WriteSorted(one, json));
    json.EndArray();
  } else if (std::holds_alternative<std::string>(value.value_)) {
    json.String(value.string());
  } else if (std::holds_alternative<bool>(value.value_)) {
    json.Bool(value.boolean());
  } else if (const auto* const real = std::get_if<double>(&value.value_)) {
    char room[32];
    const std::string_view digits(room, std::to_chars(room, std::end(room), *real).ptr);
    json.Raw(StrCat(digits, digits.find_first_of(".e") == std::string_view::npos ? ".0" : ""));
  } else if (const auto* const integer = std::get_if<int64_t>(&value.value_)) {
    json.Number(*integer);
  } else {
    value.is_null() ? json.Null() : json.Number(value.number());
  }
  return depth;
}

std::optional<double> NumberIn(const JsonValue& json) {
  if (const auto* const whole = std::get_if<int64_t>(&json.value_))
    return static_cast<double>(*whole);
  const auto* const real = std::get_if<double>(&json.value_);
  return real == nullptr ? std::nullopt : std::optional(*real);
}

std::optional<double> NumberOfText(std::string_view text) {
  const Result<JsonValue> json = ParseJson(text);
  return json.ok() ? NumberIn(*json) : std::nullopt;
}

// Nothing if `json` is not of that type.
std::optional<std::string> SettingText(Setting::Type type, const JsonValue& json) {
  if (type == Setting::kString && std::holds_alternative<std::string>(json.value_)) {
    return std::string(json.string());
  }
  if (type == Setting::kBoolean && std::holds_alternative<bool>(json.value_)) {
    return json.boolean() ? "true" : "false";
  }
  if (const auto* const number = std::get_if<int64_t>(&json.value_);
      type == Setting::kInteger && number != nullptr && *number >= 0)
    return StrCat(*number);
  if (const std::optional<double> number = NumberIn(json); number && type == Setting::kNumber) {
    char room[32];
    return std::string(room, std::to_chars(room, std::end(room), *number == 0 ? 0 : *number).ptr);
  }
  if (type == Setting::kDuration) {
    if (const auto seconds = ParseHalfLife(json.string())) return HalfLifeText(*seconds);
  }
  if (type == Setting::kObject && std::holds_alternative<JsonValue::Object>(json.value_)) {
    if (JsonWriter text; WriteSorted(json, text) <= kSettingDepthMax) return text.Take();
  }
  return std::nullopt;
}

Status CheckOrderStandsAlone(const SettingValues& given, const SettingValues& stored) {
  const auto text_of = [&](const Setting& setting) {
    return setting.In(given.contains(setting.name) ? given : stored);
  };
  const bool has_clicks = text_of(SettingNamed("clicks")) == "true";
  if (!HasOrder(text_of(kFieldsSetting)) || (!has_clicks && text_of(kHalfLifeSetting).empty()))
    return Status::Ok();
  return InvalidSetting(
      kFieldsSetting,
      StrCat(R"(: "order" (Algolia's customRanking) overwrites the weights, which )",
             has_clicks ? "clicks raise; set clicks to false"
                        : "the half_life fades; use a collection without one",
             R"(, or use "weight" in place of "order")"));
}

}  // namespace

Status CheckKeyReach(std::string_view text) {
  const size_t reach = ParseDecimal<size_t>(text).value_or(0);
  if (reach >= 1 && reach <= kKeyReachMax) return Status::Ok();
  return InvalidArgument(StrCat("expected 1 to ", kKeyReachMax));
}

Status CheckMinWeight(std::string_view text) {
  return ParseDecimal<uint32_t>(text) ? Status::Ok()
                                      : InvalidArgument(StrCat("expected 0 to ", UINT32_MAX));
}

Status CheckMaxLoss(std::string_view text) {
  const double share = NumberOfText(text).value_or(-1);
  return share >= 0 && share <= 1 ? Status::Ok() : InvalidArgument("expected a share from 0 to 1");
}

bool LimitsLoss(std::string_view max_loss) { return NumberOfText(max_loss).value_or(0) < 1; }

Status CheckLoss(const Loss& loss) {
  constexpr uint64_t kFewEntries = 10;
  if (loss.lost == 0) return Status::Ok();
  const std::optional<double> share = NumberOfText(loss.max_loss);
  // The quotient rounds as the setting did, so a loss of exactly that share passes.
  if (share ? static_cast<double>(loss.lost) / static_cast<double>(loss.before) <= *share
            : loss.lost < loss.before && loss.lost <= std::max(kFewEntries, loss.before / 4))
    return Status::Ok();
  const bool is_all = loss.lost == loss.before;
  return {
      StatusCode::kTooMuchLoss,
      StrCat(loss.name.empty() ? "the default collection" : StrCat("collection '", loss.name, "'"),
             " would lose ", is_all ? "all" : StrCat(loss.lost), " of its ", loss.before, " ",
             loss.what,
             share    ? StrCat(", which is more than its max_loss of ", loss.max_loss, " allows")
             : is_all ? ""
                      : ", which is more than a quarter")};
}

std::string_view Setting::Choice(size_t index) const {
  std::string_view rest = choices;
  for (; index > 0 && !rest.empty(); --index) {
    rest.remove_prefix(std::min(rest.find('|'), rest.size() - 1) + 1);
  }
  return rest.substr(0, rest.find('|'));
}

std::vector<std::string> Setting::Choices() const {
  std::vector<std::string> all;
  while (!Choice(all.size()).empty()) all.emplace_back(Choice(all.size()));
  return all;
}

std::string_view Setting::In(const SettingValues& values) const {
  const auto found = values.find(name);
  return found == values.end() ? default_text() : found->second;
}

Result<std::string> Setting::Parse(const JsonValue& json) const {
  if (json.is_null()) return std::string(default_text());
  std::optional<std::string> text = SettingText(type, json);
  if (!text || text->size() > kSettingBytesMax || !IsWellFormed(*text)) {
    return InvalidSetting(*this, " must be " + Expected());
  }
  const Status valid = check == nullptr || text->empty() ? Status::Ok() : check(*text);
  if (valid.ok()) return std::move(*text);
  // That asks for something which no collection does.
  const bool* const rederives = std::get_if<bool>(&json["rederive"].value_);
  if (rederives != nullptr && !*rederives) return valid;
  return InvalidSetting(*this, StrCat(": ", valid.message()));
}

bool Setting::IsWellFormed(std::string_view text) const {
  if (!choices.empty()) return std::ranges::count(Choices(), text) > 0;
  if (type == kNumber) return text.empty() || NumberOfText(text).has_value();
  if (type == kInteger)
    return text.empty() || text == StrCat(ParseDecimal<uint32_t>(text).value_or(1));
  return type == kObject && !text.empty() ? CheckJson(text).ok() : IsValidUtf8(text);
}

std::string Setting::Json(std::string_view text) const {
  if (text.empty()) return "null";
  return type == kString || type == kDuration ? JsonWriter().String(text).Take()
                                              : std::string(text);
}

std::string Setting::Expected() const {
  if (type == kBoolean) return "true or false";
  if (type == kInteger) return StrCat("a whole number such as ", example);
  if (type == kNumber) return StrCat("a number such as ", example);
  if (type == kDuration) return R"(a duration from 1s to 3650d, such as "12h" or "7d")";
  if (!choices.empty()) return StrCat('"', StrJoin(Choices(), R"(" or ")"), '"');
  if (type == kString && check != nullptr) return StrCat("a string such as ", Json(example));
  return StrCat(type == kObject ? StrCat("an object of up to ", kSettingDepthMax, " levels and ")
                                : "a string of up to ",
                kSettingBytesMax, " bytes, such as ", Json(example));
}

std::string Setting::Schema() const {
  if (type == kBoolean) return R"({"type":"boolean"})";
  if (type == kInteger) return R"({"type":"integer"})";
  if (type == kNumber) return R"({"type":"number"})";
  if (type == kObject) return R"({"type":"object","additionalProperties":true})";
  std::string schema = R"({"type":"string")";
  if (!choices.empty()) AppendJsonStrings(&schema.append(R"(,"enum":)"), Choices());
  return schema + '}';
}

uint32_t HalfLifeSeconds(const SettingValues& values) {
  return ParseHalfLife(kHalfLifeSetting.In(values)).value_or(0);
}

Result<SettingValues> ParseSettings(const JsonValue& object, bool is_new) {
  SettingValues values;
  for (const Setting& setting : kSettings) {
    if (!object.object().contains(setting.name)) continue;
    if (!is_new && !setting.can_change()) {
      return InvalidSetting(setting, " cannot be changed; create another collection");
    }
    const bool is_implied = !setting.for_new.empty() || &setting == &kTagStringsSetting;
    if (is_implied && object[setting.name].is_null()) {
      // WithImpliedSettings replaces an empty text.
      if (!is_new) values.emplace(setting.name, setting.for_new);
      continue;
    }
    Result<std::string> text = setting.Parse(object[setting.name]);
    if (!text.ok()) return text.status();
    if (is_new && setting.applies_to == Setting::kItems && !HasItems(values) &&
        *text != setting.default_text()) {
      return InvalidSetting(setting, R"( requires "type":"items")");
    }
    values.emplace(setting.name, std::move(*text));
  }
  return values;
}

Result<SettingValues> WithImpliedSettings(SettingValues given, const SettingValues& stored) {
  TRIFECTA_RETURN_IF_ERROR(CheckOrderStandsAlone(given, stored));
  const auto fields_in = [](const SettingValues& values) {
    Result<JsonValue> json = ParseJson(kFieldsSetting.In(values));
    return json.ok() ? std::move(*json) : JsonValue();
  };
  const JsonValue before = fields_in(stored);
  JsonValue after = before;
  if (const auto text = given.find(kFieldsSetting.name); text != given.end()) {
    after = fields_in(given);
    if (!after.object().empty()) after = ReplacedFields(before, std::move(after));
    if (after.is_null() && ProtectsPaths(kFieldsSetting.In(stored))) {
      return Status(StatusCode::kConflict,
                    R"(fields: null would also clear "hidden", "discard" and "exact"; first set )"
                    "each of those to []");
    }
    Result<std::string> replaced = kFieldsSetting.Parse(after);
    if (replaced.ok() && !replaced->empty() && kStaleItemsSetting.In(stored) != "derive" &&
        (*replaced != kFieldsSetting.In(stored) || Rederives(*replaced)) &&
        given.emplace(kStaleItemsSetting.name, "check").second) {
      std::get<JsonValue::Object>(after.value_)["rederive"].value_ = true;
      replaced = kFieldsSetting.Parse(after);
    }
    if (!replaced.ok()) return replaced.status();
    text->second = std::move(*replaced);
    if (Rederives(text->second)) given.emplace(kRecordsSetting.name, "true");
  }
  const bool has_tags = !NamesInSetting(after["tags"]).empty();
  if (has_tags == NamesInSetting(before["tags"]).empty())
    given.emplace(kTagStringsSetting.name, "");
  if (const auto how = given.find(kTagStringsSetting.name);
      how != given.end() && how->second.empty())
    how->second = has_tags ? "whole" : "split";
  return given;
}

SettingValues SettingsOfJson(const JsonValue& object) {
  SettingValues values;
  for (const Setting& setting : kSettings) {
    if (const auto text = SettingText(setting.type, object[setting.name]))
      values.emplace(setting.name, *text);
  }
  return values;
}

JsonWriter& WriteSettings(const SettingValues& values, JsonWriter& json) {
  for (const Setting& setting : kSettings) {
    if (values.contains(setting.name)) json.Key(setting.name).Raw(setting.Json(setting.In(values)));
  }
  return json;
}

Vocabulary VocabularyOf(const SettingValues& values) {
  Vocabulary needed;
  for (size_t row = 0; row < std::size(kSettings); ++row) {
    if (values.contains(kSettings[row].name)) needed.settings = row + 1;
  }
  for (const ItemMember& member : kItemMembers) {
    if (!JsonMember(kFieldsSetting.In(values), member.name).empty())
      needed.item_members = member.number;
  }
  for (const MemberText& style : MembersOf(JsonMember(kFieldsSetting.In(values), kStylesName))) {
    if (!JsonMember(style.value, "scale").empty() || !JsonMember(style.value, "first").empty())
      return kNewInThisRelease;
  }
  return needed;
}

SettingValues ShownSettings(const SettingValues& values) {
  SettingValues shown;
  for (const Setting& setting : kSettings) {
    if (&setting == &kTypeSetting || setting.In(values) != setting.default_text())
      shown.emplace(setting.name, setting.In(values));
  }
  return shown;
}

SettingValues EffectiveSettings(SettingValues values) {
  for (const Setting& setting : kSettings) {
    if (!setting.choices.empty() && (setting.applies_to == Setting::kAll || HasItems(values)))
      values.emplace(setting.name, setting.default_text());
  }
  return values;
}

}  // namespace trifecta::net
