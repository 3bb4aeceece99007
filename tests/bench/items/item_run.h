// The parts of the item benchmark, with the settings and result tables that they share.
#pragma once

#include <cstddef>
#include <cstdio>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "storage/base/text.h"
#include "tests/bench/common/measure.h"
#include "tests/bench/common/table.h"
#include "tests/bench/common/work_folder.h"
#include "tests/bench/engines/meilisearch.h"
#include "tests/bench/items/item_set.h"
#include "tests/bench/round_tables.h"

namespace trifecta::bench {

struct ItemRun {
  explicit ItemRun(const std::string& directory) : work(directory, "items") {}

  // Whether a part, variant or peer was chosen.
  bool Has(const std::string& name) const { return chosen.contains(name); }

  void Progress(const std::string& step) const {
    std::fprintf(stderr, "bench: %3.0f s: %s\n", timer.Seconds(), step.c_str());
  }

  const Timer timer;
  const WorkFolder work;
  std::set<std::string> chosen;
  std::string daemon, baseline, meilisearch;  // programs; the last two may be empty
  std::string kept;  // the directory of Meilisearch's databases, if they outlive the run
  std::vector<size_t> nodes;
  size_t rounds = 0, changes = 0, searches = 0;
  double seconds = 0;

  Table times{{"Top 10, mean µs", "1 term", "2 terms", "3 terms"}};
  Table worst{{"Worst query", "Mean, ms", "Slowest, ms", "Slowest with a 1 ms deadline, ms"}};
  Table loads{{"Server", "Searchable, s", "CPU until indexed, s", "Disk, MiB",
               "Memory at start, MiB", "After searches, MiB"}};
  Table catalogs{
      {"Catalog", "Items", "Keystrokes", "Relaxed, %", "Clicks per second", "Costliest search"}};
  Table costs{
      {"CPU per search", "Mean, µs", "One by one, µs", "Costliest 1%, µs", "Empty pages, %"}};
  Table repeats{{"Repeats or synonyms", "First time, ms", "With, ms", "Without, ms", "Factor",
                 "Target", "Met"}};
  Table contexts{{"Search in context", "CPU, µs", "Range", "Results per page"}};
  Table towns{{"Keystrokes to the top 5", "Nearby town", "Far city"}};
  Table floods{
      {"Distinct visitors and queries", "Memory before, MiB", "After, MiB", "Queries in the log"}};
  TargetTable targets{"Comparison"};
  RateTable rates;
  TargetTable ratios;
};

// A larger data set, which begins with the items of a smaller one.
struct Growth {
  size_t count = 0;  // 0: there is none
  std::function<Items(size_t begin, size_t end)> items;
};

// Items, and the whole queries that users type to find them.
struct TypedCatalog {
  std::string name;
  Items items;
  std::vector<std::string> queries;
  Bound mean = {}, tail = {};  // of Meilisearch's CPU divided by ours
  std::string language = {};
};

// Up to `count` keystrokes. Each query is typed once, by one of several users who take turns.
// `sources` gets the index of each keystroke's query.
std::vector<std::string> TypeQueries(std::span<const std::string> queries, size_t count,
                                     std::vector<size_t>* sources = nullptr);
// Its ids are the indexes of the items.
std::unique_ptr<Meilisearch> LoadedMeilisearch(const TypedCatalog& catalog, const ItemRun& run);

// The part `context`. The users live in `cities`. All items have a location and a country.
void MeasureItemContext(const TypedCatalog& catalog, const Items& cities, ItemRun* run);
// The part `log`.
void MeasureItemCuration(const TypedCatalog& catalog, size_t visitors, ItemRun* run);
// The parts `keystrokes`, `languages` and `repeats`. A catalog with a language is compared with its
// first tenth instead of a node that gets clicks.
void MeasureItemKeystrokes(const TypedCatalog& catalog, ItemRun* run);
// The part `hard`. The queries look for items of the first tenth, so both sizes have them.
void MeasureItemGrowth(const TypedCatalog& catalog, ItemRun* run);
void MeasureItemRepeats(const Items& titles, ItemRun* run);
// The parts `engine`, `changed`, `worst` and `growth`, in the storage engine.
void MeasureItemEngines(const ItemSet& set, const Growth& growth, ItemRun* run);
// The parts `load` and `http`, on real servers.
void MeasureItemServers(const ItemSet& set, ItemRun* run);
// The parts `size` and `spread`, on `count` items of a data set.
void MeasureItemScaling(const std::string& set, size_t count, ItemRun* run);

}  // namespace trifecta::bench
