// Our store beside the stores that Debian packages: the same words, one run, one table a data set.
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <map>
#include <thread>

#include "tests/bench/common/die.h"
#include "tests/bench/common/flags.h"
#include "tests/bench/common/measure.h"
#include "tests/bench/common/table.h"
#include "tests/bench/common/target_table.h"
#include "tests/bench/engine_run.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_storage [FLAGS]

  --set NAMES      words, paths, urls, codes or files of sorted words (words,codes,paths,urls)
  --keys N         use at most N words of each data set
  --engines NAMES  trifecta, lmdb, leveldb, rocksdb, marisa (all)
  --rounds N       report the median of N rounds; the order of the engines rotates (3)
  --queries N      lookups and completions per pass (1m)
  --seconds N      end a pass after N seconds (3)
  --dir DIR        a directory on the disk to measure (the data set cache)
  --quick          one round, 20,000 words and queries: a smoke test, not a measurement

docs/internals/performance.md and tests/bench/README.md, "Storage engine", explain the columns.
)";

constexpr uint64_t kSeed = 1;
constexpr size_t kQuickWords = 20'000;

struct Column {
  const char* title;
  double EngineFigures::*value;
  double unit;
  int decimals;
};

constexpr Column kColumns[] = {
    {"Bytes per word", &EngineFigures::bytes_per_key, 1, 2},
    {"Hit, ns", &EngineFigures::hit_ns, 1, 0},
    {"Miss, ns", &EngineFigures::miss_ns, 1, 0},
    {"Completion, µs", &EngineFigures::prefix_us, 1, 2},
    {"Sorted load, M/s", &EngineFigures::load_sorted, 1e6, 2},
    {"Random load, M/s", &EngineFigures::load_shuffled, 1e6, 2},
    {"Overwrite, M/s", &EngineFigures::add_again, 1e6, 2},
    {"Delete, M/s", &EngineFigures::delete_shuffled, 1e6, 2},
    {"Scan, M/s", &EngineFigures::scan, 1e6, 1},
    {"Open, ms", &EngineFigures::open_ms, 1, 2},
    {"Memory, MiB", &EngineFigures::memory_mib, 1, 1},
};

using Rounds = std::map<std::string, std::vector<EngineFigures>>;

std::vector<NamedEngine> ChosenEngines(const Flags& flags) {
  std::vector<NamedEngine> chosen;
  if (!flags.Has("engines")) return Engines();
  for (const std::string& name : flags.List("engines", "")) {
    const size_t before = chosen.size();
    for (const NamedEngine& engine : Engines()) {
      if (engine.name == name) chosen.push_back(engine);
    }
    if (chosen.size() == before) Die("there is no engine '" + name + "'; see --help");
  }
  return chosen;
}

std::vector<std::string> Row(const std::string& name, const std::vector<EngineFigures>& rounds) {
  std::vector<std::string> row{name};
  for (const Column& column : kColumns) {
    std::vector<double> values;
    for (const EngineFigures& figures : rounds) values.push_back(figures.*column.value);
    row.push_back(rounds.empty() ? "failed"
                                 : Figure(Median(values) / column.unit, column.decimals));
  }
  return row;
}

void PrintTable(const std::vector<NamedEngine>& engines, const Rounds& rounds) {
  std::vector<std::string> header{"Engine"};
  for (const Column& column : kColumns) header.push_back(column.title);
  Table table(header);
  for (const NamedEngine& engine : engines) {
    const auto found = rounds.find(engine.name);
    table.Add(
        Row(engine.title, found == rounds.end() ? std::vector<EngineFigures>() : found->second));
  }
  table.Print();
}

// Trifecta's figure as a multiple of a peer's, on one of the data sets.
struct Target {
  const char* set;
  const char* title;
  double EngineFigures::*value;
  const char* peer;
  double ratio;
};

constexpr double kReadTime = 1 / 1.5;
constexpr Target kTargets[] = {
    {"words", "Bytes per word", &EngineFigures::bytes_per_key, "marisa", 1},
    {"words", "Sorted load", &EngineFigures::load_sorted, "lmdb", 0.8},
    {"words", "Hit time", &EngineFigures::hit_ns, "lmdb", kReadTime},
    {"words", "Completion time", &EngineFigures::prefix_us, "lmdb", kReadTime},
    {"paths", "Bytes per word", &EngineFigures::bytes_per_key, "marisa", 1},
    {"paths", "Sorted load", &EngineFigures::load_sorted, "leveldb", 1.5},
    {"paths", "Random load", &EngineFigures::load_shuffled, "leveldb", 2},
    {"paths", "Hit time", &EngineFigures::hit_ns, "leveldb", kReadTime},
    {"paths", "Completion time", &EngineFigures::prefix_us, "leveldb", kReadTime},
    {"urls", "Bytes per word", &EngineFigures::bytes_per_key, "marisa", 1.3},
    {"urls", "Sorted load", &EngineFigures::load_sorted, "leveldb", 1.5},
    {"urls", "Random load", &EngineFigures::load_shuffled, "leveldb", 2},
    {"urls", "Hit time", &EngineFigures::hit_ns, "leveldb", kReadTime},
    {"urls", "Completion time", &EngineFigures::prefix_us, "leveldb", kReadTime},
};

// The median of the ratios within each round. `set` is the name or the file of a data set.
void PrintTargets(const std::string& set, const std::vector<NamedEngine>& engines,
                  const Rounds& rounds) {
  const std::string name = std::filesystem::path(set).filename();
  TargetTable table;
  for (const Target& target : kTargets) {
    const auto ours = rounds.find("trifecta"), theirs = rounds.find(target.peer);
    if (name.find(target.set) == std::string::npos || ours == rounds.end() ||
        theirs == rounds.end()) {
      continue;
    }
    std::vector<double> ratios;
    for (size_t i = 0; i < std::min(ours->second.size(), theirs->second.size()); ++i) {
      ratios.push_back(ours->second[i].*target.value / theirs->second[i].*target.value);
    }
    const std::string title = std::string(target.title) + " / " +
                              std::ranges::find(engines, target.peer, &NamedEngine::name)->title;
    const bool is_rate = target.value == &EngineFigures::load_sorted ||
                         target.value == &EngineFigures::load_shuffled;
    table.Add(title, 0, ratios, is_rate ? Bound{.min = target.ratio} : Bound{.max = target.ratio});
  }
  table.Print();
}

EngineWorkload MakeWorkload(const WordList& list, size_t queries, double seconds_max) {
  EngineWorkload work{
      &list, {}, Shuffled(list, kSeed), DrawQueries(list, queries, kSeed), seconds_max};
  for (const std::string_view word : list.words()) work.sorted.Add(word);
  return work;
}

bool RunSet(const std::string& set, const Flags& flags) {
  const bool quick = flags.Has("quick");
  const WordList list(DataSetFile(set), flags.Number("keys", quick ? kQuickWords : 0));
  const size_t count = flags.Number("rounds", quick ? 1 : 3);
  const EngineWorkload work =
      MakeWorkload(list, flags.Number("queries", quick ? kQuickWords : 1'000'000),
                   static_cast<double>(flags.Number("seconds", 3)));
  const std::vector<NamedEngine> engines = ChosenEngines(flags);
  const WorkFolder folder(flags.Text("dir", ""), "run-storage");
  std::printf(
      "\n%s: %s words of %s bytes on average; medians of %zu; %u cores\n", set.c_str(),
      Figure(static_cast<double>(list.size())).c_str(),
      Figure(static_cast<double>(list.bytes()) / static_cast<double>(list.size()), 1).c_str(),
      count, std::thread::hardware_concurrency());
  Rounds rounds;
  bool ok = true;
  for (size_t round = 0; round < count; ++round) {
    for (size_t i = 0; i < engines.size(); ++i) {
      const NamedEngine& engine = engines[(i + round) % engines.size()];
      EngineFigures figures;
      if (MeasureEngine(engine, work, folder, &figures)) {
        rounds[engine.name].push_back(figures);
      } else {
        ok = false;
      }
    }
  }
  PrintTable(engines, rounds);
  PrintTargets(set, engines, rounds);
  return ok;
}

void Main(const Flags& flags) {
  bool ok = true;
  for (const std::string& set : flags.List("set", "words,codes,paths,urls")) {
    ok = RunSet(set, flags) && ok;
  }
  if (!ok) Die("an engine failed; see above");
}

}  // namespace

const Program kProgram{kUsage, Main};

}  // namespace trifecta::bench
