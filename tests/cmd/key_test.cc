#include <fstream>
#include <string>

#include "net/api/search_key.h"
#include "storage/base/clock.h"
#include "storage/json/json.h"
#include "tests/cmd/tool.h"
#include "tests/support/catch.h"
#include "tests/support/temp_dir.h"

namespace trifecta::cmd {
namespace {

ToolResult RunKeyWith(std::string_view file, std::vector<std::string> arguments = {}) {
  const test::TempDir directory;
  std::ofstream(directory.File("secrets")) << file;
  arguments.insert(arguments.begin(), {"key", "--key-file", directory.File("secrets")});
  return RunTool(arguments);
}

TEST_CASE("key signs with the first secret of the file, whatever its line ends") {
  const std::string secret = "first";
  const std::string expected = net::SearchKeys({&secret, 1}).Sign(std::nullopt) + "\n";
  for (const char* file : {"first", "first\nsecond\n", "\r\n  first \r\nsecond\r\n"}) {
    const ToolResult result = RunKeyWith(file);
    CHECK(result.status == 0);
    CHECK(result.output == expected);
  }
}

TEST_CASE("key warns of a secret with fewer than 32 characters") {
  CHECK(RunKeyWith(std::string(31, 'x')).error.find("short enough") != std::string::npos);
  CHECK(RunKeyWith(std::string(32, 'x')).error.empty());
}

TEST_CASE("key --expires limits the key's lifetime, and --json says when it ends") {
  const std::string secret = "first";
  constexpr uint64_t kMonth = uint64_t{30} * 86'400;
  const uint64_t before = SystemClock()->WallMilliseconds() / 1000;
  const auto json = ParseJson(RunKeyWith(secret, {"--expires", "30d", "--json"}).output);
  REQUIRE(json.ok());
  const uint64_t expires = (*json)["expires"].number();
  CHECK(expires >= before + kMonth);
  CHECK(expires <= SystemClock()->WallMilliseconds() / 1000 + kMonth);
  const net::SearchKeys keys({&secret, 1});
  CHECK(keys.Verify((*json)["key"].string(), expires - 1).ok());
  CHECK_FALSE(keys.Verify((*json)["key"].string(), expires).ok());
}

TEST_CASE("key alone takes several collections, up to 16") {
  const std::string secret = "first";
  CHECK(RunKeyWith(secret, {"-C", "a,b"}).output ==
        net::SearchKeys({&secret, 1}).Sign(std::nullopt, {{"a", "b"}, {}}) + "\n");
  for (const char* names : {"a,", ",a", "a,B", "a,b,c,d,e,f,g,h,i,j,k,l,m,n,o,p,q"}) {
    CHECK(RunKeyWith(secret, {"-C", names}).status == 2);
  }
  CHECK(Mentions(RunTool({"-C", "a,b", "check", "."}).error, "invalid collection name"));
}

TEST_CASE("key restricts the key to the collection and the tags") {
  const std::string secret = "first";
  const ToolResult result =
      RunKeyWith(secret, {"-C", "shop", "--tag", "a=\"1\"", "--tag", "b=2", "--json"});
  const auto json = ParseJson(result.output);
  REQUIRE(json.ok());
  CHECK((*json)["key"].string() ==
        net::SearchKeys({&secret, 1}).Sign(std::nullopt, {{"shop"}, {"a=\"1\"", "b=2"}}));
}

TEST_CASE("key without a file has a node sign the key for one collection") {
  std::string asked;
  test::CannedServer server([&](const test::CannedRequest& request) {
    asked = request.target + " " + request.body;
    return test::Answer(200, R"({"key":"a.b.c"})");
  });
  const ToolResult result = RunAt(server, {"-C", "shop", "key", "--tag", "a=1", "--expires", "1h"});
  CHECK(result.status == 0);
  CHECK(result.output == "a.b.c\n");
  CHECK(asked == R"(/api/v1/collections/shop/keys {"tags":["a=1"],"ttl":3600})");
  CHECK(Mentions(RunAt(server, {"-C", "a,b", "key"}).error, "--key-file is required"));
}

TEST_CASE("key --id makes keys with equal claims differ") {
  const std::string secret = "first";
  const std::string key = RunKeyWith(secret, {"--id", "2"}).output;
  CHECK(key == net::SearchKeys({&secret, 1}).Sign(std::nullopt, {{}, {}, "2"}) + "\n");
  CHECK(key != RunKeyWith(secret).output);
  CHECK(RunKeyWith(secret, {"--id", "\xff"}).status == 2);
  CHECK(Mentions(RunTool({"-C", "shop", "key", "--id", "2"}).error, "--key-file is required"));
}

TEST_CASE("key prints no key if the file or the lifetime is unusable") {
  for (const auto& [result, cause] :
       {std::pair{RunTool({"key"}), "--key-file is required"},
        {RunTool({"key", "--key-file", "/no/such/file"}), "/no/such/file"},
        {RunKeyWith("\n"), "contains no secret"},
        {RunKeyWith("two words\n"), "without spaces"},
        {RunKeyWith("first\ntwo words\n"), "without spaces"},
        {RunKeyWith("first", {"-C", "Shop"}), "invalid collection name"},
        {RunKeyWith("first", {"--tag", "\xff"}), "--tag"},
        {RunKeyWith("first", {"--tag", std::string(1025, 'x')}), "--tag"},
        {RunKeyWith("first", {"--expires", "0s"}), "expected a duration"},
        {RunKeyWith("first", {"--expires", "3600"}), "expected a duration"}}) {
    INFO(result.error);
    CHECK(result.status == 2);
    CHECK(result.output.empty());
    CHECK(result.error.find(cause) != std::string::npos);
  }
}

}  // namespace
}  // namespace trifecta::cmd
