// cluster drain: a node takes no more requests. The command asks any node what would not work
// without that one, and then to begin the drain, and asks the draining node itself how far it is:
// that node still answers questions about its health.
#include <chrono>
#include <optional>

#include "cmd/cli/command.h"
#include "cmd/cluster_document.h"
#include "cmd/cluster_progress.h"
#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::cmd {
namespace {

using std::chrono::steady_clock;

// From one look to the next, and for how long the node may fail to answer.
constexpr std::chrono::milliseconds kDrainPause{200};
constexpr std::chrono::seconds kDrainPatience{10};

struct Drained {
  std::string id, address;
  std::vector<std::string> notes;
};

Result<Drained> Parse(std::string_view document) {
  auto json = ParseJson(document);
  if (!json.ok() || (*json)["node"]["address"].string().empty()) {
    return Status(StatusCode::kInternal, "invalid response: no node is identified");
  }
  Drained node{Escaped((*json)["node"]["id"].string()),
               std::string((*json)["node"]["address"].string()),
               {}};
  for (const JsonValue& note : (*json)["notes"].array()) {
    node.notes.push_back(StrCat("note: ", Escaped(note.string())));
  }
  return node;
}

// The id of the node to drain. Without a name in the request, "the node that answers" would be
// drained; and when an answer is lost and the request repeated, another node may answer.
std::optional<std::string> NodeOf(Context& context, int* failed) {
  if (!context.arguments().positional.empty()) return context.arguments().positional[0];
  auto document = context.client().Cluster();
  if (!document.ok()) {
    *failed = context.FailCall();
    return std::nullopt;
  }
  const auto cluster = ParseCluster(*document);
  if (const NodeEntry* self = cluster.ok() ? cluster->self() : nullptr) return self->id;
  *failed = context.FailResponse("invalid response: the node does not identify itself");
  return std::nullopt;
}

// The node's own sentence, when its answer to /ready says that it is drained.
std::optional<std::string> DrainedBy(std::string_view ready) {
  auto json = ParseJson(ready);
  if (!json.ok() || !(*json)["drained"].boolean()) return std::nullopt;
  const auto& reasons = (*json)["reasons"].array();
  return reasons.empty() ? "drained" : Escaped(reasons.front().string());
}

// `self`: the node that context.client() has asked is the one that drains.
int Follow(Context& context, const Drained& node, bool self) {
  Output& out = context.out();
  const std::unique_ptr<net::Client> client = context.MakeClientOf(node.address, self);
  steady_clock::time_point give_up = steady_clock::now() + kDrainPatience;
  bool has_begun = false;
  while (true) {
    bool ready = false;
    auto answer = client->Ready(&ready);
    if (answer.ok() && ready) {
      if (has_begun || steady_clock::now() > give_up) {
        return out.Fail(
            {kExitServerError, "not_drained",
             StrCat("node ", Escaped(node.address),
                    " is accepting requests: it was restarted before the drain finished"),
             "Run the command again to drain it."});
      }
    } else if (answer.ok()) {
      has_begun = true;
      give_up = steady_clock::now() + kDrainPatience;
      if (const auto said = DrainedBy(*answer)) {
        if (!out.json()) {
          out.Data(StrCat("node ", Escaped(node.address), ": ", *said, "\n"));
          return kExitDone;
        }
        JsonWriter json;
        json.BeginObject().Key("operation").String("drain").Key("node").BeginObject();
        json.Key("id").String(node.id).Key("address").String(node.address).EndObject();
        json.Key("done").Bool(true).Key("detail").String(*said);
        out.Data(json.EndObject().Take() + "\n");
        return kExitDone;
      }
    } else if (steady_clock::now() > give_up) {
      return context.Fail(client->problem());
    }
    if (!context.Pause(kDrainPause)) {
      return out.Fail({kExitInterrupted, "interrupted",
                       StrCat("interrupted; node ", Escaped(node.address), " continues to drain"),
                       "Its /ready endpoint shows the progress."});
    }
  }
}

}  // namespace

int RunClusterDrain(Context& context) {
  Output& out = context.out();
  const bool dry_run = context.arguments().Has("dry-run");
  int failed = kExitDone;
  const std::optional<std::string> name = NodeOf(context, &failed);
  if (!name) return failed;
  auto document = context.client().ChangeCluster("drain", NodeChangeBody(*name, true));
  if (!document.ok()) return context.FailCall();
  const auto node = Parse(*document);
  if (!node.ok()) {
    return context.FailResponse(node.status().message());
  }
  if (dry_run) {
    std::string text = StrCat("node ", Escaped(node->address), " (", node->id,
                              ") would stop accepting requests\n");
    for (const std::string& note : node->notes) text += note + "\n";
    out.Data(out.json() ? *document + "\n" : text);
    return kExitDone;
  }
  if (!out.json()) {
    for (const std::string& note : node->notes) out.Note(note);
  }
  if (!node->notes.empty()) {
    if (const auto refused = context.Confirm("drain the node anyway")) return *refused;
  }
  if (!context.client().ChangeCluster("drain", NodeChangeBody(*name, false)).ok())
    return context.FailCall();
  return Follow(context, *node, context.arguments().positional.empty());
}

}  // namespace trifecta::cmd
