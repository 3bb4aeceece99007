// How the tool tells that something failed, and how it ends: every exit status but those of
// signals.
#include <future>

#include "cmd/cli/foreign_names.h"
#include "cmd/cli/grammar.h"
#include "net/client/client.h"
#include "storage/json/json.h"
#include "tests/cmd/tool.h"
#include "tests/support/canned_server.h"
#include "tests/support/catch.h"
#include "tests/support/daemon_process.h"
#include "tests/support/process.h"

namespace trifecta::cmd {
namespace {

using test::Answer;
using test::CannedAnswer;
using test::CannedRequest;
using test::CannedServer;

ToolResult RunAtNodes(const std::string& nodes, std::vector<std::string> arguments) {
  // A short time, since nodes that refuse are tried again for a moment.
  arguments.insert(arguments.end(), {"--node", nodes, "--timeout", "50ms"});
  return RunTool(std::move(arguments));
}

TEST_CASE("usage errors are two lines and end with 2") {
  const ToolResult result = RunTool({"serch"});
  CHECK(result.status == 2);
  CHECK(result.output.empty());
  CHECK(result.error ==
        "trifecta: unknown command 'serch'; did you mean 'search'?\n"
        "Run 'trifecta help' for the list of commands.\n");
  CHECK(RunTool({}).error ==
        "trifecta: no command given\nRun 'trifecta help' for the list of commands.\n");
  CHECK(RunTool({"cluster"}).error ==
        "trifecta: 'cluster' needs a subcommand: status, nodes, ring, owners, "
        "decommission, remove, replace, recover, resume-expiry, set, repair, drain\n"
        "Run 'trifecta help' for the list of commands.\n");
  CHECK(RunTool({"search", "x", "-n", "many"}).error ==
        "trifecta: option --limit: 'many' is not a number of at least 1\n"
        "Run 'trifecta help search' for usage.\n");
}

TEST_CASE("a usage error is JSON when that was asked for anywhere") {
  const ToolResult result = RunTool({"--json", "serch"});
  CHECK(result.status == 2);
  auto json = ParseJson(result.error);
  REQUIRE(json.ok());
  CHECK((*json)["error"]["code"].string() == "usage");
  CHECK((*json)["error"]["exit_status"].number() == 2);
  CHECK((*json)["error"]["message"].string() == "unknown command 'serch'; did you mean 'search'?");
}

TEST_CASE("a closed standard input is an error, and no connection takes its number") {
  test::ProcessOptions shell;
  shell.command = {"/bin/sh", "-c", TRIFECTA_BIN "/trifecta --config /dev/null load --dry-run <&-"};
  const test::ProcessResult result = test::Run(std::move(shell), std::chrono::seconds(30));
  CHECK(result.status == 2);
  CHECK(result.error.find("Bad file descriptor") != std::string::npos);
}

TEST_CASE("a fault in the configuration ends with 2") {
  CHECK(RunTool({"count", "--config", "/no/such"}).status == 2);
  CHECK(
      RunTool({"count"}, {.environment = {{"TRIFECTA_TIMEOUT", "soon"}}}).error ==
      "trifecta: TRIFECTA_TIMEOUT: 'soon' is not a duration from 1ms to 24h, such as 500ms, 5s or "
      "1m\n");
}

TEST_CASE("what asks no node works whatever is wrong with the configuration") {
  const ToolOptions broken{
      .environment = {{"TRIFECTA_CONFIG", "/no/such"}, {"TRIFECTA_TIMEOUT", "soon"}}};
  CHECK(RunTool({"help"}, broken).status == 0);
  CHECK(RunTool({"help", "load"}, broken).status == 0);
  CHECK(RunTool({"version"}, broken).status == 0);
  CHECK(RunTool({"completion", "bash"}, broken).status == 0);
  CHECK(RunTool({"check", "/no/such/folder"}, broken).error.find("/no/such/folder") !=
        std::string::npos);
  CHECK(RunTool({"count"}, broken).status == 2);
}

TEST_CASE("a node that cannot be reached is told with reason and next step, and ends with 3") {
  const std::string node = "127.0.0.1:" + std::to_string(test::ClosedPort());
  const ToolResult result = RunAtNodes(node, {"count"});
  CHECK(result.status == 3);
  CHECK(result.error ==
        "trifecta: cannot reach " + node +
            ": connection refused\n"
            "Is trifectad running there (systemctl status trifectad), and is the address correct "
            "(--node, TRIFECTA_NODES)?\n");
}

TEST_CASE("the commands of other stores name the one that does the same") {
  const auto error = [](const char* name) { return RunTool({name, "x"}).error; };
  CHECK(error("put").starts_with("trifecta: unknown command 'put'; did you mean 'add'?\n"));
  CHECK(error("rm").starts_with("trifecta: unknown command 'rm'; did you mean 'del'?\n"));
  CHECK(error("keys").starts_with(
      "trifecta: unknown command 'keys'; did you mean 'search' or 'dump'?\n"));
  CHECK(error("export").starts_with("trifecta: unknown command 'export'; did you mean 'dump'?\n"));
  CHECK(error("ZADD").starts_with("trifecta: unknown command 'ZADD'; did you mean 'add'?\n"));
  CHECK(RunTool({"help", "put"})
            .error.starts_with("trifecta: unknown command 'put'; did you mean 'add'?\n"));
  for (const CommandSpec& command : Commands()) CHECK(CommandLike(command.name).empty());
}

TEST_CASE("a node that is just starting is waited for") {
  const uint16_t port = test::ClosedPort();
  std::promise<void> refused;
  net::ClientOptions options;
  options.nodes = {{"127.0.0.1", port}};
  options.timeout = options.refused_patience = test::kPatience;
  options.trace = [&, told = false](std::string_view line) mutable {
    if (line.find("connection refused") == std::string_view::npos || told) return;
    told = true;
    refused.set_value();
  };
  auto added = std::async(std::launch::async, [&] { return net::Client(options).Add("a").ok(); });
  refused.get_future().wait();
  const std::string node = "127.0.0.1:" + std::to_string(port);
  test::DaemonProcessOptions at_node;
  at_node.flags = {"--listen", node};
  test::DaemonProcess daemon(at_node);
  REQUIRE(daemon.running());
  CHECK(added.get());
  CHECK(RunTool({"ping", "--wait", "30s", "--node", node}).status == 0);
}

TEST_CASE("a wait ends with its time, and says what is missing") {
  CannedServer server([](const CannedRequest& request) {
    return request.target == "/ready"
               ? Answer(503, R"({"code":"unavailable","detail":"reading the log"})")
               : Answer(200, "{}");
  });
  const ToolResult result = RunAt(server, {"ping", "--wait", "10ms"});
  CHECK(result.status == 1);
  CHECK(result.error == "trifecta: " + server.address() + ": not ready: reading the log\n");
  CHECK(RunAt(server, {"health", "--wait", "10ms"}).status == 1);
  CHECK(RunAt(server, {"status", "--wait", "soon"}).status == 2);
}

TEST_CASE("of several nodes each is told with its reason") {
  const std::string node = "127.0.0.1:" + std::to_string(test::ClosedPort());
  const ToolResult result = RunAtNodes(node + ",no-such-host.invalid", {"count"});
  CHECK(result.status == 3);
  CHECK(result.error.starts_with("trifecta: cannot reach any of 2 nodes\n  " + node +
                                 "  connection refused\n"
                                 "  no-such-host.invalid:8000  name not known"));
}

TEST_CASE("every command ends with 3 when no node can be reached") {
  const std::string node = "127.0.0.1:" + std::to_string(test::ClosedPort());
  for (const std::vector<std::string>& words : {std::vector<std::string>{"add", "x"},
                                                {"add", "-"},
                                                {"del", "x"},
                                                {"get", "x"},
                                                {"search", "x"},
                                                {"count"},
                                                {"load"},
                                                {"dump"},
                                                {"cluster-status"},
                                                {"cluster", "nodes"},
                                                {"cluster", "owners", "x"},
                                                {"status"},
                                                {"health"},
                                                {"ping"}}) {
    INFO(words[0]);
    const ToolResult result = RunAtNodes(node, words);
    CHECK(result.status == 3);
    CHECK(result.output.empty());
    std::vector<std::string> json = words;
    json.push_back("--json");
    auto error = ParseJson(RunAtNodes(node, json).error);
    REQUIRE(error.ok());
    CHECK((*error)["error"]["code"].string() == "unreachable");
  }
}

TEST_CASE("what the server refuses ends with 4, what it cannot do with 5") {
  struct {
    int http_status, exit_status;
  } const rows[] = {{400, 4}, {401, 4}, {404, 4}, {413, 4}, {500, 5}, {507, 5}};
  for (const auto& [http_status, exit_status] : rows) {
    CannedServer server([status = http_status](const CannedRequest&) {
      return Answer(status, R"({"code":"some_code","detail":"the reason\u001b"})");
    });
    const ToolResult result = RunAtNodes(server.address(), {"count"});
    INFO(http_status);
    CHECK(result.status == exit_status);
    CHECK(result.error.starts_with(
        "trifecta: " + server.address() +
        (exit_status == 4 ? " refused the request" : " could not complete the request") +
        ": the reason\\x1b\n"));
    auto json = ParseJson(RunAtNodes(server.address(), {"count", "--json"}).error);
    REQUIRE(json.ok());
    CHECK((*json)["error"]["code"].string() == "some_code");
    CHECK((*json)["error"]["http_status"].number() == static_cast<uint64_t>(http_status));
  }
}

TEST_CASE("a write says that an earlier attempt of it may have taken effect") {
  const std::string unsure =
      "; but an earlier automatic attempt may have taken effect, so the outcome is unknown\n";
  const auto error_after = [](const CannedAnswer& first, const char* command) {
    int calls = 0;
    CannedServer server([&](const CannedRequest& request) {
      if (request.target == "/live") return Answer(200, "\"OK\"");
      if (calls++ == 0) return first;
      return Answer(
          503, R"({"code":"unavailable","detail":"this attempt stored nothing","retryable":true})");
    });
    return RunAt(server, {command, "a", "--timeout", "400ms"}).error;
  };
  const CannedAnswer unknown = Answer(
      503, R"({"code":"unavailable","detail":"1 of 3","retryable":true,"outcome":"unknown"})");
  const CannedAnswer busy = Answer(503, R"({"code":"unavailable","detail":"x","retryable":true})");
  CHECK(error_after(unknown, "add").find("this attempt stored nothing" + unsure) !=
        std::string::npos);
  CHECK(error_after(unknown, "del").find("this attempt stored nothing" + unsure) !=
        std::string::npos);
  CHECK(error_after(busy, "add").find("this attempt stored nothing\n") != std::string::npos);
  CHECK(error_after(unknown, "count").find("this attempt stored nothing\n") != std::string::npos);
}

TEST_CASE("nobody is told to try again later where data is damaged") {
  const auto error_for = [](const char* problem) {
    CannedServer server([=](const CannedRequest&) { return Answer(503, problem); });
    return RunAtNodes(server.address(), {"count", "--timeout", "100ms"}).error;
  };
  CHECK(error_for(R"({"code":"damaged","detail":"page 7 of x.tab"})")
            .ends_with(" could not complete the request: page 7 of x.tab\n"));
  CHECK(error_for(R"({"code":"unavailable","detail":"x.tab: page 7 is damaged","retryable":false})")
            .ends_with(" could not complete the request: x.tab: page 7 is damaged\n"));
  CHECK(error_for(R"({"code":"unavailable","detail":"busy","retryable":true})")
            .find("Try again later") != std::string::npos);
}

TEST_CASE("-v tells where settings came from and what is tried") {
  CannedServer server([](const CannedRequest&) { return Answer(200, R"({"count":1})"); });
  const ToolResult result = RunAtNodes(server.address(), {"count", "-v"});
  CHECK(result.error == "trifecta: nodes = " + server.address() + " (option --node)\n" +
                            "trifecta: timeout = 50ms (option --timeout)\ntrifecta: trying " +
                            server.address() + "\n");
}

TEST_CASE("-v tells of each node that fails which it is and why") {
  CannedServer server([](const CannedRequest&) { return Answer(200, R"({"count":1})"); });
  const std::string down = "127.0.0.1:" + std::to_string(test::ClosedPort());
  const ToolResult result = RunAtNodes(down + "," + server.address(), {"count", "-v"});
  CHECK(result.status == 0);
  CHECK(result.error.ends_with("trifecta: trying " + down + "\n" +  //
                               "trifecta: request failed at " + down + ": connection refused\n" +
                               "trifecta: trying " + server.address() + "\n"));
}

TEST_CASE("the token and the consistency go with the request") {
  CannedServer server([](const CannedRequest&) { return Answer(200, R"({"count":1})"); });
  CHECK(RunAtNodes(server.address(), {"count", "--consistency", "one"}).status == 0);
  CHECK(server.requests()[0].target == "/api/v1/count?q=&consistency=one");
}

}  // namespace
}  // namespace trifecta::cmd
