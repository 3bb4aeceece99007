// Plans a table of items.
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

ChosenTable ChooseTable(TableShape shape, const TableText& text, const RecordRules& given,
                        const LoadHistory& history, TableUse use);

}  // namespace trifecta
