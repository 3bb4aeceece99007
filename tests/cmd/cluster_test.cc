// cluster-status, cluster nodes, cluster owners, status, health and ping.
#include "cmd/cluster_document.h"
#include "tests/cmd/tool.h"
#include "tests/support/canned_server.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

using test::Answer;
using test::CannedRequest;
using test::CannedServer;

constexpr const char* kHealthy =
    R"({"cluster":"words","health":"healthy",)"
    R"("verdict":"healthy: all data can be read and written","next_step":null,)"
    R"("may_fail":{"detail":"tolerates no node failure"},)"
    R"("replication_factor":3,"read_quorum":1,"write_quorum":1,"ring_epoch":1,"words":12406113,)"
    R"("notes":["1 node for replication_factor 3"],"nodes":[{"id":"46a7c62a-ca8e","address":)"
    R"("10.0.0.1:8000","zone":"a","state":"up","self":true,"version":"1.0.0","words":12406113,)"
    R"("bytes":1181116006,"owns_ratio":1.0,"requests_per_second":1234,"shards":671,"uptime_seconds":3720}]})";

constexpr const char* kDegraded =
    R"({"cluster":"words","health":"degraded","verdict":"degraded: 1 of 2 nodes down",)"
    R"("next_step":"start trifectad on 10.0.0.2:8000",)"
    R"("replication_factor":3,"notes":[],"nodes":[)"
    R"({"id":"n1","address":"10.0.0.1:8000","state":"up","self":true,"words":7},)"
    R"({"id":"n2","address":"10.0.0.2:8000","state":"down","heartbeat_age_ms":120000}]})";

// A node with that document, ready or not.
CannedServer::Handler NodeWith(std::string document, bool ready = true) {
  return [=](const CannedRequest& request) {
    if (request.target == "/ready") {
      return ready ? Answer(200, R"({"status":"ready"})")
                   : Answer(503, R"({"code":"unavailable","reasons":["draining: told to stop"]})");
    }
    if (request.target == "/version") return Answer(200, R"({"version":"1.0.0"})");
    if (request.target == "/api/v1/cluster") return Answer(200, document);
    return Answer(200, "\"OK\"");
  };
}

TEST_CASE("cluster-status shows the nodes, and a verdict") {
  CannedServer server(NodeWith(kHealthy));
  const ToolResult result = RunAt(server, {"cluster-status"});
  CHECK(result.status == 0);
  CHECK(result.output ==
        "cluster words (* the contacted node)\n"
        "   NODE      ADDRESS        ZONE  STATE  VERSION     ENTRIES     DATA   SHARE  REQ/S  "
        "PARTITIONS  HINTS  SEEN  CLOCK\n"
        "*  46a7c62a  10.0.0.1:8000  a     up     1.0.0    12,406,113  1.1 GiB  100.0%  1,234  "
        "       671      0     -      -\n"
        "SHARE: of all data, by bytes; HINTS: writes held for nodes that are down; SEEN: time "
        "since the node's last message\n"
        "replication 3, read quorum 1, write quorum 1, ring epoch 1, 12,406,113 entries\n"
        "tolerates no node failure\n"
        "note: 1 node for replication_factor 3\n"
        "healthy: all data can be read and written\n");
  CHECK(RunAt(server, {"cluster", "status"}).output == result.output);
  CHECK(RunAt(server, {"cluster-status", "--json"}).output == std::string(kHealthy) + "\n");
}

TEST_CASE("a degraded cluster is told with what to do, and the answer is no") {
  CannedServer server(NodeWith(kDegraded));
  const ToolResult result = RunAt(server, {"cluster-status"});
  CHECK(result.status == 1);
  CHECK(result.output.find("n2    10.0.0.2:8000  -     DOWN") != std::string::npos);
  CHECK(result.output.ends_with(
      "degraded: 1 of 2 nodes down\nnext: start trifectad on 10.0.0.2:8000\n"));
  CHECK(RunAt(server, {"cluster-status", "--json"}).status == 1);
}

TEST_CASE("text of the document is never raw to a terminal") {
  auto cluster = ParseCluster(R"({"health":"x","cluster":"a\u001b[2J","notes":["\u0007"]})");
  REQUIRE(cluster.ok());
  CHECK(cluster->name == "a\\x1b[2J");
  CHECK(cluster->notes[0] == "\\x07");
}

TEST_CASE("an answer without health is not understood") {
  CannedServer server(NodeWith("{}"));
  const ToolResult result = RunAt(server, {"cluster-status"});
  CHECK(result.status == 5);
  CHECK(result.error == "trifecta: invalid response: the 'health' field is missing\n");
  CHECK(RunAt(server, {"health"}).status == 5);
}

TEST_CASE("health is yes only when the node is ready and the cluster healthy") {
  CannedServer fine(NodeWith(kHealthy));
  CHECK(RunAt(fine, {"health"}).status == 0);
  CHECK(RunAt(fine, {"health"}).output == fine.address() + ": ready, cluster healthy\n");
  CHECK(RunAt(fine, {"health", "-q"}).output.empty());
  CannedServer degraded(NodeWith(kDegraded));
  CHECK(RunAt(degraded, {"health"}).status == 1);
  CannedServer draining(NodeWith(kHealthy, false));
  const ToolResult result = RunAt(draining, {"health", "--json"});
  CHECK(result.status == 1);
  CHECK(result.output ==
        "{\"healthy\":false,\"node\":\"" + draining.address() +
            "\",\"ready\":false,\"detail\":\"not ready: draining: told to stop\"}\n");
}

TEST_CASE("status shows the node that answers") {
  CannedServer server(NodeWith(kHealthy));
  const ToolResult result = RunAt(server, {"status"});
  CHECK(result.status == 0);
  CHECK(result.output == "node      " + server.address() +
                             "\nversion   1.0.0\nid        46a7c62a-ca8e\nzone      a\n"
                             "words     12,406,113\ndata      1.1 GiB\nuptime    1 h 2 min\n"
                             "cluster   words, 1 node\nstate     ready, cluster healthy\n");
  CHECK(RunAt(server, {"status", "--json"}).output ==
        "{\"node\":\"" + server.address() +
            "\",\"version\":\"1.0.0\",\"ready\":true,"
            "\"detail\":\"ready, cluster healthy\",\"cluster\":" +
            kHealthy + "}\n");
  CannedServer draining(NodeWith(kHealthy, false));
  CHECK(RunAt(draining, {"status"}).status == 1);
}

TEST_CASE(
    "cluster ring prints where each partition begins, what it holds, and where it lies and moves") {
  const std::string document =
      R"({"ring_epoch":9,"partitions":[{"partition":0,"begin":"","bytes":7,"owners":["a:1","b:1"]},)"
      R"({"partition":4,"begin":"tri","bytes":0,"owners":["b:1"],"moving_to":["c:1"],)"
      R"("step":"streaming"}]})";
  CannedServer server([&](const CannedRequest& request) {
    return request.target == "/api/v1/ring" ? Answer(200, document) : Answer(404, "{}");
  });
  CHECK(RunAt(server, {"cluster", "ring"}).output ==
        "0\t\t7\ta:1 b:1\n4\ttri\t0\tb:1\tc:1\tstreaming\n");
  CHECK(RunAt(server, {"cluster", "ring", "--json"}).output == document + "\n");
}

TEST_CASE("cluster owners reports a response that is not JSON") {
  CannedServer server(
      [](const CannedRequest&) { return Answer(200, "<html>", "Trifecta-Cluster: 1\r\n"); });
  const ToolResult result = RunAt(server, {"cluster", "owners", "trial"});
  CHECK(result.status == 5);
  CHECK(Mentions(result.error, "invalid response"));
}

TEST_CASE("cluster nodes and owners print a line each") {
  CannedServer server([](const CannedRequest& request) {
    if (request.target == "/nodes") {
      return Answer(200, R"({"nodes":[{"id":"n1","host":"10.0.0.1:8000","zone":"",)"
                         R"("status":{"healthy":true,"message":"up"}}]})");
    }
    return Answer(200, R"({"node":["http://10.0.0.1:8000","http://10.0.0.2:8000"]})");
  });
  CHECK(RunAt(server, {"cluster", "nodes"}).output == "n1    10.0.0.1:8000  -     up\n");
  CHECK(RunAt(server, {"cluster", "owners", "trial"}).output ==
        "trial\t10.0.0.1:8000 10.0.0.2:8000\n");
  CHECK(RunAt(server, {"cluster", "owners", "trial", "--json"}).output ==
        "{\"owners\":[{\"word\":\"trial\",\"nodes\":[\"10.0.0.1:8000\",\"10.0.0.2:8000\"]}]}\n");
}

TEST_CASE("ping tells the latency") {
  CannedServer server(NodeWith(kHealthy));
  const ToolResult result = RunAt(server, {"ping", "-c", "5"});
  CHECK(result.status == 0);
  CHECK(result.output.starts_with(server.address() + " answers; 5 requests, min/avg/max "));
  CHECK(RunAt(server, {"ping", "--json"})
            .output.starts_with("{\"node\":\"" + server.address() + "\",\"count\":3,\"min_ms\":"));
}

}  // namespace
}  // namespace trifecta::cmd
