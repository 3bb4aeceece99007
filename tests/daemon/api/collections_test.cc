// Named collections on a single node. tests/daemon/cluster has the same on real clusters.
#include <string>

#include "net/api/rule_list.h"
#include "tests/daemon/api/api_fixture.h"
#include "tests/support/signed_key.h"

namespace trifecta::test {
namespace {

struct CollectionsApi : Api {
  // `target` follows /api/v1/collections.
  net::Response In(std::string_view method, std::string_view target, std::string_view body = {}) {
    return Call(method, StrCat("/api/v1/collections", target), body);
  }
  std::string Read(std::string_view target) { return In("GET", target).body; }
  void Load(std::string_view name, std::string_view lines, std::string_view query = {}) {
    REQUIRE(In("POST", StrCat("/", name, "/bulk", query), lines).status == 200);
  }
  std::string NewGeneration(std::string_view name) {
    return std::string(Json(In("POST", StrCat("/", name, "/generations")))["generation"].string());
  }
  net::Response Publish(std::string_view name, std::string_view generation,
                        std::string_view more = {}) {
    return In("POST", StrCat("/", name, "/publish"),
              StrCat(R"({"generation":")", generation, '"', more, "}"));
  }
};

TEST_CASE("The first write creates a collection, and reads of an unknown one are 404") {
  CollectionsApi api;
  for (const char* target : {"/shop", "/shop/search?q=a", "/shop/count", "/shop/export",
                             "/shop/words/a", "/shop/words?word=a"}) {
    INFO(target);
    CHECK(ProblemOf(api.In("GET", target)) == "404 collection_not_found");
  }
  CHECK(ProblemOf(api.In("DELETE", "/shop/words/a")) == "404 collection_not_found");
  CHECK(ProblemOf(api.In("POST", "/shop/bulk?op=delete", "a\n")) == "404 collection_not_found");
  CHECK(ProblemOf(api.In("PUT", "/shop/words/a?increment=1&existing=true")) ==
        "404 collection_not_found");
  CHECK(api.Words().empty());

  CHECK(Json(api.In("PUT", "/shop/words/lamp?weight=3"))["word"].string() == "lamp");
  CHECK(api.Read("/shop") == R"({"name":"shop","type":"words","count":1})");
  CHECK(api.Read("/shop/words/lamp") == R"({"word":"lamp","weight":3})");
}

TEST_CASE("Settings change in place, survive a publish, and go with a drop") {
  CollectionsApi api;
  const std::string items = R"({"type":"items"})";
  CHECK(ProblemOf(api.In("PATCH", "/c", "{}")) == "404 collection_not_found");
  CHECK(ProblemOf(api.In("PUT", "/c", R"({"clicks":true})")) == "422 invalid_collection");
  REQUIRE(api.In("PUT", "/c", R"({"type":"items","ranking":"relevance"})").status == 200);
  CHECK(Json(api.In("PUT", "/c", items))["ranking"].string() == "relevance");
  CHECK(ProblemOf(api.In("PUT", "/c", R"({"type":"items","ranking":"weight"})")) == "409 conflict");
  for (const char* bad : {R"({"ranking":"best"})", R"({"clicks":1})", R"({"half_life":"1d"})"}) {
    CHECK(ProblemOf(api.In("PATCH", "/c", bad)) == "422 invalid_collection");
  }
  const std::string generation = api.NewGeneration("c");
  const std::string both =
      R"({"name":"c","type":"items","ranking":"relevance","clicks":true,"records":true,"tolerance":"normal"})";
  CHECK(api.In("PATCH", "/c", R"({"clicks":true})").body == both);
  REQUIRE(api.Publish("c", generation).status == 200);
  CHECK(api.Read("") == StrCat(R"({"collections":[)", both, R"(],"next":null})"));
  CHECK(api.Read("?q=!") == R"({"collections":[],"next":null})");
  CHECK(Json(api.In("PATCH", "/c", R"({"clicks":null})"))["clicks"].is_null());
  REQUIRE(api.In("DELETE", "/c").status == 200);
  REQUIRE(api.In("POST", "/c/items", R"({"text":"a"})").status == 200);
  REQUIRE(api.In("POST", "/c/publish?force=true",
                 StrCat(R"({"generation":")", api.NewGeneration("c"), R"("})"))
              .status == 200);
  CHECK(
      api.Read("/c") ==
      R"({"name":"c","type":"items","ranking":"relevance","records":true,"tolerance":"normal","count":0})");
  api.Load("words", "a\n");
  CHECK(ProblemOf(api.In("PATCH", "/words", "{}")) == "409 wrong_collection_type");
}

// A body with that one setting, and the type unless it is empty.
std::string BodyWith(const net::Setting& setting, std::string_view text,
                     std::string_view type = {}) {
  return StrCat('{', type.empty() ? "" : StrCat(R"("type":")", type, "\","), '"', setting.name,
                "\":", setting.Json(text), '}');
}

TEST_CASE("Every option is created, shown, changed, published and dropped where it applies") {
  const net::Setting& setting =
      replication::kOptionSettings[GENERATE(range(size_t{0}, replication::kOptionSettings.size()))];
  const std::string type = GENERATE("words", "items");
  CAPTURE(setting.name, type);
  CollectionsApi api;
  const std::string plain = StrCat(R"({"type":")", type, "\"}");
  const std::string set = BodyWith(setting, setting.example),
                    whole = BodyWith(setting, setting.example, type);
  if (type == "words" && setting.applies_to == net::Setting::kItems) {
    CHECK(ProblemOf(api.In("PUT", "/c", whole)) == "422 invalid_collection");
    REQUIRE(api.In("PUT", "/c", BodyWith(setting, setting.default_text())).status == 200);
    CHECK(ProblemOf(api.In("PATCH", "/c", set)) == "409 wrong_collection_type");
    return;
  }
  const auto shows = [&](const net::Response& response) {
    REQUIRE(response.status == 200);
    return response.body.find(set.substr(1, set.size() - 2)) != std::string::npos;
  };
  for (const std::string& body : {whole, whole, plain}) CHECK(shows(api.In("PUT", "/c", body)));
  const std::string_view other = setting.default_text();
  CHECK(ProblemOf(api.In("PUT", "/c", BodyWith(setting, other, type))) == "409 conflict");
  const net::Response bad = api.In("PATCH", "/c", StrCat("{\"", setting.name, "\":[]}"));
  CHECK(ProblemOf(bad) == "422 invalid_collection");
  CHECK(bad.body.find(setting.name) != std::string::npos);
  CHECK(shows(api.In("PATCH", "/c", BodyWith(setting, ""))) ==
        (setting.for_new == setting.example));
  CHECK_FALSE(shows(api.In("PATCH", "/c", BodyWith(setting, other))));
  CHECK_FALSE(shows(api.In("GET", "/c")));
  CHECK(shows(api.In("PATCH", "/c", set)));
  REQUIRE(api.Publish("c", api.NewGeneration("c")).status == 200);
  const bool lasts = &setting != &net::kStaleItemsSetting;  // which is about the former items
  CHECK(shows(api.In("GET", "/c")) == lasts);
  CHECK(shows(api.In("GET", "")) == lasts);
  REQUIRE(api.In("DELETE", "/c").status == 200);
  CHECK(shows(api.In("PUT", "/c", plain)) == (setting.for_new == setting.example));
}

TEST_CASE("Synonyms are replaced whole up to their limit, and leave no chunks behind") {
  CollectionsApi api;
  const auto chunks = [&] {
    return std::ranges::count(api.Words(kSynonymsLead), kSynonymsLead[0]);
  };
  REQUIRE(api.In("PUT", "/c", R"({"type":"items"})").status == 200);
  net::RuleGroups groups(storage::kRuleBytesMax / 2, {"a", "b"});
  const std::string most = net::kSynonymList.Json(groups);
  REQUIRE(api.In("PUT", "/c/synonyms", most).status == 200);
  groups[0][0] = "aa";
  CHECK(api.In("PUT", "/c/synonyms", net::kSynonymList.Json(groups)).status == 413);
  for (const char* bad :
       {"{}", R"({"synonyms":["a"]})", R"({"synonyms":[["a",1]]})", R"({"synonyms":[["a"]]})"}) {
    CHECK(ProblemOf(api.In("PUT", "/c/synonyms", bad)) == "422 invalid_collection");
  }
  CHECK((api.Read("/c/synonyms") == most));
  const std::string few = R"({"synonyms":[["nyc","New York"]]})";
  CHECK(api.In("PUT", "/c/synonyms", few).body == few);
  CHECK(api.In("GET", "/c/search?q=a").status == 200);
  CHECK(api.Read("/c/synonyms") == few);
  CHECK(chunks() == 1);
  REQUIRE(api.In("DELETE", "/c").status == 200);
  CHECK(chunks() == 0);
  REQUIRE(api.In("PUT", "/c", R"({"type":"items"})").status == 200);
  CHECK(api.Read("/c/synonyms") == R"({"synonyms":[]})");
}

TEST_CASE("A publish that follows a drop takes the half-life from its items") {
  CollectionsApi api;
  REQUIRE(api.In("PUT", "/c", R"({"type":"items","half_life":"7d"})").status == 200);
  // As from a node whose clock is ahead.
  const std::string generation =
      replication::GenerationToken("c", replication::NextGeneration(0, UINT64_MAX, 0));
  REQUIRE(api.In("POST", "/c/items?generation=" + generation, R"({"text":"a"})").status == 200);
  REQUIRE(api.In("DELETE", "/c").status == 200);
  REQUIRE(api.Publish("c", generation).status == 200);
  CHECK(
      api.Read("/c") ==
      R"({"name":"c","type":"items","half_life":"7d","ranking":"relevance","records":true,"tolerance":"normal","count":1})");
}

TEST_CASE("A rejected write creates no collection") {
  CollectionsApi api;
  CHECK(ProblemOf(api.In("PUT", "/shop/words/a%01")) == "422 invalid_word");
  CHECK(ProblemOf(api.In("POST", "/shop/words",
                         StrCat(R"({"word":"a","value":")", std::string(4095, 'x'), "\"}"))) ==
        "422 invalid_value");
  CHECK(Json(api.In("POST", "/shop/bulk", "a\x01\n"))["rejected"].number() == 1);
  for (const std::string& name :
       {std::string("Shop"), std::string("-a"), std::string("a%20b"), std::string("a%01b"),
        std::string("a%2Fb"), std::string(49, 'a')}) {
    INFO(name);
    CHECK(ProblemOf(api.In("PUT", "/" + name)) == "422 invalid_collection");
    CHECK(ProblemOf(api.In("PUT", "/" + name + "/words/a")) == "422 invalid_collection");
    CHECK(ProblemOf(api.In("GET", "/" + name + "/search")) == "422 invalid_collection");
  }
  for (const char* settings :
       {R"({"type":"tables"})", R"({"type":1})", R"({"half_life":"7d"})",
        R"({"type":"items","half_life":"0d"})", R"({"type":"items","half_life":7})"}) {
    INFO(settings);
    CHECK(ProblemOf(api.In("PUT", "/shop", settings)) == "422 invalid_collection");
  }
  CHECK(ProblemOf(api.In("PUT", "/shop", R"({"typ":"words"})")) == "400 bad_request");
  CHECK(ProblemOf(api.In("PUT", "/shop", "[]")) == "400 bad_request");
  CHECK(api.Words().empty());
}

TEST_CASE("No search, count, export or cursor of one collection shows another") {
  CollectionsApi api;
  api.Load("shop1", "alice\t1\nbob\t2\n");
  api.Load("shop2", "alicia\t9\n");
  api.Call("POST", "/api/v1/bulk", "alina\n");
  CHECK(api.Read("/shop1/search") == R"({"results":["bob","alice"]})");
  CHECK(api.Read("/shop1/search?q=%20ALICIA&fold=true&typos=auto") == R"({"results":["alice"]})");
  CHECK(api.Read("/shop1/search?limit=1") == R"({"results":["bob"],"next":"2:bob"})");
  CHECK(api.Read("/shop1/search?limit=1&after=2:bob") == R"({"results":["alice"],"next":null})");
  CHECK(api.Read("/shop1/search?order=desc&after=bob") == R"({"results":["alice"],"next":null})");
  CHECK(api.Read("/shop1/count") == R"({"prefix":"","count":2})");
  CHECK(Streamed(api.In("GET", "/shop1/export?after=alice")) == "bob\n");
  for (const char* query : {"", "?order=asc", "?order=desc", "?q=alice&typos=2"}) {
    CHECK(api.Call("GET", StrCat("/search", query)).body == R"({"results":["alina"]})");
  }
  CHECK(api.Call("GET", "/api/v1/count").body == R"({"prefix":"","count":1})");
  CHECK(Streamed(api.Call("GET", "/api/v1/export")) == "alina\n");
}

TEST_CASE("A collection with the longest name takes the longest word") {
  CollectionsApi api;
  const std::string name(48, 'n'), word(1024, 'w');
  api.Load(name, word);
  CHECK(Json(api.In("GET", StrCat("/", name, "/search?q=", word)))["results"].array().size() == 1);
}

TEST_CASE("Creating a collection again succeeds only with the same settings") {
  CollectionsApi api;
  const char* const items = R"({"type":"items","half_life":"168h"})";
  CHECK(
      api.In("PUT", "/cities", items).body ==
      R"({"name":"cities","type":"items","half_life":"7d","ranking":"relevance","records":true,"tolerance":"normal","created":true})");
  CHECK_FALSE(Json(api.In("PUT", "/cities", items))["created"].boolean());
  CHECK(ProblemOf(api.In("PUT", "/cities", R"({"type":"items"})")) == "409 conflict");
  CHECK(ProblemOf(api.In("PUT", "/cities")) == "409 conflict");
  CHECK(ProblemOf(api.In("PUT", "/cities/words/a")) == "409 wrong_collection_type");
  CHECK(Json(api.In("POST", "/cities/bulk", "a\n"))["added"].number() == 1);
  api.In("DELETE", "/cities");
  CHECK(api.In("PUT", "/cities").body == R"({"name":"cities","type":"words","created":true})");
}

TEST_CASE("Collections are listed by name, in pages that skip dropped ones") {
  CollectionsApi api;
  for (const char* name : {"/b", "/a3", "/a2", "/a1", "/a0"}) api.In("PUT", name);
  api.In("DELETE", "/a0");
  api.In("DELETE", "/a1");
  CHECK(api.Read("?q=a&limit=1") ==
        R"({"collections":[{"name":"a2","type":"words"}],"next":"a2"})");
  CHECK(api.Read("?q=a&limit=1&after=a2") ==
        R"({"collections":[{"name":"a3","type":"words"}],"next":null})");
  CHECK(api.Read("?q=c") == R"({"collections":[],"next":null})");
}

TEST_CASE("A dropped collection is gone, and comes back empty and without its blocks") {
  CollectionsApi api;
  api.Load("shop", "a\nb\n");
  api.In("POST", "/shop/words", R"({"word":"c","blocked":true})");
  CHECK(api.In("DELETE", "/shop").body == R"({"name":"shop","existed":true})");
  CHECK(api.In("DELETE", "/shop").body == R"({"name":"shop","existed":false})");
  CHECK(ProblemOf(api.In("GET", "/shop/words/a")) == "404 collection_not_found");
  api.Load("shop", "c\n");
  CHECK(api.Read("/shop/search") == R"({"results":["c"]})");
}

TEST_CASE("A generation is hidden until it is published, and then replaces the collection") {
  CollectionsApi api;
  api.Load("shop", "old\n");
  const std::string generation = api.NewGeneration("shop");
  api.Load("shop", "new\nnewer\n", "?generation=" + generation);
  CHECK(api.Read("/shop/search") == R"({"results":["old"]})");
  CHECK(api.Read("/shop/search?generation=" + generation) == R"({"results":["new","newer"]})");
  CHECK(ProblemOf(api.Publish("shop", generation, R"(,"expect":3)")) == "409 conflict");
  CHECK(ProblemOf(api.Publish("shop", generation, R"(,"expect":"2")")) == "400 bad_request");
  CHECK(api.Read("/shop/search") == R"({"results":["old"]})");
  CHECK(api.Publish("shop", generation, R"(,"expect":2)").status == 200);
  CHECK(api.Publish("shop", generation, R"(,"expect":2)").status == 200);
  CHECK(api.Read("/shop/search") == R"({"results":["new","newer"]})");

  api.In("DELETE", "/shop");
  CHECK(ProblemOf(api.Publish("shop", generation)) == "409 stale_generation");
  CHECK(ProblemOf(api.In("PUT", "/shop/words/a?generation=" + generation)) ==
        "409 stale_generation");
}

TEST_CASE("A mistyped generation, or that of another collection, is refused") {
  CollectionsApi api;
  api.Load("shop", "old\n");
  std::string mistyped = api.NewGeneration("shop");
  mistyped[12] = mistyped[12] == '0' ? '1' : '0';
  for (const std::string& generation :
       {mistyped, api.NewGeneration("other"), std::string("7"), std::string()}) {
    CHECK(ProblemOf(api.Publish("shop", generation)) == "422 invalid_generation");
    CHECK(ProblemOf(api.In("PUT", "/shop/words/a?generation=" + generation)) ==
          "422 invalid_generation");
  }
  CHECK(ProblemOf(api.In("DELETE", "/shop?generation=" + api.NewGeneration("shop"))) ==
        "400 bad_request");
  CHECK(api.Read("/shop/search") == R"({"results":["old"]})");
}

TEST_CASE("Publishing keeps the blocks of the collection") {
  CollectionsApi api;
  api.In("POST", "/shop/words", R"({"word":"rude","blocked":true})");
  const std::string generation = api.NewGeneration("shop");
  api.Load("shop", "kind\nrude\t7\n", "?generation=" + generation);
  CHECK(api.Publish("shop", generation, R"(,"expect":2)").status == 200);
  CHECK(api.Read("/shop/search") == R"({"results":["kind"]})");
  CHECK(Streamed(api.In("GET", "/shop/export?blocked=true&weights=true")) == "rude\t7\n");
}

TEST_CASE("An export is cut if its collection is dropped meanwhile") {
  CollectionsApi api;
  std::string lines;
  for (int i = 0; i < 5'000; ++i) StrAppend(&lines, "w", i, "\n");
  api.Load("shop", lines);
  const net::Response response = api.In("GET", "/shop/export");
  api.In("DELETE", "/shop");
  CollectingWriter out;
  CHECK_FALSE(response.stream(out));
}

TEST_CASE("A search key allows the search of its own collection and nothing else") {
  CollectionsApi api;
  api.Load("shop1", "alice\n");
  api.Load("shop2", "bob\n");
  api.token.Set(daemon::TokenLists{{"full"}, {}, {}, {"secret"}});
  const std::string key = "?key=" + SignedKey(R"({"collection":"shop1"})");
  CHECK(api.Read("/shop1/search" + key) == R"({"results":["alice"]})");
  CHECK(api.Read("/shop%31/search" + key) == R"({"results":["alice"]})");
  for (const char* target :
       {"/shop2/search", "/shop1/export", "/shop1/count", "/shop1/words/search", "/shop1", ""}) {
    INFO(target);
    CHECK(ProblemOf(api.In("GET", target + key)) == "403 search_key_forbidden");
  }
  CHECK(ProblemOf(api.Call("GET", "/search" + key)) == "403 search_key_forbidden");
  CHECK(ProblemOf(api.In("GET", "/shop1/search?key=" + SignedKey("{}"))) ==
        "403 search_key_forbidden");
  CHECK(ProblemOf(api.In("GET", "/search?key=" + SignedKey("{}"))) == "403 search_key_forbidden");
}

}  // namespace
}  // namespace trifecta::test
