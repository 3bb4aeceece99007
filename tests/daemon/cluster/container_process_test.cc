// Real daemons that read the limits of a small container from made-up cgroup files.
#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <future>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "storage/base/text.h"
#include "tests/daemon/cluster/node_process.h"
#include "tests/support/catch.h"
#include "tests/support/temp_dir.h"

namespace trifecta::test {
namespace {

constexpr uint64_t kContainerKibibytes = uint64_t{256} * 1024;

// 256 MiB and two CPUs.
class SmallContainer {
 public:
  SmallContainer() {
    std::filesystem::create_directories(root_.File("proc/self"));
    std::ofstream(root_.File("proc/self/cgroup")) << "0::/\n";
    std::ofstream(root_.File("proc/self/mountinfo")) << "1 0 0:1 / / rw - cgroup2 none rw\n";
    std::ofstream(root_.File("memory.max")) << kContainerKibibytes * 1024 << "\n";
    std::ofstream(root_.File("cpu.max")) << "200000 100000\n";
  }

  std::unique_ptr<DaemonProcess> Start(const std::string& seeds = "") const {
    DaemonProcessOptions options;
    options.flags = {"--gossip-interval", "200ms", "--request-timeout", "1m", "--seeds", seeds};
    options.environment = {{"TRIFECTAD_CGROUP_ROOT", root_.path()}};
    return std::make_unique<DaemonProcess>(std::move(options));
  }

 private:
  TempDir root_;
};

// The number after `label` in /proc/PID/status.
uint64_t ProcessFigure(DaemonProcess& node, const std::string& label) {
  std::ifstream status(StrCat("/proc/", node.process().pid(), "/status"));
  std::string word;
  while (status >> word && word != label) {
  }
  uint64_t figure = UINT64_MAX;
  status >> figure;
  return figure;
}

// Sends six full batches of words, of values or of items. Returns the responses that failed.
std::string LoadBatches(uint16_t port, unsigned client) {
  std::mt19937_64 random(client);
  const auto term = [&random] { return ToHex(random(), 8); };
  const unsigned kind = client % 3;
  RawClient connection(port);
  std::string failures;
  for (int batch = 0; batch < 6; ++batch) {
    std::string body;
    for (int line = 0; line < (kind == 1 ? 480 : 10'000); ++line) {
      if (kind == 2) {
        StrAppend(&body, R"({"text":")", term(), " ", term(), " ", term(), "\"}\n");
      } else {
        const std::string value =
            kind == 0 ? "" : StrCat(R"(,"value":")", std::string(2000, 'v'), "\"");
        StrAppend(&body, R"({"word":")", term(), term(), "\"", value, "}\n");
      }
    }
    const RawAnswer response = connection.Ask(
        "POST", StrCat("/api/v1/collections/kind", kind, "/bulk"),
        StrCat("Content-Type: application/x-ndjson\r\nContent-Length: ", body.size(), "\r\n"),
        body);
    if (response.status != 200 || !Has(response.body, "\"rejected\":0")) {
      StrAppend(&failures, response.status, " ", response.body, "\n");
    }
  }
  return failures;
}

TEST_CASE("an idle node in a small container logs its limits and runs few threads") {
  const SmallContainer container;
  const auto node = container.Start();
  REQUIRE(node->running());
  CHECK(ProcessFigure(*node, "Threads:") <= 32);
  const std::string log = node->Stop().error;
  CHECK(Has(log, "sized for 256MiB of memory and "));
  CHECK_FALSE(Has(log, "warning"));
}

// The peak includes mapped base files, which the kernel would reclaim instead of killing.
TEST_CASE("concurrent loads of words, values and items stay within a small container's memory") {
  const size_t size = GENERATE(size_t{1}, size_t{3});
  const SmallContainer container;
  std::vector<std::unique_ptr<DaemonProcess>> nodes;
  while (nodes.size() < size) {
    nodes.push_back(container.Start(nodes.empty() ? "" : nodes[0]->address()));
    REQUIRE(nodes.back()->running());
  }
  for (const auto& node : nodes) {
    REQUIRE(GetUntil(*node, "/api/v1/cluster", StrCat("\"copies\":", size)));
    REQUIRE(GetUntil(*node, "/api/v1/cluster", "\"operation\":null"));
  }
  std::vector<std::future<std::string>> clients;
  for (unsigned client = 0; client < 8; ++client) {
    const uint16_t port = nodes[client / 3 % size]->port();
    clients.push_back(std::async(std::launch::async, LoadBatches, port, client));
  }
  for (auto& client : clients) CHECK(client.get() == "");
  for (const auto& node : nodes) {
    CHECK(ProcessFigure(*node, "VmHWM:") < kContainerKibibytes);
    CHECK(ProcessFigure(*node, "Threads:") < 80);
  }
}

// Half of the limit is left for the kernel's buffers and the page cache.
TEST_CASE("a load of more data than a small container's memory uses at most half of that memory") {
  const SmallContainer container;
  const auto node = container.Start();
  REQUIRE(node->running());
  RawClient connection(node->port());
  std::mt19937_64 random(1);
  const std::string value(4'000, 'v');
  uint64_t peak = 0;
  for (uint64_t sent = 0; sent < kContainerKibibytes * 1024 * 5 / 4;) {
    std::string body;
    for (int line = 0; line < 1'000; ++line) {
      // Nearly sorted, so that the test does not spend its time on rewriting values.
      StrAppend(&body, R"({"word":")", ToHex(sent, 8), ToHex(random(), 8), R"(","value":")", value,
                "\"}\n");
    }
    const RawAnswer response = connection.Ask(
        "POST", "/api/v1/bulk",
        StrCat("Content-Type: application/x-ndjson\r\nContent-Length: ", body.size(), "\r\n"),
        body);
    REQUIRE((response.status == 200 && Has(response.body, "\"rejected\":0")));
    sent += body.size();
    peak = std::max(peak, ProcessFigure(*node, "RssAnon:"));
  }
  CHECK(peak < kContainerKibibytes / 2);
}

}  // namespace
}  // namespace trifecta::test
