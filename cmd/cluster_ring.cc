#include "cmd/cli/command.h"
#include "cmd/cluster_document.h"
#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::cmd {
namespace {

std::string Joined(const JsonValue& addresses) { return StrJoin(EscapedStrings(addresses), " "); }

}  // namespace

// "PARTITION<tab>BEGIN<tab>BYTES<tab>ADDRESS ADDRESS ..." a line, in the order of words; a
// partition that moves has two more fields: to which nodes, and how far it has come.
int RunClusterRing(Context& context) {
  Output& out = context.out();
  auto document = context.client().Ring();
  if (!document.ok()) return context.FailCall();
  if (out.json()) {
    out.Data(*document + "\n");
    return kExitDone;
  }
  auto json = ParseJson(*document);
  if (!json.ok()) {
    return context.FailResponse(json.status().message());
  }
  std::string text;
  for (const JsonValue& partition : (*json)["partitions"].array()) {
    text += StrCat(partition["partition"].number(), "\t", Escaped(partition["begin"].string()),
                   "\t", partition["bytes"].number(), "\t", Joined(partition["owners"]));
    if (!partition["moving_to"].is_null()) {
      text +=
          StrCat("\t", Joined(partition["moving_to"]), "\t", Escaped(partition["step"].string()));
    }
    text.push_back('\n');
  }
  out.Data(text);
  return kExitDone;
}

}  // namespace trifecta::cmd
