#include "tests/bench/items/searched_cluster.h"

#include <functional>
#include <vector>

#include "tests/bench/common/die.h"
#include "tests/support/raw_client.h"

namespace trifecta::bench {
namespace {

ClusterOptions OptionsOfShape(const ClusterShape& shape, const std::string& program) {
  static size_t clusters = 0;
  ClusterOptions options{program, shape.replicas, StrCat("cluster", ++clusters)};
  if (shape.bounded) options.flags = {"--max-staleness", "1s"};
  options.proxied = shape.proxied;
  return options;
}

}  // namespace

std::string ClusterShape::Title() const {
  return StrCat(replicas, replicas == 1 ? " replica" : " replicas",
                search_nodes > 0 ? StrCat(" + ", search_nodes) : "", baseline ? " (baseline)" : "");
}

SearchedCluster::SearchedCluster(const ClusterShape& shape, const std::string& program,
                                 const ItemSet& set, const WorkFolder& work)
    : cluster_(OptionsOfShape(shape, program), work), traffic_(set, {TrifectaApi("")}) {
  LoadItems(set.items, &cluster_);
  if (shape.search_nodes == 0) return;
  for (size_t i = 0; i < shape.search_nodes; ++i) cluster_.AddNode(work, {"--role", "search"});
  cluster_.Restart();
}

RoundResult SearchedCluster::Run(const Workload& workload, size_t first_node, double seconds) {
  const std::vector<uint16_t> ports(cluster_.ports().begin() + static_cast<ptrdiff_t>(first_node),
                                    cluster_.ports().end());
  const LoadPlan plan = traffic_.Plan(workload, ports, seconds);
  if (!workload.reads()) return MeasureRound(plan);
  return MeasureRound(cluster_, plan, std::bind_front(&ItemTraffic::Check, &traffic_),
                      workload.increments_per_second,
                      std::bind_front(&ItemTraffic::AppendClick, &traffic_));
}

double SearchedCluster::TimeSearch(size_t node) {
  std::string request;
  traffic_.Plan({}, cluster_.ports(), 0).request(&request);
  test::RawClient client(cluster_.ports().at(node));
  const Timer timer;
  client.Send(request);
  if (const auto response = client.Read(); response.status != 200) {
    Die("a search failed: " + response.body);
  }
  return timer.Milliseconds();
}

}  // namespace trifecta::bench
