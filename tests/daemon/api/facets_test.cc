// The parameter `facet`, and the completion of tags. tests/storage/item_count_test.cc checks the
// numbers.
#include <string>
#include <string_view>

#include "tests/daemon/api/shop_fixture.h"

namespace trifecta::test {
namespace {

struct FacetsApi : ShopApi {
  // The body from its counts on, or the problem.
  std::string Counted(std::string_view target) {
    const net::Response response =
        Call("GET", StrCat("/api/v1/collections/", target), "", AsBearer(key));
    if (response.status != 200) return ProblemOf(response);
    return response.body.substr(response.body.find(R"(,"facets")") + 1);
  }
};

TEST_CASE_METHOD(FacetsApi, "facets count the matches without a correction, or else the cheapest") {
  AddProduct(R"({"id":"4","text":"Droll","tags":["vendor=acme"]})");
  key = "full";
  for (const char* ranking : {"weight", "relevance"}) {
    for (const char* text : {"drill", "dirll"}) {
      const std::string search =
          StrCat("shop/search?facet=vendor&facet=none&limit=1&ranking=", ranking, "&q=", text);
      const std::string counts =
          R"("facets":{"vendor":{"Big Co":1,"acme":1},"none":{}},"total":2,"exhaustive":true})";
      CHECK(Counted(search) == counts);
      CHECK(Counted(StrCat(search, "&after=", Admin("GET", search)["next"].string())) == counts);
    }
  }
  CHECK(Counted("shop/search?facet=vendor&q=zzz") ==
        R"("facets":{"vendor":{}},"total":0,"exhaustive":true})");
}

TEST_CASE_METHOD(FacetsApi, "tags completes values by any word, commonest first") {
  const std::string big = R"({"tags":[{"value":"Big Co","count":1}]})";
  CHECK(Counted("shop/tags?name=vendor&limit=1") == R"({"tags":[{"value":"acme","count":2}]})");
  CHECK(Counted("shop/tags?name=vendor&q=c%C3%93") == big);
  CHECK(Counted("shop/tags?name=vendor&tag=size%3D-1") == big);
  CHECK(Counted("shop/tags?name=vend") == R"({"tags":[]})");
  for (const char* query : {"", "name=", "name=a%3Db", "name=a&limit=0", "name=a&facet=a"})
    CHECK(Counted(StrCat("shop/tags?", query)).starts_with("400 "));
  CHECK(Counted("queries/tags?name=a").ends_with(" wrong_collection_type"));
  CHECK(Counted("absent/tags?name=a").starts_with("404 "));
}

TEST_CASE_METHOD(FacetsApi, "a search key sees no value or count from outside its tags") {
  key = acme_key;
  CHECK(Counted("shop/search?facet=vendor&facet=size&limit=1") ==
        R"("facets":{"vendor":{"acme":2},"size":{}},"total":2,"exhaustive":true})");
  for (const char* query : {"name=size", "name=vendor&q=big", "name=vendor&tag=vendor%3DBig+Co"})
    CHECK(Counted(StrCat("shop/tags?", query)) == R"({"tags":[]})");
  for (const char* target : {"other/tags?name=a", "shop/tags?name=a&limit=101"})
    CHECK(Counted(target) == "403 search_key_forbidden");
}

}  // namespace
}  // namespace trifecta::test
