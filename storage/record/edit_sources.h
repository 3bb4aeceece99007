// The paths that the edited parts of an item came from. See Origin::sources.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/origin.h"
#include "storage/record/fields.h"
#include "storage/record/fields_history.h"
#include "storage/record/item_patch.h"

namespace trifecta {

// Whether this entry of the role `tags` may have given `tag`.
bool MayGiveTag(std::string_view entry, std::string_view tag);

// Every ROLE=ENTRY of a load's `fields` that can give an edit, such as "tags=by=owner". A load asks
// for searching, filtering or ordering by a path that is `hidden` already. Such a detail or tag is
// therefore no source, and such a weight has the role "order".
std::vector<std::string> SourcesInFields(const Fields& fields, std::span<const std::string> hidden);
std::string_view RoleOfSource(std::string_view source);

// A number that a file's own style has read is an edit with such a source. It lasts as long as its
// cell and its role.
std::string SourceOfRestyled(std::string_view name);
void NoteRestyledNumbers(std::span<const std::string> names, Item* item);
bool IsRestyled(const Origin& origin, std::string_view edit);

// Keeps of `sources` those that have given one of the edits.
void KeepUsedSources(Origin* origin);

// Stores those `sources`, unless they find no room.
void NoteSources(std::optional<std::vector<std::string>> sources, Item* item);

// Notes the sources of an item that has been patched, and had the origin `former`. They become
// unknown if a direct write changes a part that has one. `fields` may be null.
void TraceEdits(const ItemPatch& patch, bool sets_weight, const Fields* fields,
                const Origin& former, Item* item);

// Whether the part which `edit` names is known to hold one of `paths`. A value that names its
// members does not count, because those can be removed one by one.
bool IsEditFrom(const Origin& origin, std::string_view edit, std::span<const std::string> paths);

// Removes the edits that hold a discarded path, and those that a load has made of a path before
// that was hidden. A value stays then, because no query matches it, and patches merge into it.
void DropPrivateEdits(const Fields& fields, Origin* origin);

// Adds the paths that the edits are known to hold.
void AddEditedPaths(const Origin& origin, RoleReads* reads);

}  // namespace trifecta
