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
  net::JsonValue Lamp() { return *net::ParseJson(Send("GET").body); }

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
      StrCat(R"({"id":"a","value":{"note":")", std::string(4080, 'x'), "\"}}");
  CHECK(Send("PATCH", large).status == 422);
  CHECK(Send("GET").body == kLamp);

  const bool stops = GENERATE(false, true);
  const net::Response response = Call(
      "POST", StrCat("/api/v1/collections/shop/bulk?op=update&on_error=", stops ? "stop" : "skip"),
      StrCat("{\"id\":\"b\",\"weight\":1}\n", large,
             "\n{\"weight\":2}\n{\"id\":\"a\",\"weight\":3}\n"),
      {{"content-type", "application/x-ndjson"}});
  INFO(response.body);
  const net::JsonValue summary = *net::ParseJson(response.body);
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

}  // namespace
}  // namespace trifecta::test
