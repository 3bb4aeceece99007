#include "storage/relevance/relevance_matcher.h"

#include <algorithm>
#include <cassert>

namespace trifecta::storage {

SortKey RelevanceMatcher::KeyOf(const ItemView& item, const SortKey& row) {
  Grade grade = of_names_.GradeNames(item, typos_);
  needs_details_ = false;
  if (grade.level > (query_.puts_code_first() ? 0 : LevelOf(0)) && !item.details().empty()) {
    if (!with_details_) with_details_.emplace(&query_);
    const Grade other = with_details_->GradeWithDetails(
        item, typos_, std::max(CostMaxOf(grade.level), kDetailsCost));
    assert(other.level > LevelOf(0) || query_.puts_code_first());
    needs_details_ = other > grade;
    if (needs_details_) grade = other;
  }
  if (grade == Grade()) return {SortKey::kNoMatch, row.score, row.length, row.key};
  return grade.Apply(row, query_.decay());
}

}  // namespace trifecta::storage
