// An item with its grading, as a page would carry it.
#pragma once

#include <string_view>
#include <vector>

#include "storage/query/item_matcher.h"

namespace trifecta::storage {

struct GradedItem {
  GradedItem(ItemMatcher* matcher, std::string_view key, std::string_view body, uint64_t weight = 0)
      : grading(matcher->Describe(matcher->KeyOf(key, weight, body), &marks)) {}

  std::vector<MatchMark> marks;
  Grading grading;
};

}  // namespace trifecta::storage
