#include "cmd/tag_option.h"

#include "storage/base/item.h"
#include "storage/base/text.h"

namespace trifecta::cmd {

Status ValidateTagOptions(const std::vector<std::string>& tags) {
  for (const std::string& tag : tags) {
    if (ValidateTag(tag).ok()) continue;
    return InvalidArgument(StrCat("--tag '", tag, "': expected 1 to ", kTagBytesMax,
                                  " bytes of UTF-8 without control characters"));
  }
  return Status::Ok();
}

Status CheckTagFilter(const Context& context) {
  if (context.arguments().Has("tag") && context.settings().collection.empty()) {
    return InvalidArgument(
        "--tag filters items, but the default collection holds words; add -C NAME");
  }
  return ValidateTagOptions(context.arguments().Values("tag"));
}

Status SelectByTags(Context& context) {
  TRIFECTA_RETURN_IF_ERROR(CheckTagFilter(context));
  context.client().Use(
      {.collection = context.settings().collection, .tags = context.arguments().Values("tag")});
  return Status::Ok();
}

}  // namespace trifecta::cmd
