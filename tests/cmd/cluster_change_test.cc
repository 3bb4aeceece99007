// cluster decommission, cluster remove and cluster drain.
#include <fcntl.h>
#include <unistd.h>

#include <atomic>
#include <memory>
#include <optional>

#include "storage/base/text.h"
#include "tests/cmd/tool.h"
#include "tests/support/canned_server.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

using test::Answer;
using test::CannedRequest;
using test::CannedServer;

constexpr const char* kPlan =
    R"({"operation":"decommission","node":{"id":"46a7c62a-ca8e","address":"10.0.0.2:8000"},)"
    R"("dry_run":false,"ring_epoch":7,"partitions":171,"moves":[{"to":"10.0.0.1:8000",)"
    R"("partitions":1},{"to":"10.0.0.3:8000","partitions":170}],"copies_before":3,)"
    R"("copies_after":2,"notes":["each word is kept twice afterwards"]})";

std::string Document(uint64_t epoch, bool member, std::optional<uint64_t> left) {
  std::string text = StrCat(R"({"health":"healthy","ring_epoch":)", epoch, R"(,"operation":)");
  text += left ? StrCat(R"({"kind":"leave","node":"46a7c62a-ca8e","partitions_left":)", *left, "}")
               : "null";
  text += R"(,"nodes":[{"id":"n1","address":"10.0.0.1:8000"})";
  if (member) text += R"(,{"id":"46a7c62a-ca8e","address":"10.0.0.2:8000"})";
  return text + "]}";
}

// A node that begins what it is asked for, and then shows these documents, the last one for ever.
CannedServer::Handler NodeThatTells(std::vector<std::string> documents,
                                    std::string* asked = nullptr) {
  auto next = std::make_shared<std::atomic<size_t>>(0);
  return [=](const CannedRequest& request) {
    if (request.method == "POST") {
      if (asked != nullptr) *asked = request.target + " " + request.body;
      return Answer(202, kPlan);
    }
    if (request.target != "/api/v1/cluster") return Answer(200, "\"OK\"");
    const size_t index = std::min(next->fetch_add(1), documents.size() - 1);
    return Answer(200, documents[index]);
  };
}

// A node whose cluster is busy with a join when it is asked first, and then answers with
// `accepted`. Counts in `asked` how often it was asked for a change.
CannedServer::Handler NodeThatIsBusyAtFirst(std::shared_ptr<std::atomic<int>> asked,
                                            const test::CannedAnswer& accepted) {
  auto looks = std::make_shared<std::atomic<int>>(0);
  return [=](const CannedRequest& request) {
    if (request.method == "POST") {
      if (asked->fetch_add(1) > 0) return accepted;
      return Answer(409, R"({"code":"conflict","status":409,"detail":"another change",)"
                         R"("change_under_way":true})");
    }
    if (request.target != "/api/v1/cluster") return Answer(200, "\"OK\"");
    if (looks->fetch_add(1) > 1) return Answer(200, Document(9, false, {}));
    return Answer(200, R"({"health":"healthy","operation":{"kind":"join","node":"n9",)"
                       R"("partitions_left":7},"nodes":[]})");
  };
}

TEST_CASE("a decommission is begun and followed until the node has left") {
  std::string asked;
  // The first is for the addresses of the other nodes; the next one is from before it began.
  CannedServer server(NodeThatTells({Document(6, true, {}), Document(6, true, {}),
                                     Document(7, true, 171), Document(9, false, {})},
                                    &asked));
  const ToolResult result = RunAt(server, {"cluster", "decommission", "10.0.0.2:8000"});
  CHECK(result.status == 0);
  CHECK(asked == R"(/api/v1/cluster/decommission {"node":"10.0.0.2:8000","dry_run":false})");
  CHECK(result.output ==
        "node 10.0.0.2:8000 has left the cluster; its trifectad exits automatically\n");
  CHECK(result.error ==
        "node 10.0.0.2:8000 (46a7c62a-ca8e) has replicas of 171 partitions\n"
        "  1 partition to 10.0.0.1:8000\n"
        "  170 partitions to 10.0.0.3:8000\n"
        "note: each word is kept twice afterwards\n");
  CHECK(RunAt(server, {"cluster", "decommission", "10.0.0.2:8000", "--json"}).output ==
        R"({"operation":"decommission","node":{"id":"46a7c62a-ca8e","address":"10.0.0.2:8000"},)"
        "\"done\":true}\n");
}

TEST_CASE("a dry run prints the plan and follows nothing") {
  std::string asked;
  CannedServer server(NodeThatTells({"{}"}, &asked));
  const ToolResult result = RunAt(server, {"cluster", "remove", "46a7c62a", "--dry-run"});
  CHECK(result.status == 0);
  CHECK(asked == R"(/api/v1/cluster/remove {"node":"46a7c62a","dry_run":true})");
  CHECK(result.output.starts_with("node 10.0.0.2:8000 (46a7c62a-ca8e) has replicas of 171 part"));
  CHECK(RunAt(server, {"cluster", "remove", "46a7c62a", "--dry-run", "--json"}).output ==
        std::string(kPlan) + "\n");
}

TEST_CASE("several nodes are removed one after the other, until one is refused") {
  std::vector<std::string> asked;
  CannedServer server([&asked](const CannedRequest& request) {
    if (request.method == "POST") {
      asked.push_back(request.body);
      if (request.body.find("\"c\"") == std::string::npos) return Answer(202, kPlan);
      return Answer(409, R"({"code":"conflict","status":409,"detail":"node c is up"})");
    }
    if (request.target != "/api/v1/cluster") return Answer(200, "\"OK\"");
    return Answer(200, Document(9, false, {}));
  });
  const ToolResult result = RunAt(server, {"cluster", "remove", "a", "b", "c", "d"});
  CHECK(result.status == 4);
  CHECK(asked.size() == 3);
  CHECK(result.output ==
        "node 10.0.0.2:8000 has left the cluster\nnode 10.0.0.2:8000 has left the cluster\n");
  CHECK(result.error.find("node c is up") != std::string::npos);
  CHECK(result.error.find("node d was not removed") != std::string::npos);
}

TEST_CASE("a removal waits for its turn while another change is under way") {
  auto asked = std::make_shared<std::atomic<int>>(0);
  CannedServer server(NodeThatIsBusyAtFirst(asked, Answer(202, kPlan)));
  const ToolResult result = RunAt(server, {"cluster", "remove", "46a7c62a"});
  CHECK(result.status == 0);
  CHECK(*asked == 2);
  CHECK(result.error.starts_with("waiting for another cluster change to finish\n"));
}

TEST_CASE("the next node that joins is to replace a dead one") {
  std::string asked;
  CannedServer server([&asked](const CannedRequest& request) {
    asked = request.target + " " + request.body;
    return Answer(200, R"({"operation":"replace","node":{"id":"n3","address":"10.0.0.3:8000"}})");
  });
  const ToolResult result = RunAt(server, {"cluster", "replace", "n3"});
  CHECK(result.status == 0);
  CHECK(asked == R"(/api/v1/cluster/replace {"node":"n3","dry_run":false})");
  CHECK(result.output ==
        "the next node that joins will replace node 10.0.0.3:8000; start one with an empty data "
        "directory\n");
  CHECK(RunAt(server, {"cluster", "replace", "n3", "--dry-run"}).output ==
        "node 10.0.0.3:8000 can be replaced\n");
}

TEST_CASE("a recovery shows what is lost, and begins only with --yes where nobody can be asked") {
  std::vector<std::string> asked;
  CannedServer server([&asked](const CannedRequest& request) {
    if (request.method == "POST") asked.push_back(request.body);
    return Answer(200, R"({"operation":"recover","nodes":[{"id":"n1","address":"10.0.0.1:8000"}],)"
                       R"("lost":[{"id":"n2","address":"10.0.0.2:8000"},{"id":"n3","address":)"
                       R"("10.0.0.3:8000"}],"partitions":256,"partitions_lost":0,)"
                       R"("partitions_incomplete":256})");
  });
  const std::string plan =
      "Surviving nodes:\n  10.0.0.1:8000 (n1)\n"
      "Nodes to be evicted:\n  10.0.0.2:8000 (n2)\n  10.0.0.3:8000 (n3)\n"
      "Possible data loss: 256 of 256 partitions have too few surviving replicas; recent writes "
      "that reached only "
      "the evicted nodes are lost.\n"
      "Continue only if these machines are permanently lost. If they are only stopped or cut off "
      "from the network, start or reconnect them instead, and no data is lost.\n";
  CHECK(RunAt(server, {"cluster", "recover", "--dry-run"}).output == plan);
  ToolResult result = RunAt(server, {"cluster", "recover"});
  CHECK(result.status == 2);
  CHECK(result.error.starts_with(plan));
  CHECK(asked == std::vector<std::string>{R"({"dry_run":true})", R"({"dry_run":true})"});
  result = RunAt(server, {"cluster", "recover", "--yes"});
  CHECK(result.status == 0);
  CHECK(asked.back() == R"({"lost":["n2","n3"]})");
  CHECK(result.output.starts_with("the cluster continues without the lost nodes"));
}

TEST_CASE("a setting is changed for the whole cluster") {
  std::string asked;
  CannedServer server([&asked](const CannedRequest& request) {
    asked = request.target + " " + request.body;
    return Answer(200, R"({"operation":"set","key":"write_quorum","value":"3"})");
  });
  const ToolResult result = RunAt(server, {"cluster", "set", "write_quorum", "3"});
  CHECK(result.status == 0);
  CHECK(asked == R"(/api/v1/cluster/set {"key":"write_quorum","value":"3"})");
  CHECK(result.output == "write_quorum is 3 for the whole cluster\n");
  CHECK(RunAt(server, {"cluster", "set", "write_quorum"}).status == 2);
}

TEST_CASE("a setting and a replacement wait for their turn while a node joins") {
  const std::string command = GENERATE("set", "replace");
  auto asked = std::make_shared<std::atomic<int>>(0);
  CannedServer server(NodeThatIsBusyAtFirst(
      asked, Answer(200, R"({"node":{"id":"n3","address":"10.0.0.3:8000"},"notes":[]})")));
  std::vector<std::string> arguments = {"cluster", command, "n3"};
  if (command == "set") arguments = {"cluster", command, "write_quorum", "3"};
  const ToolResult result = RunAt(server, arguments);
  CHECK(result.status == 0);
  CHECK(*asked == 2);
  CHECK(result.error.starts_with("waiting for another cluster change to finish\n"));
}

TEST_CASE("a change that was given up is told, and fails") {
  CannedServer server(NodeThatTells({Document(8, true, {})}));
  const ToolResult result = RunAt(server, {"cluster", "remove", "10.0.0.2:8000"});
  CHECK(result.status == 5);
  CHECK(result.error.find(
            "the removal of node 10.0.0.2:8000 was aborted; the node is still a member") !=
        std::string::npos);
}

TEST_CASE("interrupted, it says that the change goes on") {
  int fds[2];
  REQUIRE(pipe2(fds, O_CLOEXEC) == 0);
  const int interrupt = fds[1];
  // It may still answer a request that was given up, so it ends before the pipe.
  auto server = std::make_unique<CannedServer>([interrupt](const CannedRequest& request) {
    if (request.method == "POST") return Answer(202, kPlan);
    if (request.target != "/api/v1/cluster") return Answer(200, "\"OK\"");
    CHECK(write(interrupt, "x", 1) == 1);
    return Answer(200, Document(7, true, 100));
  });
  ToolOptions options;
  options.cancel_fd = fds[0];
  const ToolResult result = RunAt(*server, {"cluster", "decommission", "46a7c62a"}, options);
  CHECK(result.status == 130);
  CHECK(result.error.find("interrupted; the decommission of node 10.0.0.2:8000 continues in the "
                          "background\n'trifecta cluster-status' shows the progress.") !=
        std::string::npos);
  server.reset();
  close(fds[0]);
  close(fds[1]);
}

TEST_CASE("what the cluster refuses is told as it says it") {
  CannedServer server([](const CannedRequest&) {
    return Answer(409, R"({"code":"conflict","status":409,"detail":"node b is up"})");
  });
  const ToolResult result = RunAt(server, {"cluster", "remove", "b"});
  CHECK(result.status == 4);
  CHECK(result.error == "trifecta: " + server.address() + " refused the request: node b is up\n");
  CHECK(RunAt(server, {"cluster", "remove"}).status == 2);
}

// A node that is at its own address, and drained at the second look.
std::string drained_address;
CannedServer::Handler Draining(std::vector<std::string>* asked, std::string_view notes) {
  auto looks = std::make_shared<std::atomic<int>>(0);
  return [=](const CannedRequest& request) {
    if (request.method == "POST") {
      asked->push_back(request.target + " " + request.body);
      return Answer(202, StrCat(R"({"operation":"drain","node":{"id":"n1","address":")",
                                drained_address, R"("},"notes":[)", notes, "]}"));
    }
    if (request.target == "/api/v1/cluster") {
      return Answer(200, R"({"health":"healthy","nodes":[{"id":"n0"},{"id":"n1","self":true}]})");
    }
    if (request.target != "/ready") return Answer(200, "\"OK\"");
    if (looks->fetch_add(1) == 0) return Answer(503, R"({"reasons":["draining: wait"]})");
    return Answer(503, R"({"reasons":["draining: everything is on disk"],"drained":true})");
  };
}

TEST_CASE("a drain is followed until the node says that it is drained") {
  std::vector<std::string> asked;
  CannedServer server(Draining(&asked, ""));
  drained_address = server.address();
  ToolResult result = RunAt(server, {"cluster", "drain"});
  CHECK(result.status == 0);
  CHECK(asked ==
        std::vector<std::string>{R"(/api/v1/cluster/drain {"node":"n1","dry_run":true})",
                                 R"(/api/v1/cluster/drain {"node":"n1","dry_run":false})"});
  CHECK(result.error.empty());
  CHECK(result.output == "node " + server.address() + ": draining: everything is on disk\n");
  result = RunAt(server, {"cluster", "drain", "10.0.0.1:8000", "--json"});
  CHECK(asked.back() == R"(/api/v1/cluster/drain {"node":"10.0.0.1:8000","dry_run":false})");
  CHECK(result.output == R"({"operation":"drain","node":{"id":"n1","address":")" +
                             server.address() +
                             R"("},"done":true,"detail":"draining: everything is on disk"})"
                             "\n");
}

TEST_CASE("a drain is not waited for once the node has been started again") {
  std::vector<std::string> asked;
  std::atomic<int> looks = 0;
  CannedServer server([&, draining = Draining(&asked, "")](const auto& request) {
    // The drain takes a moment to begin.
    const bool ready = request.target == "/ready" && looks.fetch_add(1) != 1;
    return ready ? Answer(200, R"({"status":"ready"})") : draining(request);
  });
  drained_address = server.address();
  const ToolResult result = RunAt(server, {"cluster", "drain"});
  CHECK(result.status == 5);
  CHECK(looks == 3);
  CHECK(result.error.find("was restarted before the drain finished") != std::string::npos);
}

TEST_CASE("a drain that takes words away is not begun unless somebody agrees") {
  std::vector<std::string> asked;
  CannedServer server(Draining(&asked, R"("some words cannot be read")"));
  drained_address = server.address();
  ToolResult result = RunAt(server, {"cluster", "drain", "n1"});
  CHECK(result.status == 2);
  CHECK(result.error.find("note: some words cannot be read\n") == 0);
  CHECK(result.error.find("add --yes") != std::string::npos);
  CHECK(RunAt(server, {"cluster", "drain", "n1", "--dry-run"}).output ==
        "node " + server.address() + " (n1) would stop accepting requests\n" +
            "note: some words cannot be read\n");
  for (const std::string& request : asked) CHECK(request.find("true") != std::string::npos);
  result = RunAt(server, {"cluster", "drain", "n1", "--yes"});
  CHECK(result.status == 0);
  CHECK(result.error == "note: some words cannot be read\n");
  CHECK(asked.back() == R"(/api/v1/cluster/drain {"node":"n1","dry_run":false})");
}

TEST_CASE("an answer that names no node is not understood") {
  CannedServer server([](const CannedRequest&) { return Answer(202, "{}"); });
  CHECK(RunAt(server, {"cluster", "remove", "b"}).status == 5);
  CHECK(RunAt(server, {"cluster", "drain", "b"}).status == 5);
}

}  // namespace
}  // namespace trifecta::cmd
