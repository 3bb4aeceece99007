// A client of named collections in a simulated cluster. It sends one request after another to any
// node, and now and then several at once that race for a new word. It uses either collections of
// words or the one of items.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "storage/base/random.h"
#include "tests/sim/collections/collection_history.h"
#include "tests/sim/sim_cluster.h"

namespace trifecta::sim {

struct CollectionWorkload {
  size_t clients = 0;
  bool items = false;
  bool repeats = false;  // a put or patch that got an error, at once and through any node
  // Of the puts and patches, the percentage whose client soon leaves, and fails over to any node.
  uint64_t impatient = 0;
  // Relative frequencies.
  uint64_t puts = 50, deletes = 20, blocks = 15, increments = 40, inserts = 15;
  uint64_t lookups = 60, searches = 60, counts = 15, counter_races = 25, part_races = 25;
  uint64_t insert_races = 8, block_races = 8;
  uint64_t drops = 1, publishes = 1;
  Millis think_max = 100;
};

class CollectionClient {
 public:
  // The cluster and the history outlive it.
  CollectionClient(SimCluster* cluster, CollectionHistory* history,
                   const CollectionWorkload& workload, size_t number);

  void Start() { Next(); }
  void Stop() { is_stopped_ = true; }
  // Has `node` list and count every collection.
  void ReadEverything(NodeIndex node, Millis patience);

  using Then = std::function<void(const CollectionRequest&)>;
  void SendTo(NodeIndex node, Millis patience, CollectionRequest draft, const Then& then);

 private:
  void Next();
  void Begin();
  CollectionRequest Draw(Verb verb);
  void DrawSearch(CollectionRequest* request);
  void DrawItemSearch(CollectionRequest* request);
  Value DrawItem(const std::string& unique);
  // Sends the search, and for items then those of its further pages.
  void Search(const CollectionRequest& request);
  std::span<const std::string_view> names() const;
  void Race(Verb first, Verb others);
  void RaceForCounter();
  void RaceForParts();
  void Replace();
  // Sends the request to any node.
  void Send(const CollectionRequest& request, const Then& then);

  SimCluster* const cluster_;
  CollectionHistory* const history_;
  const CollectionWorkload workload_;
  Random random_;
  const NodeIndex self_;
  const Then next_ = [this](const CollectionRequest&) { Next(); };
  bool is_stopped_ = false;
};

}  // namespace trifecta::sim
