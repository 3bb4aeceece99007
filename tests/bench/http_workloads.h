// The HTTP workloads of the benchmarks, and the client that runs one of them against a cluster.
#pragma once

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
  enum class Kind {
    kLoad,
    kUnweightedLoad,  // of items
    kSearch,
    kLookup,
    kIncrement,     // of random words or items
    kHotIncrement,  // of one word
    kReplace,       // adds of stored items
    kPatch,
    kMixedLines,  // see increment_lines.h
    kGroupedLines,
    kAdd,
    kInsert,
    kRepair,  // see recovery.h for these four
    kRestart,
    kLeaderKill,
    kLeaderPause,
  };
  // How searches of items reach the nodes. Algolia's route is used with a search key.
  enum class Access { kOpen, kTls, kToken, kSearchKey, kAlgolia };
  enum class Data { kWords, kItems };

  std::string_view name = {};  // in --workloads
  std::string_view title = {};
  Kind kind = Kind::kSearch;
  Data data = Data::kWords;
  std::string_view parameters = {};  // of a search
  Expect expect = Expect::kTop;
  size_t connections = 64;
  double increments_per_second = 0;  // concurrent with the searches
  std::string_view search_route = "/search";
  Access access = Access::kOpen;

  bool reads() const { return kind == Kind::kSearch || kind == Kind::kLookup; }
};

inline constexpr std::string_view kSearchBoxParameters = "&fold=true&typos=auto";
// If the parameters end with this, each result must have the value that ValueOf() gives it.
inline constexpr std::string_view kValuesParameter = "&values=true";

inline constexpr Workload kSearchBox = {.name = "box",
                                        .title = "Search-box query",
                                        .parameters = kSearchBoxParameters,
                                        .expect = Expect::kCorrected};

// The result of one round. A negative value was not measured.
struct RoundResult {
  double rate = -1;  // per second
  double p50_ms = -1, p99_ms = -1;
  double cpu_us = -1;            // of all nodes, per request
  double peer_requests = -1;     // per request
  double increment_rate = -1;    // of the concurrent increments
  double recovery_seconds = -1;  // of a node that was killed
  double busiest_cpu_us = -1;    // of the busiest node, per request to any node
  double increment_p50_ms = -1;
  double log_syncs = -1;  // per request and node

  // Sets the figures that follow from the nodes' metrics around so many requests.
  void SetCosts(const ClusterMetrics& before, const ClusterMetrics& after, double requests);
};

using RequestSource = std::function<void(std::string*)>;
using ResponseCheck = std::function<void(const LoadResult&)>;

// A round of a workload, with its connections spread over `ports`.
LoadPlan PlanRound(const Workload& workload, const std::vector<uint16_t>& ports, double seconds,
                   RequestSource request);

// Runs a plan, and passes the sampled responses to `check`. Exits if a request fails.
RoundResult MeasureRound(const LoadPlan& plan, const ResponseCheck& check = nullptr);
// The same with the cost to a cluster. A second client sends `increment` at the given rate.
RoundResult MeasureRound(const LoadedCluster& cluster, const LoadPlan& plan,
                         const ResponseCheck& check = nullptr, double increments_per_second = 0,
                         const RequestSource& increment = nullptr);

// Each round continues the request stream of the one before, so no cache sees a replay.
class WorkloadClient {
 public:
  // The cluster, list and sampler must outlive the object. Connections are spread over the first
  // `coordinators` nodes. `unmodified`: the cluster holds exactly the list.
  WorkloadClient(const Workload& workload, const LoadedCluster& cluster, size_t coordinators,
                 bool unmodified, const PhraseList& list, const PhraseSampler& sampler);

  // Exits if a request fails, a sampled response is wrong, or an acknowledged increment is lost.
  // After writes, waits for their checkpoints, which would slow the next workload.
  RoundResult Run(double seconds);
  // The requests of the next round, for a caller that runs them itself.
  LoadPlan Plan(double seconds);

 private:
  void AppendRequest(std::string* text);
  uint64_t HotWordWeight() const;

  const Workload workload_;
  const LoadedCluster& cluster_;
  const std::vector<uint16_t> ports_;
  const Expect expect_;
  const PhraseList& list_;
  const PhraseSampler& sampler_;
  Keystrokes keystrokes_;
  std::mt19937_64 random_{2};
  std::string target_;  // reused between requests
};

}  // namespace trifecta::bench
