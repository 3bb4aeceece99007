#include "storage/search/relevance_search.h"

#include <algorithm>
#include <span>

#include "storage/base/bisect.h"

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
      lifts_(query_.parsed->clauses().lifts()),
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
  for (level_max_ = level;; capacity_ = std::min(kGrowth * capacity_, kCapacityMax)) {
    shortlist_.clear();
    limit_ = results_.last();
    for (std::span rest = layers_.indexes(); !rest.empty(); rest = rest.subspan(targets_.size())) {
      targets_.resize(std::ranges::count(rest, rest[0].part, &IndexSource::part));
      sources_ = rest.first(targets_.size());
      TRIFECTA_RETURN_IF_ERROR(ScanPart());
    }
    TRIFECTA_RETURN_IF_ERROR(GradeShortlist());
    if (shortlist_.size() < capacity_ || !results_.WouldEnter(limit_)) return Status::Ok();
    graded_ = limit_;
  }
}

SortKey RelevanceSearch::BoundFrom(SortKey row) const {
  if (lifts_ && row.score >= Lift::kDistinctWeightsEnd && decay_.doubling() == 0) row.length = 0;
  return row;
}

Grade RelevanceSearch::GradeNeeded(const SortKey& row, const Lift& lift) const {
  const unsigned level = LevelIn(limit_);
  if (level > level_max_) return Grade{level_max_};
  const unsigned first = FirstNotBefore(kDoublingsMax + 1, [&](unsigned doublings) {
    return !ComesFirst(KeyOf(row, {level, doublings}, lift), limit_);
  });
  if (first <= kDoublingsMax) return {level, first};
  return level == 0 ? RelevanceScan::kUnreachable : Grade{level - 1};
}

bool RelevanceSearch::Aim(uint32_t rank, const Lift& most) {
  if (rank >= sources_[0].part.rows) return false;
  for (size_t i = 0; i < sources_.size(); ++i) {
    const SortKey best = BoundFrom(sources_[i].BestFrom(rank));
    targets_[i] = {sources_[i].rows(), GradeNeeded(best, most)};
    if (i == 0 || ComesFirst(best, best_)) best_ = best;
  }
  return true;
}

Status RelevanceSearch::ScanPart() {
  if (Aim(0, query_.parsed->clauses().GreatestLift()) && scan_.Open(sources_[0].part, targets_))
    TRIFECTA_RETURN_IF_ERROR(ScanZone(scan_.cover().whole()));
  return deadline_.Spend(scan_.TakeSteps()) ? Status::Ok() : Deadline::Exceeded();
}

Status RelevanceSearch::ScanZone(Zone zone) {
  // Another zone costs about as much as so many rows that have their grade.
  constexpr uint64_t kFewRows = 200, kSampleMin = 32;
  for (uint32_t from = scan_.next_rank(); deadline_.Spend(scan_.TakeSteps());) {
    const unsigned level = std::min(LevelIn(limit_), level_max_);
    const size_t rivals = ScanBatch(zone.most);
    const uint64_t span = std::max(1U, scan_.next_rank() - from);
    from = scan_.next_rank();
    if (!Aim(from, zone.most)) return Status::Ok();
    if (rivals < kSampleMin || !zone.is_divisible() || LevelIn(limit_) != level) continue;
    const uint64_t expected =
        std::min(scan_.candidates(), rivals * (sources_[0].part.rows - from) / span);
    if (expected <= kFewRows) continue;
    const std::optional<Zone> inner = scan_.cover().TakeRing(kFewRows * span / rivals, &zone);
    if (inner && Enter(*inner, from)) TRIFECTA_RETURN_IF_ERROR(ScanZone(*inner));
    if (!Enter(zone, from)) return Status::Ok();
  }
  return Deadline::Exceeded();
}

size_t RelevanceSearch::ScanBatch(const Lift& most) {
  constexpr size_t kRowSteps = 16;
  size_t rivals = 0;
  const auto screen = [this, &rivals](Grade grade, const Lift& lift) {
    ++rivals;
    return ComesFirst(KeyOf(best_, grade, lift), limit_);
  };
  for (const auto& [rank, i, bound, lift] :
       scan_.NextBatch(targets_, lifts_ ? screen : RelevanceScan::Screen())) {
    const IndexSource& source = sources_[i];
    if (bound < targets_[i].least || bound.level < graded_level_ || source.IsDead(rank)) continue;
    if (lifts_ && !ComesFirst(KeyOf(best_, bound, lift), limit_)) continue;
    if (!deadline_.Spend(kRowSteps)) break;
    const SortKey row = source.Row(rank), key = KeyOf(row, bound, lift);
    if (ComesFirst(key, limit_)) {
      AddToShortlist({key, &source, rank});
    } else if (source.is_sorted()) {
      targets_[i].least = GradeNeeded(BoundFrom(row), most);
      if (sources_.size() == 1) best_ = BoundFrom(row);
    }
  }
  return rivals;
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
