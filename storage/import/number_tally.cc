#include "storage/import/number_tally.h"

#include <algorithm>

#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/record/cell_list.h"

namespace trifecta {

NumberTally::Column* NumberTally::Named(std::string_view name) {
  constexpr size_t kCountedColumnsMax = 256;
  if (const auto found = columns_.find(name); found != columns_.end()) return &found->second;
  return columns_.size() < kCountedColumnsMax ? &columns_[std::string(name)] : nullptr;
}

void NumberTally::Add(const ItemObject& entry) {
  VisitNumbers(entry.item.field(kNumbersMember.number), [this](const NamedNumber& one) {
    if (Column* const column = Named(one.name)) column->has_number = true;
  });
  for (const auto& [name, cell] : entry.unread_numbers) {
    Column* const column = Named(name);
    if (column == nullptr) continue;
    ++column->unread;
    if (column->example.empty() && IsValidUtf8(cell) && std::ranges::none_of(cell, IsControl))
      column->example = StrCat(", such as '", cell, '\'');
  }
}

std::vector<Finding> NumberTally::Findings() const {
  std::vector<Finding> findings;
  for (const auto& [name, column] : columns_) {
    if (column.unread == 0) continue;
    const std::string cells =
        StrCat(column.unread, column.unread == 1 ? " filled cell" : " filled cells", " of '", name,
               "' gave no number", column.example);
    findings.push_back(
        {column.has_number ? cells
                           : cells + ", and no other gave one, so nothing sorts or filters by it",
         column.has_number ? Finding::kRemark : Finding::kNoNumbers, kNumbersMember.name, name});
  }
  return findings;
}

}  // namespace trifecta
