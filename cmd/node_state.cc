#include "cmd/node_state.h"

#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::cmd {
namespace {

constexpr std::chrono::milliseconds kWaitPause{100};

std::vector<std::string> ReasonsOf(const std::string& body) {
  auto json = ParseJson(body);
  if (!json.ok()) return {};
  std::vector<std::string> reasons = EscapedStrings((*json)["reasons"]);
  if (reasons.empty() && !(*json)["detail"].string().empty()) {
    reasons.push_back(Escaped((*json)["detail"].string()));
  }
  return reasons;
}

Result<NodeState> AskOnce(Context& context) {
  NodeState state;
  auto body = context.client().Ready(&state.ready);
  if (!body.ok()) return body.status();
  state.document = "{}";
  if (!state.ready) {
    state.reasons = ReasonsOf(*body);
    return state;
  }
  auto document = context.client().Cluster();
  if (!document.ok()) return document.status();
  auto cluster = ParseCluster(*document);
  if (!cluster.ok()) return cluster.status();
  state.document = std::move(*document);
  state.cluster = std::move(*cluster);
  return state;
}

}  // namespace

std::string NodeState::Sentence() const {
  if (!ready) return reasons.empty() ? "not ready" : StrCat("not ready: ", StrJoin(reasons, "; "));
  if (cluster.healthy()) return "ready, cluster healthy";
  return StrCat("ready, cluster ", cluster.verdict,
                cluster.notes.empty() ? "" : StrCat(" (", cluster.notes[0], ")"));
}

Result<NodeState> AskNodeState(Context& context, bool (*enough)(const NodeState& state)) {
  std::chrono::milliseconds wait{0};
  if (context.arguments().Has("wait")) {
    const auto given = ParseDuration(context.arguments().Value("wait"));
    if (!given.ok()) return given.status().WithContext("option --wait");
    wait = *given;
  }
  const auto end = std::chrono::steady_clock::now() + wait;
  for (;;) {
    auto state = AskOnce(context);
    if (state.ok() && enough(*state)) return state;
    const bool interrupted = state.status().code() == StatusCode::kCancelled;
    if (interrupted || std::chrono::steady_clock::now() >= end) return state;
    context.Pause(kWaitPause);
  }
}

int FailNodeState(Context& context, const Status& status) {
  if (!context.client().problem().code.empty()) return context.FailCall();
  if (status.code() == StatusCode::kInvalidArgument) return context.FailUsage(status);
  return context.FailResponse(status.message());
}

}  // namespace trifecta::cmd
