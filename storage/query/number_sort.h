// The order of a search with `sort`: by the numbers of items, and then as the empty query ranks.
// It is total and depends only on the item, so the pages of layers and partitions merge by it.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/numbers.h"
#include "storage/base/page.h"
#include "storage/match/sort_key.h"

namespace trifecta::storage {

// Of an index's criteria; and of the parameter `sort`.
inline constexpr size_t kSortNamesMax = 8, kUsualSortNamesMax = 3;

struct SortName {
  // Of "price" or "-price".
  static SortName Of(std::string_view key) {
    return {std::string(key.substr(key.starts_with('-') ? 1 : 0)), key.starts_with('-')};
  }
  // A lower result comes first, so an item without the number gets infinity. For the span of
  // several items, it is the lowest of theirs.
  double Orient(const NumberSpan& span) const { return descends ? -span.greatest : span.least; }

  std::string name;
  bool descends = false;
};

// The result of SortName::Orient for each name, and 0 for the rest.
using SortedNumbers = std::array<double, kSortNamesMax>;

struct SortedPlace {
  SortedNumbers numbers{};
  Cursor tie{};  // its key is the item's id, and its tier is 0

  bool operator<(const SortedPlace& other) const {
    return numbers != other.numbers ? numbers < other.numbers
                                    : ComesFirst(tie.view(), other.tie.view());
  }
};

struct NumberSort {
  std::vector<SortName> names{};  // none: the search is not sorted
  size_t limit = 0;               // of the page
  std::optional<SortedPlace> after{};

  bool empty() const { return names.empty(); }
  // `field` is that of an item's numbers.
  SortedNumbers NumbersOf(std::string_view field) const;
  SortedPlace PlaceOf(std::string_view id, uint64_t weight, std::string_view body) const;
  // Makes the page out of items in any order, each of which is there once.
  void Select(Page* items) const;
};

}  // namespace trifecta::storage
