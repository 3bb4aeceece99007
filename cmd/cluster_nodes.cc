#include <algorithm>
#include <utility>

#include "cmd/cli/command.h"
#include "cmd/cli/table.h"
#include "cmd/cluster_document.h"
#include "storage/json/json.h"

namespace trifecta::cmd {

int RunClusterNodes(Context& context) {
  Output& out = context.out();
  auto document = context.client().Nodes();
  if (!document.ok()) return context.FailCall();
  if (out.json()) {
    out.Data(*document + "\n");
    return kExitDone;
  }
  auto json = ParseJson(*document);
  if (!json.ok()) return context.FailResponse(json.status().message());
  const auto& nodes = (*json)["nodes"].array();
  const bool shows_roles = std::ranges::any_of(
      nodes, [](const JsonValue& node) { return node["role"].string() == "search"; });
  std::vector<TableColumn> columns({{"NODE", TableColumn::kAlways},
                                    {"ADDRESS", TableColumn::kAlways},
                                    {"ZONE", TableColumn::kAlways}});
  if (shows_roles)
    columns.insert(columns.end(),
                   {{"ROLE", TableColumn::kAlways}, {"MIRROR", TableColumn::kAlways}});
  columns.push_back({"STATUS", TableColumn::kAlways});  // last, because it may have spaces
  Table table(std::move(columns));
  const auto or_dash = [](const std::string& cell) { return cell.empty() ? "-" : cell; };
  for (const JsonValue& node : nodes) {
    std::vector<std::string> row = {Escaped(node["id"].string()), Escaped(node["host"].string()),
                                    or_dash(Escaped(node["zone"].string()))};
    if (shows_roles)
      row.insert(row.end(),
                 {or_dash(Escaped(node["role"].string())), or_dash(MirrorPatternsOf(node))});
    row.push_back(Escaped(node["status"]["message"].string()));
    table.Add(std::move(row));
  }
  std::string text = table.Format(SIZE_MAX);
  if (!out.out_is_terminal()) text.erase(0, text.find('\n') + 1);  // a program reads a node a line
  out.Data(text);
  return kExitDone;
}

}  // namespace trifecta::cmd
