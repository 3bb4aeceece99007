// Search for items by any term, compared in one run with Meilisearch, Lucene, SQLite FTS5 and the
// search box on words.
#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "tests/bench/common/positive_flags.h"
#include "tests/bench/common/tool_load.h"
#include "tests/bench/engines/meilisearch.h"
#include "tests/bench/items/item_run.h"
#include "tests/bench/relevance/catalog_files.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_items [FLAGS]

  --parts NAMES       `all`, or some of these (the first four):
                        keystrokes server CPU by relevance: beside Meilisearch, and with clicks
                        languages  Chinese and German: beside Meilisearch, and a tenth of the items
                        repeats    queries with repeated words or synonyms, and without
                        size       one node with all items, and with a tenth, in both rankings
                        hard       the same with hard queries, by relevance, beside Meilisearch
                        context    nearness, boosts, exclusions, counts and Algolia's route
                        log        a query log and 1,000 pins; memory after a million visitors
                        spread     six nodes and three, with the items in 12 collections
                        span       the same with one collection, and max_staleness=1s
                        engine     the top 10 in the storage engine, Lucene and SQLite
                        changed    the same with changed items in the memtables
                        worst      the most expensive queries within the limits
                        growth     the engine with more items; on `mixed` only
                        load       load time, disk and memory of the servers
                        http       load, then keystroke traffic
  --sets NAMES        for `keystrokes`, some of cities,titles,addresses (all, or only the catalog);
                      for `languages`, some of zh,de (both);
                      for `context`, some of cities,addresses (both);
                      for `size`, `spread` and `span`, places or names (places);
                      from `engine` on, some of packages,cities,mixed,names (the first three)
  --variants NAMES    what `context` compares with a plain search (all): some of
                      near,within,boost,not_tag,not_id,facet,tags,algolia,towns, or plain
  --catalog FILE      your items for `keystrokes`: JSON lines with id, text, weight and aliases
  --queries FILE      their queries, one per line; each is typed at most once, in this order
  --searches N        keystrokes per catalog at most, of which a quarter warms up (16k);
                      `context` takes half as many
  --prose FILE        the items of `repeats`, in the format of a catalog (`prose`)
  --keep DIR          keep Meilisearch's databases of `keystrokes`, `languages`, `hard` and
                      `context` there
  --peers NAMES       some of meilisearch,lucene,sqlite, or none (all)
  --count N           items of each set at most (1m; `size`, `hard` and `spread`: 3m;
                      `languages` and `repeats`: 200k; `log`: 100k)
  --grown N           items of the part `growth` (10 times the count)
  --changes N         changed items of the part `changed` (100k)
  --nodes COUNTS      cluster sizes (1,3)
  --rounds N          report the median of N rounds; the contenders alternate (5)
  --seconds S         duration of an HTTP round; three times as long for Meilisearch (0.5)
  --daemon FILE       the trifectad to measure (this build's)
  --beside FILE       another trifectad, whose CPU, pages, disk and loads `keystrokes` compares;
                      in `context`, it gets no locations and only plain searches
  --meilisearch FILE  the program (that in build/meilisearch, which ./dev installs)
  --packages FILE     lines of text, weight, id and tag, separated by tabs (`packages`)
  --cities FILE       the same (`cities`)
  --dir DIR           a directory on the disk to measure (the data set cache)
  --quick             one short round on 3,000 items: a smoke test, not a measurement

tests/bench/README.md, "Items", explains the method. "NO" marks a missed target.
)";

void MeasureKeystrokes(const Flags& flags, size_t count, ItemRun* run) {
  if (flags.Has("catalog")) {
    const std::filesystem::path path = flags.Text("catalog", "");
    MeasureItemKeystrokes(
        {path.stem(), ReadCatalog(path), ReadPlainQueries(flags.Text("queries", ""))}, run);
  }
  const auto measure = [&](const std::string& name, double mean_min, double tail_min) {
    if (flags.Has("sets") ? !run->Has(name) : flags.Has("catalog")) return;
    MeasureItemKeystrokes({name,
                           ReadItems(DataSetFile(name, count), count),
                           ReadPlainQueries(DataSetFile("typed-" + name, count)),
                           {.min = mean_min},
                           {.min = tail_min}},
                          run);
  };
  measure("cities", 4.8, 3);
  measure("titles", 2.4, 1.3);
  measure("addresses", 5, 1.5);
}

// The queries look for items of the first tenth, so that both sizes have what is wanted.
void MeasureLanguages(const Flags& flags, size_t count, ItemRun* run) {
  for (const std::string language : {"zh", "de"}) {
    if (flags.Has("sets") && !run->Has(language)) continue;
    TypedCatalog catalog{language, ReadItems(DataSetFile(language), count), {}, {.min = 2}, {},
                         language};
    catalog.queries = ReadPlainQueries(DataSetFile("typed-" + language, catalog.items.size() / 10));
    MeasureItemKeystrokes(catalog, run);
  }
}

void MeasureContext(const Flags& flags, size_t count, ItemRun* run) {
  run->chosen.merge(flags.Choices("variants",
                                  {"plain", "near", "within", "boost", "not_tag", "not_id", "facet",
                                   "tags", "algolia", "towns"},
                                  "all"));
  if (run->Has("towns")) run->chosen.insert("near");
  const Items cities = ReadItems(DataSetFile("located-cities"), count);
  for (const std::string name : {"cities", "addresses"}) {
    if (flags.Has("sets") && !run->Has(name)) continue;
    MeasureItemContext({name, ReadItems(DataSetFile("located-" + name, count), count),
                        ReadPlainQueries(DataSetFile("typed-" + name, count))},
                       cities, run);
  }
}

void MeasureSets(const Flags& flags, size_t count, ItemRun* run) {
  const Items packages = ReadItems(DataSetFile(flags.Text("packages", "packages")), count);
  const Items cities = ReadItems(DataSetFile(flags.Text("cities", "cities")), count);
  const auto mix = [&](size_t begin, size_t end) { return MixItems(packages, cities, begin, end); };
  const auto measure = [&](const std::string& name, Items items, const Growth& growth) {
    const ItemSet set(name, std::move(items), run->work.Fresh(name));
    std::printf("%s: %s items, %s phrases\n", name.c_str(),
                Figure(static_cast<double>(set.items.size())).c_str(),
                Figure(static_cast<double>(set.phrases.size())).c_str());
    MeasureItemEngines(set, growth, run);
    MeasureItemServers(set, run);
  };
  if (run->Has("packages")) measure("packages", packages, {});
  if (run->Has("cities")) measure("cities", cities, {});
  if (run->Has("mixed")) measure("mixed", mix(0, count), {flags.Number("grown", 10 * count), mix});
  if (run->Has("names")) measure("names", ReadItems(DataSetFile("names", count), count), {});
}

void Run(const Flags& flags) {
  const bool quick = flags.Has("quick");
  const auto count_or = [&](size_t usual) { return flags.Number("count", quick ? 3'000 : usual); };
  const size_t count = count_or(1'000'000);
  if (count < 1'000) Die("invalid --count: at least 1,000 items are needed");
  if (flags.Has("catalog") != flags.Has("queries")) Die("--catalog and --queries need each other");
  ItemRun run(flags.Text("dir", ""));
  const std::vector<std::string> set_parts = {"engine", "changed", "worst",
                                              "growth", "load",    "http"};
  std::vector<std::string> parts = set_parts;
  parts.insert(parts.end(), {"keystrokes", "languages", "repeats", "size", "hard", "context", "log",
                             "spread", "span"});
  run.chosen = flags.Choices("parts", parts, "keystrokes,languages,repeats,size");
  const bool uses_sets = std::ranges::any_of(set_parts, std::bind_front(&ItemRun::Has, &run));
  run.chosen.merge(flags.Choices(
      "sets", {"packages", "cities", "mixed", "names", "titles", "addresses", "places", "zh", "de"},
      "packages,cities,mixed"));
  if (uses_sets || run.Has("keystrokes") || run.Has("languages") || run.Has("context") ||
      run.Has("hard")) {
    run.chosen.merge(flags.Choices("peers", {"meilisearch", "lucene", "sqlite", "none"}, "all"));
  }
  run.searches = flags.Number("searches", quick ? 800 : 16'000);
  run.kept = flags.Text("keep", "");
  run.nodes = Positives<size_t>(flags, "nodes", "1,3");
  run.rounds = Positive<size_t>(flags, "rounds", quick ? "1" : "5");
  run.seconds = Positive<double>(flags, "seconds", quick ? "0.2" : "0.5");
  run.changes = flags.Number("changes", quick ? 300 : 100'000);
  run.daemon = ExistingProgram(flags.Text("daemon", test::DaemonProgram()));
  if (flags.Has("beside")) run.baseline = ExistingProgram(flags.Text("beside", ""));
  if (run.Has("meilisearch")) run.meilisearch = FindMeilisearch(flags);
  if (run.meilisearch.empty()) run.chosen.erase("meilisearch");

  if (run.Has("keystrokes")) MeasureKeystrokes(flags, count, &run);
  if (run.Has("languages")) MeasureLanguages(flags, count_or(200'000), &run);
  if (run.Has("context")) MeasureContext(flags, count, &run);
  if (const size_t places = count_or(3'000'000); run.Has("hard")) {
    MeasureItemGrowth({"places", ReadItems(DataSetFile("places", places), places),
                       ReadPlainQueries(DataSetFile("typed-places", places / 10))},
                      &run);
  }
  if (run.Has("log")) {
    const size_t cities = count_or(100'000);
    MeasureItemCuration({"cities", ReadItems(DataSetFile("cities", cities), cities),
                         ReadPlainQueries(DataSetFile("typed-cities", cities))},
                        quick ? 5'000 : 1'000'000, &run);
  }
  if (run.Has("repeats")) {
    const size_t titles = count_or(200'000);
    MeasureItemRepeats(flags.Has("prose") ? ReadCatalog(flags.Text("prose", ""))
                                          : ReadItems(DataSetFile("prose", titles), titles),
                       &run);
  }
  if (uses_sets) MeasureSets(flags, count, &run);
  MeasureItemScaling(run.Has("names") && !run.Has("places") ? "names" : "places",
                     count_or(3'000'000), &run);

  run.Progress("done");
  std::puts("");
  run.catalogs.Print();
  run.costs.Print();
  run.contexts.Print();
  run.towns.Print();
  run.floods.Print();
  run.repeats.Print();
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
