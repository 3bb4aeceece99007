#include "cmd/cli/command.h"
#include "cmd/lifetime_options.h"
#include "cmd/word_hints.h"
#include "cmd/words.h"
#include "storage/base/text.h"
#include "storage/base/weight.h"
#include "storage/base/word.h"
#include "storage/json/json.h"

namespace trifecta::cmd {

int RunIncrement(Context& context) {
  Output& out = context.out();
  const std::vector<std::string>& arguments = context.arguments().positional;
  const std::string& word = arguments[0];
  if (const Status valid = ValidateWord(word); !valid.ok()) {
    return context.FailWord(word, valid);
  }
  const Result<uint64_t> by = arguments.size() > 1 ? ParseWeight(arguments[1]) : uint64_t{1};
  if (!by.ok()) return context.FailUsage(by.status());
  const Result<Lifetime> lifetime = LifetimeOf(context.arguments());
  if (!lifetime.ok()) return context.FailUsage(lifetime.status());
  const auto entry = context.client().Increment(word, *by, context.arguments().Has("existing"),
                                                *lifetime, RemovedPartsOf(context.arguments()));
  if (!entry.ok() && context.client().problem().code == "unknown") {
    return out.Fail({kExitPartial, "unknown",
                     StrCat(Quoted(word), " may or may not have been counted: ",
                            Escaped(context.client().problem().detail)),
                     "Check with 'trifecta get --weights' before you retry."});
  }
  if (!entry.ok()) return context.FailCall();
  const bool found = entry->found, blocked = entry->blocked;
  const bool items = context.client().scope().items;
  if (out.json()) {
    JsonWriter json;
    json.BeginObject().Key(items ? "id" : "word").String(word).Key("found").Bool(found);
    if (found) json.Key("weight").Number(entry->weight);
    if (!entry->value.empty()) json.Key("value").Raw(entry->value);
    if (blocked) json.Key("blocked").Bool(true);
    out.Data(json.EndObject().Take() + "\n");
  } else if (found && context.arguments().Has("value")) {
    PrintValue(&out, word, entry->value);
  } else if (found) {
    out.Word(word, '\n', entry->weight);
  } else if (items && !blocked) {
    NoteOnUnknownId(&context, word);
  } else {
    out.Note(StrCat(Quoted(word), blocked ? " is blocked and was not counted" : " was not found"));
  }
  return found || blocked ? kExitDone : kExitNo;
}

}  // namespace trifecta::cmd
