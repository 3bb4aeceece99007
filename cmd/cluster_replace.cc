// cluster replace: the next node that joins takes the place of a dead one.
#include "cmd/cli/command.h"
#include "cmd/cluster_progress.h"
#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::cmd {

int RunClusterReplace(Context& context) {
  Output& out = context.out();
  const bool dry_run = context.arguments().Has("dry-run");
  const std::string body = NodeChangeBody(context.arguments().positional.at(0), dry_run);
  net::Problem refusal;
  const auto answer = ChangeInTurn(&context, "replace", body, &refusal);
  if (!answer) return context.Fail(refusal);
  if (out.json()) {
    out.Data(*answer + "\n");
    return kExitDone;
  }
  const auto json = ParseJson(*answer);
  const std::string address = json.ok() ? Escaped((*json)["node"]["address"].string()) : "";
  if (address.empty()) {
    return context.FailResponse("invalid response: no node is identified");
  }
  out.Data(dry_run ? StrCat("node ", address, " can be replaced\n")
                   : StrCat("the next node that joins will replace node ", address,
                            "; start one with an empty data directory\n"));
  return kExitDone;
}

}  // namespace trifecta::cmd
