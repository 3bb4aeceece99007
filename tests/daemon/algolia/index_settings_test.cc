// The settings of an index, on Algolia's routes.
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {
namespace {

TEST_CASE_METHOD(IndexApi,
                 "new settings are pending, and delay deleteByQuery, while items are stale") {
  SaveNumbered(2, "a");
  CHECK(Json(Send("PUT", "Team-A/settings", R"({"attributesForFaceting":["n"]})"))["taskID"]
            .number() == 2);
  CHECK(Must("GET", "Team-A/task/2") == R"({"status":"notPublished"})");
  CHECK(Must("GET", "Team-A/task/1") == R"({"status":"published"})");
  CHECK(Send("POST", "Team-A/deleteByQuery?timeout=1ms", R"({"filters":"NOT n:0"})").status == 504);
  CHECK(Ids() == "1000 1001");
  SaveNumbered(2, "a");
  CHECK(Must("GET", "Team-A/task/2") == R"({"status":"published"})");
}

TEST_CASE_METHOD(IndexApi, "counts that depend on stale items are not exhaustive, on both APIs") {
  const auto check = [this](bool is_exhaustive) {
    for (const char* more : {"", R"(,"distinct":1)"}) {
      const JsonValue found = Query(StrCat(R"("facets":["group"])", more));
      CHECK(found["nbHits"].number() == 3);
      CHECK(found["facets"]["group"]["0"].number() == 3);
      CHECK(found["exhaustiveFacetsCount"].boolean() == is_exhaustive);
      CHECK(found["exhaustiveNbHits"].boolean());
    }
    for (const char* query : {R"("query":"a")", R"("filters":"group:0")", R"("filters":"n>0")"})
      CHECK(Query(query)["exhaustiveNbHits"].boolean() == is_exhaustive);
    for (const char* query : {"facet=group", "stats=group", "tag=group=0", "q=a",
                              "distinct_tag=group", "distinct=true"}) {
      CHECK(Admin("GET", StrCat("team-a/search?total=true&", query))["exhaustive"].boolean() ==
            is_exhaustive);
    }
    CHECK(Admin("GET", "team-a/search?total=true")["exhaustive"].boolean());
    const auto search_with = [this](std::string sent) {
      std::swap(credential, sent);
      JsonValue found = Json(Send("POST", "Team-A/query"));
      credential = std::move(sent);
      return found;
    };
    CHECK(search_with(SecuredKeyOf("restrictIndices=Team-A"))["exhaustiveNbHits"].boolean());
    for (const std::string& scoped : {SecuredKeyOf("restrictIndices=Team-A&filters=group%3A0"),
                                      SignedKey(R"({"collection":"team-a","tags":["group=0"]})")}) {
      const JsonValue found = search_with(scoped);
      CHECK(found["nbHits"].number() == 3);
      CHECK(found["exhaustiveNbHits"].boolean() == is_exhaustive);
    }
  };
  Set(R"("attributesForFaceting":["group"],"attributeForDistinct":"n")");
  SaveNumbered(3, "a");
  check(true);
  Set(R"("searchableAttributes":["name"])");
  check(false);
  SaveNumbered(2, "a");
  check(false);
  SaveNumbered(3, "a");
  check(true);
}

TEST_CASE_METHOD(IndexApi, "each setting replaces only its own part of the fields") {
  Set(R"x("searchableAttributes":["unordered(title)","a, b"],"customRanking":["desc(s)","asc(p)"],)x"
      R"x("attributesForFaceting":["afterDistinct(searchable(brand))","_tags"],"typoTolerance":false)x");
  CHECK(
      Fields() ==
      R"({"exact":["brand"],"id":"objectID","location":"_geoloc","numbers":["s","p","brand","*"],)"
      R"("order":["-s","p"],"rederive":true,"search":["title","a","b"],"tags":["=_tags","brand"],"value":"*"})");
  Admin("PATCH", "team-a",
        R"({"fields":{"id":"objectID","search":["x"],"value":"*","tags":["brand","team"],)"
        R"("exact":["brand","team"],"hidden":["cost"],"rederive":true}})");
  Set(R"("attributesForFaceting":["size"],"unretrievableAttributes":["note"],"typoTolerance":null)");
  Set(R"("unretrievableAttributes":null,"searchableAttributes":[])");
  CHECK(
      Fields() ==
      R"({"exact":["team","size"],"hidden":["cost"],"id":"objectID","numbers":["s","p","size","*"],)"
      R"("rederive":true,"search":"*","tags":["team","size"],"value":"*"})");
  CHECK(Must("GET", "Team-A/settings") ==
        R"x({"attributesForFaceting":["size"],"customRanking":["desc(s)","asc(p)"],)x"
        R"("searchableAttributes":[]})");
}

TEST_CASE_METHOD(IndexApi, "a setting that cannot be obeyed or ignored is refused by its name") {
  for (const std::string setting :
       {R"("replicas":"by_price")", R"x("ranking":"desc(price)")x", R"("customRanking":["price"])",
        R"("searchableAttributes":"name")", R"("hitsPerPage":"x")",
        R"("attributesForFaceting":["a=b"])", R"("attributeForDistinct":1)"}) {
    const std::string name = setting.substr(1, setting.find('"', 1) - 1);
    CHECK_THAT(Refusal("PUT", "Team-A/settings", StrCat('{', setting, '}')),
               Says("400", name.c_str()));
  }
  CHECK_THAT(Refusal("POST", "Team-A/rules/batch", "[{}]"), Says("400", "rules"));
  CHECK_THAT(Refusal("PUT", "Team-A/synonyms/a", "{}"), Says("400", "single synonyms"));
  CHECK_FALSE(Exists("Team-A"));
  Set(R"("replicas":[],"ranking":["typo","custom"])");
  Admin("PATCH", "team-a", R"({"clicks":true})");
  CHECK_THAT(Refusal("PUT", "Team-A/settings", R"x({"customRanking":["desc(a)"]})x"),
             Says("400", "set clicks to false"));
}

TEST_CASE_METHOD(IndexApi,
                 "customRanking breaks ties by values of any shape, which no key learns") {
  Set(R"x("customRanking":["desc(rank)","asc(price)"])x");
  Save({R"({"objectID":"a","name":"x","rank":-1})", R"({"objectID":"b","name":"x","rank":true})",
        R"({"objectID":"c","name":"x","rank":"2020-01-01"})",
        R"({"objectID":"d","name":"x","rank":[]})",
        R"({"objectID":"e","name":"x","rank":1,"price":0.5})",
        R"({"objectID":"f","name":["", {}]})"});
  CHECK(Ids(R"("query":"x")") == "c e b a d");
  Must("POST", "Team-A/d/partial", R"({"rank":1e12})");
  CHECK(Ids(R"("query":"x")") == "d c e b a");
  const std::string found =
      Call("GET", "/api/v1/collections/team-a/search?q=x&limit=1&weights=true", {},
           AsBearer(SignedKey(R"({"collection":"team-a"})")))
          .body;
  CHECK(found.find("weight") == std::string::npos);
  CHECK(found.find(":0:1:d\"") != std::string::npos);
}

TEST_CASE_METHOD(IndexApi, "a hit has only its record's members, by the defaults of the settings") {
  Set(R"("hitsPerPage":1,"highlightPreTag":"<b>","unretrievableAttributes":["cost"])");
  Save({R"({"objectID":"1","name":"&lt;div&gt; <i> a&b","cost":"x"})", R"({"objectID":"2"})"});
  CHECK(Must("POST", "Team-A/query", R"({"query":"div"})")
            .starts_with(
                R"({"hits":[{"name":"&lt;div&gt; <i> a&b","objectID":"1","_highlightResult":)"
                R"({"name":{"value":"&lt;<b>div</em>&gt; &lt;i&gt; a&amp;b",)"));
  CHECK(Query("")["hits"].array().size() == 1);
  CHECK(Query(R"("hitsPerPage":5)")["hits"].array().size() == 2);
}

TEST_CASE_METHOD(IndexApi,
                 "a record whose tags do not fit is refused, or noted in other collections") {
  Set(R"("attributesForFaceting":["t"])");
  Admin("PUT", "own",
        R"({"type":"items","fields":{"id":"objectID","text":"name","value":"*","tags":["t"]}})");
  std::vector<std::string> values;
  values.reserve(1'010);
  for (int i = 0; i < 1'010; ++i) values.push_back(StrCat("\"u", i, '"'));
  for (const std::string& tags :
       {StrCat('[', StrJoin(values, ","), ']'), StrCat('"', std::string(1'100, 'x'), '"')}) {
    for (const char* member : {"t", "_tags"}) {
      const std::string record = StrCat(R"({"name":"a",")", member, "\":", tags, '}');
      CHECK_THAT(Refusal("PUT", "Team-A/1", record), Says("400", "tag"));
      CHECK_THAT(Refusal("POST", "Team-A/1/partial", record), Says("400", "tag"));
    }
    const std::string record = StrCat(R"({"name":"a","t":)", tags, '}');
    CHECK(Json(Send("PUT", "own/1", record))["notes"].array().size() == 1);
  }
  CHECK(Ids().empty());
}

TEST_CASE_METHOD(IndexApi, "numeric equality selects the tags of a mapped attribute") {
  Set(R"("attributesForFaceting":["t","on"],"numericAttributesForFiltering":["t"])");
  Save({R"({"objectID":"1","t":5.0,"on":true,"_tags":["sale","0=1"]})",
        R"({"objectID":"2","t":[-1.50,7],"on":0})"});
  CHECK(Ids(R"("facetFilters":["t:5"],"tagFilters":["sale"])") == "1");
  CHECK(Ids(R"("numericFilters":["t=5.0","on=1"])") == "1");
  CHECK(Ids(R"("numericFilters":[["t=5","t = -1.5"]])") == "2 1");
  CHECK(Ids(R"("numericFilters":["on!=1"])") == "2");
  CHECK(Ids(R"("filters":"NOT t = 7")") == "1");
  CHECK(Ids(R"("numericFilters":["0=1"])").empty());
  CHECK_THAT(Refusal("POST", "Team-A/query", R"({"numericFilters":["user_id=7"]})"),
             Says("400", "attributesForFaceting"));
  for (const char* bad : {"t<x", "t=x", "t=5 AND on=1", "t:1 TO"})
    CHECK(Send("POST", "Team-A/query", StrCat(R"({"numericFilters":[")", bad, "\"]}")).status ==
          400);
}

TEST_CASE_METHOD(IndexApi,
                 "a token pages to 1000 hits, and a key to its reach without filterOnly facets") {
  Set(R"x("attributesForFaceting":["filterOnly(group)","name"],"paginationLimitedTo":100)x");
  SaveNumbered(250, "a");
  CHECK(Query(R"("page":12)")["hits"].array().size() == 10);
  CHECK(Query("")["nbHits"].number() == 250);
  CHECK(Query(R"("facets":["*"])")["facets"].object().size() == 2);
  credential = SignedKey(R"({"collection":"team-a"})");
  CHECK(Ids(R"("page":5)").empty());
  CHECK(Query("")["nbHits"].number() == 250);
  CHECK(Query(R"("facets":["*"])")["facets"].object().size() == 1);
  CHECK(Send("POST", "Team-A/facets/group/query").status == 400);
}

TEST_CASE_METHOD(IndexApi, "a member with a dotted name is a facet, before or after the setting") {
  Save({R"({"objectID":"1","name":"Chips","categories":["Food"],"categories.lvl0":"Food"})"});
  Set(R"("attributesForFaceting":["categories.lvl0"])");
  Save({R"({"objectID":"2","name":"Nuts","categories.lvl0":"Food"})"});
  Must("POST", "Team-A/1/partial", R"({"name":"Crisps"})");
  CHECK(Ids(R"("filters":"categories.lvl0:Food")") == "2 1");
}

}  // namespace
}  // namespace trifecta::test
