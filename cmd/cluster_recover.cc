// cluster recover: the nodes that are left go on without a majority that is lost for good. The
// command shows what is lost, asks, and names the nodes that are given up: should another one have
// answered or fallen silent meanwhile, the cluster refuses.
#include "cmd/cli/command.h"
#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::cmd {
namespace {

std::string ListOf(const JsonValue& members) {
  std::string text;
  for (const JsonValue& member : members.array()) {
    text += StrCat("  ", Escaped(member["address"].string()), " (", Escaped(member["id"].string()),
                   ")\n");
  }
  return text;
}

std::string LossText(const JsonValue& plan) {
  const uint64_t partitions = plan["partitions"].number();
  const uint64_t lost = plan["partitions_lost"].number();
  const uint64_t incomplete = plan["partitions_incomplete"].number();
  std::string text = StrCat("Surviving nodes:\n", ListOf(plan["nodes"]), "Nodes to be evicted:\n",
                            ListOf(plan["lost"]));
  if (lost > 0) {
    text += StrCat("Data loss: ", Thousands(lost), " of ", Thousands(partitions),
                   " partitions have no surviving replica; all their words are lost.\n");
  }
  if (incomplete > 0) {
    text += StrCat("Possible data loss: ", Thousands(incomplete), " of ", Thousands(partitions),
                   " partitions have too few surviving replicas; recent writes that reached only "
                   "the evicted nodes are lost.\n");
  }
  // From here a machine that burned down looks like one behind a cut cable.
  return text +
         "Continue only if these machines are permanently lost. If they are only stopped or cut "
         "off from the network, start or reconnect them instead, and no data is lost.\n";
}

}  // namespace

int RunClusterRecover(Context& context) {
  Output& out = context.out();
  const bool dry_run = context.arguments().Has("dry-run");
  const auto planned = context.client().ChangeCluster("recover", R"({"dry_run":true})");
  if (!planned.ok()) return context.FailCall();
  const auto plan = ParseJson(*planned);
  if (!plan.ok() || (*plan)["lost"].array().empty()) {
    return context.FailResponse("invalid response: no lost node is listed");
  }
  if (dry_run) {
    out.Data(out.json() ? *planned + "\n" : LossText(*plan));
    return kExitDone;
  }
  if (!out.json()) out.RawError(LossText(*plan));
  if (const auto refused = context.Confirm("continue without the lost nodes")) return *refused;
  JsonWriter body;
  body.BeginObject().Key("lost").BeginArray();
  for (const JsonValue& member : (*plan)["lost"].array()) body.String(member["id"].string());
  body.EndArray().EndObject();
  const auto done = context.client().ChangeCluster("recover", body.Take());
  if (!done.ok()) return context.FailCall();
  out.Data(out.json() ? *done + "\n"
                      : "the cluster continues without the lost nodes; to reuse their machines, "
                        "start them with empty data directories\n");
  return kExitDone;
}

}  // namespace trifecta::cmd
