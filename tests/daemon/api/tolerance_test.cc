#include "tests/daemon/api/shop_fixture.h"

namespace trifecta::test {
namespace {

struct LightingShop : ShopApi {
  LightingShop() {
    Admin("PATCH", "shop", R"({"ranking":"relevance"})");
    AddProduct(R"({"id":"a","text":"Desk Lamp","weight":2})");
    AddProduct(R"({"id":"b","text":"Wall Lamp","weight":1})");
    AddProduct(R"({"id":"c","text":"Camp Stove","weight":9,"tags":["use=out"]})");
    AddProduct(R"({"id":"d","text":"Clamp","weight":5,"tags":["use=out"]})");
    AddProduct(R"({"id":"e","text":"Laminate Floor","weight":3})");
  }

  JsonValue Search(std::string_view query) { return Admin("GET", StrCat("shop/search?q=", query)); }
  // Of all pages.
  std::string Ids(std::string_view query, std::string after = "") {
    std::string ids;
    do {
      const JsonValue page = Search(StrCat(query, "&after=", after));
      for (const JsonValue& item : page["items"].array()) ids += item["id"].string();
      after = page["next"].string();
    } while (!after.empty());
    return ids;
  }
};

TEST_CASE_METHOD(LightingShop,
                 "Only close results follow one with the whole word, on pages of any size") {
  const std::string limit = StrCat("&limit=", GENERATE(range(1, 6)));
  CHECK(Ids("lamp" + limit) == "abd");
  CHECK(Ids("lamp&tolerance=wide" + limit) == "abdce");
  CHECK(Ids("lamp&tag=use=out" + limit) == "dc");
  CHECK(Ids("lami" + limit) == "eab");
  Admin("PUT", "shop/pins", R"({"pins":[{"query":"lamp","ids":["e"]}]})");
  CHECK(Ids("lamp" + limit) == "eabd");
}

TEST_CASE_METHOD(LightingShop,
                 "No item with a missing term follows a phrase, on pages of any size") {
  AddProduct(R"({"id":"f","text":"It","weight":2,"details":"Stephen King"})");
  AddProduct(R"({"id":"g","text":"Carrie","weight":1,"details":"Stephen King"})");
  AddProduct(R"({"id":"h","text":"Stephen Kong"})");
  AddProduct(R"({"id":"i","text":"Stephen Hero"})");
  const std::string query = StrCat("stephen+king&limit=", GENERATE(range(1, 6)));
  CHECK(Ids(query) == "fgh");
  Admin("PUT", "shop/pins", R"({"pins":[{"query":"stephen king","ids":["a"]}]})");
  CHECK(Ids(query) == "afgh");
}

TEST_CASE_METHOD(LightingShop,
                 "After a result as typed, a close match with two typos stays, on any page") {
  AddProduct(R"({"id":"f","text":"Lanterns","weight":9,"tags":["use=in"]})");
  AddProduct(R"({"id":"g","text":"Lanturns","tags":["use=out"]})");
  AddProduct(R"({"id":"h","text":"Stormlanterns","tags":["use=out"]})");
  AddProduct(R"({"id":"i","text":"Lonturns","tags":["use=out"]})");
  const std::string query =
      StrCat(GENERATE("lantern", "lanterns"), "&limit=", GENERATE(range(1, 5)));
  CHECK(Ids(query) == "fghi");
  CHECK_THAT(Ids(query + "&tolerance=wide"), Catch::Contains("i"));
  CHECK_THAT(Ids("lanterns&tag=use=out"), Catch::Contains("i"));
  Admin("PUT", "shop/pins",
        R"({"pins":[{"query":"lantern","ids":["a"]},{"query":"lanterns","ids":["a"]}]})");
  CHECK(Ids(query) == "afghi");
}

TEST_CASE_METHOD(LightingShop, "A cursor keeps its tolerance, whatever changes between the pages") {
  const std::string close(Search("lamp&limit=1")["next"].string());
  const std::string wide(Search("lamp&limit=1&tolerance=wide")["next"].string());
  CHECK(wide.starts_with("r16:"));  // as in release 0.4.0
  CHECK(Ids("lamp", wide) == "bdce");
  for (const char* item : {"shop/items/a", "shop/items/b"}) Admin("DELETE", item);
  Admin("PATCH", "shop", R"({"tolerance":"wide"})");
  CHECK(Ids("lamp", close) == "d");
}

TEST_CASE_METHOD(LightingShop,
                 "The setting, the parameter and a number of typos make a search wide") {
  for (const char* query : {"stool", "stool&tolerance=", "stool&typos=auto"})
    CHECK(Ids(query).empty());
  for (const char* query : {"stool&tolerance=wide", "stool&typos=2"}) CHECK(Ids(query) == "c");
  Admin("PATCH", "shop", R"({"tolerance":"wide"})");
  CHECK(Ids("stool") == "c");
  CHECK(Ids("stool&tolerance=normal").empty());
}

TEST_CASE_METHOD(LightingShop, "Totals and facets count no item that is too faint") {
  for (const char* id : {"f", "g", "h"})
    AddProduct(StrCat(R"({"id":")", id, R"(","text":"Stole stools","tags":["use=in"]})"));
  CHECK(Search("stoxx&facet=use&limit=1&tolerance=wide")["total"].number() == 4);
  CHECK(Search("stoxx&facet=use&limit=1")["total"].number() == 0);
}

TEST_CASE_METHOD(LightingShop, "An explanation has the strength") {
  for (const auto& [query, strength] :
       {std::pair{"lamp", "close"}, {"damp", "weak"}, {"stool", "faint"}}) {
    const JsonValue found = Search(StrCat(query, "&tolerance=wide&explain=true"));
    CHECK(found["items"].array().at(0)["explain"]["strength"].string() == strength);
  }
}

}  // namespace
}  // namespace trifecta::test
