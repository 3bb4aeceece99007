// The options of all kinds of search side by side, for tests that vary one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "storage/query/item_matcher.h"
#include "storage/query/search_plan.h"

namespace trifecta::storage {

struct SearchOptions {
  std::string_view prefix{}, after{};
  size_t limit = 10;
  Order order = Order::kAscending;
  bool tombstones = false;
  uint64_t after_weight = 0;
  bool fold = false;
  unsigned typos = 0;
  bool weights_alone = false;
  std::string_view low{}, end{};
  Deadline::TimePoint deadline = Deadline::kNone;
  std::shared_ptr<const ItemQuery> items{};
  unsigned after_tier = 0;
  uint32_t after_length = 0;

  void ContinueAfter(const SortKey& last) {
    after = last.key;
    after_weight = last.score;
    after_tier = last.tier;
    after_length = last.length;
  }

  operator SearchPlan() const {
    return {std::string(prefix),
            query(),
            Cursor::At({after_tier, after_weight, after_length, after}),
            limit,
            !weights_alone || items != nullptr,
            deadline};
  }
  decltype(SearchPlan::query) query() const {
    if (items != nullptr) return TermQuery{items, {typos}};
    if (order == Order::kRanked) return PrefixQuery{fold, {typos}};
    return ByteRange{order == Order::kDescending, tombstones, {std::string(low), std::string(end)}};
  }
};

}  // namespace trifecta::storage
