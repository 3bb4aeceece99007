// Notes on words and prefixes that were not found, where the reason can be told.
#pragma once

#include <string>

#include "cmd/cli/command.h"

namespace trifecta::cmd {

// Other stores take patterns: says that a prefix needs no '*' or '%' behind it. `command`: what to
// call without it.
void NoteOnPattern(Context* context, std::string_view command, std::string_view prefix);

// Letters with marks can be written in several ways, which look the same: says when the word is
// there in another one, or a word that begins so. Costs a search where the text is not plain ASCII.
void NoteOnOtherForm(Context* context, const std::string& word);
void NoteOnOtherBeginning(Context* context, const std::string& prefix);

// Names -C if the default collection is empty and others exist. Costs two requests.
void NoteOnOtherCollections(Context* context);

// Says that no item has this id, which may have been meant as a text.
void NoteOnUnknownId(Context* context, std::string_view id);

// After `count` or `del` has found nothing, says so if the collection has items. Costs a lookup.
void NoteOnIds(Context* context, std::string_view command);

// For a note: whether the named collection does not exist yet. It costs a lookup, which the writes
// of scripts are spared, so it is false without a terminal.
bool IsNewCollection(Context* context);

// For a note: false if none would be printed, or on a failure. Costs a request.
bool HasPrivateRecords(Context* context);

// After a write of details, says if the collection's ranking ignores them. Costs a lookup.
void NoteOnUnsearchedDetails(Context* context);

// In a named collection, says that a block will hide nothing yet. Costs a lookup.
void NoteOnBlockInAdvance(Context* context, const std::string& word);

}  // namespace trifecta::cmd
