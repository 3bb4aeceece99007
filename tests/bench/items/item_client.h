// Loads, searches and writes items over HTTP.
#pragma once

#include <cstddef>
#include <functional>
#include <random>
#include <string>
#include <vector>

#include "net/url.h"
#include "storage/base/text.h"
#include "tests/bench/engines/meilisearch.h"
#include "tests/bench/http_workloads.h"
#include "tests/bench/items/item_set.h"

namespace trifecta::bench {

// How to search a server.
struct SearchApi {
  std::string route, parameters;
  std::string results;  // the member of the response that lists the items

  std::string Target(std::string_view query) const {
    return StrCat(route, "?q=", net::PercentEncode(query), parameters);
  }
};

std::string ItemsRoute(size_t collection = 0);
std::string ClickJson(const WeightedItem& item);

SearchApi TrifectaApi(const std::string& parameters, size_t collection = 0);
SearchApi MeilisearchApi(const std::string& parameters);
// Appends a request for the top 10 of the first collection. `key` may be empty.
void AppendAlgoliaSearch(std::string_view query, std::string_view key, std::string* text);

// Adds to `options` what the nodes need for this access. Writes their secrets to `directory`.
void Secure(Workload::Access access, const std::string& directory, ClusterOptions* options);

enum class LocationForm { kNone, kTrifecta, kMeilisearch };

// What a written item has besides its ID, text, tag and aliases.
struct ItemShape {
  bool has_weight = true;
  bool has_value = false;  // a stock and a price
  LocationForm location = LocationForm::kTrifecta;
};

struct Footprint {
  double load_seconds = 0, disk_bytes = 0, memory_bytes = -1;  // bytes per node
  double cpu_us = -1;  // of all nodes, per item, including the restart
};

// Loads a new collection, and returns the seconds until its items were searchable.
double TimeLoad(const Items& items, const LoadedCluster& cluster, size_t collection = 0,
                ItemShape shape = {});
// Loads the same items into each collection of new nodes. Ends with a restart, which moves all
// items into base files.
Footprint LoadItems(const Items& items, LoadedCluster* cluster, size_t collections = 1,
                    ItemShape shape = {});
Footprint LoadItems(const Items& items, const Meilisearch& meilisearch);

// The requests for one server. Each round continues the stream of the one before.
class ItemTraffic {
 public:
  // `set` must outlive the object. Searches go to each of `apis` in turn.
  ItemTraffic(const ItemSet& set, std::vector<SearchApi> apis)
      : set_(set), apis_(std::move(apis)) {}
  ItemTraffic(const ItemTraffic&) = delete;

  // Keystrokes, lookups or writes, by the kind of the workload.
  LoadPlan Plan(const Workload& workload, const std::vector<uint16_t>& ports, double seconds);
  // Increments a random item. May run concurrently with keystrokes.
  void AppendClick(std::string* text);
  // Exits if too many of the responses sampled so far were empty.
  void Check(const LoadResult& result);

 private:
  void AppendSearch(const Workload& workload, std::string* text);

  const ItemSet& set_;
  const std::vector<SearchApi> apis_;
  const PhraseSampler sampler_{set_.phrases};
  Keystrokes keystrokes_{set_.phrases, sampler_};
  std::mt19937_64 random_{3};
  size_t sent_ = 0, sampled_ = 0, empty_ = 0;
};

// Returns a function that runs one round, as WorkloadClient::Run does for words. The set and the
// cluster must outlive it.
std::function<RoundResult(double)> ItemRounds(const Workload& workload, const ItemSet& set,
                                              const LoadedCluster& cluster, size_t coordinators,
                                              size_t collections = 1);
std::function<RoundResult(double)> ItemRounds(const ItemSet& set, const Meilisearch& meilisearch);

// Of the first collection. An older daemon may reject the setting, which only prints a notice.
void SetLanguage(const LoadedCluster& cluster, const std::string& language);

// After a load, partitions split and move in steps, with pauses between them.
void AwaitBalance(const std::vector<const LoadedCluster*>& clusters);

}  // namespace trifecta::bench
