// Algolia's routes for records, settings, synonyms and keys. tests/clients runs the real clients.
#include <array>
#include <string>
#include <vector>

#include "daemon/algolia/response.h"
#include "daemon/api/credential.h"
#include "tests/daemon/api/index_fixture.h"
#include "tests/support/daemon_process.h"
#include "tests/support/raw_client.h"

namespace trifecta::test {
namespace {

TEST_CASE_METHOD(IndexApi,
                 "every route of an index needs its right, and a key reads only records") {
  const std::string body =
      R"({"operation":"copy","destination":"team-b","requests":[{"indexName":"team-a",)"
      R"("objectID":"1","action":"addObject","body":{"objectID":"1"}}]})";
  Save({R"({"objectID":"1","name":"Kept"})"});
  token.Set(daemon::TokenLists{
      {"full"}, {"reader"}, {}, {"secret"}, *daemon::ParseScopedTokens("rival write other*")});
  for (const daemon::ApiRoute& route : daemon::AlgoliaIndexRoutes()) {
    std::string path(route.pattern);
    if (!path.ends_with("/objects") && path.starts_with("/1/indexes/"))
      path.replace(path.find('*'), 1, "Team-A");
    INFO(route.method << " " << path);
    for (const std::string& sent :
         {SignedKey(R"({"collection":"team-a"})"), SecuredKeyOf("restrictIndices=Team-A")}) {
      credential = sent;
      const bool gets_record = route.method == "GET" && route.pattern == "/1/indexes/*/*";
      CHECK(Send(route.method, path, body).status == (gets_record ? 404 : 403));
    }
    if (!path.starts_with("/1/indexes/")) continue;
    credential = "rival";
    CHECK(Send(route.method, path, body).status == 403);
    credential = "reader";
    const bool reads = route.method == "GET" || path.ends_with("/search") ||
                       path.ends_with("/browse") || path.ends_with("/objects");
    CHECK((Send(route.method, path, body).status == 403) != reads);
  }
  CHECK(Ids() == "1");
  CHECK_FALSE(Exists("team-b"));
  credential = "rival";
  CHECK(Must("GET", "/1/indexes") == R"({"items":[],"nbPages":1})");
}

TEST_CASE_METHOD(IndexApi,
                 "the first write creates an index, and no refusal, read or delete does") {
  const auto [method, path, body] = GENERATE(
      table<const char*, const char*, const char*>({{"POST", "New", R"({"a":"b"})"},
                                                    {"PUT", "New/settings", "{}"},
                                                    {"POST", "New/clear", ""},
                                                    {"POST", "New/1/partial", R"({"a":"b"})"},
                                                    {"POST", "New/synonyms/batch", "[]"}}));
  CHECK_THAT(Refusal("GET", "New/settings"), Says("404", "Index does not exist"));
  CHECK_THAT(Refusal("POST", "New/query"), Says("404", "Index does not exist"));
  CHECK(Must("POST", "New/synonyms/search") == R"({"hits":[],"nbHits":0})");
  CHECK(Must("POST", "New/rules/search") == R"({"hits":[],"nbHits":0,"page":0,"nbPages":1})");
  CHECK(Must("GET", "New/task/2") == R"({"status":"published"})");
  Must("DELETE", "New/1");
  Must("DELETE", "New");
  Must("POST", "New/1/partial?createIfNotExists=false", "{}");
  CHECK(Send("POST", "New", R"({"a":{"_operation":"Add"}})").status == 400);
  CHECK(Send("PUT", "New/settings", R"({"customRanking":["a"]})").status == 400);
  CHECK(Send("POST", "New/synonyms/batch", R"([{"objectID":"a","type":"synonym"}])").status == 400);
  CHECK_FALSE(Exists("New"));
  Must(method, path, body);
  CHECK(Must("GET", "new/settings") == "{}");
  CHECK(Fields("new") == R"({"id":"objectID","location":"_geoloc","numbers":["*"],"rederive":true,)"
                         R"("search":"*","tags":["=_tags"],"value":"*"})");
  CHECK(Admin("GET", "new")["ranking"].string() == "relevance");
}

TEST_CASE_METHOD(IndexApi, "an empty collection of items becomes an index, and words never do") {
  Admin("PUT", "de", R"({"type":"items","language":"de"})");
  Save({R"({"objectID":"1","name":"Säge"})"}, "de");
  CHECK(Ids(R"("query":"saege")", "de") == "1");
  for (const char* path : {"queries", "queries/clear", "queries/browse", "shop"})
    CHECK(Send("POST", path, "{}").status == 400);
  CHECK(Send("DELETE", "queries").status == 400);
  CHECK(Admin("GET", "queries")["count"].number() == 1);
  UseProtocol(net::kProtocolFloor - 1);
  CHECK(Send("POST", "New", "{}").status == 503);
}

TEST_CASE_METHOD(IndexApi, "single records are written, merged, read as written, and deleted") {
  const std::string added = Must("POST", "Team-A", R"({"name":"Drill"})");
  const std::string id((*ParseJson(added))["objectID"].string());
  CHECK(added.find("createdAt") != std::string::npos);
  Save({R"({ "name": "Drill" })"});
  CHECK(Ids() == id);
  Must("PUT", "Team-A/a%2Fb", R"({"objectID":"other","name":"Saw","size":{"w":1.50}})");
  Must("POST", "Team-A/a%2Fb/partial", R"({"stock":3})");
  CHECK(Must("GET", "Team-A/a%2Fb") ==
        R"({"name":"Saw","size":{"w":1.50},"stock":3,"objectID":"a/b"})");
  CHECK(Must("GET", "Team-A/a%2Fb?attributesToRetrieve=stock") ==
        R"({"stock":3,"objectID":"a/b"})");
  CHECK(Must("POST", "*/objects",
             R"({"requests":[{"indexName":"team-a","objectID":"x"},)"
             R"({"indexName":"Team-A","objectID":"a/b","attributesToRetrieve":["name"]}]})") ==
        R"({"results":[null,{"name":"Saw","objectID":"a/b"}]})");
  CHECK(Must("DELETE", "Team-A/a%2Fb").find("deletedAt") != std::string::npos);
  CHECK(Send("GET", "Team-A/a%2Fb").status == 404);
  Must("POST", "Team-A/clear");
  CHECK(Ids().empty());
}

TEST_CASE_METHOD(IndexApi, "a batch for several indexes checks all before it writes any") {
  credential = "team";
  const auto batch = [](std::string_view index, std::string_view body) {
    return StrCat(
        R"({"requests":[{"indexName":"Team-A","action":"addObject","body":{"objectID":1}},)",
        R"({"indexName":")", index, R"(","action":"updateObject","body":)", body, "}]}");
  };
  CHECK(Send("POST", "*/batch", batch("other", R"({"objectID":2})")).status == 403);
  CHECK(Send("POST", "*/batch", batch("team-b", "{}")).status == 400);
  CHECK(Send("POST", "*/batch", batch("", R"({"objectID":2})")).status == 400);
  CHECK_FALSE(Exists("Team-A"));
  CHECK(Must("POST", "*/batch", batch("team-b", R"({"objectID":2})")) ==
        R"({"taskID":{"Team-A":1,"team-b":1},"objectIDs":["1","2"]})");
  Must("POST", "*/batch", batch("Team-A", R"({"objectID":1,"name":"last"})"));
  CHECK(Ids(R"("query":"last")") + Ids("", "team-b") == "12");
}

TEST_CASE_METHOD(IndexApi,
                 "a browse follows its cursor alone, and fails once the index is replaced") {
  Set(R"("attributesForFaceting":["group"],"unretrievableAttributes":["n"])");
  SaveNumbered(1001, "a");
  JsonValue page = Json(Send("POST", "Team-A/browse"));
  CHECK(page["hits"].array().size() == 1000);
  const auto next = [&page] { return StrCat(R"({"cursor":")", page["cursor"].string(), "\"}"); };
  CHECK(Must("POST", "Team-A/browse", next())
            .starts_with(R"({"hits":[{"name":"a","n":1000,"group":200,"objectID":"2000"}],)"));
  page = Json(Send("POST", "Team-A/browse",
                   R"({"filters":"group=3","hitsPerPage":3,"attributesToRetrieve":["n"]})"));
  CHECK(IdsOf(page) == "1015 1016 1017");
  const JsonValue last = Json(Send("POST", "Team-A/browse", next()));
  CHECK(IdsOf(last) == "1018 1019");
  CHECK(last["cursor"].is_null());
  CHECK(last["hits"].array()[0].object().size() == 2);
  CHECK(Send("POST", "Team-A/browse", R"({"query":"a"})").status == 400);
  CHECK(Send("POST", "Team-A/browse", R"({"cursor":"x"})").status == 400);
  Must("POST", "Team-A/clear");
  CHECK_THAT(Refusal("POST", "Team-A/browse", next()), Says("400", "start again"));
}

TEST_CASE_METHOD(IndexApi, "deleteByQuery takes only filters of mapped attributes") {
  Set(R"x("attributesForFaceting":["filterOnly(group)"],"numericAttributesForFiltering":["m"])x");
  SaveNumbered(15, "a");
  for (const char* bad : {"{}", R"({"filters":""})", R"({"filters":"NOT unknown:x"})",
                          R"({"filters":"group:1","query":"b"})", R"({"filters":"n=1"})"})
    CHECK(Send("POST", "Team-A/deleteByQuery", bad).status == 400);
  Must("POST", "Team-A/deleteByQuery", R"({"params":"filters=NOT%20group:1"})");
  CHECK(Ids() == "1005 1006 1007 1008 1009");
}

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
  const auto check = [this](uint64_t counted, bool is_exhaustive) {
    for (const char* more : {"", R"(,"distinct":1)"}) {
      const JsonValue found =
          Json(Send("POST", "Team-A/query", StrCat(R"({"facets":["group"])", more, "}")));
      CHECK(found["nbHits"].number() == 3);
      CHECK(found["facets"]["group"]["0"].number() == counted);
      CHECK(found["exhaustiveFacetsCount"].boolean() == is_exhaustive);
      CHECK(found["exhaustiveNbHits"].boolean());
    }
    for (const char* query : {R"("query":"a")", R"("filters":"group:0")", R"("filters":"n>0")"})
      CHECK(Query(query)["exhaustiveNbHits"].boolean() == is_exhaustive);
    for (const char* query :
         {"facet=group", "stats=group", "tag=group=0", "q=a", "distinct=group", "distinct=true"}) {
      CHECK(Admin("GET", StrCat("team-a/search?total=true&", query))["exhaustive"].boolean() ==
            is_exhaustive);
    }
    CHECK(Admin("GET", "team-a/search?total=true")["exhaustive"].boolean());
    const auto search_with = [this](std::string key) {
      std::swap(credential, key);
      JsonValue found = Json(Send("POST", "Team-A/query"));
      credential = std::move(key);
      return found;
    };
    CHECK(search_with(SecuredKeyOf("restrictIndices=Team-A"))["exhaustiveNbHits"].boolean());
    for (const std::string& key : {SecuredKeyOf("restrictIndices=Team-A&filters=group%3A0"),
                                   SignedKey(R"({"collection":"team-a","tags":["group=0"]})")}) {
      const JsonValue found = search_with(key);
      CHECK(found["nbHits"].number() == counted);
      CHECK(found["exhaustiveNbHits"].boolean() == is_exhaustive);
    }
  };
  SaveNumbered(3, "a");
  CHECK(Admin("GET", "team-a/search?q=&facet=group")["exhaustive"].boolean());
  Must("PUT", "Team-A/settings",
       R"({"attributesForFaceting":["group"],"attributeForDistinct":"n"})");
  check(0, false);
  SaveNumbered(2, "a");
  check(2, false);
  SaveNumbered(3, "a");
  check(3, true);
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

TEST_CASE_METHOD(IndexApi, "synonyms keep their ids, by which they are replaced") {
  const auto synonym = [](std::string_view id, std::string_view word) {
    return StrCat(R"({"objectID":")", id, R"(","type":"synonym","synonyms":["sofa",")", word,
                  "\"]}");
  };
  Save({R"({"objectID":"1","name":"Couch"})", R"({"objectID":"2","name":"first"})"});
  Must("POST", "Team-A/synonyms/batch",
       StrCat('[', synonym("first", "bed"), ',', synonym("b", "divan"), ']'));
  Must("POST", "Team-A/synonyms/batch", StrCat('[', synonym("first", "couch"), ']'));
  CHECK(Ids(R"("query":"sofa")") == "1");
  CHECK(Must("POST", "Team-A/synonyms/search", R"({"page":1,"hitsPerPage":1})") ==
        StrCat(R"({"hits":[)", synonym("b", "divan"), R"(],"nbHits":2})"));
  const std::string stored = Native("team-a/synonyms");
  CHECK(stored == R"({"synonyms":[["sofa","couch"],["sofa","divan"]],"ids":["first","b"]})");
  CHECK_THAT(
      Refusal("POST", "Team-A/synonyms/batch", R"([{"objectID":"c","type":"oneWaySynonym"}])"),
      Says("400", "oneWaySynonym"));
  Must("POST", "Team-A/synonyms/batch?replaceExistingSynonyms=true", "[]");
  CHECK(Ids(R"("query":"sofa")").empty());
  Admin("PUT", "team-a/synonyms", stored);
  CHECK(IdsOf(Json(Send("POST", "Team-A/synonyms/search", R"({"query":"DIV"})"))) == "b");
  Must("POST", "Team-A/synonyms/clear");
  CHECK(Ids(R"("query":"sofa")").empty());
}

TEST_CASE_METHOD(IndexApi,
                 "an index keeps the name that it was given, and rights apply to its collection") {
  credential = "team";
  Save({R"({"objectID":"1"})"}, "Team-%C3%84%20Shop");
  CHECK(Send("POST", "%20Other", "{}").status == 403);
  const JsonValue list = Json(Send("GET", "/1/indexes?hitsPerPage=1&page=2"));
  CHECK(list["nbPages"].number() == 3);
  CHECK(list["items"].array().at(0)["name"].string() == "Team-Ä Shop");
  CHECK(list["items"].array().at(0)["entries"].number() == 1);
  CHECK(Json(Send("POST", "*/queries", R"({"requests":[{"indexName":"TEAM-Ä shop"}]})"))["results"]
            .array()
            .at(0)["nbHits"]
            .number() == 1);
}

TEST_CASE_METHOD(IndexApi, "a secured key narrows searches by its filters, only on these routes") {
  Set(R"("attributesForFaceting":["group","n"])");
  SaveNumbered(10, "a");
  credential = SecuredKeyOf("restrictIndices=%5B%22Team-A%22%5D&filters=group%3A1&userToken=u");
  CHECK(Ids(R"("filters":"n=0 OR n=5")") == "1005");
  CHECK(Send("POST", "shop/query").status == 403);
  for (const Headers& headers : {AsBearer(credential), Headers()}) {
    const std::string query = headers.empty() ? "?key=" + net::PercentEncode(credential) : "";
    CHECK(Call("GET", "/api/v1/collections/team-a/search" + query, {}, headers).status == 401);
  }
  for (const char* bad :
       {"filters=group%3A1", "restrictIndices=team*", "restrictIndices=team-a&validUntil=1",
        "restrictIndices=team-a&restrictSources=10.0.0.0%2F8"}) {
    credential = SecuredKeyOf(bad);
    CHECK(Send("POST", "Team-A/query").status == 401);
  }
  credential = SecuredKeyOf("restrictIndices=team-a", "full");
  CHECK(Send("POST", "Team-A/query").status == 401);
  credential = SecuredKeyOf("restrictIndices=shop,Team-A&filters=NOT%20owner%3Ax");
  CHECK_THAT(Refusal("POST", "Team-A/query"), Says("400", "owner"));
  token.Set(
      daemon::TokenLists{{"full"}, {}, {}, {"secret"}, {}, *net::ParseRevokedKeys(credential)});
  CHECK_THAT(Refusal("POST", "Team-A/query"), Says("401", "revoked"));
  token.Set("");
  credential = SecuredKeyOf("filters=n%3D3", "unknown");
  CHECK(Ids() == "1003");
}

TEST_CASE_METHOD(IndexApi, "the negation of a secured key leaves out the items that are stale") {
  SaveNumbered(10, "a");
  Set(R"("attributesForFaceting":["group"])");
  SaveNumbered(1, "a");
  credential = SecuredKeyOf("restrictIndices=Team-A&filters=NOT%20group%3A1");
  CHECK(Ids() == "1000");
}

TEST_CASE_METHOD(IndexApi, "a token reads only its own rights, and no error or log repeats it") {
  credential = "viewer";
  CHECK(Must("GET", "/1/keys/viewer") ==
        R"({"value":"viewer","acl":["search","browse","listIndexes","settings"],"createdAt":0})");
  CHECK(Refusal("GET", "/1/keys/full") == Refusal("GET", "/1/keys/none"));
  net::Response missing = net::ProblemResponse(404, "not_found", "no such route: /1/keys/full/x");
  daemon::algolia::RewriteError("/1/keys/full/x", &missing);
  CHECK(missing.body.find("full") == std::string::npos);
  CHECK(daemon::PathWithoutCredentials("/1/keys/full") == "/1/keys/REDACTED");
}

TEST_CASE("The suffixes that clients add to an application ID are removed before Algolia's paths") {
  DaemonProcess node;
  REQUIRE(node.running());
  for (const std::string suffix : {".algolia.net", "-dsn.algolia.net", "-1.algolianet.com",
                                   "-2.algolianet.com", "-3.algolianet.com"}) {
    CHECK(RawClient(node.port()).Ask("GET", StrCat('/', suffix, "/1/indexes")).status == 200);
    CHECK(RawClient(node.port()).Ask("GET", StrCat('/', suffix, "/version")).status == 404);
  }
}

TEST_CASE_METHOD(IndexApi, "an index has no rule to read, and deleting its rules succeeds") {
  SaveNumbered(1, "a");
  CHECK_THAT(Refusal("GET", "Team-A/rules/r"), Says("404", "no rules"));
  CHECK_THAT(Must("DELETE", "Team-A/rules/r"), Catch::Contains("taskID"));
  CHECK_THAT(Must("POST", "Team-A/rules/clear"), Catch::Contains("taskID"));
  CHECK(Ids() == "1000");
}

TEST_CASE_METHOD(IndexApi, "a record with a lone surrogate is refused by its objectID") {
  CHECK_THAT(
      Refusal("POST", "Team-A/batch",
              R"({"requests":[{"action":"addObject","body":{"a":"\ud83d","objectID":"cut"}}]})"),
      Says("400 requests[0] (objectID 'cut')", "surrogate"));
}

TEST_CASE_METHOD(IndexApi,
                 "a browse begins at its page, offset or cursor, wherever that is given") {
  Set(R"("attributesForFaceting":["group"])");
  SaveNumbered(12, "a");
  const auto browse = [this](std::string_view body) {
    return *ParseJson(Must("POST", "Team-A/browse", body));
  };
  CHECK(IdsOf(browse(R"({"offset":3,"length":2})")) == "1003 1004");
  CHECK(IdsOf(browse(R"({"params":"page=1&hitsPerPage=3&filters=group:1"})")) == "1008 1009");
  CHECK(IdsOf(browse(R"({"page":1})")).empty());
  const JsonValue page = browse(R"({"page":2,"hitsPerPage":2})");
  CHECK(IdsOf(page) == "1004 1005");
  const std::string_view cursor = page["cursor"].string();
  for (const std::string& body : {StrCat(R"({"page":2,"cursor":")", cursor, R"("})"),
                                  StrCat(R"({"params":"cursor=)", cursor, R"("})"),
                                  StrCat(R"({"params":{"cursor":")", cursor, R"("}})")})
    CHECK(IdsOf(browse(body)) == "1006 1007");
  CHECK(IdsOf(Json(Send("POST", StrCat("Team-A/browse?cursor=", cursor)))) == "1006 1007");
}

TEST_CASE_METHOD(IndexApi, "no route changes or copies an index by a name that differs in case") {
  Save({R"({"objectID":"1","name":"Kept"})"});
  Save({R"({"objectID":"2"})"}, "other");
  const std::string before = Native("team-a");
  for (const auto& [method, path, body] : std::vector<std::array<const char*, 3>>{
           {"PUT", "team-A/1", "{}"},
           {"POST", "team-a/1/partial", "{}"},
           {"DELETE", "team-A/1", ""},
           {"POST", "*/batch",
            R"({"requests":[{"indexName":"TEAM-A","action":"addObject","body":{"objectID":1}}]})"},
           {"POST", "team-A/deleteByQuery", R"({"filters":"NOT x"})"},
           {"POST", "team-A/clear", ""},
           {"DELETE", "team-A", ""},
           {"PUT", "team-A/settings", R"({"hitsPerPage":1})"},
           {"POST", "team-A/synonyms/batch", "[]"},
           {"POST", "team-A/synonyms/clear", ""},
           {"POST", "team-A/operation", R"({"operation":"move","destination":"other"})"},
           {"POST", "team-A/operation", R"({"operation":"copy","destination":"other"})"},
           {"POST", "other/operation", R"({"operation":"move","destination":"team-A"})"},
           {"POST", "other/operation",
            R"({"operation":"copy","destination":"team-A","scope":["settings"]})"}}) {
    INFO(method << " " << path << " " << body);
    CHECK_THAT(Refusal(method, path, body), Says("400", "only in case from 'Team-A'"));
  }
  CHECK(Native("team-a") == before);
  CHECK(Ids(R"("query":"kept")", "team-A") + Ids("", "other") == "12");
  Must("DELETE", "Team-A");
  Save({R"({"objectID":"3"})"}, "team-A");
}

TEST_CASE_METHOD(IndexApi, "one batch cannot create two indexes whose names differ in case") {
  CHECK_THAT(Refusal("POST", "*/batch",
                     R"({"requests":[{"indexName":"aB","action":"addObject","body":{}},)"
                     R"({"indexName":"Ab","action":"addObject","body":{}}]})"),
             Says("400", "only in case"));
  CHECK_FALSE(Exists("ab"));
}

TEST_CASE_METHOD(IndexApi, "a collection that lacks its own name as an index takes any spelling") {
  Admin("PUT", "copy",
        StrCat(R"({"type":"items","fields":)", net::kIndexFields,
               GENERATE("", R"(,"algolia":{"name":"Original"})"), '}'));
  Save({R"({"objectID":"1"})"}, "Copy");
  Save({R"({"objectID":"2"})"}, "copy");
  CHECK(Ids("", "COPY") == "1 2");
}

TEST_CASE_METHOD(IndexApi, "a secured key is refused if a filter is empty or has lost its form") {
  Set(R"("attributesForFaceting":["group","n"])");
  SaveNumbered(10, "a");
  for (const auto& [filter, advice] :
       {std::pair{"filters=", "restrict nothing"},
        {"filters=%20", "restrict nothing"},
        {"facetFilters=", "restrict nothing"},
        {"tagFilters=[]", "restrict nothing"},
        {"numericFilters=[[]]", "restrict nothing"},
        {R"(facetFilters=["n:1",[]])", "restrict nothing"},
        {"filters=n:1&facetFilters=[[]]", "restrict nothing"},
        {"facetFilters=group:0,n:1", "parameter filters"},
        {R"(facetFilters=[[["n:1","n:2"]]])", "parameter filters"}}) {
    credential = SecuredKeyOf(StrCat("restrictIndices=Team-A&", filter));
    INFO(filter);
    CHECK_THAT(Refusal("POST", "Team-A/query"), Says("400", advice));
  }
  credential = SecuredKeyOf(R"(restrictIndices=Team-A&facetFilters=["group:0",["n:1","n:7"]])");
  CHECK(Ids() == "1001");
}

TEST_CASE_METHOD(IndexApi, "a secured key finds nothing in an index that it spells otherwise") {
  SaveNumbered(1, "a");
  for (const char* names : {"team-A", "team-A,shop"}) {
    credential = SecuredKeyOf(StrCat("restrictIndices=", names));
    for (const char* path : {"team-A/query", "Team-A/query", "team-A/facets/n/query"})
      CHECK_THAT(Refusal("POST", path), Says("403", "differs in case"));
  }
  credential = SecuredKeyOf("restrictIndices=Team-A,team-A");
  CHECK(Ids() == "1000");
  CHECK(Send("POST", "team-A/query").status == 403);
}

TEST_CASE_METHOD(IndexApi, "a collection with exact tags refuses a key that may lack its filter") {
  const auto [claim, cause] = GENERATE(table<const char*, const char*>(
      {{R"("tags":[])", "empty list"},
       {R"("tag":"group=0")", "claim tag "},
       {R"("tags":["group=0"],"filters":"n:1")", "claim filters"}}));
  SaveNumbered(1, "a");
  Admin("PATCH", "team-a", R"({"clicks":true})");
  const Headers with_key = AsBearer(SignedKey(StrCat(R"({"collection":"team-a",)", claim, '}')));
  CHECK(Call("GET", "/api/v1/collections/team-a/search", {}, with_key).status == 200);
  Set(R"("attributesForFaceting":["group"])");
  for (const net::Response& response :
       {Call("GET", "/api/v1/collections/team-a/search", {}, with_key),
        Call("GET", "/api/v1/collections/team-a/tags?name=group", {}, with_key),
        Call("POST", "/api/v1/collections/team-a/click", R"({"id":"1000"})", with_key),
        Call("POST", "/1/indexes/Team-A/query", {}, with_key),
        Call("POST", "/1/indexes/Team-A/facets/group/query", {}, with_key)}) {
    CHECK(response.status == 403);
    CHECK_THAT(response.body, Catch::Contains(cause));
  }
}

TEST_CASE_METHOD(IndexApi, "the negation of a secured key ignores the case of a value") {
  Set(R"("attributesForFaceting":["status"])");
  Save({R"({"objectID":"1","status":"Draft"})", R"({"objectID":"2","status":["live","DRAFT"]})",
        R"({"objectID":"3","status":"drafts","_tags":["Old"]})"});
  credential = SecuredKeyOf("restrictIndices=Team-A&filters=NOT status:draft AND NOT _tags:old");
  CHECK(Ids() == "3");
}

TEST_CASE_METHOD(IndexApi, "a negation distrusts a stale item only if its tags may be stale") {
  Set(R"("attributesForFaceting":["status"])");
  Save({R"({"objectID":"1","status":"live","n":1,"kind":"secret"})"});
  const auto found_after = [this](std::string_view member, std::string_view paths) {
    const std::string fields = WithMember(WithMember(Fields(), "rederive", ""), member, paths);
    Admin("PATCH", "team-a", StrCat(R"({"fields":)", fields, '}'));
    credential = SecuredKeyOf("restrictIndices=Team-A&filters=NOT status:draft");
    return Ids();
  };
  CHECK(found_after("numbers", R"(["n"])") == "1");
  CHECK(found_after("hidden", R"(["n"])") == "1");
  CHECK(found_after("tags", R"(["status","kind"])").empty());
  CHECK(found_after("numbers", R"(["m"])").empty());
}

TEST_CASE_METHOD(IndexApi, "a search may have its key in the body, but not a token") {
  Set(R"("attributesForFaceting":["n"])");
  SaveNumbered(3, "a");
  const auto search = [this](std::string_view sent, std::string_view index = "Team-A") {
    return Call("POST", "/1/indexes/*/queries?x-algolia-application-id=app",
                StrCat(R"({"requests":[{"indexName":")", index, R"("}],"apiKey":")", sent, "\"}"),
                foreign_page);
  };
  const std::string secured = SecuredKeyOf("restrictIndices=Team-A&filters=n:1");
  CHECK(IdsOf(Json(search(secured))["results"].array().at(0)) == "1001");
  CHECK(search(secured, "shop").status == 403);
  for (const std::string& bad :
       {std::string(), std::string("full"), SecuredKeyOf("restrictIndices=Team-A", "other")})
    CHECK(search(bad).status == 401);
  CHECK(Call("POST", "/1/indexes/Team-A/browse?x-algolia-application-id=app",
             StrCat(R"({"apiKey":")", secured, "\"}"))
            .status == 401);
}

struct BlockedRecord : IndexApi {
  BlockedRecord() {
    Set(R"("attributesForFaceting":["team"])");
    Save({R"({"objectID":"a","name":"Lamp","team":"red"})"});
    Admin("PUT", "team-a/items/a?consistency=quorum", R"({"increment":7})");
    Admin("PUT", "team-a/items/a", R"({"blocked":true})");
    // After a publish, only the index of blocks remembers the item.
    if (GENERATE(false, true)) Must("POST", "Team-A/clear");
  }
  JsonValue Bulk(std::string_view query, std::string_view line) {
    Headers headers = AsBearer("full");
    headers.emplace_back("content-type", "application/x-ndjson");
    return Json(Call("POST", StrCat("/api/v1/collections/team-a/bulk?", query), line, headers));
  }
  // The tags and the weight, or "" if no item comes back.
  std::string Unblock() {
    CHECK(Ids().empty());
    if (!Admin("PUT", "team-a/items/a", R"({"blocked":false})")["created"].boolean()) return "";
    const std::string item = Native("team-a/items/a");
    return StrCat(JsonMember(item, "tags"), JsonMember(item, "weight"));
  }
};

TEST_CASE_METHOD(BlockedRecord, "a write through Algolia's routes changes what a block remembers") {
  const auto [method, path, restored] = GENERATE(table<const char*, const char*, const char*>(
      {{"PUT", "Team-A/a", R"(["team=blue"]7)"},
       {"POST", "Team-A/a/partial", R"(["team=blue"]7)"},
       {"DELETE", "Team-A/a", ""}}));
  Must(method, path, R"({"team":"blue"})");
  CHECK(Unblock() == restored);
}

TEST_CASE_METHOD(BlockedRecord,
                 "a bulk line changes what a block remembers, and counts as blocked") {
  const auto [query, line, restored] = GENERATE(table<const char*, const char*, const char*>(
      {{"op=add", R"({"id":"a","text":"b","tags":["x"],"weight":2})", R"(["x"]2)"},
       {"records=true&consistency=one", R"({"objectID":"a","team":"blue"})", R"(["team=blue"]7)"},
       {"records=true&op=update", R"({"objectID":"a","team":"blue"})", R"(["team=blue"]7)"},
       {"op=update", R"({"id":"a","record":{"team":"blue"}})", R"(["team=blue"]7)"},
       {"op=increment", R"({"id":"a"})", R"(["team=red"]7)"},
       {"op=delete", R"({"id":"a"})", ""}}));
  CAPTURE(query);
  CHECK(Bulk(query, line)["blocked"].number() == 1);
  CHECK(Unblock() == restored);
}

TEST_CASE_METHOD(BlockedRecord, "a block keeps its item after writes that fail") {
  CHECK(Send("POST", "Team-A/a/partial", R"({"team":"a\n"})").status == 400);
  CHECK(Call("PATCH", "/api/v1/collections/team-a/items/a", R"({"weight":1})", AsBearer("full"))
            .status == 404);
  CHECK(Unblock() == R"(["team=red"]7)");
}

TEST_CASE_METHOD(IndexApi, "a member with a dotted name is a facet, before or after the setting") {
  Save({R"({"objectID":"1","name":"Chips","categories":["Food"],"categories.lvl0":"Food"})"});
  Set(R"("attributesForFaceting":["categories.lvl0"])");
  Save({R"({"objectID":"2","name":"Nuts","categories.lvl0":"Food"})"});
  Must("POST", "Team-A/1/partial", R"({"name":"Crisps"})");
  CHECK(Ids(R"("filters":"categories.lvl0:Food")") == "2 1");
}

TEST_CASE_METHOD(IndexApi, "HTML tags in a record are neither searched nor highlighted") {
  Save({R"({"objectID":"1","name":"Post","content":"<p>Any <strong>kind</strong></p>"})",
        R"({"objectID":"2","name":"Strong tea","content":"<strong>A strong one</strong>"})"});
  CHECK(Ids(R"("query":"kind")") == "1");
  const JsonValue found = Query(R"("query":"strong","highlightPreTag":"[","highlightPostTag":"]")");
  REQUIRE(IdsOf(found) == "2");
  CHECK(found["hits"].array()[0]["_highlightResult"]["content"]["value"].string() ==
        "<strong>A [strong] one</strong>");
}

}  // namespace
}  // namespace trifecta::test
