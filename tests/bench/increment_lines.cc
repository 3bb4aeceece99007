#include "tests/bench/increment_lines.h"

#include "storage/base/text.h"
#include "tests/bench/common/collection_calls.h"
#include "tests/bench/common/die.h"

namespace trifecta::bench {

RoundResult MeasureIncrementLines(const LoadedCluster& cluster, bool is_mixed, double seconds) {
  constexpr size_t kLinesPerShape = 2'000;
  const std::string route = CollectionRoute("lines");
  ApiRequest bulk{"POST", route + "/bulk?op=increment", "", "application/x-ndjson"};
  for (size_t i = 0; i < 2 * kLinesPerShape; ++i) {
    const bool has_text = is_mixed ? i % 2 == 0 : i < kLinesPerShape;
    StrAppend(&bulk.body, has_text ? R"({"id":"1","text":"a"})" : R"({"id":"2"})", "\n");
  }
  for (const int id : {1, 2}) {
    const std::string item = StrCat(R"({"id":")", id, R"(","text":"a","weight":0})");
    Send(cluster, {"POST", route + "/items?consistency=all", item});
  }

  const ClusterMetrics before = cluster.ReadMetrics();
  const Timer timer;
  size_t sent = 0;
  do {
    Send(cluster, bulk);
    ++sent;
  } while (timer.Seconds() < seconds);
  const auto requests = static_cast<double>(sent);
  RoundResult round{.rate = requests / timer.Seconds()};
  round.SetCosts(before, cluster.ReadMetrics(), requests);

  for (const int id : {1, 2}) {
    const uint64_t weight = Send(cluster, {"GET", StrCat(route, "/items/", id)})["weight"].number();
    if (weight < sent * kLinesPerShape) Die("acknowledged increments were lost");
  }
  return round;
}

}  // namespace trifecta::bench
