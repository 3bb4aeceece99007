// The commands for paths and links, against real nodes.
#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "cmd/cli/output.h"
#include "net/client/http_client.h"
#include "storage/base/descriptor.h"
#include "storage/base/text.h"
#include "tests/cmd/live_node.h"
#include "tests/daemon/cluster/node_process.h"

namespace trifecta::cmd {
namespace {

TEST_CASE_METHOD(LiveNode, "del --prefix asks first, and needs one prefix") {
  Ok({"add", "old/a", "old/b", "older"});
  CHECK(Run({"del", "--yes", "--prefix", ""}).status == 2);
  CHECK(Run({"del", "--yes", "--prefix=old/", "--prefix=older"}).status == 2);
  CHECK(Run({"del", "--prefix=new/"}).status == 1);
  CHECK(Run({"del", "--yes", "--prefix", "old/", "older"}).status == 2);
  CHECK(Run({"del", "--prefix", "old/"}).status == 2);
  const ToolResult declined = OnTerminal({"del", "--prefix", "old/"}, "n\n");
  CHECK(Mentions(declined.output + declined.error, "2 words with the prefix 'old/'"));
  CHECK(Ok({"count"}) == "3\n");
  CHECK(OnTerminal({"del", "--prefix", "old/"}, "y\n").status == 0);
  CHECK(Ok({"dump"}) == "older\n");
  CHECK(Run({"del", "--prefix", "old/", "--yes"}).status == 1);
}

TEST_CASE("an interrupt ends a deletion by prefix without waiting for its response") {
  std::array<int, 2> interrupt{}, ended{};
  REQUIRE((pipe(interrupt.data()) == 0 && pipe(ended.data()) == 0));
  const Descriptor a(interrupt[0]), b(interrupt[1]), c(ended[0]), d(ended[1]);
  const test::CannedServer server([&](const test::CannedRequest& request) {
    if (request.method == "DELETE" && write(interrupt[1], "x", 1) == 1)
      net::WaitForInterrupt(ended[0], net::kInterruptedGrace - std::chrono::milliseconds(100));
    return test::Answer(200, R"({"deleted":1})");
  });
  const ToolResult result =
      RunAt(server, {"del", "--prefix", "old/", "--yes"}, {.cancel_fd = interrupt[0]});
  REQUIRE(write(ended[1], "x", 1) == 1);
  CHECK(result.status == 130);
  CHECK(Mentions(result.error, "Some may have been deleted"));
}

TEST_CASE("an interrupt ends the output into a full pipe") {
  std::array<int, 2> interrupt{}, full{};
  REQUIRE((pipe(interrupt.data()) == 0 && pipe2(full.data(), O_NONBLOCK) == 0));
  const Descriptor a(interrupt[0]), b(interrupt[1]), c(full[0]), d(full[1]);
  REQUIRE(write(interrupt[1], "x", 1) == 1);
  Output out({.out_fd = full[1], .cancel_fd = interrupt[0]});
  CHECK_FALSE(out.Data(std::string(size_t{4} << 20, 'x')));
  CHECK(out.status().code() == StatusCode::kCancelled);
}

TEST_CASE_METHOD(LiveNode, "del takes a prefix and tags together") {
  Ok({"-C", "shop", "add", "a1", "b1", "--tag", "k=v"});
  Ok({"-C", "shop", "add", "a2"});
  CHECK(Ok({"-C", "shop", "del", "--prefix", "a", "--tag", "k=v", "--yes", "--json"}) ==
        "{\"deleted\":1}\n");
  CHECK(Ok({"-C", "shop", "count"}) == "2\n");
}

TEST_CASE_METHOD(LiveNode, "get, increment, search and dump take --value and --values alike") {
  Ok({"add", "go/docs", "--value", "https://example.org"});
  const char* const flag = GENERATE("--value", "--values");
  CHECK(Ok({"get", flag, "go/docs"}) == "https://example.org\n");
  CHECK(Ok({"increment", flag, "go/docs"}) == "https://example.org\n");
  CHECK(Ok({"search", flag, "go"}) == "go/docs\t\"https://example.org\"\n");
  CHECK(Ok({"dump", flag, "-w"}) == "go/docs\t1\t\"https://example.org\"\n");
}

TEST_CASE_METHOD(LiveNode, "get reads words from standard input, also for their longest prefixes") {
  Ok({"add", "go", "go/docs"});
  CHECK(Ok({"get", "-"}, "go\r\n\nmissing\ngo/docs") == "go\ngo/docs\n");
  CHECK(Ok({"get", "--longest", "--delimiter", "/", "-"}, "go/docs/api\ngo/docsx\ngone\n") ==
        "go/docs\ngo\n");
  CHECK(Ok({"get", "--longest", "--json", "gone"}) ==
        "{\"words\":[{\"word\":\"go\",\"found\":true,\"weight\":0,\"rest\":\"ne\"}]}\n");
  CHECK(Run({"get", "--longest", "g"}).status == 1);
  CHECK(Run({"get", "--delimiter", "/", "go"}).status == 2);
}

TEST_CASE_METHOD(LiveNode, "search joins its arguments in the default collection too") {
  Ok({"add", "new york", "newark"});
  CHECK(Ok({"search", "new", "y"}) == "new york\n");
}

TEST_CASE_METHOD(LiveNode, "collection set says that a half-life is fixed at creation") {
  const ToolResult result = Run({"collection", "set", "q", "half_life", "7d"});
  CHECK(result.status == 2);
  CHECK(Mentions(result.error, "is fixed when a collection is created"));
}

TEST_CASE("A tree can be walked and pruned on three nodes while one is killed") {
  std::vector<std::unique_ptr<test::DaemonProcess>> nodes;
  for (int i = 0; i < 3; ++i)
    nodes.push_back(test::StartNode("", i == 0 ? "" : nodes[0]->address()));
  const auto run = [&nodes](std::vector<std::string> arguments, std::string input = "") {
    const ToolResult result = RunTool(
        std::move(arguments),
        {.environment = {{"TRIFECTA_NODES", nodes[0]->address()}}, .input = std::move(input)});
    INFO(result.error);
    CHECK(result.status == 0);
    return result.output;
  };
  run({"health", "--wait", "60s"});
  std::string paths;
  for (int i = 0; i < 300; ++i) StrAppend(&paths, "/usr/", "abc"[i % 3], '/', i, '\t', i, '\n');
  run({"load"}, paths);
  CHECK(run({"search", "/usr/", "--delimiter", "/", "--consistency", "all", "-w"}) ==
        "/usr/c/\t299\n/usr/b/\t298\n/usr/a/\t297\n");
  nodes[2]->Kill();
  CHECK(run({"del", "--prefix", "/usr/c/", "--yes", "--json"}) == "{\"deleted\":100}\n");
  CHECK(run({"search", "/usr/", "--delimiter", "/", "--order", "asc"}) == "/usr/a/\n/usr/b/\n");
  CHECK(run({"get", "--longest", "/usr/a/33/x"}) == "/usr/a/33\n");
}

}  // namespace
}  // namespace trifecta::cmd
