// The lists of rules that a collection of items has: its synonyms, its pins and its blocked terms.
// The API, the catalog, the CLI and backups treat all alike, as groups of strings. The group of a
// pin is its query and then its ids, and a blocked term is a group by itself.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "storage/json/json.h"

namespace trifecta::net {

// Enough for a list at its limit, even if every character is escaped.
inline constexpr size_t kRulesJsonBytesMax = size_t{1} << 20;

using RuleGroups = std::vector<std::vector<std::string>>;

struct RuleList {
  size_t index;            // in kRuleLists
  std::string_view name;   // of its JSON member
  std::string_view route;  // and its command
  std::string_view singular;
  std::string_view group_noun;  // by which errors count
  char letter;                  // ends the key of its catalog entry
  char chunk_mark;              // follows the collection's name in the keys of its chunks
  std::string_view example;

  constexpr bool operator==(const RuleList& other) const { return index == other.index; }

  // The body of requests and responses.
  std::string Json(const RuleGroups& groups) const;
  // Checks only the types. Fails with kInvalidCollection.
  Result<RuleGroups> Parse(const JsonValue& object) const;
};

// DO NOT CHANGE names, letters, marks or the order, which are stored.
inline constexpr RuleList kSynonymList{
    0, "synonyms", "synonyms", "synonym", "synonym group", 's', '/', R"([["sofa","couch"]])"};
inline constexpr RuleList kPinList{
    1, "pins", "pins", "pin", "pin", 'n', ':', R"([{"query":"iphone case","ids":["42"]}])"};
inline constexpr RuleList kBlockedTermList{
    2, "blocked_terms", "blocked-terms", "blocked_term", "term", 'b', '!', R"(["casino"])"};
inline constexpr std::array kRuleLists = {kSynonymList, kPinList, kBlockedTermList};

template <typename T>
using PerRuleList = std::array<T, kRuleLists.size()>;

}  // namespace trifecta::net
