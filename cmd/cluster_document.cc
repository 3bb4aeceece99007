#include "cmd/cluster_document.h"

#include <algorithm>

#include "cmd/cli/output.h"
#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::cmd {
namespace {

// Text of the document may come from the configuration of other nodes: a terminal must not obey it.
std::string Text(const JsonValue& value) { return Escaped(value.string()); }

NodeEntry ParseNode(const JsonValue& json) {
  NodeEntry node;
  node.id = Text(json["id"]);
  node.address = Text(json["address"]);
  node.zone = Text(json["zone"]);
  node.state = Text(json["state"]);
  node.version = Text(json["version"]);
  node.self = json["self"].boolean();
  node.words = json["words"].number();
  node.bytes = json["bytes"].number();
  node.owns_ratio = json["owns_ratio"].real();
  node.shards = json["shards"].number();
  node.requests_per_second = json["requests_per_second"].number();
  node.hints = json["hints"].number();
  if (const JsonValue& age = json["heartbeat_age_ms"]; !age.is_null()) {
    node.heartbeat_age_ms = age.number();
  }
  if (const JsonValue& offset = json["clock_offset_ms"]; !offset.is_null()) {
    node.clock_offset_ms = offset.real();
  }
  node.uptime_seconds = json["uptime_seconds"].number();
  node.is_search_node = json["role"].string() == "search";
  if (const JsonValue& mirror = json["mirror"]; !mirror.is_null()) {
    node.mirror_age_ms = mirror["age_ms"].number();
    node.mirrors_behind = mirror["partitions_behind"].number();
    node.mirror_patterns = MirrorPatternsOf(json);
  }
  return node;
}

}  // namespace

std::vector<std::string> EscapedStrings(const JsonValue& array) {
  std::vector<std::string> texts;
  for (const JsonValue& one : array.array()) texts.push_back(Text(one));
  return texts;
}

std::string MirrorPatternsOf(const JsonValue& node) {
  return StrJoin(EscapedStrings(node["mirror"]["patterns"]), ",");
}

std::string NodeEntry::Lag() const {
  if (!mirror_age_ms) return "";
  return (mirrors_behind > 0 ? "behind, " : "") +
         Seconds(static_cast<double>(*mirror_age_ms) / 1000);
}

bool ClusterDocument::HasSearchNodes() const {
  return std::ranges::any_of(nodes, &NodeEntry::is_search_node);
}

const NodeEntry* ClusterDocument::self() const {
  const auto found =
      std::find_if(nodes.begin(), nodes.end(), [](const NodeEntry& node) { return node.self; });
  return found == nodes.end() ? nullptr : &*found;
}

Result<ClusterDocument> ParseCluster(std::string_view document) {
  auto json = ParseJson(document);
  if (!json.ok() || (*json)["health"].string().empty()) {
    return Status(StatusCode::kInternal, "invalid response: the 'health' field is missing");
  }
  ClusterDocument cluster;
  cluster.name = Text((*json)["cluster"]);
  cluster.health = Text((*json)["health"]);
  cluster.verdict = Text((*json)["verdict"]);
  cluster.next_step = Text((*json)["next_step"]);
  cluster.spare = Text((*json)["may_fail"]["detail"]);
  cluster.replication_factor = (*json)["replication_factor"].number();
  cluster.read_quorum = (*json)["read_quorum"].number();
  cluster.write_quorum = (*json)["write_quorum"].number();
  cluster.ring_epoch = (*json)["ring_epoch"].number();
  if (const JsonValue& words = (*json)["words"]; !words.is_null()) cluster.words = words.number();
  if (const JsonValue& operation = (*json)["operation"]; !operation.is_null()) {
    cluster.change = {Text(operation["node"]), operation["partitions_left"].number()};
  }
  cluster.notes = EscapedStrings((*json)["notes"]);
  for (const JsonValue& node : (*json)["nodes"].array()) cluster.nodes.push_back(ParseNode(node));
  return cluster;
}

}  // namespace trifecta::cmd
