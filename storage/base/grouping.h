// What divides the matches of a search into groups, of which `distinct` keeps the best items.
// storage/record/item_group.h makes one, because the store parses no JSON.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <string>

#include "storage/base/item.h"

namespace trifecta {

// Items with the same hash are in the same group. As the bits of a double, it is finite.
using GroupHash = uint64_t;
// Of an item without a value, which `distinct` always keeps.
inline constexpr GroupHash kNoGroup = 0;

struct Grouping {
  // In the encoding of a count. DO NOT CHANGE.
  enum Source : uint8_t { kText, kTag, kMember };

  // Adds its work to `steps`.
  GroupHash Of(const ItemView& item, size_t* steps) const {
    const NumberSpan stored = column.empty() ? NumberSpan() : item.Number(column).span;
    return stored.empty() ? read(*this, item, steps) : std::bit_cast<GroupHash>(stored.least);
  }

  Source source;
  std::string name;    // of the tag, or the path in the item's value
  uint32_t per_group;  // the items that each group keeps; not 0
  std::string column;  // the internal number in which items may store their hash, if there is one
  GroupHash (*read)(const Grouping& grouping, const ItemView& item, size_t* steps);
};

}  // namespace trifecta
