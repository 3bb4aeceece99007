#include "storage/collect/item_count.h"

#include <algorithm>
#include <bit>
#include <functional>
#include <utility>

#include "storage/base/key.h"
#include "storage/collect/item_results.h"
#include "storage/collect/selected_items.h"
#include "storage/scan/index_scan.h"
#include "storage/scan/path_search.h"

namespace trifecta::storage {
namespace {

// Of rows: that a scan takes first, and between two checks of the limits.
constexpr uint32_t kFirstBlocks = 1'024, kBlocksAtOnce = 16;

}  // namespace

MatchCounts CountPage(const SearchPlan& plan, const Page& page) {
  const auto* const terms = std::get_if<TermQuery>(&plan.query);
  const CountRequest& request = *plan.count;
  // A page is counted in full. Its work stops what the request does next.
  WorkBudget work(WorkBudget::kUnlimited);
  Deadline unlimited(&work);
  TagTally tally(&request, &unlimited);
  std::optional<GroupTally> groups;
  if (request.grouping) groups.emplace(&request, &unlimited);
  MatchCounts counts;
  size_t first = 0;  // of the entries that the count covers
  while (first + 1 < page.size() && !request.Covers(page.word(first))) ++first;
  const unsigned cost = request.cost.value_or(
      page.empty()       ? MatchCounts::kNoMatch
      : terms == nullptr ? 0
                         : terms->ClassOf(SortKey::Of(page.grading(first), {})));
  const size_t end = EndOfCounted(plan, page, 0, cost);
  for (size_t i = first; i < end; ++i) {
    if (!request.Covers(page.word(i))) continue;
    const std::string_view body = page.state(i).value.bytes();
    ++counts.total;
    tally.AddItem(TextOf(page.word(i)), body);
    if (!request.stats.empty()) counts.AddNumbers(request, ItemView({}, body).numbers());
    if (groups) groups->AddItem({TextOf(page.word(i)), body});
    if (!request.sort.empty()) counts.sorted.AddFrom(page, i);
  }
  counts.Add(tally.Take());
  if (groups) counts.groups = groups->Take();
  if (!counts.sorted.empty()) request.sort.Select(&counts.sorted);
  if (plan.deadline.budget != nullptr) plan.deadline.budget->Charge(work.spent());
  if (end == page.size() && plan.HasMoreAfter(page)) counts.Limit(MatchCounts::kNothing);
  counts.cost = counts.total == 0 && counts.is_total_exact() ? MatchCounts::kNoMatch : cost;
  return counts;
}

ItemCount::ItemCount(ItemLayers* layers, const SearchPlan& plan, unsigned cost, RowCache* cache)
    : layers_(*layers),
      lead_(plan.prefix),
      query_(std::get<TermQuery>(plan.query)),
      request_(*plan.count),
      cost_(cost),
      bytes_max_(plan.bytes_max),
      cache_(cache),
      excluded_ids_(CountExcludedIds(query_.parsed->clauses())),
      budget_(plan.deadline.budget.get()),
      deadline_(plan.deadline),
      matcher_(query_.parsed.get(), std::min(query_.typos.allowed, cost)),
      tally_(&request_, &deadline_),
      key_(lead_) {}

Result<MatchCounts> ItemCount::Run() {
  const std::vector<std::string>* const ids = query_.parsed->clauses().selected_ids();
  const auto judge = [this](auto key, const WordState& state, const MemtableRecord* record) {
    if (request_.Covers(key)) Match(key, state.weight, state.value.bytes(), record);
    return true;
  };
  TRIFECTA_RETURN_IF_ERROR(
      ids == nullptr ? Scan() : VisitSelectedItems(layers_.view(), lead_, *ids, &deadline_, judge));
  Result<MatchCounts> counts = tally_.Take(layers_.view(), lead_, bytes_max_);
  if (!deadline_.Spend(0)) return Deadline::Exceeded();
  if (ids == nullptr) TRIFECTA_RETURN_IF_ERROR(layers_.Check());
  if (counts.ok()) counts->cost = cost_;
  return counts;
}

Status ItemCount::Scan() {
  layers_.SettleIfUnwritten();
  TRIFECTA_RETURN_IF_ERROR(query_.parsed->relevance() != nullptr ? ScanWithRelevance()
                           : query_.parsed->terms().empty()      ? ScanAll()
                                                                 : ScanByWeight());
  const auto judge = [this](const MemtableRecord* record) {
    if (tally_.is_complete() && request_.Covers(record->word()))
      Match(record->word(), record->weight(), record->value(), record);
  };
  return tally_.is_complete() ? layers_.VisitTails(*query_.parsed, &deadline_, judge)
                              : Status::Ok();
}

bool ItemCount::GoesOn(size_t steps) {
  if (budget_ != nullptr && request_.sort.empty() && !request_.Tallies(tally_.total()) &&
      budget_->is_half_spent())
    tally_.Stop();
  return deadline_.Spend(steps) && tally_.is_complete();
}

std::string_view ItemCount::KeyOf(const IndexSource& source, uint32_t rank) {
  return key_.erase(lead_.size()).append(source.Row(rank).key);
}

Status ItemCount::ReadRows(const IndexSource& source, std::span<const uint32_t> ranks,
                           const auto& use) {
  constexpr size_t kRowsAtOnce = 32;
  Page keys;
  for (size_t i = 0; i < ranks.size() && deadline_.Spend(Deadline::kEntrySteps); ++i) {
    if (const MemtableRecord* const record = source.Record(ranks[i])) {
      use(record->word(), record->weight(), record->value(), record);
      continue;
    }
    keys.Add({KeyOf(source, ranks[i]), WordState()});
    if (keys.size() < kRowsAtOnce && i + 1 < ranks.size()) continue;
    const Result<std::vector<Lookup>> states = ReadRowStates(layers_.view(), keys);
    if (!states.ok()) return states.status();
    for (size_t k = 0; k < keys.size(); ++k) {
      const std::string_view body = (*states)[k].value.bytes();
      if (!IsItemBody(body)) source.part.segment->MarkCorrupt();
      if (deadline_.SpendOnItem(body)) use(keys.word(k), (*states)[k].weight, body, nullptr);
    }
    keys.Clear();
  }
  return Status::Ok();
}

Status ItemCount::ScanIndexes(const auto& scan) {
  for (const IndexSource& source : layers_.indexes()) {
    if (!GoesOn(0)) break;
    FeaturePtr tagged;
    if (tally_.tags().is_selective() && source.band == nullptr) {
      tagged = tally_.tags().TaggedRows(source.part);
      if (tagged == nullptr) continue;
    }
    TRIFECTA_RETURN_IF_ERROR(scan(source, tagged == nullptr ? source.rows() : tagged.get()));
    const MatchTally::Unread unread = tally_.EndSource(source);
    TRIFECTA_RETURN_IF_ERROR(
        ReadRows(source, unread.for_tags,
                 [this](std::string_view key, uint64_t, std::string_view body,
                        const MemtableRecord*) { tally_.tags().AddItem(TextOf(key), body); }));
    TRIFECTA_RETURN_IF_ERROR(ReadGroups(source, unread.for_groups));
  }
  return Status::Ok();
}

// It ends at a quarter of the budget, which leaves the rest for other counts and the page.
Status ItemCount::ReadGroups(const IndexSource& source, std::span<const uint32_t> ranks) {
  constexpr size_t kRanksAtOnce = 128;
  const auto add = [this](std::string_view key, uint64_t, std::string_view body,
                          const MemtableRecord*) {
    tally_.groups().AddItem({TextOf(key), body});
  };
  for (size_t i = 0; i < ranks.size(); i += kRanksAtOnce) {
    if (budget_ != nullptr && budget_->is_quarter_spent()) {
      tally_.groups().NoteOmission();
      break;
    }
    TRIFECTA_RETURN_IF_ERROR(
        ReadRows(source, ranks.subspan(i, std::min(kRanksAtOnce, ranks.size() - i)), add));
  }
  return Status::Ok();
}

Status ItemCount::ScanAll() {
  return ScanIndexes([this](const IndexSource& source, const Feature* only) {
    RowArena arena(&deadline_, cache_);
    PartRows rows(&source.part, false, cache_, &arena);
    const ClauseRows clauses(&query_.parsed->clauses(), &rows);
    Rows all = arena.AndNot(clauses.required(), clauses.excluded());
    if (only != nullptr) all = arena.And(all, rows.OfLists(only->lists()));
    for (uint32_t blocks = kFirstBlocks; !all.empty() && GoesOn(0); blocks *= 4)
      TRIFECTA_RETURN_IF_ERROR(
          AddMatches(source, Narrow(source, all.TakeFront(blocks), &clauses, &arena), &arena));
    return Status::Ok();
  });
}

Status ItemCount::ScanByWeight() {
  IndexScan scan(&matcher_, &deadline_);
  std::vector<RowBlock> found;
  return ScanIndexes([&](const IndexSource& source, const Feature* rows) {
    RowArena arena(&deadline_, cache_);
    const bool may_match = scan.Open(source.part, rows) && scan.errors_min() <= cost_;
    const auto has_more = [&] {
      return GoesOn(scan.TakeSteps()) && may_match && scan.next_rank() < source.part.rows;
    };
    for (size_t wanted = 1'024; has_more(); wanted *= 4) {
      found.clear();
      for (size_t count = 0; count < wanted && has_more();) {
        for (const auto [rank, errors] : scan.NextBatch()) {
          if (errors > cost_) continue;
          if (found.empty() || found.back().index != rank / 64) found.emplace_back(rank / 64, 0);
          found.back().bits |= uint64_t{1} << rank % 64;
          ++count;
        }
      }
      TRIFECTA_RETURN_IF_ERROR(
          AddMatches(source, Narrow(source, Rows(found), nullptr, &arena), &arena));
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
  RowArena arena(&deadline_, cache_);
  SearchedPart part(&source.part, &graph, &query_.parsed->clauses(), cache_, &arena);
  const bool has_details = part.has_details();
  // No edges show whether the terms of a code are neighbors.
  const bool proves_details = has_details && !graph.query().is_code();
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
  const Rows joined = (proves_details ? part.EdgesWithDetails() : part.edges).WithJoinedTerms();
  Rows rest = part.clauses.required();
  if (rows != nullptr) rest = arena.And(rest, part.rows.OfLists(rows->lists()));
  // The limit is often reached within the first ranks. Doubtful rows come last, since the others
  // may reach it without them.
  std::vector<uint32_t> doubtful;
  for (uint32_t blocks = kFirstBlocks; !rest.empty() && GoesOn(0); blocks *= 4) {
    const Rows window = rest.TakeFront(blocks);
    const Rows certain = arena.AndNot(find(window, PathSearch::Finds::kCertain),
                                      arena.Or(joined, part.clauses.excluded()));
    TRIFECTA_RETURN_IF_ERROR(
        AddMatches(source, Narrow(source, certain, &part.clauses, &arena), &arena));
    if (!GoesOn(0)) break;
    Rows others = find(window, PathSearch::Finds::kPossible);
    others = arena.AndNot(arena.AndNot(others, certain), part.clauses.excluded());
    for (others = Narrow(source, others, &part.clauses, &arena);
         !others.empty() && GoesOn(kBlocksAtOnce);) {
      // Among so few rows, the search reads their records, which refuse most that lack a phrase.
      const Rows few = others.TakeFront(kBlocksAtOnce);
      find(few, PathSearch::Finds::kPossible).Visit([&](uint32_t rank) {
        doubtful.push_back(rank);
      });
      if (doubtful.size() >
          kDoubtfulPerMatch * std::min(request_.matches_max, CountRequest::kUsualMatches))
        TRIFECTA_RETURN_IF_ERROR(MatchRows(source, std::exchange(doubtful, {})));
    }
  }
  return MatchRows(source, doubtful);
}

Rows ItemCount::Narrow(const IndexSource& source, Rows rows, const ClauseRows* clauses,
                       RowArena* arena) {
  if (clauses != nullptr && query_.parsed->clauses().radius() && arena->Spend(rows.count() / 2))
    rows =
        arena->Filter(rows, [clauses](uint32_t rank) { return clauses->LiftOf(rank).has_value(); });
  if (request_.ranges.empty() || rows.empty()) return rows;
  const auto is_covered = [&](uint32_t rank) { return request_.Covers(KeyOf(source, rank)); };
  constexpr size_t kRowsPerMatch = 64;
  if (const size_t count = rows.count();
      source.band != nullptr || count * kRowsPerMatch < source.part.rows)
    return arena->Spend(count * Deadline::kEntrySteps) ? arena->Filter(rows, is_covered) : Rows();
  // Only the ring decides these ranges, so the cache keeps their rows for all searches.
  std::string key;
  request_.EncodeRanges(&key);
  PartRows part(&source.part, false, cache_, arena);
  const Rows covered = part.Remember(PartRows::Kind::kKeyRanges, key,
                                     [&] { return arena->Filter(part.All(), is_covered); });
  // A copy, since `covered` lasts only as long as `part`.
  return arena->Transform(
      rows, [&covered](RowBlock block) { return block.bits & covered.BitsOf(block.index); });
}

Status ItemCount::MatchRows(const IndexSource& source, std::span<const uint32_t> ranks) {
  ExpectRows(source, ranks.size());
  std::vector<uint32_t> unread;
  for (size_t i = 0; i < ranks.size() && GoesOn(0); unread.clear()) {
    constexpr size_t kUnreadMax = 256;
    for (; i < ranks.size() && unread.size() < kUnreadMax &&
           tally_.total() + unread.size() <= request_.matches_max;
         ++i) {
      if (CurrentBits(source, {ranks[i] / 64, uint64_t{1} << ranks[i] % 64}) != 0)
        unread.push_back(ranks[i]);
    }
    TRIFECTA_RETURN_IF_ERROR(ReadRows(source, unread, std::bind_front(&ItemCount::Match, this)));
  }
  return Status::Ok();
}

void ItemCount::ExpectRows(const IndexSource& source, size_t rows) {
  constexpr size_t kIdsPerLookup = 32, kLookupSteps = 200;
  rows = std::min<uint64_t>(rows, request_.matches_max - tally_.total());
  if (!source.is_settled) layers_.ExpectLookups(rows, &deadline_);
  if (source.segment == nullptr || excluded_ids_ == 0 || !excluded_.empty() ||
      (read_ids_ += rows) < kIdsPerLookup * excluded_ids_ ||
      !deadline_.Spend(kLookupSteps * excluded_ids_))
    return;
  // After a failure, the ids of the matches tell the same.
  Result<ExcludedRows> found = FindExcludedRows(layers_.view(), lead_, query_.parsed->clauses());
  if (found.ok()) excluded_ = std::move(*found);
  read_ids_ = 0;
}

Status ItemCount::AddMatches(const IndexSource& source, Rows rows, RowArena* arena) {
  const ItemMask* const mask = query_.parsed->clauses().mask();
  // A query without a text matches whatever is left of an item.
  if (mask == nullptr || (query_.parsed->text().empty() && !mask->may_reject())) {
    AddRows(source, rows);
    return Status::Ok();
  }
  if (mask->whole_items() != nullptr) {
    PartRows part(&source.part, false, cache_, arena);
    const ClauseRows whole(mask->whole_items(), &part);
    const Rows proven = arena->AndNot(arena->And(rows, whole.required()), whole.excluded());
    AddRows(source, proven);
    rows = arena->AndNot(rows, proven);
  }
  for (std::vector<uint32_t> ranks; !rows.empty() && GoesOn(0); ranks.clear()) {
    rows.TakeFront(kBlocksAtOnce).Visit([&ranks](uint32_t rank) { ranks.push_back(rank); });
    TRIFECTA_RETURN_IF_ERROR(MatchRows(source, ranks));
  }
  return Status::Ok();
}

void ItemCount::AddRows(const IndexSource& source, Rows rows) {
  if (!source.is_settled || excluded_ids_ > 0) ExpectRows(source, rows.count());
  const bool are_all_current = source.segment != nullptr && source.segment->dead_rows() == 0 &&
                               source.is_settled && source.superseded.empty() && excluded_ids_ == 0;
  while (!rows.empty() && GoesOn(std::min(rows.size(), kBlocksAtOnce) / 2)) {
    const Rows some = rows.TakeFront(kBlocksAtOnce);
    if (are_all_current && tally_.AddAll(some)) continue;
    some.VisitBlocks([&](RowBlock block) {
      if (tally_.is_complete()) tally_.AddRows({block.index, CurrentBits(source, block)});
    });
  }
}

uint64_t ItemCount::CurrentBits(const IndexSource& source, RowBlock block) {
  constexpr size_t kSlotsPerStep = 4;
  if (source.segment == nullptr)
    deadline_.Spend(std::popcount(uint64_t{block.bits}) / kSlotsPerStep);
  block.bits = source.LiveBits(block);
  const bool knows_excluded = source.segment != nullptr && !excluded_.empty();
  if (knows_excluded) {
    block.bits &= ~BitsFrom(excluded_[source.segment - layers_.view().index->segments.data()],
                            source.part.first_row + 64 * block.index);
  }
  if (block.bits == 0 || (source.is_settled && (knows_excluded || excluded_ids_ == 0)))
    return block.bits;
  const Rows rows({&block, 1});
  rows.Visit([&](uint32_t rank) { source.part.Prefetch(rank); });
  uint64_t current = 0;
  rows.Visit([&](uint32_t rank) {
    const std::string_view key = KeyOf(source, rank);
    if (deadline_.Spend(Deadline::kEntrySteps) &&
        !query_.parsed->clauses().Excludes(key.substr(lead_.size())) &&
        layers_.IsCurrent(source, rank, key))
      current |= uint64_t{1} << rank % 64;
  });
  return current;
}

void ItemCount::Match(std::string_view key, uint64_t weight, std::string_view body,
                      const MemtableRecord* record) {
  const unsigned cost = query_.ClassOf(matcher_.KeyOf(key, 0, body));
  if (deadline_.Spend(matcher_.TakeSteps()) && cost <= cost_)
    tally_.AddItem(TextOf(key), weight, body, record);
}

}  // namespace trifecta::storage
