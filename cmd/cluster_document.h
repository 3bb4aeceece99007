// The cluster's document (GET /api/v1/cluster) as the commands see it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/status.h"
#include "storage/json/json.h"

namespace trifecta::cmd {

struct NodeEntry {
  std::string id, address, zone, state, version;
  bool self = false;
  bool is_search_node = false;
  std::optional<uint64_t> mirror_age_ms;  // of a search node that responds
  uint64_t mirrors_behind = 0;
  std::string mirror_patterns;  // as MirrorPatternsOf
  uint64_t words = 0, bytes = 0;
  double owns_ratio = 0;
  uint64_t requests_per_second = 0;
  uint64_t shards = 0;  // partitions of which it has words
  uint64_t hints = 0;
  std::optional<uint64_t> heartbeat_age_ms;
  std::optional<double> clock_offset_ms;
  uint64_t uptime_seconds = 0;

  std::string role() const { return is_search_node ? "search" : "replica"; }
  // How far its mirrors lag, for people; "" if it reports none.
  std::string Lag() const;
  bool answers() const {
    return state != "down" && state != "suspect" && state != "drained" && state != "refusing";
  }
};

// The change of members under way.
struct ChangeEntry {
  std::string node;
  uint64_t partitions_left = 0;
};

struct ClusterDocument {
  std::string name, health;
  // Sentences for people: the state; what to do about it, "" when there is nothing to do; what may
  // still fail, "" when something does not work already.
  std::string verdict, next_step, spare;
  uint64_t replication_factor = 0, read_quorum = 0, write_quorum = 0, ring_epoch = 0;
  std::optional<uint64_t> words;  // nothing: not all can be counted now
  std::vector<std::string> notes;
  std::optional<ChangeEntry> change;
  std::vector<NodeEntry> nodes;

  bool healthy() const { return health == "healthy"; }
  bool HasSearchNodes() const;
  // The node that answered, null when the document does not say.
  const NodeEntry* self() const;
};

// The strings of an array, Escaped.
std::vector<std::string> EscapedStrings(const JsonValue& array);

// The patterns of a node of this document or of GET /nodes, joined by commas; "" if it reports
// none.
std::string MirrorPatternsOf(const JsonValue& node);

// kInternal when `document` is something else.
Result<ClusterDocument> ParseCluster(std::string_view document);

}  // namespace trifecta::cmd
