// How the CLI reaches the nodes that it is given: URLs, names and the environment.
#include <netinet/in.h>
#include <sys/socket.h>

#include <fstream>

#include "net/socket.h"
#include "storage/base/text.h"
#include "tests/cmd/tool.h"
#include "tests/support/catch.h"
#include "tests/support/mock_names.h"
#include "tests/support/process.h"
#include "tests/support/temp_dir.h"

namespace trifecta::cmd {
namespace {

test::CannedAnswer CountOfSeven(const test::CannedRequest& /*request*/) {
  return test::Answer(200, R"({"count":7})");
}

// Runs the real program, because the resolver reads the process environment.
test::ProcessResult RunCountProcess(const std::string& node,
                                    std::map<std::string, std::string> environment) {
  test::ProcessOptions options;
  options.command = {
      std::string(TRIFECTA_BIN) + "/trifecta", "--config", "/dev/null", "--node", node, "count"};
  options.environment = std::move(environment);
  return test::Run(std::move(options), test::kPatience);
}

TEST_CASE("a node URL may have a path, in the option, a list, the environment and the file") {
  test::CannedServer server(CountOfSeven);
  const std::string url = StrCat("http://", server.address(), GENERATE("/words", "/words/"));
  const test::TempDir directory;
  const std::string file = directory.path() + "/config.toml";
  std::ofstream(file) << "nodes = [\"" << url << "\"]\n";
  CHECK(RunTool({"count", "--node", url}).output == "7\n");
  CHECK(RunTool({"count", "--node", StrCat("127.0.0.1:", test::ClosedPort(), ",", url)}).output ==
        "7\n");
  CHECK(RunTool({"count"}, {.environment = {{"TRIFECTA_NODES", url}}}).output == "7\n");
  CHECK(RunTool({"count", "--config", file}).output == "7\n");
  for (const test::CannedRequest& request : server.requests()) {
    CHECK((request.target == "/words/api/v1/count?q=" || request.target == "/words/live"));
  }
}

TEST_CASE("a connection error states which port a URL without one uses") {
  const auto error = [](const char* node) {
    return RunTool({"count", "--node", node, "--timeout", "50ms"}).error;
  };
  const std::string bare = error("http://site.invalid");
  CHECK(bare.starts_with("trifecta: cannot reach site.invalid:8000: "));
  CHECK(
      bare.ends_with("\nA URL without a port or a path uses port 8000; for port 80, "
                     "specify http://site.invalid:80.\n"));
  const std::string with_path = error("https://site.invalid/words");
  CHECK(with_path.starts_with("trifecta: cannot reach https://site.invalid:443/words: "));
  CHECK(with_path.ends_with("\nA URL with a path uses port 443 unless it specifies another.\n"));
  CHECK(error("http://site.invalid:81").find("A URL") == std::string::npos);
}

TEST_CASE("the second address of a name is tried if the first is silent") {
  // A listener with a full backlog drops connection attempts.
  const Result<net::Socket> silent = net::ListenOn("127.0.0.1", 0);
  REQUIRE(silent.ok());
  REQUIRE(listen(silent->fd(), 0) == 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(net::BoundPort(*silent));
  const net::Socket filler(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  REQUIRE(connect(filler.fd(), reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);

  const test::CannedServer server(CountOfSeven);
  const test::MockNames names;
  names.Set({{"two.test", {net::BoundPort(*silent), server.port()}},
             {"one.test", {net::BoundPort(*silent)}}});
  CHECK(RunCountProcess("two.test", names.environment()).output == "7\n");
  CHECK(RunCountProcess("one.test", names.environment())
            .error.starts_with("trifecta: cannot reach one.test:8000: no response within 1 s"));
}

TEST_CASE("a short command does not load libarchive") {
  const test::CannedServer server(CountOfSeven);
  const test::ProcessResult result = RunCountProcess(server.address(), {{"LD_DEBUG", "files"}});
  CHECK(result.error.find("libssl") != std::string::npos);
  CHECK(result.error.find("libarchive") == std::string::npos);
}

TEST_CASE("proxy variables, .netrc and .curlrc are ignored") {
  test::CannedServer server(CountOfSeven), proxy(CountOfSeven);
  const test::TempDir home;
  std::ofstream(home.path() + "/.netrc") << "default login user password secret\n";
  std::ofstream(home.path() + "/.curlrc") << "proxy = " << proxy.address() << "\n";
  std::map<std::string, std::string> environment = {
      {"HOME", home.path()}, {"no_proxy", ""}, {"NO_PROXY", ""}};
  for (const char* name :
       {"http_proxy", "HTTP_PROXY", "https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"}) {
    environment[name] = "http://" + proxy.address();
  }
  CHECK(RunCountProcess(server.address(), environment).output == "7\n");
  CHECK(server.requests().at(0).head.find("Authorization") == std::string::npos);
  CHECK(RunCountProcess(StrCat("https://127.0.0.1:", test::ClosedPort()), environment)
            .error.find("connection refused") != std::string::npos);
  CHECK(proxy.connections() == 0);
}

TEST_CASE("a Retry-After beyond the timeout fails at once, and the error states the delay") {
  test::CannedServer server(
      [](const test::CannedRequest&) { return test::Answer(429, "", "Retry-After: 120\r\n"); });
  const ToolResult result = RunAt(server, {"count"});
  CHECK(result.status == 4);
  CHECK(result.error.find("Try again in 120 s") != std::string::npos);
  CHECK(server.requests().size() == 1);
}

}  // namespace
}  // namespace trifecta::cmd
