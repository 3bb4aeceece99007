// The clauses of a search by relevance as one segment part sees them. It judges rows exactly as
// Clauses::Judge judges their items, except that it does not read ids.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "storage/query/clause.h"
#include "storage/scan/part_rows.h"

namespace trifecta::storage {

// One search.
class ClauseRows {
 public:
  // Both outlive it.
  ClauseRows(const Clauses* clauses, PartRows* rows);

  // A row that passes is in the first set, is not in the second, and has a lift.
  const Rows& required() const { return required_; }
  const Rows& excluded() const { return excluded_; }
  std::optional<Lift> LiftOf(uint32_t rank) const;

  // Of any row.
  const Lift& greatest_lift() const { return greatest_lift_; }
  // A bit for each of Clauses::boosts that raises the score of some row.
  uint32_t raising_boosts() const { return raising_boosts_; }
  const Rows& Boosted(size_t boost) const { return boosted_[boost]; }
  // The rows in the cells around the center.
  Rows Around(size_t depth);

 private:
  const Clauses& clauses_;
  PartRows& rows_;
  Rows required_, excluded_;
  std::vector<Rows> boosted_;
  uint32_t raising_boosts_ = 0;
  Lift greatest_lift_;
};

}  // namespace trifecta::storage
