// The CLI with a real replica and its search node.
#include <csignal>

#include "cmd/cluster_document.h"
#include "tests/cmd/tool.h"
#include "tests/daemon/cluster/node_process.h"
#include "tests/support/await.h"
#include "tests/support/catch.h"
#include "tests/support/raw_client.h"

namespace trifecta::cmd {
namespace {

struct ReplicaAndSearchNode {
  ReplicaAndSearchNode() {
    OutputAt(*replica, {"add", "trial"});
    search = test::StartNode("far", replica->address(),
                             {.flags = {"--role", "search", "--max-staleness", "1h"}});
    REQUIRE(search->running());
    REQUIRE(test::GetUntil(*search, "/ready", R"("status":"ready")"));
  }

  static std::string OutputAt(const test::DaemonProcess& node, std::vector<std::string> arguments) {
    const ToolResult result =
        RunTool(std::move(arguments), {.environment = {{"TRIFECTA_NODES", node.address()}}});
    INFO(result.output << result.error);
    REQUIRE(result.status == 0);
    return result.output;
  }

  std::unique_ptr<test::DaemonProcess> replica = test::StartNode("home"), search;
};

TEST_CASE_METHOD(ReplicaAndSearchNode,
                 "the status shows a search node's role and lag, but no words") {
  const auto cluster = ParseCluster(OutputAt(*replica, {"--json", "cluster-status"}));
  REQUIRE(cluster->nodes.size() == 2);
  const NodeEntry &first = cluster->nodes[0], &second = cluster->nodes[1];
  CHECK((!first.is_search_node && !first.mirror_age_ms && first.words == 1));
  CHECK((second.is_search_node && second.mirror_age_ms && second.words == 0 &&
         second.owns_ratio == 0));
  CHECK(Mentions(OutputAt(*search, {"cluster-status"}), " ROLE "));
  CHECK(Mentions(test::Get(*replica, "/"), ">search node</td>"));
  const std::string metrics = test::Get(*search, "/metrics");
  CHECK(Mentions(metrics, "\ntrifecta_mirror_partitions 16\n"));
  CHECK(Mentions(metrics, "\ntrifecta_cluster_members 1\n"));
  CHECK(Mentions(metrics, "\ntrifecta_partitions_under_replicated 0\n"));
}

TEST_CASE_METHOD(ReplicaAndSearchNode, "a search node takes updates, and its own decommission") {
  CHECK(OutputAt(*search, {"increment", "trial"}) == "trial\t1\n");
  CHECK(OutputAt(*replica, {"increment", "trial"}) == "trial\t2\n");
  CHECK(Mentions(OutputAt(*search, {"cluster", "decommission", search->address()}), "has left"));
  CHECK(search->Wait().status == 0);
  CHECK_FALSE(Mentions(OutputAt(*replica, {"cluster-status"}), " ROLE "));
}

TEST_CASE_METHOD(ReplicaAndSearchNode,
                 "a stopped search node fails no check, and returns after a removal") {
  CHECK(search->Stop().status == 0);
  OutputAt(*replica, {"health"});
  CHECK(Mentions(OutputAt(*replica, {"cluster", "repair"}), "1 of 1 nodes"));
  REQUIRE(test::GetUntil(*replica, "/api/v1/cluster", R"("zone":"far","state":"d)"));
  OutputAt(*replica, {"cluster", "remove", search->address()});
  OutputAt(*replica, {"add", "tribe"});
  search->Start();
  REQUIRE(test::GetUntil(*search, "/ready", R"("status":"ready")"));
  CHECK(OutputAt(*search, {"search", "tri"}) == "trial\ntribe\n");
}

TEST_CASE_METHOD(ReplicaAndSearchNode,
                 "a search node that is cut off stays ready until it restarts") {
  replica->Kill();
  REQUIRE(test::GetUntil(*search, "/metrics", "\ntrifecta_cluster_members_live 0\n"));
  CHECK(test::Get(*search, "/ready") == R"({"status":"ready"})");
  CHECK(OutputAt(*search, {"search", "tri"}) == "trial\n");
  CHECK(OutputAt(*search, {"get", "trial"}) == "trial\n");
  const std::string refusal = test::Get(*search, "/api/v1/search?q=tri&consistency=quorum");
  INFO(refusal);
  CHECK(Mentions(refusal, "check that this search node can reach " + replica->address()));
  CHECK(Mentions(refusal, "consistency=one"));
  CHECK_FALSE(Mentions(refusal, "1 of 1"));
  const test::RawAnswer for_visitor =
      test::RawClient(search->port())
          .Ask("GET", "/api/v1/search?q=tri&consistency=quorum", "X-Forwarded-For: 192.0.2.1\r\n");
  CHECK(for_visitor.status == 503);
  CHECK_FALSE(Mentions(for_visitor.body, replica->address()));
  CHECK_FALSE(Mentions(test::Get(*search, "/api/v1/cluster"), "recover"));
  search->Kill();
  search->Start();
  CHECK(Mentions(test::Get(*search, "/ready"), "filling its mirrors"));
}

TEST_CASE_METHOD(ReplicaAndSearchNode,
                 "a pause of a node does not age the messages that follow it") {
  constexpr uint64_t kPauseMillis = 2'000;
  // Waits until the time since the last message of the node at `index` is as wanted.
  const auto await_age = [](test::DaemonProcess& asked, size_t index, const auto& is_wanted) {
    const auto has_age = [&] {
      const auto cluster = ParseCluster(test::Get(asked, "/api/v1/cluster"));
      if (!cluster.ok()) return false;
      const std::optional<uint64_t> age = cluster->nodes.at(index).heartbeat_age_ms;
      return age && is_wanted(*age);
    };
    return test::Await(has_age, test::kPatience);
  };
  const auto is_recent = [](uint64_t age) { return age < kPauseMillis / 4; };
  REQUIRE(await_age(*replica, 1, is_recent));
  search->process().Signal(SIGSTOP);
  REQUIRE(await_age(*replica, 1, [](uint64_t age) { return age > kPauseMillis; }));
  search->process().Signal(SIGCONT);
  CHECK(await_age(*search, 0, is_recent));
}

TEST_CASE("mirror patterns are shown, with a warning for each that matches no collection") {
  const auto output_at = ReplicaAndSearchNode::OutputAt;
  const auto replica = test::StartNode("home");
  output_at(*replica, {"-C", "shop", "add", "trial"});
  CHECK_FALSE(Mentions(output_at(*replica, {"status"}), "role"));
  CHECK(Mentions(output_at(*replica, {"cluster", "nodes"}), "  home  up\n"));

  const auto search = test::StartNode(
      "far", replica->address(), {.flags = {"--role", "search", "--mirror", "sho,shop,sh*,x*"}});
  REQUIRE(search->running());
  REQUIRE(test::GetUntil(*search, "/ready", R"("status":"ready")"));
  REQUIRE(test::GetUntil(*replica, "/api/v1/cluster", "'x*' matches no collection"));
  CHECK(Mentions(output_at(*search, {"status"}), "role      search\nmirror    sho,shop,sh*,x*\n"));
  CHECK(Mentions(output_at(*replica, {"status"}), "role      replica\nwords "));
  const std::string nodes = output_at(*replica, {"cluster", "nodes"});
  CHECK(Mentions(nodes, "  home  replica  -  "));
  CHECK(Mentions(nodes, "  far   search   sho,shop,sh*,x*  up\n"));

  CHECK_FALSE(search->process().WaitForError("'sho' matches no collection").empty());
  for (const std::string& text :
       {search->process().Error(), output_at(*replica, {"cluster-status"})}) {
    CHECK(Mentions(text, "'sho' matches no"));
    CHECK(Mentions(text, "'x*' matches no"));
    CHECK_FALSE(Mentions(text, "'shop' matches no"));
    CHECK_FALSE(Mentions(text, "'sh*' matches no"));
  }
  output_at(*replica, {"-C", "sho", "add", "trial"});
  CHECK_FALSE(Mentions(output_at(*search, {"cluster-status"}), "'sho' matches no"));
}

}  // namespace
}  // namespace trifecta::cmd
