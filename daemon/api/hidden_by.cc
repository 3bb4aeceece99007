#include "daemon/api/hidden_by.h"

#include <algorithm>

#include "storage/base/text.h"
#include "storage/json/json_source.h"
#include "storage/record/fields_history.h"
#include "storage/record/fields_setting.h"

namespace trifecta::daemon {

std::string HiddenByOf(const CatalogRecord& record) {
  const std::string_view fields = record.Get(net::kFieldsSetting);
  if (JsonParts(JsonMember(fields, "hidden")).empty()) return "";
  JsonWriter json;
  json.BeginObject().Key(net::kFieldsSetting.name).Raw(WithMember(fields, "rederive", ""));
  if (const std::string_view withheld = record.Get(net::kWithheldSetting); !withheld.empty())
    json.Key(net::kWithheldSetting.name).Raw(withheld);
  return json.EndObject().Take();
}

Result<net::SettingValues> SettingsOfHiddenBy(std::string_view hidden_by) {
  const auto invalid = [](std::string_view cause) {
    return Status(StatusCode::kInvalidItem,
                  StrCat("\"hidden_by\": ", cause, "; send it as an export has it"));
  };
  const Result<JsonValue> json = ParseJson(hidden_by);
  if (!json.ok()) return invalid(json.status().message());
  net::SettingValues settings;
  for (const net::Setting* setting : {&net::kFieldsSetting, &net::kWithheldSetting}) {
    if ((*json)[setting->name].is_null()) continue;
    const Result<std::string> text = setting->Parse((*json)[setting->name]);
    if (!text.ok()) return invalid(text.status().message());
    settings.emplace(setting->name, *text);
  }
  if (settings.size() != json->object().size() || net::kFieldsSetting.In(settings).empty())
    return invalid(R"(expected "fields", and perhaps "withheld")");
  return settings;
}

Status CheckHidesAlike(const net::SettingValues& settings, const Scope& scope) {
  const std::string_view theirs = net::kFieldsSetting.In(settings),
                         ours = scope.schema->mapping.fields,
                         withheld = scope.record.Get(net::kWithheldSetting);
  const Fields source = FieldsOfSetting(theirs);
  const Fields& target = *scope.schema->rules;
  // A part is hidden by the role that has given it.
  FieldsHistory history("");
  history.NoteChange(theirs, 1, ours, 2);
  const bool has_hidden_value =
      source.values().size() == 1 && AnyOverlaps(source.hidden, source.values()[0]);
  const auto is_hidden = [&target](const auto& path) { return AnyCovers(target.hidden, path); };
  if (std::ranges::all_of(source.hidden, is_hidden) && history.ReadsHiddenBy(ours).reads.empty() &&
      (!has_hidden_value || source.values() == target.values()) &&
      UnitedWithheld(withheld, net::kWithheldSetting.In(settings)) == UnitedWithheld(withheld, ""))
    return Status::Ok();
  return {StatusCode::kInvalidItem,
          StrCat("the item comes from a collection that hides '", StrJoin(source.hidden, "', '"),
                 "', which this one might show; load it into a new collection, or remove "
                 "\"hidden_by\" to show that")};
}

}  // namespace trifecta::daemon
