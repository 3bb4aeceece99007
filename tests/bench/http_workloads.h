// The HTTP workloads of the benchmarks, and the client that runs one of them against a cluster.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "tests/bench/common/load_generator.h"
#include "tests/bench/common/loaded_cluster.h"
#include "tests/bench/keystrokes.h"

namespace trifecta::bench {

struct Workload {
  enum class Kind { kSearch, kAdd, kInsert, kIncrement, kLoad };

  std::string_view name;  // in --workloads
  std::string_view title;
  Kind kind = Kind::kSearch;
  bool compared = false;             // also run against the baseline daemon
  std::string_view parameters = {};  // of a search
  Expect expect = Expect::kTop;
  size_t connections = 64;
  double increments_per_second = 0;  // concurrent with the searches
  std::string_view search_route = "/search";
};

inline constexpr std::string_view kSearchBoxParameters = "&fold=true&typos=auto";
// If the parameters end with this, each result must have the value that ValueOf() gives it.
inline constexpr std::string_view kValuesParameter = "&values=true";

inline constexpr std::array<Workload, 9> kWorkloads = {{
    {"box", "Search-box query", Workload::Kind::kSearch, false, kSearchBoxParameters,
     Expect::kCorrected},
    {"mixed", "Search-box query with increments", Workload::Kind::kSearch, false,
     kSearchBoxParameters, Expect::kCorrected, 64, 500},
    {"few", "Search-box query, 4 connections", Workload::Kind::kSearch, false, kSearchBoxParameters,
     Expect::kCorrected, 4},
    {"plain", "Plain query", Workload::Kind::kSearch, true},
    {"asc", "Plain query, `order=asc`", Workload::Kind::kSearch, false, "&order=asc",
     Expect::kAsMany},
    {"one", "Plain query, `consistency=one`", Workload::Kind::kSearch, false, "&consistency=one"},
    {"add", "Add", Workload::Kind::kAdd, true},
    {"hot", "Increment of one word", Workload::Kind::kIncrement, true},
    {"load", "Bulk load, phrases", Workload::Kind::kLoad, true},
}};

// The result of one round. A negative value was not measured.
struct RoundResult {
  double rate = -1;  // per second
  double p50_ms = -1, p99_ms = -1;
  double cpu_us = -1;          // of all nodes, per request
  double peer_requests = -1;   // per request
  double increment_rate = -1;  // of the concurrent increments
};

// Runs a plan against a cluster, and passes the sampled responses to `check`. Exits if a request
// fails.
RoundResult MeasureRound(const LoadedCluster& cluster, const LoadPlan& plan,
                         const std::function<void(const LoadResult&)>& check);

// Each round continues the request stream of the one before, so no cache sees a replay.
class WorkloadClient {
 public:
  // All references must outlive the object. Connections are spread over the first `coordinators`
  // nodes. `unmodified`: the cluster holds exactly the list.
  WorkloadClient(const Workload& workload, const LoadedCluster& cluster, size_t coordinators,
                 bool unmodified, const PhraseList& list, const PhraseSampler& sampler);

  // Exits if a request fails, a sampled response is wrong, or an acknowledged increment is lost.
  RoundResult Run(double seconds);

 private:
  LoadPlan Plan(double seconds) const;
  void AppendRequest(std::string* text);
  LoadResult IncrementDrawnPhrases(double seconds);
  uint64_t HotWordWeight() const;

  const Workload& workload_;
  const LoadedCluster& cluster_;
  const std::vector<uint16_t> ports_;
  const Expect expect_;
  const PhraseList& list_;
  const PhraseSampler& sampler_;
  Keystrokes keystrokes_;
  std::mt19937_64 increment_random_{2};
  uint64_t added_ = 0;
  std::string target_;  // reused between requests
};

}  // namespace trifecta::bench
