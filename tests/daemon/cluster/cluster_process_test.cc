// Several real trifectad on this machine's loopback, which become one cluster.
#include <algorithm>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "daemon/data_folder.h"
#include "storage/base/text.h"
#include "storage/json/json.h"
#include "tests/daemon/cluster/node_process.h"
#include "tests/support/await.h"
#include "tests/support/catch.h"
#include "tests/support/copy_folder.h"
#include "tests/support/daemon_process.h"
#include "tests/support/process.h"
#include "tests/support/raw_client.h"
#include "tests/support/temp_dir.h"

namespace trifecta::test {
namespace {

RawAnswer Post(DaemonProcess& node, const std::string& path, const std::string& body) {
  return RawClient(node.port())
      .Ask("POST", path, StrCat("Content-Length: ", body.size(), "\r\n"), body);
}

int Add(DaemonProcess& node, const std::string& word) {
  return Post(node, "/api/v1/words", StrCat("{\"word\":\"", word, "\"}")).status;
}

TEST_CASE("the log says which node a slow request has waited for") {
  DaemonProcessOptions options;
  options.flags = {"--partitions", "16", "--gossip-interval", "300ms", "--slow-request", "20ms"};
  DaemonProcess first(options);
  REQUIRE(first.running());
  options.flags.insert(options.flags.end(), {"--seeds", first.address()});
  DaemonProcess second(options);
  REQUIRE(second.running());
  second.process().Signal(SIGSTOP);
  const RawAnswer answer =
      RawClient(first.port())
          .Ask("GET", "/api/v1/count?consistency=all&timeout=100ms&timing=true",
               "X-Request-Id: web-17\r\n");
  second.process().Signal(SIGCONT);
  CHECK(answer.status == 503);
  CHECK(answer.headers.at("x-request-id") == "web-17");
  CHECK(Has(answer.headers.at("server-timing"), StrCat("desc=\"", second.address())));
  const std::string line = first.process().WaitForError("slow request web-17: ");
  CHECK(Has(line, "GET /api/v1/count?consistency=all&timeout=100ms&timing=true, 503 after "));
  CHECK(Has(line, StrCat(", ", second.address(), " ")));
}

TEST_CASE("nodes become one cluster, and each answers for the whole of it") {
  const auto first = StartNode("a");
  REQUIRE(first->running());
  CHECK(Add(*first, "trial") == 200);
  const auto second = StartNode("b", first->address());
  REQUIRE(second->running());
  CHECK(Add(*second, "triathlon") == 200);
  const auto third = StartNode("c", StrCat(first->address(), ",", second->address()));
  REQUIRE(third->running());
  CHECK(Add(*third, "tribe") == 200);
  for (DaemonProcess* node : {first.get(), second.get(), third.get()}) {
    CHECK(Get(*node, "/search?q=tri") == R"({"results":["trial","triathlon","tribe"]})");
    CHECK(Get(*node, "/api/v1/count?q=tri") == R"({"prefix":"tri","count":3})");
    CHECK(Has(Get(*node, "/api/v1/cluster"), R"("copies":3)"));
  }
  // What was written to one node alone is on all of them now.
  CHECK(RawClient(third->port()).Get("/api/v1/words/trial?consistency=all").status == 200);

  SECTION("with one of them killed the others go on, and it is back when it is started again") {
    third->Kill();
    for (DaemonProcess* node : {first.get(), second.get()}) {
      CHECK(Add(*node, "trick") == 200);
      CHECK(Get(*node, "/search?q=tric") == R"({"results":["trick"]})");
    }
    // On another port: it tells the others.
    third->Start();
    REQUIRE(third->running());
    CHECK(Get(*third, "/search?q=tric") == R"({"results":["trick"]})");
    CHECK(GetUntil(*first, "/api/v1/cluster", third->address()));
  }
  SECTION("with one of them killed others add to the weights that it added to") {
    third->Kill();
    for (char letter = 'a'; letter <= 'z'; ++letter) {
      const RawAnswer added =
          Post(*first, "/api/v1/words", StrCat(R"({"word":")", letter, R"(","increment":1})"));
      INFO(added.body);
      CHECK(added.status == 200);
    }
  }
  SECTION("with two of them killed writes are refused at once, and none is acknowledged") {
    second->Kill();
    third->Kill();
    const RawAnswer refused = Post(*first, "/api/v1/words", R"({"word":"trick"})");
    CHECK(refused.status == 503);
    CHECK(Has(refused.body, R"("outcome":"unknown")"));
    CHECK(RawClient(first->port()).Get("/search?q=tri&consistency=one").status == 200);
  }
  SECTION("all of them stop cleanly and come back with everything") {
    for (DaemonProcess* node : {third.get(), first.get(), second.get()}) {
      CHECK(node->Stop().status == 0);
    }
    for (DaemonProcess* node : {second.get(), first.get()}) {
      node->Start();
      REQUIRE(node->running());
    }
  }
}

TEST_CASE("a node that is told other quorums goes by those of its cluster, and says so") {
  const auto first = StartNode("a");
  const auto second = StartNode("b", first->address());
  DaemonProcessOptions options;
  options.flags = {"--seeds", first->address(), "--gossip-interval", "100ms", "--partitions", "16"};
  for (const char* key : {"--replication-factor", "--read-quorum", "--write-quorum"}) {
    options.flags.insert(options.flags.end(), {key, "1"});
  }
  DaemonProcess third(std::move(options));
  REQUIRE(third.running());
  CHECK(Add(third, "trial") == 200);
  second->Kill();
  first->Kill();
  // What it alone has would be gone with it.
  CHECK(Add(third, "only-here") == 503);
  const ProcessResult ended = third.Stop();
  CHECK(
      Has(ended.error, "write_quorum is 2 in this cluster; 1 in the configuration has no effect"));
  CHECK(Has(ended.error, "read_quorum is 2 in this cluster; 1 in the configuration"));
}

TEST_CASE("the lexicon of the cluster holds on every node, and for those that join later") {
  const auto first = StartNode("a");
  const auto second = StartNode("b", first->address());
  CHECK(Add(*second, "zürich") == 200);
  CHECK(Post(*first, "/api/v1/cluster/set", R"({"key":"lexicon","value":"airtl"})").status == 200);
  REQUIRE(GetUntil(*second, "/api/v1/cluster", R"("lexicon":"airtl")"));
  const auto third = StartNode("c", first->address());
  REQUIRE(third->running());
  for (DaemonProcess* node : {first.get(), second.get(), third.get()}) {
    CHECK(Add(*node, "trial") == 200);
    CHECK(Add(*node, "trials") == 422);
    CHECK(Has(Post(*node, "/api/v1/bulk", "trials\n").body, R"("rejected":1)"));
  }
  // What was there before stays.
  CHECK(RawClient(third->port()).Get("/api/v1/words/z%C3%BCrich").status == 200);
}

RawAnswer Ask(DaemonProcess& node, const std::string& what, DaemonProcess& of) {
  return Post(node, "/api/v1/cluster/" + what, StrCat("{\"node\":\"", of.address(), "\"}"));
}

// `node` ends by itself when it is started on its folder again, with 77, and says why.
void MustStayAway(DaemonProcess* node, bool decommissioned = false) {
  node->Start();
  const ProcessResult ended = node->Wait();
  CHECK(ended.status == 77);
  // The Helm chart looks for this message (daemon/packaging/helm/scripts/node.sh).
  CHECK(Has(ended.error, "has permanently left the cluster 'trifecta'"));
  CHECK(Has(ended.error, "may hold writes that the cluster lacks"));
  CHECK(Has(ended.error, "[-C NAME] check --ndjson"));
  CHECK(std::filesystem::exists(node->data_dir() + "/decommissioned") == decommissioned);
  CHECK(Has(ended.error, "start it with an empty data directory"));
}

// Serves for `drain_wait` more when it is to stop.
std::unique_ptr<DaemonProcess> StartWaitingNode(const std::string& drain_wait,
                                                const std::string& seeds) {
  return StartNode("", seeds, {.flags = {"--drain-wait", drain_wait}});
}

TEST_CASE("a node that is decommissioned hands over what it has and ends with 0, for ever") {
  const auto first = StartNode("a");
  const auto second = StartNode("b", first->address());
  const auto third = StartWaitingNode("100ms", first->address());
  REQUIRE(third->running());
  for (int i = 0; i < 50; ++i) CHECK(Add(*third, StrCat("word", i)) == 200);
  // Any node takes it, the one that goes too.
  CHECK(Ask(*third, "decommission", *third).status == 202);
  const ProcessResult ended = third->Wait();
  CHECK(ended.status == 0);
  CHECK(Has(ended.error, "decommissioned: this node has left the cluster 'trifecta'"));
  CHECK(Has(ended.error, "other requests are served for another 100ms"));
  CHECK(Has(ended.error, "stopped: checkpoint complete"));
  CHECK(GetUntil(*first, "/api/v1/cluster", R"("copies":2)"));
  CHECK(Get(*second, "/api/v1/count?q=word") == R"({"prefix":"word","count":50})");
  MustStayAway(third.get(), /*decommissioned=*/true);

  CHECK(Ask(*first, "decommission", *second).status == 202);
  CHECK(second->Wait().status == 0);
  CHECK(Get(*first, "/api/v1/count?q=word") == R"({"prefix":"word","count":50})");
  CHECK(Add(*first, "alone") == 200);
  const RawAnswer last = Ask(*first, "decommission", *first);
  CHECK(last.status == 409);
  CHECK(Has(last.body, "is the last node of the cluster"));
}

TEST_CASE("a node that serves again drops the record of a decommission") {
  const auto node = StartNode("a");
  node->Stop();
  REQUIRE(daemon::MarkDecommissioned(node->data_dir()).ok());
  node->Start();
  REQUIRE(node->running());
  node->Stop();
  CHECK_FALSE(std::filesystem::exists(node->data_dir() + "/decommissioned"));
}

TEST_CASE("a node that has left serves all but /ready for drain_wait, whatever moves meanwhile") {
  const auto first = StartNode("a");
  const auto second = StartNode("b", first->address());
  const auto third = StartWaitingNode("1h", first->address());
  REQUIRE(third->running());
  for (int i = 0; i < 50; ++i) CHECK(Add(*third, StrCat("word", i)) == 200);
  CHECK(Ask(*first, "decommission", *third).status == 202);
  REQUIRE(GetUntil(*third, "/ready", "draining: send requests to other nodes"));
  CHECK(GetUntil(*first, "/api/v1/cluster", R"("operation":null)"));
  const auto serves = [&](const std::string& word, int count) {
    CHECK(Add(*third, word) == 200);
    CHECK(Get(*third, "/api/v1/count") == StrCat(R"({"prefix":"","count":)", count, "}"));
    CHECK(Has(Get(*third, "/search?q=" + word), word));
  };
  serves("left", 51);
  // Its words have other owners after that.
  const auto fourth = StartNode("d", first->address());
  REQUIRE(fourth->running());
  // The first may hear a moment later that the join is over, and refuses until then.
  REQUIRE(GetUntil(*first, "/api/v1/cluster", R"("operation":null)"));
  CHECK(Ask(*first, "decommission", *second).status == 202);
  CHECK(second->Wait().status == 0);
  serves("later", 52);
  CHECK(RawClient(third->port()).Get("/ready").status == 503);
  CHECK(Get(*first, "/api/v1/count") == R"({"prefix":"","count":52})");
}

TEST_CASE("a node that is gone for good is removed, and stays away when it is back after all") {
  const auto first = StartNode("a");
  const auto second = StartNode("b", first->address());
  const auto third = StartNode("c", first->address());
  const auto fourth = StartNode("d", first->address());
  REQUIRE(fourth->running());
  for (DaemonProcess* node : {first.get(), second.get(), third.get(), fourth.get()}) {
    REQUIRE(GetUntil(*node, "/api/v1/cluster", R"("operation":null)"));
    REQUIRE(GetUntil(*node, "/api/v1/cluster", R"("health":"healthy")"));
  }
  for (int i = 0; i < 50; ++i) CHECK(Add(*fourth, StrCat("word", i)) == 200);
  CHECK(Ask(*first, "remove", *fourth).status == 409);
  fourth->Kill();
  REQUIRE(GetUntil(*first, "/api/v1/cluster", R"("state":"down")"));
  CHECK(Ask(*first, "decommission", *fourth).status == 409);
  CHECK(Ask(*first, "remove", *fourth).status == 202);
  CHECK(GetUntil(*first, "/api/v1/cluster", R"("operation":null)"));
  for (DaemonProcess* node : {first.get(), second.get(), third.get()}) {
    CHECK(GetUntil(*node, "/api/v1/cluster", R"("health":"healthy")"));
    CHECK(RawClient(node->port()).Get("/api/v1/count?q=word&consistency=all").body ==
          R"({"prefix":"word","count":50})");
  }
  MustStayAway(fourth.get());
}

TEST_CASE("a node that is drained takes no more requests, and stays until it is stopped") {
  const auto first = StartNode("a");
  const auto second = StartNode("b", first->address());
  const auto third = StartNode("c", first->address());
  REQUIRE(third->running());
  CHECK(Add(*third, "trial") == 200);
  CHECK(Ask(*first, "drain", *third).status == 202);
  REQUIRE(GetUntil(*third, "/ready", R"("drained":true)"));
  CHECK(Has(Get(*third, "/ready"), "draining: checkpoint complete"));
  const RawAnswer refused = RawClient(third->port()).Get("/search?q=tri");
  CHECK(refused.status == 503);
  CHECK(refused.headers.contains("retry-after"));
  CHECK(Get(*third, "/live") == "\"OK\"");
  CHECK(Ask(*third, "drain", *third).status == 202);
  // The others know that it is away, and go on.
  REQUIRE(GetUntil(*first, "/api/v1/cluster", R"("state":"drained")"));
  CHECK(Add(*second, "triathlon") == 200);
  // The log of the others does not take it for one that has left the cluster.
  CHECK_FALSE(
      first->process().WaitForError("announced that it is shutting down or drained").empty());
  CHECK_FALSE(Has(first->process().Error(), "left the cluster"));
  CHECK(Has(third->process().Error(), "of cluster 'trifecta', one of 3 nodes"));
  CHECK(third->Stop().status == 0);
  third->Start();
  REQUIRE(third->running());
  CHECK(GetUntil(*third, "/search?q=tri", R"({"results":["trial","triathlon"]})"));
}

// How long three requests with a timeout of 200 ms take while two nodes of three are frozen.
std::chrono::steady_clock::duration TimeWithTwoFrozen() {
  // A request that waited for the node's own limit would outlast the client, and get no response.
  const auto first = StartNode("a", "", {.flags = {"--request-timeout", "10m"}});
  const auto second = StartNode("b", first->address());
  const auto third = StartNode("c", first->address());
  REQUIRE(third->running());
  CHECK(Add(*third, "trial") == 200);
  second->process().Signal(SIGSTOP);
  third->process().Signal(SIGSTOP);
  RawClient client(first->port());
  const auto begin = std::chrono::steady_clock::now();
  // First, while the node still takes the others for alive.
  const RawAnswer write =
      client.Ask("PUT", "/api/v1/words/triathlon?timeout=200ms", "Content-Length: 0\r\n", "");
  CHECK(write.status == 503);
  CHECK(Has(write.body, R"("outcome":"unknown")"));
  const RawAnswer partial = client.Get("/search?q=tria&partial=true&timeout=200ms");
  CHECK(partial.status == 200);
  CHECK(Has(partial.body, R"("complete":false,"missing":["syk"])"));
  CHECK(client.Get("/search?q=tria&timeout=200ms").status == 503);
  const auto taken = std::chrono::steady_clock::now() - begin;
  second->process().Signal(SIGCONT);
  third->process().Signal(SIGCONT);
  CHECK(GetUntil(*first, "/search?q=tria", R"("trial")"));
  return taken;
}

TEST_CASE("with two of three nodes frozen writes and searches answer in the time given to them") {
  // A busy machine delays some attempts; a wait for the frozen nodes would delay all.
  CHECK(Await([] { return TimeWithTwoFrozen() < std::chrono::seconds(10); }, kPatience));
}

TEST_CASE("a repair compares a node with the other owners, and names those that are away") {
  const auto first = StartNode("a");
  const auto second = StartNode("b", first->address());
  const auto third = StartNode("c", first->address());
  REQUIRE(third->running());
  CHECK(Add(*first, "trial") == 200);
  REQUIRE(GetUntil(*first, "/api/v1/cluster", R"("operation":null)"));
  CHECK(Post(*first, "/api/v1/cluster/repair", R"({"prefix":"tri"})").status == 202);
  REQUIRE(GetUntil(*first, "/api/v1/cluster/repair", R"("running":false)"));
  CHECK(Has(Get(*first, "/api/v1/cluster/repair"), R"("peers_done":2)"));
  CHECK(Has(Get(*first, "/api/v1/cluster/repair"), R"("whole":true)"));
  third->Kill();
  CHECK(Post(*first, "/api/v1/cluster/repair", "{}").status == 202);
  REQUIRE(GetUntil(*first, "/api/v1/cluster/repair", R"("run":2,"running":false)"));
  const std::string ended = Get(*first, "/api/v1/cluster/repair");
  CHECK(Has(ended, R"("whole":false)"));
  CHECK(Has(ended, "node " + third->address()));
}

TEST_CASE("a copy of the data folder of a node that runs ends with 77 and says why") {
  const auto first = StartNode("a");
  REQUIRE(first->running());
  const TempDir folder;
  DaemonProcessOptions options;
  options.data_dir = folder.path() + "/copy";
  CopyRunningFolder(first->data_dir(), options.data_dir);
  DaemonProcess copy(std::move(options));
  CHECK_FALSE(copy.running());
  const ProcessResult ended = copy.Wait();
  CHECK(ended.status == 77);
  CHECK(Has(ended.error, "is already running at " + first->address()));
  CHECK(Add(*first, "trial") == 200);
}

TEST_CASE("a node of another cluster's name ends with 77 and says why") {
  const auto first = StartNode("a");
  REQUIRE(first->running());
  DaemonProcessOptions options;
  options.flags = {"--cluster", "other", "--seeds", first->address()};
  DaemonProcess other(std::move(options));
  CHECK_FALSE(other.running());
  const ProcessResult ended = other.Wait();
  CHECK(ended.status == 77);
  CHECK(Has(ended.error, "belongs to cluster 'trifecta', but this node is configured for 'other'"));
}

TEST_CASE("a folder with words and without a ring does not join a cluster") {
  const auto first = StartNode("a");
  auto second = StartNode("b");
  REQUIRE(second->running());
  CHECK(Add(*second, "trial") == 200);
  CHECK(second->Stop().status == 0);
  const std::string ring = StrCat(second->data_dir(), "/ring");
  SECTION("its ring is lost") {
    REQUIRE(std::remove(ring.c_str()) == 0);
    DaemonProcessOptions options;
    options.data_dir = second->data_dir();
    options.flags = {"--seeds", first->address()};
    DaemonProcess again(std::move(options));
    CHECK_FALSE(again.running());
    const ProcessResult ended = again.Wait();
    CHECK(ended.status == 78);
    CHECK(Has(ended.error, "cannot join a cluster: the data directory already contains words"));
  }
  SECTION("it founds one where nothing else is asked") {
    REQUIRE(std::remove(ring.c_str()) == 0);
    second->Start();
    REQUIRE(second->running());
    CHECK(Get(*second, "/search?q=tri") == R"({"results":["trial"]})");
  }
}

TEST_CASE("a node that finds no seed is not ready, says for what it waits, and stops when asked") {
  DaemonProcess node({.waits = false, .seeds = "no-such-host.invalid:8000"});
  CHECK(Has(node.process().WaitForError("waiting"), "no-such-host.invalid:8000"));
  CHECK(node.Stop().status == 0);
}

TEST_CASE("a search that is still running at its timeout is stopped with 504") {
  std::vector<std::unique_ptr<DaemonProcess>> nodes;
  nodes.push_back(StartNode("a"));
  SECTION("on one node") {}
  SECTION("on a cluster") { nodes.push_back(StartNode("b", nodes[0]->address())); }
  for (const auto& node : nodes) REQUIRE(node->running());
  // Long words within two typos of each other: the search reads all of them, for 100 ms or more.
  std::string words;
  for (size_t i = 0; i < 8'000; ++i) {
    std::string word(1'024, 'a');
    word[1 + i % 400] = static_cast<char>('b' + i / 400);
    words += word + "\n";
  }
  REQUIRE(Post(*nodes[0], "/api/v1/bulk", words).status == 200);
  const std::string search = StrCat("/search?fold=true&typos=2&q=", std::string(1'021, 'a'), "xyz");
  for (const auto& node : nodes) {
    const RawAnswer stopped = RawClient(node->port()).Get(search + "&timeout=5ms");
    CHECK(stopped.status == 504);
    CHECK(Has(stopped.body, R"("code":"timeout")"));
    CHECK(RawClient(node->port()).Get("/search?q=ab").status == 200);
  }
}

}  // namespace
}  // namespace trifecta::test
