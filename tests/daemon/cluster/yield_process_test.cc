// Clusters that were founded by one node each, and become one.
#include <filesystem>
#include <string>

#include "net/api/collection_settings.h"
#include "tests/daemon/cluster/node_process.h"
#include "tests/support/catch.h"
#include "tests/support/daemon_process.h"

namespace trifecta::test {
namespace {

int Change(DaemonProcess& node, const std::string& method, const std::string& word) {
  return RawClient(node.port())
      .Ask(method, "/api/v1/words/" + word, "Content-Length: 0\r\n")
      .status;
}

// Starts the node of a folder again, with seeds now, and waits until it has joined their cluster.
std::unique_ptr<DaemonProcess> JoinLater(DaemonProcess* node, const std::string& seeds) {
  CHECK(node->Stop().status == 0);
  DaemonProcessOptions options;
  options.data_dir = node->data_dir();
  options.flags = {"--gossip-interval", "100ms", "--seeds", seeds};
  auto again = std::make_unique<DaemonProcess>(std::move(options));
  CHECK_FALSE(again->process().WaitForError("and is merging into another cluster").empty());
  const std::string given = "words that this node had before it joined; ";
  REQUIRE_FALSE(again->process().WaitForError(given).empty());
  const size_t from = again->process().Error().find(given);
  REQUIRE_FALSE(again->process().WaitForError("ready on ", kPatience, from).empty());
  return again;
}

TEST_CASE("nodes that founded a cluster each become one when they are told of each other") {
  const auto first = StartNode("a");
  const auto second = StartNode("b");
  const auto third = StartNode("c");
  REQUIRE(third->running());
  CHECK(Change(*first, "PUT", "trial") == 200);
  CHECK(Change(*first, "PUT", "trinity") == 200);
  CHECK(Change(*second, "PUT", "tribe") == 200);
  for (int i = 0; i < 100; ++i) {
    REQUIRE(Change(*third, "PUT", "word" + std::to_string(i)) == 200);
  }
  const auto second_again = JoinLater(second.get(), first->address());
  const auto third_again = JoinLater(third.get(), first->address());
  for (DaemonProcess* node : {first.get(), second_again.get(), third_again.get()}) {
    CHECK(Get(*node, "/search?q=tri") == R"({"results":["trial","tribe","trinity"]})");
    CHECK(Get(*node, "/api/v1/count?q=word") == R"({"prefix":"word","count":100})");
    CHECK(Has(Get(*node, "/api/v1/cluster"), R"("copies":3)"));
    CHECK_FALSE(std::filesystem::exists(node->data_dir() + "/former"));
  }
  CHECK(second_again->Stop().status == 0);
}

// A new machine is tried out alone, with the list that the cluster has, and emptied again.
TEST_CASE(
    "what a node has deleted, or weighed, while it was alone changes nothing in its cluster") {
  const auto cluster = StartNode("a");
  const auto tried = StartNode("b");
  const auto load = [](DaemonProcess& node, const std::string& lines) {
    const std::string head = StrCat("Content-Length: ", lines.size(), "\r\n");
    return RawClient(node.port()).Ask("POST", "/api/v1/bulk", head, lines).status;
  };
  CHECK(load(*cluster, "trial\t5\ntribe\t4\ntrinity\t3\n") == 200);
  CHECK(load(*tried, "trial\t1\ntribe\t1\ntrinity\t1\ntriton\t9\ntrip\n") == 200);
  CHECK(Change(*tried, "DELETE", "tribe") == 200);
  CHECK(Change(*tried, "DELETE", "trinity") == 200);
  // Nor does an earlier deletion there count for a word that this node has.
  CHECK(Change(*cluster, "PUT", "trip") == 200);
  CHECK(Change(*cluster, "DELETE", "trip") == 200);
  const auto joined = JoinLater(tried.get(), cluster->address());
  CHECK(Get(*joined, "/search?q=tri&weights=true") ==
        R"({"results":["triton","trial","tribe","trinity","trip"],"weights":[9,5,4,3,0]})");
  CHECK(joined->Stop().status == 0);
}

TEST_CASE("A node that was alone merges its collections by name, and its drops count for nothing") {
  const auto cluster = StartNode("a");
  const auto tried = StartNode("b");
  const auto send = [](DaemonProcess& node, const char* method, const std::string& target,
                       const std::string& body = "") {
    const std::string head = StrCat("Content-Length: ", body.size(), "\r\n");
    CHECK(RawClient(node.port()).Ask(method, "/api/v1/collections/" + target, head, body).status ==
          200);
  };
  send(*cluster, "PUT", "shop/words/lamp");
  send(*tried, "PUT", "shop/words/dropped");
  send(*tried, "DELETE", "shop");
  send(*tried, "PUT", "shop/words/desk", R"({"value":7})");
  send(*tried, "PUT", "shop/words/rude", R"({"blocked":true})");
  net::SettingValues all;
  for (const net::Setting& setting : net::kSettings) all.emplace(setting.name, setting.example);
  all["fields"] = R"({"hidden":["cost"],"text":"name"})";  // `withheld` has only hidden paths
  send(*tried, "PUT", "empty",
       net::WriteSettings(all, JsonWriter().BeginObject()).EndObject().Take());
  send(*tried, "PUT", "empty/synonyms", R"({"synonyms":[["a","b"]]})");
  const std::string pins = R"({"pins":[{"query":"a","ids":["1"]}]})";
  send(*tried, "PUT", "empty/pins", pins);
  const auto joined = JoinLater(tried.get(), cluster->address());
  CHECK(Get(*cluster, "/api/v1/collections/shop/search?values=true") ==
        R"({"results":["desk","lamp"],"values":[7,null]})");
  CHECK(Get(*cluster, "/api/v1/collections/shop/export?blocked=true") == "rude\n");
  CHECK(net::SettingsOfJson(*ParseJson(Get(*cluster, "/api/v1/collections/empty"))) == all);
  CHECK(Get(*cluster, "/api/v1/collections/empty/pins") == pins);
  CHECK(Get(*cluster, "/api/v1/collections/empty/synonyms") == R"({"synonyms":[["a","b"]]})");
  CHECK(joined->Stop().status == 0);
}

}  // namespace
}  // namespace trifecta::test
