// How searches of items scale with search nodes, replicas, load and distance.
#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/bench/common/positive_flags.h"
#include "tests/bench/common/tool_load.h"
#include "tests/bench/items/searched_cluster.h"
#include "tests/support/await.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_scale_out [FLAGS]

  --parts NAMES   some of these (all):
                    search     three replicas with three and six search nodes, and without
                    bound      max_staleness on three replicas, beside one node; one client
                    leases     exact searches beside local ones; writes beside another build
                    clicks     three replicas with and without clicks, beside another build
                    replicas   six replicas, beside three and beside another build
                    overload   twice the load that saturates a cluster
                    far        searches and writes at a round trip of 80 ms
  --count N       items of the data set `names` (150k)
  --rounds N      report the median of N rounds; the contenders alternate (3)
  --seconds S     duration of a round (0.5)
  --daemon FILE   the trifectad to measure (this build's)
  --beside FILE   the other build's trifectad (none: those rows are left out)
  --dir DIR       a directory on the disk to measure (the data set cache)
  --quick         one short round on 3,000 items: a smoke test, not a measurement

tests/bench/README.md, "Scale-out", explains the method. "NO" marks a missed target.
)";

constexpr size_t kConnectionsPerNode = 32;
constexpr std::chrono::milliseconds kRoundTrip{80};
constexpr std::chrono::milliseconds kLongerThanCatalogLease{2'200};

constexpr Workload kDefault{.title = "default"};
constexpr Workload kClicks{.title = "200 clicks/s", .increments_per_second = 200};
constexpr Workload kBounded{.title = "bounded"};
constexpr Workload kExact{.title = "exact", .parameters = "&consistency=quorum"};
constexpr Workload kLocal{.title = "purely local", .parameters = "&consistency=one"};

class ScaleOut {
 public:
  ScaleOut(const Flags& flags, size_t count)
      : rounds_(Positive<size_t>(flags, "rounds", flags.Has("quick") ? "1" : "3")),
        seconds_(Positive<double>(flags, "seconds", flags.Has("quick") ? "0.3" : "0.5")),
        daemon_(ExistingProgram(flags.Text("daemon", test::DaemonProgram()))),
        baseline_(flags.Has("beside") ? ExistingProgram(flags.Text("beside", "")) : ""),
        work_(flags.Text("dir", ""), "scale-out"),
        set_("names", ReadItems(DataSetFile("names", count), count), work_.Fresh("names")) {}

  void SearchNodes() {
    struct Mode {
      Workload workload;
      double with_three_max, with_six_max;
    };
    for (const Mode& mode : {Mode{kBounded, 0.67, 0.5}, {kExact, 0.85, 0.7}, {kLocal, -1, -1}}) {
      const auto with = [&](size_t nodes) {
        return Busy({.search_nodes = nodes, .bounded = true}, mode.workload);
      };
      const std::vector<Rounds> results = Measure({with(0), with(3), with(6)});
      for (const size_t i : {1, 2}) {
        ratios_.Add(StrCat("Busiest node, ", 3 * i, " search nodes / none: ", mode.workload.title),
                    3 + 3 * i, Ratios(results[i], results[0], &RoundResult::busiest_cpu_us),
                    {.max = i == 1 ? mode.with_three_max : mode.with_six_max});
      }
    }
    clusters_.erase({.search_nodes = 6, .bounded = true});
  }

  void StalenessBound() {
    const ClusterShape three{.bounded = true};
    const std::vector<Rounds> results =
        Measure({Busy({.replicas = 1}, kDefault), Busy(three, kBounded), Busy(three, kLocal),
                 OneClient(three, kBounded, 0)});
    ratios_.Add("All CPU, three replicas / one: bounded", 3,
                Ratios(results[1], results[0], &RoundResult::cpu_us), {.max = 1.5});
    ratios_.Add("All CPU, three replicas / one: purely local", 3,
                Ratios(results[2], results[0], &RoundResult::cpu_us));
    ratios_.Add("Peer requests per search of one client: bounded", 3,
                Values(results[3], &RoundResult::peer_requests), {.max = 0.2});
  }

  void Clicks() {
    CompareBuilds(3, kDefault, 1.1);
    CompareBuilds(3, kClicks, 1.1);
    clusters_.erase({.baseline = true});
  }

  void Leases() {
    constexpr std::chrono::milliseconds kZoneRoundTrip{2};
    for (const size_t connections : {1, 16}) {
      for (const double clicks : {0, 100}) {
        Workload exact = kExact, local = kLocal;
        exact.increments_per_second = local.increments_per_second = clicks;
        std::vector<Contender> contenders = {Busy({}, exact, connections),
                                             Busy({}, local, connections)};
        const bool compares_clicks = clicks > 0 && !baseline_.empty();
        if (compares_clicks) contenders.push_back(Busy({.baseline = true}, exact, connections));
        const std::vector<Rounds> results = Measure(std::move(contenders));
        const std::string title =
            StrCat(3 * connections, " connections", clicks > 0 ? ", 100 clicks/s" : "");
        ratios_.Add("All CPU, exact / purely local: " + title, 3,
                    Ratios(results[0], results[1], &RoundResult::cpu_us), {.max = 1.15});
        if (!compares_clicks) continue;
        ratios_.Add("Median click, this build / baseline: " + title, 3,
                    Ratios(results[0], results[2], &RoundResult::increment_p50_ms), {.max = 1.3});
      }
    }
    const ClusterShape zones{.proxied = true};
    for (size_t node = 0; node < zones.nodes(); ++node)
      Cluster(zones).nodes().SetRoundTrip(node, kZoneRoundTrip);
    std::vector<double> trips =
        Values(Measure({OneClient(zones, kExact, 0)})[0], &RoundResult::p50_ms);
    for (double& one : trips) one /= static_cast<double>(kZoneRoundTrip.count());
    round_trips_.Add("Exact search, with replicas 2 ms apart", 3, trips, {.max = 0.5});
  }

  void Replicas() {
    const std::vector<Rounds> results =
        Measure({Busy({.replicas = 6}, kDefault), Busy({}, kDefault)});
    ratios_.Add("Busiest node, six replicas / three: exact", 6,
                Ratios(results[0], results[1], &RoundResult::busiest_cpu_us));
    CompareBuilds(6, kDefault, 1);
    clusters_.erase({.replicas = 6, .baseline = true});
  }

  void Overload() {
    for (const ClusterShape& shape :
         {ClusterShape{}, {.search_nodes = 3, .bounded = true}, {.replicas = 6}}) {
      const std::vector<Rounds> results =
          Measure({Busy(shape, kExact, 16), Busy(shape, kExact, 32), Busy(shape, kExact, 64),
                   Busy(shape, kExact, 128)});
      const auto best = std::ranges::max_element(
          results.begin(), results.end() - 1, {},
          [](const Rounds& rounds) { return Median(Values(rounds, &RoundResult::rate)); });
      ratios_.Add("Rate at twice the load / best: " + shape.Title(), shape.nodes(),
                  Ratios(*(best + 1), *best), {.min = 0.9});
    }
  }

  void Far() {
    clusters_.clear();
    const ClusterShape shape{.search_nodes = 1, .bounded = true, .proxied = true};
    FarSearches(shape);
    FarWrites(shape);
  }

  void Print() const {
    Progress("done");
    std::printf("%s names\n\n", Figure(static_cast<double>(set_.items.size())).c_str());
    rates_.Print();
    ratios_.Print();
    round_trips_.Print();
  }

 private:
  struct Contender {
    size_t nodes;
    Series series;
  };

  void Progress(const std::string& step) const {
    std::fprintf(stderr, "bench: %3.0f s: %s\n", timer_.Seconds(), step.c_str());
  }

  // Loads it on first use.
  SearchedCluster& Cluster(const ClusterShape& shape) {
    if (!clusters_.contains(shape)) Progress("loading " + shape.Title());
    return clusters_.try_emplace(shape, shape, shape.baseline ? baseline_ : daemon_, set_, work_)
        .first->second;
  }

  Contender Busy(const ClusterShape& shape, Workload workload,
                 size_t connections_per_node = kConnectionsPerNode) {
    workload.connections = connections_per_node * shape.nodes();
    return {shape.nodes(),
            {StrCat(shape.Title(), ", ", workload.title, ", ", connections_per_node, " per node"),
             std::bind_front(&SearchedCluster::Run, &Cluster(shape), workload, 0)}};
  }

  Contender OneClient(const ClusterShape& shape, Workload workload, size_t node) {
    workload.connections = 1;
    return {shape.nodes(),
            {StrCat(shape.Title(), ", ", workload.title, ", one client of node ", node),
             std::bind_front(&SearchedCluster::Run, &Cluster(shape), workload, node)}};
  }

  std::vector<Rounds> Measure(std::vector<Contender> contenders) {
    Progress("measuring " + contenders[0].series.title);
    std::vector<Series*> all(contenders.size());
    std::ranges::transform(contenders, all.begin(), [](Contender& one) { return &one.series; });
    Alternate(all, rounds_, seconds_);
    std::vector<Rounds> results;
    for (const auto& [nodes, series] : contenders) {
      rates_.Add(series.title, nodes, series.rounds);
      results.push_back(series.rounds);
    }
    return results;
  }

  void CompareBuilds(size_t replicas, const Workload& workload, double cpu_max) {
    if (baseline_.empty()) return Progress("no --beside, so no comparison with another build");
    const std::vector<Rounds> results =
        Measure({Busy({.replicas = replicas}, workload),
                 Busy({.replicas = replicas, .baseline = true}, workload)});
    const std::string title = StrCat(", this build / baseline: ", workload.title);
    ratios_.Add("All CPU" + title, replicas, Ratios(results[0], results[1], &RoundResult::cpu_us),
                {.max = cpu_max});
    ratios_.Add("Busiest node" + title, replicas,
                Ratios(results[0], results[1], &RoundResult::busiest_cpu_us), {.max = cpu_max});
  }

  void AddRoundTrips(const std::string& title, std::vector<double> milliseconds, double limit) {
    for (double& value : milliseconds) value /= static_cast<double>(kRoundTrip.count());
    round_trips_.Add(title, 0, milliseconds, {.max = limit});
  }

  void FarSearches(const ClusterShape& shape) {
    SearchedCluster& cluster = Cluster(shape);
    for (size_t node = 0; node < shape.nodes(); ++node) {
      cluster.nodes().SetRoundTrip(node, kRoundTrip);
    }
    for (const size_t node : {shape.replicas, size_t{0}}) {
      const std::string title = node == 0 ? "Search at a replica: " : "Search at a search node: ";
      const std::vector<Rounds> results =
          Measure({OneClient(shape, kBounded, node), OneClient(shape, kExact, node)});
      std::vector<double> after_pause(std::min<size_t>(rounds_, 3));
      for (double& milliseconds : after_pause) {
        test::Await([] { return false; }, kLongerThanCatalogLease);
        milliseconds = cluster.TimeSearch(node);
      }
      AddRoundTrips(title + "bounded", Values(results[0], &RoundResult::p50_ms), 0.1);
      AddRoundTrips(title + "bounded, after a pause", after_pause, 0.3);
      AddRoundTrips(title + "exact", Values(results[1], &RoundResult::p50_ms), 1.2);
    }
  }

  void FarWrites(const ClusterShape& shape) {
    LoadedCluster& nodes = Cluster(shape).nodes();
    const auto latencies = [&](std::string_view title) {
      const Workload adds{.title = title, .kind = Workload::Kind::kAdd};
      return Values(Measure({OneClient(shape, adds, 0)})[0], &RoundResult::p50_ms);
    };
    for (size_t node = 0; node < shape.nodes(); ++node) nodes.SetRoundTrip(node, {});
    const double near = Median(latencies("adds, search node near"));
    const auto compare = [&](std::string_view state) {
      std::vector<double> added = latencies(StrCat("adds, search node ", state));
      for (double& milliseconds : added) milliseconds = std::max(0.0, milliseconds - near);
      AddRoundTrips(StrCat("Added to a write by a search node that is ", state), added, 0.25);
    };
    nodes.SetRoundTrip(shape.replicas, kRoundTrip);
    compare("far");
    nodes.node(shape.replicas).process().Signal(SIGSTOP);  // unlike a kill, it resets nothing
    compare("dead");
  }

  const Timer timer_;
  const size_t rounds_;
  const double seconds_;
  const std::string daemon_, baseline_;
  const WorkFolder work_;
  const ItemSet set_;
  std::map<ClusterShape, SearchedCluster> clusters_;
  RateTable rates_;
  TargetTable ratios_, round_trips_{"Round trips"};
};

void Run(const Flags& flags) {
  const std::set<std::string> parts = flags.Choices(
      "parts", {"search", "bound", "leases", "clicks", "replicas", "overload", "far"}, "all");
  const size_t count = flags.Number("count", flags.Has("quick") ? 3'000 : 150'000);
  if (count < 1'000) Die("invalid --count: at least 1,000 items are needed");
  ScaleOut bench(flags, count);
  if (parts.contains("search")) bench.SearchNodes();
  if (parts.contains("bound")) bench.StalenessBound();
  if (parts.contains("replicas")) bench.Replicas();
  if (parts.contains("overload")) bench.Overload();
  if (parts.contains("clicks")) bench.Clicks();  // after the others, because it changes the items
  if (parts.contains("leases")) bench.Leases();
  if (parts.contains("far")) bench.Far();
  bench.Print();
}

}  // namespace

const Program kProgram{kUsage, Run};

}  // namespace trifecta::bench
