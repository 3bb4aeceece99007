#include "tests/daemon/api/shop_fixture.h"

namespace trifecta::test {
namespace {

struct PinnedShop : ShopApi {
  PinnedShop() {
    context.clock = &wall;
    Admin("PATCH", "shop", R"({"ranking":"relevance"})");
    AddProduct(R"({"id":"4","text":"Drill stand"})");
    AddProduct(R"({"id":"5","text":"Drill case for the road"})");
    Admin(
        "PUT", "shop/pins",
        R"({"pins":[{"query":"Drill Sét","ids":["3","gone","4","3"]},{"query":"drill","ids":["3","gone","4"]},{"query":"drill stand","ids":["5"]},{"query":"tv","ids":["2"]}]})");
  }

  // A pinned one is followed by "*".
  static std::string IdsIn(const JsonValue& items, std::string_view id = "id") {
    std::string ids;
    for (const JsonValue& item : items.array())
      StrAppend(&ids, item[id].string(), item["pinned"].boolean() ? "*" : "");
    return ids;
  }
  std::string Ids(std::string_view query) {
    return IdsIn(Admin("GET", StrCat("shop/search?explain=true&q=", query))["items"]);
  }
  JsonValue Hits(std::string_view params, std::string_view bearer = "full") {
    return Json(Call("POST", "/1/indexes/shop/query", StrCat(R"({"params":")", params, "\"}"),
                     AsBearer(bearer)));
  }
  net::Response Put(std::string_view pins, std::string_view bearer = "full") {
    return Call("PUT", "/api/v1/collections/shop/pins", StrCat(R"({"pins":[)", pins, "]}"),
                AsBearer(bearer));
  }
};

TEST_CASE_METHOD(PinnedShop,
                 "The first pin applies to its query, and to beginnings from three characters") {
  for (const char* query : {"dri", "drill", "+DRÍLL++set+"}) CHECK(Ids(query).starts_with("3*4*"));
  for (const char* query : {"", "dr", "dr+", "t", "drill+setx", "drill&ranking=weight"})
    CHECK(Ids(query).find('*') == std::string::npos);
  CHECK(Ids("TV") == "2*");
}

TEST_CASE_METHOD(PinnedShop, "A pin accepts the spellings and plurals that a search accepts") {
  for (const auto& [pin, typed] : {std::pair{"t-shirt", "t+shirt"},
                                   {"t-shirt", "tshirts"},
                                   {"men's shoes", "mens+shoe+"},
                                   {"ps 5", "ps5"},
                                   {"whiteboard", "whiteboards"},
                                   {"batteries", "battery"},
                                   {"mac & cheese", "mac+and+cheese"},
                                   {"10,000 mAh", "10000mah"},
                                   {"?", "%3F"}}) {
    REQUIRE(Put(StrCat(R"({"query":")", pin, R"(","ids":["3"]})")).status == 200);
    CHECK(Ids(typed).starts_with("3*"));
  }
}

TEST_CASE_METHOD(PinnedShop,
                 "A whole query beats a beginning, and its own spelling beats another") {
  Put(R"({"query":"ipad case","ids":["1"]},{"query":"i-pad","ids":["2"]},{"query":"ipad","ids":["3"]})");
  CHECK(Ids("ipad") == "3*");
  CHECK(Ids("i-pad") == "2*");
  CHECK(Ids("ipad+c") == "1*");
}

TEST_CASE_METHOD(PinnedShop, "A beginning has no pin if it is finished, or an item's name") {
  Put(R"({"query":"drilling rig","ids":["4"]})");
  CHECK(Ids("dril") == "4*125");
  CHECK(Ids("dril+") == "1245");
  std::string ids, after;
  do {
    const JsonValue page = Admin("GET", "shop/search?q=drill&limit=1&after=" + after);
    ids += IdsIn(page["items"]);
    after = page["next"].string();
  } while (!after.empty());
  CHECK(ids == "1245");
}

TEST_CASE_METHOD(PinnedShop, "Algolia's enableRules turns pins off") {
  CHECK(IdsIn(Hits("query=tv&enableRules=true")["hits"], "objectID") == "2*");
  CHECK(Hits("query=tv&enableRules=false")["hits"].array().empty());
}

TEST_CASE_METHOD(PinnedShop, "Pages with pins join up on both routes, whatever their size") {
  const size_t limit = GENERATE(range(1U, 7U));
  std::string own, paged, ranged, after;
  for (size_t first = 0; first < 5; first += limit) {
    const JsonValue page =
        Admin("GET", StrCat("shop/search?q=drill&facet=vendor&limit=", limit, "&after=", after));
    own += IdsIn(page["items"]);
    after = page["next"].string();
    CHECK(page["total"].number() == 5);
    CHECK(page["facets"]["vendor"]["acme"].number() == 1);  // the other is pinned, but no match
    const JsonValue hits = Hits(StrCat("query=drill&hitsPerPage=", limit, "&page=", first / limit));
    CHECK(hits["nbHits"].number() == 5);
    paged += IdsIn(hits["hits"], "objectID");
    ranged +=
        IdsIn(Hits(StrCat("query=drill&length=", limit, "&offset=", first))["hits"], "objectID");
  }
  CHECK(after.empty());
  for (const std::string& ids : {own, paged, ranged}) CHECK(ids == "3*4*125");
}

TEST_CASE_METHOD(PinnedShop, "Pinned items obey clauses, keys, blocks and expiry") {
  CHECK(Ids("drill&tag=sale") == "1");
  CHECK(Ids("drill&not_tag=vendor=acme&not_id=4") == "25");
  CHECK(Ids("tv&near=0,0&within=5").empty());
  CHECK(IdsIn(Hits("query=drill", acme_key)["hits"], "objectID") == "3*1");
  CHECK(Hits("query=tv", acme_key)["nbHits"].number() == 0);
  CHECK(Hits("query=tv&getRankingInfo=true")["hits"]
            .array()
            .at(0)["_rankingInfo"]["promoted"]
            .boolean());
  AddProduct(R"({"id":"4","blocked":true})");
  Admin("PATCH", "shop/items/3", R"({"ttl":1})");
  CHECK(Ids("drill") == "3*125");
  wall.Advance(std::chrono::seconds(2));
  CHECK(Ids("drill") == "125");
}

TEST_CASE_METHOD(PinnedShop,
                 "Pins that are invalid, too many, forbidden or too early change nothing") {
  for (const char* pin :
       {R"(["a","1"])", R"({"query":" ","ids":["1"]})", R"({"query":"a","ids":[]})",
        R"({"query":"a","ids":[1]})", R"({"query":"a\t","ids":["1"]})",
        R"({"query":"a","ids":[""]})", R"({"query":"a","ids":["1"],"x":1})"})
    CHECK(ProblemOf(Put(pin)) == "422 invalid_collection");
  const std::vector many(66, StrCat(R"({"query":"a","ids":[")", std::string(1'000, 'x'), "\"]}"));
  CHECK(Put(StrJoin(many, ",")).status == 413);
  CHECK(Put("", "viewer").status == 403);
  UseProtocol(3);
  CHECK(ProblemOf(Put("")) == "503 unavailable");
  CHECK(Admin("GET", "shop/pins")["pins"].array().size() == 4);
}

TEST_CASE_METHOD(PinnedShop,
                 "Pins have their documented bytes beside synonyms, and go with a drop") {
  REQUIRE(Put(R"({"query":"tv","ids":["1","2"]})").status == 200);
  Admin("PUT", "shop/synonyms", R"({"synonyms":[["tv","saw"]]})");
  CHECK(Ids("tv") == "1*2*3");
  CHECK(store.Get(Words("\004shop:"))->value.bytes() == "tv\t1\t2\n");
  CHECK(store.Get("\002!shop/n")->value.bytes().ends_with("01"));
  Admin("DELETE", "shop");
  CHECK(Words(kSynonymsLead).empty());
}

}  // namespace
}  // namespace trifecta::test
