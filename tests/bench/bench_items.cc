// Search for items by any term, compared in one run with Meilisearch, Lucene, SQLite FTS5 and the
// search box on words.
#include <algorithm>
#include <cstdio>

#include "tests/bench/common/positive_flags.h"
#include "tests/bench/common/tool_load.h"
#include "tests/bench/engines/meilisearch.h"
#include "tests/bench/items/item_run.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_items [FLAGS]

  --parts NAMES       `all`, or some of these (engine to http):
                        engine     the top 10 in the storage engine, Lucene and SQLite
                        changed    the same with changed items in the memtables
                        worst      the most expensive queries within the limits
                        growth     the engine with more items; on `mixed` only
                        load       load time, disk and memory of the servers
                        http       load, then keystroke traffic
                      These compare server CPU and disk, on `names` only:
                        size       one node with all items, and with a tenth, in both rankings
                        ranking    relevance and weight on one node, with and without weights;
                                   relevance and Meilisearch
                        spread     six nodes and three, with the items in 12 collections
                        clicks     three nodes with 200 increments per second, and without
                        baseline   one node of this build, and of another
  --sets NAMES        some of packages,cities,mixed,names (the first three)
  --peers NAMES       some of meilisearch,lucene,sqlite, or none (all)
  --count N           use at most N items of each set; the size of `mixed` and `names` (1m)
  --grown N           items of the part `growth` (10 times the count)
  --changes N         changed items of the part `changed` (100k)
  --nodes COUNTS      cluster sizes (1,3)
  --rounds N          report the median of N rounds; the contenders alternate (5)
  --seconds S         duration of an HTTP round; three times as long for Meilisearch (0.5)
  --daemon FILE       the trifectad to measure (this build's)
  --beside FILE       the other trifectad of the part `baseline` (the same, which shows the noise)
  --meilisearch FILE  the program (that in build/meilisearch, which ./dev installs)
  --packages FILE     lines of text, weight, id and tag, separated by tabs (`packages`)
  --cities FILE       the same (`cities`)
  --dir DIR           a directory on the disk to measure (the data set cache)
  --quick             one short round on 3,000 items: a smoke test, not a measurement

tests/bench/README.md, "Items", explains the method. "NO" marks a missed target.
)";

void Run(const Flags& flags) {
  const bool quick = flags.Has("quick");
  const size_t count = flags.Number("count", quick ? 3'000 : 1'000'000);
  if (count < 1'000) Die("invalid --count: at least 1,000 items are needed");
  ItemRun run(flags.Text("dir", ""));
  const std::vector<std::string> set_parts = {"engine", "changed", "worst",
                                              "growth", "load",    "http"};
  std::vector<std::string> parts = set_parts;
  parts.insert(parts.end(), {"size", "ranking", "spread", "clicks", "baseline"});
  run.chosen = flags.Choices("parts", parts, StrJoin(set_parts, ","));
  const bool uses_sets = std::ranges::any_of(set_parts, std::bind_front(&ItemRun::Has, &run));
  if (uses_sets) {
    run.chosen.merge(
        flags.Choices("sets", {"packages", "cities", "mixed", "names"}, "packages,cities,mixed"));
  }
  if (uses_sets || run.Has("ranking")) {
    run.chosen.merge(flags.Choices("peers", {"meilisearch", "lucene", "sqlite", "none"}, "all"));
  }
  run.nodes = Positives<size_t>(flags, "nodes", "1,3");
  run.rounds = Positive<size_t>(flags, "rounds", quick ? "1" : "5");
  run.seconds = Positive<double>(flags, "seconds", quick ? "0.2" : "0.5");
  run.changes = flags.Number("changes", quick ? 300 : 100'000);
  run.daemon = ExistingProgram(flags.Text("daemon", test::DaemonProgram()));
  run.baseline = ExistingProgram(flags.Text("beside", run.daemon));
  if (run.Has("meilisearch")) run.meilisearch = FindMeilisearch(flags);
  if (run.meilisearch.empty()) run.chosen.erase("meilisearch");

  const Items packages = ReadItems(DataSetFile(flags.Text("packages", "packages")), count);
  const Items cities = ReadItems(DataSetFile(flags.Text("cities", "cities")), count);
  const auto mix = [&](size_t begin, size_t end) { return MixItems(packages, cities, begin, end); };
  const auto measure = [&](const std::string& name, Items items, const Growth& growth) {
    const ItemSet set(name, std::move(items), run.work.Fresh(name));
    std::printf("%s: %s items, %s phrases\n", name.c_str(),
                Figure(static_cast<double>(set.items.size())).c_str(),
                Figure(static_cast<double>(set.phrases.size())).c_str());
    MeasureItemEngines(set, growth, &run);
    MeasureItemServers(set, &run);
  };
  if (run.Has("packages")) measure("packages", packages, {});
  if (run.Has("cities")) measure("cities", cities, {});
  if (run.Has("mixed")) measure("mixed", mix(0, count), {flags.Number("grown", 10 * count), mix});
  if (run.Has("names")) measure("names", ReadItems(DataSetFile("names", count), count), {});
  MeasureItemScaling(count, &run);

  run.Progress("done");
  std::puts("");
  run.times.Print();
  run.worst.Print();
  run.loads.Print();
  run.rates.Print();
  run.ratios.Print();
  run.targets.Print();
}

}  // namespace

const Program kProgram{kUsage, Run};

}  // namespace trifecta::bench
