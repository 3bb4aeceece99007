// The cluster as its clients see it: its nodes, their state, and who owns what.
#include <algorithm>
#include <set>

#include "daemon/admin/cluster_setting.h"
#include "daemon/admin/cluster_snapshot.h"
#include "daemon/admin/cluster_verdict.h"
#include "daemon/admin/mirror_patterns.h"
#include "daemon/api/collection_request.h"
#include "daemon/api/parameters.h"
#include "daemon/api/routes.h"
#include "net/ring/preference.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::daemon {
namespace {

using net::Request;
using net::Response;

// For status requests to the other nodes: health checks wait no longer.
constexpr std::chrono::seconds kSnapshotTime{1};

void WriteMirror(const replication::StatusReply& status, JsonWriter* json) {
  const auto& mirrors = status.mirrors;
  if (!mirrors) {
    json->Null();
    return;
  }
  json->BeginObject().Key("partitions").Number(uint64_t{mirrors->partitions});
  json->Key("partitions_behind").Number(uint64_t{mirrors->behind});
  json->Key("age_ms").Number(mirrors->age_ms);
  json->Key("patterns").Strings(status.mirror_patterns).EndObject();
}

void WriteNode(const net::Ring& ring, const NodeSnapshot& node, JsonWriter* json) {
  const replication::StatusReply status = node.status.value_or(replication::StatusReply{});
  json->BeginObject().Key("id").String(node.member.id.ToString());
  json->Key("address").String(node.member.address).Key("zone").String(node.member.zone);
  json->Key("state").String(StateOf(node)).Key("self").Bool(node.self);
  json->Key("version").String(node.status ? status.version : node.version);
  json->Key("protocol_version");
  node.protocol != 0 ? json->Number(uint64_t{node.protocol}) : json->Null();
  json->Key("words").Number(status.words).Key("bytes").Number(status.bytes);
  json->Key("owns_ratio").Number(ShareOf(ring, node.member.number), 3);
  json->Key("requests_per_second").Number(status.requests_per_second);
  json->Key("shards").Number(status.partitions).Key("hints").Number(status.hints);
  json->Key("heartbeat_age_ms");
  node.heard_ms_ago ? json->Number(*node.heard_ms_ago) : json->Null();
  json->Key("clock_offset_ms");
  node.clock_offset_ms ? json->Number(*node.clock_offset_ms) : json->Null();
  json->Key("uptime_seconds").Number(status.uptime_seconds);
  json->Key("ring_epoch").Number(status.ring_epoch);
  json->Key("catching_up").Bool(status.catching_up);
  json->Key("role").String(net::RoleName(node.member.role)).Key("mirror");
  WriteMirror(status, json);
  json->EndObject();
}

void WriteNodes(const ClusterSnapshot& cluster, JsonWriter* json) {
  json->Key("nodes").BeginArray();
  for (const NodeSnapshot& node : cluster.nodes) WriteNode(*cluster.ring, node, json);
  json->EndArray().Key("hints_pending").BeginObject();
  for (const NodeSnapshot& node : cluster.nodes) {
    if (!node.status || node.status->hints == 0) continue;
    json->Key(node.member.id.ToString()).Number(node.status->hints);
  }
  json->EndObject();
}

// The words and items of named collections. Counting them exactly takes a request each. If they are
// too many for that, the result includes block indexes and generations that are not current.
Result<uint64_t> CountNamed(Coordinator* coordinator, const CallOptions& options) {
  constexpr size_t kCollectionsMax = 256;
  Result<uint64_t> entries = coordinator->Count(kCollectionsLead, options);
  if (!entries.ok() || *entries == 0) return entries;
  const auto listed = coordinator->collections().List("", "", kCollectionsMax + 1, options);
  if (!listed.ok() || listed->size() > kCollectionsMax) return entries;
  uint64_t words = 0;
  for (const auto& [name, record] : *listed) {
    const Result<uint64_t> count =
        coordinator->Count(LeadOfWords(name, record.generation), options);
    if (!count.ok()) return entries;
    words += *count;
  }
  return words;
}

// The number by one replica of each partition, which may lack the last few writes: to compare
// replicas would read every partition that is written to, and people look at this all the time.
// Null where some partitions have no replica up.
void WriteCount(const ApiContext& context, const Request& request, JsonWriter* json) {
  const CallOptions options = CallOptionsOf(request, Consistency::kOne).ForPart(kSnapshotTime);
  const Result<uint64_t> count = context.coordinator->Count("", options);
  const Result<uint64_t> named = CountNamed(context.coordinator, options);
  json->Key("words");
  count.ok() && named.ok() ? json->Number(*count + *named) : json->Null();
}

std::string_view NameOf(net::RingChangeKind kind) {
  switch (kind) {
    case net::RingChangeKind::kJoin:
      return "join";
    case net::RingChangeKind::kLeave:
      return "leave";
    case net::RingChangeKind::kReplace:
      return "replace";
    case net::RingChangeKind::kBalance:
      return "balance";
    case net::RingChangeKind::kRecover:
      return "recover";
    case net::RingChangeKind::kRemove:
      return "remove";
  }
  return "";
}

// The change of members under way, or null.
void WriteOperation(const ClusterSnapshot& cluster, JsonWriter* json) {
  const net::Ring& ring = *cluster.ring;
  json->Key("operation");
  if (!ring.change) {
    json->Null();
    return;
  }
  const net::Member* member = ring.Find(ring.change->node);
  json->BeginObject().Key("kind").String(NameOf(ring.change->kind));
  json->Key("node").String(member == nullptr ? "" : ring.change->node.ToString());
  json->Key("address").String(member == nullptr ? "" : member->address);
  json->Key("partitions_left").Number(uint64_t{PartitionsToMove(ring)});
  json->Key("detail").String(OperationNote(cluster));
  const std::optional<net::Millis> left = TimeLeft(cluster);
  json->Key("done_ratio").Number(cluster.progress.value_or(ChangeProgress{}).done_ratio, 3);
  json->Key("seconds_left");
  left ? json->Number(*left / 1000) : json->Null();
  json->EndObject();
}

void NoteSeals(const ClusterSnapshot& cluster, std::vector<std::string>* notes) {
  std::set<std::string_view> sealed;
  for (const NodeSnapshot& node : cluster.nodes) {
    if (node.status) sealed.insert(node.status->sealed.begin(), node.status->sealed.end());
  }
  for (const std::string_view name : sealed) {
    notes->push_back(
        StrCat("collection '", name, "' is sealed by a move, and takes no writes until that ends"));
  }
}

void Cluster(const ApiContext& context, const Request& request, Response& response) {
  const ClusterSnapshot cluster = SnapshotOf(context, request);
  ClusterHealth health = HealthOf(cluster);
  if (health.reads) {
    NoteUnmatchedPatterns(cluster, &context.coordinator->collections(),
                          CallOptionsOf(request, Consistency::kQuorum).ForPart(kSnapshotTime),
                          &health.notes);
  }
  NoteSeals(cluster, &health.notes);
  const ClusterVerdict verdict = VerdictOn(cluster, health);
  const net::Ring& ring = *cluster.ring;
  JsonWriter json;
  json.BeginObject().Key("cluster").String(context.cluster);
  json.Key("id").String(ring.cluster_id.ToString());
  json.Key("health").String(health.healthy ? "healthy" : "degraded");
  json.Key("can_read").Bool(health.reads).Key("can_write").Bool(health.writes);
  json.Key("verdict").String(verdict.state).Key("next_step");
  verdict.next_step.empty() ? json.Null() : json.String(verdict.next_step);
  json.Key("may_fail").BeginObject().Key("nodes").Number(uint64_t{health.nodes_may_fail});
  json.Key("zones").Strings(health.zones_may_fail).Key("detail").String(verdict.spare).EndObject();
  json.Key("replication_factor").Number(uint64_t{ring.replication_factor});
  json.Key("copies").Number(uint64_t{health.copies});
  const net::Quorums quorums = net::QuorumsOf(ring, health.copies);
  json.Key("read_quorum").Number(uint64_t{quorums.reads});
  json.Key("write_quorum").Number(uint64_t{quorums.writes});
  json.Key("protocol_version").Number(uint64_t{ring.protocol});
  json.Key("ring_epoch").Number(uint64_t{ring.epoch});
  json.Key("partitions").Number(uint64_t{ring.partitions.size()});
  json.Key("k_factor").Number(uint64_t{ring.k_factor});
  json.Key("tombstone_grace").String(TombstoneGraceOf(ring));
  json.Key("lexicon").String(ring.lexicon);
  WriteCount(context, request, &json);
  WriteOperation(cluster, &json);
  json.Key("notes").Strings(health.notes);
  WriteNodes(cluster, &json);
  response.body = json.EndObject().Take();
}

// The node's state for people, in a few words.
std::string MessageOf(const NodeSnapshot& node) {
  return node.status ? node.status->message : StateOf(node);
}

void Nodes(const ApiContext& context, const Request& request, Response& response) {
  const ClusterSnapshot cluster = SnapshotOf(context, request);
  JsonWriter json;
  json.BeginObject().Key("nodes").BeginArray();
  for (const NodeSnapshot& node : cluster.nodes) {
    const bool healthy = node.status && node.status->reads && node.status->writes;
    json.BeginObject().Key("id").String(node.member.id.ToString());
    json.Key("host").String(node.member.address).Key("zone").String(node.member.zone);
    json.Key("status").BeginObject().Key("healthy").Bool(healthy);
    json.Key("message").String(MessageOf(node)).EndObject();
    json.Key("version").String(node.status ? node.status->version : "");
    json.Key("words").Number(node.status ? node.status->words : 0);
    json.Key("role").String(net::RoleName(node.member.role));
    if (node.status && node.status->mirrors) WriteMirror(*node.status, &json.Key("mirror"));
    json.EndObject();
  }
  for (const Newcomer& node : cluster.newcomers) {
    json.BeginObject().Key("id").String(node.id.ToString());
    json.Key("host").String(node.address).Key("zone").String(node.zone);
    json.Key("status").BeginObject().Key("healthy").Bool(false);
    json.Key("message").String("waiting to join").EndObject();
    json.Key("version").String(node.version).Key("words").Number(uint64_t{0}).EndObject();
  }
  response.body = json.EndArray().EndObject().Take();
}

void WriteAddresses(const net::Ring& ring, std::span<const net::NodeNumber> numbers,
                    std::string_view before, JsonWriter* json) {
  json->BeginArray();
  for (const net::NodeNumber number : numbers) {
    if (const net::Member* member = ring.Find(number))
      json->String(StrCat(before, member->address));
  }
  json->EndArray();
}

// "" for a partition that does not move.
std::string_view StepName(net::MoveStep step) {
  switch (step) {
    case net::MoveStep::kNone:
      return "";
    case net::MoveStep::kPlanned:
      return "planned";
    case net::MoveStep::kWriteBothReadOld:
      return "write both, read old";
    case net::MoveStep::kStreaming:
      return "streaming";
    case net::MoveStep::kWriteBothReadNew:
      return "write both, read new";
    case net::MoveStep::kUseNew:
      return "use new";
    case net::MoveStep::kCleanUp:
      return "clean up";
  }
  return "";
}

void Ring(const ApiContext& context, const Request&, Response& response) {
  const ClusterSnapshot cluster = context.members->LocalSnapshot();
  const net::Ring& ring = *cluster.ring;
  JsonWriter json;
  json.BeginObject().Key("ring_epoch").Number(uint64_t{ring.epoch});
  json.Key("partitions").BeginArray();
  for (const uint32_t i : ring.order) {
    const net::Partition& partition = ring.partitions[i];
    json.BeginObject().Key("partition").Number(uint64_t{i});
    // Named collections sort before the default one, in whose words `begin` is given.
    const bool has_lead = HasLead(partition.begin);
    json.Key("begin").String(has_lead ? "" : partition.begin);
    if (has_lead) json.Key("collection_begin").String(DescribeKey(partition.begin));
    json.Key("bytes").Number(partition.bytes).Key("owners");
    WriteAddresses(ring, partition.owners, "", &json);
    if (!partition.targets.empty()) {
      json.Key("moving_to");
      WriteAddresses(ring, partition.targets, "", &json);
      json.Key("step").String(StepName(partition.step));
    }
    json.EndObject();
  }
  response.body = json.EndArray().EndObject().Take();
}

void Ranges(const ApiContext& context, const Request& request, Response& response) {
  const std::string& name = request.segments.at(0);
  const ClusterSnapshot cluster = context.members->LocalSnapshot();
  const NodeSnapshot* node = FindNode(cluster, name);
  if (node == nullptr) {
    response = NodeNotFound(name);
    return;
  }
  const Result<std::vector<std::string>> roots =
      node->member.is_search_node()
          ? std::vector<std::string>()
          : context.coordinator->ShardRootsOf(node->member.number,
                                              CallOptionsOf(request, Consistency::kOne));
  if (Refuses(&response, roots.status())) return;
  response.body = JsonWriter().BeginObject().Key("ranges").Strings(*roots).EndObject().Take();
}

void Owners(const ApiContext& context, const Request& request, Response& response) {
  const Result<std::string_view> prefix = PrefixParameter(request, "q");
  if (Refuses(&response, prefix.status())) return;
  if (!request.Query("q")) {
    response = net::ProblemResponse(400, "bad_request",
                                    "the query parameter q is missing; give a word or prefix");
    return;
  }
  const Result<CollectionRef> collection = CollectionOf(request);
  const Result<CallOptions> options = CallOptionsOf(request);
  if (Refuses(&response, collection.status(), options.status())) return;
  const Result<Scope> scope =
      context.coordinator->collections().ResolveAndWait(*collection, Access::kInspect, *options);
  if (Refuses(&response, scope.status())) return;
  const net::RingPtr ring = context.members->LocalSnapshot().ring;
  // A word has one partition; what begins with it may go on in others.
  std::vector<net::NodeNumber> owners;
  for (const uint32_t partition : ring->Within(RangeOfSearch(scope->KeyOf(*prefix)))) {
    for (const net::NodeNumber owner : net::PreferenceList(ring->partitions[partition])) {
      if (!net::Contains(owners, owner)) owners.push_back(owner);
    }
  }
  JsonWriter json;
  json.BeginObject().Key("node");
  WriteAddresses(*ring, owners, context.tls ? "https://" : "http://", &json);
  response.body = json.EndObject().Take();
}

}  // namespace

ClusterSnapshot SnapshotOf(const ApiContext& context, const Request& request) {
  return context.members->Snapshot(
      std::min(request.deadline, std::chrono::steady_clock::now() + kSnapshotTime));
}

Response NodeNotFound(std::string_view name) {
  return net::ProblemResponse(
      404, "node_not_found",
      StrCat("no node ", Shown(name),
             " in this cluster; use an ID or address from 'trifecta cluster nodes' (GET /nodes)"));
}

std::vector<ApiRoute> ClusterRoutes() {
  return {{"GET", "/api/v1/cluster", Cluster, {}},
          {"GET", "/api/v1/ring", Ring, {}},
          {"GET", "/nodes", Nodes, {}},
          {"GET", "/nodes/*/ranges", Ranges, {}},
          {"GET", "/search/nodes", Owners, {"q"}},
          InCollection({"GET", {}, Owners, {"q", "consistency"}}, "/api/v1/collections/*/nodes")};
}

}  // namespace trifecta::daemon
