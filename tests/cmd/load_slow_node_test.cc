// A load into a node that is too busy to store a batch in time.
#include <algorithm>
#include <string>

#include "tests/cmd/bulk_node.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

// Its requests time out if they have more than `lines_max` lines.
struct SlowNode : BulkNode {
  explicit SlowNode(int lines_max) {
    failure = test::Answer(
        504, R"({"code":"timeout","detail":"late","retryable":true,"outcome":"unknown"})",
        "Content-Type: application/json\r\nTrifecta-Cluster: c\r\n");
    fails = [this, lines_max](int) {
      return std::ranges::count(server().requests().back().body, '\n') > lines_max;
    };
  }

  ToolResult Load(std::vector<std::string> flags, const std::string& input) {
    flags.insert(flags.begin(), {"load", "--timeout", "300ms", "--parallel", "1"});
    return Run(flags, {.input = input});
  }
};

TEST_CASE("a load sends smaller requests to a node that is too slow for its batches") {
  SlowNode node(300);
  if (GENERATE(false, true)) node.failure = {.bytes = "", .hang = true};
  const ToolResult result = node.Load({}, Numbers(1, 700) + "!bad\n" + Numbers(701, 1'000));
  CHECK(result.status == 6);
  CHECK(Mentions(result.error, ":701: "));
  CHECK(Mentions(result.error, "at least 1,000 added, 1 rejected"));
  CHECK(node.words.size() == 1'000);
}

TEST_CASE("a batch that is sent in parts still stops at its first rejected line") {
  SlowNode node(300);
  CHECK(
      node.Load({"--on-error", "stop"}, Numbers(1, 400) + "!bad\n" + Numbers(401, 1'000)).status ==
      6);
  CHECK(node.words.size() == 400);
}

TEST_CASE("a load outlasts a stall of a node that has stored its earlier batches") {
  SlowNode node(0);
  node.fails = [](int request) { return request >= 1 && request <= 5; };
  CHECK(node.Load({"--batch", "10"}, Numbers(1, 30)).status == 0);
  CHECK(node.words.size() == 30);
}

TEST_CASE("a load gives up on a node that makes no progress") {
  SlowNode node(0);
  const int stored = GENERATE(0, 1);
  node.fails = [stored](int request) { return request >= stored; };
  CHECK(node.Load({"--batch", "100"}, Numbers(1, 300)).status == 5);
  CHECK(node.words.size() == 100U * stored);
}

TEST_CASE("increments that have timed out are not sent again in smaller requests") {
  SlowNode node(300);
  CHECK(node.Load({"--increment"}, Numbers(1, 1'000)).status == 6);
  CHECK(node.bulk_requests == 1);
}

}  // namespace
}  // namespace trifecta::cmd
