#include "cmd/cluster_progress.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::cmd {
namespace {

using std::chrono::steady_clock;

// From one document to the next. Each costs a question to every node, and a person waits for it.
constexpr std::chrono::milliseconds kPause{500};
constexpr std::chrono::seconds kPatience{30};

}  // namespace

ClusterStep FollowCluster(Context* context,
                          const std::function<ClusterStep(const ClusterDocument&)>& judge) {
  using End = ClusterStep::End;
  Output& out = context->out();
  steady_clock::time_point give_up = steady_clock::now() + kPatience;
  bool is_shown = false;
  while (true) {
    ClusterStep step;
    const Result<std::string> document = context->client().Cluster();
    if (document.ok()) {
      if (const auto cluster = ParseCluster(*document); cluster.ok()) step = judge(*cluster);
      give_up = steady_clock::now() + kPatience;
    }
    const bool is_lost = !document.ok() && steady_clock::now() > give_up;
    if (!is_lost && step.end == End::kOpen && !context->Pause(kPause)) step.end = End::kInterrupted;
    if (is_lost || step.end != End::kOpen) {
      if (is_shown) out.RawError("\r\x1b[K");
      return step;
    }
    if (step.line.empty() || !out.err_is_terminal() || out.quiet()) continue;
    const auto columns = static_cast<size_t>(std::max(1, out.err_columns() - 1));
    out.RawError(StrCat("\r\x1b[K", step.line.substr(0, columns)));
    is_shown = true;
  }
}

std::optional<std::string> ChangeInTurn(Context* context, std::string_view verb,
                                        const std::string& body, net::Problem* refusal) {
  using Step = ClusterStep;
  bool told = false;
  do {
    Result<std::string> answer = context->client().ChangeCluster(verb, body);
    if (answer.ok()) return std::move(*answer);
    *refusal = context->client().problem();
    const auto problem = ParseJson(refusal->body);
    if (!problem.ok() || !(*problem)["change_under_way"].boolean()) return std::nullopt;
    if (!std::exchange(told, true)) {
      context->out().Note("waiting for another cluster change to finish");
    }
    const Step last = FollowCluster(context, [](const ClusterDocument& now) {
      if (!now.change) return Step{.end = Step::End::kDone};
      return Step{.line =
                      StrCat(Thousands(now.change->partitions_left), " partitions left to move")};
    });
    if (last.end != Step::End::kDone) return std::nullopt;
  } while (context->Pause(kPause));
  return std::nullopt;
}

std::string NodeChangeBody(const std::string& node, bool dry_run) {
  JsonWriter json;
  json.BeginObject().Key("node").String(node).Key("dry_run").Bool(dry_run);
  return json.EndObject().Take();
}

}  // namespace trifecta::cmd
