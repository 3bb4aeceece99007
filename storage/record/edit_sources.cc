#include "storage/record/edit_sources.h"

#include <algorithm>
#include <cassert>
#include <utility>

#include "storage/base/nfc.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/record/column_roles.h"
#include "storage/record/field_path.h"
#include "storage/record/fields_setting.h"

namespace trifecta {
namespace {

// Empty for the removal of a tag.
std::string_view RoleOfEdit(std::string_view edit) {
  return edit.starts_with('+')   ? kTagsMember.name
         : edit.starts_with('=') ? kDetailsMember.name
         : edit.starts_with('#') ? kNumbersMember.name
         : edit.starts_with('-') ? ""
                                 : edit;
}

// A detail and a number have their path as their name.
bool NamesItsPath(std::string_view edit) { return edit.find_first_of("=#") == 0; }

bool IsSourceOfEdit(std::string_view source, std::string_view edit) {
  const std::string_view role = RoleOfEdit(edit);
  if (NamesItsPath(edit) || source.substr(0, source.find('=')) != role) return false;
  return role != kTagsMember.name || MayGiveTag(source.substr(role.size() + 1), edit.substr(1));
}

std::vector<std::string_view> PathsOfEdit(const Origin& origin, std::string_view edit) {
  if (NamesItsPath(edit)) return {edit.substr(1)};
  std::vector<std::string_view> paths;
  if (!origin.sources) return paths;
  const std::string_view role = RoleOfEdit(edit);
  for (const std::string_view source : *origin.sources) {
    if (IsSourceOfEdit(source, edit))
      paths.push_back(ColumnOfEntry(role, source.substr(role.size() + 1)));
  }
  return paths;
}

}  // namespace

bool MayGiveTag(std::string_view entry, std::string_view tag) {
  const std::string_view given = NameOfTag(entry), name = NameOfTag(tag);
  return given.empty() || IsSameName(given, name) || IsLeafTag(tag, given) ||
         InNfc(std::string(given)) == name;
}

std::vector<std::string> SourcesInFields(std::string_view fields) {
  std::vector<std::string> sources;
  const Result<JsonValue> json = ParseJson(fields);
  if (!json.ok()) return sources;
  for (const std::string_view role : kSourceRoles) {
    for (const std::string& entry : NamesInSetting((*json)[role]))
      sources.push_back(StrCat(role, '=', entry));
  }
  return sources;
}

void NoteSources(std::span<const std::string> sources, Item* item) {
  Origin origin = Origin::Of(*item);
  if (origin.edited.empty()) return;
  assert(!RecordOf(*item).empty());
  std::vector<std::string> used;
  size_t bytes = 0;
  for (const std::string& source : sources) {
    const auto is_its_edit = [&source](const auto& edit) { return IsSourceOfEdit(source, edit); };
    if (std::ranges::none_of(origin.edited, is_its_edit)) continue;
    used.push_back(source);
    bytes += 1 + source.size();
  }
  // Each length takes at most one more byte.
  if (bytes > kSourceBytesMax ||
      BodyBytesOf(*item) + bytes + used.size() + kOriginSlackBytes >= kItemBodyBytesMax)
    return;
  origin.sources = std::move(used);
  item->set_field(kOriginField, origin.Encode());
}

bool IsEditFrom(const Origin& origin, std::string_view edit, std::span<const std::string> paths) {
  assert(origin.IsEdited(edit));
  const std::vector<std::string_view> read = PathsOfEdit(origin, edit);
  // Such a value names its members, so they can be removed one by one.
  if (edit == kValueMember.name && (read.size() != 1 || read[0] == kEveryPath)) return false;
  return std::ranges::any_of(read,
                             [paths](std::string_view one) { return AnyOverlaps(paths, one); });
}

void AddEditedPaths(const Origin& origin, RoleReads* reads) {
  for (const std::string& edit : origin.edited) {
    for (const std::string_view path : PathsOfEdit(origin, edit))
      (*reads)[std::string(RoleOfEdit(edit))].emplace(path);
  }
}

}  // namespace trifecta
