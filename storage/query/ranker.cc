#include "storage/query/ranker.h"

#include <algorithm>
#include <optional>
#include <vector>

namespace trifecta::storage {

Ranker::Ranker(const SearchPlan* plan)
    : plan_(*plan), matcher_(MatcherOf(*plan)), deadline_(plan->deadline) {}

Ranker::Matcher Ranker::MatcherOf(const SearchPlan& plan) {
  if (std::holds_alternative<PrefixQuery>(plan.query)) return plan.WordQuery();
  const auto& terms = std::get<TermQuery>(plan.query);
  return ItemMatcher(terms.parsed.get(), terms.typos.allowed);
}

SortKey Ranker::KeyOf(std::string_view key, const WordState& state) {
  if (const auto* const words = std::get_if<Query>(&matcher_))
    return words->KeyOf(key, state.weight);
  auto& items = std::get<ItemMatcher>(matcher_);
  timed_out_ = !deadline_.Spend(items.TakeSteps()) || !deadline_.SpendOnItem(state.value.bytes());
  if (timed_out_ || !key.starts_with(plan_.prefix))
    return {SortKey::kNoMatch, state.weight, 0, key};
  SortKey rank = items.KeyOf(key, state.weight, state.value.bytes());
  if (!std::get<TermQuery>(plan_.query).Admits(rank)) rank.tier = SortKey::kNoMatch;
  return rank;
}

Cursor Ranker::Start() const {
  const auto* const words = std::get_if<Query>(&matcher_);
  return words == nullptr ? plan_.after
                          : Cursor::At(words->KeyOf(plan_.after.key, plan_.after.score));
}

bool Ranker::MayMatchBetween(std::string_view low, std::string_view end) const {
  const auto* const words = std::get_if<Query>(&matcher_);
  return words == nullptr || words->MayMatchBetween(low, end);
}

Status GradePage(const SearchPlan& plan, size_t count, Page* page) {
  const auto* const terms = std::get_if<TermQuery>(&plan.query);
  if (terms == nullptr || terms->parsed->is_listing()) return Status::Ok();
  std::optional<ItemMatcher> matcher;
  std::vector<MatchMark> marks;
  Deadline deadline(plan.deadline);
  for (size_t i = 0; i < std::min(count, page->size()); ++i) {
    if (page->is_graded(i)) continue;
    if (!matcher) matcher.emplace(terms->parsed.get(), terms->typos.allowed);
    if (!deadline.Spend(matcher->TakeSteps())) return Deadline::Exceeded();
    const WordState& state = page->state(i);
    marks.clear();
    const Grading grading =
        matcher->Describe(matcher->KeyOf(page->word(i), state.weight, state.value.bytes()), &marks);
    page->SetGrading(i, grading, marks);
  }
  return Status::Ok();
}

}  // namespace trifecta::storage
