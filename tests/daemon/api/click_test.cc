// Clicks from web pages, and the rate limits per client.
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "tests/daemon/api/shop_fixture.h"

namespace trifecta::test {
namespace {

struct ClickApi : ShopApi {
  net::Response Send(std::string_view body, std::string_view name = "shop") {
    return Call("POST", StrCat("/api/v1/collections/", name, "/click?key=", key), body, headers);
  }
  net::Response Click(std::string_view id) { return Send(StrCat(R"({"id":")", id, R"("})")); }
  net::Response Search() { return Call("GET", "/api/v1/collections/shop/search?key=" + key); }
  uint64_t DrillWeight() { return Admin("GET", "shop/items/1")["weight"].number(); }

  Headers headers = foreign_page;
};

TEST_CASE("A click adds 1, once per client and item in a minute") {
  ClickApi api;
  CHECK(api.Send(R"({"id":1,"increment":500})").status == 204);
  api.wall.Advance(std::chrono::seconds(59));
  api.remote = "192.0.2.1:40001";
  CHECK(api.Click("1").status == 204);
  CHECK(api.DrillWeight() == 31);
  api.wall.Advance(std::chrono::seconds(1));
  CHECK(api.Click("1").status == 204);
  api.remote = "192.0.2.2:40000";
  CHECK(api.Click("1").status == 204);
  CHECK(api.DrillWeight() == 33);
  CHECK(api.Click("2").status == 204);
  CHECK(api.Admin("GET", "shop/items/2")["weight"].number() == 21);
}

TEST_CASE("A click needs the setting, a key or a token that writes, and an id") {
  ClickApi api;
  for (const char* body : {"", "{}", "[]", "id=1", R"({"id":true})"})
    CHECK(ProblemOf(api.Send(body)) == "400 bad_request");
  constexpr std::string_view kBody = R"({"id":"1"})", kPath = "/api/v1/collections/shop/click";
  CHECK(ProblemOf(api.Send(kBody, "queries")) == "403 clicks_disabled");
  CHECK(ProblemOf(api.Send(kBody, "absent")) == "404 collection_not_found");
  CHECK(ProblemOf(api.Send(kBody, "other")) == "403 search_key_forbidden");
  CHECK(ProblemOf(api.Call("POST", kPath, kBody, AsBearer("reader"))) == "403 read_only_token");
  CHECK(ProblemOf(api.Call("POST", kPath, kBody)) == "401 unauthorized");
  api.Admin("PATCH", "shop", R"({"clicks":false})");
  CHECK(ProblemOf(api.Click("1")) == "403 clicks_disabled");
  CHECK(api.DrillWeight() == 30);
}

TEST_CASE("A click cannot tell items apart that are absent, blocked or outside the key's tags") {
  ClickApi api;
  api.key = api.acme_key;
  const net::Response outside = api.Click("2");
  CHECK(ProblemOf(outside) == "404 item_not_found");
  api.Admin("DELETE", "shop/items/2");
  CHECK(api.Click("2").body == outside.body);
  api.AddProduct(R"({"id":"2","blocked":true})");
  CHECK(api.Click("2").body == outside.body);
  CHECK(api.Admin("GET", "shop")["count"].number() == 2);
  CHECK(api.Click("1").status == 204);
}

TEST_CASE("A browser may load the response to a click with a key, but not with a token") {
  ClickApi api;
  for (const bool with_key : {true, false}) {
    const std::string authorization = "Bearer " + (with_key ? api.key : "full");
    net::HttpHead head;
    head.method = "POST";
    head.path = "/api/v1/collections/shop/click";
    head.headers = {{"user-agent", "Mozilla/5.0"}, {"authorization", authorization}};
    net::Response refusal;
    REQUIRE(api.router->Find(head.method, head.path).route->admit(head, refusal));
    const std::string lines = daemon::AnswerHeaders(api.context, head);
    for (const char* line : {"Resource-Policy: cross-origin", "Allow-Origin: *"}) {
      CHECK((lines.find(line) != std::string::npos) == with_key);
    }
  }
}

TEST_CASE("A click that was not stored can be repeated") {
  ClickApi api;
  api.store.FailWrites({StatusCode::kDiskFull, "full"});
  CHECK(api.Click("1").status == 507);
  api.store.FailWrites(Status::Ok());
  CHECK(api.Click("1").status == 204);
  CHECK(api.DrillWeight() == 31);
}

TEST_CASE("A client gets 60 click requests a minute, and only a trusted proxy can name another") {
  ClickApi api;
  for (int i = 0; i < 60; ++i) REQUIRE(api.Click("none").status == 404);
  api.wall.Advance(std::chrono::seconds(20));
  api.headers = {{"x-forwarded-for", "198.51.100.7"}};
  const net::Response refused = api.Click("1");
  CHECK(ProblemOf(refused) == "429 rate_limited");
  CHECK(HeaderOf(refused, "Retry-After") == "40");
  api.visitors.Configure(0, {}, *net::ParseIpNetworks(std::vector<std::string>{"192.0.2.0/24"}));
  CHECK(api.Click("1").status == 204);
  api.headers.clear();
  CHECK(api.Click("1").status == 429);
  api.wall.Advance(std::chrono::seconds(40));
  CHECK(api.Click("1").status == 204);
}

TEST_CASE("Clicks that are dropped are counted by their cause") {
  ClickApi api;
  for (int i = 0; i < 62; ++i) api.Click("1");
  const std::string metrics = api.Call("GET", "/metrics").body;
  CHECK(metrics.find("trifecta_clicks_dropped_total{reason=\"repeat\"} 59\n") != std::string::npos);
  CHECK(metrics.find("trifecta_clicks_dropped_total{reason=\"rate\"} 2\n") != std::string::npos);
}

TEST_CASE("A trusted proxy that names no client gets one warning an hour") {
  struct : Logger {
    void Log(LogLevel, std::string_view text) override { lines.emplace_back(text); }
    std::vector<std::string> lines;
  } log;
  ClickApi api;
  daemon::VisitorLimits limits(&api.wall, &log);
  limits.Configure(0, {}, *net::ParseIpNetworks(std::vector<std::string>{"192.0.2.9"}));
  api.context.visitors = &limits;
  api.Click("1");
  api.remote = "192.0.2.9:1";
  api.headers = {{"x-forwarded-for", "198.51.100.7"}};
  api.Click("1");
  CHECK(log.lines.empty());
  api.headers = {{"forwarded", "for=198.51.100.7"}};
  for (const size_t warnings : {1, 1, 2}) {
    api.Click("1");
    REQUIRE(log.lines.size() == warnings);
    api.wall.Advance(std::chrono::minutes(30));
  }
  CHECK(log.lines[0].starts_with("trusted proxy 192.0.2.9:1 sent no X-Forwarded-For"));
}

TEST_CASE("search_key_rate limits each client's searches with keys, and not those with tokens") {
  ClickApi api;
  api.visitors.Configure(2, {}, {});
  for (int second = 0; second < 2; ++second) {
    for (const char* remote : {"192.0.2.1:1", "192.0.2.2:1"}) {
      api.remote = remote;
      for (const int status : {200, 200, 429}) CHECK(api.Search().status == status);
      CHECK(HeaderOf(api.Search(), "Retry-After") == "1");
      api.Admin("GET", "shop/search");
    }
    api.wall.Advance(std::chrono::seconds(1));
  }
}

TEST_CASE("Full tables refuse new clicks until entries expire, and let searches pass") {
  ClickApi api;
  daemon::VisitorLimits small(&api.wall, NullLogger(), 1);
  small.Configure(1, {}, {});
  api.context.visitors = &small;
  CHECK(api.Click("1").status == 204);
  CHECK(api.Click("2").status == 429);
  CHECK(api.Search().status == 200);
  api.remote = "192.0.2.2:1";
  CHECK(api.Click("1").status == 429);
  CHECK(api.Search().status == 200);
  api.wall.Advance(std::chrono::minutes(1));
  CHECK(api.Click("1").status == 204);
  CHECK(api.DrillWeight() == 32);
  CHECK(small.limited_clicks() == 2);
}

}  // namespace

}  // namespace trifecta::test
