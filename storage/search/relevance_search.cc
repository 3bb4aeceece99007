#include "storage/search/relevance_search.h"

#include <algorithm>
#include <span>

namespace trifecta::storage {
namespace {

constexpr auto kHasBetterBound = [](const auto& a, const auto& b) {
  return ComesFirst(a.bound, b.bound);
};

}  // namespace

RelevanceSearch::RelevanceSearch(const ItemLayers& layers, const SearchPlan& plan,
                                 ExpansionCache* cache, Deadline* deadline, ItemResults* results)
    : layers_(layers),
      plan_(plan),
      query_(std::get<TermQuery>(plan.query)),
      decay_(query_.parsed->relevance()->decay()),
      deadline_(*deadline),
      results_(*results),
      scan_(query_.parsed.get(), query_.typos.allowed, cache),
      capacity_(results->batch_size() * 5 / 4 + 3) {
  shortlist_.reserve(capacity_);
}

// Each further typo takes several times the work, so the cheaper matches get to fill the page
// first.
Status RelevanceSearch::Run() {
  // Several terms seldom fill it without their other spellings.
  const unsigned first_cost = query_.parsed->relevance()->terms().size() > 1 ? kCostUnit - 1 : 0;
  const unsigned level_max = LevelMaxOf(query_.tier_max);
  for (const unsigned cost : {first_cost, kCostUnit, kCostMax}) {
    const unsigned level = std::min(LevelOf(cost), level_max);
    const bool is_last = level == level_max;
    if (level < LevelIn(plan_.after.view()) || (level <= LevelMaxOf(query_.tier_tried) && !is_last))
      continue;
    TRIFECTA_RETURN_IF_ERROR(SearchUpTo(level));
    if (is_last || LevelIn(results_.last()) <= level) break;
    graded_level_ = level + 1;
  }
  return layers_.VisitTails(&deadline_,
                            [this](const MemtableRecord* record) { results_.Judge(record); });
}

Status RelevanceSearch::SearchUpTo(unsigned level) {
  constexpr size_t kGrowth = 16, kCapacityMax = 32'768;
  for (;; capacity_ = std::min(kGrowth * capacity_, kCapacityMax)) {
    shortlist_.clear();
    limit_ = results_.last();
    for (std::span rest = layers_.indexes(); !rest.empty(); rest = rest.subspan(targets_.size())) {
      targets_.resize(std::ranges::count(rest, rest[0].part, &IndexSource::part));
      TRIFECTA_RETURN_IF_ERROR(Scan(rest.first(targets_.size()), level));
    }
    TRIFECTA_RETURN_IF_ERROR(GradeShortlist());
    if (shortlist_.size() < capacity_ || !results_.WouldEnter(limit_)) return Status::Ok();
    graded_ = limit_;
  }
}

Grade RelevanceSearch::GradeNeeded(const SortKey& row, unsigned level_max) const {
  const unsigned level = LevelIn(limit_);
  if (level > level_max) return Grade{level_max};
  for (Grade grade{level}; grade.doublings <= kDoublingsMax; ++grade.doublings) {
    if (ComesFirst(grade.Apply(row, decay_), limit_)) return grade;
  }
  return level == 0 ? RelevanceScan::kUnreachable : Grade{level - 1};
}

Status RelevanceSearch::Scan(std::span<const IndexSource> sources, unsigned level_max) {
  constexpr size_t kRowSteps = 16;
  const auto aim = [&](size_t i, const SortKey& best) {
    targets_[i] = {sources[i].rows(), GradeNeeded(best, level_max)};
  };
  const auto aim_from = [&](uint32_t rank) {
    if (rank >= sources[0].part.rows) return false;
    for (size_t i = 0; i < sources.size(); ++i) aim(i, sources[i].BestFrom(rank));
    return true;
  };
  for (bool has_more = aim_from(0) && scan_.Open(sources[0].part, targets_);
       deadline_.Spend(scan_.TakeSteps()); has_more = aim_from(scan_.next_rank())) {
    if (!has_more) return Status::Ok();
    for (const auto& [rank, i, bound] : scan_.NextBatch(targets_)) {
      const IndexSource& source = sources[i];
      if (bound < targets_[i].least || bound.level < graded_level_ || source.IsDead(rank)) continue;
      if (!deadline_.Spend(kRowSteps)) return Deadline::Exceeded();
      const SortKey row = source.Row(rank), key = bound.Apply(row, decay_);
      if (ComesFirst(key, limit_)) {
        AddToShortlist({key, &source, rank});
      } else if (source.is_sorted()) {
        aim(i, row);
      }
    }
  }
  return Deadline::Exceeded();
}

void RelevanceSearch::AddToShortlist(const Candidate& row) {
  if ((graded_ && ComesFirst(row.bound, *graded_)) || results_.IsSuperseded(row)) return;
  if (shortlist_.size() == capacity_) {
    std::ranges::pop_heap(shortlist_, kHasBetterBound);
    shortlist_.back() = row;
    std::ranges::push_heap(shortlist_, kHasBetterBound);
  } else {
    shortlist_.push_back(row);
    if (shortlist_.size() < capacity_) return;
    std::ranges::make_heap(shortlist_, kHasBetterBound);
  }
  limit_ = shortlist_.front().bound;
}

Status RelevanceSearch::GradeShortlist() {
  std::ranges::sort(shortlist_, kHasBetterBound);
  for (std::span rest(shortlist_); !rest.empty() && results_.WouldEnter(rest[0].bound);) {
    const size_t count = std::min(rest.size(), results_.batch_size());
    TRIFECTA_RETURN_IF_ERROR(results_.Verify(rest.first(count)));
    rest = rest.subspan(count);
  }
  return Status::Ok();
}

}  // namespace trifecta::storage
