// What it costs to find the entries that are due, and to delete many at once.
#include <algorithm>
#include <chrono>
#include <fstream>
#include <string>
#include <vector>

#include "storage/base/clock.h"
#include "storage/base/expiry.h"
#include "storage/base/text.h"
#include "storage/due_scan.h"
#include "storage/json/json.h"
#include "tests/bench/common/die.h"
#include "tests/bench/common/loaded_cluster.h"
#include "tests/bench/common/positive_flags.h"
#include "tests/bench/common/random_words.h"
#include "tests/bench/common/store_writer.h"
#include "tests/bench/common/target_table.h"
#include "tests/bench/common/tool_load.h"
#include "tests/support/await.h"
#include "tests/support/raw_client.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_expiry [FLAGS]

  --count N   entries that are due at once; the stores have N and 10 N entries (1000000)
  --nodes N   nodes of the cluster (1)
  --dir DIR   a directory on the disk to measure (the data set cache)
  --quick     10,000 entries: a smoke test, not a measurement

Finding is what the sweeper does: a scan, and a lookup of each key that the scan cannot confirm.
The deletes then look up every key, and here are often the first to touch its pages.
"NO" marks a missed target.
)";

constexpr uint64_t kDue = 1'000, kRounds = 9, kFirstSecond = 1'800'000'000;

// In each of kRounds seconds, kDue evenly spread entries are due.
void Fill(storage::Store* store, uint64_t count, bool all_expire) {
  constexpr uint64_t kBatch = 10'000, kYear = uint64_t{365} * 86'400;
  const uint64_t stride = count / (kDue * kRounds);
  std::vector<std::string> keys(kBatch);
  for (uint64_t i = 0; i < count;) {
    std::vector<Entry> entries;
    for (const Version version{i + 1, 1}; entries.size() < kBatch && i < count; ++i) {
      uint64_t expiry = all_expire ? kFirstSecond + kYear + Scatter(i) % kYear : 0;
      if (i % stride == 0 && i / stride < kDue * kRounds)
        expiry = kFirstSecond + i / stride % kRounds;
      const std::string& key = keys[entries.size()] = ToHex(i, 8) + ToHex(Scatter(i), 3);
      entries.emplace_back(key, WordState::Added(version, kNoWeight, WithExpiry({}, expiry)));
    }
    Must(store->Write(entries, {}));
  }
  Must(store->Checkpoint());
}

struct FindTimes {
  double found_ms, looked_up_ms;
};

FindTimes TimeFinding(const storage::Store* store) {
  storage::DueScan scan;
  storage::Page keys;
  std::vector<double> found, looked_up;
  for (uint64_t second = kFirstSecond; second < kFirstSecond + kRounds; ++second) {
    const Timer timer;
    Must(store->FindDue(second, 2 * kDue, &scan, &keys));
    for (size_t i = 0; i < keys.size(); ++i) {
      if (!IsDue(keys.word(i), keys.state(i), second * 1000)) Must(store->Get(keys.word(i)));
    }
    found.push_back(timer.Milliseconds());
    uint64_t due = 0;
    for (size_t i = 0; i < keys.size(); ++i)
      due += IsDue(keys.word(i), Must(store->Get(keys.word(i))), second * 1000) ? 1 : 0;
    looked_up.push_back(timer.Milliseconds());
    if (due != kDue) Die(StrCat("found ", due, " due entries"));
  }
  return {Median(found), Median(looked_up)};
}

std::string ExpiringWords(uint64_t count, uint64_t expiry, const WorkFolder& work) {
  std::string path = work.path() + "/words.ndjson", word;
  const std::string rest = StrCat(R"(","weight":1,"expires":")", FormatUtcTime(expiry), "\"}\n");
  std::ofstream file(path);
  for (uint64_t i = 0; i < count; ++i) {
    RandomCode(i, &word);
    file << R"({"word":")" << word << rest;
  }
  if (!file.flush()) Die("cannot write " + path);
  return path;
}

double SecondsToLoad(LoadedCluster& cluster, const std::string& file) {
  const Timer timer;
  LoadByTool(cluster.node(0).address(), file);
  return timer.Seconds();
}

// Asks each node for its own count, since a quorum would compare the replicas.
bool IsEmpty(const LoadedCluster& cluster) {
  return std::ranges::all_of(cluster.ports(), [](uint16_t port) {
    const auto json =
        Must(ParseJson(test::RawClient(port).Get("/api/v1/count?consistency=one").body));
    return !json["count"].is_null() && json["count"].number() == 0;
  });
}

void MeasureSweep(uint64_t count, size_t nodes, const WorkFolder& work, TargetTable* table) {
  const auto now = [] { return static_cast<double>(SystemClock()->WallMilliseconds()) / 1000; };
  double load = 0;
  {
    LoadedCluster trial({test::DaemonProgram(), nodes, "trial"}, work);
    load = SecondsToLoad(trial, ExpiringWords(count, kUtcSecondsMax, work));
  }
  LoadedCluster cluster({test::DaemonProgram(), nodes, "sweep"}, work);
  const auto expiry = static_cast<uint64_t>(now() + 2 * load + 3);
  load = std::min(load, SecondsToLoad(cluster, ExpiringWords(count, expiry, work)));
  if (now() >= static_cast<double>(expiry)) Die("the entries expired during the load");
  const double loaded = cluster.MemoryBytes();
  double peak = 0;
  const auto is_swept = [&] {
    if (now() < static_cast<double>(expiry)) return false;
    peak = std::max(peak, cluster.MemoryBytes());
    return IsEmpty(cluster);
  };
  if (!test::Await(is_swept, std::chrono::minutes(10))) Die("the entries were not deleted");
  const double sweep = now() - static_cast<double>(expiry);
  table->Add("Load, s", nodes, {load});
  table->Add("From the expiry until all are deleted, s", nodes, {sweep});
  table->Add("Rate, sweep / load", nodes, {load / sweep}, {.min = 1.0 / 3});
  table->Add("Memory of a node after the load, MiB", nodes, {loaded / (1 << 20)});
  table->Add("Peak memory of a node in the sweep, MiB", nodes, {peak / (1 << 20)});
}

void Run(const Flags& flags) {
  const auto count = Positive<uint64_t>(flags, "count", flags.Has("quick") ? "10000" : "1000000");
  if (count < kDue * kRounds) Die(StrCat("--count must be at least ", kDue * kRounds));
  const WorkFolder work(flags.Text("dir", ""), "expiry");
  TargetTable table("Expiry");
  for (const bool all_expire : {false, true}) {
    const char* const others = all_expire ? "others expire later" : "others never expire";
    // Both are filled first, so that they are timed under the same load of the machine.
    const auto large = OpenStore(work.Fresh("large")), small = OpenStore(work.Fresh("small"));
    Fill(large.get(), 10 * count, all_expire);
    Fill(small.get(), count, all_expire);
    const FindTimes few = TimeFinding(small.get()), many = TimeFinding(large.get());
    table.Add(StrCat("Finding 1,000 due entries, ", others, ", ms"), 0, {few.found_ms}, {}, 3);
    table.AtMost(StrCat("Time, ten times the entries, ", others), many.found_ms / few.found_ms, 2);
    table.Add(StrCat("With their lookups, ", others, ", ms"), 0, {few.looked_up_ms});
    table.AtMost(StrCat("With lookups, ten times the entries, ", others),
                 many.looked_up_ms / few.looked_up_ms, 2);
  }
  MeasureSweep(count, Positive<size_t>(flags, "nodes", "1"), work, &table);
  table.Print();
}

}  // namespace

const Program kProgram{kUsage, Run};

}  // namespace trifecta::bench
