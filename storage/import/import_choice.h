// Decides how a file of records is read: its encoding, its layout and its fields. The CLI, which
// also reads lists of words, takes the same steps in cmd/load/list_kind.h.
#pragma once

#include <optional>

#include "storage/format/file_text.h"
#include "storage/import/field_choice.h"
#include "storage/import/record_reader.h"

namespace trifecta {

struct ImportOptions {
  // For a write by the rules of a collection. It `merges` partial records, or takes whole ones.
  static ImportOptions Following(const RecordRules& stored, TableUse use, bool merges,
                                 Leniency leniency);

  RecordRules given{};
  LoadHistory history{};
  TableUse use = TableUse::kAdd;
  std::optional<Layout::Form> form{};     // as the client has declared it
  std::optional<RecordRules> followed{};  // then no fields are chosen for JSON
};

struct ChosenImport {
  ImportPlan plan;
  FieldChoice choice{};  // the plan is usable unless this has a doubt
  std::optional<RecordSample> sample{};
  bool is_stored_table = false;  // see DetectStoredTable
};

// `text` is open, and no archive. Fails like it, or with kInvalidArgument if the user must name the
// encoding or the array of the records.
Result<ChosenImport> ChooseImport(FileText* text, const ImportOptions& options);

}  // namespace trifecta
