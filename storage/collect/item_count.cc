#include "storage/collect/item_count.h"

#include <algorithm>
#include <utility>

#include "storage/base/hash.h"
#include "storage/base/key.h"
#include "storage/collect/item_results.h"
#include "storage/index/inversion.h"
#include "storage/scan/index_scan.h"
#include "storage/scan/path_search.h"

namespace trifecta::storage {

unsigned CountedCostOf(const TermQuery& query, const SortKey& key) {
  if (!key.matches()) return MatchCounts::kNoMatch;
  const RelevanceQuery* const relevance = query.parsed->relevance();
  if (relevance == nullptr) return key.tier;
  const unsigned cost = CostMaxOf(Grade::LevelIn(key, relevance->decay()));
  return cost < kCostUnit ? 0 : cost;
}

MatchCounts CountPage(const SearchPlan& plan, const Page& page) {
  const auto* const terms = std::get_if<TermQuery>(&plan.query);
  const CountRequest& request = *plan.count;
  // A page is counted in full. Its work stops what the request does next.
  WorkBudget work(WorkBudget::kUnlimited);
  Deadline unlimited(&work);
  TagTally tally(&request, &unlimited);
  unsigned cost = request.cost.value_or(MatchCounts::kNoMatch);
  size_t total = 0, i = 0;
  for (; i < page.size(); ++i) {
    const unsigned own =
        terms == nullptr ? 0 : CountedCostOf(*terms, {page.grading(i).tier, page.grading(i).score});
    if (own > cost && (total > 0 || request.cost)) break;
    cost = request.cost.value_or(own);
    if (!request.Covers(page.word(i))) continue;
    ++total;
    tally.AddItem(TextOf(page.word(i)), page.state(i).value.bytes());
  }
  MatchCounts counts = tally.Take();
  if (plan.deadline.budget != nullptr) plan.deadline.budget->Charge(work.spent());
  counts.exhaustive &= i < plan.limit;
  counts.cost = total == 0 && counts.exhaustive ? MatchCounts::kNoMatch : cost;
  counts.total = total;
  return counts;
}

ItemCount::ItemCount(const View& view, const SearchPlan& plan, unsigned cost, RowCache* cache)
    : view_(view),
      lead_(plan.prefix),
      query_(std::get<TermQuery>(plan.query)),
      request_(*plan.count),
      cost_(cost),
      cache_(cache),
      layers_(view, lead_),
      has_records_(layers_.HasRecords()),
      filters_ids_(
          !request_.ranges.empty() ||
          std::ranges::count(query_.parsed->clauses().list(), Clause::kNoId, &Clause::kind) > 0),
      budget_(plan.deadline.budget.get()),
      deadline_(plan.deadline),
      matcher_(query_.parsed.get(), std::min(query_.typos.allowed, cost)),
      tally_(&request_, &deadline_),
      key_(lead_) {}

Result<MatchCounts> ItemCount::Run() {
  TRIFECTA_RETURN_IF_ERROR(query_.parsed->relevance() == nullptr ? ScanByWeight()
                                                                 : ScanWithRelevance());
  if (has_records_ && is_exhaustive_) {
    TRIFECTA_RETURN_IF_ERROR(
        layers_.VisitTails(query_.parsed->text(), &deadline_,
                           [this](const MemtableRecord* record) { Judge(record); }));
  }
  MatchCounts counts = tally_.Take();
  if (!deadline_.Spend(0)) return Deadline::Exceeded();
  TRIFECTA_RETURN_IF_ERROR(layers_.Check());
  counts.cost = cost_;
  counts.total = total_;
  const bool lacks_tags = !request_.prefixes.empty() && total_ > 0 && !request_.Tallies(total_ - 1);
  counts.has_exact_total = is_exhaustive_ && lacks_tags;
  counts.exhaustive &= is_exhaustive_ && !lacks_tags;
  return counts;
}

bool ItemCount::GoesOn(size_t steps) {
  if (budget_ != nullptr && !request_.Tallies(total_) && budget_->is_half_spent())
    is_exhaustive_ = false;
  return deadline_.Spend(steps) && is_exhaustive_;
}

bool ItemCount::Admit() {
  is_exhaustive_ &= total_ < request_.matches_max;
  return is_exhaustive_ && request_.Tallies(total_++);
}

void ItemCount::LookUpRecords() {
  constexpr size_t kMatchesPerLookup = 16, kLookupSteps = 200;
  if (!has_records_ || filters_ids_ || total_ < next_lookup_ || request_.Tallies(total_)) return;
  next_lookup_ = 4 * total_;
  Page keys;
  const bool are_few = layers_.ListRecords(total_ / kMatchesPerLookup, &keys);
  if (!deadline_.Spend(keys.size() * (are_few ? kLookupSteps : 1)) || !are_few) return;
  next_lookup_ = UINT64_MAX;
  const Result<std::vector<Lookup>> states = ReadRowStates(view_, keys);
  if (!states.ok()) return;  // the ids of the matches tell the same
  const SegmentSet& index = *view_.index;
  for (const LiveSegment& segment : index.segments) superseded_.emplace_back(segment->rows());
  for (size_t i = 0; i < keys.size(); ++i) {
    const Lookup& state = (*states)[i];
    if (!state.live() || !IsItemBody(state.value.bytes())) continue;
    const SortKey row = RowOf(TextOf(keys.word(i)), state.weight, state.value.bytes());
    if (const auto place = index.Find(lead_, row)) superseded_[place->segment][place->row] = true;
  }
}

std::string_view ItemCount::KeyOf(const IndexSource& source, uint32_t rank) {
  if (source.segment == nullptr) return source.Record(rank)->word();
  return key_.erase(lead_.size()).append(source.Row(rank).key);
}

Status ItemCount::ReadRows(const IndexSource& source, std::span<const uint32_t> ranks,
                           const auto& use) {
  constexpr size_t kRowsAtOnce = 32;
  Page keys;
  for (size_t i = 0; i < ranks.size() && deadline_.Spend(Deadline::kEntrySteps); ++i) {
    if (const MemtableRecord* const record = source.Record(ranks[i])) {
      use(record->word(), record->value());
      continue;
    }
    keys.Add({KeyOf(source, ranks[i]), WordState()});
    if (keys.size() < kRowsAtOnce && i + 1 < ranks.size()) continue;
    const Result<std::vector<Lookup>> states = ReadRowStates(view_, keys);
    if (!states.ok()) return states.status();
    for (size_t k = 0; k < keys.size(); ++k) {
      const std::string_view body = (*states)[k].value.bytes();
      if (!IsItemBody(body)) source.part.segment->MarkCorrupt();
      if (deadline_.SpendOnItem(body)) use(keys.word(k), body);
    }
    keys.Clear();
  }
  return Status::Ok();
}

Status ItemCount::ScanIndexes(const auto& scan) {
  constexpr size_t kRecordSteps = 15, kStoredItemSteps = 100;
  for (const IndexSource& source : layers_.indexes()) {
    if (!GoesOn(0)) break;
    if (source.segment == nullptr && !has_records_) continue;
    FeaturePtr tagged;
    if (tally_.is_selective() && source.band == nullptr) {
      tagged = tally_.TaggedRows(source.part);
      if (tagged == nullptr) continue;
    }
    ranks_.clear();
    TRIFECTA_RETURN_IF_ERROR(scan(source, tagged == nullptr ? source.rows() : tagged.get()));
    const size_t item_steps = source.segment == nullptr ? kRecordSteps : kStoredItemSteps;
    if (ranks_.empty() || tally_.AddRows(source.part, ranks_, item_steps * ranks_.size())) continue;
    TRIFECTA_RETURN_IF_ERROR(
        ReadRows(source, ranks_, [this](std::string_view key, std::string_view body) {
          tally_.AddItem(TextOf(key), body);
        }));
  }
  return Status::Ok();
}

Status ItemCount::ScanByWeight() {
  IndexScan scan(&matcher_);
  std::vector<uint32_t> found;
  return ScanIndexes([&](const IndexSource& source, const Feature* rows) {
    const bool may_match = scan.Open(source.part, rows) && scan.errors_min() <= cost_;
    while (GoesOn(scan.TakeSteps()) && may_match && scan.next_rank() < source.part.rows) {
      found.clear();
      for (const auto [rank, errors] : scan.NextBatch()) {
        if (errors <= cost_) found.push_back(rank);
      }
      AddRows(source, found);
    }
    return Status::Ok();
  });
}

Status ItemCount::ScanWithRelevance() {
  const QueryEdges graph(query_.parsed->relevance(), query_.typos.allowed,
                         std::clamp(cost_, kCostUnit - 1, kCostMax));
  return ScanIndexes([&](const IndexSource& source, const Feature* rows) {
    return ScanWithRelevance(graph, source, rows);
  });
}

Status ItemCount::ScanWithRelevance(const QueryEdges& graph, const IndexSource& source,
                                    const Feature* rows) {
  constexpr size_t kDoubtfulPerMatch = 16;
  RowArena arena(&deadline_);
  SearchedPart part(&source.part, &graph, &query_.parsed->clauses(), cache_, &arena);
  const bool has_details = part.has_details();
  // No edges show the former rules, or whether the terms of a code are neighbors.
  const bool proves_details =
      has_details && !graph.query().options().has_former_rules && !graph.query().is_code();
  const auto find = [&](const Rows& among, PathSearch::Finds finds) {
    PathSearch search(&graph, &arena, finds);
    search.Add({&part.edges}, among);
    if (finds == PathSearch::Finds::kCertain ? proves_details : has_details)
      search.Add({&part.EdgesWithDetails()}, among);
    Rows found;
    while (!search.empty() && GoesOn(0)) {
      for (const PathSearch::Path& path : search.Advance()) found = arena.Or(found, path.rows);
    }
    return found;
  };
  const auto append = [&](Rows* found, std::vector<uint32_t>* ranks) {
    const size_t before = ranks->size();
    found->TakeFront(kDoubtfulPerMatch).Visit([&](uint32_t rank) {
      if (!query_.parsed->clauses().radius() || part.clauses.LiftOf(rank)) ranks->push_back(rank);
    });
    deadline_.Spend(kDoubtfulPerMatch + (ranks->size() - before) / 2);
  };
  const Rows coded = part.edges.WithCode(),
             joined = (proves_details ? part.EdgesWithDetails() : part.edges).WithJoinedTerms();
  Rows rest = part.clauses.required();
  if (rows != nullptr) rest = arena.And(rest, part.rows.OfLists(rows->lists()));
  // The limit is often reached within the first ranks. Doubtful rows come last, since the others
  // may reach it without them.
  std::vector<uint32_t> ranks, doubtful;
  for (uint32_t blocks = 1'024; !rest.empty() && GoesOn(0); blocks *= 4) {
    const Rows window = rest.TakeFront(blocks);
    Rows certain = arena.AndNot(find(window, PathSearch::Finds::kCertain),
                                arena.Or(joined, part.clauses.excluded()));
    for (Rows left = certain; !left.empty() && GoesOn(0); ranks.clear()) {
      append(&left, &ranks);
      AddRows(source, ranks);
    }
    Rows others = arena.Or(find(window, PathSearch::Finds::kPossible), arena.And(window, coded));
    others = arena.AndNot(arena.AndNot(others, certain), part.clauses.excluded());
    while (!others.empty() && GoesOn(0)) {
      append(&others, &doubtful);
      if (doubtful.size() >
          kDoubtfulPerMatch * std::min(request_.matches_max, CountRequest::kUsualMatches))
        TRIFECTA_RETURN_IF_ERROR(MatchRows(source, std::exchange(doubtful, {})));
    }
  }
  return MatchRows(source, doubtful);
}

Status ItemCount::MatchRows(const IndexSource& source, std::span<const uint32_t> ranks) {
  const auto match = [this](std::string_view key, std::string_view body) { Match(key, body); };
  std::vector<uint32_t> unread;
  for (size_t i = 0; i < ranks.size() && GoesOn(0); unread.clear()) {
    constexpr size_t kUnreadMax = 256;
    for (; i < ranks.size() && unread.size() < kUnreadMax &&
           total_ + unread.size() <= request_.matches_max;
         ++i) {
      if (IsCurrent(source, ranks[i])) unread.push_back(ranks[i]);
    }
    TRIFECTA_RETURN_IF_ERROR(ReadRows(source, unread, match));
  }
  return Status::Ok();
}

void ItemCount::AddRows(const IndexSource& source, std::span<const uint32_t> ranks) {
  constexpr size_t kRowsAhead = 8;
  LookUpRecords();
  const bool reads_rows =
      (filters_ids_ || (has_records_ && superseded_.empty())) && source.segment != nullptr;
  for (size_t i = 0; i < ranks.size() && is_exhaustive_; ++i) {
    if (reads_rows && i + kRowsAhead < ranks.size()) source.part.Prefetch(ranks[i + kRowsAhead]);
    if (IsCurrent(source, ranks[i]) && Admit()) ranks_.push_back(ranks[i]);
  }
}

bool ItemCount::IsCurrent(const IndexSource& source, uint32_t rank) {
  if (source.IsDead(rank)) return false;
  if (!filters_ids_ && !has_records_) return true;
  if (!superseded_.empty() && source.segment != nullptr)
    return !superseded_[source.segment - view_.index->segments.data()]
                       [source.part.first_row + rank];
  const std::string_view key = KeyOf(source, rank);
  if (!deadline_.Spend(Deadline::kEntrySteps) || !request_.Covers(key) ||
      query_.parsed->clauses().Excludes(key.substr(lead_.size())))
    return false;
  if (!has_records_) return true;
  const uint64_t hash = HashBytes(key);
  const MemtableRecord* const own = source.Record(rank);
  if (own != UnindexedRecord(view_, key, hash)) {
    if (own != nullptr) Judge(own);
    return false;
  }
  // Only a write during the count brings up the item of a segment's row again. A large count takes
  // that chance to bound its memory.
  return (own == nullptr && total_ > CountRequest::kUsualMatches) || seen_.Insert(hash);
}

void ItemCount::Judge(const MemtableRecord* record) {
  if (!is_exhaustive_ || !request_.Covers(record->word())) return;
  const uint64_t hash = HashBytes(record->word());
  if (const MemtableRecord* newest = view_.FindRecord(record->word(), hash)) record = newest;
  if (seen_.Insert(hash)) Match(record->word(), record->value());
}

void ItemCount::Match(std::string_view key, std::string_view body) {
  const unsigned cost = CountedCostOf(query_, matcher_.KeyOf(key, 0, body));
  if (deadline_.Spend(matcher_.TakeSteps()) && cost <= cost_ && Admit())
    tally_.AddItem(TextOf(key), body);
}

}  // namespace trifecta::storage
