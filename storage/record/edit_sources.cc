#include "storage/record/edit_sources.h"

#include <algorithm>
#include <cassert>
#include <functional>
#include <utility>

#include "storage/base/letter_case.h"
#include "storage/base/nfc.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/record/column_roles.h"
#include "storage/record/field_path.h"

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

std::string_view EntryOfSource(std::string_view source) {
  return source.substr(source.find('=') + 1);
}

bool IsSourceOfEdit(std::string_view source, std::string_view edit) {
  const std::string_view role = RoleOfSource(source);
  if (RoleOfEdit(edit) != (role == "order" ? "weight" : role)) return false;
  if (NamesItsPath(edit)) return PathCovers(EntryOfSource(source), edit.substr(1));
  return role != kTagsMember.name || MayGiveTag(EntryOfSource(source), edit.substr(1));
}

std::vector<std::string_view> PathsOfEdit(const Origin& origin, std::string_view edit) {
  if (NamesItsPath(edit)) return {edit.substr(1)};
  std::vector<std::string_view> paths;
  if (!origin.sources) return paths;
  for (const std::string_view source : *origin.sources) {
    if (IsSourceOfEdit(source, edit))
      paths.push_back(ColumnOfEntry(RoleOfEdit(edit), EntryOfSource(source)));
  }
  return paths;
}

// Those of `sources` that the collection's `fields` do not read.
std::vector<std::string> SourcesBeyond(std::vector<std::string> sources, const Fields& fields) {
  const std::vector<std::string> own = SourcesInFields(fields, fields.hidden);
  std::erase_if(sources, [&own](const std::string& source) {
    return std::ranges::any_of(own, [&source](const auto& one) { return IsSameName(one, source); });
  });
  return sources;
}

// Marks the parts that such sources have given as edited, even if `fields` give the same. Otherwise
// the content of a private column would decide which parts follow later fields.
void NoteEditsFrom(std::span<const std::string> sources, const Fields& fields, Item* item) {
  if (sources.empty() || RecordOf(*item).empty()) return;
  Origin origin = Origin::Of(*item);
  for (const std::string& source : sources) {
    const std::string_view role = RoleOfSource(source);
    if (role == kTagsMember.name) {
      for (const std::string& tag : item->tags) {
        if (!fields.IsExact(tag) && IsSourceOfEdit(source, '+' + tag)) origin.AddEdit('+' + tag);
      }
    } else if (role != kDetailsMember.name && role != kNumbersMember.name &&  // see NamesItsPath
               (role != kValueMember.name || !origin.Has(Origin::kValueIsRecord))) {
      origin.AddEdit(role == "order" ? "weight" : role);
    }
  }
  item->set_field(kOriginField, origin.Encode());
  DropOversizedRecord(item);
}

}  // namespace

std::string_view RoleOfSource(std::string_view source) {
  return source.substr(0, source.find('='));
}

bool MayGiveTag(std::string_view entry, std::string_view tag) {
  const std::string_view given = NameOfTag(entry), name = NameOfTag(tag);
  return given.empty() || IsSameName(given, name) || IsLeafTag(tag, given) ||
         InNfc(std::string(given)) == name;
}

std::vector<std::string> SourcesInFields(const Fields& fields,
                                         std::span<const std::string> hidden) {
  std::vector<std::string> sources;
  const auto add = [&sources](std::string_view role, std::string_view entry) {
    if (!entry.empty()) sources.push_back(StrCat(role, '=', entry));
  };
  add("text", fields.word);
  for (const std::string& entry : fields.joined) add("text", entry);
  for (const std::string_view role : kSourceRoles) {
    const ItemMember* const member = FindItemMember(role);
    if (member == nullptr || *member == kNumbersMember) continue;
    const bool may_be_asked = *member == kDetailsMember || *member == kTagsMember;
    for (const std::string& entry : fields.members[*member]) {
      if (!may_be_asked || !AnyCovers(hidden, entry)) add(role, entry);
    }
    if (*member == kValueMember && fields.whole_record) add(role, kEveryPath);
  }
  if (fields.has_weight())
    add(AnyCovers(hidden, fields.weight) ? "order" : "weight", fields.weight);
  return sources;
}

std::string SourceOfRestyled(std::string_view name) {
  return StrCat(kNumbersMember.name, '=', name);
}

void NoteRestyledNumbers(std::span<const std::string> names, Item* item) {
  if (names.empty() || RecordOf(*item).empty()) return;
  Origin origin = Origin::Of(*item);
  std::vector<std::string> sources;
  for (const std::string& name : names) {
    origin.AddEdit('#' + name);
    sources.push_back(SourceOfRestyled(name));
  }
  item->set_field(kOriginField, origin.Encode());
  NoteSources(std::move(sources), item);
}

bool IsRestyled(const Origin& origin, std::string_view edit) {
  return edit.starts_with('#') && origin.sources &&
         !FindName(*origin.sources, SourceOfRestyled(edit.substr(1))).empty();
}

void KeepUsedSources(Origin* origin) {
  if (origin->edited.empty()) origin->sources.reset();
  if (!origin->sources) return;
  std::erase_if(*origin->sources, [origin](const std::string& source) {
    return std::ranges::none_of(
        origin->edited, [&source](const auto& edit) { return IsSourceOfEdit(source, edit); });
  });
}

void NoteSources(std::optional<std::vector<std::string>> sources, Item* item) {
  Origin origin = Origin::Of(*item);
  origin.sources = std::move(sources);
  KeepUsedSources(&origin);
  assert(!origin.sources || !RecordOf(*item).empty());
  const size_t bytes = origin.sources ? StrJoin(*origin.sources, " ").size() + 1 : 0;
  if (bytes > kSourceBytesMax || BodyBytesOf(*item) + bytes + kOriginSlackBytes > kItemBodyBytesMax)
    origin.sources.reset();
  item->set_field(kOriginField, origin.Encode());
}

void TraceEdits(const ItemPatch& patch, bool sets_weight, const Fields* fields,
                const Origin& former, Item* item) {
  if (!patch.sources || (!former.edited.empty() && !former.sources))
    return NoteSources(std::nullopt, item);
  const auto changes = [&](std::string_view source) {
    const std::string_view role = RoleOfSource(source);
    if (role == "text") return !patch.parts.text.empty();
    const ItemMember* const member = FindItemMember(role);
    if (member == nullptr) return sets_weight;
    const auto is_its_tag = [source](const std::string& tag) {
      return IsSourceOfEdit(source, '+' + tag);
    };
    return patch.names[*member] || std::ranges::any_of(patch.add_tags, is_its_tag);
  };
  std::vector<std::string> sources = *patch.sources;
  if (fields != nullptr && !sources.empty()) {
    std::vector<std::string> flagged = SourcesBeyond(sources, *fields);
    std::erase_if(flagged, std::not_fn(changes));
    NoteEditsFrom(flagged, *fields, item);
  }
  for (const std::string& source : former.sources.value_or(std::vector<std::string>())) {
    if (std::ranges::count(sources, source) > 0) continue;
    // A derivation must never remove a direct write for the source of its neighbor.
    if (patch.sources->empty() && changes(source)) return NoteSources(std::nullopt, item);
    sources.push_back(source);
  }
  NoteSources(std::move(sources), item);
}

bool IsEditFrom(const Origin& origin, std::string_view edit, std::span<const std::string> paths) {
  assert(origin.IsEdited(edit));
  const std::vector<std::string_view> read = PathsOfEdit(origin, edit);
  if (edit == kValueMember.name && (read.size() != 1 || read[0] == kEveryPath)) return false;
  return std::ranges::any_of(read,
                             [paths](std::string_view one) { return AnyOverlaps(paths, one); });
}

void DropPrivateEdits(const Fields& fields, Origin* origin) {
  if (origin->edited.empty()) return;
  const Origin former = *origin;
  const auto is_unasked = [&former](std::string_view edit) {
    return former.sources && std::ranges::any_of(*former.sources, [edit](const auto& source) {
             return RoleOfSource(source) != "order" && edit != kValueMember.name &&
                    IsSourceOfEdit(source, edit);
           });
  };
  std::erase_if(origin->edited, [&](std::string_view edit) {
    if (IsRestyled(former, edit))
      return FindName(fields.members[kNumbersMember], edit.substr(1)).empty();
    return IsEditFrom(former, edit, fields.discarded_paths()) ||
           (is_unasked(edit) && IsEditFrom(former, edit, fields.hidden));
  });
}

void AddEditedPaths(const Origin& origin, RoleReads* reads) {
  for (const std::string& edit : origin.edited) {
    for (const std::string_view path : PathsOfEdit(origin, edit))
      (*reads)[std::string(RoleOfEdit(edit))].emplace(path);
  }
}

}  // namespace trifecta
