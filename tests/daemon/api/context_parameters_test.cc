// Nearness, boosts and exclusions, as parameters of a search.
#include <string>
#include <string_view>

#include "net/protocol_version.h"
#include "tests/daemon/api/shop_fixture.h"
#include "tests/support/catch.h"

namespace trifecta::test {
namespace {

// Items 2 and 3 are 2.2 km apart, on either side of the date line.
struct LocatedShop : ShopApi {
  LocatedShop() {
    Admin("PATCH", "shop", R"({"ranking":"relevance"})");
    Admin("PATCH", "shop/items/2", R"({"location":{"lat":0,"lon":179.99},"add_tags":["at=9:30"]})");
    Admin("PATCH", "shop/items/3", R"({"location":{"lat":0,"lon":-179.99}})");
  }

  net::Response Find(std::string_view query, std::string_view credential = "full") {
    return Call("GET", StrCat("/api/v1/collections/shop/search?", query), "", AsBearer(credential));
  }
  std::string Ids(std::string_view query, std::string_view credential = "full") {
    const net::Response response = Find(query, credential);
    if (response.status != 200) return response.body;
    const JsonValue page = Json(response);
    std::string ids;
    for (const JsonValue& item : page["items"].array()) ids += item["id"].string();
    return ids;
  }
};

TEST_CASE_METHOD(LocatedShop, "near and boost reorder items, and are explained") {
  CHECK(Ids("near=0,-179.99") == "321");
  CHECK(Ids("near=0,179.99&q=drill") == "21");
  CHECK(Ids("boost=at=9:30:2") == "213");
  CHECK(Ids("boost=sale:0.001") == "231");
  const auto items = Json(Find("q=dr&near=0,-179.99&boost=sale:1.5&explain=true"))["items"].array();
  CHECK(items.at(0)["distance"].number() == 2224);
  CHECK(items.at(0)["explain"]["factors"]["near"].real() > 1);
  CHECK(items.at(1)["distance"].is_null());
  CHECK(items.at(1)["explain"]["factors"]["boost"].real() == 1.5);
}

TEST_CASE_METHOD(LocatedShop, "a radius, exclusions and required tags work in both rankings") {
  for (const std::string ranking : {"ranking=weight&", "ranking=relevance&"}) {
    CAPTURE(ranking);
    CHECK(Ids(ranking + "near=0,179.99&within=0") == "2");
    CHECK(Ids(ranking + "near=0,179.99&within=2200") == "2");
    CHECK(Ids(ranking + "near=0,179.99&within=2250.5") == "23");
    CHECK(Ids(ranking + "near=0,179.99&within=1e30") == "23");
    CHECK(Ids(ranking + "not_tag=sale&not_tag=absent&not_id=3&not_id=4") == "2");
    CHECK(Ids(ranking + "q=dirll&not_id=1") == "2");
    CHECK(Ids(ranking + "and_tag=vendor=acme&and_tag=sale") == "1");
    CHECK(Ids(ranking + "tag=vendor=acme&and_tag=vendor=Big+Co").empty());
  }
}

TEST_CASE_METHOD(LocatedShop, "no clause widens a search key") {
  CHECK(Ids("near=0,179.99&within=9000", acme_key) == "3");
  CHECK(Ids("boost=vendor=Big+Co:1000000", acme_key) == "13");
  CHECK(Ids("and_tag=vendor=Big+Co", acme_key).empty());
  CHECK(Ids("not_tag=vendor=acme", acme_key).empty());
}

TEST_CASE_METHOD(LocatedShop, "an invalid clause is refused with the name of its parameter") {
  const auto check_refused = [&](std::string_view query) {
    const net::Response response = Find(query);
    CAPTURE(query, response.body);
    CHECK(response.status == 400);
    CHECK(response.body.find(query.substr(0, query.find('='))) != std::string::npos);
  };
  for (const char* query : {"near=",
                            "near=1",
                            "near=1,",
                            "near=1,2,3",
                            "near=91,0",
                            "near=0,181",
                            "near=nan,0",
                            "near=1,2&near=3,4",
                            "near=1,2&ranking=weight",
                            "within=5",
                            "within=-1&near=0,0",
                            "within=&near=0,0",
                            "within=5km&near=0,0",
                            "boost=sale",
                            "boost=:2",
                            "boost=sale:0",
                            "boost=sale:1000001",
                            "boost=sale:2&ranking=weight",
                            "not_tag=",
                            "and_tag=%01",
                            "not_id=",
                            "facet=a=b"})
    check_refused(query);
  std::string all;
  for (const char* name : {"boost", "not_tag", "not_id", "and_tag"}) {
    std::string most;
    for (int i = 0; i < 32; ++i) StrAppend(&most, name, "=t", i, ":2&");
    if (all.empty()) check_refused(StrCat(most, name, "=t:2"));  // filters have a common limit
    all += most;
  }
  CHECK(Ids(all + "near=0,0&within=1&tag=sale", acme_key).empty());
}

}  // namespace
}  // namespace trifecta::test
