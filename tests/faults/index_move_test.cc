// Moves whose coordinator is killed at each step, or whose source is written through other nodes.
#include <atomic>
#include <future>
#include <string>
#include <vector>

#include "storage/base/text.h"
#include "tests/faults/collection_client.h"
#include "tests/support/catch.h"

namespace trifecta::faults {
namespace {

class NightlyMove {
 public:
  static constexpr size_t kRecords = 6'000;

  NightlyMove() { cluster.StartAll(); }

  void Fill(std::string_view index, std::string_view name) {
    std::vector<std::string> requests;
    requests.reserve(kRecords);
    for (size_t i = 0; i < kRecords; ++i) {
      requests.push_back(StrCat(R"({"action":"addObject","body":{"objectID":)", i, R"(,"name":")",
                                name, R"(","padding":")", std::string(500, '-'), "\"}}"));
    }
    Must({"POST", StrCat("/1/indexes/", index, "/batch"),
          StrCat(R"({"requests":[)", StrJoin(requests, ","), "]}")});
  }

  CollectionResponse Must(const CollectionRequest& request) {
    CollectionResponse response;
    Await([&] { return !(response = client.Send(1, request)).failed(); });
    INFO(response.description);
    REQUIRE(response.ok());
    return response;
  }

  // The one name that the destination's records have. Its first and last ones are written far
  // apart.
  std::string NameOfAll() {
    const JsonValue found =
        Must(
            {"POST", "/1/indexes/*/objects",
             R"({"requests":[{"indexName":"shop","objectID":"0"},{"indexName":"shop","objectID":"999"}]})"})
            .json["results"];
    REQUIRE(found.array().at(0)["name"].string() == found.array().at(1)["name"].string());
    REQUIRE(client.Read(1, "shop").json["count"].number() == kRecords);
    return std::string(found.array()[0]["name"].string());
  }
  bool HasSource() { return client.Read(1, "tmp").ok(); }

  FaultCluster cluster{{}};
  CollectionClient client{&cluster, 1};
};

TEST_CASE(
    "a move whose coordinator is killed leaves both indexes whole, and another node finishes it",
    "[quick]") {
  const CollectionRequest move{"POST", "/1/indexes/tmp/operation",
                               R"({"operation":"move","destination":"shop"})"};
  NightlyMove shop;
  std::string old_name = "first";
  shop.Fill("shop", old_name);
  for (const std::string step : {"copying", "published", "dropped"}) {
    INFO(step);
    shop.Fill("tmp", step);
    const double words = shop.cluster.Metric(1, "trifecta_words");
    auto first = std::async(std::launch::async,
                            [&] { return CollectionClient(&shop.cluster, 2).Send(0, move); });
    REQUIRE(Await([&] {
      if (step == "copying") return shop.cluster.Metric(1, "trifecta_words") > words + 1'000;
      return step == "published" ? shop.NameOfAll() == step : !shop.HasSource();
    }));
    shop.cluster.Kill(0);
    first.wait();
    const std::string name = shop.NameOfAll();
    CHECK((name == step || (name == old_name && shop.HasSource())));
    shop.Must(move);
    CHECK(shop.NameOfAll() == step);
    CHECK_FALSE(shop.HasSource());
    old_name = step;
    shop.cluster.Start(0);
    REQUIRE(shop.cluster.AwaitReady(0));
  }
}

TEST_CASE("the seal of a move whose coordinator is killed is named, and lifts within a minute") {
  NightlyMove shop;
  shop.Fill("tmp", "first");
  auto moved = std::async(std::launch::async, [&] {
    return CollectionClient(&shop.cluster, 2)
        .Send(0,
              {"POST", "/1/indexes/tmp/operation", R"({"operation":"move","destination":"shop"})"});
  });
  REQUIRE(Await([&] {
    return shop.client.Send(1, {"GET", "/api/v1/collections"}).body.find("moving_to") !=
           std::string::npos;
  }));
  shop.cluster.Kill(0);
  moved.wait();
  CHECK(Await([&] {
    return shop.client.Send(1, {"GET", "/api/v1/cluster"}).body.find("'tmp' is sealed") !=
           std::string::npos;
  }));
  const auto takes_writes = [&] {
    return shop.client.Send(1, {"PUT", "/1/indexes/tmp/late", R"({"name":"late"})"}).ok();
  };
  CHECK(Await(takes_writes, std::chrono::minutes(1)));
  CHECK(shop.Must({"GET", "tmp"}).json["count"].number() == NightlyMove::kRecords + 1);
}

TEST_CASE("a move loses no acknowledged write to its source", "[quick]") {
  NightlyMove shop;
  shop.Fill("tmp", "first");
  std::atomic<bool> has_moved = false;
  std::atomic<size_t> refused = 0;
  const auto write_through = [&](size_t node) {
    CollectionClient client(&shop.cluster, node);
    std::vector<std::string> acknowledged;
    for (size_t i = 0; !has_moved; ++i) {
      const std::string id = StrCat(i, "-", node);
      const CollectionResponse response = client.Send(
          node, node == 1 ? CollectionRequest{"PUT", "/1/indexes/tmp/" + id, R"({"name":"late"})"}
                          : CollectionRequest{"POST", "tmp/items",
                                              StrCat(R"({"id":")", id, R"(","text":"late"})")});
      if (response.ok()) acknowledged.push_back(id);
      refused += response.status == 409 ? 1 : 0;
    }
    return acknowledged;
  };
  std::future<std::vector<std::string>> writers[] = {
      std::async(std::launch::async, write_through, 1),
      std::async(std::launch::async, write_through, 2)};
  CollectionRequest move{"POST", "/1/indexes/tmp/operation",
                         R"({"operation":"move","destination":"shop"})"};
  // A retry after an unseen success would move the source that the writers have created again.
  move.extra_time = std::chrono::minutes(3);
  CollectionResponse moved;
  Await([&] { return !(moved = shop.client.Send(0, move)).failed(); });
  has_moved = true;
  for (const auto& writer : writers) writer.wait();
  INFO(moved.description);
  REQUIRE(moved.ok());
  CHECK(refused > 0);
  // A write after the drop has created the source again.
  const std::string stored =
      shop.client.Read(0, "shop/export").body + shop.client.Read(0, "tmp/export").body;
  for (auto& writer : writers) {
    std::vector<std::string> ids = writer.get();
    CHECK_FALSE(ids.empty());
    std::erase_if(ids, [&](const std::string& id) {
      return stored.find(StrCat(R"("id":")", id, '"')) != std::string::npos;
    });
    CHECK(StrJoin(ids, " ").empty());
  }
}

}  // namespace
}  // namespace trifecta::faults
