// The headline benchmark: search-box traffic against real daemons over HTTP, compared in one run
// with plain queries, with a cluster, and with another build.
#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <exception>
#include <filesystem>
#include <map>
#include <memory>
#include <thread>

#include "tests/bench/common/die.h"
#include "tests/bench/common/flags.h"
#include "tests/bench/common/positive_flags.h"
#include "tests/bench/common/table.h"
#include "tests/bench/common/tool_load.h"
#include "tests/bench/http_workloads.h"
#include "tests/bench/round_tables.h"
#include "tests/support/await.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_search_box [FLAGS]

  --workloads NAMES  `all`, or some of these (box,mixed,plain; with a baseline also add,hot,load):
                       box    every keystroke, with fold=true&typos=auto
                       mixed  box during 500 increments per second; in clusters only
                       few    box on 4 connections instead of 64
                       plain  the same keystrokes without parameters
                       asc    plain with order=asc
                       one    plain with consistency=one; in clusters only
                       add    one new word per request
                       hot    increments of one word
                       load   bulk load into new nodes
  --nodes COUNTS     cluster sizes (1,3)
  --coordinators N   spread the connections over at most N nodes (all)
  --rounds N         report the median of N rounds; the workloads alternate (5)
  --seconds S        duration of a workload in one round; may be a fraction (1)
  --loads N          rounds of the workload `load` (3)
  --daemon FILE      the trifectad to measure (this build's)
  --beside FILE      also run plain, add, hot and load against this baseline trifectad;
                     tests/bench/release_daemon.sh COMMIT builds that of a release
  --phrases FILE     sorted phrases and their weights, separated by a tab (3 million of `phrases`)
  --count N          use at most N phrases
  --dir DIR          a directory on the disk to measure (the data set cache)
  --hold SECONDS     only start and load the nodes, print their ports and process IDs, and keep
                     them running this long or until SIGINT or SIGTERM
  --ports PORTS      measure the running cluster that has these ports on 127.0.0.1; it must hold
                     the phrases, and mixed, add and hot write to it
  --quick            one short round, 20,000 phrases: a smoke test, not a measurement

docs/benchmarks.md, "Search box", explains the method. "NO" marks a missed target.
)";

constexpr size_t kPhrases = 3'000'000, kQuickPhrases = 20'000;
constexpr double kWarmUpShare = 0.5;  // of a round

// One workload on one cluster.
struct Series {
  const Workload* workload;
  size_t nodes;
  bool baseline;
  Rounds rounds = {};

  // Searches during writes get a cluster of their own, so that the others find no recent writes.
  std::string ClusterName() const {
    return std::to_string(nodes) + "-node" + (baseline ? "-baseline" : "") +
           (workload->increments_per_second > 0 ? "-mixed" : "");
  }
};

std::vector<Series> ChooseSeries(const Flags& flags) {
  const bool beside = flags.Has("beside"), running = flags.Has("ports");
  if (running && (beside || flags.Has("daemon") || flags.Has("nodes") || flags.Has("hold"))) {
    Die("--ports starts no nodes; omit --beside, --daemon, --nodes and --hold");
  }
  const std::vector<std::string> names =
      flags.List("workloads", beside ? "box,mixed,plain,add,hot,load" : "box,mixed,plain");
  for (const std::string& name : names) {
    if (name != "all" && std::ranges::count(kWorkloads, name, &Workload::name) == 0) {
      Die("unknown workload '" + name + "'; --help lists them");
    }
  }
  const auto chosen = [&](std::string_view name) { return std::ranges::count(names, name) > 0; };
  const std::vector<size_t> sizes =
      running ? std::vector{Positives<uint16_t>(flags, "ports", "").size()}
              : Positives<size_t>(flags, "nodes", "1,3");
  std::vector<Series> all;
  for (const size_t nodes : sizes) {
    for (const Workload& workload : kWorkloads) {
      if (!chosen("all") && !chosen(workload.name)) continue;
      if (nodes == 1 && (workload.name == "mixed" || workload.name == "one")) continue;
      if (running && workload.kind == Workload::Kind::kLoad) continue;
      all.push_back({&workload, nodes, false});
      if (beside && workload.compared) all.push_back({&workload, nodes, true});
    }
  }
  if (all.empty()) Die("nothing to measure: none of these workloads runs on such nodes");
  return all;
}

using Clusters = std::map<std::string, std::unique_ptr<LoadedCluster>>;

// Starts and loads the clusters. Those whose load is measured are replaced in each of its rounds.
Clusters StartClusters(const Flags& flags, const PhraseList& list, const WorkFolder& work,
                       std::vector<Series>* all) {
  Clusters clusters;
  if (flags.Has("ports")) {
    for (const Series& series : *all) {
      clusters[series.ClusterName()] =
          std::make_unique<LoadedCluster>(Positives<uint16_t>(flags, "ports", ""));
    }
    return clusters;
  }
  const std::string file = PhrasesFile(list, work);
  const auto start = [&](const Series& series) {
    const std::string path =
        flags.Text(series.baseline ? "beside" : "daemon", test::DaemonProgram());
    if (!std::filesystem::is_regular_file(path)) Die("cannot start '" + path + "': no such file");
    std::unique_ptr<LoadedCluster>& cluster = clusters[series.ClusterName()];
    cluster.reset();
    cluster = std::make_unique<LoadedCluster>(std::filesystem::absolute(path), series.nodes, file,
                                              work, series.ClusterName());
    return static_cast<double>(list.size()) / cluster->load_seconds();
  };
  const auto loads = Positive<size_t>(flags, "loads", flags.Has("quick") ? "1" : "3");
  for (size_t round = 0; round < loads; ++round) {
    for (Series& series : *all) {
      if (series.workload->kind == Workload::Kind::kLoad) series.rounds.push_back({start(series)});
    }
  }
  for (const Series& series : *all) {
    if (!clusters.contains(series.ClusterName())) start(series);
  }
  return clusters;
}

volatile std::sig_atomic_t interrupted = 0;

void Hold(unsigned seconds) {
  for (const int signal : {SIGINT, SIGTERM}) std::signal(signal, [](int) { interrupted = 1; });
  test::Await([] { return interrupted != 0; }, std::chrono::seconds(seconds));
}

void PrintResults(const std::vector<Series>& all) {
  RateTable table;
  for (const Series& series : all) {
    std::string title(series.workload->title);
    if (series.baseline) title += " (baseline)";
    if (series.workload->increments_per_second > 0) {
      title += " (" + Figure(Median(Values(series.rounds, &RoundResult::increment_rate))) + "/s)";
    }
    table.Add(title, series.nodes, series.rounds);
  }
  table.Print();
}

void PrintRatios(const std::vector<Series>& all) {
  const auto find = [&](std::string_view name, size_t nodes, bool baseline = false) {
    const auto found = std::ranges::find_if(all, [&](const Series& series) {
      return series.workload->name == name && series.nodes == nodes && series.baseline == baseline;
    });
    return found == all.end() ? nullptr : &*found;
  };
  RatioTable table;
  const auto add = [&](const std::string& title, const Series* top, const Series* bottom,
                       double target, double RoundResult::*figure = &RoundResult::rate) {
    if (top == nullptr || bottom == nullptr) return;
    table.Add(title, top->nodes, top->rounds, bottom->rounds, target, figure);
  };
  for (const Series& series : all) {
    const std::string_view name = series.workload->name;
    const size_t nodes = series.nodes;
    if (series.baseline) {
      add(std::string(series.workload->title) + " / baseline", find(name, nodes), &series,
          name == "hot" ? 0.75 : 0.9);
    } else if (name == "box") {
      add("Search-box query / plain query", &series, find("plain", nodes), 0.8);
      add("Search-box p99 / plain p99", &series, find("plain", nodes), 1.5, &RoundResult::p99_ms);
      if (nodes == 3) add("Search-box query / on one node", &series, find("box", 1), 0.6);
    } else if (name == "mixed") {
      add("Search-box query with / without increments", &series, find("box", nodes), 0.8);
    } else if (name == "asc") {
      add("Plain query / `order=asc`", find("plain", nodes), &series, 0.95);
    }
  }
  table.Print();
}

void Run(const Flags& flags) {
  const bool quick = flags.Has("quick");
  const auto rounds = Positive<size_t>(flags, "rounds", quick ? "1" : "5");
  const auto seconds = Positive<double>(flags, "seconds", quick ? "0.2" : "1");
  const auto coordinators = Positive<size_t>(flags, "coordinators", "1000");
  const auto hold_seconds = Positive<unsigned>(flags, "hold", "1");
  std::vector<Series> all = ChooseSeries(flags);
  const PhraseList list(DataSetFile(flags.Text("phrases", "phrases"), kPhrases),
                        flags.Number("count", quick ? kQuickPhrases : 0));
  const PhraseSampler sampler(list);
  std::printf("%s phrases; medians of %zu rounds of %g s; %u CPUs\n",
              Figure(static_cast<double>(list.size())).c_str(), rounds, seconds,
              std::thread::hardware_concurrency());

  const WorkFolder work(flags.Text("dir", ""), "search-box");
  const Clusters clusters = StartClusters(flags, list, work, &all);
  for (const auto& [name, cluster] : clusters) {
    std::printf("%s: %s\n", name.c_str(), cluster->Describe().c_str());
  }
  std::puts("");
  std::fflush(stdout);
  if (flags.Has("hold")) return Hold(hold_seconds);

  // Searches come first, because the writes change the data.
  for (const auto kind :
       {Workload::Kind::kSearch, Workload::Kind::kIncrement, Workload::Kind::kAdd}) {
    std::vector<std::pair<Series*, WorkloadClient>> clients;
    for (Series& series : all) {
      if (series.workload->kind != kind) continue;
      clients.emplace_back(&series,
                           WorkloadClient(*series.workload, *clusters.at(series.ClusterName()),
                                          coordinators, !flags.Has("ports"), list, sampler));
      clients.back().second.Run(seconds * kWarmUpShare);
    }
    for (size_t round = 0; round < rounds; ++round) {
      for (auto& [series, client] : clients) {
        series->rounds.push_back(client.Run(seconds));
        // A checkpoint that these writes started must not slow the next cluster.
        if (kind == Workload::Kind::kAdd) clusters.at(series->ClusterName())->WaitUntilIdle();
      }
    }
  }
  PrintResults(all);
  PrintRatios(all);
}

}  // namespace
}  // namespace trifecta::bench

int main(int argc, char** argv) {
  try {
    trifecta::bench::Run(trifecta::bench::Flags(argc, argv, trifecta::bench::kUsage));
  } catch (const std::exception& error) {  // from tests/support
    trifecta::bench::Die(error.what());
  }
}
