// Secured keys, on Algolia's routes.
#include <string>

#include "daemon/api/credential.h"
#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {
namespace {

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
        "restrictIndices=team-a&validUntil=4000000000000",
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

TEST_CASE_METHOD(IndexApi,
                 "the negation of a secured key on a new facet waits for the stale items") {
  SaveNumbered(10, "a");
  Set(R"("attributesForFaceting":["group"])");
  SaveNumbered(1, "a");
  credential = SecuredKeyOf("restrictIndices=Team-A&filters=NOT%20group%3A1");
  deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(300);
  CHECK_THAT(Refusal("POST", "Team-A/query"), Says("503", ""));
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

TEST_CASE_METHOD(IndexApi, "every route refuses a key that may lack its filter") {
  const auto [claim, cause] = GENERATE(table<const char*, const char*>(
      {{R"("tags":[])", "empty list"},
       {R"("tag":"group=0")", "claim tag "},
       {R"("tags":["group=0"],"filters":"n:1")", "claim filters"}}));
  SaveNumbered(1, "a");
  Admin("PATCH", "team-a", R"({"clicks":true})");
  const Headers with_key = AsBearer(SignedKey(StrCat(R"({"collection":"team-a",)", claim, '}')));
  for (const net::Response& response :
       {Call("GET", "/api/v1/collections/team-a/search", {}, with_key),
        Call("GET", "/api/v1/collections/team-a/tags?name=group", {}, with_key),
        Call("POST", "/api/v1/collections/team-a/click", R"({"id":"1000"})", with_key),
        Call("POST", "/1/indexes/Team-A/query", {}, with_key),
        Call("POST", "/1/indexes/Team-A/facets/group/query", {}, with_key)}) {
    CHECK(response.status == 401);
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

TEST_CASE_METHOD(IndexApi, "a negation trusts a stale item whose tag has kept its role") {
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
  CHECK(found_after("tags", R"(["status","kind"])") == "1");
  CHECK(found_after("numbers", R"(["m"])") == "1");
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

}  // namespace
}  // namespace trifecta::test
