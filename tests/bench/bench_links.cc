// How the cost of a link grows with their number, beside RocksDB, and what deltas cost reads.
#include <cstdio>
#include <deque>
#include <fstream>

#include "net/url.h"
#include "storage/base/text.h"
#include "tests/bench/common/positive_flags.h"
#include "tests/bench/common/random_words.h"
#include "tests/bench/common/tool_load.h"
#include "tests/bench/links/link_stores.h"
#include "tests/bench/round_tables.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_links [FLAGS]

  --parts NAMES    some of these (all):
                     load     load the links into one node, kill and restart it, and look them up
                     growth   the same with a tenth of them
                     rocksdb  the same in RocksDB
                     layers   search-box queries and lookups over HTTP, without and with 4 deltas
  --count N        links (10m); 100m take over half an hour and 12 GB
  --further N      afterwards, grow the node to N links, and measure that step
  --memtable N     memtable_size in MiB, and RocksDB's write buffer (128)
  --rounds N       of `layers`: report the median of N rounds (7)
  --seconds S      duration of a workload in one round; may be a fraction (0.5)
  --beside FILE    a trifectad to compare `layers` with; tests/bench/release_daemon.sh prints one
  --dir DIR        a directory on the disk to measure (the data set cache)

"NO" marks a missed target.
)";

class LinkTables {
 public:
  LinkFigures Add(const char* name, const LinkRun& run, const LinkFigures& of) {
    const std::string links = Figure(static_cast<double>(run.count));
    std::fprintf(stderr, "bench: %s has loaded %s links, %.0f per second\n", name, links.c_str(),
                 of.rate);
    writes_.Add({name, links, Figure(of.rate), Figure(of.cpu_us, 1), Figure(of.written),
                 Figure(of.stored, 1), Figure(of.memory_mib), Figure(of.ready_seconds, 1),
                 Figure(of.stop_seconds, 1)});
    reads_.Add({name, links, Figure(of.warm_us, 1), Figure(of.first_cold), Figure(of.next_cold)});
    return of;
  }
  void Print() const {
    writes_.Print();
    reads_.Print();
  }

 private:
  Table writes_{{"Load", "Links", "Per second", "CPU per link, µs", "Bytes written per link",
                 "Bytes stored per link", "Memory, MiB", "Ready after kill -9, s", "Shutdown, s"}};
  Table reads_{{"Lookups", "Links", "Warm, µs", "Cold, first 10,000: bytes read", "Next 10,000"}};
};

LoadedCluster StartLinkNode(const LinkRun& run) {
  return {{test::DaemonProgram(),
           1,
           StrCat(run.count),
           {"--memtable-size", StrCat(run.memtable_mib, "MiB")}},
          run.work};
}

// Returns the stopped node.
LoadedCluster CompareLoads(const std::set<std::string>& parts, const LinkRun& run) {
  LinkTables tables;
  TargetTable ratios;
  LinkFigures tenth;
  if (parts.contains("growth")) {
    const LinkRun small{run.links, run.work, run.count / 10, run.memtable_mib};
    LoadedCluster node = StartLinkNode(small);
    tenth = tables.Add("Trifecta", small, MeasureTrifecta(small, node));
  }
  LoadedCluster node = StartLinkNode(run);
  const LinkFigures all = tables.Add("Trifecta", run, MeasureTrifecta(run, node));
  ratios.AtMost("Bytes stored per link", all.stored, 55);
  ratios.AtMost("Seconds until ready after kill -9", all.ready_seconds, 10);
  if (parts.contains("growth")) {
    ratios.AtMost("CPU per link / at a tenth", all.cpu_us / tenth.cpu_us, 1.5);
    ratios.AtMost("Bytes written per link / at a tenth", all.written / tenth.written, 2);
  }
  if (parts.contains("rocksdb")) {
    const LinkFigures peer = tables.Add("RocksDB", run, MeasureRocksDb(run));
    ratios.Add("Load rate / RocksDB", 0, {all.rate / peer.rate}, {.min = 1});
    ratios.AtMost("Bytes written / RocksDB", all.written / peer.written, 1);
    ratios.AtMost("Bytes stored / RocksDB", all.stored / peer.stored, 1);
    ratios.Add("Warm lookup rate / RocksDB", 0, {peer.warm_us / all.warm_us}, {.min = 2});
    ratios.AtMost("Bytes of the first cold lookups / RocksDB", all.first_cold / peer.first_cold, 1);
    ratios.AtMost("Bytes of the next cold lookups / RocksDB", all.next_cold / peer.next_cold, 1);
  }
  tables.Print();
  ratios.Print();
  std::fflush(stdout);
  return node;
}

constexpr uint64_t kLinks = 1'200'000;  // a smaller store would keep one level

// Loads shares of the links and phrases, up to these percentages. A restart makes each a layer.
void LoadInLayers(LoadedCluster* cluster, const PhraseList& list, const LinkRun& run,
                  const std::vector<uint64_t>& ends) {
  uint64_t begin = 0;
  for (const uint64_t end : ends) {
    const std::string path = run.work.path() + "/layer.tsv";
    std::ofstream file(path);
    for (size_t i = 0; i < list.size(); ++i) {
      const uint64_t percent = Scatter(i) % 100;
      if (percent >= begin && percent < end)
        file << list.phrases()[i] << '\t' << list.weight(i) << '\n';
    }
    file.close();
    run.links.Load(cluster, "links", kLinks / 100 * begin, kLinks / 100 * end);
    LoadByTool(cluster->node(0).address(), path, cluster->program());
    cluster->Restart();
    begin = end;
  }
}

void CompareLayers(const Flags& flags, const LinkRun& run) {
  const PhraseList list(DataSetFile("phrases", 1'000'000), 1'000'000);
  const PhraseSampler sampler(list);
  std::vector<std::pair<std::string, std::string>> builds{{"4 deltas", test::DaemonProgram()},
                                                          {"merged", test::DaemonProgram()}};
  if (flags.Has("beside"))
    builds.emplace_back("baseline", ExistingProgram(flags.Text("beside", "")));
  std::deque<LoadedCluster> clusters;
  std::deque<WorkloadClient> clients;
  for (const auto& [name, program] : builds) {
    const std::vector<uint64_t> ends =
        clusters.empty() ? std::vector<uint64_t>{70, 86, 94, 98, 100} : std::vector<uint64_t>{100};
    LoadedCluster& cluster = clusters.emplace_back(ClusterOptions{program, 1, name}, run.work);
    LoadInLayers(&cluster, list, run, ends);
    clients.emplace_back(kSearchBox, cluster, 1, true, list, sampler);
  }
  if (clusters[0].ReadMetrics().layers_max != 5) Die("no tablet has five layers");

  uint64_t draws = 0;
  const auto lookups = [&](const std::function<std::string(uint64_t)>& target) {
    return [&, target](size_t build, double seconds) {
      const auto request = [&](std::string* text) { AppendGet(target(Scatter(++draws)), text); };
      return MeasureRound(clusters[build],
                          PlanRound({}, clusters[build].ports(), seconds, request));
    };
  };
  const std::pair<const char*, std::function<RoundResult(size_t, double)>> workloads[] = {
      {"Search-box query",
       [&](size_t build, double seconds) { return clients[build].Run(seconds); }},
      {"Lookup of a phrase", lookups([&](uint64_t n) {
         return "/api/v1/words?word=" + net::PercentEncode(list.phrases()[n % list.size()]);
       })},
      {"Lookup of a link", lookups([](uint64_t n) {
         return "/api/v1/collections/links/words/" + LinkSet::Code(n % kLinks);
       })}};
  RateTable rates;
  TargetTable ratios;
  for (const auto& [title, round] : workloads) {
    std::deque<Series> series;
    std::vector<Series*> all;
    for (size_t i = 0; i < builds.size(); ++i) {
      all.push_back(&series.emplace_back(
          Series{StrCat(title, ", ", builds[i].first), std::bind_front(round, i)}));
    }
    Alternate(all, Positive<size_t>(flags, "rounds", "7"),
              Positive<double>(flags, "seconds", "0.5"));
    for (const Series& one : series) {
      rates.Add(one.title, 1, one.rounds);
      if (&one == &series.back()) break;
      ratios.Add(StrCat(one.title, " / ", builds.back().first), 0,
                 Ratios(one.rounds, series.back().rounds),
                 {.min = &one == &series.front() ? 0.7 : 0.95});
    }
  }
  rates.Print();
  ratios.Print();
}

void Run(const Flags& flags) {
  const auto parts = flags.Choices("parts", {"load", "growth", "rocksdb", "layers"}, "all");
  const uint64_t count = flags.Number("count", 10'000'000);
  if (count < 10) Die("invalid --count: it must be at least 10");
  const LinkSet links;
  const WorkFolder work(flags.Text("dir", ""), "links");
  const LinkRun run{links, work, count, Positive<uint64_t>(flags, "memtable", "128")};
  std::printf("Codes of 12 hex digits; URLs of %.1f bytes on average\n\n", links.mean_url_bytes());
  if (parts.contains("layers")) CompareLayers(flags, run);
  if (parts == std::set<std::string>{"layers"}) return;
  LoadedCluster node = CompareLoads(parts, run);
  const LinkRun further{links, work, flags.Number("further", 0), run.memtable_mib, count};
  if (further.count <= count) return;
  node.Start(0);
  LinkTables tables;
  tables.Add("Trifecta, grown", further, MeasureTrifecta(further, node));
  tables.Print();
}

}  // namespace

const Program kProgram{kUsage, Run};

}  // namespace trifecta::bench
