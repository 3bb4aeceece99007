// The paths that the edited parts of an item came from. See Origin::sources.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/origin.h"
#include "storage/record/fields_history.h"

namespace trifecta {

// Whether this entry of the role `tags` may have given `tag`.
bool MayGiveTag(std::string_view entry, std::string_view tag);

// Every ROLE=ENTRY of the setting `fields` that can give an edit, such as "tags=by=owner".
std::vector<std::string> SourcesInFields(std::string_view fields);

// Notes in the origin of `item` that its edits came from those of `sources` that have their roles.
// If they find no room, they stay unknown.
void NoteSources(std::span<const std::string> sources, Item* item);

// Whether the origin says that all of the part which `edit` names came from one of `paths`, or
// holds one without naming it.
bool IsEditFrom(const Origin& origin, std::string_view edit, std::span<const std::string> paths);

// Adds the paths that the edits are known to hold.
void AddEditedPaths(const Origin& origin, RoleReads* reads);

}  // namespace trifecta
