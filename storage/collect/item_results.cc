#include "storage/collect/item_results.h"

#include <algorithm>
#include <bit>
#include <cassert>
#include <utility>

#include "storage/base/key.h"
#include "storage/view/older_lookup.h"

namespace trifecta::storage {

Result<std::vector<Lookup>> ReadRowStates(const View& view, const Page& keys) {
  std::vector<Entry> entries;
  entries.reserve(keys.size());
  for (size_t i = 0; i < keys.size(); ++i) entries.push_back(keys.entry(i));
  std::vector<Lookup> states(keys.size());
  if (!keys.empty()) TRIFECTA_RETURN_IF_ERROR(OlderLookup(view).Find(entries, states));
  return states;
}

ItemResults::ItemResults(ItemLayers* layers, const SearchPlan& plan, size_t limit,
                         Deadline* deadline)
    : layers_(*layers),
      view_(layers->view()),
      lead_(plan.prefix),
      limit_(limit),
      bytes_max_(plan.bytes_max),
      query_(std::get<TermQuery>(plan.query)),
      deadline_(*deadline),
      matcher_(query_.parsed.get(), query_.typos.allowed),
      after_(plan.after),
      top_(&after_, limit),
      key_(lead_) {
  constexpr size_t kUsualResults = 11, kUsualKeyBytes = 48;
  after_.key = TextOf(plan.after.key);
  unread_.Reserve(kUsualResults, kUsualResults * kUsualKeyBytes);
}

ItemResults::Hit ItemResults::HitOf(const Candidate& row) {
  if (row.source->segment != nullptr) return {.segment = row.source->part.segment};
  return {.record = row.source->Record(row.rank)};
}

std::string_view ItemResults::KeyOf(std::string_view id) {
  return key_.erase(lead_.size()).append(id);
}

bool ItemResults::IsSuperseded(const Candidate& row) {
  if (!row.source->is_settled) layers_.ExpectLookups(1, &deadline_);
  const bool is_current = layers_.IsCurrent(*row.source, row.rank, KeyOf(row.bound.key));
  superseded_ += is_current ? 0 : 1;
  return !is_current;
}

Status ItemResults::Offer(const Candidate& row) {
  if (query_.parsed->clauses().Excludes(row.bound.key)) return Status::Ok();
  deadline_.Spend(std::bit_width(top_.size()) + query_.parsed->clauses().list().size());
  if (IsSuperseded(row)) return Status::Ok();
  const Clauses& clauses = query_.parsed->clauses();
  if (clauses.mask() != nullptr || clauses.phrase() != nullptr) return Verify({&row, 1});
  Hit hit = HitOf(row);
  hit.grading = row.bound.ToGrading();
  top_.Offer(row.bound, hit);
  return Status::Ok();
}

Status ItemResults::Verify(std::span<const Candidate> candidates) {
  constexpr size_t kReadAtOnce = 64;  // the items may be large
  for (; candidates.size() > kReadAtOnce; candidates = candidates.subspan(kReadAtOnce))
    TRIFECTA_RETURN_IF_ERROR(Verify(candidates.first(kReadAtOnce)));
  unread_.Clear();
  for (const Candidate& row : candidates) {
    if (row.source->segment != nullptr) unread_.Add({KeyOf(row.bound.key), WordState()});
  }
  Result<std::vector<Lookup>> states = ReadRowStates(view_, unread_);
  if (!states.ok()) return states.status();
  size_t next = 0;
  for (const Candidate& row : candidates) {
    if (const MemtableRecord* const record = row.source->Record(row.rank)) {
      Judge(record);
      continue;
    }
    const WordState& state = (*states)[next];
    if (!IsItemBody(state.value.bytes())) row.source->part.segment->MarkCorrupt();
    [[maybe_unused]] const SortKey key =
        Match(unread_.word(next++), state.weight, state.value.bytes(), {.state = state});
    // A bound that is too low would lose results without a sign.
    assert(!ComesFirst(key, row.bound) || row.source->part.segment->corrupt());
  }
  return deadline_.Spend(0) ? Status::Ok() : Deadline::Exceeded();
}

SortKey ItemResults::Match(std::string_view key, uint64_t weight, std::string_view body, Hit hit) {
  if (!deadline_.SpendOnItem(body)) return {SortKey::kNoMatch};
  SortKey rank = matcher_.KeyOf(key, weight, body);
  rank.key.remove_prefix(lead_.size());
  if (!deadline_.Spend(matcher_.TakeSteps() + std::bit_width(top_.size())))
    return {SortKey::kNoMatch};
  if (!query_.Admits(rank) || !top_.WouldEnter(rank) || !after_.Precedes(rank)) return rank;
  // The page may be cut long before this result, so a large item is read again if it is needed.
  constexpr size_t kHeldBytesMax = 16 << 20, kSharesMin = 1024;
  if (body.size() * std::max(top_.size(), kSharesMin) > kHeldBytesMax) hit.state = {};
  if (!deadline_.Hold(top_.size() * hit.state.value.size())) return rank;
  constexpr size_t kUsualMarks = 128;
  marks_.reserve(kUsualMarks);
  hit.first_mark = marks_.size();
  hit.grading = matcher_.Describe(rank, &marks_);
  hit.marks = marks_.size() - hit.first_mark;
  top_.Offer(rank, std::move(hit));
  return rank;
}

Status ItemResults::Fetch(Page* page) {
  constexpr size_t kFetchedAtOnce = 32;
  const std::span results = top_.Sorted();
  for (size_t i = 0, bytes = 0; i < results.size() && bytes <= bytes_max_;) {
    TRIFECTA_RETURN_IF_ERROR(
        Fetch(results.subspan(i, std::min(kFetchedAtOnce, results.size() - i)), page));
    for (; i < page->size(); ++i) bytes += page->state(i).value.size();
    if (!deadline_.Hold(bytes) || !deadline_.Spend(0)) break;
  }
  return deadline_.Spend(0) ? Status::Ok() : Deadline::Exceeded();
}

Status ItemResults::Fetch(std::span<const TopK<Hit>::Hit> results, Page* page) {
  unread_.Clear();
  for (const auto& [rank, hit] : results) {
    if (hit.is_unread()) unread_.Add({KeyOf(rank.key), WordState()});
  }
  const Result<std::vector<Lookup>> states = ReadRowStates(view_, unread_);
  if (!states.ok()) return states.status();
  auto next = states->begin();
  for (const auto& [rank, hit] : results) {
    const std::string_view key = KeyOf(rank.key);
    WordState state = hit.record == nullptr ? hit.state : hit.record->state();
    if (hit.is_unread()) {
      state = *next++;
      if (!IsItemBody(state.value.bytes()) && hit.segment != nullptr) hit.segment->MarkCorrupt();
      deadline_.SpendOnItem(state.value.bytes());
    }
    page->Add({key, WithNewestVersion(view_, key, std::move(state))});
    page->SetGrading(page->size() - 1, hit.grading,
                     std::span(marks_).subspan(hit.first_mark, hit.marks));
  }
  return Status::Ok();
}

}  // namespace trifecta::storage
