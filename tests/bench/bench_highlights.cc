// The server CPU of a search that highlights every member of its records, beside Meilisearch.
#include <functional>
#include <string>
#include <vector>

#include "storage/base/random.h"
#include "tests/bench/common/collection_calls.h"
#include "tests/bench/common/positive_flags.h"
#include "tests/bench/common/tool_load.h"
#include "tests/bench/items/item_client.h"
#include "tests/bench/round_tables.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_highlights [FLAGS]

  --count N           records of 1 KiB, made of Debian's package list (20k)
  --hits N            hits per search (20)
  --rounds N          report the median of N rounds; the servers alternate (5)
  --seconds S         duration of a round (1)
  --daemon FILE       the trifectad to measure (this build's)
  --meilisearch FILE  the program (that in build/meilisearch, which ./dev installs)
  --dir DIR           a directory on the disk to measure (the data set cache)
  --quick             one short round on 1,000 records: a smoke test, not a measurement

tests/bench/README.md, "Highlights", explains the method. "NO" marks a missed target.
)";

constexpr size_t kRecordBytes = 1024;
// Few, since the requests in progress at the end of a round cost CPU but are not counted.
constexpr Workload kHighlightedSearch{.connections = 4};

std::string RecordOf(const Items& items, size_t i) {
  Random random(i);
  const auto other = [&] { return items[random.Below(items.size())]; };
  const WeightedItem& item = items[i];
  const std::string head = StrCat(
      R"({"id":")", i, R"(","name":)", JsonString(item.text), R"(,"popularity":)", item.weight,
      R"(,"url":)", JsonString("https://shop.example/products/" + item.id), R"(,"categories":[)",
      JsonString(item.tag), ",", JsonString(other().tag), R"(],"maker":{"name":)",
      JsonString(other().id), R"(,"motto":)", JsonString(other().text), R"(},"description":)");
  std::string description;
  while (head.size() + description.size() < kRecordBytes)
    StrAppend(&description, other().text, ". ");
  return StrCat(head, JsonString(description), "}");
}

void LoadRecords(const Items& items, LoadedCluster* node) {
  std::string lines;
  for (size_t i = 0; i < items.size(); ++i) {
    StrAppend(&lines, R"({"id":")", i, R"(","text":)", JsonString(items[i].text), R"(,"weight":)",
              items[i].weight, R"(,"value":)", RecordOf(items, i), "}\n");
  }
  const std::string route = CollectionRoute("records");
  Send(*node, {"PUT", route, R"({"type":"items","ranking":"relevance"})"});
  Send(*node, {"POST", route + "/bulk", lines, "application/x-ndjson"});
  CheckCount(*node, route, items.size());
  node->Restart();
  node->WaitUntilIdle();
}

void LoadRecords(const Items& items, const Meilisearch& meilisearch) {
  std::string lines;
  for (size_t i = 0; i < items.size(); ++i) StrAppend(&lines, RecordOf(items, i), "\n");
  meilisearch.Configure(
      R"({"searchableAttributes":["name"],"rankingRules":["words","typo","popularity:desc"]})");
  meilisearch.Load(lines, items.size());
  meilisearch.WaitUntilIdle();
}

// The searches for one server. Each round continues the keystrokes of the one before.
struct HighlightTraffic {
  std::string route, body_before_query;
  std::string highlights;  // the member of a hit that has them
  Keystrokes keystrokes;
  size_t responses = 0, hits = 0;  // sampled

  LoadPlan Plan(uint16_t port, double seconds) {
    LoadPlan plan = PlanRound(kHighlightedSearch, {port}, seconds, [this](std::string* text) {
      AppendPost(route, StrCat(body_before_query, JsonString(keystrokes.Next()), "}"), text);
    });
    plan.sample_interval = 7;
    return plan;
  }

  void Check(const LoadResult& result) {
    for (const LoadSample& sample : result.samples) {
      ++responses;
      const JsonValue response = Must(ParseJson(sample.body));
      for (const JsonValue& hit : response["hits"].array()) {
        ++hits;
        if (hit[highlights]["maker"]["motto"].is_null()) Die(route + ": a hit lacks highlights");
      }
    }
  }

  double HitsPerSearch() const {
    if (hits == 0) Die(route + ": no sampled response had a hit");
    return static_cast<double>(hits) / static_cast<double>(responses);
  }
};

void Run(const Flags& flags) {
  const bool quick = flags.Has("quick");
  const size_t count = flags.Number("count", quick ? 1'000 : 20'000);
  if (count < 1'000) Die("invalid --count: at least 1,000 records are needed");
  const auto hits = Positive<size_t>(flags, "hits", "20");
  const auto rounds = Positive<size_t>(flags, "rounds", quick ? "1" : "5");
  const auto seconds = Positive<double>(flags, "seconds", quick ? "0.3" : "1");
  const std::string daemon = ExistingProgram(flags.Text("daemon", test::DaemonProgram()));
  const std::string peer_program = FindMeilisearch(flags);
  if (peer_program.empty()) return;

  const WorkFolder work(flags.Text("dir", ""), "highlights");
  const ItemSet set("packages", ReadItems(DataSetFile("packages"), count), work.Fresh("set"));
  LoadedCluster node({daemon, 1, "node"}, work);
  LoadRecords(set.items, &node);
  const Meilisearch meilisearch(peer_program, work.Fresh("meilisearch"));
  LoadRecords(set.items, meilisearch);

  const PhraseSampler sampler(set.phrases);
  HighlightTraffic ours{"/1/indexes/records/query",
                        StrCat(R"({"hitsPerPage":)", hits, R"(,"query":)"),
                        "_highlightResult",
                        {set.phrases, sampler}};
  HighlightTraffic theirs{std::string(Meilisearch::kSearchRoute),
                          StrCat(R"({"attributesToHighlight":["*"],"limit":)", hits, R"(,"q":)"),
                          "_formatted",
                          {set.phrases, sampler}};
  Series own{"Trifecta"}, peer{meilisearch.title()};
  own.run = [&](double duration) {
    return MeasureRound(node, ours.Plan(node.ports()[0], duration),
                        std::bind_front(&HighlightTraffic::Check, &ours));
  };
  peer.run = [&](double duration) {
    LoadPlan plan = theirs.Plan(meilisearch.port(), duration);
    plan.server = meilisearch.pid();
    const RoundResult round =
        MeasureRound(plan, std::bind_front(&HighlightTraffic::Check, &theirs));
    meilisearch.WaitUntilIdle();
    return round;
  };
  Alternate({&own, &peer}, rounds, seconds);

  RateTable rates;
  for (const Series* series : {&own, &peer}) rates.Add(series->title, 1, series->rounds);
  rates.Print();
  TargetTable targets("Comparison");
  targets.Add(own.title + ": hits per search", 1, {ours.HitsPerSearch()});
  targets.Add(peer.title + ": hits per search", 1, {theirs.HitsPerSearch()});
  targets.Add("CPU of Trifecta / Meilisearch", 1,
              Ratios(own.rounds, peer.rounds, &RoundResult::cpu_us), {.max = 0.5});
  targets.Print();
}

}  // namespace

const Program kProgram{kUsage, Run};

}  // namespace trifecta::bench
