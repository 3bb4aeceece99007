// Hits, totals, facets and sorts describe one set. tests/collection_model/laws.py draws further
// cases.
#include <string>
#include <vector>

#include "daemon/collections/catalog_keeper.h"
#include "storage/base/text.h"
#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {
namespace {

using Catch::Contains;

struct OneSetApi : IndexApi {
  OneSetApi() {
    Set(R"("searchableAttributes":["name","kind"],"attributesForFaceting":["shop","price"])");
    Save({R"({"objectID":"wall","name":"Wall charger","kind":"mains","price":30,"shop":1})",
          R"({"objectID":"brick","name":"Power brick","kind":"charger","price":5,"shop":1})",
          R"({"objectID":"boot","name":"Hiking boot","price":120,"shop":1})",
          R"({"objectID":"boat","name":"Toy boat","price":9,"shop":2})",
          R"({"objectID":"book","name":"Cook book","price":5,"shop":1})"});
  }
  JsonValue Own(std::string_view query, std::string_view bearer = "full") {
    return Json(
        Call("GET", StrCat("/api/v1/collections/team-a/search?", query), {}, AsBearer(bearer)));
  }
  // The ids, and after a slash any total.
  std::string Listed(std::string_view query, std::string_view bearer = "full") {
    const JsonValue page = Own(query, bearer);
    std::vector<std::string_view> ids;
    for (const JsonValue& item : page["items"].array()) ids.push_back(item["id"].string());
    return StrCat(StrJoin(ids, " "),
                  page["total"].is_null() ? "" : StrCat('/', page["total"].number()));
  }

  const std::string visitor = SignedKey(R"({"collection":["team-a"]})");
};

TEST_CASE_METHOD(OneSetApi, "a corrected word counts in details as it does in the text") {
  CHECK(Listed("q=chagrer") == "wall brick");
  CHECK(Listed("q=chagrer&sort=price") == "brick wall/2");
  CHECK(Query(R"("query":"chagrer","facets":["price"])")["facets"]["price"].object().size() == 2);
}

TEST_CASE_METHOD(OneSetApi, "costlier matches fill a drop-down, but no counted search") {
  CHECK(Own("q=boot")["items"].array().size() == 2);
  CHECK(Listed("q=boot&total=true") == "boot/1");
  CHECK(Query(R"("query":"boot")")["nbHits"].number() == 2);
  for (const int size : {1, 5, 64}) {
    const JsonValue page =
        Query(StrCat(R"("query":"boot","facets":["shop"],"hitsPerPage":)", size));
    CHECK(StrCat(IdsOf(page), '/', page["nbHits"].number()) == "boot/1");
  }
}

TEST_CASE_METHOD(OneSetApi, "the cursor of a counted search keeps to its set without counts") {
  Save({R"({"objectID":"ski","name":"Ski boot"})"});
  const JsonValue first = Own("q=boot&total=true&limit=1");
  const JsonValue rest = Own("q=boot&limit=9&after=" + net::PercentEncode(first["next"].string()));
  CHECK(rest["items"].array().size() == 1);
  CHECK(rest["next"].is_null());
}

TEST_CASE_METHOD(OneSetApi, "a range does not change what the query means") {
  const std::string ranking = GENERATE("relevance", "weight");
  CHECK(Listed("q=boot&sort=price&range=price=..20&ranking=" + ranking) == "/0");
  CHECK(Listed("q=bopt&sort=price&range=price=100..&ranking=" + ranking) == "boot/1");
  CHECK(Ids(R"("query":"boot","facets":["shop"],"numericFilters":["price<=20"])").empty());
  CHECK(Listed("q=boot&range=price=6..20&ranking=" + ranking) == "boat");
}

TEST_CASE_METHOD(OneSetApi, "a filter may name a tenant, unless a key's request has it") {
  for (const char* filter : {"tag=shop=2", "range=shop=2..2", "id=boat"}) {
    CHECK(Listed(StrCat("q=boot&total=true&", filter)) == "boat/1");
    CHECK(Listed(StrCat("q=boot&total=true&", filter), visitor) == "/0");
  }
  CHECK(Listed("q=boot&total=true", SignedKey(R"({"collection":["team-a"],"tags":["shop=2"]})")) ==
        "boat/1");
  credential = SecuredKeyOf("restrictIndices=Team-A&filters=shop>1");
  CHECK(Ids(R"("query":"boot","facets":["shop"])") == "boat");
}

TEST_CASE_METHOD(OneSetApi, "a pinned item outside the set adds only to the total") {
  Admin("PUT", "team-a/pins", R"({"pins":[{"query":"boot","ids":["boat"]}]})");
  CHECK(Listed("q=boot&facet=shop") == "boat boot/2");
  CHECK(Own("q=boot&facet=shop")["facets"]["shop"].object().size() == 1);
  CHECK(Listed("q=boot&total=true&range=price=..20") == "boat/1");
}

TEST_CASE_METHOD(IndexApi, "with distinct, nbHits is exact on every page, and no page is empty") {
  const auto [groups, variants] = GENERATE(table<int, int>({{50, 6}, {100, 30}, {826, 2}}));
  Set(R"("attributeForDistinct":"family","distinct":true)");
  std::vector<std::string> records;
  for (int n = 0; n < groups * variants; ++n)
    records.push_back(
        StrCat(R"({"objectID":")", 10'000 + n, R"(","name":"shirt","family":)", n / variants, '}'));
  Save(records);
  for (const int page : {0, 2, (groups - 1) / 20}) {
    const JsonValue result = Query(StrCat(R"("query":"shirt","page":)", page));
    CHECK(result["nbHits"].number() == static_cast<uint64_t>(groups));
    CHECK(result["exhaustiveNbHits"].boolean());
    CHECK(std::ssize(result["hits"].array()) == std::min(20, groups - 20 * page));
  }
}

TEST_CASE_METHOD(IndexApi, "a patch of the value moves an item to its new group") {
  Set(R"("attributeForDistinct":"group","distinct":true)");
  SaveNumbered(5, "a");
  Admin("PATCH", "team-a/items/1001", R"({"value":{"group":7}})");
  CHECK(Ids() == "1000 1001");
}

TEST_CASE_METHOD(IndexApi, "an empty query and a sorted replica apply each criterion in turn") {
  Set(R"j("customRanking":["desc(featured)","desc(date)","desc(likes)"],"replicas":["Cheap"])j");
  Set(R"j("ranking":["asc(price)"],"customRanking":["asc(likes)"])j", "Cheap");
  Save({R"({"objectID":"old","name":"a","featured":0,"date":1772323200,"likes":9,"price":1})",
        R"({"objectID":"new","name":"a","featured":0,"date":1772409600,"likes":1,"price":2})",
        R"({"objectID":"top","name":"a","featured":1,"date":1,"likes":5,"price":2})"});
  CHECK(Ids() == "top new old");
  CHECK(Ids("", "Cheap") == "old new top");
}

TEST_CASE_METHOD(IndexApi, "criteria that no record has do not fail an empty query") {
  Set(R"j("customRanking":["desc(featured)","desc(date)"])j");
  SaveNumbered(2, "a");
  CHECK(Ids() == "1000 1001");
}

TEST_CASE_METHOD(IndexApi, "a search can turn the setting advancedSyntax off") {
  Set(R"("advancedSyntax":true)");
  Save({R"({"objectID":"car","name":"Car charger for vans"})",
        R"({"objectID":"wall","name":"Charger"})"});
  CHECK(Ids(R"("query":"charger -car","advancedSyntax":false,"hitsPerPage":1)") == "car");
}

TEST_CASE_METHOD(IndexApi, "an index of 0.6.0 gets its internal numbers once, after the switch") {
  replication::Millis now = 0;
  daemon::CatalogKeeper keeper{&store, coordinator.get(), &coordinator->collections(),
                               [&now] { return now += 700'000; }};
  UseProtocol(net::kProtocolFloor);
  Admin("PUT", "team-a",
        StrCat(R"({"type":"items","ranking":"relevance","fields":)", net::kIndexFields,
               R"(,"algolia":{"name":"Team-A",)",
               R"("settings":{"attributeForDistinct":"group","distinct":true}}})"));
  SaveNumbered(10, "a");
  keeper.Step();
  CHECK_THAT(Fields(), !Contains("group") && !Contains("numbers"));
  CHECK(Query("")["nbHits"].number() == 2);
  UseProtocol(net::kProtocolVersion);
  keeper.Step();
  CHECK_THAT(Fields(), Contains(R"("group":"group")") && Contains(R"("numbers":["*"])"));
  CHECK_THAT(Native("team-a/derivation"), Contains(R"("stale":10)"));
  SaveNumbered(10, "a");
  keeper.Step();
  CHECK_THAT(Native("team-a/derivation"), Contains(R"("stale":0)"));
}

TEST_CASE_METHOD(IndexApi, "an index that its first write has created is not derived again") {
  replication::Millis now = 0;
  daemon::CatalogKeeper keeper{&store, coordinator.get(), &coordinator->collections(),
                               [&now] { return now += 700'000; }};
  if (GENERATE(false, true)) {
    Set(R"("searchableAttributes":["name"])");
    Must("DELETE", "Team-A", "");
  }
  SaveNumbered(10, "a");
  keeper.Step();
  CHECK_THAT(Fields(), Contains(R"("numbers":["*"])"));
  CHECK_THAT(Native("team-a/derivation"), Contains(R"("stale":0)"));
}

TEST_CASE_METHOD(IndexApi, "a comparison finds the same items while its number changes its role") {
  const std::string declared = R"("attributesForFaceting":["n"])";
  const std::string undeclared = R"("attributesForFaceting":[])";
  const bool was_declared = GENERATE(false, true);
  Set(was_declared ? declared : undeclared);
  SaveNumbered(10, "a");
  Set(was_declared ? undeclared : declared);
  Save({R"({"objectID":"new","name":"a","n":1})"});
  REQUIRE_THAT(Native("team-a/derivation"), Contains(R"("stale":10)"));
  for (const auto& [filter, hits] : {std::pair("n<3", 4U), {"n:1 TO 1", 2}, {"n>1 AND n<4", 2}}) {
    INFO(filter);
    CHECK(Query(StrCat(R"("filters":")", filter, '"'))["nbHits"].number() == hits);
  }
}

TEST_CASE_METHOD(IndexApi, "a stale item's undeclared number passes a range, but a sum waits") {
  SaveNumbered(10, "a");
  Set(R"("attributesForFaceting":["n"])");
  Save({R"({"objectID":"new","name":"a","n":1})"});
  REQUIRE_THAT(Native("team-a/derivation"), Contains(R"("stale":10)"));
  CHECK_THAT(Native("team-a/search?q=&range=n=..2&total=true"), Contains(R"("total":4)"));
  CHECK_THAT(Native("team-a/search?q=&stats=n&timeout=300ms"), Contains("the number 'n' is new"));
}

}  // namespace
}  // namespace trifecta::test
