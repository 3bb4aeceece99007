// The cost of named collections, search keys, values and insert-if-absent, compared in one run with
// the default collection, and the default collection with a build that has no collections.
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <future>
#include <memory>
#include <thread>

#include "storage/base/text.h"
#include "tests/bench/common/collection_calls.h"
#include "tests/bench/common/positive_flags.h"
#include "tests/bench/common/tool_load.h"
#include "tests/bench/round_tables.h"
#include "tests/bench/tenants.h"
#include "tests/support/await.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_collections [FLAGS]

  --parts NAMES      some of these (all):
                       one    a default or named collection, with a search key or with values
                       many   many collections on three nodes; publish and drop
  --nodes COUNTS     cluster sizes of the part `one` (1,3)
  --collections N    collections of the part `many`, with 100 words each (100000)
  --rounds N         report the median of N rounds; the workloads alternate (7)
  --seconds S        duration of a workload in one round; may be a fraction (1)
  --loads N          rounds of the bulk load (5)
  --daemon FILE      the trifectad to measure (this build's)
  --beside FILE      the baseline trifectad (that of bb8d40cb, built from git on first use)
  --phrases FILE     sorted phrases and their weights, separated by a tab (1 million of `phrases`)
  --count N          use at most N phrases
  --dir DIR          a directory on the disk to measure (the data set cache)
  --quick            one short round, 20,000 phrases, 500 collections, and no wait for the space of
                     a dropped collection: a smoke test, not a measurement

tests/bench/README.md, "Collections", explains the method. "NO" marks a missed target.
)";

constexpr char kBaselineCommit[] = "bb8d40cb";
constexpr char kCollection[] = "phrases";
constexpr size_t kPhrases = 1'000'000, kQuickPhrases = 20'000;
constexpr size_t kLinesPerBatch = 10'000;
constexpr std::chrono::seconds kSpaceTarget{180};

// Returns the first line that a command prints.
std::string OutputOf(std::vector<std::string> command) {
  test::ProcessOptions options;
  options.command = std::move(command);
  const test::ProcessResult result = test::Run(options, std::chrono::minutes(30));
  if (result.status != 0) Die(options.command.front() + " failed: " + result.error);
  return result.output.substr(0, result.output.find('\n'));
}

std::string BaselineProgram(const Flags& flags) {
  if (flags.Has("beside")) return ExistingProgram(flags.Text("beside", ""));
  std::fprintf(stderr, "bench: the baseline is %s; its first build takes minutes\n",
               kBaselineCommit);
  return OutputOf({TRIFECTA_SOURCE "/tests/bench/release_daemon.sh", kBaselineCommit});
}

class Benchmark {
 public:
  explicit Benchmark(const Flags& flags)
      : quick_(flags.Has("quick")),
        rounds_(Positive<size_t>(flags, "rounds", quick_ ? "1" : "7")),
        loads_(Positive<size_t>(flags, "loads", quick_ ? "1" : "5")),
        collections_(Positive<size_t>(flags, "collections", quick_ ? "500" : "100000")),
        seconds_(Positive<double>(flags, "seconds", quick_ ? "0.2" : "1")),
        program_(ExistingProgram(flags.Text("daemon", test::DaemonProgram()))),
        list_(DataSetFile(flags.Text("phrases", "phrases"), kPhrases),
              flags.Number("count", quick_ ? kQuickPhrases : 0)),
        sampler_(list_),
        work_(flags.Text("dir", ""), "collections") {
    std::printf("%s phrases; medians of %zu rounds of %g s; %u CPUs\n\n",
                Figure(static_cast<double>(list_.size())).c_str(), rounds_, seconds_,
                std::thread::hardware_concurrency());
  }

  void MeasureOne(size_t nodes, const std::string& baseline_program);
  // Ends with a drop. The wait for its space overlaps with the measurements that follow.
  void MeasureMany();
  void Print();

 private:
  using Cluster = std::unique_ptr<LoadedCluster>;

  void Progress(const std::string& step) const {
    std::fprintf(stderr, "bench: %3.0f s: %s\n", timer_.Seconds(), step.c_str());
  }
  void AddLimit(const std::string& title, size_t nodes, double value, int decimals = 0,
                double limit = -1) {
    limits_.Add(title, nodes, {value}, {.max = limit}, decimals);
  }
  void Alternate(size_t nodes, const std::vector<Series*>& all);
  Series Traffic(const Workload& workload, const LoadedCluster& cluster) const;
  void CompareLoads(size_t nodes, const std::string& baseline_program, Cluster* current,
                    Cluster* baseline);
  Cluster StartNamed(const ClusterOptions& options, bool values) const;
  Cluster StartWithKey(size_t nodes, std::string* key) const;

  const Timer timer_;
  const bool quick_;
  const size_t rounds_, loads_, collections_;
  const double seconds_;
  const std::string program_;
  const PhraseList list_;
  const PhraseSampler sampler_;
  const WorkFolder work_;
  RateTable rates_;
  TargetTable ratios_;
  TargetTable limits_{"Size or time"};
  std::future<double> space_seconds_;
};

void Benchmark::Alternate(size_t nodes, const std::vector<Series*>& all) {
  bench::Alternate(all, rounds_, seconds_);
  for (const Series* series : all) rates_.Add(series->title, nodes, series->rounds);
}

// The strings that `workload` refers to, and the cluster, must outlive the result.
Series Benchmark::Traffic(const Workload& workload, const LoadedCluster& cluster) const {
  return {std::string(workload.title),
          std::bind_front(
              &WorkloadClient::Run,
              WorkloadClient(workload, cluster, cluster.ports().size(), true, list_, sampler_))};
}

// Leaves the clusters of the last round running.
void Benchmark::CompareLoads(size_t nodes, const std::string& baseline_program, Cluster* current,
                             Cluster* baseline) {
  const std::string file = PhrasesFile(list_, work_);
  const auto load = [&](Cluster* cluster, const std::string& program, const std::string& name) {
    cluster->reset();
    *cluster = std::make_unique<LoadedCluster>(program, nodes, file, work_, name);
    return RoundResult{static_cast<double>(list_.size()) / (*cluster)->load_seconds()};
  };
  Rounds now, before;
  for (size_t round = 0; round < loads_; ++round) {
    if (round % 2 == 0) now.push_back(load(current, program_, "default"));
    before.push_back(load(baseline, baseline_program, "baseline"));
    if (round % 2 == 1) now.push_back(load(current, program_, "default"));
  }
  rates_.Add("Bulk load, default collection", nodes, now);
  rates_.Add("Bulk load, baseline", nodes, before);
  ratios_.Add("Bulk load: default collection / baseline", nodes, Ratios(now, before),
              {.min = 0.95});
}

Benchmark::Cluster Benchmark::StartNamed(const ClusterOptions& options, bool values) const {
  auto cluster = std::make_unique<LoadedCluster>(options, work_);
  SendAll(*cluster, (list_.size() + kLinesPerBatch - 1) / kLinesPerBatch, 3, [&](size_t batch) {
    ApiRequest request{"POST", CollectionRoute(kCollection) + "/bulk", "", "application/x-ndjson"};
    const size_t end = std::min(list_.size(), (batch + 1) * kLinesPerBatch);
    for (size_t i = batch * kLinesPerBatch; i < end; ++i) {
      const std::string_view phrase = list_.phrases()[i];
      request.body += StrCat(R"({"word":)", JsonString(phrase), R"(,"weight":)", list_.weight(i),
                             values ? R"(,"value":)" + ValueOf(phrase) : "", "}\n");
    }
    return request;
  });
  CheckCount(*cluster, CollectionRoute(kCollection), list_.size());
  return cluster;
}

Benchmark::Cluster Benchmark::StartWithKey(size_t nodes, std::string* key) const {
  const auto new_secret = [&](const std::string& path) {
    const std::string secret = StrCat(RandomSeed(), RandomSeed(), RandomSeed());
    if (!(std::ofstream(path) << secret << '\n').flush()) Die("cannot write " + path);
    using std::filesystem::perms;
    std::filesystem::permissions(path, perms::owner_read | perms::owner_write);
    return secret;
  };
  const std::string token_file = work_.path() + "/token", key_file = work_.path() + "/secret";
  const std::string token = new_secret(token_file);
  new_secret(key_file);
  *key = OutputOf({CliBeside(program_), "--config", "/dev/null", "--collection", kCollection, "key",
                   "--key-file", key_file, "--expires", "24h"});
  return StartNamed(
      {program_, nodes, "key", {"--token-file", token_file, "--search-key-file", key_file}, token},
      false);
}

void Benchmark::MeasureOne(size_t nodes, const std::string& baseline_program) {
  Progress(StrCat("loading clusters of size ", nodes));
  Cluster current, baseline;
  CompareLoads(nodes, baseline_program, &current, &baseline);
  std::string key;
  const Cluster named = StartNamed({program_, nodes, "named"}, false);
  const Cluster keyed = StartWithKey(nodes, &key);
  const Cluster valued = StartNamed({program_, nodes, "values"}, true);

  const auto words = static_cast<double>(list_.size());
  const double baseline_bytes = baseline->Restart() / words, bytes = current->Restart() / words;
  const double named_bytes = named->Restart() / words, valued_bytes = valued->Restart() / words;
  keyed->Restart();
  AddLimit("Bytes per word, baseline", nodes, baseline_bytes, 2);
  AddLimit("Bytes per word, default collection", nodes, bytes, 2, baseline_bytes / 0.95);
  AddLimit("Bytes per word, named collection", nodes, named_bytes, 2);
  AddLimit("Bytes per value / its raw bytes", nodes, (valued_bytes - named_bytes) / kValueBytes, 2,
           1.1);

  Progress("searching");
  const std::string route = CollectionRoute(kCollection) + "/search";
  const std::string with_key = StrCat(kSearchBoxParameters, "&key=", key);
  const std::string with_values = StrCat(kSearchBoxParameters, kValuesParameter);
  const auto box = [&](std::string_view title, const Cluster& cluster, std::string_view path,
                       std::string_view parameters) {
    return Traffic({.name = "box",
                    .title = title,
                    .parameters = parameters,
                    .expect = Expect::kCorrected,
                    .search_route = path},
                   *cluster);
  };
  Series old_plain = Traffic({"plain", "Plain query, baseline"}, *baseline);
  Series plain = Traffic({"plain", "Plain query, default collection"}, *current);
  Series old_box = box("Search box, baseline", baseline, "/search", kSearchBoxParameters);
  Series new_box = box("Search box, default collection", current, "/search", kSearchBoxParameters);
  Series named_box = box("Search box, named collection", named, route, kSearchBoxParameters);
  Series key_box = box("Search box, named, with a search key", keyed, route, with_key);
  Series values_box = box("Search box, named, with values", valued, route, with_values);
  Alternate(nodes, {&plain, &old_plain, &old_box, &new_box, &named_box, &key_box, &values_box});

  Progress("adding");
  Series add = Traffic({"add", "Add", Workload::Kind::kAdd}, *current);
  Series insert = Traffic({"insert", "Insert-if-absent", Workload::Kind::kInsert}, *current);
  Alternate(nodes, {&add, &insert});

  const auto compare = [&](const char* title, const Series& top, const Series& bottom,
                           double target) {
    ratios_.Add(title, nodes, Ratios(top.rounds, bottom.rounds), {.min = target});
  };
  compare("Plain query: default collection / baseline", plain, old_plain, 0.95);
  compare("Search box: default collection / baseline", new_box, old_box, 0.95);
  compare("Search box: named / default collection", named_box, new_box, 0.9);
  compare("Search box: with a search key / default collection", key_box, new_box, 0.85);
  compare("Search box: with values / default collection", values_box, new_box, 0.75);
  compare("Insert-if-absent / add", insert, add, 0.5);
}

std::string NewGeneration(const LoadedCluster& cluster, std::string_view name) {
  return std::string(
      Send(cluster, {"POST", CollectionRoute(name) + "/generations"})["generation"].string());
}

double SecondsToPublish(const LoadedCluster& cluster, std::string_view name,
                        const std::string& generation, size_t entries) {
  const Timer timer;
  Send(cluster, {"POST", CollectionRoute(name) + "/publish",
                 StrCat(R"({"generation":")", generation, R"(","expect":)", entries, "}")});
  return timer.Seconds();
}

double SecondsToDrop(const LoadedCluster& cluster, std::string_view name) {
  const Timer timer;
  if (!Send(cluster, {"DELETE", CollectionRoute(name)})["existed"].boolean()) {
    Die(StrCat("the collection '", name, "' was lost"));
  }
  return timer.Seconds();
}

// Gives up some time after the target, so a miss is reported as at least that time.
double SecondsUntilSpaceReturns(const LoadedCluster& cluster, double bytes_before) {
  const Timer timer;
  Timer since_look;
  const auto returned = [&] {
    if (since_look.Seconds() < 1) return false;
    since_look = Timer();
    return cluster.BaseFileBytes() <= bytes_before / 100;
  };
  test::Await(returned, kSpaceTarget + std::chrono::minutes(1));
  return timer.Seconds();
}

void Benchmark::MeasureMany() {
  using Layout = Tenants::Layout;
  constexpr size_t kNodes = 3;
  // What "as long" allows for noise.
  constexpr double kTimeTolerance = 1.1;
  Tenants tenants(list_, collections_);
  const auto count = static_cast<double>(collections_);
  const std::string many_title = Figure(count) + " collections";
  const std::string large_title = Figure(static_cast<double>(tenants.words())) + " entries";

  Progress("loading " + many_title);
  LoadedCluster many({program_, kNodes, "many"}, work_);
  tenants.LoadSeparate(many);
  const double many_bytes = many.Restart();

  Progress("loading one collection of " + large_title);
  auto large = std::make_unique<LoadedCluster>(ClusterOptions{program_, kNodes, "large"}, work_);
  const std::string generation = NewGeneration(*large, Tenants::kMerged);
  tenants.LoadMerged(*large, generation);
  large->WaitUntilIdle();
  const double publish_large =
      SecondsToPublish(*large, Tenants::kMerged, generation, tenants.words());
  const double large_bytes = large->Restart();

  Progress("searching");
  tenants.SearchEach(many, Layout::kSeparate);
  tenants.SearchEach(*large, Layout::kMerged);
  const auto search = [&](const LoadedCluster& cluster, Layout layout, size_t first) {
    return [&, layout, first](double seconds) {
      const RoundResult round = tenants.Search(cluster, layout, first, seconds);
      cluster.WaitUntilIdle();  // leases are renewed in the background
      return round;
    };
  };
  Series one{"Search box, one small collection", search(many, Layout::kSeparate, 1)};
  Series all{"Search box, " + many_title, search(many, Layout::kSeparate, collections_)};
  Series merged{"Search box, one large collection", search(*large, Layout::kMerged, collections_)};
  Alternate(kNodes, {&one, &all, &merged});
  ratios_.Add(many_title + " / one small collection", kNodes, Ratios(all.rounds, one.rounds),
              {.min = 0.6});
  ratios_.Add(many_title + " / one large collection", kNodes, Ratios(all.rounds, merged.rounds),
              {.min = 0.6});
  AddLimit("Disk per collection, bytes", kNodes, (many_bytes - large_bytes) / count, 0, 100);
  AddLimit("Memory per collection, bytes", kNodes,
           (many.MemoryBytes() - large->MemoryBytes()) / count, 0, 200);

  Progress("publishing and dropping");
  const std::string small = NewGeneration(*large, "small");
  Send(*large, {"POST", CollectionRoute("small") + "/bulk?generation=" + small,
                "a\nb\nc\nd\ne\nf\ng\nh\ni\nj\n", "text/plain"});
  const double publish_small = SecondsToPublish(*large, "small", small, 10);
  const double drop_small = SecondsToDrop(*large, "small");
  const double bytes_before = large->BaseFileBytes();
  const double drop_large = SecondsToDrop(*large, Tenants::kMerged);
  AddLimit("Publish 10 entries, s", kNodes, publish_small, 2);
  AddLimit("Publish " + large_title + ", s", kNodes, publish_large, 2,
           publish_small * kTimeTolerance);
  AddLimit("Drop 10 entries, s", kNodes, drop_small, 2);
  AddLimit("Drop " + large_title + ", s", kNodes, drop_large, 2, drop_small * kTimeTolerance);
  if (quick_) return;
  space_seconds_ =
      std::async(std::launch::async, [cluster = std::move(large), bytes_before]() mutable {
        const Cluster stopped_at_return = std::move(cluster);
        return SecondsUntilSpaceReturns(*stopped_at_return, bytes_before);
      });
}

void Benchmark::Print() {
  if (space_seconds_.valid()) {
    AddLimit("Space returns after the drop, s", 3, space_seconds_.get(), 0, kSpaceTarget.count());
  }
  Progress("done");
  rates_.Print();
  ratios_.Print();
  limits_.Print();
}

void Run(const Flags& flags) {
  bool one = false, many = false;
  for (const std::string& part : flags.List("parts", "all")) {
    if (part != "all" && part != "one" && part != "many") {
      Die("unknown part '" + part + "'; --help lists them");
    }
    one = one || part != "many";
    many = many || part != "one";
  }
  if (!one && !many) Die("invalid --parts: the list is empty");
  const std::vector<size_t> sizes = Positives<size_t>(flags, "nodes", "1,3");
  const std::string baseline = one ? BaselineProgram(flags) : "";
  Benchmark benchmark(flags);
  if (many) benchmark.MeasureMany();
  if (one) {
    for (const size_t nodes : sizes) benchmark.MeasureOne(nodes, baseline);
  }
  benchmark.Print();
}

}  // namespace

const Program kProgram{kUsage, Run};

}  // namespace trifecta::bench
