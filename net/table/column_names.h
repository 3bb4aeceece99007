// What the columns of tables and the members of JSON objects are usually called.
#pragma once

#include <string_view>

namespace trifecta::net {

enum class NameMatch {
  kNone,
  kLastWord,  // "Event count", "product_name", "searchCount"
  kWhole,
};

NameMatch MatchWordName(std::string_view name);
NameMatch MatchWeightName(std::string_view name);
// Whether the name is a usual one for numbers that are not counts, such as prices.
bool NamesOtherNumbers(std::string_view name);

// Ignores letter case.
bool IsSameName(std::string_view a, std::string_view b);

}  // namespace trifecta::net
