// Restarts of real replicas, guided by `health --wait` and /ready.
#include <atomic>
#include <chrono>
#include <future>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "storage/base/text.h"
#include "tests/cmd/tool.h"
#include "tests/daemon/cluster/node_process.h"
#include "tests/support/canned_server.h"
#include "tests/support/catch.h"
#include "tests/support/raw_client.h"
#include "tests/support/sanitizers.h"

namespace trifecta::cmd {
namespace {

constexpr std::chrono::seconds kWarmUpPatience{90};  // below the bound of the wait

struct RestartedShop {
  // Three sanitized nodes on a busy machine cannot store a larger batch within its deadline.
  static constexpr int kRecords = test::kSanitized ? 700 : 7'000;

  RestartedShop() {
    for (int i = 0; i < 3; ++i) {
      addresses.push_back(StrCat("127.0.0.1:", test::ClosedPort()));
      nodes.push_back(test::StartNode("", i == 0 ? "" : addresses[0],
                                      {.flags = {"--listen", addresses[i]}, .waits = false}));
      REQUIRE(nodes[i]->AwaitReady(kWarmUpPatience));
    }
    AwaitHealth(0);
    Replace("boot");
  }

  void RunOn(int node, std::vector<std::string> arguments, std::string input = "") const {
    const ToolResult result =
        RunTool(std::move(arguments),
                {.environment = {{"TRIFECTA_NODES", addresses[node]}}, .input = std::move(input)});
    INFO(result.output << result.error);
    REQUIRE(result.status == 0);
  }
  void AwaitHealth(int node) const { RunOn(node, {"health", "--wait", "90s"}); }
  void Replace(const std::string& product) const {
    std::string feed = "sku,name,price\n";
    for (int i = 0; i < kRecords; ++i) StrAppend(&feed, "s", i, ",", product, " ", i, ",", i, "\n");
    RunOn(0, {"-C", "shop", "load", "--replace", "--id-field=sku", "--number-field=price"},
          std::move(feed));
  }
  // Both need a replica that has caught up.
  void CheckSortAndTotal(int node, const std::string& product) {
    const test::RawAnswer found =
        test::RawClient(nodes[node]->port())
            .Get(StrCat("/api/v1/collections/shop/search?sort=-price&total=true&limit=1&q=",
                        product));
    INFO(found.body);
    CHECK(found.status == 200);
    CHECK(Mentions(found.body, StrCat("\"", product, " ", kRecords - 1, "\"")));
    CHECK(Mentions(found.body, StrCat("\"total\":", kRecords)));
  }

  std::vector<std::string> addresses;
  std::vector<std::unique_ptr<test::DaemonProcess>> nodes;
};

TEST_CASE_METHOD(RestartedShop, "A rolling restart waits for a replica that missed a replacement") {
  REQUIRE(nodes[2]->Stop().status == 0);
  Replace("sandal");
  nodes[2]->Start();
  SECTION("by the health of another node") { AwaitHealth(0); }
  SECTION("by its own readiness") { RunOn(2, {"ping", "--wait", "90s"}); }
  REQUIRE(nodes[0]->Stop().status == 0);
  REQUIRE(nodes[2]->AwaitReady(kWarmUpPatience));
  CheckSortAndTotal(2, "sandal");
}

TEST_CASE_METHOD(RestartedShop, "A total stays exact right after a replica is killed") {
  nodes[GENERATE(1, 2)]->Kill();
  CHECK(Mentions(test::Get(*nodes[0], "/api/v1/collections/shop/search?q=boot&total=true&limit=1"),
                 StrCat("\"total\":", kRecords, ",\"exhaustive\":true")));
}

TEST_CASE_METHOD(RestartedShop, "A replica becomes ready under steady writes") {
  std::atomic<bool> is_writing = true;
  auto writer = std::async(std::launch::async, [&, port = nodes[0]->port()] {
    test::RawClient client(port);
    int written = 0;
    for (int i = 0; is_writing; ++i) {
      const std::string item = StrCat(R"({"id":"new)", i, R"(","text":"clog"})");
      written += client
                     .Ask("POST", "/api/v1/collections/shop/items",
                          StrCat("Content-Length: ", item.size(), "\r\n"), item)
                     .status == 200;
    }
    return written;
  });
  CHECK(nodes[2]->Stop().status == 0);
  nodes[2]->Start();
  const bool is_ready = nodes[2]->AwaitReady(kWarmUpPatience);
  is_writing = false;
  CHECK(writer.get() > 0);
  REQUIRE(is_ready);
  CHECK(test::Get(*nodes[2], "/ready") == R"({"status":"ready"})");
}

TEST_CASE_METHOD(RestartedShop,
                 "A stopped cluster becomes ready, also if its stalest node is first") {
  REQUIRE(nodes[2]->Stop().status == 0);
  Replace("sandal");
  for (const int node : {0, 1}) REQUIRE(nodes[node]->Stop().status == 0);
  nodes[2]->Start();
  REQUIRE(nodes[2]->AwaitReady(kWarmUpPatience));
  CHECK(test::Get(*nodes[2], "/ready") == R"({"status":"ready"})");
  for (const int node : {0, 1}) nodes[node]->Start();
  for (const int node : {0, 1}) REQUIRE(nodes[node]->AwaitReady(kWarmUpPatience));
  AwaitHealth(1);
  REQUIRE(nodes[0]->Stop().status == 0);
  CheckSortAndTotal(2, "sandal");
}

}  // namespace
}  // namespace trifecta::cmd
