// Changes of the cluster that operators ask for: a node hands over its words and leaves, a dead
// node is removed or replaced, nodes go on without a lost majority, a setting is changed, a node
// takes no more requests, a node is compared with the others and repaired.
//
// The answer comes as soon as the members have agreed that the change begins (202); GET
// /api/v1/cluster says how far it is. A repeated request for a change under way gets the same
// answer.
#include <algorithm>
#include <optional>
#include <utility>

#include "daemon/admin/cluster_admin.h"
#include "daemon/admin/cluster_setting.h"
#include "daemon/admin/cluster_snapshot.h"
#include "daemon/admin/leave_plan.h"
#include "daemon/admin/recover_plan.h"
#include "daemon/admin/repair_control.h"
#include "daemon/api/parameters.h"
#include "daemon/api/readiness.h"
#include "daemon/api/routes.h"
#include "net/json.h"
#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta::daemon {
namespace {

using net::JsonValue;
using net::JsonWriter;
using net::Request;
using net::Response;

struct ChangeRequest {
  std::string node;
  std::string prefix;
  bool dry_run = false;
};

Status Bad(std::string_view text) {
  return Status(StatusCode::kInvalidArgument, StrCat("request body: ", text));
}

// `named`: the one member beside "dry_run" that the request may have, "node" or "prefix".
Status ReadMember(const std::string& name, const JsonValue& value, std::string_view named,
                  ChangeRequest* change) {
  if (name == named) {
    const auto* text = std::get_if<std::string>(&value.value_);
    if (text == nullptr) return Bad(StrCat("\"", named, "\" must be a string"));
    (named == "node" ? change->node : change->prefix) = *text;
  } else if (name == "dry_run") {
    const auto* flag = std::get_if<bool>(&value.value_);
    if (flag == nullptr) return Bad("\"dry_run\" must be true or false");
    change->dry_run = *flag;
  } else {
    return Bad(StrCat("unknown member ", Shown(name), "; expected \"", named, "\" or \"dry_run\""));
  }
  return Status::Ok();
}

Result<ChangeRequest> ParseChange(std::string_view body, std::string_view named) {
  const Result<JsonValue> json = net::ParseJson(body);
  if (!json.ok()) return json.status().WithContext("request body");
  if (!std::holds_alternative<JsonValue::Object>(json->value_)) return Bad("not a JSON object");
  ChangeRequest change;
  for (const auto& [name, value] : json->object()) {
    TRIFECTA_RETURN_IF_ERROR(ReadMember(name, value, named, &change));
  }
  TRIFECTA_RETURN_IF_ERROR(ValidatePrefix(change.prefix).WithContext("prefix"));
  return change;
}

// Nothing where `response` says what is wrong.
std::optional<std::string> ReadChangeBody(const Request& request, Response* response) {
  std::string room;
  return std::optional<std::string>(SmallBodyOf(request, &room, response));
}

std::optional<ChangeRequest> ReadChange(const Request& request, std::string_view named,
                                        Response* response) {
  const std::optional<std::string> body = ReadChangeBody(request, response);
  if (!body) return std::nullopt;
  Result<ChangeRequest> change = ParseChange(*body, named);
  if (!change.ok()) {
    *response = net::ResponseFor(change.status());
    return std::nullopt;
  }
  return std::move(*change);
}

void BeginAnswer(std::string_view name, const NodeSnapshot& node, bool dry_run, JsonWriter* json) {
  json->BeginObject().Key("operation").String(name).Key("node").BeginObject();
  json->Key("id").String(node.member.id.ToString());
  json->Key("address").String(node.member.address).EndObject();
  json->Key("dry_run").Bool(dry_run);
}

Response ChangeProblem(const Status& status, std::string_view extra = {}) {
  switch (status.code()) {
    case StatusCode::kAlreadyInUse:
    case StatusCode::kInvalidArgument:
      return net::ProblemResponse(409, "conflict", status.message(), extra);
    case StatusCode::kNotFound:
      return net::ProblemResponse(404, "node_not_found", status.message());
    case StatusCode::kUnavailable:
      return net::ProblemResponse(503, "unavailable", status.message(), R"("outcome":"unknown")");
    default:
      return net::ResponseFor(status);
  }
}

// Why the members did not take a proposal that is not about one node alone. Another change may be
// in its way, or may just have ended; or nodes are down that it needs, and to wait does not help.
Response ProposalProblem(const ApiContext& context, const ClusterSnapshot& before,
                         const Status& status) {
  const net::RingPtr ring = context.members->LocalSnapshot().ring;
  const bool waits = status.code() == StatusCode::kAlreadyInUse &&
                     (ring->change || ring->epoch != before.ring->epoch);
  return ChangeProblem(status, waits ? R"("change_under_way":true)" : "");
}

void WritePlan(const LeavePlan& plan, JsonWriter* json) {
  json->Key("partitions").Number(uint64_t{plan.partitions}).Key("moves").BeginArray();
  for (const auto& [address, partitions] : plan.moves) {
    json->BeginObject().Key("to").String(address);
    json->Key("partitions").Number(uint64_t{partitions}).EndObject();
  }
  json->EndArray().Key("copies_before").Number(uint64_t{plan.copies_before});
  json->Key("copies_after").Number(uint64_t{plan.copies_after}).Key("notes").BeginArray();
  if (plan.copies_after < plan.copies_before) {
    json->String(
        StrCat("fewer nodes remain than the replication factor: each word will have ",
               plan.copies_after == 1 ? "1 replica" : StrCat(plan.copies_after, " replicas"),
               " instead of ", plan.copies_before));
  }
  json->EndArray();
}

// The node that a change names.
struct NamedNode {
  ClusterSnapshot cluster;
  const NodeSnapshot* node = nullptr;  // of the cluster
  bool dry_run = false;
};

// Nothing where the request is wrong, or names no node: then `response` says so.
std::optional<NamedNode> ReadNode(const ApiContext& context, const Request& request,
                                  Response* response) {
  const std::optional<ChangeRequest> change = ReadChange(request, "node", response);
  if (!change) return std::nullopt;
  if (change->node.empty()) {
    *response = net::ResponseFor(Bad("\"node\" is missing; give an ID or address"));
    return std::nullopt;
  }
  std::optional<NamedNode> named({SnapshotOf(context, request), nullptr, change->dry_run});
  named->node = FindNode(named->cluster, change->node);
  if (named->node != nullptr) return named;
  std::string ids;
  for (const NodeSnapshot* const node : NodesAt(named->cluster, change->node)) {
    ids += StrCat(ids.empty() ? "" : " and ", node->member.id.ToString(),
                  node->answers() ? " (up)" : " (not responding)");
  }
  *response = ids.empty() ? NodeNotFound(change->node)
                          : net::ResponseFor(Bad(StrCat("two nodes have the address ", change->node,
                                                        ": ", ids, "; specify the node by ID")));
  return std::nullopt;
}

void Leave(std::string_view name, LeaveCheck check, const ApiContext& context,
           const Request& request, Response& response) {
  const std::optional<NamedNode> named = ReadNode(context, request, &response);
  if (!named) return;
  const auto& [cluster, node, dry_run] = *named;
  const Result<LeavePlan> plan = PlanLeave(*cluster.ring, node->member.id, DownIn(cluster));
  Status allowed = check(cluster, *node);
  if (allowed.ok()) allowed = plan.status();
  if (allowed.ok() && !dry_run) {
    context.logger->Info(StrCat(name, " of node ", node->member.address, " (",
                                node->member.id.ToString(), ") requested by ", request.remote));
    allowed = context.admin->BeginLeave(node->member.id, request.deadline);
  }
  if (!allowed.ok()) {
    const ClusterSnapshot now = SnapshotOf(context, request);  // that change may have just begun
    const NodeSnapshot* const still = now.Find(node->member.number);
    const bool waits = still != nullptr && WaitsForChange(check, now, *still);
    response = ChangeProblem(allowed, waits ? R"("change_under_way":true)" : "");
    return;
  }
  JsonWriter json;
  BeginAnswer(name, *node, dry_run, &json);
  json.Key("ring_epoch").Number(uint64_t{context.members->LocalSnapshot().ring->epoch});
  WritePlan(*plan, &json);
  response.status = dry_run ? 200 : 202;
  response.body = json.EndObject().Take();
}

void Decommission(const ApiContext& context, const Request& request, Response& response) {
  Leave("decommission", CheckDecommission, context, request, response);
}

void Remove(const ApiContext& context, const Request& request, Response& response) {
  Leave("remove", CheckRemove, context, request, response);
}

// The node to replace is down, as one to be removed is; nothing moves before another node joins.
void Replace(const ApiContext& context, const Request& request, Response& response) {
  const std::optional<NamedNode> named = ReadNode(context, request, &response);
  if (!named) return;
  const auto& [cluster, node, dry_run] = *named;
  Status allowed = CheckRemove(cluster, *node);
  if (allowed.ok() && !dry_run) {
    context.logger->Info(StrCat("replacement of node ", node->member.address, " (",
                                node->member.id.ToString(), ") requested by ", request.remote));
    if (Status done = context.admin->AwaitReplacement(node->member.id, request.deadline);
        !done.ok()) {
      response = ProposalProblem(context, cluster, done);
      return;
    }
  }
  if (!allowed.ok()) {
    response = ChangeProblem(allowed);
    return;
  }
  JsonWriter json;
  BeginAnswer("replace", *node, dry_run, &json);
  response.body = json.EndObject().Take();
}

void WriteMembers(std::string_view key, const std::vector<net::Member>& members, JsonWriter* json) {
  json->Key(key).BeginArray();
  for (const net::Member& member : members) {
    json->BeginObject().Key("id").String(member.id.ToString());
    json->Key("address").String(member.address).EndObject();
  }
  json->EndArray();
}

struct RecoverRequest {
  std::vector<std::string> lost;
  bool dry_run = false;
};

Result<RecoverRequest> ParseRecover(std::string_view body) {
  const Result<JsonValue> json = net::ParseJson(body);
  if (!json.ok()) return json.status().WithContext("request body");
  if (!std::holds_alternative<JsonValue::Object>(json->value_)) return Bad("not a JSON object");
  RecoverRequest request;
  for (const auto& [name, value] : json->object()) {
    if (name == "lost") {
      for (const JsonValue& id : value.array()) request.lost.emplace_back(id.string());
    } else if (name == "dry_run" && std::holds_alternative<bool>(value.value_)) {
      request.dry_run = value.boolean();
    } else {
      return Bad("expected only \"lost\" (an array of node IDs) and \"dry_run\" (true or false)");
    }
  }
  if (request.lost.empty() && !request.dry_run) {
    return Bad(
        "\"lost\" is missing; list the IDs of all permanently lost nodes, as shown by a dry run");
  }
  return request;
}

// Whoever asks names the nodes that are given up: what a dry run has shown may have changed since.
void Recover(const ApiContext& context, const Request& request, Response& response) {
  const std::optional<std::string> body = ReadChangeBody(request, &response);
  if (!body) return;
  const Result<RecoverRequest> wanted = ParseRecover(*body);
  if (!wanted.ok()) {
    response = net::ResponseFor(wanted.status());
    return;
  }
  const ClusterSnapshot cluster = SnapshotOf(context, request);
  const RecoverPlan plan = PlanRecover(cluster);
  std::vector<net::NodeId> lost;
  std::vector<std::string> names;
  for (const net::Member& member : plan.lost) {
    lost.push_back(member.id);
    names.push_back(member.id.ToString());
  }
  Status allowed = CheckRecover(cluster);
  if (allowed.ok() && !wanted->dry_run) {
    if (!std::is_permutation(names.begin(), names.end(), wanted->lost.begin(),
                             wanted->lost.end())) {
      allowed = Status(StatusCode::kAlreadyInUse,
                       "the listed nodes differ from the unresponsive nodes; check 'trifecta "
                       "cluster-status' and retry");
    } else {
      context.logger->Warning(StrCat("recovery without ", lost.size(), " of ", cluster.nodes.size(),
                                     " nodes requested by ", request.remote));
      allowed = context.admin->Recover(lost, request.deadline);
    }
  }
  if (!allowed.ok()) {
    response = ChangeProblem(allowed);
    return;
  }
  JsonWriter json;
  json.BeginObject().Key("operation").String("recover").Key("dry_run").Bool(wanted->dry_run);
  json.Key("id").String(context.members->LocalSnapshot().ring->cluster_id.ToString());
  WriteMembers("nodes", plan.survivors, &json);
  WriteMembers("lost", plan.lost, &json);
  json.Key("partitions").Number(uint64_t{cluster.ring->partitions.size()});
  json.Key("partitions_lost").Number(uint64_t{plan.partitions_lost});
  json.Key("partitions_incomplete").Number(uint64_t{plan.partitions_incomplete});
  response.body = json.EndObject().Take();
}

struct SettingRequest {
  std::string key;
  std::string value;  // as it was given
  net::SettingChange change;
};

Result<SettingRequest> ReadSetting(std::string_view body) {
  const Result<JsonValue> json = net::ParseJson(body);
  if (!json.ok()) return json.status().WithContext("request body");
  const JsonValue& value = (*json)["value"];
  const bool number = std::holds_alternative<int64_t>(value.value_);
  if (json->object().size() != 2 || (*json)["key"].string().empty() ||
      !(number || std::holds_alternative<std::string>(value.value_))) {
    return Bad("expected only \"key\" and \"value\" (a number or a string)");
  }
  SettingRequest request;
  request.key = (*json)["key"].string();
  request.value = number ? StrCat(value.number()) : std::string(value.string());
  Result<net::SettingChange> change = ParseSetting(request.key, request.value);
  if (!change.ok()) return change.status();
  request.change = std::move(*change);
  return request;
}

// Refuses quorums that with the nodes that answer now would stop what goes on.
Status CheckQuorum(ClusterSnapshot cluster, const SettingRequest& wanted) {
  const bool reads = wanted.change.setting == net::RingSetting::kReadQuorum;
  if (!reads && wanted.change.setting != net::RingSetting::kWriteQuorum) return Status::Ok();
  const ClusterHealth before = HealthOf(cluster);
  net::Ring ring = *cluster.ring;
  (reads ? ring.read_quorum : ring.write_quorum) = static_cast<unsigned>(wanted.change.number);
  cluster.ring = std::make_shared<const net::Ring>(std::move(ring));
  const ClusterHealth after = HealthOf(cluster);
  if (reads ? after.reads || !before.reads : after.writes || !before.writes) return Status::Ok();
  return {StatusCode::kAlreadyInUse,
          StrCat(wanted.key, " ", wanted.value, " would stop ", reads ? "reads" : "writes",
                 " of some words immediately because too few nodes are up; start the down nodes "
                 "first (see 'trifecta cluster-status')")};
}

void Set(const ApiContext& context, const Request& request, Response& response) {
  const std::optional<std::string> body = ReadChangeBody(request, &response);
  if (!body) return;
  const Result<SettingRequest> wanted = ReadSetting(*body);
  if (!wanted.ok()) {
    response = net::ResponseFor(wanted.status());
    return;
  }
  context.logger->Info(StrCat(wanted->key, " = ", Shown(wanted->value),
                              " requested for the cluster by ", request.remote));
  const ClusterSnapshot cluster = SnapshotOf(context, request);
  if (Status allowed = CheckQuorum(cluster, *wanted); !allowed.ok()) {
    response = ChangeProblem(allowed);
    return;
  }
  if (Status done = context.admin->Set(wanted->change, request.deadline); !done.ok()) {
    response = ProposalProblem(context, cluster, done);
    return;
  }
  // Copies are made or dropped from now on.
  const bool copies = wanted->change.setting == net::RingSetting::kReplicationFactor;
  response.status = copies ? 202 : 200;
  JsonWriter json;
  json.BeginObject().Key("operation").String("set").Key("key").String(wanted->key);
  json.Key("value").String(wanted->value).Key("notes").BeginArray();
  if (copies && wanted->change.number > HealthOf(cluster).copies) {
    if (const std::string waits = CopiesWaitFor(cluster); !waits.empty()) json.String(waits);
  }
  response.body = json.EndArray().EndObject().Take();
}

// Notes for people: what the cluster can do now, and cannot while the node is drained.
void WriteLack(ClusterSnapshot cluster, const NodeSnapshot& node, JsonWriter* json) {
  const ClusterHealth before = HealthOf(cluster);
  for (NodeSnapshot& one : cluster.nodes) {
    if (one.member.id != node.member.id) continue;
    one.status.reset();
    one.self = false;
    one.liveness = net::Liveness::kLeft;
  }
  const ClusterHealth health = HealthOf(cluster);
  json->Key("notes").BeginArray();
  if (health.partitions_without_reads > before.partitions_without_reads) {
    json->String("without this node some words cannot be read");
  }
  if (health.partitions_without_writes > before.partitions_without_writes) {
    json->String("without this node some words cannot be written");
  }
  json->EndArray();
}

// Answers while this node drains, too, so that a repeated request gets the same answer.
void DrainNode(const ApiContext& context, const Request& request, Response& response) {
  const Phase phase = context.readiness->phase();
  if (phase == Phase::kRecovering || phase == Phase::kFailed) {
    response = net::ResponseFor(context.readiness->Check());
    return;
  }
  const std::optional<ChangeRequest> change = ReadChange(request, "node", &response);
  if (!change) return;
  const ClusterSnapshot cluster = SnapshotOf(context, request);
  const NodeSnapshot* node =
      FindNode(cluster, change->node.empty() ? context.node_id : change->node);
  if (node == nullptr) {
    response = NodeNotFound(change->node);
    return;
  }
  Status done;
  if (node->member.state == net::MemberState::kJoining) {
    done = Status(StatusCode::kAlreadyInUse, StrCat("node ", node->member.address,
                                                    " is joining and does not serve requests yet"));
  } else if (!node->answers() && node->liveness != net::Liveness::kLeft) {
    done = Status(StatusCode::kAlreadyInUse,
                  StrCat("node ", node->member.address, " is not responding"));
  } else if (!change->dry_run) {
    context.logger->Info(
        StrCat("drain of node ", node->member.address, " requested by ", request.remote));
    done = context.admin->Drain(node->member.id, request.deadline);
  }
  if (!done.ok()) {
    response = ChangeProblem(done);
    return;
  }
  JsonWriter json;
  BeginAnswer("drain", *node, change->dry_run, &json);
  WriteLack(cluster, *node, &json);
  response.status = change->dry_run ? 200 : 202;
  response.body = json.EndObject().Take();
}

Response RepairAnswer(const RepairState& state, int status) {
  JsonWriter json;
  json.BeginObject().Key("operation").String("repair").Key("run").Number(state.run);
  json.Key("running").Bool(state.running).Key("prefix").String(state.prefix);
  json.Key("peers").Number(uint64_t{state.peers});
  json.Key("peers_done").Number(uint64_t{state.peers_done});
  json.Key("fetched").Number(state.fetched).Key("sent").Number(state.sent);
  json.Key("whole").Bool(state.whole).Key("failures").BeginArray();
  for (const std::string& failure : state.failures) json.String(failure);
  Response response;
  response.status = status;
  response.body = json.EndArray().EndObject().Take();
  return response;
}

void BeginRepair(const ApiContext& context, const Request& request, Response& response) {
  const std::optional<ChangeRequest> change = ReadChange(request, "prefix", &response);
  if (!change) return;
  const Result<RepairState> begun = context.repair->Begin(change->prefix, change->dry_run);
  response = begun.ok() ? RepairAnswer(*begun, change->dry_run ? 200 : 202)
             : begun.status().code() == StatusCode::kUnavailable ? net::ResponseFor(begun.status())
                                                                 : ChangeProblem(begun.status());
}

void ShowRepair(const ApiContext& context, const Request&, Response& response) {
  response = RepairAnswer(context.repair->State(), 200);
}

ApiRoute DrainRoute() {
  ApiRoute route{"POST", "/api/v1/cluster/drain", DrainNode, {}};
  route.needs_ready = false;
  return route;
}

}  // namespace

std::vector<ApiRoute> ClusterChangeRoutes() {
  return {{"POST", "/api/v1/cluster/decommission", Decommission, {}},
          {"POST", "/api/v1/cluster/remove", Remove, {}},
          {"POST", "/api/v1/cluster/replace", Replace, {}},
          {"POST", "/api/v1/cluster/recover", Recover, {}},
          {"POST", "/api/v1/cluster/set", Set, {}},
          {"POST", "/api/v1/cluster/repair", BeginRepair, {}},
          {"GET", "/api/v1/cluster/repair", ShowRepair, {}},
          DrainRoute()};
}

}  // namespace trifecta::daemon
