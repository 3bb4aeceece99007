#include "daemon/api/bulk/role_changes.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "daemon/api/parameters.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"
#include "storage/record/fields_setting.h"

namespace trifecta::daemon {
namespace {

bool HasTextAsId(std::string_view setting) {
  const Result<JsonValue> json = ParseJson(setting);
  return json.ok() && NamesInSetting((*json)["id"]) == NamesInSetting((*json)["text"]);
}

}  // namespace

Result<std::vector<RoleChange>> ParseRoleChanges(std::string_view json, std::string_view fields) {
  constexpr size_t kChangesMax = 64;
  const Result<JsonValue> list = ParseJson(json);
  bool is_valid = list.ok() && json.starts_with('[') && list->array().size() <= kChangesMax;
  std::vector<RoleChange> changes;
  for (size_t i = 0; is_valid && i < list->array().size(); ++i) {
    const JsonValue& one = list->array()[i];
    is_valid = std::holds_alternative<bool>(one["granted"].value_) &&
               std::ranges::count(kGrantableRoles, one["role"].string()) > 0;
    changes.push_back({std::string(one["role"].string()), std::string(one["column"].string()),
                       one["granted"].boolean()});
  }
  if (!is_valid) {
    return InvalidArgument(StrCat(
        "roles: expected a list of up to ", kChangesMax,
        R"( objects such as {"role":"tags","column":"brand","granted":true}, with one of the roles )",
        StrJoin(kGrantableRoles, ", ")));
  }
  if (!changes.empty() && fields.empty())
    return InvalidArgument("roles requires fields, which it changes");
  return changes;
}

ColumnRoles RolesInSample(std::string setting, const RecordSample& sample, bool keeps_ids,
                          const RoleReads& held) {
  const auto is_text = [](std::string_view example) {
    return !example.starts_with("http://") && !example.starts_with("https://") &&
           !example.starts_with('{');
  };
  std::vector<ColumnRoles::Column> columns;
  for (const SampledColumn& column : sample.columns()) {
    if (!column.name.empty() || column.filled > 0)
      columns.push_back({column.field, std::ranges::any_of(sample.ExamplesOf(column), is_text)});
  }
  if (!keeps_ids && HasTextAsId(setting)) setting = WithMember(setting, "id", "");
  return ColumnRoles(std::move(setting), std::move(columns), held);
}

Status ApplyRoleChanges(std::span<const RoleChange> changes, const RecordSample& sample,
                        std::optional<std::string_view> stored, std::string* setting,
                        const RoleReads& held) {
  if (changes.empty()) return Status::Ok();
  const bool keeps_ids = stored.has_value();
  const ColumnRoles former(std::string(stored.value_or("")), {}, held);
  ColumnRoles roles = RolesInSample(*setting, sample, keeps_ids, held);
  for (const auto& [role, column, grants] : changes) {
    if (roles.IsGranted(role, column) == grants) continue;
    const std::string obstacle =
        grants && std::ranges::count(sample.columns(), column, &SampledColumn::field) == 0
            ? "the first records have no such column"
            : roles.ObstacleTo(role, column, keeps_ids);
    if (!obstacle.empty())
      return InvalidArgument(
          StrCat("roles: cannot change ", role, " of ", Shown(column), ": ", obstacle));
    roles.Change(role, column, grants, former);
  }
  *setting = roles.setting();
  // Otherwise, the preview of a file would guess an id.
  if (!keeps_ids && JsonMember(*setting, "id").empty())
    *setting = WithMember(*setting, "id", JsonMember(*setting, "text"));
  return Status::Ok();
}

void WriteRolesOfColumn(const ColumnRoles& roles, std::string_view column, bool keeps_ids,
                        JsonWriter* json) {
  json->Key("roles").Strings(roles.RolesOf(column)).Key("granted").BeginArray();
  for (const std::string_view role : kGrantableRoles) {
    if (roles.IsGranted(role, column)) json->String(role);
  }
  json->EndArray().Key("fixed").BeginObject();
  for (const std::string_view role : kGrantableRoles) {
    if (const std::string obstacle = roles.ObstacleTo(role, column, keeps_ids); !obstacle.empty())
      json->Key(role).String(obstacle);
  }
  json->EndObject().Key("exposure").String(NameOf(roles.ExposureOf(column)));
}

}  // namespace trifecta::daemon
