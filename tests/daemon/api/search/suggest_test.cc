#include <chrono>
#include <initializer_list>
#include <string>
#include <utility>
#include <vector>

#include "tests/daemon/api/shop_fixture.h"

namespace trifecta::test {
namespace {

struct Suggester : ShopApi {
  Suggester() {
    context.clock = &wall;
    Admin("PUT", "team-q", R"({"type":"items"})");
    Store({{"cheap flights", 9}, {"train to boston", 7}, {"Bus to Boston", 4}});
  }

  void Store(std::initializer_list<std::pair<std::string_view, int>> queries,
             std::string_view more = "") {
    for (const auto& [text, weight] : queries) {
      Admin("POST", "team-q/items",
            StrCat(R"({"id":")", text, R"(","text":")", text, R"(","weight":)", weight, more, '}'));
    }
  }
  net::Response Get(std::string_view target, std::string_view bearer = "full") {
    return Call("GET", StrCat("/api/v1/collections/", target), {}, AsBearer(bearer));
  }
  // Each is followed by the first letter of its kind.
  std::string Suggested(std::string_view query, std::string_view bearer = "full",
                        std::string_view name = "team-q") {
    const net::Response response = Get(StrCat(name, "/suggest?q=", query), bearer);
    INFO(response.body);
    REQUIRE(response.status == 200);
    const JsonValue found = Json(response);
    std::vector<std::string> lines;
    for (const JsonValue& text : found["results"].array())
      lines.push_back(
          StrCat(text.string(), ':', found["kinds"].array().at(lines.size()).string()[0]));
    return StrJoin(lines, ", ");
  }
};

TEST_CASE_METHOD(Suggester, "A phrase that is not stored is completed from the ends of others") {
  CHECK(Suggested("cheap+flights+to+bos") == "cheap flights to boston:e");
  CHECK(Suggested("Ferry+TO+") == "Ferry to boston:e");
  CHECK(Suggested("zzz").empty());
}

TEST_CASE_METHOD(Suggester, "Whole texts are ordered by weight, even after an exact match") {
  Store({{"cheap", 2}, {"cheaper", 20}, {"very cheap", 1}});
  CHECK(Suggested("cheap") == "cheaper:w, cheap flights:w, cheap:w, very cheap:s");
  CHECK(Suggested("&limit=2") == "cheaper:w, cheap flights:w");
}

TEST_CASE_METHOD(Suggester, "Endings of longer tails come first, and equal ones add up") {
  Store({{"bus to bosnia", 10}, {"boss", 99}});
  CHECK(Suggested("fly+to+bos") == "fly to boston:e, fly to bosnia:e, fly to boss:e");
}

TEST_CASE_METHOD(Suggester, "Texts that fold alike are one, with the spelling of the heaviest") {
  Store({{"Café", 6}, {"cafe", 5}, {"cafeteria", 10}});
  CHECK(Suggested("caf") == "Café:w, cafeteria:w");
}

TEST_CASE_METHOD(Suggester, "Three similar texts follow the first five completions") {
  for (int i = 1; i <= 7; ++i) {
    Store({{StrCat("red ", i), 10 - i}});
    if (i < 5) Store({{StrCat(i, " red"), 5 - i}});
  }
  CHECK(Suggested("red") ==
        "red 1:w, red 2:w, red 3:w, red 4:w, red 5:w, 1 red:s, 2 red:s, 3 red:s, red 6:w, red 7:w");
}

TEST_CASE_METHOD(Suggester, "A stored query is suggested despite a typo or another order") {
  CHECK(Suggested("cheap+flihgt") == "cheap flights:s");
  CHECK(Suggested("boston+trai") == "boston train to boston:e, train to boston:s");
}

TEST_CASE_METHOD(Suggester, "The minimum hides a rare query, but not an ending that many share") {
  Admin("PATCH", "team-q", R"({"min_weight":10})");
  for (const char* query : {"", "cheap", "bus", "cheap+flihgt"}) CHECK(Suggested(query).empty());
  CHECK(Suggested("train+to") == "train to boston:e");
  CHECK(Suggested("plane+to") == "plane to boston:e");
}

TEST_CASE_METHOD(Suggester, "No suggestion has a blocked term, even if two halves form it") {
  Admin("PUT", "team-q/blocked-terms", R"({"blocked_terms":["CHÉAP","fly to boston"]})");
  for (const char* query : {"che", "flights+che", "cheap+to+bos", "fly+to+bos", "cheap+flihgt"})
    CHECK(Suggested(query).empty());
  CHECK(Suggested("late+fli").empty());  // a text with such a term gives no ending
  CHECK(Suggested("") == "train to boston:w, Bus to Boston:w");
  CHECK(Get("team-q/blocked-terms").body == R"({"blocked_terms":["CHÉAP","fly to boston"]})");
}

TEST_CASE_METHOD(Suggester, "Blocked texts do not crowd the others out of a page") {
  Admin("PUT", "team-q/blocked-terms", R"({"blocked_terms":["casino"]})");
  for (int i = 0; i < 30; ++i) Store({{StrCat("cheap casino ", i), 100}});
  CHECK(Suggested("cheap&limit=3") == "cheap flights:w");
  CHECK(Suggested("&limit=1") == "cheap flights:w");
}

TEST_CASE_METHOD(Suggester, "Deleted and blocked items, and other tags, give no ending") {
  Store({{"go to bosnia", 1}, {"go to boswell", 1}, {"go to bosworth", 1}}, R"(,"tags":["t=1"])");
  Admin("DELETE", "team-q/items/go%20to%20boswell");
  Admin("POST", "team-q/items", R"({"id":"go to bosworth","blocked":true})");
  const std::string tenant = SignedKey(R"({"collection":"team-q","tags":["t=1"]})");
  CHECK(Suggested("fly+to+bos", tenant) == "fly to bosnia:e");
  CHECK(Suggested("fly+to+bos&tag=t=1") == "fly to bosnia:e");
  CHECK(Suggested("fly+to+bos&not_tag=t=1") == "fly to boston:e");
}

TEST_CASE_METHOD(Suggester, "A query log suggests what five visitors have found in full") {
  Admin("PATCH", "shop", R"({"ranking":"relevance","query_log":"log"})");
  int visitor = 0;
  for (const auto& [query, visits] : {std::pair{"drill+bit", 5}, {"saw", 4}, {"xylophone", 9}}) {
    for (int i = 0; i < visits; ++i)
      Admin("GET", StrCat("shop/search?visitor=", ++visitor, "&q=", query));
  }
  wall.Advance(std::chrono::seconds(3));
  query_log.Flush();
  const std::string of_log = SignedKey(R"({"collection":"log"})");
  CHECK(Suggested("", "full", "log") == "xylophone:w, drill bit:w");
  CHECK(Suggested("", of_log, "log") == "drill bit:w");
  CHECK(Suggested("&tag=result=none", of_log, "log").empty());
  CHECK(Suggested("my+xyl", of_log, "log").empty());
  CHECK(Get("log/suggest?q=", key).status == 403);
  for (const char* target :
       {"log/search?q=", "log/tags?name=result", "log/blocked-terms", "log/items/saw"})
    CHECK(Get(target, of_log).status == 403);
  CHECK(Call("POST", "/1/indexes/log/query", "{}", AsBearer(of_log)).status == 403);
}

TEST_CASE_METHOD(Suggester, "Bad requests for suggestions and blocked terms are refused") {
  CHECK(ProblemOf(Get("queries/suggest?q=a")) == "409 wrong_collection_type");
  CHECK(Get("absent/suggest?q=a").status == 404);
  for (const char* query : {"q=a&limit=101", "q=a&limit=0", "q=a&sort=price"})
    CHECK(Get(StrCat("team-q/suggest?", query)).status == 400);
  for (const char* body : {R"({"blocked_terms":[["a"]]})", R"({"blocked_terms":[" "]})", "{}"}) {
    CHECK(Call("PUT", "/api/v1/collections/team-q/blocked-terms", body, AsBearer("full")).status ==
          422);
  }
}

TEST_CASE_METHOD(Suggester, "Mere punctuation has no suggestion, and a blank query has all") {
  for (const char* query : {"...", "!+?"}) CHECK(Suggested(query).empty());
  CHECK(Suggested("+") == Suggested(""));
  CHECK(Suggested("bus+%2B") == "Bus to Boston:s");
}

}  // namespace
}  // namespace trifecta::test
