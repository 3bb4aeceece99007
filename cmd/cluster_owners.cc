#include "cmd/cli/command.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/json/json.h"

namespace trifecta::cmd {
namespace {

std::string_view WithoutScheme(std::string_view address) {
  const size_t scheme = address.find("://");
  return scheme == std::string_view::npos ? address : address.substr(scheme + 3);
}

}  // namespace

// "WORD<tab>ADDRESS ADDRESS ..." a line.
int RunClusterOwners(Context& context) {
  Output& out = context.out();
  JsonWriter json;
  json.BeginObject().Key("owners").BeginArray();
  for (const std::string& word : context.arguments().positional) {
    if (Status valid = ValidatePrefix(word); !valid.ok()) {
      return context.FailWord(word, valid);
    }
    auto owners = context.client().Owners(word);
    if (!owners.ok()) return context.FailCall();
    for (std::string& owner : *owners) owner = Escaped(WithoutScheme(owner));
    json.BeginObject().Key("word").String(word).Key("nodes").Strings(*owners).EndObject();
    if (!out.json()) {
      out.Word(word, '\t');
      out.Data(StrJoin(*owners, " ") + "\n");
    }
  }
  if (out.json()) out.Data(json.EndArray().EndObject().Take() + "\n");
  return kExitDone;
}

}  // namespace trifecta::cmd
