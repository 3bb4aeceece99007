#include "storage/search/item_search.h"

#include <algorithm>
#include <optional>

#include "storage/base/key.h"
#include "storage/collect/item_listing.h"
#include "storage/collect/selected_items.h"
#include "storage/scan/best_first.h"
#include "storage/scan/phrase_screen.h"

namespace trifecta::storage {

ItemSearch::ItemSearch(ItemLayers* layers, const SearchPlan& plan, size_t limit, RowCache* cache)
    : layers_(*layers),
      plan_(plan),
      limit_(limit),
      cache_(cache),
      deadline_(plan.deadline),
      results_(layers, plan, limit, &deadline_) {}

// Whoever keeps the page accounts for it.
ItemSearch::~ItemSearch() { deadline_.Release(); }

Status ItemSearch::Fill(Page* page) {
  const auto& query = std::get<TermQuery>(plan_.query);
  if (query.parsed->clauses().selected_ids() != nullptr) return SearchSelected(query, page);
  if (query.parsed->is_listing()) return List(page);
  TRIFECTA_RETURN_IF_ERROR(query.parsed->relevance() == nullptr ? SearchByWeight(query)
                                                                : SearchByRelevance(query));
  TRIFECTA_RETURN_IF_ERROR(results_.Fetch(page));
  return layers_.Check();
}

Status ItemSearch::SearchSelected(const TermQuery& query, Page* page) {
  std::span<const std::string> ids = *query.parsed->clauses().selected_ids();
  const auto visit = [&](const SelectedItemVisitor& take) {
    return VisitSelectedItems(layers_.view(), plan_.prefix, ids, &deadline_, take);
  };
  if (!query.parsed->is_listing()) {
    TRIFECTA_RETURN_IF_ERROR(visit([this](auto key, const auto& state, const auto* record) {
      record == nullptr ? results_.Judge(key, state) : results_.Judge(record);
      return true;
    }));
    return results_.Fetch(page);
  }
  ids = {std::ranges::upper_bound(ids, TextOf(plan_.after.key)), ids.end()};
  ItemMatcher matcher(query.parsed.get(), 0);
  size_t bytes = 0;
  return visit([&](auto key, const auto& state, const auto* /*record*/) {
    if (!matcher.KeyOf(key, 0, state.value.bytes()).matches()) return true;
    page->Add({key, state});
    bytes += page->entry_bytes(page->size() - 1);
    return page->size() < limit_ && bytes <= plan_.bytes_max;
  });
}

Status ItemSearch::List(Page* page) {
  ItemListing listing(layers_.view(), plan_, limit_, &deadline_, page);
  for (const IndexSource& source : layers_.indexes()) listing.Measure(source);
  TRIFECTA_RETURN_IF_ERROR(listing.Walk());
  const auto collect = [&](const MemtableRecord* record) { listing.Collect(record); };
  while (!listing.done()) {
    for (const IndexSource& source : layers_.indexes())
      TRIFECTA_RETURN_IF_ERROR(listing.Collect(source));
    TRIFECTA_RETURN_IF_ERROR(
        layers_.VisitTails(*std::get<TermQuery>(plan_.query).parsed, &deadline_, collect));
    TRIFECTA_RETURN_IF_ERROR(listing.TakeCollected());
  }
  return layers_.Check();
}

Status ItemSearch::SearchByRelevance(const TermQuery& query) {
  BestFirst search(query, layers_.indexes(), cache_, &deadline_);
  while (true) {
    std::vector<Candidate>& rows = search.Next(results_.last(), results_.batch_size());
    if (rows.empty()) break;
    std::erase_if(rows, [this](const Candidate& row) { return results_.IsSuperseded(row); });
    TRIFECTA_RETURN_IF_ERROR(results_.Verify(rows));
  }
  return layers_.VisitTails(*query.parsed, &deadline_,
                            [this](const MemtableRecord* record) { results_.Judge(record); });
}

Status ItemSearch::SearchByWeight(const TermQuery& query) {
  const auto search = [this](const ItemMatcher& matcher, unsigned errors_min) {
    IndexScan scan(&matcher, &deadline_);
    // A load may have superseded all older rows, and only a full page ends their scan.
    for (const bool of_load : {true, false}) {
      for (const IndexSource& source : layers_.indexes()) {
        constexpr uint32_t kLoadedRowsMin = 256;
        if (of_load == (source.run != nullptr && source.part.rows >= kLoadedRowsMin))
          TRIFECTA_RETURN_IF_ERROR(Scan(source, &scan, errors_min));
      }
    }
    return layers_.VisitTails(matcher.query(), &deadline_, [&](const MemtableRecord* record) {
      if (results_.WouldEnter({errors_min, record->weight()})) results_.Judge(record);
    });
  };
  if (plan_.after.tier == 0) TRIFECTA_RETURN_IF_ERROR(search({query.parsed.get(), 0}, 0));
  if (results_.last().tier == 0 || std::min(query.typos.allowed, query.parsed->typos_max()) == 0)
    return Status::Ok();
  return search(results_.matcher(), std::max(1U, plan_.after.tier));
}

Status ItemSearch::Scan(const IndexSource& source, IndexScan* scan, unsigned errors_min) {
  const SegmentPart& part = source.part;
  const auto key_of = [](SortKey key, unsigned errors) {
    key.tier = errors;
    return key;
  };
  const auto may_enter_from = [&](uint32_t rank) {
    return rank < part.rows && (errors_min < results_.last().tier ||
                                results_.WouldEnter(key_of(source.BestFrom(rank), errors_min)));
  };
  const bool may_match = may_enter_from(0) && scan->Open(part, source.rows());
  if (!deadline_.Spend(scan->TakeSteps())) return Deadline::Exceeded();
  if (!may_match) return Status::Ok();
  errors_min = std::max(errors_min, scan->errors_min());
  const Cursor& after = plan_.after;
  const uint32_t first_after =
      after.empty() || !source.is_sorted()
          ? 0
          : part.RowsThrough({0, after.score, after.length, TextOf(after.key)});

  std::optional<PhraseScreen> screen;
  if (const Clause* const phrase = results_.matcher().query().clauses().phrase())
    screen.emplace(*phrase, &part);

  // Once a match cannot enter, no later one with as many errors can.
  unsigned errors_end = kQueryErrorsMax + 1;
  while (errors_min < errors_end && may_enter_from(scan->next_rank())) {
    for (const auto [rank, errors] : scan->NextBatch()) {
      const bool is_past = errors < errors_min || (rank < first_after && errors == after.tier);
      if (is_past || errors >= errors_end || source.IsDead(rank)) continue;
      if (!deadline_.Spend(kRowSteps)) return Deadline::Exceeded();
      if (screen && !screen->Passes(rank)) continue;
      if (const SortKey key = key_of(source.Row(rank), errors); results_.WouldEnter(key)) {
        TRIFECTA_RETURN_IF_ERROR(results_.Offer({key, &source, rank}));
      } else if (source.is_sorted()) {
        errors_end = errors;
      }
    }
    if (!deadline_.Spend(scan->TakeSteps())) return Deadline::Exceeded();
  }
  return Status::Ok();
}

}  // namespace trifecta::storage
