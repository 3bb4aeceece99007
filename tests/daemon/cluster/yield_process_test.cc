// A node that has bootstrapped alone, and then learns of another cluster.
#include <string>

#include "tests/daemon/cluster/node_process.h"
#include "tests/support/catch.h"
#include "tests/support/daemon_process.h"
#include "tests/support/temp_dir.h"

namespace trifecta::test {
namespace {

int Change(DaemonProcess& node, const std::string& method, const std::string& word) {
  return RawClient(node.port())
      .Ask(method, "/api/v1/words/" + word, "Content-Length: 0\r\n")
      .status;
}

// Starts the node of a data directory again, with seeds now.
std::unique_ptr<DaemonProcess> RestartWithSeeds(DaemonProcess* node, const std::string& seeds) {
  CHECK(node->Stop().status == 0);
  return std::make_unique<DaemonProcess>(DaemonProcessOptions{
      .data_dir = node->data_dir(), .flags = {"--gossip-interval", "100ms", "--seeds", seeds}});
}

ProcessResult RunCli(DaemonProcess& node, std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(),
                   {DaemonProgram("trifecta"), "--config=/dev/null", "--node", node.address()});
  ProcessOptions options;
  options.command = std::move(arguments);
  return Run(std::move(options));
}

// A new machine is tried out alone, and emptied again.
TEST_CASE("an empty node joins the cluster of its seeds, and its deletions count for nothing") {
  const auto cluster = StartNode("a");
  const auto tried = StartNode("b");
  CHECK(Change(*cluster, "PUT", "trial") == 200);
  CHECK(Change(*tried, "PUT", "trial") == 200);
  CHECK(Change(*tried, "DELETE", "trial") == 200);
  CHECK(RunCli(*tried, {"-C", "shop", "add", "lamp"}).status == 0);
  CHECK(RunCli(*tried, {"collection", "drop", "shop", "--yes"}).status == 0);
  const auto joined = RestartWithSeeds(tried.get(), cluster->address());
  REQUIRE(GetUntil(*cluster, "/api/v1/cluster", R"("copies":2)"));
  CHECK(GetUntil(*joined, "/search?q=tri", R"({"results":["trial"]})"));
  CHECK(joined->Stop().status == 0);
}

TEST_CASE("a node that holds entries joins no other cluster, and says how to move them") {
  const auto cluster = StartNode("a");
  const auto tried = StartNode("b");
  CHECK(Change(*cluster, "PUT", "trial") == 200);
  CHECK(RunCli(*tried, {"-C", "shop", "add", "Lamp", "--id", "1"}).status == 0);
  const auto stranded = RestartWithSeeds(tried.get(), cluster->address());
  REQUIRE_FALSE(stranded->process().WaitForError("restore --merge FILE").empty());
  CHECK(Await([&] { return RawClient(stranded->port()).Get("/ready").status == 503; }, kPatience));
  CHECK(Change(*stranded, "PUT", "tribe") == 503);
  CHECK(Has(RunCli(*stranded, {"cluster-status"}).output, "restore --merge FILE"));
  CHECK(Has(Get(*cluster, "/api/v1/cluster"), R"("copies":1)"));

  const TempDir directory;
  CHECK(RunCli(*stranded, {"backup", directory.File("all")}).status == 0);
  CHECK(RunCli(*cluster, {"restore", "--merge", directory.File("all")}).status == 0);
  CHECK(RunCli(*cluster, {"-C", "shop", "search", "la"}).output == "Lamp\n");
  CHECK(Get(*cluster, "/search?q=tri") == R"({"results":["trial"]})");
}

}  // namespace
}  // namespace trifecta::test
