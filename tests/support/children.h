// The children of a prefix, by the definition: every live word is cut, and the cuts are sorted.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/page.h"
#include "storage/query/search_plan.h"

namespace trifecta::test {

// What a store returns for the plan. `words` maps keys to their states, in order.
void ListChildren(const auto& words, const storage::SearchPlan& plan, storage::Page* page) {
  const storage::Query query = plan.WordQuery();
  std::map<std::string_view, Entry> heaviest;
  for (const auto& [word, state] : words) {
    if (state.tombstone || query.ClosenessOf(word) == storage::Closeness::kNone) continue;
    const Entry entry(word, WordState::Weighing(state.weight));
    Entry& best = heaviest.try_emplace(query.ChildOf(word), entry).first->second;
    if (entry.weight > best.weight) best = entry;
  }
  const auto precedes = [&](const storage::SortKey& a, const storage::SortKey& b) {
    if (plan.is_ranked()) return ComesFirst(a, b);
    return plan.order() == storage::Order::kAscending ? a.key < b.key : a.key > b.key;
  };
  const storage::SortKey after = query.KeyOf(query.ChildOf(plan.after.key), plan.after.score);
  std::vector<storage::SortKey> children;
  for (const auto& [child, entry] : heaviest) {
    const storage::SortKey key = query.KeyOf(child, entry.weight);
    if (plan.after.empty() || precedes(after, key)) children.push_back(key);
  }
  std::ranges::sort(children, precedes);
  for (size_t i = 0; i < std::min(plan.limit, children.size()); ++i)
    page->Add(heaviest.at(children[i].key));
}

}  // namespace trifecta::test
