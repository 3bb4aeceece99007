// The part of RecogniseList for tables, and what the user is told about them.
#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "cmd/load/list_kind.h"
#include "storage/format/zip_file.h"

namespace trifecta::cmd {

// Whether a file's name, without a compression suffix, ends with .csv or .tsv.
bool IsNamedTable(std::string_view file_name);

// Nothing for a plain list. `lines` has only whole lines.
std::optional<ListKind> RecogniseTable(std::string_view lines, std::string_view file_name,
                                       const LoadOptions& options, const TextOrigin& origin);

// The refusal of a zip archive that is not a workbook.
ListKind RefuseZip(const ZipFile& zip);

// A stricter test of a plain list for `load --replace`, where mistaking rows for words deletes the
// real words. The refusal if most lines look like rows.
std::optional<ListKind> RefuseRowLikeLines(std::string_view sample, std::string_view file_name);

// Whether the sample is sorted, as `trifecta dump` prints it, and most of its lines are stored
// words. Such lines are words, however much they look like rows.
bool IsDumpOfStoredWords(std::string_view sample,
                         const std::function<bool(std::string_view word)>& is_stored);

}  // namespace trifecta::cmd
