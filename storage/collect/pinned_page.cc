#include "storage/collect/pinned_page.h"

#include <algorithm>
#include <cassert>
#include <map>
#include <memory>
#include <utility>

#include "storage/base/key.h"
#include "storage/query/item_matcher.h"

namespace trifecta::storage {
namespace {

// Those that exist and pass the clauses, graded.
Page PinnedItems(const SearchPlan& plan, std::span<const Lookup> states, const Page& found) {
  const auto& terms = std::get<TermQuery>(plan.query);
  // Typos are costly to match, and the rank does not depend on them.
  const bool counts_typos = plan.count != nullptr && found.counts()->cost > 0;
  std::optional<ItemMatcher> matcher;
  Page pinned;
  for (size_t i = 0; i < states.size(); ++i) {
    const std::string& key = plan.pins->keys[i];
    const std::string_view body = states[i].value.bytes();
    if (!states[i].live() || !IsItemBody(body)) continue;
    if (const size_t place = PlaceInPage(found, key); place < found.size()) {
      pinned.AddFrom(found, place);
    } else if (terms.parsed->clauses().Judge({TextOf(key), body})) {
      if (!matcher) matcher.emplace(terms.parsed.get(), counts_typos ? terms.typos.allowed : 0);
      std::vector<MatchMark> marks;
      const Grading grading =
          matcher->Describe(matcher->KeyOf(key, states[i].weight, body), &marks);
      pinned.Add({key, states[i]});
      pinned.SetGrading(pinned.size() - 1, grading, marks);
    }
  }
  return pinned;
}

// `distinct` keeps every pinned item, and then as many others of its group as there is room for.
void AddPinnedGroups(const Grouping& grouping, const Page& pinned,
                     const std::vector<bool>& is_counted, GroupCounts* groups) {
  std::map<GroupHash, uint32_t> pinned_by_group;
  for (size_t i = 0, steps = 0; i < pinned.size(); ++i) {
    const GroupHash hash =
        grouping.Of({TextOf(pinned.word(i)), pinned.state(i).value.bytes()}, &steps);
    if (hash != kNoGroup) ++pinned_by_group[hash];
    if (is_counted[i]) continue;
    hash == kNoGroup ? void(++groups->unlisted) : groups->listed.push_back({hash, 1});
  }
  groups->Unite(grouping);
  for (const auto& [hash, count] : pinned_by_group)
    groups->unlisted += count - std::min(count, grouping.per_group);
}

// A pinned item outside the counted matches adds only to the total.
MatchCounts CountsWithPinned(const SearchPlan& plan, const Page& pinned, MatchCounts counts) {
  const auto& terms = std::get<TermQuery>(plan.query);
  std::vector<bool> is_counted(pinned.size());
  for (size_t i = 0; i < pinned.size() && counts.total > 0; ++i)
    is_counted[i] = terms.ClassOf(SortKey::Of(pinned.grading(i), pinned.word(i))) <= counts.cost;
  counts.total += std::ranges::count(is_counted, false);
  if (const std::optional<Grouping>& grouping = plan.count->grouping) {
    assert(plan.count->lists_groups);
    AddPinnedGroups(*grouping, pinned, is_counted,
                    counts.groups ? &*counts.groups : &counts.groups.emplace());
  }
  return counts;
}

}  // namespace

size_t PlaceInPage(const Page& page, std::string_view key) {
  size_t place = 0;
  while (place < page.size() && page.word(place) != key) ++place;
  return place;
}

unsigned TierAfter(const SearchPlan& plan, const Page& page) {
  const std::optional<SearchPlan> longer =
      plan.NeedsCostlierMatches(page) ? plan.After({}, SIZE_MAX).Relaxed(page) : std::nullopt;
  return std::get<TermQuery>((longer ? *longer : plan).query).tier_max;
}

Pinning ApplyPins(const SearchPlan& plan, std::span<const Lookup> states, Page* page) {
  const std::vector<std::string>& keys = plan.pins->keys;
  const size_t passed = plan.pins->passed;
  const size_t limit = plan.limit - passed;
  const Page pinned = PinnedItems(plan, states, *page);
  Pinning pinning{{}, TierAfter(plan, *page), plan.StrictnessAfter(*page)};
  Page joined;
  const size_t most = std::min(limit, pinned.size() + page->size());
  joined.Reserve(most, 2 * most * plan.prefix.size());
  for (size_t i = passed; i < keys.size() && joined.size() < limit; ++i) {
    const size_t place = PlaceInPage(pinned, keys[i]);
    if (place == pinned.size()) continue;
    joined.AddFrom(pinned, place);
    pinning.places.push_back(i);
  }
  for (size_t i = 0; i < page->size() && joined.size() < limit; ++i) {
    if (PlaceInPage(pinned, page->word(i)) == pinned.size()) joined.AddFrom(*page, i);
  }
  if (plan.count != nullptr)
    joined.set_counts(
        std::make_shared<MatchCounts>(CountsWithPinned(plan, pinned, *page->counts())));
  joined.set_cut(page->is_cut());
  *page = std::move(joined);
  return pinning;
}

}  // namespace trifecta::storage
