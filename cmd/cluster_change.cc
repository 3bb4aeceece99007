// cluster decommission and cluster remove: a node leaves the cluster. The command asks one node to
// begin the change, then follows the change in the cluster's document until it is done. The change
// goes on by itself, whether somebody follows it or not.
#include "cmd/cli/command.h"
#include "cmd/cluster_progress.h"
#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::cmd {
namespace {

// A change, as the node that began it describes it.
struct Change {
  std::string verb;  // "decommission" or "remove"
  std::string id, address;
  uint64_t ring_epoch = 0;
  std::string plan;  // see PlanText
  bool is_done = false;

  const char* noun() const { return verb == "remove" ? "removal" : "decommission"; }
};

// What moves where, and notes about it, a line each.
std::string PlanText(const Change& change, const JsonValue& plan) {
  std::string text = StrCat("node ", change.address, " (", change.id, ") has replicas of ",
                            CountedNoun(plan["partitions"].number(), "partition"));
  if (plan["moves"].array().empty()) text += "; no new replicas are needed";
  text.push_back('\n');
  for (const JsonValue& move : plan["moves"].array()) {
    text += StrCat("  ", CountedNoun(move["partitions"].number(), "partition"), " to ",
                   Escaped(move["to"].string()), "\n");
  }
  for (const JsonValue& note : plan["notes"].array()) {
    text += StrCat("note: ", Escaped(note.string()), "\n");
  }
  return text;
}

Result<Change> ParseChange(std::string verb, std::string_view document) {
  const auto json = ParseJson(document);
  if (!json.ok() || (*json)["node"]["id"].string().empty()) {
    return Status(StatusCode::kInternal, "invalid response: no node is identified");
  }
  Change change{std::move(verb),
                Escaped((*json)["node"]["id"].string()),
                Escaped((*json)["node"]["address"].string()),
                (*json)["ring_epoch"].number(),
                {}};
  change.plan = PlanText(change, *json);
  change.is_done = (*json)["done"].boolean();
  return change;
}

int TellEnd(Context& context, const Change& change) {
  Output& out = context.out();
  if (out.json()) {
    JsonWriter json;
    json.BeginObject().Key("operation").String(change.verb).Key("node").BeginObject();
    json.Key("id").String(change.id).Key("address").String(change.address).EndObject();
    json.Key("done").Bool(true);
    out.Data(json.EndObject().Take() + "\n");
  } else {
    out.Data(
        StrCat("node ", change.address, " has left the cluster",
               change.verb == "decommission" ? "; its trifectad exits automatically\n" : "\n"));
  }
  return kExitDone;
}

// How far the change is, by the cluster's document.
ClusterStep StepOf(const Change& change, const ClusterDocument& cluster) {
  using Step = ClusterStep;
  if (cluster.ring_epoch < change.ring_epoch) return Step{};
  if (cluster.change && cluster.change->node == change.id) {
    return Step{
        .line = StrCat(CountedNoun(cluster.change->partitions_left, "partition"), " left to move")};
  }
  for (const NodeEntry& node : cluster.nodes) {
    if (node.id == change.id) return Step{.end = Step::End::kGivenUp};
  }
  return Step{.end = Step::End::kDone};
}

int Follow(Context& context, const Change& change) {
  const ClusterStep last = FollowCluster(
      &context, [&](const ClusterDocument& cluster) { return StepOf(change, cluster); });
  using End = ClusterStep::End;
  switch (last.end) {
    case End::kDone:
      return TellEnd(context, change);
    case End::kGivenUp:
      return context.out().Fail({kExitServerError, "given_up",
                                 StrCat("the ", change.noun(), " of node ", change.address,
                                        " was aborted; the node is still a member"),
                                 "See the node logs for the cause."});
    case End::kInterrupted:
      return context.out().Fail({kExitInterrupted, "interrupted",
                                 StrCat("interrupted; the ", change.noun(), " of node ",
                                        change.address, " continues in the background"),
                                 "'trifecta cluster-status' shows the progress."});
    case End::kOpen:
      break;
  }
  const Error why = context.Explain(context.client().problem());
  return context.out().Fail(
      {why.exit_status, why.code,
       StrCat(why.message, "; the ", change.noun(), " of node ", change.address, " continues"),
       "'trifecta cluster-status' shows the progress."});
}

int RunChange(Context& context, const std::string& verb, const std::string& node) {
  Output& out = context.out();
  const bool dry_run = context.arguments().Has("dry-run");
  net::Problem refusal;
  const auto document = ChangeInTurn(&context, verb, NodeChangeBody(node, dry_run), &refusal);
  if (!document) return context.Fail(refusal);
  const auto change = ParseChange(verb, *document);
  if (!change.ok()) {
    return context.FailResponse(change.status().message());
  }
  if (dry_run) {
    out.Data(out.json() ? *document + "\n" : change->plan);
    return kExitDone;
  }
  if (change->is_done) return TellEnd(context, *change);
  if (!out.json()) out.Note(change->plan.substr(0, change->plan.size() - 1));
  context.client().LearnNodes();  // the node that answers may be the one that leaves
  return Follow(context, *change);
}

}  // namespace

int RunClusterDecommission(Context& context) {
  return RunChange(context, "decommission", context.arguments().positional.at(0));
}

// One after the other: the copies of the first are made while the others are down, and none of them
// gets any.
int RunClusterRemove(Context& context) {
  const std::vector<std::string>& nodes = context.arguments().positional;
  for (size_t i = 0; i < nodes.size(); ++i) {
    const int status = RunChange(context, "remove", nodes[i]);
    if (status == kExitDone) continue;
    for (size_t left = i + 1; left < nodes.size(); ++left) {
      context.out().Note(StrCat("node ", Escaped(nodes[left]), " was not removed"));
    }
    return status;
  }
  return kExitDone;
}

}  // namespace trifecta::cmd
