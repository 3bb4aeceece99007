#include "cmd/cli/command.h"
#include "cmd/tag_option.h"
#include "cmd/word_hints.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/json/json.h"

namespace trifecta::cmd {

int RunCount(Context& context) {
  const auto& words = context.arguments().positional;
  const std::string prefix = words.empty() ? "" : words[0];
  Output& out = context.out();
  if (Status valid = ValidatePrefix(prefix); !valid.ok()) {
    return context.FailWord(prefix, valid);
  }
  if (const Status valid = SelectByTags(context); !valid.ok()) return context.FailUsage(valid);
  auto count = context.client().Count(prefix);
  if (!count.ok()) return context.FailCall();
  if (out.json()) {
    JsonWriter json;
    json.BeginObject().Key("prefix").String(prefix).Key("count").Number(*count);
    out.Data(json.EndObject().Take() + "\n");
  } else {
    out.Data(StrCat(*count, "\n"));
    if (*count == 0) NoteOnPattern(&context, "count", prefix);
    if (*count == 0 && !prefix.empty()) NoteOnIds(&context, "count");
  }
  return kExitDone;
}

}  // namespace trifecta::cmd
