// Algolia's routes obey or refuse whatever would select or order hits.
#include <string>
#include <vector>

#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {
namespace {

struct ChargerApi : IndexApi {
  ChargerApi() {
    Set(R"("searchableAttributes":["name","brand"],"attributesForFaceting":["brand","price"])");
    Save({R"({"objectID":"1","name":"car charger","brand":"Acme","status":"draft","price":9})",
          R"({"objectID":"2","name":"wall charger","brand":"Lux","price":30})",
          R"({"objectID":"3","name":"Hiking boot","brand":"Lux","price":120})",
          R"({"objectID":"4","name":"Toy boat","brand":"Lux","price":12})"});
  }
  std::string Refused(std::string_view parameters) {
    return Refusal("POST", "Team-A/query", StrCat('{', parameters, '}'));
  }
};

TEST_CASE_METHOD(ChargerApi, "typoTolerance and removeWordsIfNoResults can exclude hits") {
  const auto [query, option] = GENERATE(table<std::string, std::string>(
      {{R"("query":"hikng")", R"("typoTolerance":false)"},
       {R"("query":"hiking boot zebra")", R"("removeWordsIfNoResults":"none")"}}));
  CHECK(Ids(query) == "3");
  CHECK(Ids(query + ',' + option).empty());
  Set(option);
  CHECK(Ids(query).empty());
}

TEST_CASE_METHOD(ChargerApi, "a parameter that would exclude hits is refused if it is not obeyed") {
  CHECK_THAT(Refused(R"("query":"acme","restrictSearchableAttributes":["name"])"),
             Says("400", "restrictSearchableAttributes"));
  CHECK(Ids(R"("query":"acme","restrictSearchableAttributes":["brand","name"])") == "1");
  CHECK_THAT(Refused(R"("disableTypoToleranceOnAttributes":["name"])"), Says("400", "typo"));
  CHECK_THAT(Refused(R"("queryType":"prefixNone")"), Says("400", "prefixNone"));
  Set(R"("advancedSyntax":true)");
  CHECK_THAT(Refused(R"("query":"charger -car")"), Says("400", "advancedSyntax"));
  CHECK(Ids(R"("query":"wall charger","aroundPrecision":5)").starts_with("2"));
}

TEST_CASE_METHOD(ChargerApi, "a negation ignores case, and needs its facet") {
  CHECK(Ids(R"("query":"charger","filters":"NOT brand:acme")") == "2");
  CHECK_THAT(Refused(R"("filters":"NOT status:draft")"), Says("400", "status"));
}

TEST_CASE_METHOD(ChargerApi,
                 "a price limit finds no misspelling of a word that dearer items have") {
  CHECK(Ids(StrCat(R"("query":"boot","numericFilters":["price<=20"],"facets":)",
                   GENERATE("[]", R"(["brand"])")))
            .empty());
}

TEST_CASE_METHOD(ChargerApi, "filters that are nested deeply are refused at the limit of filters") {
  std::string list(200, '[');
  for (int i = 0; i < 20'000; ++i) list += R"("a:b",)";
  list.append(R"("a:b")").append(200, ']');
  CHECK_THAT(Refused(R"("facetFilters":)" + list), Says("400", "facetFilters"));
}

TEST_CASE_METHOD(IndexApi, "customRanking orders the matches of a query by its exact values") {
  Set(R"x("customRanking":["desc(featured)","desc(date)","desc(likes)"],)x"
      R"("searchableAttributes":["name"],"attributeForDistinct":"series")");
  std::vector<std::string> posts;
  posts.reserve(60);
  for (int day = 0; day < 60; ++day) {
    posts.push_back(StrCat(R"({"objectID":")", day, R"(","name":"post","featured":false,"date":)",
                           1'772'000'000 + 3'600 * day, R"(,"likes":)", 100 - day, R"(,"series":)",
                           day / 2, '}'));
  }
  Save(posts);
  CHECK(Ids(R"("query":"post","hitsPerPage":3)") == "59 58 57");
  CHECK(Ids(R"("query":"post","hitsPerPage":3,"page":1)") == "56 55 54");
  CHECK(Ids(R"("query":"post","hitsPerPage":3,"distinct":1)") == "59 57 55");
}

TEST_CASE_METHOD(IndexApi, "equal values form one group, however they are spelled") {
  Set(R"("attributeForDistinct":"g","distinct":true)");
  const auto [one, other] = GENERATE(table<const char*, const char*>(
      {{R"("a/b")", R"("a\/b")"}, {R"("a&b")", R"("a\u0026b")"}, {"7", "7.0"}}));
  Save({StrCat(R"({"objectID":"1","name":"a","g":)", one, '}'),
        StrCat(R"({"objectID":"2","name":"a","g":)", other, '}')});
  CHECK(Query("")["nbHits"].number() == 1);
}

TEST_CASE_METHOD(IndexApi, "a highlight encloses whole character references") {
  const auto [name, query, marked] = GENERATE(table<const char*, const char*, const char*>(
      {{"Tom &amp; Jerry", "tom a", "<em>Tom</em> &amp; Jerry"},
       {"Caf&eacute;", "cafe", "<em>Caf&eacute;</em>"},
       {"M&uuml;ller", "muller", "<em>M&uuml;ller</em>"}}));
  Save({StrCat(R"({"objectID":"1","name":"Tom a","body":")", name, "\"}")});
  const JsonValue found = Query(StrCat(R"("query":")", query, '"'));
  CHECK(found["hits"].array().at(0)["_highlightResult"]["body"]["value"].string() == marked);
}

TEST_CASE_METHOD(IndexApi, "a move keeps the hidden attributes unless its source lists others") {
  Set(R"("unretrievableAttributes":["cost"])");
  const bool lists = GENERATE(false, true);
  Set(lists ? R"("unretrievableAttributes":[])" : R"("hitsPerPage":5)", "team-b");
  Save({R"({"objectID":"1","name":"a","cost":77})"}, "team-b");
  Must("POST", "team-b/operation", R"({"operation":"move","destination":"Team-A"})");
  CHECK(Query("")["hits"].array().at(0)["cost"].is_null() == !lists);
}

}  // namespace
}  // namespace trifecta::test
