#include "cmd/tag_option.h"

#include "storage/base/item.h"
#include "storage/base/nfc.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/record/fields.h"

namespace trifecta::cmd {
namespace {

// Then its composed form belongs to another tenant.
bool IsExactTag(Context& context, std::string_view tag) {
  const auto found = context.client().FindCollection(context.settings().collection);
  return found.ok() && *found &&
         FieldsOfSetting(net::kFieldsSetting.In((*found)->settings)).IsExact(tag);
}

}  // namespace

std::vector<std::string> TagsAsStored(Context& context, bool exact) {
  return TagsAsStored(context, context.arguments().Values("tag"), exact);
}

std::vector<std::string> TagsAsStored(Context& context, const std::vector<std::string>& given,
                                      bool exact) {
  std::vector<std::string> tags = given;
  for (std::string& tag : tags) {
    const std::string composed = InNfc(tag);
    if (composed == tag || IsExactTag(context, tag)) continue;
    net::SearchRequest probe;
    probe.limit = 1;
    probe.exact = exact;
    // Tags of one name stay alternatives only if their name changes in all or in none.
    const bool renames = NameOfTag(composed) != NameOfTag(tag);
    for (const std::string& other : given) {
      if (renames ? NameOfTag(other) == NameOfTag(tag) : other == tag) probe.tags.push_back(other);
    }
    const auto found = context.client().Search(probe);
    if (found.ok() && found->words.empty()) tag = composed;
  }
  return tags;
}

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
      {.collection = context.settings().collection, .tags = TagsAsStored(context, true)});
  return Status::Ok();
}

}  // namespace trifecta::cmd
