// The option --tag of the commands that select items by it.
#pragma once

#include <string>
#include <vector>

#include "cmd/cli/command.h"
#include "storage/base/status.h"

namespace trifecta::cmd {

// The tags of the option. `load` composes accents and the API does not, so a decomposed tag that no
// item has stands for its composed form. Each such tag costs a search, which may be `exact`.
std::vector<std::string> TagsAsStored(Context& context, bool exact = false);

// The failures of these are usage errors.
Status ValidateTagOptions(const std::vector<std::string>& tags);
// Also requires a named collection, if there are tags.
Status CheckTagFilter(const Context& context);
// Also restricts the counts and exports of the context's client to the tags.
Status SelectByTags(Context& context);

}  // namespace trifecta::cmd
