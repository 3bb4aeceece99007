// Algolia's routes for records, synonyms and tokens. tests/clients runs the real clients.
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
