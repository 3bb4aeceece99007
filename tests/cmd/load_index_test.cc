// A load of items waits until the nodes have indexed them.
#include <string>

#include "storage/base/text.h"
#include "tests/cmd/live_node.h"
#include "tests/support/await.h"
#include "tests/support/catch.h"
#include "tests/support/raw_client.h"

namespace trifecta::cmd {
namespace {

std::string NumberedLamps(int count) {
  std::string lines = "id,name\n";
  for (int i = 0; i < count; ++i) lines += StrCat(i, ",Lamp model ", i * 7'919, "\n");
  return lines;
}

TEST_CASE("when a load of items returns, the index has no lag") {
  LiveNode node;
  node.Ok({"-C", "shop", "load", "--items", "--timeout", "30s"}, NumberedLamps(20'000));
  test::RawClient client(node.port());
  CHECK(client.Get("/api/v1/collections/shop/indexing").body == R"({"lag_ms":0})");
  CHECK(Mentions(client.Get("/metrics").body, "\ntrifecta_index_lag_seconds 0\n"));
  CHECK(client.Get("/api/v1/collections/other/indexing").status == 404);
}

TEST_CASE("when a replacement or a restore has published its items, the index has no lag") {
  LiveNode node;
  const auto lag = [&node] {
    return test::RawClient(node.port()).Get("/api/v1/collections/shop/indexing").body;
  };
  node.Ok({"-C", "shop", "load", "--items", "--replace", "--no-wait", "--timeout", "30s"},
          NumberedLamps(1'000));
  CHECK(lag() == R"({"lag_ms":0})");
  node.Ok({"restore", "--replace", "--timeout", "30s", "-"}, node.Ok({"backup", "-"}));
  CHECK(lag() == R"({"lag_ms":0})");
}

TEST_CASE("a load asks for the lag of the index, unless it is not to wait") {
  LiveNode node;
  const auto has_been_asked = [&node] {
    return Mentions(test::RawClient(node.port()).Get("/metrics").body, "/indexing");
  };
  node.Ok({"-C", "shop", "load", "--items", "--no-wait"}, NumberedLamps(10));
  CHECK_FALSE(has_been_asked());
  node.Ok({"-C", "shop", "load", "--items"}, NumberedLamps(10));
  CHECK(test::Await(has_been_asked, test::kPatience));
}

}  // namespace
}  // namespace trifecta::cmd
