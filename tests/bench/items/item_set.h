// The data sets of the item benchmark, and what users type to find their items.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tests/bench/common/phrase_list.h"

namespace trifecta::bench {

struct WeightedItem {
  std::string text;
  uint64_t weight = 0;
  std::string id;
  std::string tag;  // may be empty
  std::vector<std::string> aliases = {};
  std::string location = {};  // "LAT,LON", or empty
};
using Items = std::vector<WeightedItem>;

// Reads a file of datasets.sh. At most `count` items, spread over the file.
Items ReadItems(const std::string& path, size_t count);

// Items `begin` to `end` of an endless sequence in id order. Each joins a random package and a
// random city.
Items MixItems(const Items& packages, const Items& cities, size_t begin, size_t end);

// The terms of a text as they are typed: in lower case and without accents. Those that need more
// than ASCII are left out.
std::vector<std::string> TypedTerms(std::string_view text);

// A number in digits that form no term. It makes a query unique, so that no cached page serves it.
std::string Punctuation(size_t number);

struct ItemSet {
  // Writes the phrases to `directory`.
  ItemSet(std::string title, Items all, const std::string& directory);

  std::string name;
  Items items;
  // Per item, up to three consecutive terms from a random one on, with the item's weight. Of
  // more than 3 million items, an even sample.
  PhraseList phrases;
};

}  // namespace trifecta::bench
