// The options of `collection set NAME fields`: a preview, and the wait for the stored items.
#pragma once

#include <string>

#include "cmd/cli/command.h"

namespace trifecta::cmd {

// Prints what `fields` make of the stored records. Returns the exit status.
int PreviewFields(Context& context, const std::string& name, const std::string& fields);

// Before a change: prints the notes of a preview, such as those on misspelled paths.
void NoteOnFields(Context& context, const std::string& name, const std::string& fields);

// Waits until no item is stale, and reports. Returns the exit status. `summary` is an open JSON
// object, which is printed with --json. `withholds`: the collection has the setting `withheld`.
int AwaitDerivation(Context& context, const std::string& name, bool withholds, JsonWriter summary);

}  // namespace trifecta::cmd
