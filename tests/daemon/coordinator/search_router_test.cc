// The routes of a search, observed on real nodes.
#include <cstdint>
#include <memory>
#include <sstream>
#include <string>

#include "storage/base/text.h"
#include "tests/daemon/cluster/node_process.h"
#include "tests/support/await.h"
#include "tests/support/catch.h"

namespace trifecta::test {
namespace {

struct ThreeNodes {
  ThreeNodes() {
    REQUIRE(third->running());
    REQUIRE(GetUntil(*first, "/api/v1/cluster", R"("operation":null)"));
  }

  void Load(std::string_view parameters, std::string_view lines) const {
    const std::string headers =
        StrCat("Content-Type: text/plain\r\nContent-Length: ", lines.size(), "\r\n");
    RawClient client(first->port());
    REQUIRE(client.Ask("POST", StrCat("/api/v1/bulk?", parameters), headers, lines).status == 200);
  }

  std::unique_ptr<DaemonProcess> first = StartNode("a");
  std::unique_ptr<DaemonProcess> second = StartNode("b", first->address());
  std::unique_ptr<DaemonProcess> third = StartNode("c", first->address());
};

double BytesFromPeers(DaemonProcess& node) {
  std::istringstream metrics(Get(node, "/metrics"));
  double bytes = 0;
  for (std::string line; std::getline(metrics, line);) {
    if (line.starts_with("trifecta_peer_received_bytes_total{")) {
      bytes += std::stod(line.substr(line.rfind(' ')));
    }
  }
  return bytes;
}

}  // namespace

TEST_CASE("Replicas that agree send no words, whatever a search asks for") {
  ThreeNodes nodes;
  // Long words that share little, so that a page of them dwarfs the gossip.
  std::string lines;
  uint64_t random = 1;
  for (int i = 0; i < 200; ++i) {
    lines += "triathlon ";
    for (int part = 0; part < 45; ++part) StrAppend(&lines, random *= 6364136223846793005U);
    lines += '\n';
  }
  nodes.Load("consistency=all", lines);
  for (const std::string query : {"q=tri", "q=tri&order=asc", "q=TRI&fold=true&typos=auto",
                                  "q=traitlon&fold=true&typos=auto", "q=%20tri&fold=true"}) {
    INFO(query);
    const auto sends_no_words = [&] {
      const double before = BytesFromPeers(*nodes.first);
      const auto response = RawClient(nodes.first->port()).Get("/search?limit=1000&" + query);
      UNSCOPED_INFO(response.body.substr(0, 300));
      if (response.status == 503) return false;
      CHECK(response.body.size() > lines.size());
      return BytesFromPeers(*nodes.first) - before < static_cast<double>(lines.size()) / 4;
    };
    // A replica can be late. A search then rightly merges pages, or gives them up after
    // kOwnerPatience.
    CHECK(Await(sends_no_words, 2 * kPatience));
  }
}

TEST_CASE("A node that lacks partitions has other replicas search them, with typos too") {
  ThreeNodes nodes;
  nodes.Load("consistency=all", "bicycle\nmarathon\ntriathlon\n");
  const auto fourth = StartNode("a", nodes.first->address());
  REQUIRE(fourth->running());
  for (DaemonProcess* const node : {fourth.get(), nodes.first.get()}) {
    REQUIRE(GetUntil(*node, "/api/v1/cluster", R"("operation":null)"));
    const auto searches_sets = [node] {
      CHECK(Get(*node, "/search?q=&limit=2") ==
            R"({"results":["bicycle","marathon"],"next":"0:marathon"})");
      CHECK(Get(*node, "/search?q=traitlon&typos=auto") == R"({"results":["triathlon"]})");
      return !Has(Get(*node, "/metrics"), "trifecta_searches_total{route=\"sets\"} 0\n");
    };
    CHECK(Await(searches_sets, kPatience));
  }
}

TEST_CASE("A stale replica corrects typos by what the quorum holds, not by its own words") {
  ThreeNodes nodes;
  nodes.Load("consistency=all", "triatlon\ntriathlon\nbicycle\n");
  nodes.third->Kill();
  nodes.Load("op=delete", "triatlon\n");
  nodes.Load("op=add", "bicyle shop\n");
  nodes.third->Start();
  REQUIRE(nodes.third->running());
  for (const char* consistency : {"quorum", "all"}) {
    const auto search = [&](std::string_view typed) {
      return Get(*nodes.third,
                 StrCat("/search?fold=true&typos=auto&consistency=", consistency, "&q=", typed));
    };
    CHECK(search("triatlon") == R"({"results":["triathlon"]})");
    CHECK(search("bicyle") == R"({"results":["bicyle shop"]})");
    CHECK(search("%20traitlon") == R"({"results":["triathlon"]})");
  }
}

TEST_CASE(
    "A search node serves its mirrors within the bound, and with consistency one when alone") {
  const auto replica = StartNode("a");
  const std::string links = "/api/v1/collections/links";
  const auto add = [&](const std::string& word) {
    REQUIRE(RawClient(replica->port()).Ask("PUT", links + "/words/" + word).status / 100 == 2);
  };
  add("a");
  DaemonProcessOptions options;
  options.flags = {"--role", "search", "--max-staleness", "1h"};
  const auto mirror = StartNode("b", replica->address(), options);
  REQUIRE(mirror->running());
  const auto status_of = [&](const std::string& target) {
    return RawClient(mirror->port()).Get(target).status;
  };
  REQUIRE(Await([&] { return status_of("/ready") == 200; }, kPatience));
  CHECK(Get(*mirror, links + "/search?q=") == R"({"results":["a"]})");
  add("b");
  CHECK(status_of(links + "/words/b") == 200);
  add("c");
  CHECK(Get(*mirror, links + "/search?q=&consistency=quorum") == R"({"results":["a","b","c"]})");
  CHECK(Await([&] { return Has(Get(*mirror, links + "/search?q="), R"("c")"); }, kPatience));

  replica->Kill();
  CHECK(status_of("/search?q=") == 200);
  CHECK(status_of("/search?q=&consistency=quorum") == 503);
  CHECK(
      Await([&] { return status_of(links + "/search?q=") == 503; }, kPatience));  // the lease ends
  CHECK(Get(*mirror, links + "/search?q=a&consistency=one") == R"({"results":["a"]})");
  CHECK(status_of(links + "/words/a?consistency=one") == 200);
  CHECK(status_of(links + "/words/d?consistency=one") == 404);
}

}  // namespace trifecta::test
