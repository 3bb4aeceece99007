// The option --tag of the commands that select items by it.
#pragma once

#include <string>
#include <vector>

#include "cmd/cli/command.h"
#include "storage/base/status.h"

namespace trifecta::cmd {

// Returns the values of --tag, spelled as the collection stores them. An accented letter can be
// one code point (composed) or a letter and a mark (decomposed). `load` composes tags and the API
// does not, so a decomposed tag that no item has is replaced by its composed form. Each decomposed
// tag costs one search; with `exact`, that search is never stale.
std::vector<std::string> TagsAsStored(Context& context, bool exact = false);
// The same for other tags.
std::vector<std::string> TagsAsStored(Context& context, const std::vector<std::string>& given,
                                      bool exact);

// Report a failure of the following functions as a usage error.

// Checks that each tag is well-formed.
Status ValidateTagOptions(const std::vector<std::string>& tags);
// Checks the values of --tag with ValidateTagOptions. Fails if there are any but no collection is
// named, since the default collection holds words, which have no tags.
Status CheckTagFilter(const Context& context);
// Calls CheckTagFilter, then restricts the counts and exports of the context's client to the tags.
Status SelectByTags(Context& context);

}  // namespace trifecta::cmd
