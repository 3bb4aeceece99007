// Each acknowledged write shows on every other node at once, while read leases are in use.
#include <atomic>
#include <future>

#include "storage/base/text.h"
#include "tests/faults/collection_client.h"
#include "tests/faults/verdict.h"
#include "tests/support/catch.h"

namespace trifecta::faults {
namespace {

constexpr std::string_view kLocalSearches = R"(trifecta_searches_total{route="local"})",
                           kLeaseWaits = "trifecta_read_lease_waits_total";

// Node 0 takes one write after the other. Nodes 1 and 2 are searched after each, and so hold
// leases.
struct ReadAfterWrite {
  ReadAfterWrite() {
    cluster.StartAll();
    REQUIRE(client.Send(0, {"PUT", "leases", R"({"type":"words"})"}).ok());
    writer = std::jthread([this](const std::stop_token& stop) { Write(stop); });
    AwaitLeases();
  }

  // Plain writes and updates take turns.
  void Write(const std::stop_token& stop) {
    CollectionClient own(&cluster, 0);
    for (uint64_t step = 1; !stop.stop_requested(); ++step) {
      const CollectionResponse written = own.Send(
          0,
          {step % 2 == 0 ? "PATCH" : "PUT", "leases/words/w", StrCat(R"({"weight":)", step, "}")});
      if (!written.ok()) continue;
      acknowledged = step;
      for (const size_t node : {1, 2}) {
        if (cluster.disturbances(node) % 2 == 0) Check(&own, node, step);
      }
    }
  }
  void Check(CollectionClient* by, size_t node, uint64_t step) {
    const CollectionResponse found = by->Send(node, {"GET", "leases/search?q=w&weights=true"});
    if (found.ok() && found.json["weights"].array().at(0).number() < step)
      violations.Add(StrCat("step ", step, " is missing from ", found.description));
  }

  void AwaitSteps(uint64_t count) const {
    const uint64_t goal = acknowledged + count;
    REQUIRE(Await([&] { return acknowledged >= goal; }));
  }
  void AwaitLeases() {
    for (const size_t node : {1, 2}) {
      const double goal = cluster.Metric(node, kLocalSearches) + 20;
      REQUIRE(Await([&] { return cluster.Metric(node, kLocalSearches) >= goal; }));
    }
  }
  void End() {
    AwaitLeases();
    writer = {};
    CHECK(violations.Text() == "");
  }

  FaultCluster cluster{{}};
  CollectionClient client{&cluster, 0};
  Violations violations;
  std::atomic<uint64_t> acknowledged = 0;
  std::jthread writer;
};

// Each of the two nodes is a holder, and the other's grantor or that of node 0.
TEST_CASE_METHOD(ReadAfterWrite, "searches stay exact while holders and grantors are paused",
                 "[lease]") {
  for (const size_t node : {1, 2, 1}) {
    cluster.Pause(node);
    AwaitSteps(5);
    // This search is waiting when the node resumes, before any write.
    const uint64_t step = acknowledged;
    auto search = std::async(std::launch::async, [&] { Check(&client, node, step); });
    AwaitSteps(5);
    cluster.Resume(node);
    search.get();
    AwaitLeases();
  }
  CHECK(cluster.Metric(0, kLeaseWaits) > 0);
  End();
}

TEST_CASE_METHOD(ReadAfterWrite, "searches stay exact while holders and grantors are killed",
                 "[lease]") {
  for (const size_t node : {1, 2, 1, 2}) {
    cluster.Kill(node);
    if (node == 1) AwaitSteps(5);
    cluster.Start(node);
    REQUIRE(cluster.AwaitReady(node));
    AwaitLeases();
  }
  End();
}

TEST_CASE_METHOD(ReadAfterWrite, "a holder that a coordinator cannot reach loses its lease",
                 "[lease]") {
  if (!CanCut()) return;
  FaultNetwork::Get().CutRequests(0, 1);
  AwaitSteps(200);
  const double waits = cluster.Metric(0, kLeaseWaits);
  CHECK(waits > 0);
  CHECK(waits < 20);
  FaultNetwork::Get().Heal();
  End();
}

TEST_CASE_METHOD(ReadAfterWrite, "no write waits for the lease of a node that is stopped",
                 "[lease]") {
  const double waits = cluster.Metric(0, kLeaseWaits);
  CHECK(cluster.Stop(1) == 0);
  AwaitSteps(20);
  CHECK(cluster.Metric(0, kLeaseWaits) == waits);
  writer = {};
  CHECK(violations.Text() == "");
}

TEST_CASE("a repeated deletion by prefix also covers what only one replica has deleted",
          "[lease]") {
  FaultNetwork& network = FaultNetwork::Get();
  if (!CanCut()) return;
  FaultCluster cluster({});
  cluster.StartAll();
  CollectionClient client(&cluster, 0);
  REQUIRE(client.Send(0, {"PUT", "paths/words/old?consistency=all"}).ok());
  for (const size_t node : {1, 2}) cluster.Pause(node);
  REQUIRE(client.Send(0, {"DELETE", "paths/words/old?timeout=100ms"}).unknown());
  for (const size_t node : {1, 2}) cluster.Kill(node);
  // They must not fetch the tombstone while they warm up.
  network.Part({0}, {1, 2});
  for (const size_t node : {1, 2}) cluster.Start(node);
  for (const size_t node : {1, 2})
    REQUIRE(Await([&] { return client.Send(node, {"GET", "paths/words/old"}).ok(); }));
  REQUIRE(client.Send(0, {"GET", "paths/words/old?consistency=one"}).status == 404);
  network.Heal();
  REQUIRE(Await([&] { return client.Send(0, {"DELETE", "paths/words?prefix=o"}).ok(); }));
  cluster.Kill(0);
  CollectionResponse found;
  REQUIRE(Await([&] { return (found = client.Send(1, {"GET", "paths/search?q=o"})).ok(); }));
  CHECK(found.body == R"({"results":[]})");
}

}  // namespace
}  // namespace trifecta::faults
