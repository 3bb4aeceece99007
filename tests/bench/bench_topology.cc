// What the placement of words costs: searches that touch many ranges, and a node that joins.
#include <algorithm>
#include <atomic>
#include <cstdio>
#include <memory>
#include <random>
#include <thread>

#include "net/url.h"
#include "tests/bench/common/cluster_words.h"
#include "tests/bench/common/die.h"
#include "tests/bench/common/flags.h"
#include "tests/bench/common/load_generator.h"
#include "tests/bench/common/loaded_cluster.h"
#include "tests/bench/common/measure.h"
#include "tests/bench/common/searches.h"
#include "tests/bench/common/table.h"
#include "tests/bench/common/tool_load.h"
#include "tests/bench/common/word_list.h"
#include "tests/bench/common/work_folder.h"
#include "tests/support/await.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_topology [FLAGS]

  --set NAME   words, paths, urls, codes or a file of sorted words (codes)
  --keys N     at most so many words of it (1m)
  --rounds N   runs of which the medians are shown (3)
  --seconds N  of each measurement over time (3)
  --only NAME  letters, bytes or searches: that part alone
  --dir DIR    a folder on the disk to measure (the cache folder of the data sets)
  --quick      one round, 20,000 words, one second each: shows that it works, not how fast

Each node is in a zone of its own, with three copies of each word; reads by quorum. All nodes and
the clients share this machine. Letters: searches in the order of bytes at one of five nodes, whose
prefixes are the first letters of random words. Join: a fourth node joins three; the bytes are what
all nodes receive from each other until the words lie evenly, beside those of the words that the
fourth node has then.
)";

constexpr size_t kQuickWords = 20'000;
constexpr size_t kManyClients = 64;
constexpr size_t kFewClients = 4;
constexpr size_t kSearches = 20'000;
// The fullest node has at most so much of the mean once the words lie evenly.
constexpr double kEven = 1.2;
// Longer than any cluster of this size takes on a busy machine.
constexpr std::chrono::minutes kEvenPatience{5};
constexpr double kJoinSeconds = 600;

struct Plan {
  std::string words_file;
  const WordList* words;
  const WorkFolder* folder;
  double seconds;
};

double Sum(const std::vector<double>& values) {
  double sum = 0;
  for (const double value : values) sum += value;
  return sum;
}

class Cluster {
 public:
  Cluster(const Plan& plan, size_t nodes)
      : plan_(plan), nodes_(test::DaemonProgram(), nodes, plan.words_file, *plan.folder, "node") {
    WaitUntilEven();
  }

  void AddNode() { nodes_.AddNode(*plan_.folder); }

  bool IsEven() {
    const ClusterWords cluster = AskForWords(port_);
    const std::vector<double>& words = cluster.of_nodes;
    const double mean = Sum(words) / static_cast<double>(nodes_.ports().size());
    return cluster.rests && words.size() == nodes_.ports().size() &&
           *std::max_element(words.begin(), words.end()) <= mean * kEven;
  }

  void WaitUntilEven() {
    // It pauses between two looks: each has all nodes asked, and would take from what is measured.
    if (!test::Await([this] { return IsEven(); }, kEvenPatience)) {
      Die("the words did not come to lie evenly in five minutes");
    }
  }

  // Bytes that the nodes have received from each other.
  double ReceivedBytes() { return nodes_.ReadMetrics().peer_bytes; }

  LoadResult Search(size_t clients, const std::vector<std::string>& targets, double seconds,
                    std::function<bool()> done = {}) {
    LoadPlan load;
    load.port = port_;
    load.connections = clients;
    load.seconds = seconds;
    load.done = std::move(done);
    load.request = [&, next = size_t{0}](std::string* text) mutable {
      AppendGet(targets[next++ % targets.size()], text);
    };
    LoadResult result = GenerateLoad(load);
    if (result.failures > 0) Die("a search failed: " + result.first_failure);
    return result;
  }

 private:
  const Plan& plan_;
  LoadedCluster nodes_;
  const uint16_t port_ = nodes_.ports()[0];
};

// Searches in the order of bytes for the first so many bytes of random words.
std::vector<std::string> FirstLetters(const WordList& list, size_t letters) {
  std::mt19937_64 random(1);
  std::vector<std::string> targets;
  while (targets.size() < kSearches) {
    const std::string_view word = list.words()[random() % list.size()];
    if (word.size() < 3 ||
        std::any_of(word.begin(), word.begin() + 3, [](char c) { return c < 0; })) {
      continue;
    }
    targets.push_back("/search?order=asc&q=" + net::PercentEncode(word.substr(0, letters)));
  }
  return targets;
}

struct Figures {
  double one_letter = 0, three_letters = 0;  // searches a second
  double moved_bytes = 0, needed_bytes = 0;
  double quiet_p99_ms = 0, joining_p99_ms = 0, join_seconds = 0;
};

void MeasureLetters(const Plan& plan, Figures* figures) {
  Cluster cluster(plan, 5);
  const std::vector<std::string> one = FirstLetters(*plan.words, 1);
  const std::vector<std::string> three = FirstLetters(*plan.words, 3);
  cluster.Search(kManyClients, three, plan.seconds / 4);
  figures->three_letters = cluster.Search(kManyClients, three, plan.seconds).rate();
  figures->one_letter = cluster.Search(kManyClients, one, plan.seconds).rate();
}

void MeasureBytesOfJoin(const Plan& plan, Figures* figures) {
  Cluster cluster(plan, 3);
  const double before = cluster.ReceivedBytes();
  cluster.AddNode();
  cluster.WaitUntilEven();
  figures->moved_bytes = cluster.ReceivedBytes() - before;
  // Four nodes have three copies of all words, evenly.
  figures->needed_bytes = static_cast<double>(plan.words->bytes()) * 3 / 4;
}

void MeasureSearchesOfJoin(const Plan& plan, Figures* figures) {
  Cluster cluster(plan, 3);
  const std::vector<std::string> targets = DrawSearches(*plan.words);
  cluster.Search(kFewClients, targets, plan.seconds / 4);
  figures->quiet_p99_ms =
      cluster.Search(kFewClients, targets, plan.seconds).latencies.Percentile(0.99) / 1e6;
  std::atomic<bool> joined = false;
  const Timer timer;
  std::thread joining([&] {
    cluster.AddNode();
    cluster.WaitUntilEven();
    joined = true;
  });
  const LoadResult result =
      cluster.Search(kFewClients, targets, kJoinSeconds, [&joined] { return joined.load(); });
  joining.join();
  figures->join_seconds = timer.Seconds();
  figures->joining_p99_ms = result.latencies.Percentile(0.99) / 1e6;
}

void Main(const Flags& flags) {
  const bool quick = flags.Has("quick");
  const std::string set = flags.Text("set", "codes");
  const WordList list(DataSetFile(set), flags.Number("keys", quick ? kQuickWords : 1'000'000));
  const size_t count = flags.Number("rounds", quick ? 1 : 3);
  const WorkFolder folder(flags.Text("dir", ""), "run-topology");
  const Plan plan{WordsFile(list, folder), &list, &folder,
                  static_cast<double>(flags.Number("seconds", quick ? 1 : 3))};
  std::printf("\ntopology, %s: %s words; medians of %zu; %u cores for all nodes and clients\n",
              set.c_str(), Figure(static_cast<double>(list.size())).c_str(), count,
              std::thread::hardware_concurrency());
  std::vector<Figures> rounds(count);
  const std::string only = flags.Text("only", "");
  const auto runs = [&only](const char* part) { return only.empty() || only == part; };
  for (Figures& round : rounds) {
    if (runs("letters")) MeasureLetters(plan, &round);
    if (runs("bytes")) MeasureBytesOfJoin(plan, &round);
    if (runs("searches")) MeasureSearchesOfJoin(plan, &round);
  }
  const auto middle = [&](const auto& figure) {
    std::vector<double> values;
    for (const Figures& round : rounds) values.push_back(figure(round));
    return Median(values);
  };
  Table table({"figure", "got", "wanted", "from", "and"});
  const auto row = [&](const char* name, double Figures::*top, double Figures::*bottom,
                       const char* wanted, int decimals) {
    table.Add({name, Figure(middle([&](const Figures& f) { return f.*top / (f.*bottom); }), 2),
               wanted, Figure(middle([&](const Figures& f) { return f.*top; }), decimals),
               Figure(middle([&](const Figures& f) { return f.*bottom; }), decimals)});
  };
  row("five nodes, searches/s: one letter of three letters", &Figures::one_letter,
      &Figures::three_letters, ">= 0.8", 0);
  row("a fourth node joins: bytes received of those of its words", &Figures::moved_bytes,
      &Figures::needed_bytes, "<= 1.2", 0);
  row("searches' p99 meanwhile of the quiet one, ms", &Figures::joining_p99_ms,
      &Figures::quiet_p99_ms, "<= 2", 2);
  table.Print();
  std::printf("the join took %s s with searches\n",
              Figure(middle([](const Figures& f) { return f.join_seconds; }), 1).c_str());
}

}  // namespace

const Program kProgram{kUsage, Main};

}  // namespace trifecta::bench
