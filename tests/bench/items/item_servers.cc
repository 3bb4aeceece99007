// Items over HTTP, in Trifecta and Meilisearch: load, size and search rate.
#include <algorithm>
#include <memory>
#include <vector>

#include "tests/bench/common/tool_load.h"
#include "tests/bench/engines/meilisearch.h"
#include "tests/bench/items/item_client.h"
#include "tests/bench/items/item_run.h"

namespace trifecta::bench {
namespace {

constexpr double kMiB = 1 << 20;

using Clusters = std::vector<std::unique_ptr<LoadedCluster>>;

Footprint MedianByCpu(std::vector<Footprint> loads) {
  std::ranges::sort(loads, {}, &Footprint::cpu_us);
  return loads.empty() ? Footprint() : loads[loads.size() / 2];
}

// `meilisearch` may be null.
void MeasureRates(const ItemSet& set, const Clusters& clusters, const Meilisearch* meilisearch,
                  ItemRun* run) {
  const PhraseSampler sampler(set.phrases);
  const std::string file = PhrasesFile(set.phrases, run->work);
  Clusters word_nodes;
  std::vector<Series> items(clusters.size()), relevance(clusters.size()), words(clusters.size());
  std::vector<Series*> all;
  for (size_t i = 0; i < clusters.size(); ++i) {
    const size_t nodes = run->nodes[i];
    word_nodes.push_back(std::make_unique<LoadedCluster>(run->daemon, nodes, file, run->work,
                                                         StrCat("words-", nodes)));
    word_nodes[i]->Restart();
    items[i].run = ItemRounds({}, set, *clusters[i], nodes);
    relevance[i].run = ItemRounds({.parameters = "&ranking=relevance"}, set, *clusters[i], nodes);
    words[i].run = std::bind_front(
        &WorkloadClient::Run,
        WorkloadClient(kSearchBox, *word_nodes[i], nodes, true, set.phrases, sampler));
    all.insert(all.end(), {&items[i], &relevance[i], &words[i]});
  }
  Series peer;
  if (meilisearch != nullptr) {
    peer.run = ItemRounds(set, *meilisearch);
    all.push_back(&peer);
  }
  run->Progress(set.name + ": searching over HTTP");
  Alternate(all, run->rounds, run->seconds);

  for (size_t i = 0; i < clusters.size(); ++i) {
    const size_t nodes = run->nodes[i];
    const Rounds& ours = items[i].rounds;
    run->rates.Add(set.name + ": items", nodes, ours);
    run->rates.Add(set.name + ": items, relevance", nodes, relevance[i].rounds);
    run->rates.Add(set.name + ": search box on words", nodes, words[i].rounds);
    run->ratios.Add(set.name + ": rate / words", nodes, Ratios(ours, words[i].rounds),
                    {.min = 0.6});
    if (meilisearch == nullptr) continue;
    run->ratios.Add(set.name + ": rate / Meilisearch", nodes, Ratios(ours, peer.rounds),
                    {.min = 10});
    run->ratios.Add(set.name + ": CPU of Meilisearch / ours", nodes,
                    Ratios(peer.rounds, ours, &RoundResult::cpu_us),
                    nodes == 1 ? Bound{.min = 15} : Bound{});
    run->ratios.Add(set.name + ": p99 / Meilisearch", nodes,
                    Ratios(ours, peer.rounds, &RoundResult::p99_ms), {.max = 0.1});
  }
  if (meilisearch != nullptr)
    run->rates.Add(set.name + ": " + meilisearch->title(), 1, peer.rounds);
}

}  // namespace

void MeasureItemServers(const ItemSet& set, ItemRun* run) {
  if (!run->Has("load") && !run->Has("http")) return;

  std::unique_ptr<Meilisearch> meilisearch;
  Clusters clusters;
  std::vector<Footprint> their_loads;
  std::vector<std::vector<Footprint>> our_loads(run->nodes.size());
  // The servers of the last round are searched.
  for (size_t round = 0; round < (run->Has("load") ? run->rounds : 1); ++round) {
    meilisearch.reset();
    clusters.clear();
    if (run->Has("meilisearch")) {
      run->Progress(set.name + ": loading Meilisearch");
      meilisearch = std::make_unique<Meilisearch>(run->meilisearch, run->work.Fresh("meilisearch"));
      their_loads.push_back(LoadItems(set.items, *meilisearch));
    }
    run->Progress(set.name + ": loading Trifecta");
    for (size_t i = 0; i < run->nodes.size(); ++i) {
      const ClusterOptions options{run->daemon, run->nodes[i], StrCat("items-", run->nodes[i])};
      clusters.push_back(std::make_unique<LoadedCluster>(options, run->work));
      our_loads[i].push_back(LoadItems(set.items, clusters.back().get()));
    }
  }
  const Footprint theirs = MedianByCpu(their_loads);

  if (run->Has("http")) MeasureRates(set, clusters, meilisearch.get(), run);

  const auto add = [&](const std::string& server, const Footprint& footprint, double memory) {
    run->loads.Add({set.name + ": " + server, Figure(footprint.load_seconds, 2),
                    Figure(footprint.cpu_us * static_cast<double>(set.items.size()) / 1e6, 2),
                    Figure(footprint.disk_bytes / kMiB, 1),
                    Figure(footprint.memory_bytes / kMiB, 1), Figure(memory / kMiB, 1)});
  };
  for (size_t i = 0; i < clusters.size(); ++i) {
    const size_t nodes = run->nodes[i];
    const Footprint ours = MedianByCpu(our_loads[i]);
    add(nodes == 1 ? "Trifecta" : StrCat("Trifecta, each of ", nodes, " nodes"), ours,
        clusters[i]->MemoryBytes());
    if (nodes != 1 || meilisearch == nullptr) continue;
    run->targets.AtMost(set.name + ": load time / Meilisearch",
                        ours.load_seconds / theirs.load_seconds, 0.2, 3);
    run->targets.AtMost(set.name + ": disk / Meilisearch", ours.disk_bytes / theirs.disk_bytes, 0.2,
                        3);
  }
  if (meilisearch == nullptr) return;
  add(meilisearch->title(), theirs, static_cast<double>(AnonymousBytes(meilisearch->pid())));
}

}  // namespace trifecta::bench
