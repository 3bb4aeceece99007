// cluster repair: each node in turn compares what it has with the other owners, and every
// difference is repaired on both sides. After the last node, every two owners have been compared.
#include <chrono>

#include "cmd/cli/command.h"
#include "cmd/cluster_document.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/json/json.h"

namespace trifecta::cmd {
namespace {

// From one look at a node's repair to the next.
constexpr std::chrono::milliseconds kRepairPause{200};

struct NodeRepair {
  const NodeEntry* node = nullptr;
  uint64_t peers = 0, fetched = 0, sent = 0;
  std::vector<std::string> failures;  // owners that could not be compared, and why
};

class RepairCommand {
 public:
  RepairCommand(Context* context, std::string prefix, bool dry_run)
      : context_(*context), prefix_(std::move(prefix)), dry_run_(dry_run) {}

  int Run() {
    auto document = context_.client().Cluster();
    if (!document.ok()) return context_.FailCall();
    auto cluster = ParseCluster(*document);
    if (!cluster.ok()) {
      return context_.FailResponse(cluster.status().message());
    }
    for (const NodeEntry& node : cluster->nodes) {
      if (node.is_search_node) continue;
      done_.push_back({&node, 0, 0, 0, {}});
      Repair(&done_.back());
      if (interrupted_) {
        return context_.out().Fail({kExitInterrupted, "interrupted",
                                    StrCat("interrupted; the repair of node ", node.address,
                                           " continues in the background"),
                                    "The remaining nodes were not repaired."});
      }
      Tell(done_.back());
    }
    return Conclude();
  }

 private:
  // Starts the repair of one node, and waits for its end.
  void Repair(NodeRepair* repair) {
    const std::unique_ptr<net::Client> client =
        context_.MakeClientOf(repair->node->address, repair->node->self);
    JsonWriter body;
    body.BeginObject().Key("prefix").String(prefix_).Key("dry_run").Bool(dry_run_).EndObject();
    auto answer = client->ChangeCluster("repair", body.Take());
    for (uint64_t run = 0;;) {
      if (!answer.ok()) return Fail(*client, repair);
      auto json = ParseJson(*answer);
      if (!json.ok() || (*json)["run"].is_null()) {
        return repair->failures.push_back("invalid response");
      }
      Take(*json, repair);
      const uint64_t now = (*json)["run"].number();
      if (now < run) return repair->failures.push_back("the node was restarted during the repair");
      run = now;
      if (dry_run_ || !(*json)["running"].boolean()) return;
      if (!context_.Pause(kRepairPause)) {
        interrupted_ = true;
        return;
      }
      answer = client->LastRepair();
    }
  }

  void Take(const JsonValue& json, NodeRepair* repair) {
    repair->peers = json["peers"].number();
    repair->fetched = json["fetched"].number();
    repair->sent = json["sent"].number();
    repair->failures = EscapedStrings(json["failures"]);
  }

  void Fail(const net::Client& client, NodeRepair* repair) {
    interrupted_ = client.problem().code == "interrupted";
    repair->failures.push_back(context_.Explain(client.problem()).message);
  }

  void Tell(const NodeRepair& repair) {
    Output& out = context_.out();
    if (out.json()) return;
    for (const std::string& failure : repair.failures) {
      out.Warn(StrCat("node ", repair.node->address, ": ", failure));
    }
    if (dry_run_ && repair.failures.empty()) {
      out.Data(StrCat("node ", repair.node->address, " would be compared with ", repair.peers,
                      repair.peers == 1 ? " other node\n" : " other nodes\n"));
    } else if (repair.failures.empty()) {
      out.Note(StrCat("node ", repair.node->address, ": ",
                      CountedNoun(repair.fetched, "entry", "entries"), " fetched, ",
                      Thousands(repair.sent), " sent"));
    }
  }

  int Conclude() {
    Output& out = context_.out();
    uint64_t entries = 0;
    size_t whole = 0;
    for (const NodeRepair& repair : done_) {
      entries += repair.fetched + repair.sent;
      whole += repair.failures.empty();
    }
    if (out.json()) {
      WriteJson(entries, whole);
    } else if (!dry_run_) {
      out.Data(StrCat(CountedNoun(entries, "entry", "entries"), " sent between nodes; ", whole,
                      " of ", done_.size(), " nodes match the other replicas\n"));
    }
    return whole == done_.size() ? kExitDone : kExitPartial;
  }

  void WriteJson(uint64_t entries, size_t whole) {
    JsonWriter json;
    json.BeginObject().Key("operation").String("repair").Key("prefix").String(prefix_);
    json.Key("dry_run").Bool(dry_run_).Key("entries").Number(entries);
    json.Key("whole").Bool(whole == done_.size()).Key("nodes").BeginArray();
    for (const NodeRepair& repair : done_) {
      json.BeginObject().Key("id").String(repair.node->id);
      json.Key("address").String(repair.node->address).Key("peers").Number(repair.peers);
      json.Key("fetched").Number(repair.fetched).Key("sent").Number(repair.sent);
      json.Key("failures").Strings(repair.failures).EndObject();
    }
    context_.out().Data(json.EndArray().EndObject().Take() + "\n");
  }

  Context& context_;
  const std::string prefix_;
  const bool dry_run_;
  bool interrupted_ = false;
  std::vector<NodeRepair> done_;
};

}  // namespace

int RunClusterRepair(Context& context) {
  const auto& given = context.arguments().positional;
  const std::string prefix = given.empty() ? "" : given[0];
  const Status valid = ValidatePrefix(prefix);
  if (!valid.ok()) return context.FailUsage(valid);
  return RepairCommand(&context, prefix, context.arguments().Has("dry-run")).Run();
}

}  // namespace trifecta::cmd
