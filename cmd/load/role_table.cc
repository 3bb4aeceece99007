#include "cmd/load/role_table.h"

#include <algorithm>
#include <cstdint>

#include "cmd/cli/output.h"
#include "cmd/cli/table.h"
#include "storage/base/text.h"
#include "storage/record/cell_list.h"
#include "storage/record/fields_setting.h"

namespace trifecta::cmd {
namespace {

std::string_view VisibilityOf(std::string_view exposure) {
  if (exposure == NameOf(Exposure::kShown)) return "yes";
  return exposure == NameOf(Exposure::kPartlyShown) ? "partly"
         : exposure == NameOf(Exposure::kSearched)  ? "searched"
                                                    : "no";
}

std::string Shortened(std::string_view text, size_t bytes) {
  const std::string line = StrJoin(SplitCell(text, "\n"), " ");
  const std::string_view first = FirstBytesOf(line, bytes);
  return Escaped(first) + (first.size() < line.size() ? "..." : "");
}

}  // namespace

RoleTable::RoleTable(std::vector<ColumnExample> columns, const Fields& fields) {
  const ColumnRoles roles(SettingOfFields(fields));
  for (const std::string_view role : kRoles) {
    for (const std::string& path : roles.PathsOf(role)) {
      const auto is_it = [&path](const ColumnExample& one) { return IsSameName(one.name, path); };
      if (path != kEveryPath && std::ranges::none_of(columns, is_it)) columns.push_back({path, ""});
    }
  }
  for (const ColumnExample& column : columns)
    rows_.push_back({column, roles.RolesOf(column.name),
                     VisibilityOf(column.exposure.empty() ? NameOf(roles.ExposureOf(column.name))
                                                          : column.exposure)});
}

std::string RoleTable::Format() const {
  constexpr size_t kPlainRowsMax = 40, kNameBytes = 40, kExampleBytes = 28;
  Table table({{"COLUMN", TableColumn::kAlways},
               {"EXAMPLE", TableColumn::kAlways},
               {"ROLES", TableColumn::kAlways},
               {"VISITORS SEE IT", TableColumn::kAlways}});
  size_t plain = 0;
  for (const Row& row : rows_) {
    if (row.roles.empty() && row.visible == "no" && ++plain > kPlainRowsMax) continue;
    table.Add({Shortened(row.column.name, kNameBytes), Shortened(row.column.example, kExampleBytes),
               row.roles.empty() ? "-" : StrJoin(row.roles, ", "),
               row.visible == "searched" ? "no, but it is searched" : std::string(row.visible)});
  }
  std::string text = table.Format(SIZE_MAX);
  if (plain > kPlainRowsMax)
    StrAppend(&text, "and ", Thousands(plain - kPlainRowsMax),
              " more without a role, which visitors do not see\n");
  return text;
}

void RoleTable::Write(JsonWriter* json) const {
  json->BeginArray();
  for (const Row& row : rows_) {
    json->BeginObject()
        .Key("name")
        .String(row.column.name)
        .Key("example")
        .String(row.column.example);
    json->Key("roles").Strings(row.roles).Key("visible").String(row.visible).EndObject();
  }
  json->EndArray();
}

}  // namespace trifecta::cmd
