// `trifecta load --sync` beside a plain load, and a count by tag beside a full export.
#include <chrono>
#include <cstdint>
#include <fstream>
#include <string>
#include <string_view>
#include <vector>

#include "net/client/client.h"
#include "storage/base/text.h"
#include "tests/bench/common/die.h"
#include "tests/bench/common/loaded_cluster.h"
#include "tests/bench/common/measure.h"
#include "tests/bench/common/positive_flags.h"
#include "tests/bench/common/random_words.h"
#include "tests/bench/common/target_table.h"
#include "tests/bench/common/tool_load.h"
#include "tests/support/process.h"
#include "tests/support/raw_client.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_sync [FLAGS]

  --count N   items; memory is compared with that for a tenth of them (1000000)
  --nodes N   nodes of the cluster (1)
  --rounds N  report the median of N rounds (2)
  --csv       read CSV instead of NDJSON
  --dir DIR   a directory on the disk to measure (the data set cache)
  --quick     one round on 20,000 items: a smoke test, not a measurement

Each round loads generated items into an empty cluster, and syncs a file in which 1% of the prices
differ. "NO" marks a missed target.
)";

// One of 50,000 terms.
std::string Term(uint64_t number) {
  uint64_t bits = Scatter(Scatter(number) % 50'000 + 1);
  std::string term(4 + bits % 6, ' ');
  for (char& letter : term) letter = static_cast<char>('a' + (bits /= 26) % 26);
  return term;
}

// The ids are in random order, and each tag is on 1% of the items.
std::string CatalogFile(uint64_t count, bool changed, bool csv, const WorkFolder& work) {
  std::string path = work.path() + (csv ? "/catalog.csv" : "/catalog.ndjson"), id;
  std::ofstream file(path);
  if (csv) file << "id,text,weight,tags,value\n";
  for (uint64_t i = 0; i < count; ++i) {
    RandomCode(i, &id);
    const std::string text = StrCat(Term(3 * i), ' ', Term(3 * i + 1), ' ', Term(3 * i + 2));
    const uint64_t price = i % 997 + (changed && i % 100 == 0 ? 1 : 0);
    file << (csv ? StrCat(id, ',', text, ',', i % 1000, ",vendor=", i % 100, ',', price, '\n')
                 : StrCat(R"({"id":")", id, R"(","text":")", text, R"(","weight":)", i % 1000,
                          R"(,"tags":["vendor=)", i % 100, R"("],"value":{"price":)", price,
                          "}}\n"));
  }
  if (!file.flush()) Die("cannot write " + path);
  return path;
}

// Includes index segments and preallocated log space, which no metric counts apart.
double LogBytes(const LoadedCluster& cluster) {
  double bytes = 0;
  for (const uint16_t port : cluster.ports()) {
    const std::string metrics = test::RawClient(port).Ask("GET", "/metrics").body;
    const auto value = [&metrics](std::string_view name) {
      const size_t at = metrics.find(StrCat('\n', name, ' '));
      if (at == std::string::npos) Die(StrCat("no metric ", name));
      return std::stod(metrics.substr(at + name.size() + 2));
    };
    bytes += value("trifecta_written_bytes_total") - value("trifecta_merge_written_bytes_total");
  }
  return bytes;
}

struct LoadCost {
  double seconds, log_bytes, peak_mib;
};

// `expected` is a part of the summary. GNU time reports the larger of the CLI and its sort(1).
LoadCost Load(LoadedCluster& cluster, const std::string& file, bool syncs,
              const std::string& expected) {
  test::ProcessOptions load = LoadCommand(cluster.node(0).address(), file, cluster.program());
  std::vector<std::string>& command = load.command;
  command.insert(command.begin(), {"/usr/bin/time", "--format", "%M"});
  command.insert(command.end(), {"--json", "-C", "shop", "--items"});
  if (file.ends_with(".csv")) command.insert(command.end(), {"--value-field", "value"});
  if (syncs) command.emplace_back("--sync");
  const double log_before = LogBytes(cluster);
  const Timer timer;
  const test::ProcessResult result = test::Run(load, std::chrono::hours(1));
  const double seconds = timer.Seconds();
  if (result.status != 0 || result.output.find(expected) == std::string::npos) {
    Die("trifecta load failed: " + result.output + result.error);
  }
  cluster.WaitUntilIdle();
  return {seconds, LogBytes(cluster) - log_before, std::stod(result.error) / 1024};
}

struct Round {
  LoadCost load{}, sync{};
  double count_seconds = 0, export_seconds = 0;
};

void TimeReads(LoadedCluster& cluster, uint64_t count, Round* round) {
  net::ClientOptions options;
  options.nodes = {*net::ParseEndpoint(cluster.node(0).address())};
  options.scope = {.collection = "shop", .unparsed_exports = true};
  net::Client client(options);
  const Timer timer;
  const Status read = client.ExportAll("", true, [](const auto&) { return Status::Ok(); });
  round->export_seconds = timer.Seconds();
  if (!read.ok()) Die("cannot export: " + read.message());
  // Each tag once, so that no result is cached.
  std::vector<double> seconds;
  for (uint64_t vendor = 1; vendor < 10; ++vendor) {
    client.Use({.collection = "shop", .tags = {StrCat("vendor=", vendor)}});
    const Timer one;
    const Result<uint64_t> found = client.Count("");
    seconds.push_back(one.Seconds());
    if (!found.ok() || *found != (count + 99 - vendor) / 100) Die("a count by tag is wrong");
  }
  round->count_seconds = Median(seconds);
}

Round Measure(uint64_t count, size_t nodes, bool csv, const WorkFolder& work) {
  LoadedCluster cluster({test::DaemonProgram(), nodes, "sync"}, work);
  Round round;
  round.load =
      Load(cluster, CatalogFile(count, false, csv, work), false, StrCat(R"("words":)", count, ','));
  round.sync = Load(cluster, CatalogFile(count, true, csv, work), true,
                    StrCat(R"("added":0,"changed":)", (count + 99) / 100, ','));
  TimeReads(cluster, count, &round);
  return round;
}

void Run(const Flags& flags) {
  const bool quick = flags.Has("quick"), csv = flags.Has("csv");
  const auto count = Positive<uint64_t>(flags, "count", quick ? "20000" : "1000000");
  const auto nodes = Positive<size_t>(flags, "nodes", "1");
  const WorkFolder work(flags.Text("dir", ""), "sync");
  const double small_mib = Measure((count + 9) / 10, nodes, csv, work).sync.peak_mib;
  std::vector<Round> rounds(Positive<size_t>(flags, "rounds", quick ? "1" : "2"));
  for (Round& round : rounds) round = Measure(count, nodes, csv, work);

  TargetTable table("Upkeep");
  const auto add = [&](const char* title, const auto& figure, Bound bound = {}, int decimals = 2) {
    std::vector<double> values;
    for (const Round& round : rounds) values.push_back(figure(round));
    table.Add(title, nodes, values, bound, decimals);
  };
  add("Load, s", [](auto& r) { return r.load.seconds; });
  add("Sync with 1% changed, s", [](auto& r) { return r.sync.seconds; });
  add("Time, sync / load", [](auto& r) { return r.sync.seconds / r.load.seconds; }, {.max = 1});
  add(
      "Log and index bytes, sync / load",
      [](auto& r) { return r.sync.log_bytes / r.load.log_bytes; }, {.max = 0.05}, 3);
  add("Log and index bytes of a sync, KiB", [](auto& r) { return r.sync.log_bytes / 1024; });
  add("Peak memory of a sync, MiB", [](auto& r) { return r.sync.peak_mib; });
  add("Memory, all items / a tenth", [&](auto& r) { return r.sync.peak_mib / small_mib; },
      {.max = 1.25});
  add("Full export, ms", [](auto& r) { return r.export_seconds * 1e3; });
  add("Count of a 1% tag, ms", [](auto& r) { return r.count_seconds * 1e3; });
  add(
      "Time, count / export", [](auto& r) { return r.count_seconds / r.export_seconds; },
      {.max = 0.05}, 3);
  table.Print();
}

}  // namespace

const Program kProgram{kUsage, Run};

}  // namespace trifecta::bench
