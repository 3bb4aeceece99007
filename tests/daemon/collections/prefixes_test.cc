// Children, longest prefixes, deletion by prefix, and the value of an increment.
#include <set>
#include <string>

#include "storage/base/text.h"
#include "tests/daemon/api/api_fixture.h"
#include "tests/support/path_tree.h"
#include "tests/support/signed_key.h"

namespace trifecta::test {
namespace {

struct PathApi : Api {
  PathApi() {
    context.clock = &wall;
    Add(R"("word":"go","value":"home")");
    Add(R"("word":"go/docs","weight":2,"value":"docs","ttl":60)");
    Add(R"("word":"go/docs/api/v1","weight":9)");
    Add(R"("word":"go/dog","weight":5)");
    Add(R"("word":"go/wiki/","weight":1)");
  }
  void Add(std::string_view parts) {
    REQUIRE(Call("POST", "/api/v1/words", StrCat('{', parts, '}')).status == 200);
  }
  std::string Search(std::string_view query) {
    return Call("GET", StrCat("/api/v1/search?delimiter=/&", query)).body;
  }
  // The word and the rest, or the problem.
  std::string Longest(std::string_view query) {
    const net::Response response = Call("GET", StrCat("/api/v1/words?longest=true&word=", query));
    if (response.status != 200) return ProblemOf(response);
    const JsonValue json = Json(response);
    return StrCat(json["word"].string(), '|', json["rest"].string());
  }
};

TEST_CASE_METHOD(PathApi, "A child ranks as its heaviest word, after the exact match") {
  CHECK(Search("q=go/&weights=true") ==
        R"({"results":["go/docs/","go/dog","go/docs","go/wiki/"],"weights":[9,5,2,1]})");
  CHECK(Search("q=go/docs") == R"({"results":["go/docs","go/docs/"]})");
  CHECK(Search("q=GO+W&fold=true") == R"({"results":["go/wiki/"]})");
  CHECK(Search("q=go/&limit=1") == R"({"results":["go/docs/"],"next":"9:go/docs/"})");
  CHECK(Search("q=go/&limit=1&after=9:go/docs/") == R"({"results":["go/dog"],"next":"5:go/dog"})");
  CHECK(Search("q=go/&order=asc&after=go/docs/") ==
        R"({"results":["go/dog","go/wiki/"],"next":null})");
  Add(R"("word":"go/docs/api/v1","blocked":true)");
  CHECK(Search("q=go/d") == R"({"results":["go/dog","go/docs"]})");
}

TEST_CASE_METHOD(PathApi, "A delimiter is refused where it cannot work") {
  for (const char* other : {"typos=auto", "values=true"})
    CHECK(ProblemOf(Call("GET", StrCat("/search?q=go&delimiter=/&", other))) == "400 bad_request");
  CHECK(Call("GET", "/search?delimiter=" + std::string(17, '/')).status == 400);
  CHECK(Call("GET", "/api/v1/words?word=go&delimiter=/").status == 400);
  REQUIRE(Call("POST", "/api/v1/collections/shop/items", R"({"text":"a/b"})").status == 200);
  CHECK(Call("GET", "/api/v1/collections/shop/search?delimiter=/").status == 400);
  UseProtocol(net::kProtocolFloor);
  CHECK(ProblemOf(Call("GET", "/search?q=go&delimiter=/")) == "503 unavailable");
}

TEST_CASE_METHOD(PathApi, "The longest prefix ends anywhere, or at or with a delimiter") {
  CHECK(Call("GET", "/api/v1/words?word=gone&longest=true").body ==
        R"({"word":"go","weight":0,"value":"home","rest":"ne"})");
  CHECK(Longest("go/docs/api") == "go/docs|/api");
  CHECK(Longest("go/docs") == "go/docs|");
  CHECK(Longest("go/docsé") == "go/docs|é");
  CHECK(Longest("go/docsé&delimiter=/") == "go|/docsé");
  CHECK(Longest("go/wiki/Main&delimiter=/") == "go/wiki/|Main");
  CHECK(Longest("gone&delimiter=/") == "404 word_not_found");
  CHECK(Longest("") == "400 bad_request");
}

TEST_CASE_METHOD(PathApi, "The longest prefix is never a blocked or expired word") {
  Add(R"("word":"go/docs/api/v1","blocked":true)");
  CHECK(Longest("go/docs/api/v1/x") == "go/docs|/api/v1/x");
  wall.Advance(std::chrono::minutes(2));
  CHECK(Longest("go/docs/api/v1/x") == "go|/docs/api/v1/x");
}

TEST_CASE_METHOD(PathApi, "A search key lists children and finds longest prefixes, but no expiry") {
  token.Set(daemon::TokenLists{{"full"}, {}, {}, {"secret"}});
  const std::string key = "&key=" + SignedKey("{}");
  CHECK(Search("q=go/w" + key) == R"({"results":["go/wiki/"]})");
  CHECK(Call("GET", "/api/v1/words?word=go/docs/x&longest=true" + key).body ==
        R"({"word":"go/docs","weight":2,"value":"docs","rest":"/x"})");
  CHECK(Longest("go&key=" + SignedKey(R"({"collection":"other"})")) == "403 search_key_forbidden");
  CHECK(Call("GET", "/api/v1/words?word=go&longest=false" + key).status == 403);
  CHECK(Call("DELETE", "/api/v1/words?prefix=go" + key).status == 403);
}

TEST_CASE_METHOD(PathApi, "Deleting a prefix counts its words, and erases what blocks remember") {
  Add(R"("word":"go/dog","blocked":true)");
  for (const char* query : {"prefix=", "prefix=go&word=go", "prefix=%01"})
    CHECK(Call("DELETE", StrCat("/api/v1/words?", query)).status >= 400);
  CHECK(Call("DELETE", "/api/v1/words?prefix=go", R"({"word":"go"})").status == 400);
  CHECK(Call("DELETE", "/api/v1/words?prefix=go/d").body == R"({"deleted":2})");
  CHECK(Call("DELETE", "/api/v1/words?prefix=go/d").body == R"({"deleted":0})");
  CHECK(Json(Call("GET", "/api/v1/words?word=go/dog"))["blocked"].boolean());
  Add(R"("word":"go/dog","blocked":false)");
  CHECK(Words("go") == "go go/wiki/");
}

TEST_CASE_METHOD(PathApi, "Items are deleted by the prefix of their ids, on either route") {
  const std::string shop = "/api/v1/collections/shop/";
  CHECK(ProblemOf(Call("DELETE", shop + "items?prefix=a")) == "404 collection_not_found");
  for (const char* id : {"a1", "a2", "b1", "c1"})
    REQUIRE(Call("PUT", shop + "items/" + id, R"({"text":"a"})").status == 200);
  CHECK(Call("DELETE", shop + "items?prefix=a").body == R"({"deleted":2})");
  CHECK(Call("DELETE", shop + "words?prefix=b").body == R"({"deleted":1})");
  CHECK(Json(Call("GET", shop + "count"))["count"].number() == 1);
  CHECK(Words("go/w") == "go/wiki/");
}

TEST_CASE("Only a deletion by prefix leaves the event loop for the lane of streams") {
  const Api api;
  for (const char* query : {"prefix=a", "timing=true&%70refix=a"}) {
    const net::Route* route = api.router->Find("DELETE", "/api/v1/words", query).route;
    CHECK((route->lane == net::Lane::kStream && !route->is_quick));
  }
  CHECK(api.router->Find("DELETE", "/api/v1/words", "word=prefix").route->is_quick);
}

TEST_CASE_METHOD(PathApi, "An increment returns the value of a word or an item") {
  const auto value_after = [this](const std::string& target, std::string_view body) {
    return std::string(Json(Call("POST", target, body))["value"].string());
  };
  const std::string_view click = R"({"word":"go","increment":1})";
  CHECK(value_after("/api/v1/words?existing=true", click) == "home");
  CHECK(value_after("/api/v1/words?existing=true&values=true", click) == "home");
  CHECK(value_after("/api/v1/words?values=false", click).empty());
  const std::string items = "/api/v1/collections/shop/items";
  CHECK(value_after(items, R"({"id":"1","text":"a","value":"url"})").empty());
  CHECK(value_after(items + "?existing=true", R"({"id":"1","increment":1})") == "url");
}

TEST_CASE("Longest prefixes and deletions by prefix agree with a sorted set") {
  Random random(GENERATE(range(uint64_t{0}, uint64_t{5})));
  PathApi api;
  api.context.batch_words = 3;
  std::set<std::string> words;
  for (int round = 0; round < 20; ++round) {
    for (int i = 0; i < 20; ++i)
      api.Add(StrCat(R"("word":")", *words.insert(RandomPath(&random, 4)).first, '"'));
    const std::string prefix = RandomPath(&random, 2), path = RandomPath(&random, 7);
    const size_t count =
        std::erase_if(words, [&](const auto& word) { return word.starts_with(prefix); });
    CHECK(api.Call("DELETE", "/api/v1/words?prefix=" + prefix).body ==
          StrCat(R"({"deleted":)", count, '}'));
    std::string expected = "404 word_not_found";
    for (const std::string& word : words) {
      if (path.starts_with(word)) expected = StrCat(word, '|', path.substr(word.size()));
    }
    CHECK(api.Longest(path) == expected);
  }
}

}  // namespace
}  // namespace trifecta::test
