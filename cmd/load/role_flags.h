// The flags of a load into a collection that has fields. They may only repeat its roles.
#pragma once

#include <optional>
#include <string>

#include "cmd/cli/output.h"
#include "cmd/load/load_job.h"

namespace trifecta::cmd {

// The flags for an id, a tag or an alias imply --items, so that a first load stores them. A
// collection that has items and no fields keeps the ids that it has got without that flag.
void ImplyItems(LoadOptions* options);

// Refuses to read a hidden or discarded column under a name that is neither.
std::optional<Error> RefuseRenamedSecrets(const LoadOptions& options);

// Makes the load read its inputs by the collection's fields alone: removes the flags that repeat
// them, and keeps usual names from adding a role. Does nothing for a load that stores its flags.
void FollowStoredFields(LoadOptions* options);

// Refuses the roles of `chosen` that the fields `stored` lack. Unless `chosen` `is_resolved`, a
// column's number may still turn out to have its role.
std::optional<Error> RefuseNewRoles(const Fields& chosen, bool is_resolved, const Fields& stored,
                                    const std::string& collection, const LoadOptions& options);

}  // namespace trifecta::cmd
