// cluster resume-expiry: confirms the cluster time after a large step forward.
#include "cmd/cli/command.h"
#include "storage/json/json.h"

namespace trifecta::cmd {

int RunClusterResumeExpiry(Context& context) {
  Output& out = context.out();
  const auto response = context.client().ChangeCluster("resume-expiry", "{}");
  if (!response.ok()) return context.FailCall();
  const Result<JsonValue> json = ParseJson(*response);
  if (!json.ok()) return context.FailResponse("invalid response");
  const JsonValue::Array& unconfirmed = (*json)["notes"].array();
  if (out.json()) {
    out.Data(*response + "\n");
  } else {
    for (const JsonValue& note : unconfirmed) out.Note(Escaped(note.string()));
    if (unconfirmed.empty()) out.Data("expiry runs on all nodes\n");
  }
  return unconfirmed.empty() ? kExitDone : kExitPartial;
}

}  // namespace trifecta::cmd
