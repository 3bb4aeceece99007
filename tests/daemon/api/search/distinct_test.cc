// Searches that keep the best items of each text, tag or attribute.
#include <string>
#include <vector>

#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {
namespace {

struct DistinctApi : IndexApi {
  net::Response Search(std::string_view query, std::string_view collection = "shop") {
    return Call("GET", StrCat("/api/v1/collections/", collection, "/search?", query), {},
                AsBearer(credential));
  }
  // Of all pages, with a bar between two.
  std::string Pages(std::string_view query, std::string_view collection = "shop") {
    std::vector<std::string> pages;
    for (std::string after; pages.empty() || !after.empty();) {
      const JsonValue page = Json(Search(StrCat(query, "&after=", after), collection));
      std::vector<std::string_view> ids;
      for (const auto& item : page["items"].array()) ids.push_back(item["id"].string());
      pages.push_back(StrJoin(ids, " "));
      after = page["next"].string();
    }
    return StrJoin(pages, "|");
  }
};

TEST_CASE_METHOD(DistinctApi, "distinct keeps the best item of each text or tag, across pages") {
  const std::string query = StrCat("q=dril&limit=2&ranking=", GENERATE("weight", "relevance"));
  AddProduct(R"({"id":"4","text":"DRILL","weight":25,"tags":["vendor=zeta","vendor=acme"]})");
  AddProduct(R"({"id":"5","text":"Drill Ärger","weight":2})");
  AddProduct(R"({"id":"6","text":"drill ärger","weight":1})");
  CHECK(Pages(query + "&distinct=false") == "1 4|2 5|6");
  CHECK(Pages(query + "&distinct=true") == "1 2|5");
  CHECK(Pages(query + "&distinct_tag=vendor") == "1 2|5 6");
  CHECK(Json(Search(query + "&distinct=true&facet=vendor"))["total"].number() == 3);
  for (const char* bad : {"distinct=1", "distinct_tag=a=b", "distinct=true&distinct_tag=a",
                          "distinct=true&after=0:0:1:5:1"})
    CHECK(ProblemOf(Search(bad)) == "400 bad_request");
  CHECK(Search("q=d&distinct=true", "queries").body == R"({"results":["drill press"]})");
}

TEST_CASE_METHOD(DistinctApi,
                 "distinct reads on until the page is full, however many matches repeat") {
  Set(R"x("customRanking":["asc(n)"])x");
  SaveNumbered(1001, "same");
  Save({R"({"objectID":"1998","name":"near","n":998})",
        R"({"objectID":"2000","name":"far","n":1000})"});
  CHECK(Pages("limit=1&distinct=true", "team-a") == "1000|1998|2000");
}

TEST_CASE_METHOD(DistinctApi, "pinned items stay, and displace the others of their value") {
  Admin("PUT", "shop/pins", R"({"pins":[{"query":"drill","ids":["3","2"]}]})");
  const std::string query = "q=drill&ranking=relevance&distinct_tag=vendor&limit=1";
  CHECK(Pages(query) == "3|2");
  CHECK(Json(Search(query + "&after=d1"))["items"].array().at(0)["pinned"].boolean());
}

TEST_CASE_METHOD(DistinctApi, "a key cannot tell items apart by a hidden tag") {
  Set(R"("attributesForFaceting":["group"],"unretrievableAttributes":["group"])");
  CHECK(Search("distinct_tag=group", "team-a").status == 200);
  credential = SignedKey(R"({"collection":"team-a"})");
  CHECK(ProblemOf(Search("distinct_tag=group", "team-a")) == "403 search_key_forbidden");
}

TEST_CASE_METHOD(DistinctApi, "Algolia's distinct keeps N hits for each value of its attribute") {
  Set(R"x("customRanking":["asc(n)"],"attributesForFaceting":["name"])x");
  const auto save = [this] {
    SaveNumbered(12, "a");
    Save({R"({"objectID":"x","name":"a","group":null})", R"({"objectID":"y","name":"a"})"});
  };
  save();
  CHECK(Query(R"("distinct":1)")["nbHits"].number() == 14);
  Set(R"("attributeForDistinct":"group","distinct":true)");
  save();
  CHECK(Ids() == "1000 1005 1010 x y");
  CHECK(Ids(R"("distinct":2,"hitsPerPage":3,"page":1)") == "1006 1010 1011");
  CHECK(Query(R"("distinct":false)")["nbHits"].number() == 14);
  const JsonValue counted = Query(R"("facets":["name"],"hitsPerPage":1)");
  CHECK(counted["nbHits"].number() == 5);
  CHECK(counted["exhaustiveNbHits"].boolean());
  CHECK(counted["facets"]["name"]["a"].number() == 14);
}

}  // namespace
}  // namespace trifecta::test
