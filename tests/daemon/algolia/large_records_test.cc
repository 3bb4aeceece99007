// Records as large as applications have them, on both APIs, and before the protocol has switched.
#include <string>
#include <vector>

#include "storage/base/text.h"
#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {
namespace {

using Catch::Contains;

std::string ListOfTopics(size_t count, size_t padding = 0) {
  std::vector<std::string> topics;
  topics.reserve(count);
  for (size_t i = 0; i < count; ++i)
    topics.push_back(StrCat('"', i, std::string(padding, 't'), '"'));
  return StrCat('[', StrJoin(topics, ","), ']');
}

// It has exactly so many bytes, and its only word that is not repeated comes last.
std::string PostOfSize(size_t bytes, std::string_view id = "1") {
  std::string json = StrCat(R"({"objectID":")", id, R"(","name":"Post","body":")");
  constexpr std::string_view kEnd = R"( finale"})";
  while (json.size() + kEnd.size() + 6 <= bytes) json += "lorem ";
  return json.append(bytes - json.size() - kEnd.size(), 'x').append(kEnd);
}

struct LargeRecordsApi : IndexApi {
  LargeRecordsApi() {
    Set(R"("attributesForFaceting":["topics"],"searchableAttributes":["name","body"])");
  }
  net::Response Own(std::string_view method, std::string_view target, std::string_view body = {}) {
    return Call(method, StrCat("/api/v1/collections/", target), body, AsBearer("full"));
  }
};

TEST_CASE_METHOD(LargeRecordsApi, "a record of 100 KB is stored whole, found, marked and merged") {
  const std::string post = PostOfSize(102'400);
  if (GENERATE(false, true)) {
    Save({post});
  } else {
    Must("PUT", "Team-A/1", post);
  }
  CHECK(JsonMember(Must("GET", "Team-A/1"), "body") == JsonMember(post, "body"));
  const JsonValue found = Query(R"("query":"finale")");
  CHECK(found["hits"].array().at(0)["_highlightResult"]["body"]["value"].string().ends_with(
      " <em>finale</em>"));
  Must("POST", "Team-A/1/partial", R"({"name":"Note"})");
  CHECK(Ids(R"("query":"note finale")") == "1");
}

TEST_CASE_METHOD(LargeRecordsApi, "escapes of letters do not count toward the size of a record") {
  std::string escaped, plain;
  for (size_t i = 0; i < 18'000; ++i) {
    escaped += "\\u044f";
    plain += "я";
  }
  Must("PUT", "Team-A/1", StrCat(R"({"name":"a\\\"\u0001","body":")", escaped, "\"}"));
  const JsonValue stored = *ParseJson(Must("GET", "Team-A/1"));
  CHECK((stored["body"].string() == plain));
  CHECK(stored["name"].string() == "a\\\"\x01");
}

TEST_CASE_METHOD(LargeRecordsApi, "a patch that leaves a kept record no room is refused") {
  Admin("PUT", "team-b",
        R"({"type":"items","records":true,"fields":{"id":"objectID","text":"name"}})");
  REQUIRE(Own("PUT", "team-b/items/1?records=true", PostOfSize(99'000)).status == 200);
  const net::Response refusal =
      Own("PATCH", "team-b/items/1", StrCat(R"({"value":")", std::string(99'000, 'v'), "\"}"));
  CHECK(refusal.status == 422);
  CHECK_FALSE((*ParseJson(Native("team-b/items/1?records=true")))["record"].is_null());
  CHECK_THAT(
      Own("PUT", "team-b/items/big", StrCat(R"({"text":"a","value":)", PostOfSize(102'401), '}'))
          .body,
      Contains("(id 'big')") && Contains("102400"));
}

TEST_CASE_METHOD(LargeRecordsApi, "a record has 1,000 facet values, or one of 1,000 bytes") {
  Save({StrCat(R"({"objectID":"many","name":"a","topics":)", ListOfTopics(1'000), '}'),
        StrCat(R"({"objectID":"long","name":"a","topics":)", ListOfTopics(1, 1'000), '}')});
  CHECK(Ids(R"("filters":"topics:999")") == "many");
  const std::string value = '0' + std::string(1'000, 't');
  CHECK(Query(StrCat(R"("facets":["topics"],"filters":"topics:)", value,
                     '"'))["facets"]["topics"][value]
            .number() == 1);
  CHECK(Ids(StrCat(R"("filters":"topics:)", value.substr(0, 1'000), '"')).empty());
}

TEST_CASE_METHOD(LargeRecordsApi,
                 "a record past a limit is refused with its id, the part and the limit") {
  const auto with_topics = [](const std::string& list) {
    return StrCat(R"({"objectID":"big","name":"a","topics":)", list, '}');
  };
  for (const auto& [record, part, limit] :
       {std::tuple(PostOfSize(102'401, "big"), "value", "102400"),
        {PostOfSize(2'000'000, "big"), "record", "102400"},
        {with_topics(ListOfTopics(1'001)), "topics", "1000"},
        {with_topics(ListOfTopics(1, 1'024)), "topics", "1024"},
        {with_topics(ListOfTopics(40, 1'000)), "topics", "32768"}}) {
    const std::string batch =
        StrCat(R"({"requests":[{"action":"addObject","body":{"objectID":"small","name":"a"}},)",
               R"({"action":"addObject","body":)", record, "}]}");
    CHECK_THAT(Refusal("POST", "Team-A/batch", batch),
               Says("400", "big") && Contains(part) && Contains(limit));
    CHECK(Ids().empty());
  }
}

TEST_CASE_METHOD(LargeRecordsApi, "an item has hundreds of numbers, up to 32 KiB of them") {
  const auto item = [](size_t count) {
    std::vector<std::string> numbers;
    numbers.reserve(count);
    for (size_t i = 0; i < count; ++i) numbers.push_back(StrCat(R"("n)", i, R"(":)", i));
    return StrCat(R"({"text":"lamp","numbers":{)", StrJoin(numbers, ","), "}}");
  };
  CHECK(Own("PUT", "team-b/items/1", item(2'000)).status == 200);
  CHECK_THAT(Native("team-b/search?range=n1999=1999..2000"), Contains(R"("results":["lamp"])"));
  const net::Response refusal = Own("PUT", "team-b/items/2", item(3'000));
  CHECK(refusal.status == 422);
  CHECK_THAT(refusal.body, Contains("32768"));
}

TEST_CASE_METHOD(LargeRecordsApi, "large records make pages shorter or fail, but none is lost") {
  for (size_t i = 0; i < 340; ++i) Save({PostOfSize(102'400, StrCat(1000 + i))});
  const JsonValue first = *ParseJson(Must("POST", "Team-A/browse", "{}"));
  const JsonValue second = *ParseJson(
      Must("POST", "Team-A/browse", StrCat(R"({"cursor":")", first["cursor"].string(), "\"}")));
  CHECK(first["hits"].array().size() + second["hits"].array().size() == 340);
  CHECK(second["cursor"].is_null());
  CHECK_THAT(Own("GET", "team-a/search?limit=340").body.substr(0, 500), Contains("32 MiB"));
  CHECK(Json(Own("GET", "team-a/search?limit=100&total=true"))["items"].array().size() == 100);
  CHECK(Query(R"("query":"post","page":16,"attributesToRetrieve":[],"attributesToHighlight":[])")
            ["hits"]
                .array()
                .size() == 20);
  std::vector<std::string> all;
  all.reserve(340);
  for (size_t i = 0; i < 340; ++i)
    all.push_back(StrCat(R"({"indexName":"Team-A","objectID":")", 1000 + i, "\"}"));
  CHECK_THAT(Refusal("POST", "*/objects", StrCat(R"({"requests":[)", StrJoin(all, ","), "]}")),
             Says("400", "32 MiB"));
  Must("POST", "Team-A/deleteByQuery", R"({"filters":"NOT topics:a"})");
  CHECK(Ids().empty());
}

}  // namespace
}  // namespace trifecta::test
