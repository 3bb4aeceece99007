// cluster set: changes a setting that belongs to the whole cluster.
#include "cmd/cli/command.h"
#include "cmd/cluster_progress.h"
#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::cmd {

int RunClusterSet(Context& context) {
  Output& out = context.out();
  const std::string& key = context.arguments().positional.at(0);
  const std::string& value = context.arguments().positional.at(1);
  JsonWriter body;
  body.BeginObject().Key("key").String(key).Key("value").String(value).EndObject();
  net::Problem refusal;
  const auto answer = ChangeInTurn(&context, "set", body.Take(), &refusal);
  if (!answer) return context.Fail(refusal);
  if (out.json()) {
    out.Data(*answer + "\n");
    return kExitDone;
  }
  out.Data(StrCat(key, " is ", value.empty() ? "empty" : value, " for the whole cluster\n"));
  const auto json = ParseJson(*answer);
  if (!json.ok()) return kExitDone;
  for (const JsonValue& note : (*json)["notes"].array()) out.Note(Escaped(note.string()));
  return kExitDone;
}

}  // namespace trifecta::cmd
