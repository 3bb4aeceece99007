#include "storage/scan/clause_rows.h"

#include <span>
#include <string>

#include "storage/index/cells.h"
#include "storage/scan/clause_cover.h"

namespace trifecta::storage {

ClauseRows::ClauseRows(const Clauses* clauses, PartRows* rows)
    : clauses_(*clauses), rows_(*rows), required_(rows->All()) {
  if (clauses_.list().empty()) return;
  VisitClauseTokens(clauses_, &rows_.trie(),
                    [this](char mark, std::span<const std::string> tokens, bool is_required) {
                      if (required_.empty()) return;
                      if (is_required) {
                        required_ = rows_.arena().And(required_, rows_.OfTokens(mark, tokens));
                      } else {
                        excluded_ = rows_.arena().Or(excluded_, rows_.OfTokens(mark, tokens));
                      }
                    });
  rows_.ChargeLookups();
  for (const Clause& clause : clauses_.list()) {
    if (!clause.has_ranges() || required_.empty()) continue;
    Rows any;
    if (!clause.alternative_tags().empty())
      any = rows_.OfTokens(kTagTokenMark, clause.alternative_tags());
    clause.VisitRangesByName([&](std::span<const NumberRange> ranges) {
      any = rows_.arena().Or(any, rows_.OfRanges(ranges, clause.unknown_values()));
      return false;
    });
    if (clause.kind == Clause::kNoValue) {
      excluded_ = rows_.arena().Or(excluded_, any);
    } else {
      required_ = rows_.arena().And(required_, any);
    }
  }
  for (const Clauses::Boost& boost : clauses_.boosts()) {
    if (!boosted_.emplace_back(rows_.OfTokens(kTagTokenMark, {&boost.tag, 1})).empty() &&
        boost.factor > 1)
      raising_boosts_ |= 1U << (boosted_.size() - 1);
  }
  greatest_lift_ = {clauses_.BoostOf(raising_boosts_),
                    clauses_.is_near() && rows_.part().positions != 0 ? NearnessOf(0) : 0};
}

std::optional<Lift> ClauseRows::LiftOf(uint32_t rank) const {
  const std::optional<uint64_t> nearness =
      clauses_.center().is_set() ? clauses_.NearnessAt(rows_.part().PositionOf(rank)) : 0;
  if (!nearness) return std::nullopt;
  uint32_t tagged = 0;
  for (size_t i = 0; i < boosted_.size(); ++i) tagged |= uint32_t{boosted_[i].Contains(rank)} << i;
  return Lift{tagged == 0 ? Lift().boost : clauses_.BoostOf(tagged), *nearness};
}

Rows ClauseRows::Around(size_t depth) {
  return rows_.OfTokens(kCellTokenMark, CellsAround(clauses_.center(), depth));
}

}  // namespace trifecta::storage
