// `trifecta load` of the same phrases as a list and as CSV: the rate, and the CLI's memory.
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

// GNU time starts the CLI, because a child of this process would inherit its peak.
double PeakMiB(const std::string& file, const WorkFolder& work) {
  const LoadedCluster node({test::DaemonProgram(), 1, "memory"}, work);
  test::ProcessOptions load;
  load.command = {"/usr/bin/time", "--format",  "%M",     StrCat(TRIFECTA_BIN, "/trifecta"),
                  "--config",      "/dev/null", "--node", StrCat("127.0.0.1:", node.ports()[0]),
                  "--quiet",       "load",      file};
  const test::ProcessResult result = test::Run(load, std::chrono::minutes(10));
  if (result.status != 0) Die("trifecta load failed: " + result.error);
  return std::stod(result.error) / 1024;
}

void Run(const Flags& flags) {
  const bool quick = flags.Has("quick");
  const PhraseList list(DataSetFile(flags.Text("phrases", "phrases"), 1'000'000),
                        quick ? 20'000 : 0);
  const WorkFolder work(flags.Text("dir", ""), "tables");
  const std::string lines = PhrasesFile(list, work), csv = CsvFile(list, 1, work);
  const auto rate_of = [&](const std::string& file) {
    const LoadedCluster node(test::DaemonProgram(), 1, file, work, "rate");
    return static_cast<double>(list.size()) / node.load_seconds();
  };
  std::vector<double> line_rates, csv_rates, ratios;
  for (auto round = Positive<size_t>(flags, "rounds", quick ? "1" : "7"); round > 0; --round) {
    if (round % 2 == 0) line_rates.push_back(rate_of(lines));
    csv_rates.push_back(rate_of(csv));
    if (round % 2 != 0) line_rates.push_back(rate_of(lines));
    ratios.push_back(csv_rates.back() / line_rates.back());
  }
  Table table({"Load", "Measured", "Target", "Met"});
  table.Add({"`word TAB weight`, rows/s", Figure(Median(line_rates)), "-", "-"});
  table.Add({"CSV, rows/s", Figure(Median(csv_rates)), "-", "-"});
  table.Add({"CSV / `word TAB weight`", Figure(Median(ratios), 2), "≥ 0.80",
             Median(ratios) >= 0.8 ? "yes" : "NO"});
  table.Add({"Peak memory of the CLI, MiB", Figure(PeakMiB(csv, work), 1), "-", "-"});
  table.Add({"With ten times the rows, MiB", Figure(PeakMiB(CsvFile(list, 10, work), work), 1), "-",
             "-"});
  table.Print();
}

}  // namespace

const Program kProgram{kUsage, Run};

}  // namespace trifecta::bench
