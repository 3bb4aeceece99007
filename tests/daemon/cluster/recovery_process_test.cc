// Real daemons, some of which are lost for good.
#include <csignal>
#include <memory>
#include <string>
#include <vector>

#include "storage/base/text.h"
#include "storage/json/json.h"
#include "tests/daemon/cluster/node_process.h"
#include "tests/support/catch.h"

namespace trifecta::test {
namespace {

RawAnswer PostTo(DaemonProcess& node, const std::string& path, const std::string& body) {
  return RawClient(node.port())
      .Ask("POST", path, StrCat("Content-Length: ", body.size(), "\r\n"), body);
}

void AddWords(DaemonProcess& node, const std::string& beginning, int count) {
  std::string lines;
  for (int i = 0; i < count; ++i) lines += StrCat(beginning, i, "\n");
  CHECK(PostTo(node, "/api/v1/bulk?op=add", lines).status == 200);
}

std::string CountOf(const std::string& beginning, int count) {
  return StrCat(R"({"prefix":")", beginning, R"(","count":)", count, "}");
}

// Has `node` go on without those that do not answer.
RawAnswer Recover(DaemonProcess& node) {
  const RawAnswer planned = PostTo(node, "/api/v1/cluster/recover", R"({"dry_run":true})");
  INFO(planned.body);
  REQUIRE(planned.status == 200);
  const auto plan = ParseJson(planned.body);
  std::string lost;
  for (const JsonValue& member : (*plan)["lost"].array()) {
    lost += StrCat(lost.empty() ? "" : ",", "\"", member["id"].string(), "\"");
  }
  return PostTo(node, "/api/v1/cluster/recover", StrCat("{\"lost\":[", lost, "]}"));
}

RawAnswer TakeOut(DaemonProcess& at, const std::string& how, DaemonProcess& node) {
  return PostTo(at, "/api/v1/cluster/" + how, StrCat("{\"node\":\"", node.address(), "\"}"));
}

TEST_CASE("a leave ends though another node dies for good, which is removed then") {
  const auto first = StartNode("a");
  const auto second = StartNode("b", first->address());
  const auto third = StartNode("c", first->address());
  const auto fourth = StartNode("d", first->address());
  const auto fifth = StartNode("e", first->address());
  REQUIRE(fifth->running());
  AddWords(*first, "word", 1'000);
  CHECK(TakeOut(*first, "decommission", *fourth).status == 202);
  fifth->Kill();
  // A node counts as gone for good after 15 s; then its part is planned anew.
  CHECK(fourth->process().Wait(3 * kPatience).status == 0);
  REQUIRE(GetUntil(*first, "/api/v1/cluster", R"("operation":null)"));
  REQUIRE(GetUntil(*first, "/api/v1/cluster", R"("state":"down")"));
  CHECK(TakeOut(*first, "remove", *fifth).status == 202);
  const auto sixth = StartNode("f", first->address());
  REQUIRE(sixth->running());
  CHECK(Get(*sixth, "/api/v1/count?q=word") == CountOf("word", 1'000));
}

TEST_CASE("two of six nodes that are lost at once are removed where there are five copies") {
  std::vector<std::unique_ptr<DaemonProcess>> nodes;
  for (int i = 0; i < 6; ++i) {
    DaemonProcessOptions options;
    options.flags = {"--gossip-interval",    "100ms", "--partitions", "16",
                     "--replication-factor", "5"};
    if (i > 0) options.flags.insert(options.flags.end(), {"--seeds", nodes[0]->address()});
    nodes.push_back(std::make_unique<DaemonProcess>(std::move(options)));
    REQUIRE(nodes.back()->running());
  }
  AddWords(*nodes[0], "word", 1'000);
  for (const int i : {4, 5}) nodes[i]->Kill();
  for (const int i : {4, 5}) {
    // Each is asked for until it is known to be down, and the one before has left.
    RawAnswer answer;
    do {
      answer = TakeOut(*nodes[0], "remove", *nodes[i]);
    } while (answer.status == 409);
    CHECK(answer.status == 202);
  }
  CHECK(GetUntil(*nodes[0], "/api/v1/cluster", R"("health":"healthy")"));
  CHECK(Get(*nodes[1], "/api/v1/count?q=word") == CountOf("word", 1'000));
}

TEST_CASE("the last of three nodes goes on with all that it has, and others can join it") {
  const auto first = StartNode("a");
  const auto second = StartNode("b", first->address());
  const auto third = StartNode("c", first->address());
  REQUIRE(third->running());
  AddWords(*first, "word", 50);
  REQUIRE(RawClient(third->port()).Get("/api/v1/count?q=word&consistency=all").body ==
          CountOf("word", 50));
  CHECK(PostTo(*third, "/api/v1/cluster/recover", R"({"dry_run":true})").status == 409);
  first->Kill();
  second->Kill();
  const std::string down = R"("state":"down")";
  REQUIRE(GetUntil(*third, "/api/v1/cluster", R"("can_read":false)"));
  while (Has(Get(*third, "/api/v1/cluster"), R"("state":"suspect")")) {
  }
  CHECK(Has(Get(*third, "/api/v1/cluster"), down));
  const std::string before = RawClient(third->port()).Get("/live").headers.at("trifecta-cluster");
  const RawAnswer done = Recover(*third);
  INFO(done.body);
  REQUIRE(done.status == 200);
  CHECK(Get(*third, "/api/v1/count?q=word") == CountOf("word", 50));
  AddWords(*third, "later", 10);
  CHECK(RawClient(third->port()).Get("/live").headers.at("trifecta-cluster") != before);

  // Those that were given up are back, and change nothing.
  first->Start();
  const auto fourth = StartNode("b", third->address());
  REQUIRE(fourth->running());
  CHECK(Get(*fourth, "/api/v1/count?q=later") == CountOf("later", 10));
  CHECK(Get(*fourth, "/api/v1/count?q=word") == CountOf("word", 50));
  CHECK_FALSE(Has(Get(*fourth, "/api/v1/cluster"), down));
  CHECK(PostTo(*first, "/api/v1/words", R"({"word":"lost"})").status == 503);
}

TEST_CASE("two of five nodes that are left go on together") {
  std::vector<std::unique_ptr<DaemonProcess>> nodes;
  nodes.push_back(StartNode("a"));
  for (const char* zone : {"b", "c", "d", "e"}) {
    nodes.push_back(StartNode(zone, nodes[0]->address()));
  }
  REQUIRE(nodes[4]->running());
  AddWords(*nodes[0], "word", 200);
  for (int i = 0; i < 3; ++i) nodes[i]->Kill();
  REQUIRE(GetUntil(*nodes[3], "/api/v1/cluster", R"("can_read":false)"));
  while (Has(Get(*nodes[3], "/api/v1/cluster"), R"("state":"suspect")")) {
  }
  // The other one may not have found out yet.
  RawAnswer done;
  do {
    done = Recover(*nodes[3]);
    CHECK((done.status == 200 || done.status == 409));
  } while (done.status == 409);
  REQUIRE(done.status == 200);
  for (const int i : {3, 4}) {
    CHECK(GetUntil(*nodes[i], "/api/v1/cluster", R"("health":"healthy")"));
    CHECK(PostTo(*nodes[i], "/api/v1/words", R"({"word":"later"})").status == 200);
  }

  // The others are back after all, as a cluster of their own, and a majority by its old ring: what
  // they took would be lost.
  for (int i = 0; i < 3; ++i) nodes[i]->Start();
  for (int i = 0; i < 3; ++i) {
    REQUIRE(nodes[i]->running());
    CHECK(GetUntil(*nodes[i], "/ready", "evicted: this node was down"));
    CHECK(RawClient(nodes[i]->port()).Get("/ready").status == 503);
    CHECK(PostTo(*nodes[i], "/api/v1/words", R"({"word":"lost"})").status == 503);
    CHECK(PostTo(*nodes[i], "/api/v1/words", R"({"word":"lost","increment":1})").status == 503);
    CHECK(PostTo(*nodes[i], "/api/v1/bulk", "lost").status == 503);
    CHECK(Has(Get(*nodes[i], "/api/v1/cluster"), "use the nodes of the recovered cluster"));
  }
  for (const int i : {3, 4}) CHECK(Get(*nodes[i], "/ready") == R"({"status":"ready"})");
}

TEST_CASE("what one node alone has of three that are left of seven is found by all three") {
  std::vector<std::unique_ptr<DaemonProcess>> nodes;
  for (int i = 0; i < 7; ++i) {
    DaemonProcessOptions options;
    options.flags = {"--gossip-interval",    "100ms", "--partitions", "16",
                     "--replication-factor", "5"};
    if (i > 0) options.flags.insert(options.flags.end(), {"--seeds", nodes[0]->address()});
    nodes.push_back(std::make_unique<DaemonProcess>(std::move(options)));
    REQUIRE(nodes.back()->running());
  }
  REQUIRE(GetUntil(*nodes[0], "/api/v1/cluster", R"("operation":null)"));
  // Nodes 1 and 2 miss these words, and who would hand them on is lost.
  for (const int i : {1, 2}) nodes[i]->process().Signal(SIGSTOP);
  // In all partitions.
  for (char first = 'a'; first <= 'z'; ++first) AddWords(*nodes[6], std::string(2, first), 4);
  for (const int i : {3, 4, 5, 6}) nodes[i]->Kill();
  for (const int i : {1, 2}) nodes[i]->process().Signal(SIGCONT);
  RawAnswer done;
  do {
    for (const int i : {0, 1, 2}) REQUIRE(GetUntil(*nodes[i], "/api/v1/cluster", "down"));
    const RawAnswer planned = PostTo(*nodes[0], "/api/v1/cluster/recover", R"({"dry_run":true})");
    done.status = planned.status;
    const auto plan = ParseJson(planned.body);
    if (planned.status == 200 && (*plan)["nodes"].array().size() == 3) done = Recover(*nodes[0]);
  } while (done.status == 409 || done.body.empty());
  INFO(done.body);
  REQUIRE(done.status == 200);
  // A node that has not heard of the new cluster yet refuses to be read by it.
  const auto recovered = ParseJson(done.body);
  REQUIRE(recovered.ok());
  const std::string id((*recovered)["id"].string());
  for (const int i : {0, 1, 2}) REQUIRE(GetUntil(*nodes[i], "/api/v1/cluster", id));
  // Some partitions had the one that took part among their five owners.
  const std::string found = Get(*nodes[0], "/api/v1/count");
  for (const int i : {1, 2}) CHECK(Get(*nodes[i], "/api/v1/count") == found);
  for (const int i : {0, 1, 2}) {
    CHECK(GetUntil(*nodes[i], "/api/v1/cluster", R"("operation":null)"));
    CHECK(Get(*nodes[i], "/api/v1/count") == found);
  }
  CHECK_FALSE(Has(found, R"("count":0)"));
}

TEST_CASE("a machine with a new disk takes the place that it had, and an operator names another") {
  // An address that no other test uses, so that its port is still free for the second life.
  DaemonProcessOptions options;
  const auto first = StartNode("a");
  const auto second = StartNode("b", first->address());
  const auto third = StartNode("c", first->address());
  options.flags = {
      "--zone", "d", "--listen", "127.0.0.77:0", "--seeds", first->address(), "--gossip-interval",
      "100ms"};
  auto fourth = std::make_unique<DaemonProcess>(options);
  REQUIRE(fourth->running());
  AddWords(*first, "word", 50);
  const std::string address = StrCat("127.0.0.77:", fourth->port());
  fourth->Kill();
  options.flags[3] = address;
  const DaemonProcess again(options);
  CHECK(GetUntil(*first, "/api/v1/cluster", R"("health":"healthy")"));
  CHECK(Get(*first, "/api/v1/count?q=word") == CountOf("word", 50));

  third->Kill();
  REQUIRE(GetUntil(*first, "/api/v1/cluster", R"("state":"down")"));
  CHECK(PostTo(*second, "/api/v1/cluster/replace", StrCat(R"({"node":")", third->address(), "\"}"))
            .status == 200);
  REQUIRE(GetUntil(*first, "/api/v1/cluster", "the next node that joins will replace"));
  const auto fifth = StartNode("c", first->address());
  CHECK(GetUntil(*first, "/api/v1/cluster", R"("health":"healthy")"));
  CHECK_FALSE(Has(Get(*first, "/api/v1/cluster"), third->address()));
}

}  // namespace
}  // namespace trifecta::test
