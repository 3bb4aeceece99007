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
#include "daemon/admin/cluster_snapshot.h"
#include "daemon/admin/leave_plan.h"
#include "daemon/admin/recover_plan.h"
#include "daemon/admin/repair_control.h"
#include "daemon/api/admin_request.h"
#include "daemon/api/parameters.h"
#include "daemon/api/readiness.h"
#include "daemon/api/routes.h"
#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::daemon {
namespace {

using net::Request;
using net::Response;

// A route handler that reads the body, parses it with Parse and responds with Handle's result.
template <auto Parse, auto Handle>
void WithBody(const ApiContext& context, const Request& request, Response& response) {
  std::string room;
  const std::optional<std::string_view> body = SmallBodyOf(request, &room, &response);
  if (!body) return;
  const auto wanted = Parse(*body);
  response = wanted.ok() ? Handle(context, request, *wanted) : net::ResponseFor(wanted.status());
}

// Closes the open object and responds with it.
Response ObjectResponse(int status, JsonWriter* json) {
  Response response;
  response.status = status;
  response.body = json->EndObject().Take();
  return response;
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

// The problem for a name that matches no node, or several.
Response UnknownNode(const ClusterSnapshot& cluster, const std::string& name) {
  std::string ids;
  for (const NodeSnapshot* const node : NodesAt(cluster, name)) {
    ids += StrCat(ids.empty() ? "" : " and ", node->member.id.ToString(),
                  node->answers() ? " (up)" : " (not responding)");
  }
  if (ids.empty()) return NodeNotFound(name);
  return net::ResponseFor(
      BadBody(StrCat("two nodes have the address ", name, ": ", ids, "; specify the node by ID")));
}

// Calls Handle with the node that the request names.
template <auto Handle>
Response WithNode(const ApiContext& context, const Request& request, const AdminRequest& wanted) {
  if (wanted.node.empty()) {
    return net::ResponseFor(BadBody("\"node\" is missing; give an ID or address"));
  }
  const ClusterSnapshot cluster = SnapshotOf(context, request);
  const NodeSnapshot* node = FindNode(cluster, wanted.node);
  if (node == nullptr) return UnknownNode(cluster, wanted.node);
  return Handle(context, request, cluster, *node, wanted.dry_run);
}

template <bool IsRemoval>
Response Leave(const ApiContext& context, const Request& request, const ClusterSnapshot& cluster,
               const NodeSnapshot& node, bool dry_run) {
  const std::string_view name = IsRemoval ? "remove" : "decommission";
  const LeaveCheck check = IsRemoval ? CheckRemove : CheckDecommission;
  const Result<LeavePlan> plan = PlanLeave(*cluster.ring, node.member.id, DownIn(cluster));
  Status allowed = check(cluster, node);
  if (allowed.ok()) allowed = plan.status();
  if (allowed.ok() && !dry_run) {
    context.logger->Info(StrCat(name, " of node ", node.member.address, " (",
                                node.member.id.ToString(), ") requested by ", request.remote));
    allowed = context.admin->BeginLeave(node.member.id, request.deadline);
  }
  if (!allowed.ok()) {
    const ClusterSnapshot now = SnapshotOf(context, request);  // that change may have just begun
    const NodeSnapshot* const still = now.Find(node.member.number);
    const bool waits = still != nullptr && WaitsForChange(check, now, *still);
    return ChangeProblem(allowed, waits ? R"("change_under_way":true)" : "");
  }
  JsonWriter json;
  BeginAnswer(name, node, dry_run, &json);
  json.Key("ring_epoch").Number(uint64_t{context.members->LocalSnapshot().ring->epoch});
  WritePlan(*plan, &json);
  if (node.member.is_search_node() && !dry_run) json.Key("done").Bool(true);
  return ObjectResponse(dry_run ? 200 : 202, &json);
}

// The node to replace is down, as one to be removed is; nothing moves before another node joins.
Response Replace(const ApiContext& context, const Request& request, const ClusterSnapshot& cluster,
                 const NodeSnapshot& node, bool dry_run) {
  if (node.member.is_search_node()) {
    return ChangeProblem(InvalidArgument(
        StrCat("node ", node.member.address,
               " is a search node and needs no replacement; just start another one")));
  }
  if (Status allowed = CheckRemove(cluster, node); !allowed.ok()) return ChangeProblem(allowed);
  if (!dry_run) {
    context.logger->Info(StrCat("replacement of node ", node.member.address, " (",
                                node.member.id.ToString(), ") requested by ", request.remote));
    const Status done = context.admin->AwaitReplacement(node.member.id, request.deadline);
    if (!done.ok()) return ProposalProblem(context, cluster, done);
  }
  JsonWriter json;
  BeginAnswer("replace", node, dry_run, &json);
  return ObjectResponse(200, &json);
}

void WriteMembers(std::string_view key, const std::vector<net::Member>& members, JsonWriter* json) {
  json->Key(key).BeginArray();
  for (const net::Member& member : members) {
    json->BeginObject().Key("id").String(member.id.ToString());
    json->Key("address").String(member.address).EndObject();
  }
  json->EndArray();
}

// Whoever asks names the nodes that are given up: what a dry run has shown may have changed since.
Response Recover(const ApiContext& context, const Request& request, const AdminRequest& wanted) {
  const ClusterSnapshot cluster = SnapshotOf(context, request);
  const RecoverPlan plan = PlanRecover(cluster);
  std::vector<net::NodeId> lost;
  std::vector<std::string> names;
  for (const net::Member& member : plan.lost) {
    lost.push_back(member.id);
    names.push_back(member.id.ToString());
  }
  if (Status allowed = CheckRecover(cluster); !allowed.ok()) return ChangeProblem(allowed);
  if (!wanted.dry_run) {
    if (!std::ranges::is_permutation(names, wanted.lost)) {
      return ChangeProblem({StatusCode::kAlreadyInUse,
                            "the listed nodes differ from the unresponsive nodes; check 'trifecta "
                            "cluster-status' and retry"});
    }
    context.logger->Warning(StrCat("recovery without ", lost.size(), " of ",
                                   cluster.ring->CountReplicas(), " nodes requested by ",
                                   request.remote));
    const Status done = context.admin->Recover(lost, request.deadline);
    if (!done.ok()) return ChangeProblem(done);
  }
  JsonWriter json;
  json.BeginObject().Key("operation").String("recover").Key("dry_run").Bool(wanted.dry_run);
  json.Key("id").String(context.members->LocalSnapshot().ring->cluster_id.ToString());
  WriteMembers("nodes", plan.survivors, &json);
  WriteMembers("lost", plan.lost, &json);
  json.Key("partitions").Number(uint64_t{cluster.ring->partitions.size()});
  json.Key("partitions_lost").Number(uint64_t{plan.partitions_lost});
  json.Key("partitions_incomplete").Number(uint64_t{plan.partitions_incomplete});
  return ObjectResponse(200, &json);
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

Response Set(const ApiContext& context, const Request& request, const SettingRequest& wanted) {
  context.logger->Info(StrCat(wanted.key, " = ", Shown(wanted.value),
                              " requested for the cluster by ", request.remote));
  const ClusterSnapshot cluster = SnapshotOf(context, request);
  if (Status allowed = CheckQuorum(cluster, wanted); !allowed.ok()) return ChangeProblem(allowed);
  if (Status done = context.admin->Set(wanted.change, request.deadline); !done.ok()) {
    return ProposalProblem(context, cluster, done);
  }
  // Copies are made or dropped from now on.
  const bool copies = wanted.change.setting == net::RingSetting::kReplicationFactor;
  JsonWriter json;
  json.BeginObject().Key("operation").String("set").Key("key").String(wanted.key);
  json.Key("value").String(wanted.value).Key("notes").BeginArray();
  if (copies && wanted.change.number > HealthOf(cluster).copies) {
    if (const std::string waits = CopiesWaitFor(cluster); !waits.empty()) json.String(waits);
  }
  return ObjectResponse(copies ? 202 : 200, &json.EndArray());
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

Response DrainNode(const ApiContext& context, const Request& request, const AdminRequest& wanted) {
  const ClusterSnapshot cluster = SnapshotOf(context, request);
  const NodeSnapshot* node = FindNode(cluster, wanted.node.empty() ? context.node_id : wanted.node);
  if (node == nullptr) return NodeNotFound(wanted.node);
  Status done;
  if (node->member.state == net::MemberState::kJoining) {
    done = Status(StatusCode::kAlreadyInUse, StrCat("node ", node->member.address,
                                                    " is joining and does not serve requests yet"));
  } else if (!node->answers() && node->liveness != net::Liveness::kLeft) {
    done = Status(StatusCode::kAlreadyInUse,
                  StrCat("node ", node->member.address, " is not responding"));
  } else if (!wanted.dry_run) {
    context.logger->Info(
        StrCat("drain of node ", node->member.address, " requested by ", request.remote));
    done = context.admin->Drain(node->member.id, request.deadline);
  }
  if (!done.ok()) return ChangeProblem(done);
  JsonWriter json;
  BeginAnswer("drain", *node, wanted.dry_run, &json);
  WriteLack(cluster, *node, &json);
  return ObjectResponse(wanted.dry_run ? 200 : 202, &json);
}

// Answers while this node drains, too, so that a repeated request gets the same answer.
void DrainIfStarted(const ApiContext& context, const Request& request, Response& response) {
  const Phase phase = context.readiness->phase();
  if (phase == Phase::kRecovering || phase == Phase::kFailed) {
    response = net::ResponseFor(context.readiness->Check());
    return;
  }
  WithBody<ParseNodeRequest, DrainNode>(context, request, response);
}

Response RepairAnswer(const RepairState& state, int status) {
  JsonWriter json;
  json.BeginObject().Key("operation").String("repair").Key("run").Number(state.run);
  json.Key("running").Bool(state.running).Key("prefix").String(state.prefix);
  json.Key("peers").Number(uint64_t{state.peers});
  json.Key("peers_done").Number(uint64_t{state.peers_done});
  json.Key("fetched").Number(state.fetched).Key("sent").Number(state.sent);
  json.Key("whole").Bool(state.whole).Key("failures").Strings(state.failures);
  return ObjectResponse(status, &json);
}

Response BeginRepair(const ApiContext& context, const Request&, const AdminRequest& wanted) {
  const Result<RepairState> begun = context.repair->Begin(wanted.prefix, wanted.dry_run);
  if (begun.ok()) return RepairAnswer(*begun, wanted.dry_run ? 200 : 202);
  const Status status = begun.status();
  return status.code() == StatusCode::kUnavailable ? net::ResponseFor(status)
                                                   : ChangeProblem(status);
}

void ResumeExpiry(const ApiContext& context, const Request& request, Response& response) {
  constexpr std::chrono::seconds kPatience{1};
  context.logger->Info(StrCat("resumption of expiry requested by ", request.remote));
  context.members->ResumeExpiry(
      std::min(request.deadline, std::chrono::steady_clock::now() + kPatience));
  JsonWriter json;
  json.BeginObject().Key("operation").String("resume-expiry").Key("notes").BeginArray();
  const ClusterSnapshot cluster = SnapshotOf(context, request);
  for (const NodeSnapshot& node : cluster.nodes) {
    if (node.status && node.status->clocks && node.status->clocks->expiry_hold == 0) continue;
    json.String(
        StrCat("node ", node.member.address, " did not confirm; repeat this when it is up"));
  }
  response = ObjectResponse(200, &json.EndArray());
}

void ShowRepair(const ApiContext& context, const Request&, Response& response) {
  response = RepairAnswer(context.repair->State(), 200);
}

}  // namespace

std::vector<ApiRoute> ClusterChangeRoutes() {
  ApiRoute drain{"POST", "/api/v1/cluster/drain", DrainIfStarted, {}};
  drain.needs_ready = false;
  return {{"POST",
           "/api/v1/cluster/decommission",
           WithBody<ParseNodeRequest, WithNode<Leave<false>>>,
           {}},
          {"POST", "/api/v1/cluster/remove", WithBody<ParseNodeRequest, WithNode<Leave<true>>>, {}},
          {"POST", "/api/v1/cluster/replace", WithBody<ParseNodeRequest, WithNode<Replace>>, {}},
          {"POST", "/api/v1/cluster/recover", WithBody<ParseRecoverRequest, Recover>, {}},
          {"POST", "/api/v1/cluster/set", WithBody<ParseSettingRequest, Set>, {}},
          {"POST", "/api/v1/cluster/repair", WithBody<ParseRepairRequest, BeginRepair>, {}},
          {"POST", "/api/v1/cluster/resume-expiry", ResumeExpiry, {}},
          {"GET", "/api/v1/cluster/repair", ShowRepair, {}},
          drain};
}

}  // namespace trifecta::daemon
