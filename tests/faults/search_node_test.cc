// Search nodes stay exact, or within their bound, and return to local searches after each fault.
#include <filesystem>
#include <future>
#include <optional>

#include "net/ring/ring_messages.h"
#include "storage/base/small_file.h"
#include "storage/base/text.h"
#include "tests/faults/freshness_probe.h"
#include "tests/faults/small_disk.h"
#include "tests/faults/verdict.h"
#include "tests/support/catch.h"

namespace trifecta::faults {
namespace {

// Three replicas, of which the last has a bound, and two search nodes.
struct MirroredCluster {
  static constexpr size_t kExact = 3, kBounded = 4;
  static constexpr std::chrono::milliseconds kBound{500};

  static FaultClusterOptions Options() {
    const std::string bound = StrCat("--max-staleness=", kBound.count(), "ms");
    return {.flags = {"--max-shard-words=1000"},
            .gossip_interval = std::chrono::milliseconds(250),
            .node_flags = {
                {2, {bound}}, {kExact, {"--role=search"}}, {kBounded, {"--role=search", bound}}}};
  }

  void Start(const std::vector<size_t>& nodes) {
    for (const size_t node : nodes) cluster.Start(node);
    for (const size_t node : nodes) {
      Expect(Await([&] { return !cluster.Get(node, "/ready").empty(); }), "a node becomes ready");
    }
  }

  void Begin() {
    cluster.StartAll();
    Must(0, {"PUT", "shop", R"({"type":"items"})"});
    Load(0, "first", 20);
    probe.emplace(
        &cluster,
        std::vector<FreshnessProbe::Reader>{
            {1}, {2, kBound}, {kExact}, {kBounded, kBound}, {kBounded, {}, "consistency=quorum"}});
    Start({kExact, kBounded});
    Verify();
  }

  void Expect(bool holds, std::string_view what) {
    if (!holds)
      FAIL("expected that " << what << "\n"
                            << (probe ? probe->violations() : "") << cluster.Logs());
  }

  // Repeats a request that is not served.
  CollectionResponse Must(size_t node, const CollectionRequest& request) {
    CollectionResponse response;
    Await([&] { return !(response = client.Send(node, request)).failed(); });
    Expect(response.ok(), "this succeeds: " + response.description);
    return response;
  }

  // Writes the items below `count`, with ids that fill the journal quickly.
  void Load(size_t node, std::string_view text, size_t count, const std::string& parameters = "",
            size_t value_bytes = 0) {
    std::string lines;
    for (size_t i = 0; i < count; ++i) {
      StrAppend(&lines, R"({"id":")", Id(i), R"(","text":")", text, R"(","weight":)",
                i * 7919 % count, R"(,"value":")", std::string(value_bytes, 'v'), "\"}\n");
    }
    Must(node, {"POST", "shop/bulk" + parameters, lines});
  }
  static std::string Id(size_t i) { return StrCat(i, std::string(900, 'x')); }

  void ExpectExact(size_t node) {
    const std::string search = "shop/search?limit=50&consistency=quorum";
    const CollectionResponse found = Must(node, {"GET", search}), right = Must(0, {"GET", search});
    Expect(found.body == right.body, StrCat(found.description, " equals ", right.description));
  }

  // The search nodes are right at once, and in the end search their own mirrors.
  void Verify() {
    for (const size_t node : {kExact, kBounded}) {
      const auto searches = [&](std::string_view route) {
        return cluster.Metric(node, StrCat("trifecta_searches_total{route=\"", route, "\"}"));
      };
      const auto searches_alone = [&] {
        const bool complete = cluster.Metric(node, "trifecta_mirror_partitions_behind") == 0;
        const double passed_on = searches("sets") + searches("merge"), alone = searches("digest");
        ExpectExact(node);
        return complete && searches("digest") > alone &&
               searches("sets") + searches("merge") == passed_on;
      };
      Expect(Await(searches_alone), StrCat("node ", node, " searches its mirrors"));
    }
    Expect(probe && probe->AwaitReads(), "every node sees new writes");
    REQUIRE((probe ? probe->violations() : "") == "");
  }

  void ExpectWrites() { Expect(probe && probe->AwaitWrites(), "writes continue"); }

  std::string RingFile(size_t node) const { return cluster.data_folder(node) + "/ring"; }
  net::RingState SavedRing(size_t node) const {
    Result<net::RingState> state = InvalidArgument("unread");
    REQUIRE(Await([&] {  // a running node reuses the file's blocks
      const Result<std::string> bytes = ReadSmallFile(RingFile(node), net::kRingBytesMax);
      return bytes.ok() && (state = net::DecodeRingState(*bytes)).ok();
    }));
    return *state;
  }

  FaultCluster cluster{Options()};
  CollectionClient client{&cluster, 0};
  std::optional<FreshnessProbe> probe;
};

TEST_CASE_METHOD(MirroredCluster, "search nodes that were killed or paused return nothing stale",
                 "[mirror][quick]") {
  Begin();
  cluster.Kill(kExact);
  cluster.Pause(kBounded);
  Load(0, "second", 30);
  ExpectWrites();
  cluster.Resume(kBounded);
  Start({kExact});
  Verify();
}

TEST_CASE_METHOD(MirroredCluster,
                 "search nodes survive restarts of replicas, of all nodes, and without their data",
                 "[mirror]") {
  Begin();
  for (const size_t replica : {1, 2}) {
    cluster.Kill(replica);
    Load(kBounded, StrCat("without ", replica), 30);
    ExpectExact(kExact);
    ExpectWrites();
    Start({replica});
  }
  cluster.KillAll();
  Start({kExact, kBounded, 0, 1, 2});
  Verify();
  CHECK(cluster.Stop(kBounded) == 0);
  std::filesystem::remove_all(cluster.data_folder(kBounded));
  Start({kBounded});
  Verify();
}

TEST_CASE_METHOD(MirroredCluster,
                 "search nodes follow a bulk load that splits partitions and overflows the journal",
                 "[mirror]") {
  Begin();
  const double partitions = cluster.Metric(0, "trifecta_partitions");
  cluster.Pause(kBounded);
  Load(kExact, "bulk", 10'000);
  ExpectExact(kExact);
  Expect(Await([&] { return cluster.Metric(0, "trifecta_partitions") > partitions; }),
         "a partition splits");
  cluster.Resume(kBounded);
  ExpectExact(kBounded);
  Verify();
}

TEST_CASE_METHOD(MirroredCluster,
                 "a bounded search shows a publish whole and at once, and a drop too", "[mirror]") {
  Begin();
  const CollectionRequest search{"GET", "shop/search?limit=50"};
  for (const std::string text : {"second", "third"}) {
    const std::string generation(Must(0, {"POST", "shop/generations"}).json["generation"].string());
    Load(0, text, 20, "?generation=" + generation);
    auto publish = std::async(std::launch::async, [&] {
      return CollectionClient(&cluster, 0)
          .Send(0, {"POST", "shop/publish", StrCat(R"({"generation":")", generation, "\"}")});
    });
    for (bool published = false; !published;) {
      published = publish.wait_for(std::chrono::milliseconds(10)) == std::future_status::ready;
      if (published) REQUIRE(publish.get().ok());
      const CollectionResponse response = Must(kBounded, search);
      const JsonValue::Array& results = response.json["results"].array();
      REQUIRE(results.size() == 20);
      const std::string_view expected = published ? text : results[0].string();
      for (const JsonValue& result : results) REQUIRE(result.string() == expected);
    }
  }
  Verify();
  Must(0, {"DELETE", "shop"});
  CHECK(client.Read(kBounded, search.target).Is("collection_not_found"));
}

TEST_CASE_METHOD(
    MirroredCluster,
    "search nodes that miss a delete and the collection of its tombstone revive nothing",
    "[mirror]") {
  // The shortest grace that can be configured is an hour, so the saved rings get a shorter one.
  cluster.StartAll();
  cluster.KillAll();
  for (const size_t node : {0, 1, 2}) {
    net::RingState state = SavedRing(node);
    for (net::RingPtr* saved : {&state.committed, &state.proposed}) {
      if (*saved == nullptr) continue;
      const auto ring = std::make_shared<net::Ring>(**saved);
      ring->tombstone_grace_ms = 5'000;
      *saved = ring;
    }
    REQUIRE(WriteSmallFile(RingFile(node), net::EncodeRingState(state)).ok());
  }
  Begin();
  cluster.Kill(kExact);
  cluster.Pause(kBounded);
  const std::string item = "shop/items/" + Id(7);
  Must(0, {"DELETE", item});
  const auto deleted = std::chrono::system_clock::now() + std::chrono::seconds(1);
  const auto is_collected = [&] {
    const Version horizon{SavedRing(0).committed->horizon, 0};
    return std::chrono::milliseconds(horizon.milliseconds()) > deleted.time_since_epoch();
  };
  Expect(Await(is_collected), "the horizon passes the delete");
  cluster.Resume(kBounded);
  Start({kExact});
  CHECK(client.Read(kBounded, item).Is("item_not_found"));
  Verify();
  CHECK(client.Read(kBounded, item).Is("item_not_found"));
  CHECK(client.Read(0, item + "?consistency=all").Is("item_not_found"));
}

TEST_CASE_METHOD(MirroredCluster,
                 "a search node with a full disk stays right, and catches up when it has room",
                 "[mirror]") {
  if (!CanCut()) return;
  SmallDisk disk(cluster.data_folder(kBounded));
  REQUIRE(disk.mounted());
  Begin();
  disk.Fill();
  const auto is_full = [&] {
    Load(0, "large", 100, "", 16'000);
    return cluster.Metric(kBounded, "trifecta_storage_disk_full") == 1 &&
           cluster.Metric(kBounded, "trifecta_mirror_partitions_behind") > 0;
  };
  Expect(Await(is_full), "the full node falls behind");
  Load(0, "small", 100);
  ExpectExact(kBounded);
  Expect(probe && probe->AwaitReads(), "the full node sees new writes");
  REQUIRE(disk.MakeRoom());
  Verify();
}

TEST_CASE_METHOD(MirroredCluster,
                 "search nodes that are cut off stay ready, and refuse what they cannot promise",
                 "[mirror]") {
  if (!CanCut()) return;
  Begin();
  const CollectionRequest search{"GET", "shop/search"};
  const std::string before = Must(0, search).body;
  FaultNetwork::Get().Part({kExact, kBounded}, {0, 1, 2});
  Load(0, "second", 20);
  ExpectWrites();
  for (const size_t node : {kExact, kBounded}) {
    Expect(cluster.AwaitState(0, node, "down"), "the replicas notice");
    Expect(Await([&] { return client.Send(node, search).status == 503; }), "a search gets 503");
    CHECK(cluster.Get(node, "/ready") != "");
    CHECK(Must(node, {"GET", "shop/search?consistency=one"}).body == before);
  }
  CHECK(cluster.Status(0)["health"].string() == "healthy");
  FaultNetwork::Get().Heal();
  Verify();
}

TEST_CASE("a search node that may be stale answers when it is cut off, and says how stale",
          "[mirror]") {
  if (!CanCut()) return;
  FaultCluster cluster({.node_flags = {{3, {"--role=search", "--when-cut-off=stale"}}}});
  CollectionClient client(&cluster, 0);
  cluster.StartAll();
  REQUIRE(client.Send(0, {"PUT", "shop/items/1", R"({"text":"lamp"})"}).ok());
  cluster.Start(3);
  REQUIRE(Await([&] { return !cluster.Get(3, "/ready").empty(); }));
  // The age, or "fresh". The timeout leaves no time to wait for other nodes.
  const auto age = [&](bool is_algolia) -> std::string {
    net::HttpCall call;
    call.target = "/api/v1/collections/shop/search?q=la&timeout=1s";
    if (is_algolia) {
      call.method = "POST";
      call.target = "/1/indexes/shop/query?timeout=1s";
      call.body = R"({"query":"la"})";
    }
    const auto reply = net::HttpClient(cluster.endpoint(3), {}).Send(call);
    if (!reply.ok() || reply->body.find("lamp") == std::string::npos) return "failed";
    const std::string_view header = reply->Header("trifecta-staleness");
    return header.empty() ? "fresh" : std::string(header);
  };
  REQUIRE(Await([&] { return age(false) == "fresh"; }));
  FaultNetwork::Get().Part({3}, {0, 1, 2});
  REQUIRE(Await([&] { return cluster.Metric(3, "trifecta_mirror_partitions_behind") > 0; }));
  for (const bool is_algolia : {false, true}) CHECK(std::atoi(age(is_algolia).c_str()) > 2'000);
  CHECK(client.Send(3, {"GET", "shop/search?consistency=quorum"}).status == 503);
  CHECK(client.Send(3, {"GET", "shop/items/1"}).status == 503);
  FaultNetwork::Get().Heal();
  CHECK(Await([&] { return age(false) == "fresh"; }));
}

TEST_CASE_METHOD(MirroredCluster, "one outdated replica does not make a search node fresh",
                 "[mirror]") {
  if (!CanCut()) return;
  Begin();
  FaultNetwork::Get().Part({2, kExact, kBounded}, {0, 1});
  for (const size_t node : {size_t{2}, kExact, kBounded}) {
    ExpectWrites();
    Expect(Await([&] {
             return client.Send(node, {"GET", "probe/search"}).status == 503;
           }),
           "a search gets 503");
  }
  FaultNetwork::Get().Heal();
  Verify();
}

}  // namespace
}  // namespace trifecta::faults
