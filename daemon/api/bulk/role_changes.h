// The roles of columns in a preview: its parameter `roles`, and what it says of each column.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/status.h"
#include "storage/import/record_sample.h"
#include "storage/json/json.h"
#include "storage/record/column_roles.h"

namespace trifecta::daemon {

struct RoleChange {
  std::string role, column;  // the first is one of kGrantableRoles
  bool grants;
};

// Reads [{"role":"tags","column":"brand","granted":true}]. `fields` is that parameter, which
// changes need.
Result<std::vector<RoleChange>> ParseRoleChanges(std::string_view json, std::string_view fields);

// Unless it `keeps_ids`, an id that is the text follows the text. `held` is as `stored` of
// ColumnRoles.
ColumnRoles RolesInSample(std::string setting, const RecordSample& sample, bool keeps_ids,
                          const RoleReads& held = {});

// Applies `changes` to `setting` in order. Fails with kInvalidArgument at one that has an obstacle.
// If the sample has stored records, `stored` is the setting that their items follow.
Status ApplyRoleChanges(std::span<const RoleChange> changes, const RecordSample& sample,
                        std::optional<std::string_view> stored, std::string* setting,
                        const RoleReads& held = {});

// Writes the members `roles`, `granted`, `fixed` and `exposure` into an open object.
void WriteRolesOfColumn(const ColumnRoles& roles, std::string_view column, bool keeps_ids,
                        JsonWriter* json);

}  // namespace trifecta::daemon
