#include "cmd/cli/command.h"
#include "cmd/tag_option.h"
#include "net/limits.h"
#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::cmd {

int RunSuggest(Context& context) {
  if (context.settings().collection.empty())
    return context.FailUsage(
        InvalidArgument("suggestions need a collection of items; add -C NAME"));
  const auto limit = context.arguments().Number("limit", 10, 1, net::kSuggestionsMax);
  if (!limit.ok()) return context.FailUsage(limit.status());
  if (const Status valid = SelectByTags(context); !valid.ok()) return context.FailUsage(valid);
  const auto body = context.client().Complete(
      "suggest", {{"q", StrJoin(context.arguments().positional, " ")}, {"limit", StrCat(*limit)}});
  if (!body.ok()) return context.FailCall();

  Output& out = context.out();
  const JsonValue found = *ParseJson(*body);
  if (out.json()) {
    out.Json(*body + "\n");
  } else {
    for (const JsonValue& text : found["results"].array()) out.Word(text.string(), '\n');
  }
  return found["results"].array().empty() ? kExitNo : kExitDone;
}

}  // namespace trifecta::cmd
