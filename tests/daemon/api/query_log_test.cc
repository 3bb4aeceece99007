#include "tests/daemon/api/shop_fixture.h"

namespace trifecta::test {
namespace {

struct LoggedShop : ShopApi {
  LoggedShop() {
    context.clock = &wall;
    Admin("PATCH", "shop", R"({"ranking":"relevance","query_log":"log"})");
  }

  int SetLog(std::string_view name, std::string_view log, std::string_view bearer = "full",
             std::string_view method = "PATCH") {
    return Call(method, StrCat("/api/v1/collections/", name),
                StrCat(R"({"query_log":")", log, "\"}"), AsBearer(bearer))
        .status;
  }
  int StatusOf(std::string_view target, std::string_view bearer = "full") {
    return Call("GET", StrCat("/api/v1/collections/", target), {}, AsBearer(bearer)).status;
  }
  void Visit(std::string_view query, std::string_view name = "shop") {
    Admin("GET", StrCat(name, "/search?visitor=", ++visits, "&q=", query));
  }
  void Pause() {
    wall.Advance(std::chrono::seconds(3));
    query_log.Flush();
  }
  std::string Logged() {
    Pause();
    std::vector<std::string> lines;
    const JsonValue found = Admin("GET", "log/search?limit=100");
    for (const JsonValue& item : found["items"].array()) {
      REQUIRE(item["tags"].array().size() == 1);
      lines.push_back(StrCat(item["id"].string(), ' ', item["weight"].number(), ' ',
                             item["tags"].array()[0].string().substr(7)));
    }
    std::ranges::sort(lines);
    return StrJoin(lines, "; ");
  }

  int visits = 0;
};

TEST_CASE_METHOD(LoggedShop, "A log counts visitors, with the kind of the best result") {
  for (const char* query :
       {"Drill", "drill+", "dirll", "drill+bit+xylophone", "tv", "blate&ranking=weight"})
    Visit(query);
  REQUIRE(SetLog("queries", "log") == 200);
  for (const char* query : {"dr&typos=1", "dril+pr&typos=auto", "x&order=asc"})
    Visit(query, "queries");
  CHECK(Logged() ==
        "blate 1 corrected; dirll 1 corrected; dr 1 full; dril pr 1 corrected; drill 2 full; drill "
        "bit xylophone 1 partial; tv 1 none; x 1 none");
  CHECK(Call("GET", "/metrics").body.find("trifecta_search_results_total{result=\"none\"} 2") !=
        std::string::npos);
}

TEST_CASE_METHOD(LoggedShop,
                 "A visitor's filter does not turn a query that others find into a miss") {
  for (const char* filter : {"tag=sale", "not_id=3"}) {
    Visit("saw");
    Pause();
    Visit(StrCat("saw&", filter));
    Pause();
  }
  CHECK(Logged() == "saw 4 full");
  Admin("DELETE", "shop/items/3");
  // If every search has filters, the tag lasts until the query expires.
  wall.Advance(std::chrono::days(29));
  Visit("saw&tag=sale");
  CHECK(Logged() == "saw 5 full");
  wall.Advance(std::chrono::days(2));
  Visit("saw&tag=sale");
  CHECK(Logged() == "saw 1 none");
}

TEST_CASE_METHOD(LoggedShop, "Only a log is described as one") {
  CHECK(Admin("GET", "log")["is_query_log"].boolean());
  CHECK(Admin("GET", "shop")["is_query_log"].is_null());
}

TEST_CASE_METHOD(LoggedShop, "A repeated query gets its latest result and 30 more days") {
  Admin("GET", "shop/search?q=auger");
  CHECK(Logged() == "auger 1 none");
  if (GENERATE(false, true)) {
    Admin("PUT", "shop/synonyms", R"({"synonyms":[["auger","drill"]]})");
  } else {
    Admin("PUT", "shop/pins", R"({"pins":[{"query":"auger","ids":["1"]}]})");
  }
  Admin("GET", "shop/search?q=auger");
  CHECK(Logged() == "auger 1 full");
  CHECK(Admin("GET", "log/items/auger")["expires"].string() ==
        FormatUtcTime(wall.WallMilliseconds() / 1000 + uint64_t{30} * 86'400));
}

TEST_CASE_METHOD(LoggedShop, "Later pages, facet searches and those that opt out are not logged") {
  for (const char* query : {"", "+", "saw&log=false", "drill&after=p1"}) Visit(query);
  Admin("GET", "shop/tags?name=vendor&q=ac");
  CHECK(StatusOf("shop/search?log=no") == 400);
  const auto batch = [&](std::string_view first, std::string_view second) {
    constexpr std::string_view kBegin = R"({"indexName":"shop","params":"query=saw&)";
    REQUIRE(Call("POST", "/1/indexes/*/queries",
                 StrCat(R"({"requests":[)", kBegin, first, "\"},", kBegin, second, "\"}]}"),
                 AsBearer(key))
                .status == 200);
    return Logged();
  };
  CHECK(batch("analytics=false", "type=facet&facet=vendor").empty());
  CHECK(batch("page=1", "hitsPerPage=0").empty());
  CHECK(batch("filters=sale", "hitsPerPage=0") == "saw 1 none");
}

TEST_CASE_METHOD(LoggedShop, "With a key, the visitor is the address that trusted proxies name") {
  const bool is_trusted = GENERATE(false, true);
  if (is_trusted)
    visitors.Configure(0, {}, *net::ParseIpNetworks(std::vector<std::string>{"192.0.2.1"}));
  for (const char* address : {"198.51.100.1", "198.51.100.2"})
    Call("GET", StrCat("/api/v1/collections/shop/search?q=tv&key=", key, "&visitor=", address), {},
         {{"x-forwarded-for", address}});
  CHECK(Logged() == (is_trusted ? "tv 2 none" : "tv 1 none"));
  for (const char* claims :
       {"{}", R"({"collection":"shop"})", R"({"collection":"*"})", R"({"collection":"lo*"})"})
    CHECK(StatusOf("log/search", SignedKey(claims)) / 100 == 4);
}

TEST_CASE_METHOD(LoggedShop,
                 "Logging lifts no block, and stops at a drop until the log is named again") {
  Admin("POST", "log/items", R"({"id":"rude","blocked":true})");
  Visit("Rude");
  Visit("rude&tag=sale");
  CHECK(Logged().empty());
  Visit("tv");
  Admin("DELETE", "log");
  Pause();
  CHECK(StatusOf("log") == 404);
  Admin("PUT", "log", R"({"type":"items"})");
  Visit("tv");
  CHECK(Logged().empty());
  CHECK(query_log.stats().drops == daemon::QueryDrops{0, 0, 2, 0});
  REQUIRE(SetLog("shop", "log") == 200);
  Visit("tv");
  CHECK(Logged() == "tv 1 none");
}

TEST_CASE_METHOD(LoggedShop,
                 "A log needs the right to write there, has no other contents, and does not log") {
  Admin("POST", "other/items", R"({"text":"Lamp"})");
  REQUIRE(SetLog("new", "log", "full", "PUT") == 200);
  for (const char* log : {"shop", "other", "queries", "new"}) CHECK(SetLog("shop", log) == 409);
  CHECK(SetLog("shop", "No Name") == 422);
  CHECK(SetLog("log", "absent") == 409);
  CHECK(SetLog("new", "absent", "full", "PUT") == 409);
  CHECK(SetLog("missing", "absent") == 404);
  CHECK(SetLog("shop", "absent", "team") == 403);
  CHECK(SetLog("team-a", "absent", "team", "PUT") == 403);
  CHECK(StatusOf("absent") == 404);
  CHECK(SetLog("shop", "team-log", "team") == 200);
}

}  // namespace
}  // namespace trifecta::test
