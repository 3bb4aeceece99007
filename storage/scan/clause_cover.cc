#include "storage/scan/clause_cover.h"

#include <algorithm>

#include "storage/index/cells.h"
#include "storage/index/token_trie.h"
#include "storage/match/deadline.h"

namespace trifecta::storage {

void VisitClauseTokens(const Clauses& clauses,
                       const std::function<void(char mark, std::span<const std::string> tokens,
                                                bool is_required)>& visit) {
  for (const Clause& clause : clauses.list()) {
    if (!clause.requires_any() && !clause.excludes_all()) continue;
    visit(clause.has_marks() ? kOriginTokenMark : kTagTokenMark, clause.strings,
          clause.requires_any());
  }
  if (!clauses.radius()) return;
  size_t depth = kCellDepthMax;
  while (depth > 0 && SquaredChordBeyondCells(clauses.center(), depth) <= *clauses.radius())
    --depth;
  visit(kCellTokenMark, CellsAround(clauses.center(), depth), true);
}

bool ClauseCover::Open(const SegmentPart& part) {
  part_ = part;
  required_.clear();
  excluded_.clear();
  VisitClauseTokens(clauses_,
                    [this](char mark, std::span<const std::string> tokens, bool is_required) {
                      TokenTrie trie(&part_);
                      PostingLists lists;
                      trie.AppendEach(mark, tokens, !HasUnions(mark), &lists);
                      *steps_ += Deadline::kEntrySteps * trie.visits();
                      (is_required ? required_ : excluded_).push_back(Feature::AnyOf(&lists));
                    });
  std::erase(excluded_, nullptr);
  return std::ranges::count(required_, nullptr) == 0;
}

void ClauseCover::Restart() {
  excluding_.clear();
  for (const FeaturePtr& feature : excluded_) excluding_.emplace_back(feature.get(), steps_);
}

void ClauseCover::Filter(Candidates* candidates) {
  for (FeatureReader& reader : excluding_) {
    if (candidates->empty()) return;
    reader.Probe(candidates, &lanes_);
    if (std::ranges::max(lanes_) == 0) continue;
    for (size_t word = 0; word < lanes_.size(); ++word) lanes_[word] ^= candidates->InWord(word);
    candidates->Keep(lanes_);
  }
  if (!clauses_.radius() || candidates->empty()) return;
  const std::span<const uint32_t> ranks = candidates->ranks();
  for (const uint32_t rank : ranks) part_.PrefetchPosition(rank);
  *steps_ += ranks.size();
  lanes_.assign(candidates->words(), 0);
  for (size_t i = 0; i < ranks.size(); ++i) {
    const bool is_within = clauses_.NearnessAt(part_.PositionOf(ranks[i])).has_value();
    lanes_[i / kLaneCount] |= Lanes{is_within} << i % kLaneCount;
  }
  candidates->Keep(lanes_);
}

}  // namespace trifecta::storage
