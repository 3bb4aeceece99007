// Applies the clauses of a search by relevance to the rows of one segment part.
//
// A clause is a condition besides the query's text. It rejects an item, as a tag filter does, or
// gives it a lift: the factor by which boosts and nearness multiply its score. The verdict on a row
// equals that of Clauses::Judge on its item, except that clauses on ids are not applied here.
// ClauseCover does the same for a search by weight. DESIGN.md, "Terms of a search", defines row,
// rank and part.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "storage/query/clause.h"
#include "storage/scan/part_rows.h"

namespace trifecta::storage {

// An object serves one search, on one thread.
class ClauseRows {
 public:
  // `clauses` and `rows` must outlive this object.
  ClauseRows(const Clauses* clauses, PartRows* rows);

  // A row passes exactly if it is in required(), is not in excluded(), and LiftOf returns a lift.
  //
  // Returns a superset of the rows that pass: those with the required tags and ranges, in the cells
  // of the map that cover the radius.
  const Rows& required() const { return required_; }
  // Returns exactly the rows that have an excluded token, such as a tag.
  const Rows& excluded() const { return excluded_; }
  // Returns the lift of the row `rank`, or nothing if the row is outside the radius.
  std::optional<Lift> LiftOf(uint32_t rank) const;

  // Returns a lift that no row of the part exceeds.
  const Lift& greatest_lift() const { return greatest_lift_; }
  // Returns a bit for each of Clauses::boosts that raises the score of some row.
  uint32_t raising_boosts() const { return raising_boosts_; }
  // Returns exactly the rows that have the tag of Clauses::boosts()[boost].
  const Rows& Boosted(size_t boost) const { return boosted_[boost]; }
  // Returns exactly the rows in the cells around the search's center. A greater `depth` means
  // smaller cells.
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
