#include "cmd/cli/command.h"
#include "cmd/word_hints.h"
#include "net/json.h"
#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta::cmd {
namespace {

void PrintValue(Output* out, const std::string& word, const std::string& value) {
  // Unlike ParseJson, this decodes any string, also one with \u0000.
  const auto text = net::ParseWordObject(StrCat(R"({"word":)", value, "}"));
  if (value.empty()) {
    out->Note(StrCat(Quoted(word), " has no value"));
  } else if (text.ok()) {
    out->Word(text->word, '\n');
  } else {
    out->Json(value + "\n");
  }
}

}  // namespace

int RunGet(Context& context) {
  Output& out = context.out();
  const bool weights = context.arguments().Has("weights");
  const bool only_value = context.arguments().Has("value");
  if (weights && only_value) {
    return context.FailUsage(InvalidArgument("--value and --weights cannot be used together"));
  }
  bool any = false, refused = false;
  net::JsonWriter json;
  json.BeginObject().Key("words").BeginArray();
  for (const std::string& word : context.arguments().positional) {
    if (Status valid = ValidateWord(word); !valid.ok()) {
      out.Fail({kExitRefused, "invalid_word", StrCat(Quoted(word), ": ", valid.message()), ""});
      refused = true;
      continue;
    }
    const auto entry = context.client().Get(word);
    if (!entry.ok()) return context.FailCall();
    const bool found = entry->found;
    any |= found;
    if (out.json()) {
      json.BeginObject().Key("word").String(word).Key("found").Bool(found);
      if (found) json.Key("weight").Number(entry->weight);
      if (!entry->value.empty()) json.Key("value").Raw(entry->value);
      if (entry->blocked) json.Key("blocked").Bool(true);
      json.EndObject();
    } else if (found && only_value) {
      PrintValue(&out, word, entry->value);
    } else if (found) {
      out.Word(word, '\n', weights ? entry->weight : kNoWeight);
    } else if (entry->blocked) {
      out.Note(StrCat(Quoted(word), " is blocked"));
    } else {
      out.Note(StrCat(Quoted(word), " was not found"));
      NoteOnOtherForm(&context, word);
    }
  }
  if (out.json()) out.Data(json.EndArray().EndObject().Take() + "\n");
  if (refused) return any ? kExitPartial : kExitRefused;
  return any ? kExitDone : kExitNo;
}

}  // namespace trifecta::cmd
