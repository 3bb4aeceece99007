// Plans a table of items, for the CLI, bulk requests and previews.
#pragma once

#include <optional>
#include <string_view>

#include "storage/format/workbook.h"
#include "storage/import/field_choice.h"

namespace trifecta {

struct TableText {
  std::string_view lines;              // whole ones, from the beginning
  ByteSource source;                   // from the beginning too, and perhaps further
  const OpenedSheet* sheet = nullptr;  // if the text is one
};

struct ChosenTable {
  RecordSample sample;
  FieldChoice choice;
  TablePlan plan;  // its problem comes before the doubt of the choice
};

// For a text that is known to be a table. `is_stored` tells whether DetectStoredTable found it.
std::optional<TableShape> DetectKnownTable(const TableText& text, const RecordRules& given,
                                           const LoadHistory& history, TableUse use,
                                           bool* is_stored = nullptr);

ChosenTable ChooseTable(TableShape shape, const TableText& text, const RecordRules& given,
                        const LoadHistory& history, TableUse use);

}  // namespace trifecta
