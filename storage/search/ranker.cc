#include "storage/search/ranker.h"

namespace trifecta::storage {

Ranker::Ranker(const SearchPlan* plan)
    : plan_(*plan), matcher_(MatcherOf(*plan)), deadline_(plan->deadline) {}

Ranker::Matcher Ranker::MatcherOf(const SearchPlan& plan) {
  if (const auto* const words = std::get_if<PrefixQuery>(&plan.query)) {
    return Query(plan.prefix, words->fold, words->typos.allowed);
  }
  const auto& terms = std::get<TermQuery>(plan.query);
  return ItemMatcher(terms.parsed.get(), terms.typos.allowed);
}

SortKey Ranker::KeyOf(std::string_view key, const WordState& state) {
  if (const auto* const words = std::get_if<Query>(&matcher_))
    return words->KeyOf(key, state.weight);
  timed_out_ = !deadline_.SpendOnItem(state.value.bytes());
  if (timed_out_ || !key.starts_with(plan_.prefix))
    return {SortKey::kNoMatch, state.weight, 0, key};
  SortKey rank = std::get<ItemMatcher>(matcher_).KeyOf(key, state.weight, state.value.bytes());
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

}  // namespace trifecta::storage
