#include "cmd/load/role_table.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "cmd/cli/output.h"
#include "cmd/cli/table.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/record/cell_list.h"
#include "storage/record/fields_setting.h"

namespace trifecta::cmd {
namespace {

struct RolePaths {
  std::string_view role;
  std::vector<std::string> paths;
};

std::vector<RolePaths> PathsByRole(const Fields& fields) {
  const Result<JsonValue> setting = ParseJson(SettingOfFields(fields));
  std::vector<RolePaths> all;
  for (const std::string_view role : kRoles) {
    std::vector<std::string> paths;
    if (setting.ok()) paths = NamesInSetting((*setting)[role]);
    if (role == "id" && paths.empty() && setting.ok()) paths = NamesInSetting((*setting)["text"]);
    if (role == "exact") {
      paths = fields.tags();
      std::erase_if(paths, [&fields](const std::string& tag) { return !fields.IsExact(tag); });
    }
    for (std::string& path : paths) path = std::string(ColumnOfEntry(role, path));
    if (role == "weight" && !fields.has_weight()) paths.clear();
    if (role == "discard" && fields.discards_all()) paths.clear();
    all.push_back({role, std::move(paths)});
  }
  return all;
}

std::string_view VisibilityOf(std::string_view column, const std::vector<RolePaths>& by_role,
                              const Fields& fields) {
  constexpr std::string_view kUnshown[] = {"order",  "exact",  "split",
                                           "search", "hidden", "discard"};
  if (AnyCovers(fields.discarded_paths(), column)) return "no";
  bool is_shown = false, has_shown_part = false;
  for (const auto& [role, paths] : by_role) {
    if (std::ranges::count(kUnshown, role) > 0) continue;
    is_shown |= AnyCovers(paths, column);
    has_shown_part |= AnyOverlaps(paths, column);
  }
  const bool is_hidden = AnyCovers(fields.hidden, column);
  if (has_shown_part && !is_hidden) {
    const bool has_private_part =
        AnyOverlaps(fields.hidden, column) || AnyOverlaps(fields.discarded_paths(), column);
    return is_shown && !has_private_part ? "yes" : "partly";
  }
  const auto searches = [&](const std::string& path) {
    return path == kEveryPath ? !is_hidden : AnyOverlaps({&path, 1}, column);
  };
  return std::ranges::any_of(fields.search, searches) ||
                 std::ranges::any_of(fields.members[kDetailsMember], searches)
             ? "searched"
             : "no";
}

std::string Shortened(std::string_view text, size_t bytes) {
  const std::string line = StrJoin(SplitCell(text, "\n"), " ");
  const std::string_view first = FirstBytesOf(line, bytes);
  return Escaped(first) + (first.size() < line.size() ? "..." : "");
}

}  // namespace

std::string_view ColumnOfEntry(std::string_view role, std::string_view entry) {
  if (role == kTagsMember.name || role == "exact") return FieldPath(kTagsMember, entry);
  return entry.substr(role == "order" && entry.starts_with('-') ? 1 : 0);
}

RoleTable::RoleTable(std::vector<ColumnExample> columns, const Fields& fields) {
  const std::vector<RolePaths> by_role = PathsByRole(fields);
  for (const RolePaths& role : by_role) {
    for (const std::string& path : role.paths) {
      const auto is_it = [&path](const ColumnExample& one) { return IsSameName(one.name, path); };
      if (path != kEveryPath && std::ranges::none_of(columns, is_it)) columns.push_back({path, ""});
    }
  }
  for (ColumnExample& column : columns) {
    Row& row = rows_.emplace_back(Row{std::move(column), {}, {}});
    const std::string& name = row.column.name;
    for (const auto& [role, paths] : by_role) {
      // "*" does not search what is hidden.
      const bool is_skipped = role == "search" && AnyCovers(fields.hidden, name) &&
                              paths == std::vector{std::string(kEveryPath)};
      if (AnyCovers(paths, name) && !is_skipped) row.roles.emplace_back(role);
    }
    row.visible = VisibilityOf(name, by_role, fields);
  }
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
