// Ranked searches by the number of bytes typed: who is asked, what is typed, and the table of it.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "storage/store.h"
#include "tests/bench/common/phrase_list.h"

namespace trifecta::bench {

// The first bytes of phrases that are drawn by their weights.
struct Typed {
  PackedWords prefixes;
  PackedWords capitalised;  // as phones write them
};
// By the number of bytes typed.
using TypedByLength = std::map<size_t, Typed>;
TypedByLength DrawTyped(const PhraseList& list, size_t queries);

// One way of searching, and how long it took.
struct Searcher {
  std::string name;
  std::function<size_t(std::string_view typed)> search;  // how many answers there were
  bool capitals = false;
  std::map<size_t, std::vector<double>> rounds = {};  // microseconds a search, by length

  double us(size_t length) const;  // the median
};

// The searches of our store, in this order; peers come behind them.
enum RankedSearch : size_t {
  kBest,
  kAlphabetical,
  kChanged,  // best first, with changed weights in the memtables
  kChangedAlphabetical,
  kFolded,
  kHundred,
  kThousand,
  kPeers,
};
// `changed` is the store with the changed weights.
std::vector<Searcher> StoreSearchers(const storage::Store* store, const storage::Store* changed);

// Asks all of them everything that is typed, in turns, in each round.
void MeasureSearches(const TypedByLength& typed, size_t rounds, std::vector<Searcher>* searchers);

// Prints the latencies, then a table of the targets in which "NO" marks each miss.
void PrintSearches(const TypedByLength& typed, const std::vector<Searcher>& searchers);

// "12.3", with " NO" behind it when it is not as wanted.
std::string AtMost(double value, double wanted, int decimals = 2);
std::string AtLeast(double value, double wanted, int decimals = 2);

// A slow engine is not asked all queries of a round: so long is enough for a mean.
inline constexpr double kRoundSeconds = 0.2;

}  // namespace trifecta::bench
