#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "tests/daemon/api/api_fixture.h"

namespace trifecta::test {
namespace {

std::string Results(Api& api, const std::string& query) {
  const auto response = api.Call("GET", "/api/v1/search?" + query);
  INFO("body " << response.body);
  CHECK(response.status == 200);
  std::string words;
  const auto json = Json(response);
  for (const auto& word : json["results"].array()) {
    words.append(words.empty() ? "" : " ").append(word.string());
  }
  return words;
}

}  // namespace

TEST_CASE("A search without limit and after answers the first ten and nothing else") {
  Api api;
  api.store.Put({"trial", "triathlon", "trie", "tree"});
  for (const char* path : {"/search?q=tria", "/api/v1/search?q=tria"}) {
    const auto response = api.Call("GET", path);
    CHECK(response.status == 200);
    CHECK(response.body == R"({"results":["trial","triathlon"]})");
  }
  api.store.Put({"a0", "a1", "a2", "a3", "a4", "a5", "a6", "a7", "a8", "a9", "aa"});
  CHECK(Results(api, "q=a") == "a0 a1 a2 a3 a4 a5 a6 a7 a8 a9");
}

TEST_CASE("No match is an empty list, and the empty prefix is all words") {
  Api api;
  api.store.Put({"b", "a", "zürich"});
  CHECK(api.Call("GET", "/search?q=x").body == R"({"results":[]})");
  CHECK(api.Call("GET", "/search?q=").body == R"({"results":["a","b","zürich"]})");
}

TEST_CASE("Pages join to the whole list, in either order") {
  Api api;
  api.store.Put({"ab", "a", "abc", "b", "abd", "ac"});
  for (const auto& [order, whole] :
       {std::pair{"asc", "a ab abc abd ac"}, std::pair{"desc", "ac abd abc ab a"}}) {
    for (const char* limit : {"1", "2", "3", "5", "1000"}) {
      std::string words, after;
      while (true) {
        const auto page = Json(api.Call("GET", std::string("/search?q=a&order=") + order +
                                                   "&limit=" + limit + "&after=" + after));
        for (const auto& word : page["results"].array()) {
          words.append(words.empty() ? "" : " ").append(word.string());
        }
        if (page["next"].is_null()) break;
        after = page["next"].string();
        CHECK(after == page["results"].array().back().string());
      }
      CHECK(words == whole);
    }
  }
}

TEST_CASE("With limit or after given the answer says where the next page begins") {
  Api api;
  api.store.Put({"a", "b", "c"});
  const std::string order = GENERATE("&order=asc", "");
  const std::string b = order.empty() ? "0:b" : "b", c = order.empty() ? "0:c" : "c";
  CHECK(api.Call("GET", "/search?q=&limit=2" + order).body ==
        R"({"results":["a","b"],"next":")" + b + "\"}");
  CHECK(api.Call("GET", "/search?q=&limit=3" + order).body ==
        R"({"results":["a","b","c"],"next":null})");
  CHECK(api.Call("GET", "/search?q=&after=" + b + order).body ==
        R"({"results":["c"],"next":null})");
  CHECK(api.Call("GET", "/search?q=&limit=1&after=" + c + order).body ==
        R"({"results":[],"next":null})");
}

TEST_CASE("A word to go on after need not exist, nor begin with the prefix") {
  Api api;
  api.store.Put({"ba", "bb", "bc", "c"});
  CHECK(Results(api, "q=b&order=asc&after=bab") == "bb bc");
  CHECK(Results(api, "q=b&order=asc&after=a") == "ba bb bc");
  CHECK(Results(api, "q=b&order=asc&after=z").empty());
  CHECK(Results(api, "q=b&after=z&order=desc") == "bc bb ba");
  CHECK(Results(api, "q=b&after=a&order=desc").empty());
}

TEST_CASE("A search without a prefix is for all words") {
  Api api;
  api.store.Put({"a", "b"});
  CHECK(api.Call("GET", "/search").body == R"({"results":["a","b"]})");
  CHECK(api.Call("GET", "/api/v1/search").body == R"({"results":["a","b"]})");
}

TEST_CASE("a search passes over what widgets add, and over nothing else") {
  Api api;
  api.store.Put({"trial"});
  const std::string route = GENERATE("/search?", "/api/v1/search?");
  for (const char* query : {"q=tri&_=17", "q=tri&utm_source=x", "term=tri&_type=query&q=tri"})
    CHECK(api.Call("GET", route + query).body == R"({"results":["trial"]})");
  for (const char* query : {"q=tri&%ff=1", "q=tri&x=1&x=2", "q=tri&limit=0", "q=tri&q=no"})
    CHECK(ProblemOf(api.Call("GET", route + query)) == "400 bad_request");
}

TEST_CASE("A search with a bad parameter is 400 and names it") {
  Api api;
  const auto detail_of = [&](const std::string& query) {
    const auto response = api.Call("GET", "/api/v1/search?" + query);
    INFO("query " << query);
    CHECK(ProblemOf(response) == "400 bad_request");
    return std::string(Json(response)["detail"].string());
  };
  CHECK(detail_of("q=a&limt=5") == "unknown query parameter 'limt'; did you mean 'limit'?");
  CHECK(detail_of("q=a&limit=0") == "limit='0': expected an integer from 1 to 1000");
  for (const char* limit : {"1001", "-1", "5x", "", "1e2", "+5", "99999999999999999999"}) {
    detail_of(std::string("q=a&limit=") + net::PercentEncode(limit));
  }
  CHECK(detail_of("q=a&order=down") == "order='down': expected weight, asc or desc");
  CHECK(detail_of("q=a&partial=yes").starts_with("partial='yes': expected false or true"));
  detail_of("q=a&consistency=two");
  CHECK(detail_of("q=a&%ff%00=1")
            .starts_with("unknown query parameter '?"
                         "?'"));
}

TEST_CASE("A prefix or after that cannot be of a word is 422") {
  Api api;
  CHECK(ProblemOf(api.Call("GET", "/search?q=%FF")) == "422 invalid_word");
  CHECK(ProblemOf(api.Call("GET", "/search?q=a%0A")) == "422 invalid_word");
  CHECK(ProblemOf(api.Call("GET", "/search?q=a&after=%01")) == "422 invalid_word");
  CHECK(ProblemOf(api.Call("GET", "/search?q=" + std::string(1025, 'a'))) == "422 invalid_word");
  CHECK(api.Call("GET", "/search?q=" + std::string(1024, 'a')).status == 200);
}

TEST_CASE("What damage keeps from being read is 503, and trying again does not help") {
  Api api;
  api.store.FailReads({StatusCode::kDataDamaged, "base-7: checksum at byte 4096"});
  for (const char* target :
       {"/search?q=tri", "/api/v1/count?q=tri", "/api/v1/export?q=tri", "/api/v1/words/trial"}) {
    const auto response = api.Call("GET", target);
    CHECK(ProblemOf(response) == "503 unavailable");
    CHECK(HeaderOf(response, "Retry-After") == "1");
    CHECK_FALSE(Json(response)["retryable"].boolean());
    CHECK(Json(response)["detail"].string() == "base-7: checksum at byte 4096");
  }
}

TEST_CASE("With partial=true a search goes on without the shards that cannot be read") {
  Api api;
  api.store.FailReads({StatusCode::kDataDamaged, "base-7: checksum at byte 4096"});
  CHECK(api.Call("GET", "/search?q=trial&partial=true").body ==
        R"({"results":[],"complete":false,"missing":["tr"]})");
  CHECK(api.Call("GET", "/search?q=t&partial=true&limit=5").body ==
        R"({"results":[],"next":null,"complete":false,"missing":["t"]})");
  api.store.FailReads({});
  api.store.Put({"trial"});
  CHECK(api.Call("GET", "/search?q=tri&partial=true").body == R"({"results":["trial"]})");
}

TEST_CASE("Words are written as JSON strings") {
  Api api;
  api.store.Put({"say \"hi\"", "back\\slash"});
  CHECK(api.Call("GET", "/search?q=").body == R"({"results":["back\\slash","say \"hi\""]})");
}

TEST_CASE("A count is exact, and counts everything without a prefix") {
  Api api;
  api.store.Put({"tri", "trial", "tree"});
  CHECK(api.Call("GET", "/api/v1/count?q=tri").body == R"({"prefix":"tri","count":2})");
  CHECK(api.Call("GET", "/api/v1/count").body == R"({"prefix":"","count":3})");
  CHECK(api.Call("GET", "/api/v1/count?q=x").body == R"({"prefix":"x","count":0})");
  CHECK(ProblemOf(api.Call("GET", "/api/v1/count?q=%FF")) == "422 invalid_word");
  CHECK(ProblemOf(api.Call("GET", "/api/v1/count?limit=1")) == "400 bad_request");
}

TEST_CASE("Best first: the word that was typed, then weight, then bytes, page by page") {
  Api api;
  api.Call("POST", "/api/v1/bulk", "tri\ntrial\t7\ntribe\t120\ntrio\t7\ntree\t900\n",
           {{"content-type", "text/plain"}});
  CHECK(api.Call("GET", "/search?q=tri&weights=true").body ==
        R"({"results":["tri","tribe","trial","trio"],"weights":[0,120,7,7]})");
  CHECK(api.Call("GET", "/search?q=tri&limit=3").body ==
        R"({"results":["tri","tribe","trial"],"next":"7:trial"})");
  CHECK(api.Call("GET", "/search?q=tri&limit=3&after=7:trial").body ==
        R"({"results":["trio"],"next":null})");
  CHECK(api.Call("GET", "/search?q=tri&order=asc").body ==
        R"({"results":["tri","trial","tribe","trio"]})");
  for (const char* ranked : {"order=weight", "fold=true", "typos=auto"}) {
    CHECK(ProblemOf(api.Call("GET", StrCat("/search?q=tri&after=trial&", ranked))) ==
          "400 bad_request");
  }
}

TEST_CASE("Pages go on behind the longest words, whatever the order") {
  Api api;
  for (const char last : {'a', 'b', 'c'}) {
    const std::string word = std::string(kWordBytesMax - 1, 'w') + last;
    CHECK(api.Call("PUT", "/api/v1/words/" + word + "?weight=9007199254740991").status == 200);
  }
  const auto order = GENERATE("weight", "asc", "desc");
  std::string after;
  for (int page = 0; page < 3; ++page) {
    const auto response =
        api.Call("GET", StrCat("/search?q=w&limit=1&order=", order, "&after=", after));
    CHECK(response.status == 200);
    const auto json = Json(response);
    CHECK(json["results"].array().size() == 1);
    if (page < 2) after = json["next"].string();
  }
}

TEST_CASE("With fold=true case and accents do not matter, and what begins as typed comes first") {
  Api api;
  api.Call("POST", "/api/v1/bulk", "h\u00e5r\t1\nhare\t900\nH\u00c5RD\t2\niPhone\t5\n",
           {{"content-type", "text/plain"}});
  CHECK(api.Call("GET", "/search?q=h%C3%A5r&fold=true").body ==
        "{\"results\":[\"h\u00e5r\",\"H\u00c5RD\",\"hare\"]}");
  CHECK(api.Call("GET", "/search?q=iphone&fold=true").body == R"({"results":["iPhone"]})");
  CHECK(api.Call("GET", "/search?q=iphone").body == R"({"results":[]})");
  CHECK(ProblemOf(api.Call("GET", "/search?q=a&fold=true&order=asc")) == "400 bad_request");
}

TEST_CASE("A folded search drops leading blanks unless a match begins with one") {
  Api api;
  api.Call("POST", "/api/v1/bulk",
           "milk\t9\nmild\t5\nmile\t1\n tea\t1\ntea\t9\n-ilk\t99\n-oat\t99\noat\t1\n",
           {{"content-type", "text/plain"}});
  const auto search = [&](std::string_view query) {
    return api.Call("GET", StrCat("/search?", query)).body;
  };
  for (const std::string_view blank : {"%20", "%20%20", "%C2%A0", "%E3%80%80"}) {
    CHECK(search(StrCat("fold=true&q=", blank, "milk")) == R"({"results":["milk"]})");
    CHECK(search(StrCat("fold=true&typos=auto&q=", blank, "milk")) == R"({"results":["milk"]})");
    CHECK(search(StrCat("fold=true&typos=auto&q=", blank, "mlik")) == R"({"results":["milk"]})");
  }
  CHECK(search("fold=true&q=%20te") == R"({"results":[" tea"]})");
  CHECK(search("fold=true&q=%20oat") == R"({"results":["oat","-oat"]})");
  CHECK(search("q=%20milk") == R"({"results":[]})");
  CHECK(search("fold=true&q=%20mil&limit=2") == R"({"results":["milk","mild"],"next":"5:mild"})");
  CHECK(search("fold=true&q=%20mil&limit=2&after=5:mild") == R"({"results":["mile"],"next":null})");
  CHECK(search("fold=true&q=%20te&limit=2&after=1:%20tea") == R"({"results":[],"next":null})");
}

TEST_CASE("typos=auto allows errors only where no word begins as typed, fewer first") {
  Api api;
  api.Call("POST", "/api/v1/bulk", "triathlon\t3\ntrial\t9\ntriangle\t1\n",
           {{"content-type", "text/plain"}});
  const auto search = [&](std::string_view query) {
    return api.Call("GET", StrCat("/search?typos=auto&q=", query)).body;
  };
  CHECK(search("tria") == R"({"results":["trial","triathlon","triangle"]})");
  CHECK(search("triatlon") == R"({"results":["triathlon"]})");
  CHECK(search("traitlon") == R"({"results":["triathlon"]})");
  CHECK(search("xriathlon") == R"({"results":[]})");
  CHECK(search("tx") == R"({"results":[]})");
  CHECK(api.Call("GET", "/search?typos=auto&q=triatlon&limit=1").body ==
        R"({"results":["triathlon"],"next":null})");
}

TEST_CASE("Only order selects the order, and a plain word as after is refused without it") {
  Api api;
  api.Call("POST", "/api/v1/bulk", "trial\t1\ntribe\t2\ntrick\t3\ntrio\t4\n");
  const net::Response refused = api.Call("GET", "/search?q=tri&limit=2&after=trial");
  CHECK(ProblemOf(refused) == "400 bad_request");
  CHECK(Json(refused)["detail"].string().ends_with("add order=asc"));
  CHECK(Results(api, "q=tri&after=3:trick") == "tribe trial");
}

TEST_CASE("explain gives the tiers of words, and of items that are ranked by weight") {
  Api api;
  api.store.Put({"trial", "Trials", "trail"});
  CHECK(api.Call("GET", "/search?q=trial&fold=true&typos=1&explain=true").body ==
        R"({"results":["trial","Trials","trail"],"tiers":[0,3,4]})");
  CHECK(Json(api.Call("GET", "/search?order=asc&explain=true"))["tiers"].is_null());
  api.Call("POST", "/api/v1/collections/c/items", R"({"text":"Drill"})");
  const std::string search = "/api/v1/collections/c/search?q=drlil&explain=true";
  CHECK(api.Call("GET", search + "&ranking=weight").body.ends_with(R"("tiers":[1]})"));
  CHECK(Json(api.Call("GET", search + "&ranking=relevance"))["tiers"].is_null());
}

TEST_CASE("An unknown value of a search's choice is refused, and an empty one is no choice") {
  Api api;
  api.Call("POST", "/api/v1/collections/c/items", R"({"text":"Drill"})");
  const auto [name, value, meant] = GENERATE(table<const char*, const char*, const char*>({
      {"ranking", "relevence", "relevance"},
      {"match", "al", "all"},
      {"tolerance", "wid", "wide"},
      {"explain", "1", "true"},
      {"value_name", "yes", "true"},
  }));
  const std::string search = StrCat("/api/v1/collections/c/search?q=dr&", name, '=');
  const net::Response refused = api.Call("GET", search + value);
  CHECK(ProblemOf(refused) == "400 bad_request");
  CHECK_THAT(refused.body, Catch::Contains(name) && Catch::Contains(meant));
  for (const char* valid : {"", meant})
    CHECK(Json(api.Call("GET", search + valid))["results"].array().size() == 1);
}

TEST_CASE("Paging by last word and by cursor both reach every word, even words with colons") {
  Api api;
  const std::string all = "10:15 10:30 12: 12:12 9:00 a:b tri";
  api.store.Put({"10:15", "10:30", "12:", "12:12", "9:00", "a:b", "tri"});
  const bool by_cursor = GENERATE(false, true);
  for (const auto& [prefix, expected] :
       {std::pair<std::string, std::string>{"", all}, {"1", "10:15 10:30 12: 12:12"}}) {
    std::string words, after;
    for (int page = 0; page < 10; ++page) {
      const auto json = Json(api.Call("GET", StrCat("/search?limit=1&q=", prefix, "&after=", after,
                                                    by_cursor ? "" : "&order=asc")));
      const std::string_view word = json["results"].array().at(0).string();
      words.append(words.empty() ? "" : " ").append(word);
      if (json["next"].is_null()) break;
      after = by_cursor ? json["next"].string() : word;
    }
    CHECK(words == expected);
  }
}

}  // namespace trifecta::test
