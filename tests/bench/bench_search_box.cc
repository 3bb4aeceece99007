// The headline benchmark: search-box traffic against real daemons over HTTP, compared in one run
// with plain queries, writes, items, a cluster, etcd and another build.
#include <algorithm>
#include <array>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <map>
#include <memory>
#include <thread>

#include "tests/bench/common/die.h"
#include "tests/bench/common/flags.h"
#include "tests/bench/common/positive_flags.h"
#include "tests/bench/common/table.h"
#include "tests/bench/common/tool_load.h"
#include "tests/bench/engines/etcd.h"
#include "tests/bench/http_workloads.h"
#include "tests/bench/items/item_client.h"
#include "tests/bench/recovery.h"
#include "tests/bench/round_tables.h"
#include "tests/support/await.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_search_box [FLAGS]

  --workloads NAMES  `all`, or some of these (box,mixed,plain; with a baseline, box to bulk):
                       box       every keystroke, with fold=true&typos=auto
                       plain     the same keystrokes without parameters
                       asc       plain with order=asc
                       add       one new word per request
                       hot       increments of one word
                       load      bulk load into new nodes
                       items     every keystroke, in a collection of items
                       put       one new item per request
                       click     increments of random items
                       bulk      bulk load of the items into new nodes
                       mixed     box during 500 increments per second; in clusters only
                       few       box on 4 connections instead of 64
                       one       plain with consistency=one; in clusters only
                       repair    add while a node that missed a load is repaired; from 3 nodes
                       restart   plain during a load, then a restart after kill -9; on one node
                       etcd-put  one phrase per request into etcd; in clusters only
                       etcd-get  the keystrokes as ranges of those keys; implies etcd-put
  --nodes COUNTS     cluster sizes (1,3)
  --coordinators N   spread the connections over at most N nodes (all)
  --rounds N         report the median of N rounds; the workloads alternate (5)
  --seconds S        duration of a workload in one round; may be a fraction (1)
  --loads N          rounds of load, bulk, repair and restart (3)
  --daemon FILE      the trifectad to measure (this build's); a trifecta in its directory loads it
  --beside FILE      also run the workloads against this baseline trifectad;
                     tests/bench/release_daemon.sh COMMIT builds that of a release
  --phrases FILE     sorted phrases and their weights, separated by a tab (3 million of `phrases`)
  --items FILE       lines of text, weight, id and tag, separated by tabs (`packages`)
  --count N          use at most N phrases and N items
  --dir DIR          a directory on the disk to measure (the data set cache)
  --hold SECONDS     only start and load the nodes, print their ports and process IDs, and keep
                     them running this long or until SIGINT or SIGTERM
  --ports PORTS      measure the running cluster that has these ports on 127.0.0.1; it must hold
                     the phrases, and mixed, add and hot write to it
  --quick            one short round, 20,000 phrases: a smoke test, not a measurement

tests/bench/README.md, "Search box", explains the method. "NO" marks a missed target.
)";

constexpr size_t kPhrases = 3'000'000, kQuickPhrases = 20'000;

using enum Workload::Kind;
using enum Workload::Data;

constexpr auto kWorkloads = std::to_array<Workload>({
    kSearchBox,
    {"mixed", "Search-box query with increments", kSearch, kWords, kSearchBoxParameters,
     Expect::kCorrected, 64, 500},
    {"few", "Search-box query, 4 connections", kSearch, kWords, kSearchBoxParameters,
     Expect::kCorrected, 4},
    {"plain", "Plain query"},
    {"asc", "Plain query, `order=asc`", kSearch, kWords, "&order=asc", Expect::kAsMany},
    {"one", "Plain query, `consistency=one`", kSearch, kWords, "&consistency=one"},
    {"add", "Add", kAdd},
    {"hot", "Increment of one word", kIncrement},
    {"load", "Bulk load, phrases", kLoad},
    {"items", "Item search", kSearch, kItems},
    {"put", "Item write", kAdd, kItems},
    {"click", "Increment of an item", kIncrement, kItems},
    {"bulk", "Bulk load, items", kLoad, kItems},
    {"repair", "Add during a repair", kRepair},
    {"restart", "Plain query during a load, 4 connections", kRestart},
    {"etcd-put", "etcd: put", kAdd, kEtcd},
    {"etcd-get", "etcd: range of 10 keys", kAdd, kEtcd},  // runs with the puts, whose keys it reads
});

// One workload on one cluster.
struct Trial : Series {
  const Workload* workload;
  size_t nodes;
  bool baseline;

  // Searches during writes get a cluster of their own, so that the others find no recent writes.
  std::string ClusterName() const {
    return StrCat(nodes, "-node", baseline ? "-baseline" : "",
                  workload->data == kItems ? "-items" : "",
                  workload->increments_per_second > 0 ? "-mixed" : "");
  }
};

bool StartsNodes(Workload::Kind kind) {
  return kind == kLoad || kind == kRepair || kind == kRestart;
}

bool RunsOn(const Workload& workload, size_t nodes) {
  if (workload.kind == kRestart) return nodes == 1;
  if (workload.kind == kRepair) return nodes >= 3;
  return nodes > 1 ||
         (workload.name != "mixed" && workload.name != "one" && workload.data != kEtcd);
}

std::vector<Trial> ChooseTrials(const Flags& flags) {
  const bool beside = flags.Has("beside"), running = flags.Has("ports");
  if (running && (beside || flags.Has("daemon") || flags.Has("nodes") || flags.Has("hold"))) {
    Die("--ports starts no nodes; omit --beside, --daemon, --nodes and --hold");
  }
  std::vector<std::string> names = flags.List(
      "workloads", beside ? "box,plain,asc,add,hot,load,items,put,click,bulk" : "box,mixed,plain");
  for (const std::string& name : names) {
    if (name != "all" && std::ranges::count(kWorkloads, name, &Workload::name) == 0) {
      Die("unknown workload '" + name + "'; --help lists them");
    }
  }
  const auto chosen = [&](std::string_view name) { return std::ranges::count(names, name) > 0; };
  if (chosen("etcd-get")) names.emplace_back("etcd-put");
  const std::vector<size_t> sizes =
      running ? std::vector{Positives<uint16_t>(flags, "ports", "").size()}
              : Positives<size_t>(flags, "nodes", "1,3");
  std::vector<Trial> all;
  for (const size_t nodes : sizes) {
    for (const Workload& workload : kWorkloads) {
      if ((!chosen("all") && !chosen(workload.name)) || !RunsOn(workload, nodes)) continue;
      if (running && (StartsNodes(workload.kind) || workload.data != kWords)) continue;
      all.push_back({{std::string(workload.title)}, &workload, nodes, false});
      if (!beside || workload.data == kEtcd) continue;
      all.push_back({{StrCat(workload.title, " (baseline)")}, &workload, nodes, true});
    }
  }
  if (all.empty()) Die("nothing to measure: none of these workloads runs on such nodes");
  return all;
}

// The data sets, and the servers that hold them. Servers start on first use.
class Testbed {
 public:
  explicit Testbed(const Flags& flags)
      : flags_(flags),
        count_(flags.Number("count", flags.Has("quick") ? kQuickPhrases : 0)),
        coordinators_(Positive<size_t>(flags, "coordinators", "1000")),
        daemon_(ExistingProgram(flags.Text("daemon", test::DaemonProgram()))),
        baseline_(ExistingProgram(flags.Text("beside", daemon_))),
        list_(DataSetFile(flags.Text("phrases", "phrases"), kPhrases), count_),
        work_(flags.Text("dir", ""), "search-box") {}

  // Returns the function that runs a round. Each round of a load replaces the cluster, and so
  // invalidates the functions of its other trials.
  std::function<RoundResult(double)> Prepare(const Trial& trial) {
    const Workload& workload = *trial.workload;
    if (workload.kind == kLoad) return [this, &trial](double) { return Load(trial); };
    if (workload.data == kEtcd) return PrepareEtcd(trial);
    if (!clusters_.contains(trial.ClusterName())) Load(trial);
    LoadedCluster* cluster = clusters_.at(trial.ClusterName()).get();
    if (workload.data == kItems) return ItemRounds(workload, *items_, *cluster, coordinators_);
    if (StartsNodes(workload.kind))
      return std::bind_front(&Testbed::Recover, this, workload.kind, cluster);
    return std::bind_front(
        &WorkloadClient::Run,
        WorkloadClient(workload, *cluster, coordinators_, !flags_.Has("ports"), list_, sampler_));
  }

  void Describe() const {
    std::printf("%zu phrases, %zu items\n", list_.size(), items_ ? items_->items.size() : 0);
    for (const auto& [name, cluster] : clusters_) {
      std::printf("%s: %s\n", name.c_str(), cluster->Describe().c_str());
    }
    std::puts("");
    std::fflush(stdout);
  }

 private:
  RoundResult Load(const Trial& trial) {
    const std::string name = trial.ClusterName();
    const std::string& program = trial.baseline ? baseline_ : daemon_;
    std::unique_ptr<LoadedCluster>& cluster = clusters_[name];
    cluster.reset();
    if (flags_.Has("ports")) {
      cluster = std::make_unique<LoadedCluster>(Positives<uint16_t>(flags_, "ports", ""));
      return {};
    }
    if (trial.workload->data == kWords) {
      cluster = std::make_unique<LoadedCluster>(program, trial.nodes, file_, work_, name);
      const auto count = static_cast<double>(list_.size());
      return {.rate = count / cluster->load_seconds(),
              .cpu_us = cluster->ReadMetrics().cpu_seconds * 1e6 / count};
    }
    if (items_ == nullptr) {
      const std::string file = DataSetFile(flags_.Text("items", "packages"));
      items_ = std::make_unique<ItemSet>("items", ReadItems(file, count_ == 0 ? SIZE_MAX : count_),
                                         work_.Fresh("items"));
    }
    cluster = std::make_unique<LoadedCluster>(ClusterOptions{program, trial.nodes, name}, work_);
    const Footprint load = LoadItems(items_->items, cluster.get());
    return {.rate = static_cast<double>(items_->items.size()) / load.load_seconds,
            .cpu_us = load.cpu_us};
  }

  RoundResult Recover(Workload::Kind kind, LoadedCluster* cluster, double seconds) {
    const Workload traffic = kind == kRepair ? Workload{.kind = kAdd} : Workload{.connections = 4};
    WorkloadClient client(traffic, *cluster, coordinators_, false, list_, sampler_);
    return kind == kRepair ? MeasureRepair(cluster, client.Plan(seconds), list_, work_)
                           : MeasureRestart(cluster, client.Plan(seconds), list_, work_);
  }

  std::function<RoundResult(double)> PrepareEtcd(const Trial& trial) {
    const Etcd& etcd = etcd_.try_emplace(trial.nodes, trial.nodes, work_).first->second;
    return [this, &etcd, &trial, keystrokes = Keystrokes(list_, sampler_)](double seconds) mutable {
      return MeasureRound(PlanRound({}, etcd.ports(), seconds, [&](std::string* text) {
        if (trial.workload->name == "etcd-get") return Etcd::AppendRange(keystrokes.Next(), text);
        Etcd::AppendPut(list_.phrases()[random_() % list_.size()], text);
      }));
    };
  }

  const Flags& flags_;
  const size_t count_, coordinators_;
  const std::string daemon_, baseline_;
  const PhraseList list_;
  const PhraseSampler sampler_{list_};
  const WorkFolder work_;
  const std::string file_ = PhrasesFile(list_, work_);
  std::mt19937_64 random_{1};
  std::unique_ptr<ItemSet> items_;
  std::map<std::string, std::unique_ptr<LoadedCluster>> clusters_;
  std::map<size_t, Etcd> etcd_;
};

volatile std::sig_atomic_t interrupted = 0;

void Hold(unsigned seconds) {
  for (const int signal : {SIGINT, SIGTERM}) std::signal(signal, [](int) { interrupted = 1; });
  test::Await([] { return interrupted != 0; }, std::chrono::seconds(seconds));
}

void PrintResults(const std::vector<Trial>& all) {
  RateTable rates;
  TargetTable recovery("Recovery, s");
  for (const Trial& trial : all) {
    std::string title = trial.title;
    if (trial.workload->increments_per_second > 0) {
      title += " (" + Figure(Median(Values(trial.rounds, &RoundResult::increment_rate))) + "/s)";
    }
    rates.Add(title, trial.nodes, trial.rounds);
    if (trial.rounds.front().recovery_seconds < 0) continue;
    const bool repair = trial.workload->kind == kRepair;
    recovery.Add(
        StrCat(repair ? "Repair" : "Restart after `kill -9`", trial.baseline ? " (baseline)" : ""),
        trial.nodes, Values(trial.rounds, &RoundResult::recovery_seconds),
        repair ? Bound{} : Bound{.max = 2});
  }
  rates.Print();
  recovery.Print();
}

void PrintRatios(const std::vector<Trial>& all) {
  const auto find = [&](std::string_view name, size_t nodes) {
    const auto found = std::ranges::find_if(all, [&](const Trial& trial) {
      return trial.workload->name == name && trial.nodes == nodes && !trial.baseline;
    });
    return found == all.end() ? nullptr : &*found;
  };
  TargetTable table, rates("Rate / baseline"), costs("CPU per operation / baseline");
  const auto add = [&](const std::string& title, const Trial* top, const Trial* bottom, Bound bound,
                       double RoundResult::*figure = &RoundResult::rate) {
    if (top == nullptr || bottom == nullptr) return;
    table.Add(title, top->nodes, Ratios(top->rounds, bottom->rounds, figure), bound);
  };
  for (const Trial& trial : all) {
    const std::string_view name = trial.workload->name;
    const size_t nodes = trial.nodes;
    if (const Trial* ours = find(name, nodes); trial.baseline && ours != nullptr) {
      rates.Add(ours->title, nodes, Ratios(ours->rounds, trial.rounds), {.min = 0.95});
      if (trial.rounds.front().cpu_us < 0) continue;
      costs.Add(ours->title, nodes, Ratios(ours->rounds, trial.rounds, &RoundResult::cpu_us),
                {.max = 1.05});
    } else if (name == "box") {
      add("Search-box query / plain query", &trial, find("plain", nodes), {.min = 0.8});
      add("Search-box p99 / plain p99", &trial, find("plain", nodes), {.max = 1.5},
          &RoundResult::p99_ms);
      if (nodes == 3) add("Search-box query / on one node", &trial, find("box", 1), {.min = 0.6});
    } else if (name == "mixed") {
      add("Search-box query with / without increments", &trial, find("box", nodes), {.min = 0.8});
    } else if (name == "asc") {
      add("Plain query / `order=asc`", find("plain", nodes), &trial, {.min = 0.95});
    } else if (name == "add") {
      if (nodes == 3) add("Add / on one node", &trial, find("add", 1), {.min = 0.6});
      add("Add / etcd", &trial, find("etcd-put", nodes), {.min = 1});
      add("Add with / without a repair", find("repair", nodes), &trial, {.min = 0.8});
    }
  }
  table.Print();
  rates.Print();
  costs.Print();
}

void Run(const Flags& flags) {
  const bool quick = flags.Has("quick");
  const auto rounds = Positive<size_t>(flags, "rounds", quick ? "1" : "5");
  const auto loads = Positive<size_t>(flags, "loads", quick ? "1" : "3");
  const auto seconds = Positive<double>(flags, "seconds", quick ? "0.2" : "1");
  const auto hold_seconds = Positive<unsigned>(flags, "hold", "1");
  std::vector<Trial> all = ChooseTrials(flags);
  Testbed testbed(flags);
  std::printf("Medians of %zu rounds of %g s; %u CPUs\n", rounds, seconds,
              std::thread::hardware_concurrency());
  if (flags.Has("hold")) {
    for (const Trial& trial : all) testbed.Prepare(trial);
    testbed.Describe();
    return Hold(hold_seconds);
  }
  // Searches come before the writes, which change the data.
  for (const auto kind : {kLoad, kSearch, kIncrement, kAdd, kRepair, kRestart}) {
    std::vector<Series*> phase;
    for (Trial& trial : all) {
      if (trial.workload->kind != kind) continue;
      trial.run = testbed.Prepare(trial);
      phase.push_back(&trial);
    }
    if (kind == kSearch) testbed.Describe();
    Alternate(phase, StartsNodes(kind) ? loads : rounds, seconds, !StartsNodes(kind));
  }
  PrintResults(all);
  PrintRatios(all);
}

}  // namespace

const Program kProgram{kUsage, Run};

}  // namespace trifecta::bench
