// Collections, values and blocks against nodes that fail or are too old, with canned responses.
#include <algorithm>
#include <string>
#include <vector>

#include "net/client/client.h"
#include "net/time_text.h"
#include "tests/cmd/backup/backup_text.h"
#include "tests/cmd/bulk_node.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

const test::CannedAnswer kLostResponse{"", true};

test::CannedAnswer CannedProblem(int status, const std::string& code,
                                 const std::string& detail = "x") {
  JsonWriter json;
  json.BeginObject().Key("code").String(code).Key("detail").String(detail).EndObject();
  return test::Answer(status, json.Take());
}

auto CountRequests(test::CannedServer& server, const std::string& method) {
  return std::ranges::count(server.requests(), method, &test::CannedRequest::method);
}

TEST_CASE("-C overrides TRIFECTA_COLLECTION, which commands without a collection ignore") {
  test::CannedServer node([](const auto&) { return test::Answer(200, R"({"count":1})"); });
  const ToolOptions in_a{.environment = {{"TRIFECTA_COLLECTION", "a"}}};
  CHECK(RunAt(node, {"count"}, in_a).status == 0);
  CHECK(node.requests().back().target == "/api/v1/collections/a/count?q=");
  CHECK(RunAt(node, {"-C", "b", "count", "--consistency", "one"}, in_a).status == 0);
  CHECK(node.requests().back().target == "/api/v1/collections/b/count?q=&consistency=one");
  const ToolOptions invalid{.environment = {{"TRIFECTA_COLLECTION", "A/b"}}};
  CHECK(RunAt(node, {"ping", "-c", "1"}, invalid).status == 0);
  CHECK(RunAt(node, {"version"}, invalid).status == 0);
  CHECK(Mentions(RunAt(node, {"count"}, invalid).error,
                 "TRIFECTA_COLLECTION: invalid collection name"));
}

TEST_CASE("invalid collections, values and combinations of options send nothing") {
  test::CannedServer node([](const auto&) { return test::Answer(200, "{}"); });
  using Line = std::vector<std::string>;
  for (const Line& line : std::vector<Line>{{"-C", "", "load", "--replace", "--yes"},
                                            {"-C", "../words", "add", "a"},
                                            {"-C", "a", "cluster", "repair"},
                                            {"-C", "a", "collection", "drop", "b", "--yes"},
                                            {"collection", "drop", "a"},
                                            {"add", "a", "--value", "1", "--value-json", "1"},
                                            {"add", "a", "--value", "1", "--no-value"},
                                            {"block", "-", "a"},
                                            {"add", "a", "--id", "1"},
                                            {"get", "-", "a"},
                                            {"search", "a", "--tag", "t"},
                                            {"-C", "a", "add", "New", "York", "--id", "1"},
                                            {"-C", "a", "add", "a", "--id", ""},
                                            {"-C", "a", "add", "-", "--id", "1"},
                                            {"get", "a", "--value", "-w"},
                                            {"dump", "--ndjson", "--json"}}) {
    CHECK(RunAt(node, line).status == 2);
  }
  for (const Line& line :
       std::vector<Line>{{"collection", "drop", "a/words", "--yes"},
                         {"collection", "create", std::string(49, 'a')},
                         {"add", "a", "--value-json", "{"},
                         {"add", "a", "--value-json", ""},
                         {"-C", "a", "add", "a", "--alias", "\xff"},
                         {"-C", "a", "add", "a", "--tag", std::string(1025, 't')},
                         {"add", "a", "--value", "\xff"},
                         {"add", "a", "--value", std::string(4095, 'x')}}) {
    CHECK(RunAt(node, line).status == 4);
  }
  CHECK(node.requests().empty());
}

TEST_CASE("add --if-absent and unblock are not resent after a lost response") {
  test::CannedServer node([](const test::CannedRequest& request) {
    return request.method == "POST"
               ? kLostResponse
               : test::Answer(404, R"({"code":"word_not_found","blocked":true})");
  });
  const ToolResult added = RunAt(node, {"add", "--if-absent", "a"});
  CHECK(added.status == 6);
  CHECK(Mentions(added.error, "'a' may or may not have been added"));
  CHECK(RunAt(node, {"unblock", "a"}).status == 6);
  CHECK(CountRequests(node, "POST") == 2);
}

TEST_CASE("a drop is repeated until it is acknowledged, and says so once") {
  int drops = 0;
  test::CannedServer node([&](const test::CannedRequest& request) {
    if (request.method != "DELETE") return test::Answer(200, "{}");
    if (++drops == 1) return CannedProblem(503, "unavailable", "no quorum");
    return drops < 5 ? kLostResponse : test::Answer(200, R"({"name":"a","existed":false})");
  });
  const ToolResult result = RunAt(node, {"collection", "drop", "a", "--yes"});
  CHECK(result.status == 0);
  CHECK(result.error == "note: the drop is not acknowledged yet (no quorum); retrying for up to " +
                            net::TimeText(std::chrono::minutes(1)) + "\ncollection 'a' dropped\n");
  CHECK(drops == 5);
}

TEST_CASE("words take one request each, and items one more per command") {
  test::CannedServer node([](const test::CannedRequest& request) {
    return Mentions(request.target, "/shop/words") ? CannedProblem(409, "wrong_collection_type")
                                                   : test::Answer(200, R"({"created":true})");
  });
  CHECK(RunAt(node, {"-C", "list", "add", "a", "b"}).status == 0);
  CHECK(node.requests().size() == 2);
  CHECK(RunAt(node, {"-C", "shop", "add", "a", "b"}).status == 0);
  CHECK(node.requests().size() == 5);
  CHECK(node.requests().back().body == R"({"id":"b","text":"b"})");
}

TEST_CASE("items without -C are refused with a remedy, and nothing is sent") {
  BulkNode node;
  Files files;
  const std::string input = GENERATE(R"({"id":1,"text":"a"})", R"([{"text":"a","url":"/a"}])");
  for (const ToolResult& result : {node.Run({"load", files.Write("items", input)}),
                                   node.Run({"load", "--format", "json"}, {.input = input})}) {
    CHECK(result.status == 2);
    CHECK(Mentions(result.error, "Add -C NAME"));
  }
  CHECK(node.Run({"load", "--format", "ndjson"}, {.input = R"({"text":"a"})"}).status == 2);
  CHECK(node.bulk_requests == 0);
  CHECK(node.Run({"load", "--field", "text"}, {.input = input}).status == 0);
  CHECK(node.words == std::set<std::string>{"a"});
}

TEST_CASE("a batch of items is not sent until earlier batches with one of its ids are stored") {
  std::vector<std::string> stored;
  int refusals = 0;
  test::CannedServer node([&](const test::CannedRequest& request) {
    if (!Mentions(request.target, "/bulk")) return test::Answer(200, "{}");
    if (Mentions(request.body, "first") && ++refusals < 3) return CannedProblem(503, "unavailable");
    if (Mentions(request.body, R"("id":1)")) stored.push_back(request.body);
    return test::Answer(200, R"({"lines":1,"added":1})");
  });
  const std::string first = "{\"id\":1,\"text\":\"first\"}\n",
                    last = "{\"id\":1,\"text\":\"last\"}\n";
  const ToolOptions input{.input = first + "{\"text\":\"other\"}\n" + last};
  CHECK(RunAt(node, {"-C", "a", "load", "--batch", "1"}, input).status == 0);
  CHECK(stored == std::vector{first, last});
}

TEST_CASE("a load of items, a backup and a restore refuse a cluster below the last release") {
  const test::CannedAnswer answer = GENERATE(
      test::CannedAnswer{"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}"},
      test::Answer(200, "{}", StrCat("Trifecta-Protocol: ", net::kProtocolFloor - 1, "\r\n")));
  test::CannedServer node([&answer](const test::CannedRequest&) { return answer; });
  using Line = std::vector<std::string>;
  for (const auto& [line, input] :
       {std::pair(Line{"-C", "c", "load", "--items"}, std::string(R"({"id":1,"name":"a"})")),
        std::pair(Line{"backup", "-"}, std::string()),
        std::pair(Line{"restore", "-"}, SealedBackup("a\t1\n"))}) {
    const ToolResult result = RunAt(node, line, {.input = input});
    CHECK(result.status == 4);
    CHECK(result.output.empty());
    CHECK(Mentions(result.error, "runs an older release"));
  }
  for (const test::CannedRequest& request : node.requests()) CHECK(request.method == "GET");
}

TEST_CASE("a backup omits a dropped collection, but fails if it cannot read one") {
  int failure = 404;
  bool lists = true;
  test::CannedServer node([&](const test::CannedRequest& request) {
    if (request.target == "/api/v1/cluster" || request.target == "/version") {
      return test::Answer(200, R"({"health":"healthy","nodes":[]})");
    }
    if (request.target.starts_with("/api/v1/export")) {
      return test::Answer(200, "{\"end\":true,\"count\":0}\n");
    }
    if (lists && request.target.starts_with("/api/v1/collections?")) {
      return test::Answer(200, R"({"collections":[{"name":"a","type":"words"}],"next":null})");
    }
    return CannedProblem(failure, failure == 404 ? "collection_not_found" : "internal");
  });
  const ReadBackup read = ReadPlainBackup(Unpacked(RunAt(node, {"backup", "-"}).output));
  CHECK(read.status.ok());
  CHECK(read.lines.empty());
  failure = 500;
  CHECK(RunAt(node, {"backup", "-"}).status == 5);
  lists = false;
  CHECK(RunAt(node, {"backup", "-"}).status == 5);
}

TEST_CASE("a dump that is cut does not continue in another generation") {
  test::CannedServer node([](const test::CannedRequest& request) {
    if (request.target.find("generation=abc") != std::string::npos) {
      return CannedProblem(409, "stale_generation");
    }
    if (request.target.find("after=") != std::string::npos) {
      return test::Answer(200, "{\"word\":\"new\"}\n{\"end\":true,\"count\":1}\n");
    }
    return test::Answer(200, "{\"word\":\"a\"}\n", "Trifecta-Generation: abc\r\n");
  });
  const ToolResult result = RunAt(node, {"-C", "a", "dump"});
  CHECK(result.status == 5);
  CHECK(result.output == "a\n");
  CHECK(Mentions(result.error, "dropped or replaced"));
}

TEST_CASE("load --replace publishes nothing after a failed batch or an interrupt") {
  const bool interrupts = GENERATE(false, true);
  int fds[2];
  REQUIRE(pipe(fds) == 0);
  test::CannedServer node([&](const test::CannedRequest& request) {
    if (request.target.ends_with("/generations")) return test::Answer(200, R"({"generation":"g"})");
    if (request.target.find("/export") != std::string::npos) {
      return CannedProblem(404, "collection_not_found");
    }
    if (request.target.find("/bulk") == std::string::npos) return test::Answer(200, "{}");
    if (!interrupts) return CannedProblem(507, "disk_full");
    (void)!write(fds[1], "x", 1);
    return test::Answer(200, R"({"lines":1,"added":1})");
  });
  const ToolResult result =
      RunAt(node, {"-C", "a", "load", "--replace"}, {.input = "a\n", .cancel_fd = fds[0]});
  close(fds[0]);
  close(fds[1]);
  CHECK(result.status == (interrupts ? 130 : 5));
  CHECK(Mentions(node.requests().back().target, "/a/bulk?"));
  CHECK(Mentions(node.requests().back().target, "generation=g"));
}

TEST_CASE("requests with large values stay below the size that proxies accept") {
  const std::string value = "\"" + std::string(4094, 'v') + "\"";
  std::string ndjson, lines;
  for (int i = 1000; i < 1600; ++i) {
    ndjson += WordJson({std::to_string(i), {}, {}, value}) + "\n";
    lines += std::to_string(i) + "\t0\t" + value + "\n";
  }
  BulkNode node;
  const bool restores = GENERATE(false, true);
  CHECK((restores ? node.Run({"restore", "-"}, {.input = SealedBackup(lines)})
                  : node.Run({"load"}, {.input = ndjson}))
            .status == 0);
  CHECK(node.words.size() == 600);
  for (const auto& request : node.server().requests()) CHECK(request.body.size() < 1'000'000);
}

}  // namespace
}  // namespace trifecta::cmd
