#include "cmd/cli/command.h"
#include "cmd/tag_option.h"
#include "net/api/search_parameters.h"
#include "storage/json/json.h"

namespace trifecta::cmd {

int RunTags(Context& context) {
  if (context.settings().collection.empty()) {
    return context.FailUsage(InvalidArgument(
        "only items have tags, but the default collection holds words; add -C NAME"));
  }
  const auto limit = context.arguments().Number("limit", 10, 1, net::kSearchLimitMax);
  if (!limit.ok()) return context.FailUsage(limit.status());
  if (const Status valid = SelectByTags(context); !valid.ok()) return context.FailUsage(valid);
  const auto& given = context.arguments().positional;
  const auto body = context.client().Complete(
      "tags",
      {{"name", given[0]}, {"q", given.size() > 1 ? given[1] : ""}, {"limit", StrCat(*limit)}});
  if (!body.ok()) return context.FailCall();

  Output& out = context.out();
  const JsonValue found = *ParseJson(*body);
  if (out.json()) {
    out.Json(*body + "\n");
  } else {
    for (const JsonValue& tag : found["tags"].array())
      out.Word(tag["value"].string(), '\n', tag["count"].number());
    out.Flush();
    if (!found["exhaustive"].is_null() && !found["exhaustive"].boolean())
      out.Note("the counts are lower bounds");
  }
  return found["tags"].array().empty() ? kExitNo : kExitDone;
}

}  // namespace trifecta::cmd
