// Decides from the beginning of a file how it is read. Only the importer uses this.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "storage/format/file_text.h"
#include "storage/import/import_plan.h"

namespace trifecta {

// So many lines must look alike before they are taken for anything but words.
inline constexpr size_t kJudgedLines = 10;

struct FileSample {
  FileSample(FileText* file, const ImportOptions& how);

  FileText& text;
  const ImportOptions& options;
  const std::string bytes;       // a copy, because reading ahead moves those of the text
  const bool is_whole;           // there are no more
  const std::string_view lines;  // the whole ones
  std::string_view file_name;    // without the suffix of a compression
  bool is_weighted = false;      // each line has a tab and a weight
  bool is_sorted = false;        // as a dump is
  bool may_be_dump = false;      // then its words may look like anything

  bool is_named_table() const;
};

// `text` is open. Fails only like it.
Result<ImportPlan> DetectPlan(FileText* text, const ImportOptions& options);

// The first two return nothing if the file is not of their kind.
std::optional<ImportPlan> DetectJson(const FileSample& sample);
std::optional<ImportPlan> DetectColumns(const FileSample& sample);
ImportPlan DetectList(const FileSample& sample);
// For a file that is said to be NDJSON.
ImportPlan PlanNdjson(const FileSample& sample);

// For a table of items. Gives `whole` its sample and its choice, whose doubt comes after the
// problem of the result.
TablePlan ChooseTable(TableShape shape, const FileSample& file, ImportPlan* whole);
// For a page of results that also has what JsonReader::found_beside names.
Finding FindingOnResults(std::string_view beside);

// Whether most lines look like rows, by a stricter test than that for tables.
bool HasRowLikeLines(const FileSample& sample);

// For a file in which no layout was found.
inline ImportPlan Refused(Finding reason) { return ImportPlan().Refuse(std::move(reason)); }
inline Finding OfFilter(std::string sentence, std::string command) {
  return {std::move(sentence), Finding::kAmbiguity, Finding::kFilter, "", "", std::move(command)};
}

}  // namespace trifecta
