// True totals and pages, and how far a search key reaches.
#include <string>
#include <vector>

#include "storage/base/text.h"
#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {
namespace {

using Catch::Contains;

struct TotalsApi : IndexApi {
  void UseKey() { credential = SignedKey(R"({"collection":["team-a"]})"); }
  net::Response KeySearch(std::string_view query) {
    return Call("GET", StrCat("/api/v1/collections/team-a/search?", query), {},
                AsBearer(SignedKey(R"({"collection":["team-a"]})")));
  }
  // "nbHits/nbPages/hits", and a tilde if the first is not exact.
  std::string Counts(std::string_view parameters) {
    const JsonValue result = Query(parameters);
    return StrCat(result["nbHits"].number(), '/', result["nbPages"].number(), '/',
                  result["hits"].array().size(), result["exhaustiveNbHits"].boolean() ? "" : "~");
  }
  void SaveNames(int first, int count, std::string_view name) {
    std::vector<std::string> records;
    records.reserve(count);
    for (int n = first; n < first + count; ++n)
      records.push_back(StrCat(R"({"objectID":")", n, R"(","name":")", name, R"(","kind":"a"})"));
    Save(records);
  }
};

TEST_CASE_METHOD(TotalsApi, "total=true counts the matches without a facet") {
  SaveNames(0, 30, "lamp");
  SaveNames(30, 4, "lamb");
  CHECK_THAT(Native("team-a/search?q=lamp&limit=2&total=true"),
             Contains(R"(,"total":30,"exhaustive":true})") && !Contains("facets"));
  CHECK_THAT(Native("team-a/search?q=lam&total=true"), Contains(R"("total":34)"));
  CHECK_THAT(Native("team-a/search?q=zzzzzz&total=true"), Contains(R"("total":0)"));
  CHECK_THAT(Native("team-a/search?q=lamp&total=false"), !Contains("total"));
  CHECK_THAT(Native("team-a/search?q=lamp&total=yes"), Contains("total") && Contains("400"));
}

TEST_CASE_METHOD(TotalsApi, "a total has no limit of 10,000, with or without facets") {
  Set(R"("attributesForFaceting":["kind"])");
  for (int first = 0; first < 10'500; first += 3'500) SaveNames(first, 3'500, "lamp");
  CHECK_THAT(Native("team-a/search?q=lamp&limit=1&facet=kind"), Contains(R"("total":10500)"));
  CHECK_THAT(Native("team-a/search?q=&limit=1&total=true"),
             Contains(R"("total":10500,"exhaustive":true)"));
  UseKey();
  CHECK(Counts(R"("query":"lamp")") == "10500/50/20");
  CHECK(Counts(R"("query":"lamp","facets":["kind"])") == "10500/50/20");
}

TEST_CASE_METHOD(TotalsApi, "the hits are the counted matches, with one total on every page") {
  SaveNames(0, 25, "table");
  SaveNames(25, 30, "cable");
  UseKey();
  CHECK(Counts(R"("query":"table")") == "25/2/20");
  CHECK(Counts(R"("query":"table","page":1)") == "25/2/5");
  CHECK(Counts(R"("query":"table","page":2)") == "25/2/0");
  CHECK(Counts(R"("query":"table","hitsPerPage":0)") == "25/0/0");
}

TEST_CASE_METHOD(TotalsApi, "costlier matches fill only the first page") {
  SaveNames(0, 3, "keyboard");
  SaveNames(3, 30, "keybaord");
  CHECK(Counts(R"("query":"keyboard")") == "20/1/20");
  CHECK(Counts(R"("query":"keyboard","page":1)") == "20/1/0");
  CHECK(Counts(R"("query":"keyboard","hitsPerPage":50)") == "33/1/33");
  CHECK(Counts(R"("query":"keyboard","hitsPerPage":2,"page":1)") == "3/2/1");
}

TEST_CASE_METHOD(TotalsApi, "a pinned record that does not match adds to the total") {
  SaveNames(0, 25, "table");
  SaveNames(25, 1, "sofa");
  Admin("PUT", "team-a/pins", R"({"pins":[{"query":"table","ids":["25","3"]}]})");
  CHECK(Counts(R"("query":"table")") == "26/2/20");
  CHECK(Counts(R"("query":"table","page":1)") == "26/2/6");
}

TEST_CASE_METHOD(TotalsApi, "with distinct, the total is the number of groups") {
  Set(R"("attributeForDistinct":"group","distinct":1)");
  SaveNumbered(50, "lamp");
  CHECK(Counts(R"("query":"lamp","hitsPerPage":4)") == "10/3/4");
  SaveNumbered(2'000, "lamp");
  const JsonValue result = Query(R"("query":"lamp","hitsPerPage":4)");
  CHECK(result["exhaustiveNbHits"].boolean());
  CHECK(result["nbHits"].number() == 400);
}

TEST_CASE_METHOD(TotalsApi, "a key reaches 1,000 results of a new index, or its pagination limit") {
  SaveNames(0, 1'100, "lamp");
  const auto with_key = [this](std::string_view parameters) {
    UseKey();
    std::string counts = Counts(parameters);
    credential = "full";
    return counts;
  };
  CHECK(with_key(R"("page":49)") == "1100/50/20");
  CHECK(with_key(R"("page":50)") == "1100/50/0");
  Set(R"("paginationLimitedTo":30)");
  Set(R"("hitsPerPage":20)");
  CHECK(with_key(R"("page":1)") == "1100/2/10");
  CHECK(Counts(R"("page":1)") == "1100/50/20");
  Set(R"("paginationLimitedTo":20000)");
  CHECK(JsonMember(Native("team-a"), "key_reach") == "1000");
}

TEST_CASE_METHOD(TotalsApi, "key_reach bounds the limit of a key, and is 100 by default") {
  Admin("PUT", "team-a", R"({"type":"items"})");
  for (int n = 0; n < 12; ++n)
    Admin("POST", "team-a/items", StrCat(R"({"id":")", n, R"(","text":"lamp"})"));
  CHECK(KeySearch("q=&limit=100").status == 200);
  CHECK(ProblemOf(KeySearch("q=&limit=101")) == "403 search_key_forbidden");
  Admin("PATCH", "team-a", R"({"key_reach":500})");
  CHECK(KeySearch("q=&limit=500").status == 200);
  CHECK(KeySearch("q=&limit=501").status == 403);
  Admin("PATCH", "team-a", R"({"key_reach":3})");
  CHECK(Json(KeySearch("q="))["results"].array().size() == 3);
  Admin("PATCH", "team-a", R"({"key_reach":null})");
  CHECK(Json(KeySearch("q="))["results"].array().size() == 10);
  for (const char* bad : {"0", "1001", "-1", "2.5", R"("10")"}) {
    const net::Response refused = Call("PATCH", "/api/v1/collections/team-a",
                                       StrCat(R"({"key_reach":)", bad, '}'), AsBearer("full"));
    CHECK(refused.status == 422);
    CHECK_THAT(refused.body, Contains("key_reach"));
  }
}

TEST_CASE_METHOD(TotalsApi, "a facet covers the leaves below its path, and hides them with it") {
  Set(R"json("attributesForFaceting":["terms","filterOnly(access)"])json");
  Save({R"({"objectID":"1","name":"a","terms":{"topic":["x","y"],"more":{"size":2.0}},)"
        R"("access":{"team":"red"}})",
        R"({"objectID":"2","name":"b","terms":{},"access":[]})",
        R"({"objectID":"3","name":"c","terms":{"topic":[]}})"});
  CHECK(Ids(R"("filters":"terms.topic:y")") == "1");
  CHECK(Ids(R"("filters":"terms.more.size = 2")") == "1");
  CHECK(Ids(R"("facetFilters":["access.team:red"])") == "1");
  const auto facets = [this] {
    UseKey();
    std::string all(JsonMember(Must("POST", "Team-A/query", R"({"facets":["*"]})"), "facets"));
    credential = "full";
    return all;
  };
  CHECK(facets() == R"({"terms.more.size":{"2":1},"terms.topic":{"x":1,"y":1}})");
  CHECK_THAT(Refusal("PUT", "Team-A/4", R"({"name":"d","_tags":["access.team=red"]})"),
             Says("400", "access.team"));
  Set(R"("unretrievableAttributes":["terms"])");
  CHECK(facets() == "{}");
}

TEST_CASE_METHOD(TotalsApi, "a search key reads a record as its searches show it") {
  Set(R"("attributesForFaceting":["team"],"unretrievableAttributes":["cost"])");
  Save({R"({"objectID":"1","name":"Lamp","cost":3,"team":"red"})",
        R"({"objectID":"2","name":"Desk","team":"blue"})",
        R"({"objectID":"3","name":"Sofa","team":"red"})"});
  Admin("POST", "team-a/items", R"({"id":"3","blocked":true})");
  credential = SignedKey(R"({"collection":["team-a"],"tags":["team=red"]})");
  CHECK(Must("GET", "Team-A/1") == R"({"name":"Lamp","team":"red","objectID":"1"})");
  CHECK(Must("GET", "Team-A/1?attributesToRetrieve=name,cost") ==
        R"({"name":"Lamp","objectID":"1"})");
  for (const char* absent : {"Team-A/2", "Team-A/3", "Team-A/4"})
    CHECK(Refusal("GET", absent) == "404 ObjectID does not exist");
  for (const char* closed : {"Team-A/settings", "Team-B/1"})
    CHECK(Send("GET", closed).status == 403);
}

TEST_CASE_METHOD(TotalsApi, "a search key reads no record and no rights of another collection") {
  Admin("PUT", "team-a", R"({"type":"items"})");
  Admin("POST", "team-a/items", R"({"id":"1","text":"Lamp"})");
  UseKey();
  CHECK(Send("GET", "team-a/1").status == 403);
  CHECK(Send("GET", "/1/keys/" + credential).status == 403);
}

TEST_CASE_METHOD(TotalsApi, "a search key reads its own rights, also before its index exists") {
  UseKey();
  CHECK_THAT(Must("GET", "/1/keys/" + credential), Contains(R"("acl":["search"],"validity":0)"));
  CHECK(Send("GET", "/1/keys/full").status == 403);
  const uint64_t expires = context.clock->WallMilliseconds() / 1000 + 600;
  credential = SignedKey(StrCat(R"({"collection":["team-a"],"exp":)", expires, '}'));
  const uint64_t left = Json(Send("GET", "/1/keys/" + credential))["validity"].number();
  CHECK(left > 0);
  CHECK(left <= 600);
}

TEST_CASE_METHOD(TotalsApi, "attributesToIndex is the former name of searchableAttributes") {
  Set(R"("attributesToIndex":["name"])");
  Save({R"({"objectID":"1","name":"Lamp","note":"fragile"})"});
  CHECK(Ids(R"("query":"lamp")") == "1");
  CHECK(Ids(R"("query":"fragile")").empty());
}

}  // namespace
}  // namespace trifecta::test
