// The kinds of search in the part `context`: their requests, and the checks of their responses.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "storage/json/json.h"
#include "tests/bench/common/target_table.h"
#include "tests/bench/items/geography.h"

namespace trifecta::bench {

struct ContextKeystroke {
  std::string text;
  Resident user;
  std::vector<std::string> seen_ids = {};
};

struct ContextSearch {
  std::string name, title;  // the name is that in --variants
  std::string results;      // the member of the response that lists them
  std::string (*target)(const ContextKeystroke&);
  // Whether one result of a response shows that the parameters had their effect.
  bool (*is_valid)(const ContextKeystroke&, const JsonValue& response,
                   const JsonValue& result) = nullptr;
  Bound bound = {};   // of our CPU: divided by that of a plain search, or by Meilisearch's
  size_t stride = 1;  // a slow search gets only one keystroke in so many
};

// The plain search comes first.
std::vector<ContextSearch> OurContextSearches();
// Each has the name of its counterpart.
std::vector<ContextSearch> MeilisearchContextSearches(size_t items);

}  // namespace trifecta::bench
