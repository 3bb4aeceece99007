// How costs grow with the size of the data: tests/bench/README.md, "Scale".
#include <algorithm>
#include <cstdio>
#include <fstream>
#include <memory>

#include "storage/base/text.h"
#include "tests/bench/common/die.h"
#include "tests/bench/common/flags.h"
#include "tests/bench/common/measure.h"
#include "tests/bench/common/svg_plot.h"
#include "tests/bench/common/target_table.h"
#include "tests/bench/common/tool_load.h"
#include "tests/bench/growing_engine.h"
#include "tests/bench/growing_node.h"
#include "tests/bench/http_workloads.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_scale [FLAGS]

  --parts NAMES   some of these (all):
                    node     one node, loaded through the CLI to 1, 10/3, 10 and 100/3 times N URLs
                    engines  Trifecta's engine and RocksDB, in process, with 10 N URLs
                    order    a load of N URLs through the CLI, sorted and in random order
                    search   the search-box query on all phrases and on a tenth of them
  --keys N        the smallest size (3m)
  --keys-max N    leave out larger sizes of the part `node` (100m)
  --phrases FILE  of the part `search` (`phrases`)
  --rounds N      of the parts `order` and `search` (3)
  --svg FILE      where the plot goes (scale.svg beside the programs' directory)
  --dir DIR       a directory on the disk to measure (the data set cache)
  --quick         30,000 keys and short rounds: a smoke test, not a measurement

tests/bench/README.md, "Scale", explains the method. "NO" marks a missed target.
)";

constexpr uint64_t kQuickKeys = 30'000;

struct NodeColumn {
  const char* title;
  double NodeFigures::*value;
  int decimals;
  bool plotted;
};

constexpr NodeColumn kNodeColumns[] = {
    {"Load, keys/s", &NodeFigures::load_rate, 0, true},
    {"CPU per key, µs", &NodeFigures::cpu_us, 2, true},
    {"Peak memory, MiB", &NodeFigures::peak_mib, 0, true},
    {"Bytes per key", &NodeFigures::bytes_per_key, 2, true},
    {"Stop, s", &NodeFigures::stop_seconds, 1, false},
    {"Ready, ms", &NodeFigures::ready_ms, 0, true},
    {"Search p50, ms", &NodeFigures::search_p50_ms, 3, true},
    {"Search p99, ms", &NodeFigures::search_p99_ms, 3, false},
};

class ScaleRun {
 public:
  explicit ScaleRun(const Flags& flags)
      : flags_(flags),
        quick_(flags.Has("quick")),
        keys_(flags.Number("keys", quick_ ? kQuickKeys : 3'000'000)),
        rounds_(std::max<uint64_t>(1, flags.Number("rounds", quick_ ? 1 : 3))),
        seconds_(quick_ ? 0.2 : 1),
        urls_(quick_ ? kQuickKeys : 0),
        work_(flags.Text("dir", ""), "run-scale") {
    if (keys_ == 0 || keys_ > urls_.size() / 100 * 3) {
      Die(StrCat("invalid --keys: it must be 1 to ", urls_.size() / 100 * 3));
    }
  }

  void Node() {
    GrowingNode node(urls_, work_, 2 * seconds_);
    std::vector<NodeFigures> all = {node.Grow(keys_)};
    for (const uint64_t keys : {10 * keys_ / 3, 10 * keys_, 100 * keys_ / 3}) {
      if (keys <= flags_.Number("keys-max", 100'000'000)) all.push_back(node.Grow(keys));
    }
    PrintAndPlot(all);
    for (size_t i = 2; i < all.size(); ++i) {
      const std::string sizes = Figure(all[i].keys) + " / " + Figure(all[0].keys) + " URLs";
      targets_.AtMost("CPU per key: " + sizes, all[i].cpu_us / all[0].cpu_us, i == 2 ? 1.1 : 1.3);
      if (i == 2) targets_.AtMost("Time to ready: " + sizes, all[i].ready_ms / all[0].ready_ms, 3);
    }
  }

  void InProcess() {
    Table table({"Engine", "URLs", "Load, keys/s", "CPU per key, µs", "Peak memory, MiB",
                 "Bytes per key", "Hit, ns", "Completion, µs"});
    for (const NamedEngine& engine : Engines()) {
      if (engine.name != "trifecta" && engine.name != "rocksdb") continue;
      const GrownFigures got = MeasureGrownEngine(engine, urls_, 10 * keys_, work_);
      table.Add({engine.title, Figure(static_cast<double>(10 * keys_)), Figure(got.load_rate),
                 Figure(got.cpu_us, 2), Figure(got.peak_mib), Figure(got.bytes_per_key, 2),
                 Figure(got.hit_ns), Figure(got.completion_us, 2)});
    }
    table.Print();
  }

  void Order() {
    const PackedWords packed = urls_.Range(0, keys_);
    std::vector<std::string_view> urls = packed.Slice(0, keys_);
    const std::string random = WriteLines("random.txt", urls);
    std::ranges::sort(urls);
    const std::string sorted = WriteLines("sorted.txt", urls);
    const auto seconds = [&](const std::string& file) {
      return LoadedCluster(test::DaemonProgram(), 1, file, work_, "order").load_seconds();
    };
    std::vector<double> ratios;
    for (size_t round = 0; round < rounds_; ++round) {
      ratios.push_back(seconds(sorted) / seconds(random));
    }
    targets_.Add("`trifecta load`, rate: random order / sorted", 0, ratios, {.min = 0.7});
  }

  void Search() {
    const std::string file = DataSetFile(flags_.Text("phrases", "phrases"));
    const PhraseList many(file, quick_ ? kQuickKeys : 0), few(file, many.size() / 10);
    const PhraseSampler many_sampler(many), few_sampler(few);
    const LoadedCluster large(test::DaemonProgram(), 1, PhrasesFile(many, work_), work_, "large");
    const LoadedCluster small(test::DaemonProgram(), 1, PhrasesFile(few, work_), work_, "small");
    WorkloadClient on_large(kSearchBox, large, 1, true, many, many_sampler);
    WorkloadClient on_small(kSearchBox, small, 1, true, few, few_sampler);
    on_large.Run(seconds_);
    on_small.Run(seconds_);
    std::vector<double> ratios;
    for (size_t round = 0; round < rounds_; ++round) {
      ratios.push_back(on_small.Run(seconds_).rate / on_large.Run(seconds_).rate);
    }
    targets_.AtMost(StrCat("Search-box query, time: ", Figure(static_cast<double>(many.size())),
                           " / ", Figure(static_cast<double>(few.size())), " phrases"),
                    Median(ratios), 2);
  }

  void PrintTargets() const { targets_.Print(); }

 private:
  std::string WriteLines(const std::string& name, const std::vector<std::string_view>& lines) {
    std::string path = work_.path() + "/" + name;
    std::ofstream file(path);
    for (const std::string_view line : lines) file << line << '\n';
    if (!file.flush()) Die("cannot write " + path);
    return path;
  }

  void PrintAndPlot(const std::vector<NodeFigures>& all) const {
    std::vector<std::string> header = {"URLs"};
    std::vector<Chart> charts;
    for (const NodeColumn& column : kNodeColumns) {
      header.emplace_back(column.title);
      if (!column.plotted) continue;
      charts.push_back({column.title, {}});
      for (const NodeFigures& figures : all) charts.back().values.push_back(figures.*column.value);
    }
    Table table(header);
    std::vector<double> sizes;
    for (const NodeFigures& figures : all) {
      sizes.push_back(figures.keys);
      std::vector<std::string> row = {Figure(figures.keys)};
      for (const NodeColumn& column : kNodeColumns) {
        row.push_back(Figure(figures.*column.value, column.decimals));
      }
      table.Add(row);
    }
    table.Print();
    const std::string path = flags_.Text("svg", TRIFECTA_BIN "/../scale.svg");
    WriteSvg(path, "One node, by the number of URLs", sizes, charts);
    std::printf("plot: %s\n\n", path.c_str());
  }

  const Flags& flags_;
  const bool quick_;
  const uint64_t keys_, rounds_;
  const double seconds_;
  const HostUrls urls_;
  const WorkFolder work_;
  TargetTable targets_;
};

void Run(const Flags& flags) {
  const std::map<std::string, void (ScaleRun::*)()> known = {{"node", &ScaleRun::Node},
                                                             {"engines", &ScaleRun::InProcess},
                                                             {"order", &ScaleRun::Order},
                                                             {"search", &ScaleRun::Search}};
  const std::vector<std::string> parts = flags.List("parts", "engines,node,order,search");
  for (const std::string& part : parts) {
    if (!known.contains(part)) Die("invalid --parts: '" + part + "' is unknown; see --help");
  }
  ScaleRun run(flags);
  for (const std::string& part : parts) {
    (run.*known.at(part))();
    std::fflush(stdout);
  }
  run.PrintTargets();
}

}  // namespace

const Program kProgram{kUsage, Run};

}  // namespace trifecta::bench
