// cluster resume-expiry: confirms the cluster time after a large step forward.
#include "cmd/cli/command.h"
#include "net/json.h"

namespace trifecta::cmd {

int RunClusterResumeExpiry(Context& context) {
  Output& out = context.out();
  const auto response = context.client().ChangeCluster("resume-expiry", "{}");
  if (!response.ok()) return context.FailCall();
  out.Data(out.json() ? *response + "\n" : "expiry has resumed\n");
  if (const auto json = net::ParseJson(*response); json.ok() && !out.json()) {
    for (const net::JsonValue& note : (*json)["notes"].array()) out.Note(note.string());
  }
  return kExitDone;
}

}  // namespace trifecta::cmd
