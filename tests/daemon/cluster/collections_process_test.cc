// Collections, values and conditional inserts on a cluster of real daemons.
#include <algorithm>
#include <array>
#include <atomic>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "storage/base/text.h"
#include "tests/daemon/cluster/node_process.h"
#include "tests/support/await.h"
#include "tests/support/catch.h"

namespace trifecta::test {
namespace {

struct CollectionsCluster {
  CollectionsCluster() {
    nodes[0] = StartNode("a");
    nodes[1] = StartNode("b", nodes[0]->address());
    nodes[2] = StartNode("c", nodes[0]->address());
    for (const auto& node : nodes) REQUIRE(GetUntil(*node, "/api/v1/cluster", R"("copies":3)"));
  }

  // `target` follows /api/v1/collections/.
  auto Send(size_t node, const char* method, const std::string& target,
            const std::string& body = "", const std::string& headers = "") const {
    return RawClient(nodes[node]->port())
        .Ask(method, "/api/v1/collections/" + target,
             StrCat(headers, "Content-Length: ", body.size(), "\r\n"), body);
  }

  std::array<std::unique_ptr<DaemonProcess>, 3> nodes;
};

TEST_CASE("Every node sees a drop once it is acknowledged, and the space returns by itself") {
  const CollectionsCluster cluster;
  CHECK(cluster.Send(1, "GET", "shop").status == 404);
  REQUIRE(cluster.Send(0, "POST", "shop/bulk", "lamp\nlantern\nladder\n").status == 200);
  CHECK(GetUntil(*cluster.nodes[1], "/api/v1/cluster", R"("lexicon":"","words":3,)"));
  std::atomic<bool> dropped = false;
  std::thread drop([&] {
    (void)cluster.Send(0, "DELETE", "shop");
    dropped = true;
  });
  // The other nodes hold a lease for as long as they can.
  const bool ended = Await(
      [&] {
        for (const size_t node : {1, 2}) (void)cluster.Send(node, "GET", "shop/count");
        return dropped.load();
      },
      kPatience);
  drop.join();
  REQUIRE(ended);
  for (size_t node = 0; node < 3; ++node) {
    CHECK(cluster.Send(node, "GET", "shop/search?consistency=one").status == 404);
  }
  for (const auto& node : cluster.nodes) {
    // The catalog record stays.
    CHECK(Await([&] { return Has(Get(*node, "/metrics"), "\ntrifecta_words 1\n"); }, kPatience));
    CHECK_FALSE(Has(node->process().Error(), "DELETE /api/v1/collections/shop, 200 after 25"));
  }
}

TEST_CASE("Of conditional inserts that race on all nodes exactly one wins, and its value stands") {
  constexpr size_t kRaces = 30;
  const CollectionsCluster cluster;
  std::array<std::array<int, 3>, kRaces> statuses{};
  std::vector<std::thread> clients;
  for (size_t node = 0; node < 3; ++node) {
    clients.emplace_back([&, node] {
      for (size_t race = 0; race < kRaces; ++race) {
        statuses[race][node] = cluster
                                   .Send(node, "PUT", StrCat("links/words/", race),
                                         StrCat(R"({"value":)", node, "}"), "If-None-Match: *\r\n")
                                   .status;
      }
    });
  }
  for (std::thread& client : clients) client.join();
  for (size_t race = 0; race < kRaces; ++race) {
    CAPTURE(statuses[race]);
    REQUIRE(std::ranges::count(statuses[race], 412) == 2);
    const auto winner = std::ranges::find(statuses[race], 200) - statuses[race].begin();
    CHECK(cluster.Send(race % 3, "GET", StrCat("links/words/", race)).body ==
          StrCat(R"({"word":")", race, R"(","weight":0,"value":)", winner, "}"));
  }
}

TEST_CASE("A batch of increments keeps values that together exceed a message") {
  constexpr int kWords = 2'200;
  const CollectionsCluster cluster;
  const std::string value = StrCat('"', std::string(4'094, 'v'), '"');
  std::string entries, words;
  for (int i = 0; i < kWords; ++i) {
    StrAppend(&entries, R"({"word":"w)", i, R"(","value":)", value, "}\n");
    StrAppend(&words, "w", i, "\n");
  }
  const std::string ndjson = "Content-Type: application/x-ndjson\r\n";
  REQUIRE(cluster.Send(0, "POST", "big/bulk", entries, ndjson).status == 200);
  const auto incremented = cluster.Send(1, "POST", "big/bulk?op=increment", words);
  CAPTURE(incremented.body);
  CHECK(Has(incremented.body, R"("existing":2200)"));
  for (const char* word : {"w0", "w2199"}) {
    CHECK(cluster.Send(2, "GET", StrCat("big/words/", word)).body ==
          StrCat(R"({"word":")", word, R"(","weight":1,"value":)", value, "}"));
  }
}

TEST_CASE("Without a quorum of the catalog, only reads with consistency=one use the last record") {
  CollectionsCluster cluster;
  REQUIRE(cluster.Send(0, "POST", "shop/bulk?consistency=all", "lamp\n").status == 200);
  CHECK(cluster.nodes[1]->Stop().status == 0);
  CHECK(cluster.nodes[2]->Stop().status == 0);
  CHECK(GetUntil(*cluster.nodes[0], "/api/v1/collections/shop/search", "cannot read the catalog"));
  CHECK(cluster.Send(0, "GET", "shop/search?consistency=one").body == R"({"results":["lamp"]})");
  CHECK(cluster.Send(0, "PUT", "shop/words/desk?consistency=one").status == 503);
}

}  // namespace
}  // namespace trifecta::test
