#include "daemon/api/search/distinct.h"

#include <algorithm>
#include <cassert>
#include <memory>
#include <utility>

#include "daemon/api/search/search_cursor.h"
#include "storage/base/key.h"
#include "storage/match/deadline.h"

namespace trifecta::daemon {
namespace {

// Each round repeats work of the earlier ones. But a budget must outlast a round.
constexpr size_t kRoundMatchesMax = 1'000, kUnlimitedRoundMatchesMax = 9'000;
// After so many, a page that has a result ends.
constexpr size_t kPageMatchesMax = 100'000;

}  // namespace

size_t Distinct::MatchesFor(size_t limit) const {
  constexpr size_t kUsualVariants = 5;
  return std::max(matches_min, std::min(kUsualVariants * (passed + limit + 1), kRoundMatchesMax));
}

Status DistinctPage::Keep(const SearchResult& round, std::span<const size_t> order, size_t taken) {
  constexpr size_t kMatchSteps = 40;
  storage::Deadline deadline(round.plan.deadline);
  const storage::Page& matches = round.page;
  const storage::MatchCounts* const counts = all_->page.counts();
  size_t counted = round.plan.set ? matches.size() : 0;
  if (!round.plan.set && counts != nullptr)
    counted = storage::EndOfCounted(round.plan, matches, round.pinned(), counts->cost);
  for (size_t place = 0; place < taken; ++place) {
    const size_t i = order.empty() ? place : order[place];
    size_t steps = kMatchSteps;
    const GroupHash group =
        distinct_.grouping->Of({TextOf(matches.word(i)), matches.state(i).value.bytes()}, &steps);
    if (!deadline.Spend(steps)) return storage::Deadline::Exceeded();
    if (group != kNoGroup && ++sizes_[group] > distinct_.grouping->per_group && i >= round.pinned())
      continue;
    counted_kept_ += i < counted ? 1 : 0;
    if (++kept_ <= distinct_.passed || kept_ > wanted()) continue;
    all_->page.AddFrom(matches, i);
    // Of the results that the offset skips, only the first one is looked at.
    if (const size_t size = all_->page.size(); size > 1 && size <= offset_)
      all_->page.state(size - 1).value = {};
  }
  read_ += taken;
  has_read_counted_ |= counted < taken;
  return Status::Ok();
}

bool DistinctPage::LacksCounted() const {
  const storage::MatchCounts* const counts = all_->page.counts();
  if (has_read_counted_) return false;
  if (counts == nullptr || !counts->groups) return all_->plan.set.has_value();
  return !counts->are_results_exact() || counted_kept_ < counts->results();
}

void DistinctPage::SetGroups(bool gives_up) {
  if (all_->page.counts() == nullptr || distinct_.keeps_all) return;
  const auto counts = std::make_shared<storage::MatchCounts>(*all_->page.counts());
  const bool is_tallied = counts->groups && !has_read_counted_ && !gives_up;
  counts->groups = {
      .unlisted = std::max<uint64_t>(is_tallied ? counts->results() : 0, counted_kept_),
      .is_exact = is_tallied ? counts->groups->is_exact : has_read_counted_};
  all_->page.set_counts(counts);
}

Result<bool> DistinctPage::Collect(std::span<const size_t> order, SearchResult* result) {
  assert(distinct_ && std::holds_alternative<storage::TermQuery>(result->plan.query));
  const storage::Page& matches = result->page;
  if (!all_) {
    all_ = {{}, result->plan, result->missing, result->pinning};
    if (matches.counts() != nullptr)
      all_->page.set_counts(std::make_shared<storage::MatchCounts>(*matches.counts()));
  }
  if (all_->missing.empty()) all_->missing = result->missing;
  all_->plan.query = result->plan.query;  // it admits the matches of all rounds
  const size_t taken = order.empty() ? matches.size() : order.size();
  TRIFECTA_RETURN_IF_ERROR(Keep(*result, order, taken));

  all_->page.CutAfter(result->plan.bytes_max);
  const bool has_ended = !matches.is_cut() && matches.size() < distinct_.MatchesFor(limit_);
  has_read_counted_ |= has_ended;
  const bool goes_on =
      !has_ended && !all_->page.is_cut() && kept_ < wanted() && (!all_->plan.set || LacksCounted());
  const storage::WorkBudget* const budget = result->plan.deadline.budget.get();
  const bool gives_up =
      goes_on && kept_ > distinct_.passed + offset_ &&
      (read_ >= kPageMatchesMax || (budget != nullptr && budget->is_half_spent()));
  if (goes_on && !gives_up) {
    const ItemView last({}, matches.state(taken - 1).value.bytes());
    distinct_.after = *FormatCursor(*result, taken, last.numbers());
    const bool is_limited = budget != nullptr && budget->is_limited();
    distinct_.matches_min = std::min(2 * read_ * wanted() / kept_ - read_,
                                     is_limited ? kRoundMatchesMax : kUnlimitedRoundMatchesMax);
    return false;
  }
  SetGroups(gives_up);
  if (all_->pinning)
    all_->pinning->places.resize(all_->pinned() - std::min(all_->pinned(), distinct_.passed));
  *result = std::move(*all_);
  return true;
}

}  // namespace trifecta::daemon
