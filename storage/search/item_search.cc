#include "storage/search/item_search.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "storage/base/key.h"
#include "storage/search/item_listing.h"

namespace trifecta::storage {

ItemSearch::ItemSearch(const View& view, const SearchPlan& plan, size_t limit)
    : view_(view),
      plan_(plan),
      limit_(limit),
      lead_(plan.prefix),
      relevance_(std::get<TermQuery>(plan.query).parsed->relevance()),
      deadline_(plan.deadline),
      results_(view, plan, limit, &deadline_) {}

Status ItemSearch::Fill(Page* page) {
  const auto& query = std::get<TermQuery>(plan_.query);
  if (query.parsed->is_listing()) return List(page);
  TRIFECTA_RETURN_IF_ERROR(relevance_ == nullptr ? SearchByWeight(query)
                                                 : SearchByRelevance(query));
  TRIFECTA_RETURN_IF_ERROR(results_.Fetch(page));
  return CheckIndex();
}

Status ItemSearch::CheckIndex() const {
  const SegmentSet& index = *view_.index;
  const auto is_corrupt = [this](const LiveSegment& one) {
    return one->corrupt() && one->range().Contains(lead_);
  };
  if ((index.unindexed.empty() || index.Covers(RangeOfPrefix(lead_))) &&
      std::ranges::none_of(index.segments, is_corrupt))
    return Status::Ok();
  return {StatusCode::kUnavailable,
          "the index of this collection is being rebuilt; retry later, and see the node's log if "
          "this persists"};
}

std::vector<const RecentItems*> ItemSearch::Memtables() const {
  std::vector<const RecentItems*> all;
  const auto add = [&all](const Memtable* memtable) {
    if (memtable != nullptr && memtable->items() != nullptr) all.push_back(memtable->items());
  };
  const MemtableSet& active = view_.active;
  const size_t first = active.IndexFor(lead_);
  for (size_t i = first; i < active.size() && (i == first || active[i].low.starts_with(lead_)); ++i)
    add(active[i].memtable);
  if (!view_.frozen_indexed) add(view_.frozen);
  return all;
}

Status ItemSearch::SearchLayers(const auto& search, const auto& judge) {
  for (const LiveSegment& segment : view_.index->segments) {
    if (const std::optional<SegmentPart> part = segment->Find(lead_))
      TRIFECTA_RETURN_IF_ERROR(search(IndexSource{*part, &segment}));
  }
  using ReadSnapshot = std::pair<const RecentItems*, const RecentItems::Snapshot*>;
  std::vector<ReadSnapshot> snapshots;
  for (const RecentItems* items : Memtables()) {
    for (const auto& run : snapshots.emplace_back(items, &items->snapshot()).second->runs) {
      const std::optional<SegmentPart> part = run->index->Find(lead_);
      if (!part) continue;
      // Small runs would soon be back after a checkpoint.
      constexpr size_t kLargeRunRows = 4'096, kLargeRunSteps = 1'000;
      if (part->rows > kLargeRunRows) wasted_steps_ += kLargeRunSteps;
      TRIFECTA_RETURN_IF_ERROR(search(IndexSource{*part, nullptr, run.get()}));
    }
  }
  for (const RecentItems* items : Memtables()) {
    // A memtable that got its first item during the search is all tail.
    const auto read = std::ranges::find(snapshots, items, &ReadSnapshot::first);
    bool in_time = true;
    items->VisitTail(read == snapshots.end() ? items->origin() : *read->second,
                     [&](const MemtableRecord* record) {
                       if (record->word().starts_with(lead_)) judge(record);
                       return in_time = deadline_.Spend(1);
                     });
    if (!in_time) return Deadline::Exceeded();
  }
  return Status::Ok();
}

Status ItemSearch::List(Page* page) {
  ItemListing listing(view_, plan_, limit_, &deadline_, page);
  const auto measure = [&](const IndexSource& source) {
    listing.Measure(source);
    return Status::Ok();
  };
  TRIFECTA_RETURN_IF_ERROR(SearchLayers(measure, [](const MemtableRecord*) {}));
  TRIFECTA_RETURN_IF_ERROR(listing.Walk());
  const auto collect = [&](const auto& layer) { return listing.Collect(layer); };
  while (!listing.done()) {
    TRIFECTA_RETURN_IF_ERROR(SearchLayers(collect, collect));
    TRIFECTA_RETURN_IF_ERROR(listing.TakeCollected());
  }
  return CheckIndex();
}

Status ItemSearch::SearchByWeight(const TermQuery& query) {
  const auto search = [this](const ItemMatcher& matcher, unsigned errors_min) {
    IndexScan scan(&matcher);
    return SearchLayers([&](const IndexSource& source) { return Scan(source, &scan, errors_min); },
                        [&](const MemtableRecord* record) {
                          if (results_.WouldEnter({errors_min, record->weight()}))
                            results_.Judge(record);
                        });
  };
  if (plan_.after.tier == 0) TRIFECTA_RETURN_IF_ERROR(search({query.parsed.get(), 0}, 0));
  if (results_.last().tier == 0 || std::min(query.typos.allowed, query.parsed->typos_max()) == 0)
    return Status::Ok();
  return search(results_.matcher(), std::max(1U, plan_.after.tier));
}

Status ItemSearch::Scan(const IndexSource& source, IndexScan* scan, unsigned errors_min) {
  const SegmentPart& part = source.part;
  const auto key_of = [&part](uint32_t rank, unsigned errors) {
    SortKey key = part.Row(rank);
    key.tier = errors;
    return key;
  };
  const auto may_enter_from = [&](uint32_t rank) {
    return rank < part.rows &&
           (errors_min < results_.last().tier || results_.WouldEnter(key_of(rank, errors_min)));
  };
  const bool may_match = may_enter_from(0) && scan->Open(part);
  if (!deadline_.Spend(scan->TakeSteps())) return Deadline::Exceeded();
  if (!may_match) return Status::Ok();
  errors_min = std::max(errors_min, scan->errors_min());
  const Cursor& after = plan_.after;
  const uint32_t first_after =
      after.empty() ? 0 : part.RowsThrough({0, after.score, after.length, TextOf(after.key)});

  // Once a match cannot enter, no later one with as many errors can.
  unsigned errors_end = kQueryErrorsMax + 1;
  while (errors_min < errors_end && may_enter_from(scan->next_rank())) {
    candidates_.clear();
    for (const auto [rank, errors] : scan->NextBatch()) {
      const bool is_past = errors < errors_min || (rank < first_after && errors == after.tier);
      if ((is_past && scan->is_exact()) || errors >= errors_end || source.IsDead(rank)) continue;
      if (!deadline_.Spend(kRowSteps)) return Deadline::Exceeded();
      if (const SortKey key = key_of(rank, errors); !results_.WouldEnter(key)) {
        errors_end = errors;
      } else if (scan->is_exact()) {
        results_.Offer(source, {key, rank});
      } else {
        candidates_.push_back({key, rank});
      }
    }
    TRIFECTA_RETURN_IF_ERROR(results_.Verify(source, candidates_));
    if (!deadline_.Spend(scan->TakeSteps())) return Deadline::Exceeded();
  }
  return Status::Ok();
}

// Each further typo takes several times the work, so the cheaper matches get to fill the page
// first.
Status ItemSearch::SearchByRelevance(const TermQuery& query) {
  RelevanceScan scan(query.parsed.get(), query.typos.allowed);
  for (const unsigned cost : {0U, kCostUnit, kCostMax}) {
    const unsigned tier = std::min(TierOf(cost), query.tier_max);
    const unsigned level = LevelMaxOf(tier);
    if (level < LevelIn(plan_.after.view())) continue;
    TRIFECTA_RETURN_IF_ERROR(
        SearchLayers([&](const IndexSource& source) { return Scan(source, &scan, level); },
                     [this](const MemtableRecord* record) { results_.Judge(record); }));
    if (LevelIn(results_.last()) <= level || tier == query.tier_max) break;
  }
  return Status::Ok();
}

std::optional<Grade> ItemSearch::GradeNeeded(const SortKey& row, unsigned level_max) const {
  const unsigned level = LevelIn(results_.last());
  if (level > level_max) return Grade{level_max};
  for (Grade grade{level}; grade.doublings <= kDoublingsMax; ++grade.doublings) {
    if (results_.WouldEnter(grade.Apply(row, relevance_->decay()))) return grade;
  }
  return level == 0 ? std::nullopt : std::optional(Grade{level - 1});
}

Status ItemSearch::Verify(const IndexSource& source,
                          std::span<const RelevanceScan::Match> matches) {
  // Once a match cannot enter, no later row with that bound or a worse one can.
  uint32_t rank_end = source.part.rows;
  candidates_.clear();
  for (const auto& [rank, bound] : matches) {
    if (rank >= rank_end || source.IsDead(rank)) continue;
    const SortKey key = bound.Apply(source.part.Row(rank), relevance_->decay());
    if (!results_.WouldEnter(key)) {
      rank_end = rank;
      continue;
    }
    candidates_.push_back({key, rank});
    if (candidates_.size() < results_.batch_size()) continue;
    TRIFECTA_RETURN_IF_ERROR(results_.Verify(source, candidates_));
    candidates_.clear();
  }
  return results_.Verify(source, candidates_);
}

Status ItemSearch::Scan(const IndexSource& source, RelevanceScan* scan, unsigned level_max) {
  const SegmentPart& part = source.part;
  std::optional<Grade> least = GradeNeeded(part.Row(0), level_max);
  if (least && !scan->Open(part, *least)) least.reset();
  while (deadline_.Spend(scan->TakeSteps())) {
    if (!least) return Status::Ok();
    TRIFECTA_RETURN_IF_ERROR(Verify(source, scan->NextBatch(*least)));
    const uint32_t next = scan->next_rank();
    least = next < part.rows ? GradeNeeded(part.Row(next), level_max) : std::nullopt;
  }
  return Deadline::Exceeded();
}

}  // namespace trifecta::storage
