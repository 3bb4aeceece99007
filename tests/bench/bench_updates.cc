// The cost of updates, compared in one run with another build, and their stall when a node fails.
#include <csignal>
#include <cstdio>
#include <deque>
#include <optional>
#include <thread>

#include "net/client/http_client.h"
#include "storage/base/random.h"
#include "storage/base/text.h"
#include "tests/bench/common/collection_calls.h"
#include "tests/bench/common/positive_flags.h"
#include "tests/bench/common/random_words.h"
#include "tests/bench/common/tool_load.h"
#include "tests/bench/round_tables.h"
#include "tests/support/await.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_updates [FLAGS]

  --parts NAMES    some of these (all):
                     increments  of scattered words
                     hot         increments of one word
                     inserts     conditional inserts of new words
                     patches     partial updates of items, and adds of the same items
                     words       bulk load of words with weights, and their bytes on disk
                     items       bulk load of items with weights
                     unweighted  bulk load of items without weights
                     stalls      time until updates resume after SIGKILL or SIGSTOP of their leader
  --nodes COUNTS   cluster sizes (1,3); `stalls` needs at least 3
  --rounds N       report the median of N rounds; the builds alternate (5)
  --seconds S      duration of a workload in one round; may be a fraction (0.5)
  --loads N        rounds of each bulk load (3)
  --daemon FILE    the trifectad to measure (this build's)
  --beside FILE    a trifectad to compare with; `tests/bench/release_daemon.sh 8568f730` prints one
  --phrases FILE   sorted phrases and their weights, separated by a tab (1 million of `phrases`)
  --count N        use at most N phrases as words, and a fifth of them as items (500k)
  --dir DIR        a directory on the disk to measure (the data set cache)

Requests come from 64 connections, spread over all nodes. "NO" marks a missed target.
)";

constexpr char kWords[] = "/api/v1/words";
constexpr char kItems[] = "/api/v1/collections/items";
constexpr size_t kWordsPerItem = 5, kItemsPerBatch = 5'000;

// Repeats an increment or a conditional insert until the node acknowledges one.
void AwaitUpdate(uint16_t port, bool insert) {
  net::HttpClient client({"127.0.0.1", port}, {});
  const auto acknowledged = [&] {
    const std::string body =
        insert ? StrCat(R"({"word":"w)", RandomSeed(), R"("})") : R"({"word":"w","increment":1})";
    net::HttpCall call;
    call.method = "POST";
    call.target = kWords;
    call.body = body;
    call.timeout = test::kPatience;
    call.headers.emplace_back("Content-Type", "application/json");
    if (insert) call.headers.emplace_back("If-None-Match", "*");
    const auto reply = client.Send(call);
    return reply.ok() && reply->status == 200;
  };
  if (!test::Await(acknowledged, test::kPatience)) Die("no update was acknowledged for 30 s");
}

// The time until each node but `except` has acknowledged both kinds of update.
double SecondsUntilUpdates(const LoadedCluster& cluster, size_t except) {
  const Timer timer;
  std::vector<std::jthread> clients;
  for (size_t node = 0; node < cluster.ports().size(); ++node) {
    if (node == except) continue;
    for (const bool insert : {false, true}) {
      clients.emplace_back(AwaitUpdate, cluster.ports()[node], insert);
    }
  }
  clients.clear();
  return timer.Seconds();
}

RoundResult WriteRound(const LoadedCluster& cluster, double seconds, RequestSource request) {
  const RoundResult round = MeasureRound(
      cluster,
      PlanRound({.kind = Workload::Kind::kAdd}, cluster.ports(), seconds, std::move(request)));
  cluster.WaitUntilIdle();
  return round;
}

class Benchmark {
 public:
  explicit Benchmark(const Flags& flags)
      : parts_(flags.Choices(
            "parts",
            {"increments", "hot", "inserts", "patches", "words", "items", "unweighted", "stalls"},
            "all")),
        rounds_(Positive<size_t>(flags, "rounds", "5")),
        loads_(Positive<size_t>(flags, "loads", "3")),
        seconds_(Positive<double>(flags, "seconds", "0.5")),
        programs_{ExistingProgram(flags.Text("daemon", test::DaemonProgram()))},
        list_(DataSetFile(flags.Text("phrases", "phrases"), 1'000'000),
              flags.Number("count", 500'000)),
        sampler_(list_),
        work_(flags.Text("dir", ""), "updates"),
        file_(PhrasesFile(list_, work_)) {
    if (flags.Has("beside")) programs_.push_back(ExistingProgram(flags.Text("beside", "")));
    std::printf(
        "%zu words, %zu items; medians of %zu rounds of %g s, and of %zu loads; %u CPUs\n\n",
        list_.size(), items(), rounds_, seconds_, loads_, std::thread::hardware_concurrency());
  }

  void Measure(size_t nodes) {
    nodes_ = nodes;
    if (Begin("increments")) CompareRequests("Increments, scattered", std::nullopt);
    if (Begin("hot")) CompareRequests("Increments, one word", Workload::Kind::kIncrement);
    if (Begin("inserts")) CompareRequests("Conditional inserts", Workload::Kind::kInsert);
    if (Begin("patches")) ComparePatches();
    if (Begin("words")) CompareWordLoads();
    if (Begin("items")) CompareItemLoads("Load of items with weights", true, 0.9);
    if (Begin("unweighted")) CompareItemLoads("Load of items without weights", false, 0.75);
    if (nodes >= 3 && Begin("stalls")) {
      MeasureStalls("SIGKILL", SIGKILL, 1);
      MeasureStalls("SIGSTOP", SIGSTOP, 3);
    }
  }

  void Print() const {
    rates_.Print();
    ratios_.Print();
    limits_.Print();
  }

 private:
  // Runs one round with programs_[build].
  using Round = std::function<RoundResult(size_t build)>;

  bool Begin(const char* part) const {
    if (!parts_.contains(part)) return false;
    std::fprintf(stderr, "bench: %3.0f s: %s, cluster size %zu\n", timer_.Seconds(), part, nodes_);
    return true;
  }
  size_t items() const { return (list_.size() + kWordsPerItem - 1) / kWordsPerItem; }
  size_t Draw(size_t count) { return Scatter(++draws_) % count; }

  void Compare(const std::string& title, double target, bool loads, const Round& round) {
    Series now{title, [&](double) { return round(0); }};
    Series before{title + ", baseline", [&](double) { return round(1); }};
    std::vector<Series*> all{&now, &before};
    all.resize(programs_.size());
    Alternate(all, loads ? loads_ : rounds_, seconds_, !loads);
    for (const Series* series : all) rates_.Add(series->title, nodes_, series->rounds);
    if (before.rounds.empty()) return;
    ratios_.Add(title + " / baseline", nodes_, Ratios(now.rounds, before.rounds), {.min = target});
  }

  // Without a kind, increments words that are drawn uniformly.
  void CompareRequests(const std::string& title, std::optional<Workload::Kind> kind) {
    std::deque<LoadedCluster> clusters;
    for (const std::string& program : programs_) {
      clusters.emplace_back(program, nodes_, file_, work_, StrCat("build", clusters.size()));
    }
    Compare(title, 0.9, false, [&](size_t build) {
      const LoadedCluster& cluster = clusters[build];
      if (kind)
        return WorkloadClient({.kind = *kind}, cluster, nodes_, false, list_, sampler_)
            .Run(seconds_);
      return WriteRound(cluster, seconds_, [&](std::string* text) {
        AppendIncrement(list_.phrases()[Draw(list_.size())], text);
      });
    });
  }

  void CompareWordLoads() {
    const auto words = static_cast<double>(list_.size());
    std::vector<double> bytes(programs_.size());
    Compare("Load of words with weights", 0.9, true, [&](size_t build) {
      LoadedCluster cluster(programs_[build], nodes_, file_, work_, "words");
      if (bytes[build] == 0) bytes[build] = cluster.Restart() / words;
      return RoundResult{words / cluster.load_seconds()};
    });
    limits_.Add("Bytes per word", nodes_, {bytes[0]});
    if (bytes.size() == 1) return;
    limits_.Add("Bytes per word, baseline", nodes_, {bytes[1]});
    // The size of the versions depends on the timing of the load.
    ratios_.Add("Bytes per word / baseline", nodes_, {bytes[0] / bytes[1]}, {.max = 1.01});
  }

  std::string Item(size_t id, bool weighted) {
    const size_t phrase = id * kWordsPerItem;
    return StrCat(R"({"id":")", id, R"(","text":)", JsonString(list_.phrases()[phrase]),
                  weighted ? StrCat(R"(,"weight":)", list_.weight(phrase)) : "",
                  R"(,"value":{"stock":7,"price":)", Draw(10'000), "}}");
  }

  RoundResult LoadItems(const LoadedCluster& cluster, bool weighted) {
    std::vector<std::string> batches((items() + kItemsPerBatch - 1) / kItemsPerBatch);
    for (size_t id = 0; id < items(); ++id)
      batches[id / kItemsPerBatch] += Item(id, weighted) + "\n";
    Send(cluster, {"PUT", kItems, R"({"type":"items"})"});
    const Timer timer;
    SendAll(cluster, batches.size(), 3, [&](size_t i) {
      return ApiRequest{"POST", StrCat(kItems, "/bulk"), batches[i], "application/x-ndjson"};
    });
    const double seconds = timer.Seconds();
    CheckCount(cluster, kItems, items());
    return {static_cast<double>(items()) / seconds};
  }

  void CompareItemLoads(const std::string& title, bool weighted, double target) {
    Compare(title, target, true, [&](size_t build) {
      return LoadItems(LoadedCluster({programs_[build], nodes_, "items"}, work_), weighted);
    });
  }

  // Both workloads change the price of a stored item. An add has a weight, so it is a plain write.
  void ComparePatches() {
    const LoadedCluster cluster({programs_[0], nodes_, "items"}, work_);
    LoadItems(cluster, true);
    cluster.WaitUntilIdle();
    const auto add = [&](std::string* text) {
      AppendPost(StrCat(kItems, "/items"), Item(Draw(items()), true), text);
    };
    const auto patch = [&](std::string* text) {
      AppendJsonRequest("PATCH", StrCat(kItems, "/items/", Draw(items())),
                        StrCat(R"({"value":{"price":)", Draw(10'000), "}}"), text);
    };
    Series adds{"Adds of items", [&](double seconds) { return WriteRound(cluster, seconds, add); }};
    Series patches{"Partial updates",
                   [&](double seconds) { return WriteRound(cluster, seconds, patch); }};
    Alternate({&patches, &adds}, rounds_, seconds_);
    for (const Series* series : {&patches, &adds})
      rates_.Add(series->title, nodes_, series->rounds);
    ratios_.Add("Partial updates / adds", nodes_, Ratios(patches.rounds, adds.rounds),
                {.min = 0.7});
  }

  // Each node fails in a new cluster, which it leads because it coordinated the first update.
  void MeasureStalls(const char* name, int signal, double target) {
    for (size_t node = 0; node < nodes_; ++node) {
      LoadedCluster cluster({programs_[0], nodes_, "stalls"}, work_);
      cluster.WaitUntilIdle();
      AwaitUpdate(cluster.ports()[node], false);
      SecondsUntilUpdates(cluster, node);
      cluster.node(node).process().Signal(signal);
      limits_.Add(StrCat("Stall after ", name, " of node ", node + 1, ", s"), nodes_,
                  {SecondsUntilUpdates(cluster, node)}, {.max = target});
    }
  }

  const Timer timer_;
  const std::set<std::string> parts_;
  const size_t rounds_, loads_;
  const double seconds_;
  std::vector<std::string> programs_;  // the measured build, then the baseline if there is one
  const PhraseList list_;
  const PhraseSampler sampler_;
  const WorkFolder work_;
  const std::string file_;
  size_t nodes_ = 0;
  uint64_t draws_ = 0;
  RateTable rates_;
  TargetTable ratios_;
  TargetTable limits_{"Size or time"};
};

void Run(const Flags& flags) {
  const std::vector<size_t> sizes = Positives<size_t>(flags, "nodes", "1,3");
  Benchmark benchmark(flags);
  for (const size_t nodes : sizes) benchmark.Measure(nodes);
  benchmark.Print();
}

}  // namespace

const Program kProgram{kUsage, Run};

}  // namespace trifecta::bench
