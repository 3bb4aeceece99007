// The headline benchmark: search-box traffic against real daemons over HTTP, compared in one run
// with plain queries, writes, items, a cluster and another build.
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
#include "tests/bench/http_workloads.h"
#include "tests/bench/increment_lines.h"
#include "tests/bench/items/item_client.h"
#include "tests/bench/recovery.h"
#include "tests/bench/round_tables.h"
#include "tests/support/await.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_search_box [FLAGS]

  --workloads NAMES  `all`, or some of these (box,mixed,plain; with a baseline, those with a *)
                   Words:
                     box *       every keystroke, with fold=true&typos=auto
                     mixed       box during 500 increments per second; in clusters only
                     few         box on 4 connections instead of 64
                     plain       the same keystrokes without parameters
                     asc         plain with order=asc
                     one         plain with consistency=one; in clusters only
                     lookup *    lookups of random words
                     add *       one new word per request
                     insert *    the same as conditional inserts
                     increment * increments of random words
                     hot         increments of one word
                     load *      bulk load into new nodes
                   Items:
                     items *     every keystroke, ranked by weight
                     relevance * the same, ranked by relevance
                     tls         items over HTTPS; this and the next three on up to 3 nodes
                     token       items with a token
                     key         items with a search key
                     algolia     key through Algolia's route
                     get         lookups of random items
                     put         one new item per request
                     replace *   adds of stored items, with a new price
                     patch *     patches of that price
                     click *     increments of random items
                     lines *     bulk requests of 4,000 increments that alternate between two shapes
                     grouped *   the same lines, grouped by shape; the baseline runs neither
                     bulk *      bulk load into new nodes
                     unweighted  the same without weights
                   Failures:
                     repair      add while a node that missed a load is repaired; from 3 nodes
                     restart     plain during a load, then a restart after kill -9; on one node
                     kill        how long updates stall after SIGKILL of their leader; from 3 nodes
                     pause       the same after SIGSTOP
  --nodes COUNTS     cluster sizes (1,3)
  --coordinators N   spread the connections over at most N nodes (all)
  --rounds N         report the median of N rounds; the workloads alternate (5)
  --seconds S        duration of a workload in one round (1; with a baseline, 0.3)
  --loads N          rounds of the loads and failures (3)
  --daemon FILE      the trifectad to measure (this build's); a trifecta in its directory loads it
  --beside FILE      also run the workloads against this baseline trifectad;
                     tests/bench/release_daemon.sh COMMIT builds that of a release
  --phrases FILE     sorted phrases and their weights, separated by a tab (3 million of `phrases`)
  --items FILE       lines of text, weight, id and tag, separated by tabs (`packages`)
  --count N          use at most N phrases and N items (all; with a baseline, 300k)
  --dir DIR          a directory on the disk to measure (the data set cache)
  --hold SECONDS     only start and load the nodes, print their ports and process IDs, and keep
                     them running this long or until SIGINT or SIGTERM
  --ports PORTS      measure the running cluster that has these ports on 127.0.0.1; it must hold
                     the phrases, and the workloads that write change them
  --quick            one short round, 20,000 phrases: a smoke test, not a measurement

tests/bench/README.md, "Search box", explains the method. "NO" marks a missed target.
)";

constexpr size_t kPhrases = 3'000'000, kQuickPhrases = 20'000, kBaselinePhrases = 300'000;
constexpr char kBaselineWorkloads[] =
    "box,lookup,add,insert,increment,load,items,relevance,replace,patch,click,lines,grouped,bulk";

using enum Workload::Kind;
using enum Workload::Data;
using enum Workload::Access;

constexpr auto kWorkloads = std::to_array<Workload>({
    kSearchBox,
    {"mixed", "Search-box query with increments", kSearch, kWords, kSearchBoxParameters,
     Expect::kCorrected, 64, 500},
    {"few", "Search-box query, 4 connections", kSearch, kWords, kSearchBoxParameters,
     Expect::kCorrected, 4},
    {"plain", "Plain query"},
    {"asc", "Plain query, `order=asc`", kSearch, kWords, "&order=asc", Expect::kAsMany},
    {"one", "Plain query, `consistency=one`", kSearch, kWords, "&consistency=one"},
    {"lookup", "Lookup of a word", kLookup},
    {"add", "Add", kAdd},
    {"insert", "Conditional insert", kInsert},
    {"increment", "Increment of a random word", kIncrement},
    {"hot", "Increment of one word", kHotIncrement},
    {"load", "Bulk load, phrases", kLoad},
    {"items", "Item search", kSearch, kItems},
    {"relevance", "Item search by relevance", kSearch, kItems, "&ranking=relevance"},
    {.name = "tls", .title = "Item search over TLS", .data = kItems, .access = kTls},
    {.name = "token", .title = "Item search with a token", .data = kItems, .access = kToken},
    {.name = "key", .title = "Item search with a key", .data = kItems, .access = kSearchKey},
    {.name = "algolia", .title = "Algolia's route", .data = kItems, .access = kAlgolia},
    {"get", "Lookup of an item", kLookup, kItems},
    {"put", "Item write", kAdd, kItems},
    {"replace", "Add of a stored item", kReplace, kItems},
    {"patch", "Patch", kPatch, kItems},
    {"click", "Increment of an item", kIncrement, kItems},
    {"lines", "4,000 mixed lines", kMixedLines, kItems},
    {"grouped", "4,000 grouped lines", kGroupedLines, kItems},
    {"bulk", "Bulk load, items", kLoad, kItems},
    {"unweighted", "Bulk load, items without weights", kUnweightedLoad, kItems},
    {"repair", "Add during a repair", kRepair},
    {"restart", "Plain query during a load, 4 connections", kRestart},
    {"kill", "Stall of updates after SIGKILL", kLeaderKill},
    {"pause", "Stall of updates after SIGSTOP", kLeaderPause},
});

// One workload on one cluster.
struct Trial : Series {
  const Workload* workload;
  size_t nodes;
  bool baseline;

  // Searches during writes get a cluster of their own, so that the others find no recent writes.
  // So does each kind of access, so that none finds the results of another in the cache.
  std::string ClusterName() const {
    const bool is_own = workload->increments_per_second > 0 || workload->access != kOpen ||
                        workload->kind == kUnweightedLoad;
    return StrCat(nodes, "-node", baseline ? "-baseline" : "",
                  workload->data == kItems ? "-items" : "",
                  is_own ? StrCat("-", workload->name) : "");
  }
};

bool IsLoad(Workload::Kind kind) { return kind == kLoad || kind == kUnweightedLoad; }
bool IsLines(Workload::Kind kind) { return kind == kMixedLines || kind == kGroupedLines; }
bool IsStall(Workload::Kind kind) { return kind == kLeaderKill || kind == kLeaderPause; }

bool StartsNodes(Workload::Kind kind) {
  return IsLoad(kind) || IsStall(kind) || kind == kRepair || kind == kRestart;
}

bool RunsOn(const Workload& workload, size_t nodes) {
  if (workload.access != kOpen) return nodes <= 3;
  if (workload.kind == kRestart) return nodes == 1;
  if (workload.kind == kRepair || IsStall(workload.kind)) return nodes >= 3;
  return nodes > 1 || (workload.name != "mixed" && workload.name != "one");
}

std::vector<Trial> ChooseTrials(const Flags& flags) {
  const bool beside = flags.Has("beside"), running = flags.Has("ports");
  if (running && (beside || flags.Has("daemon") || flags.Has("nodes") || flags.Has("hold"))) {
    Die("--ports starts no nodes; omit --beside, --daemon, --nodes and --hold");
  }
  std::vector<std::string> names =
      flags.List("workloads", beside ? kBaselineWorkloads : "box,mixed,plain");
  for (const std::string& name : names) {
    if (name != "all" && std::ranges::count(kWorkloads, name, &Workload::name) == 0) {
      Die("unknown workload '" + name + "'; --help lists them");
    }
  }
  const auto chosen = [&](std::string_view name) { return std::ranges::count(names, name) > 0; };
  const std::vector<size_t> sizes =
      running ? std::vector{Positives<uint16_t>(flags, "ports", "").size()}
              : Positives<size_t>(flags, "nodes", "1,3");
  std::vector<Trial> all;
  for (const size_t nodes : sizes) {
    for (const Workload& workload : kWorkloads) {
      if ((!chosen("all") && !chosen(workload.name)) || !RunsOn(workload, nodes)) continue;
      if (running && (StartsNodes(workload.kind) || workload.data != kWords)) continue;
      all.push_back({{std::string(workload.title)}, &workload, nodes, false});
      if (!beside || IsLines(workload.kind)) continue;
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
        count_(flags.Number("count", flags.Has("quick")    ? kQuickPhrases
                                     : flags.Has("beside") ? kBaselinePhrases
                                                           : 0)),
        coordinators_(Positive<size_t>(flags, "coordinators", "1000")),
        daemon_(ExistingProgram(flags.Text("daemon", test::DaemonProgram()))),
        baseline_(ExistingProgram(flags.Text("beside", daemon_))),
        list_(DataSetFile(flags.Text("phrases", "phrases"), kPhrases), count_),
        work_(flags.Text("dir", ""), "search-box") {}

  // Returns the function that runs a round. Each round of a load replaces the cluster, and so
  // invalidates the functions of its other trials.
  std::function<RoundResult(double)> Prepare(const Trial& trial) {
    const Workload& workload = *trial.workload;
    if (IsLoad(workload.kind)) return [this, &trial](double) { return Load(trial); };
    if (IsStall(workload.kind)) return [this, &trial](double) { return Stall(trial); };
    if (!clusters_.contains(trial.ClusterName())) Load(trial);
    LoadedCluster* cluster = clusters_.at(trial.ClusterName()).get();
    if (IsLines(workload.kind)) {
      return std::bind_front(MeasureIncrementLines, std::cref(*cluster),
                             workload.kind == kMixedLines);
    }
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
    ClusterOptions options{program, trial.nodes, name};
    Secure(trial.workload->access, work_.Fresh(name + "-secrets"), &options);
    cluster = std::make_unique<LoadedCluster>(options, work_);
    const Footprint load = LoadItems(items_->items, cluster.get(), 1,
                                     {.has_weight = trial.workload->kind != kUnweightedLoad});
    return {.rate = static_cast<double>(items_->items.size()) / load.load_seconds,
            .cpu_us = load.cpu_us};
  }

  // Each round has another node fail.
  RoundResult Stall(const Trial& trial) {
    const ClusterOptions options{trial.baseline ? baseline_ : daemon_, trial.nodes, "stall"};
    return MeasureStall({options, work_}, trial.rounds.size() % trial.nodes,
                        trial.workload->kind == kLeaderKill ? SIGKILL : SIGSTOP);
  }

  RoundResult Recover(Workload::Kind kind, LoadedCluster* cluster, double seconds) {
    const Workload traffic = kind == kRepair ? Workload{.kind = kAdd} : Workload{.connections = 4};
    WorkloadClient client(traffic, *cluster, coordinators_, false, list_, sampler_);
    return kind == kRepair ? MeasureRepair(cluster, client.Plan(seconds), list_, work_)
                           : MeasureRestart(cluster, client.Plan(seconds), list_, work_);
  }

  const Flags& flags_;
  const size_t count_, coordinators_;
  const std::string daemon_, baseline_;
  const PhraseList list_;
  const PhraseSampler sampler_{list_};
  const WorkFolder work_;
  const std::string file_ = PhrasesFile(list_, work_);
  std::unique_ptr<ItemSet> items_;
  std::map<std::string, std::unique_ptr<LoadedCluster>> clusters_;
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
    if (IsStall(trial.workload->kind)) {
      recovery.Add(trial.title, trial.nodes, Values(trial.rounds, &RoundResult::recovery_seconds),
                   {.max = trial.workload->kind == kLeaderKill ? 1.0 : 3.0});
      continue;
    }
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
  const auto find = [&](std::string_view name, size_t nodes, bool baseline = false) {
    const auto found = std::ranges::find_if(all, [&](const Trial& trial) {
      return trial.workload->name == name && trial.nodes == nodes && trial.baseline == baseline;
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
    if (IsStall(trial.workload->kind)) continue;
    if (name == "patch") {
      add(trial.title + " / add of a stored item", &trial, find("replace", nodes, trial.baseline),
          trial.baseline ? Bound{} : Bound{.min = 0.8});
    }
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
    } else if (name == "tls") {
      add("HTTPS / HTTP", &trial, find("items", nodes), {});
    } else if (name == "key") {
      add("Search key / token", &trial, find("token", nodes), {.min = 0.9});
      add("Algolia's route / own route", find("algolia", nodes), &trial, {.min = 0.8});
    } else if (name == "lines") {
      const Trial* grouped = find("grouped", nodes);
      add("Mixed / grouped lines, CPU", &trial, grouped, {.max = 1.5}, &RoundResult::cpu_us);
      add("Mixed / grouped lines, log syncs", &trial, grouped, {.max = 1.5},
          &RoundResult::log_syncs);
    } else if (name == "add") {
      if (nodes == 3) add("Add / on one node", &trial, find("add", 1), {.min = 0.6});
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
  const auto seconds = Positive<double>(flags, "seconds",
                                        quick                 ? "0.2"
                                        : flags.Has("beside") ? "0.3"
                                                              : "1");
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
  // The workloads of a phase alternate. Reads come before the writes, which change the data.
  const std::vector<Workload::Kind> phases[] = {{kLoad, kUnweightedLoad},
                                                {kSearch, kLookup},
                                                {kIncrement, kHotIncrement},
                                                {kReplace, kPatch},
                                                {kMixedLines, kGroupedLines},
                                                {kAdd, kInsert},
                                                {kRepair},
                                                {kRestart},
                                                {kLeaderKill, kLeaderPause}};
  for (const auto& kinds : phases) {
    const Workload::Kind kind = kinds.front();
    std::vector<Series*> phase;
    for (Trial& trial : all) {
      if (std::ranges::count(kinds, trial.workload->kind) == 0) continue;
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
