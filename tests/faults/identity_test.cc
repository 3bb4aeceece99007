// Which node a process is, and of which cluster: copied data folders, new disks, clusters that were
// founded side by side.
#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <string>
#include <vector>

#include "net/client/client.h"
#include "net/client/http_client.h"
#include "tests/faults/fault_cluster.h"
#include "tests/support/catch.h"
#include "tests/support/copy_folder.h"

namespace trifecta::faults {
namespace {

// The status of the answer; 0: there was none.
int Ask(const FaultCluster& cluster, size_t node, const std::string& method,
        const std::string& word) {
  net::HttpClient client(cluster.endpoint(node), {});
  net::HttpCall call;
  call.method = method;
  call.target = "/api/v1/words/" + word;
  call.timeout = std::chrono::seconds(5);
  const auto reply = client.Send(call);
  return reply.ok() ? reply->status : 0;
}

bool Has(const FaultCluster& cluster, size_t node, const std::string& word) {
  return Await([&] { return Ask(cluster, node, "GET", word) == 200; });
}

// Has `asked` take writes until `witness` has put on its disk, several times, how far the others
// are.
void WriteUntilMarksSaved(const FaultCluster& cluster, size_t asked, size_t witness,
                          const std::string& consistency) {
  const std::string marks = cluster.data_folder(witness) + "/marks";
  std::error_code absent;
  int word = 0;
  for (int saves = 0; saves < 6; ++saves) {
    const auto saved = std::filesystem::last_write_time(marks, absent);
    const auto saved_again = [&] {
      Ask(cluster, asked, "PUT", "more" + std::to_string(++word) + "?consistency=" + consistency);
      return std::filesystem::last_write_time(marks, absent) != saved;
    };
    REQUIRE(Await(saved_again, std::chrono::seconds(30)));
  }
}

// Starts a node that does not run with the folder beside its own, whose name ends in "-copy".
void PutCopyBack(FaultCluster* cluster, size_t node) {
  const std::string folder = cluster->data_folder(node);
  std::filesystem::remove_all(folder);
  std::filesystem::rename(folder + "-copy", folder);
  cluster->Start(node);
}

TEST_CASE("a copied data folder does not take the place of the node that it is of",
          "[quick][identity]") {
  FaultCluster cluster({});
  cluster.StartAll();
  test::CopyRunningFolder(cluster.data_folder(2), cluster.data_folder(3));
  cluster.Start(3);
  CHECK(cluster.AwaitEnd(3) == 77);
  CHECK(cluster.Log(3).find("its data directory is a copy of that node's") != std::string::npos);
  CHECK(cluster.AwaitWhole().empty());
}

TEST_CASE("a data folder put back from an older copy does not count as having what came later",
          "[quick][identity]") {
  FaultCluster cluster({});
  cluster.StartAll();
  test::CopyRunningFolder(cluster.data_folder(2), cluster.data_folder(2) + "-copy");

  // Node 2 is one of the two that acknowledge the word.
  cluster.Kill(0);
  REQUIRE(Await([&] { return Ask(cluster, 1, "PUT", "late") == 200; }));
  WriteUntilMarksSaved(cluster, 1, 1, "quorum");
  cluster.Kill(2);

  // By itself it would say that there is no such word.
  PutCopyBack(&cluster, 2);
  const std::string own_copy_is_enough = "late?consistency=one";
  int status = 0;
  REQUIRE(Await([&] {
    status = Ask(cluster, 2, "GET", own_copy_is_enough);
    return status == 200 || status == 404;
  }));
  CHECK(status == 200);
  // Where the others were too busy to answer it as it started, it hears of that a little later.
  CHECK(Await(
      [&] { return cluster.Log(2).find("the data directory is stale") != std::string::npos; }));

  // Then it has the word again, whoever else does not.
  cluster.Start(0);
  CHECK(cluster.AwaitWhole().empty());
  CHECK(Await(
      [&] { return cluster.Log(2).find("recovered the missing words") != std::string::npos; }));
  cluster.Kill(1);
  CHECK(Has(cluster, 2, "late"));
}

TEST_CASE("a machine that is resumed after its copy has run is in no quorum with its old words",
          "[quick][identity]") {
  FaultCluster cluster({.gossip_interval = std::chrono::seconds(1)});
  cluster.StartAll();
  cluster.Pause(2);
  test::CopyRunningFolder(cluster.data_folder(2), cluster.data_folder(3));
  cluster.Start(3);
  REQUIRE(cluster.AwaitReady(3));

  // The copy and node 1 acknowledge the word. Node 0 hears only from node 1 how far the copy was.
  cluster.Kill(0);
  REQUIRE(Await([&] { return Ask(cluster, 1, "PUT", "late") == 200; }));
  WriteUntilMarksSaved(cluster, 1, 1, "quorum");
  cluster.Kill(3);
  cluster.Start(0);
  REQUIRE(cluster.AwaitReady(0));
  WriteUntilMarksSaved(cluster, 1, 0, "quorum");
  cluster.Kill(1);

  // Node 0 may have got the word by now, but the old copy of node 2 must not make a quorum with it.
  cluster.Resume(2);
  CHECK(Ask(cluster, 2, "GET", "late") == 503);
  cluster.Start(1);
  CHECK(Has(cluster, 2, "late"));
  CHECK(Await([&] { return cluster.Log(2).find("data directory is stale") != std::string::npos; }));
}

TEST_CASE("a node tells as it stops how far it is, so that an older copy is noticed at once",
          "[quick][identity]") {
  FaultCluster cluster({});
  cluster.StartAll();
  test::CopyRunningFolder(cluster.data_folder(2), cluster.data_folder(2) + "-copy");
  REQUIRE(Ask(cluster, 1, "PUT", "late?consistency=all") == 200);
  CHECK(cluster.Stop(2) == 0);
  PutCopyBack(&cluster, 2);
  CHECK(Await(
      [&] { return cluster.Log(2).find("the data directory is stale") != std::string::npos; }));
  CHECK(cluster.AwaitWhole().empty());
}

TEST_CASE("two of three data folders put back at once get from all others what there is",
          "[quick][identity]") {
  FaultCluster cluster({});
  cluster.StartAll();
  for (const size_t node : {1, 2}) {
    test::CopyRunningFolder(cluster.data_folder(node), cluster.data_folder(node) + "-copy");
  }
  CHECK(Ask(cluster, 1, "PUT", "late") == 200);
  WriteUntilMarksSaved(cluster, 1, 0, "all");
  for (const size_t node : {1, 2}) cluster.Kill(node);
  for (const size_t node : {1, 2}) PutCopyBack(&cluster, node);
  CHECK(cluster.AwaitWhole().empty());
  for (const size_t node : {1, 2}) {
    CHECK(cluster.Log(node).find("data directory is stale") != std::string::npos);
    CHECK(Has(cluster, node, "late"));
  }
}

TEST_CASE("a node that was off while all others were replaced finds its cluster again",
          "[quick][identity]") {
  FaultCluster cluster({});
  cluster.StartAll();
  // A quorum may be the two nodes that are lost later.
  CHECK(Ask(cluster, 1, "PUT", "old?consistency=all") == 200);
  cluster.Kill(0);
  for (const size_t joiner : {3, 4}) {
    cluster.Start(joiner);
    REQUIRE(cluster.AwaitReady(joiner));
  }
  for (const size_t lost : {1, 2}) cluster.Kill(lost);
  cluster.Start(0);
  // With it three of five are there, but some words had two of three copies on the lost nodes.
  REQUIRE(cluster.Recover(4, {1, 2}));
  CHECK(cluster.AwaitWhole().empty());
  for (const size_t node : {0, 3, 4}) CHECK(Has(cluster, node, "old"));
}

TEST_CASE("a node that went on alone keeps what it has when lost nodes are back for some seconds",
          "[quick][identity]") {
  FaultCluster cluster({});
  cluster.StartAll();
  CHECK(Ask(cluster, 1, "PUT", "before?consistency=all") == 200);
  for (const size_t node : {1, 2}) cluster.Kill(node);
  REQUIRE(cluster.Recover(0, {1, 2}));
  REQUIRE(Await([&] { return Ask(cluster, 0, "PUT", "alone") == 200; }));
  for (const size_t node : {1, 2}) cluster.Start(node);
  for (const size_t node : {1, 2}) {
    REQUIRE(Await([&] { return cluster.Log(node).find("evicted") != std::string::npos; }));
  }
  for (const size_t node : {1, 2}) {
    cluster.Kill(node);
    std::filesystem::remove_all(cluster.data_folder(node));
  }
  for (const std::string word : {"before", "alone"}) CHECK(Has(cluster, 0, word));
  for (const size_t node : {1, 2}) {
    cluster.Start(node);
    REQUIRE(cluster.AwaitReady(node));
  }
  CHECK(cluster.AwaitWhole().empty());
  for (const size_t node : {0, 1, 2}) {
    for (const std::string word : {"before", "alone"}) CHECK(Has(cluster, node, word));
  }
}

TEST_CASE("nodes that were given up know it when they start again without the one that goes on",
          "[quick][identity]") {
  FaultCluster cluster({});
  cluster.StartAll();
  for (const size_t node : {1, 2}) cluster.Kill(node);
  REQUIRE(cluster.Recover(0, {1, 2}));
  for (const size_t node : {1, 2}) cluster.Start(node);
  for (const size_t node : {1, 2}) {
    REQUIRE(Await([&] { return Ask(cluster, node, "PUT", "refused") == 503; }));
    REQUIRE(Await([&] { return cluster.Log(node).find("evicted") != std::string::npos; }));
  }
  cluster.KillAll();
  for (const size_t node : {1, 2}) cluster.Start(node);
  // They are a majority of their ring.
  for (const size_t node : {1, 2}) {
    REQUIRE(Await([&] { return cluster.StateOf(node, 3 - node) == "up"; }));
    CHECK(Ask(cluster, node, "PUT", "lost") == 503);
  }
  cluster.Start(0);
  CHECK(Await([&] { return Ask(cluster, 0, "PUT", "kept") == 200; }));
  CHECK(Ask(cluster, 0, "GET", "lost") == 404);
}

TEST_CASE("two old data folders that are a majority of their ring acknowledge nothing by it",
          "[quick][identity]") {
  FaultCluster cluster({});
  cluster.StartAll();
  for (const size_t node : {0, 1}) {
    test::CopyRunningFolder(cluster.data_folder(node), cluster.data_folder(node) + "-copy");
  }
  for (const size_t joiner : {3, 4, 5}) {
    cluster.Start(joiner);
    REQUIRE(cluster.AwaitReady(joiner));
  }
  REQUIRE(Await([&] { return cluster.Status(0)["operation"].is_null(); }));
  cluster.TakeOut(0, "decommission", 2);
  cluster.AwaitEnd(2);
  std::vector<std::string> words;
  const auto add = [&](size_t node) {
    const std::string word = "word" + std::to_string(words.size());
    if (Ask(cluster, node, "PUT", word) == 200) words.push_back(word);
  };
  for (int i = 0; i < 50; ++i) add(static_cast<size_t>(i % 2));
  WriteUntilMarksSaved(cluster, 0, 3, "all");
  for (const size_t node : {0, 1}) cluster.Kill(node);
  for (const size_t node : {0, 1}) PutCopyBack(&cluster, node);
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(10);
  for (size_t i = 0; std::chrono::steady_clock::now() < end; ++i) {
    add(std::array<size_t, 5>{0, 1, 3, 4, 5}[i % 5]);
  }
  CHECK(cluster.AwaitWhole().empty());
  size_t missing = 0;
  for (const std::string& word : words) missing += Ask(cluster, 3, "GET", word) != 200;
  INFO(cluster.Logs());
  CHECK(missing == 0);
  CHECK(words.size() > 50);
}

TEST_CASE("an older copy is noticed after a power failure of all nodes", "[quick][identity]") {
  FaultCluster cluster({.gossip_interval = std::chrono::seconds(1)});
  cluster.StartAll();
  test::CopyRunningFolder(cluster.data_folder(2), cluster.data_folder(2) + "-copy");
  WriteUntilMarksSaved(cluster, 1, 0, "all");
  cluster.KillAll();
  for (const size_t node : {0, 1}) cluster.Start(node);
  PutCopyBack(&cluster, 2);
  CHECK(Await([&] { return cluster.Log(2).find("data directory is stale") != std::string::npos; }));
}

TEST_CASE("a node ends whose cluster was put back to before its join, and has gone on without it",
          "[quick][identity]") {
  FaultCluster cluster({});
  cluster.StartAll();
  const auto join = [&cluster](size_t node) {
    cluster.Start(node);
    REQUIRE(cluster.AwaitReady(node));
  };
  for (const size_t node : {0, 1, 2}) {
    test::CopyRunningFolder(cluster.data_folder(node), cluster.data_folder(node) + "-copy");
  }
  join(3);
  cluster.KillAll();
  for (const size_t node : {0, 1, 2}) PutCopyBack(&cluster, node);
  join(4);
  join(5);
  cluster.Start(3);
  CHECK(cluster.AwaitEnd(3) == 77);
  CHECK(cluster.Log(3).find("snapshots taken before this node joined") != std::string::npos);
}

bool TellsOfLoss(FaultCluster* cluster) {
  const JsonValue status = cluster->Status(0);
  return std::ranges::any_of(status["notes"].array(), [](const JsonValue& note) {
    return note.string().find("words may be permanently lost") != std::string_view::npos;
  });
}

TEST_CASE("the status tells that all members but the newest were put back to before its join",
          "[quick][identity]") {
  FaultCluster cluster({.gossip_interval = std::chrono::seconds(1)});
  cluster.StartAll();
  for (const size_t node : {0, 1, 2}) {
    test::CopyRunningFolder(cluster.data_folder(node), cluster.data_folder(node) + "-copy");
  }
  cluster.Start(3);
  REQUIRE(cluster.AwaitReady(3));
  REQUIRE(cluster.AwaitWhole().empty());
  for (char first = 'a'; first <= 'z'; ++first) REQUIRE(Ask(cluster, 0, "PUT", {first}) == 200);
  for (const size_t node : {0, 1, 2}) REQUIRE(cluster.Stop(node) == 0);
  for (const size_t node : {0, 1, 2}) PutCopyBack(&cluster, node);
  CHECK(Await([&] { return TellsOfLoss(&cluster); }));
}

TEST_CASE("a member that has moved to the address of a dead one is not to be stopped",
          "[quick][identity]") {
  FaultCluster cluster({.nodes = 4});
  cluster.StartAll();
  cluster.KillAll();
  std::filesystem::rename(cluster.data_folder(2), cluster.data_folder(3) + "-copy");
  for (const size_t node : {0, 1}) cluster.Start(node);
  PutCopyBack(&cluster, 3);
  CHECK(Await([&] {
    const JsonValue status = cluster.Status(0);
    const auto in_state = [&](std::string_view state) {
      return std::ranges::count_if(status["nodes"].array(), [&](const JsonValue& node) {
        return node["address"].string() == cluster.address(3) && node["state"].string() == state;
      });
    };
    return in_state("up") == 1 && in_state("down") == 1;
  }));
}

TEST_CASE("with one copy of each word the status tells that a data folder was put back",
          "[quick][identity]") {
  FaultCluster cluster({.flags = {"--replication-factor", "1"}});
  cluster.StartAll();
  test::CopyRunningFolder(cluster.data_folder(2), cluster.data_folder(2) + "-copy");
  for (char first = 'a'; first <= 'z'; ++first) REQUIRE(Ask(cluster, 0, "PUT", {first}) == 200);
  REQUIRE(cluster.Stop(2) == 0);
  PutCopyBack(&cluster, 2);
  CHECK(Await([&] { return TellsOfLoss(&cluster); }));
}

TEST_CASE("a new disk gets its place though copies became fewer since all nodes were restarted",
          "[quick][identity]") {
  FaultCluster cluster({.nodes = 5, .flags = {"--replication-factor", "5"}});
  cluster.StartAll();
  CHECK(Ask(cluster, 1, "PUT", "old") == 200);
  cluster.KillAll();
  std::filesystem::remove_all(cluster.data_folder(4));
  for (const size_t node : {0, 1, 2, 3}) cluster.Start(node);
  net::ClientOptions options;
  options.nodes = {cluster.endpoint(0)};
  net::Client client(std::move(options));
  REQUIRE(Await([&] {
    return client.ChangeCluster("set", R"({"key":"replication_factor","value":3})").ok();
  }));
  cluster.Start(4);
  REQUIRE(cluster.AwaitReady(4));
  CHECK(cluster.AwaitWhole().empty());
  CHECK(Has(cluster, 4, "old"));
}

TEST_CASE("a node that joins takes the place named, though its members have just been restarted",
          "[quick][identity]") {
  FaultCluster cluster({});
  cluster.StartAll();
  cluster.Kill(2);
  REQUIRE(cluster.AwaitState(0, 2, "down"));
  REQUIRE(cluster.AwaitState(1, 2, "down"));
  cluster.TakeOut(0, "replace", 2);
  cluster.KillAll();
  for (const size_t node : {3, 0, 1}) cluster.Start(node);
  REQUIRE(cluster.AwaitReady(3));
  CHECK(Await([&] { return cluster.Status(3)["nodes"].array().size() == 3; }));
}

TEST_CASE("a seed with a new disk that starts first founds nothing beside its cluster",
          "[quick][identity]") {
  FaultCluster cluster({});
  cluster.StartAll();
  CHECK(Ask(cluster, 1, "PUT", "old") == 200);
  cluster.KillAll();
  std::filesystem::remove_all(cluster.data_folder(0));
  cluster.Start(0);
  Await(
      [&] { return cluster.Log(0).find("waiting for a response from seed") != std::string::npos; });
  for (const size_t node : {1, 2}) cluster.Start(node);
  for (const size_t node : {0, 1, 2}) REQUIRE(cluster.AwaitReady(node));
  CHECK(Ask(cluster, 0, "PUT", "new") == 200);
  for (const size_t node : {0, 1, 2}) {
    CHECK(Has(cluster, node, "old"));
    CHECK(Has(cluster, node, "new"));
  }
}

}  // namespace
}  // namespace trifecta::faults
