#include <atomic>
#include <string>

#include "storage/base/text.h"
#include "tests/daemon/api/api_fixture.h"

namespace trifecta::test {
namespace {

struct LampShop : Api {
  LampShop() { REQUIRE(Send("PUT", kLamp).status == 200); }

  net::Response Send(std::string_view method, std::string_view body = {},
                     std::string_view query = {}) {
    return Call(method, StrCat("/api/v1/collections/shop/items/a", query), body);
  }
  JsonValue Lamp() { return *ParseJson(Send("GET").body); }

  // Counts the writes to the store, each of which is one sync of the log.
  std::string Load(std::string_view query, std::string_view lines) {
    store.BeforeWrite([this] { ++writes; });
    return Call("POST", StrCat("/api/v1/collections/shop/bulk?", query), lines,
                {{"content-type", "application/x-ndjson"}})
        .body;
  }

  std::atomic<int> writes = 0;
  static constexpr std::string_view kLamp =
      R"({"id":"a","text":"lamp","weight":7,"tags":["new","red"],"value":{"price":60,"stock":2}})";
};

TEST_CASE_METHOD(LampShop, "a patch changes what it names, and returns the item") {
  const net::Response response =
      Send("PATCH", R"({"value":{"price":55},"add_tags":["sale","red"],"remove_tags":["new"]})");
  CHECK(
      response.body ==
      R"({"id":"a","text":"lamp","weight":7,"tags":["red","sale"],"value":{"price":55,"stock":2}})");
  CHECK(Send("GET").body == response.body);
  CHECK(
      Send("PATCH", R"({"text":"desk","weight":null,"tags":null,"value":null})", "?consistency=all")
          .body == R"({"id":"a","text":"desk","weight":0})");
}

TEST_CASE_METHOD(LampShop, "a patch neither creates nor unblocks an item") {
  SECTION("absent") { REQUIRE(Send("DELETE").status == 200); }
  SECTION("blocked") { REQUIRE(Send("PUT", R"({"blocked":true})").status == 200); }
  CHECK(Send("PATCH", R"({"text":"desk"})").status == 404);
  CHECK(Send("GET").status == 404);
}

TEST_CASE_METHOD(LampShop, "a patch whose result is too large is rejected, alone or in bulk") {
  const std::string large =
      StrCat(R"({"id":"a","value":{"note":")", std::string(kItemValueBytesMax - 16, 'x'), "\"}}");
  CHECK(Send("PATCH", large).status == 422);
  CHECK(Send("GET").body == kLamp);

  const bool stops = GENERATE(false, true);
  const net::Response response = Call(
      "POST", StrCat("/api/v1/collections/shop/bulk?op=update&on_error=", stops ? "stop" : "skip"),
      StrCat("{\"id\":\"b\",\"weight\":1}\n", large,
             "\n{\"weight\":2}\n{\"id\":\"a\",\"weight\":3}\n"),
      {{"content-type", "application/x-ndjson"}});
  INFO(response.body);
  const JsonValue summary = *ParseJson(response.body);
  CHECK(response.status == (stops ? 422 : 200));
  CHECK(summary["missing"].number() == 1);
  CHECK(summary["existing"].number() == (stops ? 0 : 1));
  CHECK(summary["rejected"].number() == (stops ? 1 : 2));
  CHECK(summary["errors"].array().at(0)["line"].number() == 2);
  CHECK(Lamp()["weight"].number() == (stops ? 7 : 3));
}

TEST_CASE_METHOD(LampShop, "a block that only the index remembers still lifts") {
  REQUIRE(Send("PUT", R"({"blocked":true})", "?consistency=one").status == 200);
  if (GENERATE(false, true)) REQUIRE(Send("PUT", R"({"blocked":true})").status == 200);
  REQUIRE(Send("PUT", R"({"blocked":false})").status == 200);
  CHECK(Send("GET").body == kLamp);
}

TEST_CASE_METHOD(LampShop, "bulk increments of two shapes share one sync") {
  std::string lines = "{\"id\":\"none\"}\n";
  for (int i = 0; i < 20; ++i)
    lines += "{\"id\":\"b\",\"text\":\"b\"}\n{\"id\":\"a\",\"increment\":5}\n";
  CHECK(Load("op=increment", lines) ==
        R"({"lines":41,"added":1,"existing":39,"missing":1,"rejected":0,"errors":[]})");
  CHECK(Lamp()["weight"].number() == 107);
  CHECK(writes == 1);
}

TEST_CASE_METHOD(LampShop, "bulk lines that add, block and unblock take effect in order") {
  CHECK(Load(GENERATE(as<std::string>(), "consistency=one", "consistency=quorum"),
             R"({"id":"a","blocked":true}
{"id":"a","text":"first","weight":1}
{"id":"a","blocked":false}
{"id":"a","text":"desk"}
{"id":"a","blocked":true}
{"id":"a","text":"last"})") ==
        R"({"lines":6,"added":1,"existing":5,"blocked":2,"rejected":0,"errors":[]})");
  CHECK(writes == 2);  // the index of blocks, and the item
  CHECK(Lamp()["blocked"].boolean());
  REQUIRE(Send("PUT", R"({"blocked":false})").status == 200);
  CHECK(Send("GET").body == R"({"id":"a","text":"last","weight":1})");
}

TEST_CASE_METHOD(LampShop, "bulk patches that stop at an error share one sync") {
  std::string lines;
  for (int line = 1; line <= 30; ++line) {
    const std::string note(line == 21 ? kItemValueBytesMax - 16 : 1, 'x');
    StrAppend(&lines, R"({"id":"a","weight":)", line, R"(,"value":{"note":")", note, "\"}}\n");
  }
  const JsonValue summary = *ParseJson(Load("op=update&on_error=stop", lines));
  CHECK(summary["lines"].number() == 21);
  CHECK(summary["durable_through_line"].number() == 21);
  CHECK(summary["existing"].number() == 20);
  CHECK(Lamp()["weight"].number() == 20);
  CHECK(writes == 1);
}

}  // namespace
}  // namespace trifecta::test
