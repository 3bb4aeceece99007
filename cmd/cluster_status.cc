#include <cstdint>
#include <utility>

#include "cmd/cli/command.h"
#include "cmd/cli/table.h"
#include "cmd/cluster_document.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

// The first characters of a UUID are enough to tell nodes apart.
constexpr size_t kShortIdBytes = 8;

std::vector<std::string> Row(const NodeEntry& node) {
  const std::string none = "-";
  const bool known = node.answers();
  return {node.self ? "*" : "",
          node.id.substr(0, kShortIdBytes),
          node.address,
          node.zone.empty() ? none : node.zone,
          node.state == "down" ? "DOWN" : node.state,
          node.version.empty() ? none : node.version,
          known ? Thousands(node.words) : none,
          known ? Bytes(node.bytes) : none,
          Formatted("%.1f%%", node.owns_ratio * 100),
          known ? Thousands(node.requests_per_second) : none,
          known ? Thousands(node.shards) : none,
          known ? Thousands(node.hints) : none,
          node.self || !node.heartbeat_age_ms
              ? none
              : Seconds(static_cast<double>(*node.heartbeat_age_ms) / 1000),
          node.self || !node.clock_offset_ms ? none : Formatted("%+.0f ms", *node.clock_offset_ms)};
}

std::string NodeTable(const ClusterDocument& cluster, size_t width) {
  std::vector<TableColumn> columns({{"", TableColumn::kAlways},
                                    {"NODE", 8},
                                    {"ADDRESS", TableColumn::kAlways},
                                    {"ZONE", 7},
                                    {"STATE", TableColumn::kAlways},
                                    {"VERSION", 2},
                                    {"ENTRIES", 9, true},
                                    {"DATA", 6, true},
                                    {"SHARE", 5, true},
                                    {"REQ/S", 4, true},
                                    {"PARTITIONS", 3, true},
                                    {"HINTS", 4, true},
                                    {"SEEN", 3, true},
                                    {"CLOCK", 1, true}});
  const bool shows_roles = cluster.HasSearchNodes();
  if (shows_roles) columns.insert(columns.end(), {{"ROLE", 9}, {"LAG", 9, true}});
  Table table(std::move(columns));
  for (const NodeEntry& node : cluster.nodes) {
    std::vector<std::string> row = Row(node);
    if (shows_roles) row.insert(row.end(), {node.role(), node.mirror_age_ms ? node.Lag() : "-"});
    table.Add(std::move(row));
  }
  return table.Format(width);
}

std::string RingLine(const ClusterDocument& cluster) {
  return StrCat("replication ", cluster.replication_factor, ", read quorum ", cluster.read_quorum,
                ", write quorum ", cluster.write_quorum, ", ring epoch ", cluster.ring_epoch, ", ",
                cluster.words ? Thousands(*cluster.words) + " entries" : "entry count unavailable");
}

}  // namespace

int RunClusterStatus(Context& context) {
  Output& out = context.out();
  auto document = context.client().Cluster();
  if (!document.ok()) return context.FailCall();
  auto cluster = ParseCluster(*document);
  if (!cluster.ok()) {
    return context.FailResponse(cluster.status().message());
  }
  const int exit_status = cluster->healthy() ? kExitDone : kExitNo;
  if (out.json()) {
    out.Data(*document + "\n");
    return exit_status;
  }
  const size_t width = out.out_is_terminal() ? static_cast<size_t>(out.columns()) : SIZE_MAX;
  const auto print = [&](const std::string& text) { out.Data(Wrap(text, width, 2) + "\n"); };
  print(StrCat("cluster ", cluster->name, " (* the contacted node)"));
  out.Data(NodeTable(*cluster, width));
  print(
      "SHARE: of all data, by bytes; HINTS: writes held for nodes that are down; SEEN: time "
      "since the node's last message");
  if (cluster->HasSearchNodes())
    print("LAG: time since a search node's mirrors were known to be current");
  print(RingLine(*cluster));
  if (!cluster->spare.empty()) print(cluster->spare);
  for (const std::string& note : cluster->notes) print("note: " + note);
  out.Data(out.Colour(Wrap(cluster->verdict, width, 2), cluster->healthy() ? "32" : "31") + "\n");
  if (!cluster->next_step.empty()) print("next: " + cluster->next_step);
  return exit_status;
}

}  // namespace trifecta::cmd
