// Values, conditional inserts and blocks on a single node.
#include <string>

#include "tests/daemon/api/api_fixture.h"

namespace trifecta::test {
namespace {

struct ValuesApi : Api {
  net::Response Post(std::string_view body, Headers headers = {}) {
    return Call("POST", "/api/v1/words", body, std::move(headers));
  }
  net::Response Insert(std::string_view body) { return Post(body, {{"If-None-Match", "*"}}); }
  net::Response Bulk(std::string_view lines, std::string_view query = {}) {
    return Call("POST", StrCat("/api/v1/bulk", query), lines,
                {{"content-type", "application/x-ndjson"}});
  }
  std::string Word(std::string_view word) {
    return Call("GET", StrCat("/api/v1/words/", word)).body;
  }
  std::string StoredValue(std::string_view word) const {
    return std::string(store.Get(word)->value.bytes());
  }
  std::string Export(std::string_view query) {
    return Streamed(
        Call("GET", StrCat("/api/v1/export", query), "", {{"accept", "application/x-ndjson"}}));
  }
};

TEST_CASE("A value comes back as it was written, without white space") {
  ValuesApi api;
  const std::pair<std::string_view, std::string_view> values[] = {
      {R"("a, b} \" \u0000")", R"("a, b} \" \u0000")"},
      {R"( { "z" : [1, {"value": 2.50}], "a": null } )", R"({"z":[1,{"value":2.50}],"a":null})"},
      {"123456789012345678901234567890", "123456789012345678901234567890"},
      {"false", "false"},
      {R"("")", R"("")"}};
  for (const auto& [given, stored] : values) {
    REQUIRE(api.Post(StrCat(R"({"value":)", given, R"(,"word":"a","weight":7.0})")).status == 200);
    CHECK(api.StoredValue("a") == stored);
  }
  CHECK(api.Word("a") == R"({"word":"a","weight":7,"value":""})");
}

TEST_CASE("A write keeps the value unless it names another one, or null") {
  ValuesApi api;
  api.Post(R"({"word":"a","value":1})");
  api.Post(R"({"word":"b","value":2})");
  api.Post(R"({"word":"c","value":3})");
  api.Post(R"({"word":"a","increment":5})");
  api.Post(R"({"word":"a"})");
  api.Post(R"({"word":"b","value":null})");
  api.Call("PUT", "/api/v1/words/c?weight=2", R"({"value":[4]})");
  CHECK(api.Call("GET", "/search?values=true").body ==
        R"({"results":["a","c","b"],"values":[1,[4],null]})");
  CHECK(api.Export("?q=a&weights=true") ==
        "{\"word\":\"a\",\"weight\":5,\"value\":1}\n{\"end\":true,\"count\":1}\n");
  CHECK(ProblemOf(api.Post(R"({"word":"a","increment":1,"value":2})")) == "400 bad_request");
}

TEST_CASE("A value may have 4,096 bytes, and a larger one costs only its own line") {
  ValuesApi api;
  const auto line = [](std::string_view word, size_t bytes) {
    return StrCat(R"({"word":")", word, R"(","value":")", std::string(bytes - 2, 'x'), "\"}\n");
  };
  CHECK(ProblemOf(api.Post(line("a", 4097))) == "422 invalid_value");
  const JsonValue result = Json(api.Bulk(line("b", 4096) + line("c", 4097) + R"({"word":"d"})"));
  CHECK(result["errors"].array().at(0)["code"].string() == "invalid_value");
  CHECK(api.Words() == "b d");
  CHECK(api.StoredValue("b").size() == 4096);
  CHECK(api.StoredValue("d").empty());
}

TEST_CASE("A conditional insert creates a word only if it is neither live nor blocked") {
  ValuesApi api;
  CHECK(Json(api.Insert(R"({"word":"a","value":1,"weight":2})"))["created"].boolean());
  CHECK(ProblemOf(api.Insert(R"({"word":"a","value":2})")) == "412 already_exists");
  CHECK(api.Word("a") == R"({"word":"a","weight":2,"value":1})");
  api.Call("DELETE", "/api/v1/words/a");
  CHECK(api.Insert(R"({"word":"a","value":3})").status == 200);
  CHECK(api.Word("a") == R"({"word":"a","weight":0,"value":3})");
  api.Post(R"({"word":"b","blocked":true})");
  CHECK(ProblemOf(api.Insert(R"({"word":"b"})")) == "412 already_exists");
}

TEST_CASE("Only a plain add of one word can be conditional") {
  ValuesApi api;
  api.Post(R"({"word":"a"})");
  const Headers absent = {{"If-None-Match", "*"}};
  CHECK(ProblemOf(api.Insert(R"({"word":"b","increment":1})")) == "400 bad_request");
  CHECK(ProblemOf(api.Insert(R"({"word":"b","blocked":true})")) == "400 bad_request");
  CHECK(ProblemOf(api.Call("DELETE", "/api/v1/words/a", "", absent)) == "400 bad_request");
  CHECK(ProblemOf(api.Call("POST", "/api/v1/bulk", "b\n", absent)) == "400 bad_request");
  CHECK(api.Words() == "a");
}

TEST_CASE("A block hides a word from everything until it is lifted, which restores the word") {
  ValuesApi api;
  api.Post(R"({"word":"rude","weight":9,"value":"x"})");
  for (int times = 0; times < 2; ++times) {
    CHECK(Json(api.Post(R"({"word":"rude","blocked":true})"))["blocked"].boolean());
  }
  CHECK(Json(api.Post(R"({"word":"rude","increment":1})"))["blocked"].boolean());
  CHECK(Json(api.Call("PUT", "/api/v1/words/rude?increment=1&existing=true"))["blocked"].boolean());
  CHECK(Json(api.Call("DELETE", "/api/v1/words/rude"))["blocked"].boolean());
  CHECK(Json(api.Post(R"({"word":"rude","weight":1})"))["blocked"].boolean());
  for (const char* query : {"?op=delete", "", "?op=increment"})
    CHECK(Json(api.Bulk(R"({"word":"rude","weight":9})", query))["blocked"].number() == 1);
  CHECK(Json(api.Post(R"({"word":"rude","value":"x"})"))["blocked"].boolean());
  CHECK(Json(api.Call("GET", "/api/v1/words/rude"))["blocked"].boolean());
  CHECK(api.Call("GET", "/search").body == R"({"results":[]})");
  CHECK(api.Call("GET", "/api/v1/count").body == R"({"prefix":"","count":0})");
  CHECK(api.Export("?blocked=true&weights=true") ==
        R"({"word":"rude","weight":9,"value":"x","blocked":true})"
        "\n{\"end\":true,\"count\":1}\n");

  for (int times = 0; times < 2; ++times) {
    CHECK(api.Post(R"({"word":"rude","blocked":false})").status == 200);
    CHECK(api.Word("rude") == R"({"word":"rude","weight":9,"value":"x"})");
  }
  CHECK(api.Export("?blocked=true") == "{\"end\":true,\"count\":0}\n");
  CHECK(Json(api.Bulk(R"({"word":"rude"})"))["blocked"].is_null());
}

TEST_CASE("Bulk lines block and unblock in the order in which they come") {
  ValuesApi api;
  const JsonValue result = Json(api.Bulk(R"({"word":"a","weight":1}
{"word":"a","blocked":true}
{"word":"b","blocked":true}
{"word":"a","weight":2}
{"word":"b","blocked":false,"weight":0}
{"word":"c"})"));
  CHECK(result["added"].number() + result["existing"].number() == 6);
  CHECK(result["blocked"].number() == 1);
  CHECK(api.Call("GET", "/search").body == R"({"results":["b","c"]})");
}

TEST_CASE("A bulk load keeps every block of a long block list") {
  ValuesApi api;
  std::string blocks, words;
  for (int i = 0; i < 1'200; ++i) {
    StrAppend(&blocks, R"({"word":"w)", i, R"(","blocked":true})", "\n");
    StrAppend(&words, "w", i, "\n");
  }
  REQUIRE(api.Bulk(blocks).status == 200);
  CHECK(Json(api.Call("POST", "/api/v1/bulk", words + "kind\n"))["blocked"].number() == 1'200);
  CHECK(api.Call("GET", "/search").body == R"({"results":["kind"]})");
  CHECK(api.Export("?blocked=true").ends_with("{\"end\":true,\"count\":1200}\n"));
}

}  // namespace
}  // namespace trifecta::test
