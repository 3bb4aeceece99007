// Expiry through the API of a node that has no sweeper.
#include "storage/base/text.h"
#include "tests/daemon/api/api_fixture.h"

namespace trifecta::daemon {
namespace {

// The clock starts at 22:13:20.
struct ExpiryApi : test::Api {
  ExpiryApi() { context.clock = &wall; }

  net::Response Send(std::string_view method, std::string_view body = {},
                     test::Headers headers = {}) {
    return Call(method, path, body, std::move(headers));
  }
  // The `given` members each end with a comma.
  net::Response Put(std::string_view given, test::Headers headers = {}) {
    return Send("PUT", StrCat('{', given, is_item ? R"("text":"a"})" : R"("word":"a"})"),
                std::move(headers));
  }
  // The time of day, "never", or the status of the lookup.
  std::string Expiry() {
    const net::Response found = Send("GET");
    if (found.status != 200) return StrCat(found.status);
    const std::string time(test::Json(found)["expires"].string());
    return time.empty() ? "never" : time.substr(11, 8);
  }
  uint64_t Stored(std::string_view member) { return test::Json(Send("GET"))[member].number(); }
  void Pass(int ms) { wall.Advance(std::chrono::milliseconds(ms)); }
  void UseItems(bool items) {
    is_item = items;
    path = items ? "/api/v1/collections/c/items/a" : "/api/v1/words/a";
  }

  bool is_item = false;
  std::string path;
};

TEST_CASE_METHOD(ExpiryApi, "an entry lasts for its whole ttl, and is absent from then on") {
  UseItems(GENERATE(false, true));
  Pass(1);
  Put(R"("ttl":9,"weight":5,"value":7,)");
  Pass(9'998);
  CHECK(Expiry() == "22:13:30");
  CHECK(Put("", {{"if-none-match", "*"}}).status == 412);
  Pass(1);
  SECTION("a lookup deletes it, unless it has consistency=one") {
    CHECK(Call("GET", path + "?consistency=one").status == 404);
    Pass(-1);
    CHECK(Stored("value") == 7);
    Pass(1);
    CHECK(Expiry() == "404");
    Pass(-1);
    CHECK(Expiry() == "404");
  }
  SECTION("an insert succeeds") { CHECK(Put("", {{"if-none-match", "*"}}).status == 200); }
  SECTION("a delete finds nothing") { CHECK(Send("DELETE").status == 404); }
  SECTION("an increment starts anew") {
    CHECK(test::Json(Put(R"("increment":1,)"))["weight"].number() == 1);
    CHECK(Expiry() == "never");
  }
  SECTION("an add creates it without the old weight") {
    CHECK(test::Json(Put(""))["created"].boolean());
    CHECK(Stored("weight") == 0);
  }
}

TEST_CASE_METHOD(ExpiryApi,
                 "an increment keeps or renews an expiry, and a whole write removes it") {
  UseItems(GENERATE(false, true));
  Put(R"("expires":"2023-11-14T23:14:00+01:00","value":7,)");
  Send("PUT", R"({"increment":1})");
  CHECK(Expiry() == "22:14:00");
  Send("PUT", R"({"increment":1,"ttl":5})");
  CHECK(Expiry() == "22:13:25");
  Send("PUT", R"({"increment":1,"expires":"2023-11-14T23:00:00Z"})");
  CHECK(Expiry() == "23:00:00");
  CHECK(Stored("value") == 7);
  Put(R"("expires":null,)");
  CHECK(Expiry() == "never");
  CHECK(Stored("weight") == 3);
}

TEST_CASE_METHOD(ExpiryApi, "a patch sets, keeps or removes an expiry, but revives nothing") {
  UseItems(true);
  Put("");
  for (const char* removal : {R"({"ttl":null})", R"({"expires":null})"}) {
    Send("PATCH", R"({"ttl":5})");
    Send("PATCH", R"({"text":"b"})");
    CHECK(Expiry() == "22:13:25");
    Send("PATCH", removal);
    CHECK(Expiry() == "never");
  }
  Send("PATCH", R"({"ttl":5})");
  Pass(5'000);
  CHECK(Send("PATCH", R"({"ttl":5})").status == 404);
}

TEST_CASE_METHOD(ExpiryApi, "a merge of a record keeps the expiry") {
  UseItems(true);
  Call("PUT", "/api/v1/collections/c",
       R"({"type":"items","fields":{"id":"i","text":"t","value":"*"}})");
  Put(R"("ttl":5,)");
  Call("POST", "/api/v1/collections/c/bulk?records=true&op=update",
       R"([{"i":"a","t":"b","ttl":9}])", {{"content-type", "application/json"}});
  CHECK(test::Json(Send("GET"))["text"].string() == "b");
  CHECK(Expiry() == "22:13:25");
}

TEST_CASE_METHOD(ExpiryApi, "a block outlasts the expiry, which applies again once it is lifted") {
  UseItems(GENERATE(false, true));
  Put(R"("ttl":5,)");
  Send("PUT", R"({"blocked":true})");
  const bool is_due = GENERATE(false, true);
  if (is_due) Pass(5'000);
  CHECK(Put("", {{"if-none-match", "*"}}).status == 412);
  Send("PUT", R"({"blocked":false})");
  CHECK(Expiry() == (is_due ? "404" : "22:13:25"));
}

TEST_CASE_METHOD(ExpiryApi, "an unblock with a ttl restores the value of a word") {
  UseItems(false);
  Put(R"("ttl":5,"value":7,)");
  Call("PUT", path + GENERATE("", "?consistency=one"), R"({"blocked":true})");
  Pass(5'000);
  Put(R"("blocked":false,"ttl":5,)");
  CHECK(Expiry() == "22:13:30");
  CHECK(Stored("value") == 7);
}

TEST_CASE_METHOD(ExpiryApi, "a bad expiry is refused by name") {
  UseItems(GENERATE(false, true));
  for (const std::string member :
       {R"("ttl":0,)", R"("ttl":-1,)", R"("ttl":1.5,)", R"("ttl":"7d",)", R"("ttl":1e12,)",
        R"("expires":1801353600,)", R"("expires":"2027-01-31",)",
        R"("ttl":1,"expires":"2027-01-31T00:00:00Z",)"}) {
    const net::Response refused = Put(member);
    CHECK(refused.status == 400);
    CHECK(test::Json(refused)["detail"].string().find(member.substr(0, 5)) != std::string::npos);
  }
}

}  // namespace
}  // namespace trifecta::daemon
