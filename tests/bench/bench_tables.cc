// `trifecta load` of the same phrases as a list and as CSV: the rate, and the CLI's memory.
#include <algorithm>
#include <cstdio>
#include <fstream>
#include <string>
#include <vector>

#include "storage/base/text.h"
#include "tests/bench/common/die.h"
#include "tests/bench/common/loaded_cluster.h"
#include "tests/bench/common/measure.h"
#include "tests/bench/common/positive_flags.h"
#include "tests/bench/common/table.h"
#include "tests/bench/common/tool_load.h"
#include "tests/support/process.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_tables [FLAGS]

  --phrases FILE  sorted phrases and their weights, separated by a tab (1 million of `phrases`)
  --rounds N      report the median of N rounds; the formats alternate (7)
  --dir DIR       a directory on the disk to measure (the data set cache)
  --beside DIR    instead, compare loads of records with those of the programs in DIR
  --quick         one round on 20,000 phrases: a smoke test, not a measurement

tests/bench/README.md, "Tables", explains the method. "NO" marks a missed target.
)";

std::string CsvFile(const PhraseList& list, size_t copies, const WorkFolder& work) {
  std::string path = StrCat(work.path(), "/phrases-", copies, ".csv");
  std::ofstream file(path);
  file << "query,count\r\n";
  for (size_t i = 0; i < copies * list.size(); ++i) {
    file << '"';
    for (const char c : list.phrases()[i % list.size()]) file << (c == '"' ? "\"" : "") << c;
    file << "\"," << list.weight(i % list.size()) << "\r\n";
  }
  if (!file.flush()) Die("cannot write " + path);
  return path;
}

// Products with a phrase as their name, as CSV or as JSON lines.
std::string ProductsFile(const PhraseList& list, size_t count, bool is_json,
                         const WorkFolder& work) {
  std::string path = StrCat(work.path(), "/products-", count, is_json ? ".ndjson" : ".csv");
  std::ofstream file(path);
  if (!is_json) file << "id,name,popularity,tags,price\n";
  for (size_t id = 0; id < count; ++id) {
    const size_t at = id * list.size() / count;
    std::string name(list.phrases()[at]);
    std::ranges::replace_if(
        name, [](char c) { return c == '"' || c == '\\'; }, '_');
    if (is_json) {
      file << R"({"id":)" << id << R"(,"name":")" << name << R"(","popularity":)" << list.weight(at)
           << R"(,"tags":["t)" << id % 50 << R"("],"price":9.5})" << '\n';
    } else {
      file << id << ",\"" << name << "\"," << list.weight(at) << ",t" << id % 50 << ",9.5\n";
    }
  }
  if (!file.flush()) Die("cannot write " + path);
  return path;
}

struct LoadCost {
  double seconds = 0, peak_mib = 0;
};

// GNU time starts the CLI, because a child of this process would inherit its peak.
LoadCost CostOfLoad(const std::string& bin, const std::string& file, bool of_items,
                    const WorkFolder& work) {
  const LoadedCluster node({bin + "/trifectad", 1, "cost"}, work);
  test::ProcessOptions load;
  load.command = {"/usr/bin/time", "--format",  "%e %M",  bin + "/trifecta",
                  "--config",      "/dev/null", "--node", StrCat("127.0.0.1:", node.ports()[0]),
                  "--quiet",       "load",      file};
  if (of_items) load.command.insert(load.command.end(), {"--items", "-C", "products"});
  const test::ProcessResult result = test::Run(load, std::chrono::minutes(10));
  if (result.status != 0) Die("trifecta load failed: " + result.error);
  const std::string last =
      result.error.substr(result.error.rfind('\n', result.error.size() - 2) + 1);
  return {std::stod(last), std::stod(last.substr(last.find(' '))) / 1024};
}

void CompareLoads(const std::string& other, size_t rounds, const PhraseList& list,
                  const WorkFolder& work) {
  const size_t count = list.size() / 4;
  Table table({"Load", "Rate / that of the other build", "Peak MiB", "With ten times the records"});
  const auto compare = [&](const std::string& name, bool of_items, const auto& file_of) {
    const std::string file = file_of(1);
    std::vector<double> ratios;
    LoadCost own, theirs;
    for (size_t round = 0; round < rounds; ++round) {
      if (round % 2 == 0) theirs = CostOfLoad(other, file, of_items, work);
      own = CostOfLoad(TRIFECTA_BIN, file, of_items, work);
      if (round % 2 != 0) theirs = CostOfLoad(other, file, of_items, work);
      ratios.push_back(theirs.seconds / own.seconds);
    }
    table.Add({name, Figure(Median(ratios), 2), Figure(own.peak_mib, 1),
               Figure(CostOfLoad(TRIFECTA_BIN, file_of(10), of_items, work).peak_mib, 1)});
  };
  compare("Words, CSV", false, [&](size_t times) { return CsvFile(list, times, work); });
  for (const bool is_json : {false, true}) {
    compare(is_json ? "Items, JSON lines" : "Items, CSV", true,
            [&](size_t times) { return ProductsFile(list, times * count, is_json, work); });
  }
  table.Print();
}

void Run(const Flags& flags) {
  const bool quick = flags.Has("quick");
  const PhraseList list(DataSetFile(flags.Text("phrases", "phrases"), 1'000'000),
                        quick ? 20'000 : 0);
  const WorkFolder work(flags.Text("dir", ""), "tables");
  const auto rounds = Positive<size_t>(flags, "rounds", quick ? "1" : "7");
  if (flags.Has("beside")) return CompareLoads(flags.Text("beside", ""), rounds, list, work);
  const std::string lines = PhrasesFile(list, work), csv = CsvFile(list, 1, work);
  const auto rate_of = [&](const std::string& file) {
    const LoadedCluster node(test::DaemonProgram(), 1, file, work, "rate");
    return static_cast<double>(list.size()) / node.load_seconds();
  };
  std::vector<double> line_rates, csv_rates, ratios;
  for (size_t round = rounds; round > 0; --round) {
    if (round % 2 == 0) line_rates.push_back(rate_of(lines));
    csv_rates.push_back(rate_of(csv));
    if (round % 2 != 0) line_rates.push_back(rate_of(lines));
    ratios.push_back(csv_rates.back() / line_rates.back());
  }
  const auto peak_of = [&](const std::string& file) {
    return Figure(CostOfLoad(TRIFECTA_BIN, file, false, work).peak_mib, 1);
  };
  Table table({"Load", "Measured", "Target", "Met"});
  table.Add({"`word TAB weight`, rows/s", Figure(Median(line_rates)), "-", "-"});
  table.Add({"CSV, rows/s", Figure(Median(csv_rates)), "-", "-"});
  table.Add({"CSV / `word TAB weight`", Figure(Median(ratios), 2), "≥ 0.80",
             Median(ratios) >= 0.8 ? "yes" : "NO"});
  table.Add({"Peak memory of the CLI, MiB", peak_of(csv), "-", "-"});
  table.Add({"With ten times the rows, MiB", peak_of(CsvFile(list, 10, work)), "-", "-"});
  table.Print();
}

}  // namespace

const Program kProgram{kUsage, Run};

}  // namespace trifecta::bench
