// Real daemons that find each other by DNS names (tests/support/mock_names.h).
#include <array>
#include <chrono>
#include <csignal>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "storage/base/text.h"
#include "tests/daemon/cluster/node_process.h"
#include "tests/support/await.h"
#include "tests/support/canned_server.h"
#include "tests/support/catch.h"
#include "tests/support/mock_names.h"

namespace trifecta::test {
namespace {

// A daemon with its own view of DNS. Start returns once it listens, before it is ready.
class NamedNode {
 public:
  void Start(const std::vector<std::string>& flags, uint16_t port = 0) {
    port_ = port == 0 ? held_ : port;
    ProcessOptions options;
    options.command = {DaemonProgram(),
                       "--config",
                       "/dev/null",
                       "--data-dir",
                       data_.path(),
                       "--listen",
                       StrCat("127.0.0.1:", port_),
                       "--gossip-interval",
                       "100ms",
                       "--partitions",
                       "16"};
    options.command.insert(options.command.end(), flags.begin(), flags.end());
    options.environment = names_.environment();
    process_ = std::make_unique<Process>(std::move(options));
    const bool listens = Logs("listening on ");
    INFO(process_->Error());
    REQUIRE(listens);
  }

  bool Logs(std::string_view text) { return !process_->WaitForError(text).empty(); }

  // Repeats the request until the response contains `part`.
  bool Responds(const std::string& target, std::string_view part) const {
    return Await([&] { return Has(Fetch(target), part); }, kPatience);
  }

  uint16_t port() const { return port_; }
  const MockNames& names() const { return names_; }
  Process& process() { return *process_; }

 private:
  std::string Fetch(const std::string& target) const {
    try {
      return RawClient(port_).Get(target).body;
    } catch (const std::runtime_error&) {
      return "";  // a node restarts when it merges into another cluster
    }
  }

  const uint16_t held_ = ClosedPort();
  MockNames names_;
  TempDir data_;
  std::unique_ptr<Process> process_;
  uint16_t port_ = 0;
};

using NamedNodes = std::array<NamedNode, 3>;

void RequireOneCluster(NamedNodes& nodes) {
  for (NamedNode& node : nodes) {
    const bool joined = node.Responds("/api/v1/cluster", R"("copies":3)");
    INFO(node.process().Error());
    REQUIRE(joined);
    REQUIRE(node.Responds("/api/v1/count?consistency=all", R"("count":0)"));
  }
}

TEST_CASE("a seed name with an address for each node gives one cluster") {
  NamedNodes nodes;
  for (NamedNode& node : nodes) node.Start({"--seeds", "svc.test"});
  SECTION("the name has all addresses from the start") {}
  SECTION("each node has bootstrapped alone while the name had only its own address") {
    for (NamedNode& node : nodes) node.names().Set({{"svc.test", {node.port()}}});
    for (NamedNode& node : nodes) REQUIRE(node.Logs("ready on "));
  }
  for (size_t i = 0; i < nodes.size(); ++i) {  // its own address first, as glibc sorts them
    nodes[i].names().Set(
        {{"svc.test", {nodes[i].port(), nodes[(i + 1) % 3].port(), nodes[(i + 2) % 3].port()}}});
  }
  RequireOneCluster(nodes);
}

TEST_CASE("a peer's name is resolved again when another node has taken its address") {
  NamedNodes nodes;
  const auto start = [&nodes](size_t i, uint16_t port) {
    nodes[i].Start(
        {"--advertise", StrCat("n", i, ".test:8000"), "--seeds", "n0.test,n1.test,n2.test"}, port);
  };
  const auto publish = [&nodes](const std::vector<uint16_t>& n1, const std::vector<uint16_t>& n2) {
    for (NamedNode& node : nodes) {
      node.names().Set({{"n0.test", {nodes[0].port()}}, {"n1.test", n1}, {"n2.test", n2}});
    }
  };
  for (size_t i = 0; i < nodes.size(); ++i) start(i, 0);
  const uint16_t first = nodes[1].port(), second = nodes[2].port();
  publish({first}, {second});
  RequireOneCluster(nodes);

  nodes[1].process().Kill();
  nodes[2].process().Kill();
  start(1, second);
  start(2, first);
  REQUIRE(nodes[0].Logs("(421)"));
  SECTION("the names are corrected") { publish({second}, {first}); }
  SECTION("the names keep the stale address in front of the new one") {
    publish({first, second}, {second, first});
  }
  RequireOneCluster(nodes);
}

}  // namespace
}  // namespace trifecta::test
