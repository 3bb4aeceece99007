// Failed writes do not come back, and one wrong clock changes no result.
#include <algorithm>
#include <thread>

#include "storage/base/text.h"
#include "tests/faults/collection_client.h"
#include "tests/faults/settable_clock.h"
#include "tests/faults/verdict.h"
#include "tests/support/catch.h"
#include "tests/support/process.h"

namespace trifecta::faults {
namespace {

// Gossip is slow, so that a node that is cut off still sends writes.
struct ScriptedCluster {
  explicit ScriptedCluster(std::chrono::seconds request_timeout = std::chrono::seconds(3))
      : cluster({.gossip_interval = std::chrono::seconds(1), .request_timeout = request_timeout}) {}

  test::ProcessResult Cli(const std::string& nodes,
                          const std::vector<std::string>& arguments) const {
    test::ProcessOptions cli;
    cli.command = {StrCat(TRIFECTA_BIN, "/trifecta"), "--node", nodes};
    cli.command.insert(cli.command.end(), arguments.begin(), arguments.end());
    return test::Run(cli);
  }
  std::string FirstTwo() const { return StrCat(cluster.address(0), ",", cluster.address(1)); }
  bool HasNote(size_t node, std::string_view start) {
    const JsonValue status = cluster.Status(node);
    return std::ranges::any_of(status["notes"].array(), [&](const JsonValue& note) {
      return note.string().starts_with(start);
    });
  }
  void StartWithClockAt(size_t wrong) {
    for (size_t node = 0; node < 3; ++node) {
      node == wrong ? cluster.Start(node, clock.Environment()) : cluster.Start(node);
    }
    REQUIRE(cluster.AwaitWhole().empty());
  }
  JsonValue Must(size_t node, const CollectionRequest& request) {
    CollectionResponse response = client.Send(node, request);
    INFO(response.description);
    REQUIRE(response.status / 100 == 2);
    return std::move(response.json);
  }
  // Heals the network. Whether a lookup still gives the same once retransmissions and hints are
  // over.
  bool Outlasts(const std::string& target) {
    const auto read = [&] {
      const CollectionResponse response = client.Read(2, target + "?consistency=all");
      return response.ok() ? response.body : "";
    };
    const CollectionResponse before = client.Read(2, target);
    FaultNetwork::Get().Heal();
    return !Await([&] { return read() != (before.ok() ? before.body : ""); },
                  std::chrono::seconds(6));
  }

  SettableClock clock;
  FaultCluster cluster;
  CollectionClient client{&cluster, 0};
};

TEST_CASE_METHOD(ScriptedCluster, "an add that the CLI has abandoned undoes no delete", "[late]") {
  if (!CanCut()) return;
  cluster.StartAll();
  FaultNetwork::Get().Swallow(0, 800);
  const test::ProcessResult added =
      Cli(FirstTwo(), {"-C", "shop", "add", "lamp", "--value", std::string(800, 'x')});
  INFO(added.error);
  REQUIRE(added.status == 0);
  Must(2, {"DELETE", "shop/words/lamp"});
  CHECK(Outlasts("shop/words/lamp"));
}

// Nodes wait longer than their clients.
struct PatientCluster : ScriptedCluster {
  PatientCluster() : ScriptedCluster(std::chrono::seconds(10)) {}
};

TEST_CASE_METHOD(PatientCluster,
                 "an add that the CLI repeats beside a cut-off node undoes no delete", "[late]") {
  if (!CanCut()) return;
  cluster.StartAll();
  Must(0, {"PUT", "shop/words/desk"});
  FaultNetwork::Get().Part({0}, {1, 2});
  REQUIRE(Cli(FirstTwo(), {"-C", "shop", "add", "lamp"}).status == 0);
  Must(1, {"DELETE", "shop/words/lamp"});
  CHECK(Outlasts("shop/words/lamp"));
}

TEST_CASE_METHOD(PatientCluster, "no kind of write undoes a later one after its client has left",
                 "[late]") {
  if (!CanCut()) return;
  const CollectionRequest write = GENERATE(values<CollectionRequest>(
      {{"PUT", "shop/items/1", R"({"text":"abandoned","weight":1})"},
       {"PUT", "shop/items/1", R"({"text":"abandoned"})"},
       {"PATCH", "shop/items/1", R"({"text":"abandoned"})"},
       {"DELETE", "shop/items/1"},
       {"POST", "shop/bulk", R"({"id":"1","text":"abandoned","weight":1})"}}));
  INFO(write.method << " " << write.target << " " << write.body);
  cluster.StartAll();
  Must(0, {"PUT", "shop/items/1", R"({"text":"first"})"});
  FaultNetwork::Get().Part({0}, {1, 2});
  net::HttpCall call;
  call.method = write.method;
  call.target = "/api/v1/collections/" + write.target;
  call.body = write.body;
  call.headers = {
      {"Content-Type", write.method == "POST" ? "application/x-ndjson" : "application/json"}};
  call.timeout = std::chrono::milliseconds(700);
  REQUIRE_FALSE(net::HttpClient(cluster.endpoint(0), {}).Send(call).ok());
  REQUIRE(Await([&] { return client.Send(1, write).ok(); }));
  Must(1, {"PUT", "shop/items/1", R"({"text":"later","weight":2})"});
  CHECK(Outlasts("shop/items/1"));
}

TEST_CASE_METHOD(ScriptedCluster, "a node that starts cut off with a fast clock undoes no write",
                 "[late][clock]") {
  if (!CanCut() || !SettableClock::IsAvailable()) return;
  cluster.StartAll();
  FaultNetwork::Get().Part({2}, {0, 1});
  cluster.Kill(2);
  clock.Set("+1h");
  cluster.Start(2, clock.Environment());
  REQUIRE(Await([&] { return !cluster.Get(2, "/ready").empty(); }));
  const auto weigh = [&](size_t node, const char* weight) {
    return Cli(cluster.address(node), {"add", "lamp", "--weight", weight}).status;
  };
  REQUIRE(weigh(2, "1") != 0);
  REQUIRE((weigh(0, "1") == 0 && weigh(0, "2") == 0));
  FaultNetwork::Get().Heal();
  REQUIRE(cluster.AwaitWhole().empty());
  CHECK(cluster.Get(2, "/api/v1/words/lamp?consistency=all").find(R"("weight":2)") !=
        std::string::npos);
  for (size_t node = 0; node < 3; ++node) CHECK_FALSE(HasNote(node, "versions are"));
}

TEST_CASE_METHOD(ScriptedCluster, "a wrong year on all nodes deletes nothing until it is confirmed",
                 "[late][clock]") {
  if (!SettableClock::IsAvailable()) return;
  const auto start_all = [&] {
    for (size_t node = 0; node < 3; ++node) cluster.Start(node, clock.Environment());
    REQUIRE(cluster.AwaitWhole().empty());
  };
  const auto are_suspended = [&](bool expected) {
    return Await([&] { return HasNote(0, "expiry is suspended") == expected; });
  };
  const auto count = [&] { return client.Read(1, "shop/count").json["count"].number(); };
  start_all();
  Must(0, {"POST", "shop/words", R"({"word":"lamp","ttl":2592000})"});
  const bool restarts = GENERATE(false, true);
  if (restarts) cluster.KillAll();
  clock.Set("+365d");
  if (restarts) start_all();
  REQUIRE(are_suspended(true));
  CHECK(Await([&] { return client.Send(0, {"GET", "shop/words/lamp"}).status == 404; }));
  CHECK_FALSE(Await([&] { return count() != 1; }, std::chrono::seconds(5)));
  clock.Set("+0");
  REQUIRE(are_suspended(false));
  Must(0, {"GET", "shop/words/lamp"});
  CHECK_FALSE(HasNote(0, "versions are"));
  clock.Set("+365d");
  for (size_t node = 0; node < 3; ++node)
    REQUIRE(Await([&] { return client.Send(node, {"GET", "shop/words/lamp"}).status == 404; }));
  CHECK(Cli(cluster.address(2), {"cluster", "resume-expiry"}).status == 0);
  CHECK_FALSE(HasNote(0, "expiry is suspended"));
  CHECK(Await([&] { return count() == 0; }));
  cluster.Kill(0);
  CHECK(Cli(cluster.address(2), {"cluster", "resume-expiry"}).status == 6);
}

TEST_CASE_METHOD(ScriptedCluster, "a failed patch that was repeated undoes no later one",
                 "[late]") {
  if (!CanCut()) return;
  cluster.StartAll();
  Must(0, {"PUT", "shop/items/1", R"({"text":"v0","weight":0})"});
  for (size_t cut = 0; cut < 2; ++cut) {  // at least one of them forwards
    for (size_t node = 0; node < 3; ++node)
      Must(node, {"POST", "shop/items", R"({"id":"1","increment":1})"});
    FaultNetwork::Get().Part({cut}, {1 - cut, 2});
    const CollectionRequest patch{"PATCH", "shop/items/1", R"({"text":"v1"})"};
    REQUIRE(client.Send(cut, patch).status == 503);
    REQUIRE(Await([&] { return client.Send(2, patch).ok(); }));
    Must(2, {"PATCH", "shop/items/1", R"({"text":"v2"})"});
    CHECK(Outlasts("shop/items/1"));
  }
}

TEST_CASE_METHOD(ScriptedCluster, "after a jump of a clock, a failed write undoes no later one",
                 "[late][clock]") {
  if (!CanCut() || !SettableClock::IsAvailable()) return;
  StartWithClockAt(1);
  const auto put = [](std::string_view id, std::string_view text) {
    return CollectionRequest{"PUT", StrCat("shop/items/", id),
                             StrCat(R"({"weight":1,"text":")", text, "\"}")};
  };
  Must(0, put("z", "z"));
  clock.Set(GENERATE("+1h", "+365d"));
  Must(1, put("z", "z"));
  clock.Set("+0");
  for (size_t node = 0; node < 3; ++node) Must(node, put("z", "z"));
  for (int i = 0; i < 10; ++i) Must(0, put("z", "z"));  // if versions only count, node 0 now leads
  FaultNetwork::Get().Part({0}, {1, 2});
  REQUIRE(client.Send(0, put("f?timeout=200ms", "failed")).unknown());
  Must(2, put("f", "failed"));
  Must(2, put("f", "later"));
  CHECK(Outlasts("shop/items/f"));
}

TEST_CASE_METHOD(ScriptedCluster,
                 "a clock that is wrong from the start changes no weight and no generation",
                 "[late][clock]") {
  if (!SettableClock::IsAvailable()) return;
  const auto [wrong, offset] =
      GENERATE(table<size_t, const char*>({{0, "+1h"}, {1, "-1h"}, {2, "+365d"}}));
  const size_t right = (wrong + 1) % 3;
  clock.Set(offset);
  StartWithClockAt(wrong);
  Must(right, {"PUT", "hot", R"({"type":"items","half_life":"1h"})"});
  Must(wrong, {"PUT", "hot/items/1", R"({"text":"a","weight":10})"});
  Must(wrong, {"POST", "hot/items", R"({"id":"1","increment":10})"});
  for (size_t node = 0; node < 3; ++node)
    CHECK(Must(node, {"GET", "hot/items/1"})["weight"].number() == 20);

  const std::string generation(Must(wrong, {"POST", "shop/generations"})["generation"].string());
  Must(wrong, {"PUT", "shop/words/before-drop?generation=" + generation});
  Must(right, {"PUT", "shop/words/any"});
  Must(right, {"DELETE", "shop"});
  CHECK(
      client.Send(right, {"POST", "shop/publish", StrCat(R"({"generation":")", generation, "\"}")})
          .status == 409);

  const std::string named = "the clock of node " + cluster.address(wrong);
  CHECK(Await([&] {
    const JsonValue status = cluster.Status(right);
    return status["notes"].array().size() == 1 &&
           status["notes"].array()[0].string().starts_with(named);
  }));
}

TEST_CASE_METHOD(ScriptedCluster,
                 "rewrites with consistency=one lose no increment, and need no quorum",
                 "[quick][late]") {
  cluster.StartAll();
  const CollectionRequest rewrite{"PUT", "shop/items/1?consistency=one&timeout=20s",
                                  R"({"text":"a"})"};
  Must(0, rewrite);
  {
    const std::jthread rewrites([&](const std::stop_token& stop) {
      CollectionClient other(&cluster, 1);
      while (!stop.stop_requested()) other.Send(rewrite);
    });
    for (size_t i = 0; i < 100; ++i)
      Must(i % 3, {"POST", "shop/items", R"({"id":"1","increment":1})"});
  }
  CHECK(Must(0, {"GET", "shop/items/1"})["weight"].number() == 100);
  cluster.Kill(1);
  cluster.Kill(2);
  net::HttpCall block;
  block.method = "POST";
  block.target = "/api/v1/words?consistency=one&timeout=20s";
  block.headers = {{"Content-Type", "application/json"}};
  block.body = R"({"word":"spam","blocked":true})";
  const Result<net::HttpReply> reply = net::HttpClient(cluster.endpoint(0), {}).Send(block);
  CHECK((reply.ok() && reply->status == 200));
}

}  // namespace
}  // namespace trifecta::faults
