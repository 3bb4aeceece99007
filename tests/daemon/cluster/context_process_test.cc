// Searches with clauses on real daemons, one of which is no replica of the items.
#include <array>
#include <memory>
#include <string>

#include "net/protocol_version.h"
#include "net/url.h"
#include "storage/base/text.h"
#include "storage/json/json.h"
#include "tests/daemon/cluster/node_process.h"
#include "tests/support/catch.h"

namespace trifecta::test {
namespace {

// "ID@METERS " for each item of each page.
std::string PagedPlaces(DaemonProcess& node, const std::string& query, int limit) {
  std::string found, after;
  do {
    const auto reply = RawClient(node.port())
                           .Get(StrCat("/api/v1/collections/c/search?limit=", limit, '&', query,
                                       after.empty() ? "" : "&after=", after));
    INFO(reply.body);
    REQUIRE(reply.status == 200);
    const JsonValue page = *ParseJson(reply.body);
    for (const JsonValue& item : page["items"].array())
      StrAppend(&found, item["id"].string(), '@', item["distance"].number(), ' ');
    after = net::PercentEncode(page["next"].string());
  } while (!after.empty());
  return found;
}

TEST_CASE("With clauses, three nodes give the pages of one, also after an item moves") {
  const auto single = StartNode("");
  std::array<std::unique_ptr<DaemonProcess>, 3> nodes;
  for (auto& node : nodes)
    node = StartNode("", nodes[0] ? nodes[0]->address() : "", {"", {"--replication-factor", "2"}});
  for (const auto& node : nodes) {
    REQUIRE(GetUntil(*node, "/ready", R"("status":"ready")"));
    REQUIRE(GetUntil(*node, "/api/v1/cluster", UsesProtocol(net::kProtocolVersion)));
  }
  const auto write = [&](const char* method, const char* target, const std::string& body) {
    for (const uint16_t port : {single->port(), nodes[1]->port()}) {
      const std::string headers =
          StrCat("Content-Type: application/json\r\nContent-Length: ", body.size(), "\r\n");
      REQUIRE(RawClient(port)
                  .Ask(method, StrCat("/api/v1/collections/c", target), headers, body)
                  .status == 200);
    }
  };
  const auto compare = [&] {
    for (const char* query :
         {"q=sh&near=90,0", "near=88,180&within=150000", "q=shpo&boost=k=1:7.5&not_id=4",
          "ranking=weight&near=88,-180&within=300000&not_tag=k=2"}) {
      CAPTURE(query);
      const std::string expected = PagedPlaces(*single, query, 100);
      CHECK_FALSE(expected.empty());
      for (const auto& node : nodes) CHECK(PagedPlaces(*node, query, 9) == expected);
    }
  };

  std::string items = R"([{"text":"shop online"})";
  for (int i = 0; i < 40; ++i) {
    StrAppend(&items, R"(,{"text":"shop","id":)", i, R"(,"weight":)", i % 7, R"(,"tags":["k=)",
              i % 3, R"("],"location":{"lat":)", 90 - i % 4, R"(,"lon":)", i * 9 - 180, "}}");
  }
  write("PUT", "", R"({"type":"items","ranking":"relevance"})");
  write("POST", "/bulk?on_error=stop", items + ']');
  compare();
  write("PATCH", "/items/20", R"({"location":{"lat":-5,"lon":5}})");
  compare();
  for (const auto& node : nodes) CHECK(PagedPlaces(*node, "near=-5,5&within=9", 9) == "20@0 ");
}

}  // namespace
}  // namespace trifecta::test
