// How the server CPU of an item search changes with the number of items and of nodes.
#include "tests/bench/items/item_client.h"
#include "tests/bench/items/item_run.h"

namespace trifecta::bench {
namespace {

struct Deployment {
  std::string set;
  size_t items;  // per collection
  size_t nodes = 1, collections = 1;
  std::vector<std::string> flags = {};  // of every node
};

// A loaded cluster and its keystroke traffic.
struct Deployed {
  Deployed(const Deployment& setup, const std::string& name, const ItemRun& run)
      : collections(setup.collections),
        set(name, ReadItems(DataSetFile(setup.set, setup.items), setup.items),
            run.work.Fresh(name)),
        cluster({run.daemon, setup.nodes, name, setup.flags}, run.work),
        load(LoadItems(set.items, &cluster, collections)),
        searches{StrCat(setup.collections, " × ", Figure(static_cast<double>(setup.items)), " ",
                        setup.set),
                 ItemRounds({}, set, cluster, setup.nodes, setup.collections)} {}

  void Report(const Rounds& rounds, ItemRun* run) const {
    const size_t nodes = cluster.ports().size();
    const std::string& title = searches.title;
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

void MeasurePart(const ScalingPart& part, ItemRun* run) {
  run->Progress(part.name + ": loading");
  const Deployed top(part.top, "top", *run), bottom(part.bottom, "bottom", *run);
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
  add("CPU per search, by weight", Ratios(above, below, &RoundResult::cpu_us), part.cpu_max);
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

}  // namespace

void MeasureItemScaling(const std::string& set, size_t count, ItemRun* run) {
  const double cpu_max = count > 3'000'000 ? 2 : 1.5;
  const auto spanned = [&](size_t nodes) {
    return Deployment{set, std::min<size_t>(count, 1'000'000), nodes, 1, {"--max-staleness", "1s"}};
  };
  const std::vector<ScalingPart> parts = {
      {"span", "Six / three, one collection", spanned(6), spanned(3), 3, -1, -1, 1.6},
      {"size", "All items / a tenth", {set, count}, {set, count / 10}, cpu_max, -1, 1.4, 2},
      {"spread",
       "Six / three, 12 collections",
       {set, count / 12, 6, 12},
       {set, count / 12, 3, 12},
       -1,
       0.7},
  };
  for (const ScalingPart& part : parts) {
    if (run->Has(part.name)) MeasurePart(part, run);
  }
}

}  // namespace trifecta::bench
