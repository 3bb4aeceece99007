// What commands that change the fields share: a preview, and the wait for the stored items.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "cmd/cli/command.h"

namespace trifecta::cmd {

// These take the response of a preview.
void PrintNotesOf(std::string_view preview, Output* out);
// For the end of the output: the columns that gave no number at all.
void WarnOfUnreadColumns(std::string_view preview, Output* out);
// `fields` with the styles that the stored records need.
std::string WithStylesOf(std::string_view preview, std::string_view fields);
// Fails, and returns the exit status, if no collection would take the fields.
std::optional<int> RefuseDoubt(std::string_view preview, Output* out);
// Says which items would fail. Returns the exit status.
int ReportDryRun(std::string_view preview, Output* out);

// Prints what `fields` make of the stored records. Returns the exit status.
int PreviewFields(Context& context, const std::string& name, const std::string& fields);

// Before a change: prints the notes of a preview, such as those on misspelled paths. Returns the
// preview, which may be empty.
std::string NoteOnFields(Context& context, const std::string& name, const std::string& fields);

// Waits until no item is stale, and reports. Returns the exit status. `summary` is an open JSON
// object, which is printed with --json. `withholds`: the collection has the setting `withheld`.
int AwaitDerivation(Context& context, const std::string& name, bool withholds, JsonWriter summary);

}  // namespace trifecta::cmd
