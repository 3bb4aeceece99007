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
      return out.Fail(
          {kExitRefused, "invalid_word", StrCat(Quoted(word), ": ", valid.message()), ""});
    }
    auto owners = context.client().Owners(word);
    if (!owners.ok()) return context.FailCall();
    std::string line;
    json.BeginObject().Key("word").String(word).Key("nodes").BeginArray();
    for (const std::string& owner : *owners) {
      const std::string address = Escaped(WithoutScheme(owner));
      line += StrCat(line.empty() ? "" : " ", address);
      json.String(address);
    }
    json.EndArray().EndObject();
    if (!out.json()) {
      out.Word(word, '\t');
      out.Data(line + "\n");
    }
  }
  if (out.json()) out.Data(json.EndArray().EndObject().Take() + "\n");
  return kExitDone;
}

}  // namespace trifecta::cmd
