// Real daemons under concurrent writes and searches. `./dev check` runs this with the thread
// sanitizer, which makes a daemon that has a data race exit with a failure.
#include <future>
#include <memory>
#include <string>
#include <vector>

#include "storage/base/text.h"
#include "tests/daemon/cluster/node_process.h"
#include "tests/support/catch.h"

namespace trifecta::test {
namespace {

constexpr int kLoadClients = 8;
constexpr int kLoadRounds = 25;

// Takes every write and search path in turn. Returns the requests that failed.
std::string MixedLoad(uint16_t port, int client) {
  RawClient connection(port);
  std::string failures;
  const auto request = [&](std::string_view method, const std::string& target,
                           const std::string& body = "") {
    const RawAnswer response =
        connection.Ask(method, StrCat("/api/v1/", target, "&timeout=25s"),
                       StrCat("Content-Length: ", body.size(), "\r\n"), body);
    if (response.status != 200) failures += StrCat(method, " ", target, ": ", response.body, "\n");
  };
  for (int round = 0; round < kLoadRounds; ++round) {
    const std::string word = StrCat("word-", client, "-", round);
    request("PUT", StrCat("words?word=", word, "&weight=", round));
    request("POST", "words?", R"({"word":"hot","increment":1})");
    request("POST", "bulk?op=add", StrCat(word, "-a\n", word, "-b\n"));
    request("DELETE", StrCat("words?word=", word, "-a"));
    request("GET", StrCat("words?word=", word));
    request("GET", "search?q=wor");
    request("GET", "search?q=word-&order=asc&limit=200");
    request("GET", "search?q=WROD&fold=true&typos=auto");
    request("GET", "count?q=word");
    request("POST", "collections/hits/items?", StrCat(R"({"text":")", word, "\"}"));
    request("POST", "collections/hits/items?", R"({"text":"hot news","increment":1})");
    request("GET", "collections/hits/search?q=wrod");
  }
  return failures;
}

TEST_CASE("concurrent adds, increments, deletes and searches all succeed and add up") {
  const size_t size = GENERATE(1, 3);
  std::vector<std::unique_ptr<DaemonProcess>> nodes;
  while (nodes.size() < size) {
    nodes.push_back(StartNode("", nodes.empty() ? "" : nodes[0]->address()));
    REQUIRE(nodes.back()->running());
  }
  for (const auto& node : nodes) {
    REQUIRE(GetUntil(*node, "/api/v1/cluster", StrCat("\"copies\":", size)));
    REQUIRE(GetUntil(*node, "/api/v1/cluster", "\"operation\":null"));
  }

  const std::string settings = R"({"type":"items","half_life":"365d"})";
  REQUIRE(RawClient(nodes[0]->port())
              .Ask("PUT", "/api/v1/collections/hits",
                   StrCat("Content-Length: ", settings.size(), "\r\n"), settings)
              .status == 200);

  std::vector<std::future<std::string>> clients;
  for (int client = 0; client < kLoadClients; ++client) {
    const uint16_t port = nodes[clients.size() % size]->port();
    clients.push_back(std::async(std::launch::async, MixedLoad, port, client));
  }
  for (auto& client : clients) CHECK(client.get() == "");

  constexpr int kTotal = kLoadClients * kLoadRounds;
  CHECK(Has(Get(*nodes[0], "/api/v1/words/hot"), StrCat("\"weight\":", kTotal, "}")));
  CHECK(Has(Get(*nodes[0], "/api/v1/count?q=word"), StrCat("\"count\":", 2 * kTotal)));
  CHECK(Has(Get(*nodes[0], "/api/v1/collections/hits/search?q=news"),
            StrCat("\"weight\":", kTotal, ",")));
  for (const auto& node : nodes) {
    const ProcessResult stopped = node->Stop();
    INFO(stopped.error);
    CHECK(stopped.status == 0);
  }
}

}  // namespace
}  // namespace trifecta::test
