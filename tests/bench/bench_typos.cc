// What typos=auto makes of real misspellings: how often the word that was meant comes first, or
// among the first ten, and how long that takes.
#include <algorithm>
#include <cstdio>
#include <fstream>
#include <string>
#include <vector>

#include "storage/base/limits.h"
#include "storage/match/query.h"
#include "tests/bench/common/die.h"
#include "tests/bench/common/flags.h"
#include "tests/bench/common/measure.h"
#include "tests/bench/common/store_writer.h"
#include "tests/bench/common/table.h"
#include "tests/bench/common/word_list.h"
#include "tests/bench/common/work_folder.h"
#include "tests/support/search_options.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_typos [FLAGS]

  --counts FILE    words and their weights, separated by a tab (the data set counts)
  --misspelt FILE  misspellings and their corrections, separated by a tab (the data set misspelt)
  --every N        use only every Nth misspelling (1)
  --dir DIR        where the store is created (the data set cache)

docs/internals/performance.md, "Typo correction", explains the rows. "NO" marks a missed target.
)";

constexpr double kFirstWanted = 80, kAmongTenWanted = 92;  // per cent

using Pair = std::pair<std::string, std::string>;

std::vector<Pair> ReadPairs(const std::string& path) {
  std::vector<Pair> pairs;
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) {
    const size_t tab = line.find('\t');
    if (tab == std::string::npos) Die(path + ": a line without a TAB: " + line);
    pairs.emplace_back(line.substr(0, tab), line.substr(tab + 1));
  }
  if (pairs.empty()) Die(path + ": nothing in it");
  return pairs;
}

struct Tally {
  size_t searches = 0, first = 0, among_ten = 0;
  Latencies latencies;

  void Add(const storage::Page& page, std::string_view meant, std::chrono::nanoseconds duration) {
    ++searches;
    latencies.Add(duration);
    for (size_t i = 0; i < page.size(); ++i) {
      if (page.word(i) != meant) continue;
      ++among_ten;
      first += i == 0;
    }
  }
  double Percent(size_t part) const {
    return 100.0 * static_cast<double>(part) / static_cast<double>(searches);
  }
  std::vector<std::string> Row(const std::string& name) const {
    return {name,
            Figure(static_cast<double>(searches)),
            Figure(Percent(first), 1),
            Figure(Percent(among_ten), 1),
            Figure(latencies.Percentile(0.5) / 1e3, 1),
            Figure(latencies.Percentile(0.99) / 1e3, 1)};
  }
  std::vector<std::string> TargetRow(const std::string& name) const {
    const auto reached = [this](size_t part, double wanted) {
      return Percent(part) < wanted ? "NO" : "yes";
    };
    return {name, reached(first, kFirstWanted), reached(among_ten, kAmongTenWanted)};
  }
};

void Run(const Flags& flags) {
  const std::vector<Pair> counts = ReadPairs(DataSetFile(flags.Text("counts", "counts")));
  const std::vector<Pair> misspelt = ReadPairs(DataSetFile(flags.Text("misspelt", "misspelt")));
  const uint64_t every = std::max<uint64_t>(1, flags.Number("every", 1));

  const WorkFolder folder(flags.Text("dir", ""), "typos");
  const auto store = OpenStore(folder.path());
  std::vector<Entry> entries;
  for (const auto& [word, count] : counts) {
    entries.emplace_back(word, WordState({1, 1}, false, std::stoull(count), {1, 1}));
    if (entries.size() < kWriteEntriesMax && &word != &counts.back().first) continue;
    Must(store->Write(entries, {}));
    entries.clear();
  }
  Must(store->Checkpoint());

  Tally all, corrected;
  storage::Page page;
  for (size_t i = 0; i < misspelt.size(); i += every) {
    const auto& [typed, meant] = misspelt[i];
    if (!Must(store->Get(meant)).live() || Must(store->Get(typed)).live()) continue;
    storage::SearchOptions search;
    search.prefix = typed;
    search.order = storage::Order::kRanked;
    const unsigned errors_max = storage::TyposWorthTrying(typed);
    const auto begin = std::chrono::steady_clock::now();
    Must(store->Search(search, &page));
    while (page.empty() && search.typos < errors_max) {
      ++search.typos;
      Must(store->Search(search, &page));
    }
    const auto duration = std::chrono::steady_clock::now() - begin;
    all.Add(page, meant, duration);
    if (search.typos > 0) corrected.Add(page, meant, duration);
  }
  Table table({"Misspellings", "Searches", "Intended word first, %", "In the top 10, %", "p50, µs",
               "p99, µs"});
  Table targets({"Targets", "First >= " + Figure(kFirstWanted) + "%",
                 "In the top 10 >= " + Figure(kAmongTenWanted) + "%"});
  for (const auto& [name, tally] :
       {std::pair{"All", &all}, {"Not a prefix of any word", &corrected}}) {
    table.Add(tally->Row(name));
    targets.Add(tally->TargetRow(name));
  }
  table.Print();
  targets.Print();
}

}  // namespace

const Program kProgram{kUsage, Run};

}  // namespace trifecta::bench
