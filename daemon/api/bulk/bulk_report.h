// What the responses of bulk requests and previews say about a file and its lines.
#pragma once

#include <cstdint>
#include <span>

#include "storage/base/status.h"
#include "storage/import/importer.h"
#include "storage/json/json.h"

namespace trifecta::daemon {

struct RejectedLine {
  uint64_t line;
  Status reason;
};

// The members "rejected" and "errors".
void WriteRejectedLines(uint64_t count, std::span<const RejectedLine> first, JsonWriter* json);
// The members "notes" and "findings". An ambiguity is no note.
void WriteFindings(std::span<const Finding> findings, JsonWriter* json);

// Why the importer refuses its file, and what a request can do about it.
Status RefusalOf(const Importer& importer);
// Empty unless one of several sheets was chosen for the user.
Finding NoteOnSheets(const FileText& text);

}  // namespace trifecta::daemon
