// Items over HTTP, in Trifecta and Meilisearch: load, size, search rate and relevance.
#include <algorithm>
#include <array>
#include <memory>

#include "net/client/http_client.h"
#include "net/url.h"
#include "tests/bench/common/collection_calls.h"
#include "tests/bench/common/die.h"
#include "tests/bench/common/tool_load.h"
#include "tests/bench/engines/meilisearch.h"
#include "tests/bench/items/item_run.h"

namespace trifecta::bench {
namespace {

constexpr size_t kItemsPerRequest = 10'000;
constexpr double kMiB = 1 << 20;
// Meilisearch needs longer rounds to complete enough requests for a p99.
constexpr double kMeilisearchRoundFactor = 3;

// How to search a server.
struct SearchApi {
  std::string route, parameters;
  std::string results;  // the member of the response that lists the items

  std::string Target(std::string_view query) const {
    return StrCat(route, "?q=", net::PercentEncode(query), parameters);
  }
};

SearchApi TrifectaApi(const std::string& parameters) {
  return {CollectionRoute("items") + "/search", parameters, "items"};
}

SearchApi MeilisearchApi(const std::string& parameters) {
  return {std::string(Meilisearch::kSearchRoute), parameters, "hits"};
}

std::vector<std::string> NdjsonBatches(const Items& items) {
  std::vector<std::string> batches((items.size() + kItemsPerRequest - 1) / kItemsPerRequest);
  for (size_t i = 0; i < items.size(); ++i) {
    const WeightedItem& item = items[i];
    StrAppend(&batches[i / kItemsPerRequest], R"({"id":)", JsonString(item.id), R"(,"text":)",
              JsonString(item.text), R"(,"weight":)", item.weight, R"(,"tags":[)",
              JsonString(item.tag), "]}\n");
  }
  return batches;
}

// Keystroke traffic for one server. Each round continues the stream of the one before.
class ItemTraffic {
 public:
  ItemTraffic(const PhraseList& list, const PhraseSampler& sampler, SearchApi api)
      : api_(std::move(api)), keystrokes_(list, sampler) {}

  RoundResult Run(const LoadedCluster& cluster, double seconds) {
    return MeasureRound(cluster, Plan(cluster.ports(), seconds),
                        [this](const LoadResult& result) { Count(result); });
  }

  RoundResult Run(const Meilisearch& server, double seconds) {
    LoadPlan plan = Plan({server.port()}, seconds);
    plan.server = server.pid();
    const LoadResult result = GenerateLoad(plan);
    if (result.failures > 0) Die("a request to Meilisearch failed: " + result.first_failure);
    if (result.answers == 0) Die("no request completed within a round; raise --seconds");
    Count(result);
    server.WaitUntilIdle();
    return {result.rate(), result.latencies.Percentile(0.5) / 1e6,
            result.latencies.Percentile(0.99) / 1e6,
            result.server_seconds * 1e6 / static_cast<double>(result.answers)};
  }

  // Every query is taken from an item, so only a typo excuses an empty response.
  void CheckResults() const {
    if (empty_ > 2 + sampled_ / 5) {
      Die(StrCat(api_.route, ": ", empty_, " of ", sampled_, " responses had no results"));
    }
  }

 private:
  LoadPlan Plan(const std::vector<uint16_t>& ports, double seconds) {
    LoadPlan plan;
    plan.port = ports.front();
    plan.more_ports.assign(ports.begin() + 1, ports.end());
    plan.connections = Workload().connections;
    plan.seconds = seconds;
    plan.success = "HTTP/1.1 200 ";
    plan.sample_interval = 101;
    plan.request = [this](std::string* text) { AppendGet(api_.Target(keystrokes_.Next()), text); };
    return plan;
  }

  void Count(const LoadResult& result) {
    for (const LoadSample& sample : result.samples) {
      ++sampled_;
      if (Must(net::ParseJson(sample.body))[api_.results].array().empty()) ++empty_;
    }
  }

  const SearchApi api_;
  Keystrokes keystrokes_;
  size_t sampled_ = 0, empty_ = 0;
};

using Clusters = std::vector<std::unique_ptr<LoadedCluster>>;

// `meilisearch` may be null.
void MeasureRates(const ItemSet& set, const Clusters& clusters, const Meilisearch* meilisearch,
                  ItemRun* run) {
  struct Pair {
    std::unique_ptr<LoadedCluster> word_nodes;
    ItemTraffic items;
    WorkloadClient words;
    Rounds item_rounds = {}, word_rounds = {};
  };
  const PhraseSampler sampler(set.phrases);
  const std::string file = PhrasesFile(set.phrases, run->work);
  std::vector<Pair> pairs;
  for (const size_t nodes : run->nodes) {
    auto word_nodes = std::make_unique<LoadedCluster>(run->daemon, nodes, file, run->work,
                                                      StrCat("words-", nodes));
    word_nodes->Restart();
    const WorkloadClient words(kWorkloads[0], *word_nodes, nodes, true, set.phrases, sampler);
    pairs.push_back({std::move(word_nodes), {set.phrases, sampler, TrifectaApi("")}, words});
  }
  ItemTraffic peer(set.phrases, sampler, MeilisearchApi("&limit=10&matchingStrategy=all"));
  Rounds peer_rounds;

  run->Progress(set.name + ": searching over HTTP");
  for (size_t round = 0; round <= run->rounds; ++round) {
    const auto keep = [&](const RoundResult& result, Rounds* rounds) {
      if (round > 0) rounds->push_back(result);  // round 0 warms up
    };
    for (size_t i = 0; i < pairs.size(); ++i) {
      keep(pairs[i].items.Run(*clusters[i], run->seconds), &pairs[i].item_rounds);
      keep(pairs[i].words.Run(run->seconds), &pairs[i].word_rounds);
    }
    if (meilisearch == nullptr) continue;
    keep(peer.Run(*meilisearch, run->seconds * kMeilisearchRoundFactor), &peer_rounds);
  }

  peer.CheckResults();
  for (size_t i = 0; i < pairs.size(); ++i) {
    const size_t nodes = run->nodes[i];
    const Rounds& items = pairs[i].item_rounds;
    pairs[i].items.CheckResults();
    run->rates.Add(set.name + ": items", nodes, items);
    run->rates.Add(set.name + ": search box on words", nodes, pairs[i].word_rounds);
    run->ratios.Add(set.name + ": rate / words", nodes, items, pairs[i].word_rounds, 0.6);
    if (meilisearch == nullptr) continue;
    run->ratios.Add(set.name + ": rate / Meilisearch", nodes, items, peer_rounds, 10);
    run->ratios.Add(set.name + ": p99 / Meilisearch", nodes, items, peer_rounds, 0.1,
                    &RoundResult::p99_ms);
  }
  if (meilisearch != nullptr)
    run->rates.Add(set.name + ": " + meilisearch->title(), 1, peer_rounds);
}

struct Wanted {
  std::string id, typed;
};
constexpr std::array<std::string_view, 3> kSearchKinds = {"names", "last words", "typos"};
using Searches = std::array<std::vector<Wanted>, kSearchKinds.size()>;

// Draws items by weight, `count` for each kind.
Searches DrawSearches(const Items& items, size_t count) {
  constexpr size_t kTermsMax = 8;
  std::vector<uint64_t> sums;
  for (const WeightedItem& item : items)
    sums.push_back(item.weight + (sums.empty() ? 0 : sums.back()));
  std::mt19937_64 random(4);
  Searches searches;
  for (size_t kind = 0; kind < searches.size(); ++kind) {
    while (searches[kind].size() < count) {
      const auto drawn = std::ranges::upper_bound(sums, random() % sums.back());
      const WeightedItem& item = items[static_cast<size_t>(drawn - sums.begin())];
      const std::vector<std::string> terms = TypedTerms(item.text);
      if (terms.empty() || terms.size() >= kTermsMax) continue;
      const std::string name = StrJoin(terms, " ");
      const std::array typed = {name, terms.back(), Mistyped(name, 1, random())};
      if (kind == 0 || typed[kind] != name) searches[kind].push_back({item.id, typed[kind]});
    }
  }
  return searches;
}

struct Relevance {
  double keystrokes = 0, never_found = 0;  // per search, and in percent
};

// Types each search until its item is among the results. One that fails counts all its keystrokes.
Relevance MeasureRelevance(const std::string& title, uint16_t port, const SearchApi& api,
                           const Searches& searches, ItemRun* run) {
  net::HttpClient client({"127.0.0.1", port}, {});
  const auto shows = [&](std::string_view query, const std::string& id) {
    net::HttpCall call;
    call.target = api.Target(query);
    const net::HttpReply reply = Must(client.Send(call));
    if (reply.status != 200) Die(StrCat(call.target, " failed: ", reply.body));
    const net::JsonValue json = Must(net::ParseJson(reply.body));
    return std::ranges::any_of(json[api.results].array(), [&](const net::JsonValue& item) {
      return item["id"].string() == id;
    });
  };
  Relevance all;
  for (size_t kind = 0; kind < searches.size(); ++kind) {
    const auto count = static_cast<double>(searches[kind].size());
    Relevance mean;
    for (const auto& [id, typed] : searches[kind]) {
      bool found = false;
      for (size_t end = 1; end <= typed.size() && !found; ++end) {
        found = shows(std::string_view(typed).substr(0, end), id);
        mean.keystrokes += 1 / count;
      }
      if (!found) mean.never_found += 100 / count;
    }
    run->relevance.Add({StrCat(title, ": ", kSearchKinds[kind]), Figure(mean.keystrokes, 2),
                        Figure(mean.never_found, 1)});
    all.keystrokes += mean.keystrokes / kSearchKinds.size();
    all.never_found += mean.never_found / kSearchKinds.size();
  }
  return all;
}

// The target is the better of Meilisearch's two settings. Changes the settings of `meilisearch`.
void CompareRelevance(const ItemSet& set, const LoadedCluster& cluster,
                      const Meilisearch* meilisearch, ItemRun* run) {
  run->Progress(set.name + ": relevance");
  const Searches searches = DrawSearches(set.items, run->searches);
  const Relevance ours =
      MeasureRelevance("Trifecta", cluster.ports()[0], TrifectaApi("&limit=5"), searches, run);
  MeasureRelevance("Trifecta, `typos=2`", cluster.ports()[0], TrifectaApi("&limit=5&typos=2"),
                   searches, run);
  if (meilisearch == nullptr) return;
  const SearchApi api = MeilisearchApi("&limit=5");
  const Relevance usual = MeasureRelevance("Meilisearch", meilisearch->port(), api, searches, run);
  meilisearch->Configure(R"({"typoTolerance":{"minWordSizeForTypos":{"oneTypo":3,"twoTypos":5}}})");
  const Relevance tolerant =
      MeasureRelevance("Meilisearch, early typos", meilisearch->port(), api, searches, run);
  run->AtMost(set.name + ": keystrokes to the top 5", ours.keystrokes,
              std::min(usual.keystrokes, tolerant.keystrokes));
  run->AtMost(set.name + ": never found, %", ours.never_found,
              std::min(usual.never_found, tolerant.never_found), 1);
}

struct Footprint {
  double load_seconds = 0, disk_bytes = 0, memory_bytes = -1;
};

// Ends with a restart, which moves all items into base files.
Footprint LoadItems(const std::vector<std::string>& batches, size_t count, LoadedCluster* cluster) {
  const std::string route = CollectionRoute("items");
  Footprint footprint;
  const Timer timer;
  Send(*cluster, {"PUT", route, R"({"type":"items"})"});
  SendAll(*cluster, batches.size(), 3, [&](size_t i) {
    return ApiRequest{"POST", route + "/bulk", batches[i], "application/x-ndjson"};
  });
  if (Send(*cluster, {"GET", route + "/search?q=a"})["items"].array().empty()) {
    Die("the loaded items are not searchable");
  }
  footprint.load_seconds = timer.Seconds();
  CheckCount(*cluster, route, count);
  footprint.disk_bytes = cluster->Restart();
  footprint.memory_bytes = cluster->MemoryBytes();
  return footprint;
}

}  // namespace

void MeasureItemServers(const ItemSet& set, bool relevance, ItemRun* run) {
  relevance = relevance && run->Has("relevance");
  if (!run->Has("load") && !run->Has("http") && !relevance) return;
  const std::vector<std::string> batches = NdjsonBatches(set.items);

  std::unique_ptr<Meilisearch> meilisearch;
  Footprint theirs;
  if (run->Has("meilisearch")) {
    run->Progress(set.name + ": loading Meilisearch");
    meilisearch = std::make_unique<Meilisearch>(run->meilisearch, run->work.Fresh("meilisearch"));
    const std::string ndjson = StrJoin(batches, "");  // one task is its fastest way
    const Timer timer;
    meilisearch->Load(ndjson, set.items.size());
    theirs = {timer.Seconds(), meilisearch->DiskBytes()};
    meilisearch->WaitUntilIdle();
  }
  run->Progress(set.name + ": loading Trifecta");
  Clusters clusters;
  std::vector<Footprint> ours;
  for (const size_t nodes : run->nodes) {
    const ClusterOptions options{run->daemon, nodes, StrCat("items-", nodes)};
    clusters.push_back(std::make_unique<LoadedCluster>(options, run->work));
    ours.push_back(LoadItems(batches, set.items.size(), clusters.back().get()));
  }

  if (run->Has("http")) MeasureRates(set, clusters, meilisearch.get(), run);
  if (relevance) CompareRelevance(set, *clusters[0], meilisearch.get(), run);

  const auto add = [&](const std::string& server, const Footprint& footprint, double memory) {
    run->loads.Add({set.name + ": " + server, Figure(footprint.load_seconds, 2),
                    Figure(footprint.disk_bytes / kMiB, 1),
                    Figure(footprint.memory_bytes / kMiB, 1), Figure(memory / kMiB, 1)});
  };
  for (size_t i = 0; i < clusters.size(); ++i) {
    const size_t nodes = run->nodes[i];
    add(nodes == 1 ? "Trifecta" : StrCat("Trifecta, each of ", nodes, " nodes"), ours[i],
        clusters[i]->MemoryBytes());
    if (nodes != 1 || meilisearch == nullptr) continue;
    run->AtMost(set.name + ": load time / Meilisearch", ours[i].load_seconds / theirs.load_seconds,
                0.2, 3);
    run->AtMost(set.name + ": disk / Meilisearch", ours[i].disk_bytes / theirs.disk_bytes, 0.2, 3);
  }
  if (meilisearch == nullptr) return;
  add(meilisearch->title(), theirs, static_cast<double>(AnonymousBytes(meilisearch->pid())));
}

}  // namespace trifecta::bench
