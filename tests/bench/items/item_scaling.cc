// How the server CPU of an item search changes with items, ranking, nodes, clicks and the build.
#include <memory>

#include "tests/bench/items/item_client.h"
#include "tests/bench/items/item_run.h"

namespace trifecta::bench {
namespace {

struct Deployment {
  size_t items;  // per collection
  size_t nodes = 1, collections = 1;
  double clicks_per_second = 0;
  bool baseline = false, weighted = true;
};

Items WithoutWeights(Items items) {
  for (WeightedItem& item : items) item.weight = 0;
  return items;
}

// A loaded cluster and its keystroke traffic.
struct Deployed {
  Deployed(const Deployment& setup, const std::string& name, const ItemRun& run)
      : collections(setup.collections),
        set(name, ReadItems(DataSetFile("names", setup.items), setup.items), run.work.Fresh(name)),
        cluster({setup.baseline ? run.baseline : run.daemon, setup.nodes, name}, run.work),
        load(setup.weighted ? LoadItems(set.items, &cluster, collections)
                            : LoadItems(WithoutWeights(set.items), &cluster, collections)),
        searches{
            StrCat(setup.collections, " × ", Figure(static_cast<double>(setup.items)), " names",
                   setup.baseline ? " (baseline)" : "", setup.weighted ? "" : " without weights"),
            ItemRounds({.increments_per_second = setup.clicks_per_second}, set, cluster,
                       setup.nodes, setup.collections)} {}

  void Report(const Rounds& rounds, ItemRun* run) const {
    const size_t nodes = cluster.ports().size();
    const double clicks = Median(Values(rounds, &RoundResult::increment_rate));
    const std::string title =
        searches.title + (clicks > 0 ? ", " + Figure(clicks) + " clicks/s" : "");
    run->rates.Add(title, nodes, rounds);
    run->targets.Add(title + ": load CPU per item, µs", nodes, {load.cpu_us});
    run->targets.Add(title + ": disk per node, bytes", nodes, {load.disk_bytes}, {}, 0);
  }

  // Messages between nodes are batched, so their cost depends on the searches in progress per node.
  Series Saturated() const {
    constexpr size_t kConnectionsPerNode = 32;
    const size_t nodes = cluster.ports().size();
    return {
        StrCat(searches.title, ", ", kConnectionsPerNode, " connections per node"),
        ItemRounds({.connections = kConnectionsPerNode * nodes}, set, cluster, nodes, collections)};
  }

  const size_t collections;
  const ItemSet set;
  LoadedCluster cluster;
  const Footprint load;
  // Each measurement copies these. Copies continue one stream, so no cache sees a replay.
  const Series searches;
  const Series by_relevance{searches.title + ", relevance",
                            ItemRounds({.parameters = "&ranking=relevance"}, set, cluster,
                                       cluster.ports().size(), collections)};
};

struct ScalingPart {
  std::string name, title;
  Deployment top, bottom;
  double cpu_max = -1, busiest_cpu_max = -1, load_cpu_max = -1;  // of top / bottom
  double relevance_cpu_max = -1;  // if set, also measures `ranking=relevance`
};

void MeasurePart(const ScalingPart& part, const Deployed& top, ItemRun* run) {
  const Deployed bottom(part.bottom, "bottom", *run);
  run->Progress(part.name + ": searching");
  Series upper = top.searches, lower = bottom.searches;
  Alternate({&upper, &lower}, run->rounds, run->seconds);
  top.Report(upper.rounds, run);
  bottom.Report(lower.rounds, run);
  const auto alternate = [&](Series* of_top, Series* of_bottom) {
    Alternate({of_top, of_bottom}, run->rounds, run->seconds);
    run->rates.Add(of_top->title, part.top.nodes, of_top->rounds);
    run->rates.Add(of_bottom->title, part.bottom.nodes, of_bottom->rounds);
  };
  const auto add = [&](const char* figure, const std::vector<double>& ratios, double limit) {
    run->ratios.Add(StrCat(part.title, ": ", figure), part.top.nodes, ratios, {.max = limit});
  };
  const Rounds &above = upper.rounds, &below = lower.rounds;
  add("CPU per search", Ratios(above, below, &RoundResult::cpu_us), part.cpu_max);
  if (part.relevance_cpu_max > 0) {
    Series of_top = top.by_relevance, of_bottom = bottom.by_relevance;
    alternate(&of_top, &of_bottom);
    add("CPU per search, relevance", Ratios(of_top.rounds, of_bottom.rounds, &RoundResult::cpu_us),
        part.relevance_cpu_max);
  }
  if (part.top.nodes != part.bottom.nodes) {
    add("CPU of the busiest node", Ratios(above, below, &RoundResult::busiest_cpu_us),
        part.busiest_cpu_max);
    Series busy_top = top.Saturated(), busy_bottom = bottom.Saturated();
    alternate(&busy_top, &busy_bottom);
    add("CPU per search, saturated",
        Ratios(busy_top.rounds, busy_bottom.rounds, &RoundResult::cpu_us), -1);
    add("CPU of the busiest node, saturated",
        Ratios(busy_top.rounds, busy_bottom.rounds, &RoundResult::busiest_cpu_us), -1);
  } else if (part.top.nodes == 1) {
    add("load CPU per item", {top.load.cpu_us / bottom.load.cpu_us}, part.load_cpu_max);
    add("disk", {top.load.disk_bytes / bottom.load.disk_bytes}, -1);
  }
}

void CompareRankings(const Deployed& node, double cpu_max, bool with_meilisearch, ItemRun* run) {
  std::unique_ptr<Meilisearch> meilisearch;
  Series weight = node.searches, relevance = node.by_relevance, peer;
  std::vector<Series*> all = {&weight, &relevance};
  if (with_meilisearch) {
    run->Progress("ranking: loading Meilisearch");
    meilisearch = std::make_unique<Meilisearch>(run->meilisearch, run->work.Fresh("meilisearch"));
    LoadItems(node.set.items, *meilisearch);
    peer = {weight.title + ", " + meilisearch->title(), ItemRounds(node.set, *meilisearch)};
    all.push_back(&peer);
  }
  run->Progress("ranking: searching " + weight.title);
  Alternate(all, run->rounds, run->seconds);
  for (const Series* series : all) run->rates.Add("Ranking: " + series->title, 1, series->rounds);
  run->ratios.Add(weight.title + ": CPU of relevance / weight", 1,
                  Ratios(relevance.rounds, weight.rounds, &RoundResult::cpu_us), {.max = cpu_max});
  if (!with_meilisearch) return;
  run->ratios.Add(weight.title + ": CPU of Meilisearch / relevance", 1,
                  Ratios(peer.rounds, relevance.rounds, &RoundResult::cpu_us), {.min = 10});
}

}  // namespace

void MeasureItemScaling(size_t count, ItemRun* run) {
  const auto deploy = [run](const Deployment& setup) {
    run->Progress("loading names");
    return Deployed(setup, "top", *run);
  };
  if (run->Has("size") || run->Has("ranking")) {
    const double cpu_max = count > 3'000'000 ? 2 : 1.5;
    const ScalingPart size{"size", "All items / a tenth", {count}, {count / 10}, cpu_max, -1, 1.4,
                           2};
    const Deployed node = deploy(size.top);
    if (run->Has("size")) MeasurePart(size, node, run);
    if (run->Has("ranking")) CompareRankings(node, 1.5, run->Has("meilisearch"), run);
  }
  if (run->Has("ranking")) {
    CompareRankings(deploy({.items = count, .weighted = false}), 2.5, false, run);
  }
  const std::vector<ScalingPart> parts = {
      {"spread", "Six / three, 12 collections", {count / 12, 6, 12}, {count / 12, 3, 12}, -1, 0.7},
      {"clicks", "With / without clicks", {count, 3, 1, 200}, {count, 3}, 1.3},
      {"baseline", "This build / baseline", {count}, {.items = count, .baseline = true}, 1.05},
  };
  for (const ScalingPart& part : parts) {
    if (run->Has(part.name)) MeasurePart(part, deploy(part.top), run);
  }
}

}  // namespace trifecta::bench
