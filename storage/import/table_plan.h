// Which columns of a table become which parts of an entry.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/import/known_exports.h"
#include "storage/import/table_shape.h"
#include "storage/record/finding.h"
#include "storage/record/record_rules.h"
#include "storage/record/weight_column.h"

namespace trifecta {

enum class TableUse { kAdd, kIncrement, kDelete };

struct NamedColumn {
  std::string name;
  size_t index = 0;
};

struct TablePlan {
  TableShape shape;
  RecordRules fields{};      // the user's, or those of ChooseFields
  bool is_workbook = false;  // lines are rows of a sheet, which omit their last empty cells
  std::optional<size_t> word{}, weight{}, id{};  // there is a word or an id
  PerMember<std::vector<NamedColumn>> members{};
  std::vector<NamedColumn> joined{}, id_parts{};
  bool has_whole_ids = false;      // so the id 7.0 is 7, as a data frame with gaps prints it
  bool checks_short_rows = false;  // they become whole items
  bool has_variants = false;       // rows without a text may continue the product above them
  const KnownExport* source = nullptr;
  std::map<std::string_view, size_t> source_columns{};  // by its English headers, if it has others
  WeightColumn weights{};

  // Why the table cannot be read; empty if it can.
  Finding problem{};
  // With a problem: the word and the weight are guesses that the user can confirm.
  bool is_guess = false;
  std::optional<size_t> target{};  // so is this column of links, as the value

  // How a message names a column: "Clicks" or "column 2".
  std::string Label(size_t index) const;
  bool Reads(size_t index) const;
  // The columns that hold something and are not read.
  std::vector<size_t> Unused() const;
  // "1 query (lamp), 2 count (900)".
  std::string ListColumns() const;
};

// Guesses the word and its weight, unless `fields` are chosen, as those of items are.
TablePlan PlanTable(TableShape shape, std::string_view sample, const RecordRules& fields,
                    TableUse use, bool is_workbook);

}  // namespace trifecta
