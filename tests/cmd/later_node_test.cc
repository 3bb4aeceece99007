// The CLI against a node of a later release, whose entries and pins have further members.
#include <filesystem>
#include <string>

#include "net/protocol_version.h"
#include "storage/base/text.h"
#include "tests/cmd/tool.h"
#include "tests/support/catch.h"
#include "tests/support/temp_dir.h"

namespace trifecta::cmd {
namespace {

test::CannedServer::Handler LaterNodeWith(const std::string& entry,
                                          unsigned protocol = net::kProtocolVersion) {
  return [=](const test::CannedRequest& request) {
    const auto answer = [](const std::string& body) { return test::Answer(200, body); };
    const std::string& target = request.target;
    if (target == "/version")
      return test::Answer(200, "{}", StrCat("Trifecta-Protocol: ", protocol, "\r\n"));
    if (target == "/api/v1/cluster") return answer(R"({"health":"healthy","nodes":[]})");
    if (Mentions(target, "blocked=true")) return answer("{\"end\":true,\"count\":0}\n");
    if (Mentions(target, "/export")) return answer(entry + "\n{\"end\":true,\"count\":1}\n");
    if (Mentions(target, "/words")) return test::Answer(409, R"({"code":"wrong_collection_type"})");
    if (Mentions(target, "/items")) return answer(entry);
    if (Mentions(target, "/pins")) return answer(R"({"pins":[{"query":"a","ids":[],"at":2}]})");
    return answer(R"({"collections":[]})");
  };
}

TEST_CASE("dump passes on the members of a later release, and get skips them") {
  const std::string item =
      GENERATE(R"({"id":"1","text":"Drill","weight":3,"color":{"a":[1]}})",
               R"({"id":"1","text":"Drill","weight":3,"origin":{"row":true,"source":7}})");
  const test::CannedServer node(LaterNodeWith(item));
  const ToolResult dump = RunAt(node, {"-C", "shop", "dump"});
  CHECK(dump.status == 0);
  CHECK(dump.output == item + "\n");
  const ToolResult found = RunAt(node, {"-C", "shop", "get", "1"});
  CHECK(found.status == 0);
  CHECK(found.output.starts_with("Drill"));
}

TEST_CASE("a word with a later member is dumped, but not backed up without it") {
  const std::string word = R"({"word":"trial","weight":3,"tags":["a"]})";
  const test::CannedServer node(LaterNodeWith(word));
  CHECK(RunAt(node, {"dump", "--weights"}).output == "trial\t3\n");
  CHECK(RunAt(node, {"dump", "--ndjson"}).output == word + "\n");
  const test::TempDir directory;
  const ToolResult backup = RunAt(node, {"backup", directory.File("all.zst")});
  CHECK(backup.status == 5);
  CHECK(Mentions(backup.error, R"(lack the member "tags" of its entries; upgrade the CLI)"));
  CHECK(std::filesystem::is_empty(directory.path()));
}

TEST_CASE("backup refuses a cluster whose protocol is later than its own") {
  const unsigned later = GENERATE(0U, 1U);
  const test::CannedServer node(
      LaterNodeWith(R"({"word":"trial"})", net::kProtocolVersion + later));
  const test::TempDir directory;
  const ToolResult backup = RunAt(node, {"backup", directory.File("all.zst")});
  CHECK(backup.status == (later == 0 ? 0 : 5));
  CHECK(Mentions(backup.error, "upgrade the CLI") == (later == 1));
  CHECK(std::filesystem::is_empty(directory.path()) == (later == 1));
}

TEST_CASE("pins of a later form ask for the upgrade, and a wrong known member stays invalid") {
  const test::CannedServer node(LaterNodeWith(R"({"id":"1","text":7,"color":1})"));
  CHECK(Mentions(RunAt(node, {"-C", "shop", "pins"}).error, "upgrade the CLI"));
  CHECK(Mentions(RunAt(node, {"-C", "shop", "get", "1"}).error, "invalid response"));
}

}  // namespace
}  // namespace trifecta::cmd
