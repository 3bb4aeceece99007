// What each caller sees of a hidden path, on each route that returns items.
#include <string>
#include <string_view>

#include "storage/json/json_source.h"
#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {
namespace {

using Catch::Contains;

struct VisibilityApi : IndexApi {
  std::string Ask(std::string_view caller, std::string_view target, std::string_view body = {}) {
    const net::Response response =
        Call(body.empty() ? "GET" : "POST", target, body, AsBearer(caller));
    INFO(target << " " << response.body);
    REQUIRE(response.status == 200);
    return response.body;
  }
  std::string Search(std::string_view caller, std::string_view query) {
    return Ask(caller, StrCat("/api/v1/collections/team-a/search?", query));
  }
  void SetFields(std::string_view method, std::string_view roles, std::string_view others = "") {
    Admin(method, "team-a",
          StrCat('{', others, R"("fields":{"id":"sku","text":"name",)", roles, "}}"));
  }
  void Create(std::string_view roles) {
    SetFields("PUT", roles, R"("type":"items","ranking":"relevance",)");
  }
  JsonValue Load(std::string_view record) {
    Headers headers = AsBearer("full");
    headers.emplace_back("content-type", "application/x-ndjson");
    return Json(Call("POST", "/api/v1/collections/team-a/bulk?records=true", record, headers));
  }

  const std::string visitor = SignedKey(R"({"collection":["team-a"]})");
};

TEST_CASE_METHOD(VisibilityApi, "No search shows a hidden path, except a weight to a token") {
  struct Row {
    const char* role;
    bool token_sees;
  };
  const Row row = GENERATE(Row{R"("value":"*")", false}, Row{R"("value":"cost")", false},
                           Row{R"("tags":["cost"])", false}, Row{R"("details":["cost"])", false},
                           Row{R"("numbers":["cost"])", false}, Row{R"("search":"*")", false},
                           Row{R"("weight":"cost")", true});
  CAPTURE(row.role);
  Create(StrCat(row.role, R"(,"hidden":["cost"])"));
  Load(R"({"sku":"1","name":"Lamp","cost":7654321})");
  for (const std::string& caller : {visitor, std::string("reader"), std::string("full")}) {
    const bool has_key = caller == visitor;
    CAPTURE(has_key);
    for (const char* query : {"q=lamp&explain=true", "q=&values=true&weights=true&total=true"}) {
      const std::string body = Search(caller, query);
      CHECK_THAT(body, Contains("Lamp"));
      CHECK(Contains("7654321").match(body) == (row.token_sees && !has_key));
    }
    const std::string hits = Ask(caller, "/1/indexes/team-a/query", R"({"query":"lamp"})");
    CHECK_THAT(hits, Contains("Lamp"));
    if (has_key) CHECK_THAT(hits, !Contains("7654321"));
  }
}

TEST_CASE_METHOD(VisibilityApi, "A facet that only filters has counts on the native route alone") {
  Set(R"x("attributesForFaceting":["filterOnly(group)"])x");
  SaveNumbered(5, "Lamp");
  CHECK_THAT(Search(visitor, "q=&facet=group"), Contains(R"("group":{"0":5})"));
  credential = visitor;
  CHECK(Query(R"("facets":["group"])")["facets"]["group"].object().empty());
}

TEST_CASE_METHOD(VisibilityApi, "A path is hidden in any letter case") {
  Create(R"("value":"*","hidden":["giá vốn"])");
  Load(R"({"sku":"1","name":"Lamp","GIÁ VỐN":7654321})");
  CHECK_THAT(Search(visitor, "q=lamp"), Contains("Lamp") && !Contains("7654321"));
}

TEST_CASE_METHOD(VisibilityApi, "An exact tag rejects an object, except in an index") {
  Create(R"("tags":["team"],"exact":["team"])");
  Load(R"({"sku":"1","name":"Lamp","team":{"id":"red","token":"marker"}})");
  CHECK(Admin("GET", "team-a")["count"].number() == 0);
  Load(R"({"sku":"1","name":"Lamp","team":"red"})");
  CHECK(Admin("GET", "team-a")["count"].number() == 1);
}

TEST_CASE_METHOD(VisibilityApi, "A facet of an object counts the members that are not hidden") {
  Set(R"("attributesForFaceting":["maker"],"unretrievableAttributes":["maker.email"])");
  Save({R"({"objectID":"1","name":"Lamp","maker":{"city":"Ulm","email":"marker"}})"});
  CHECK_THAT(Search(visitor, "q=&facet=maker.city&facet=maker.email"),
             Contains(R"("maker.city":{"Ulm":1})") && !Contains("marker"));
  CHECK_THAT(Ask(visitor, "/1/indexes/Team-A/1"), Contains("Ulm") && !Contains("marker"));
}

TEST_CASE_METHOD(VisibilityApi, "Hiding a searched path leaves items findable by all the others") {
  Create(R"("search":"*")");
  Load(R"({"sku":"1","name":"Lamp","city":"Oslo","supplier":"northwind"})");
  REQUIRE_THAT(Search(visitor, "q=northwind"), Contains("Lamp"));
  SetFields("PATCH", R"("search":"*","hidden":["supplier"])");
  for (const char* query : {"q=", "q=lamp", "q=oslo", "q=lamp+olso"}) {
    const JsonValue page = *ParseJson(Search(visitor, StrCat(query, "&total=true")));
    CAPTURE(query);
    CHECK(page["items"].array().size() == 1);
    CHECK(page["total"].number() == 1);
  }
  for (const char* query : {"q=northwind", "q=nortwind", "q=north"}) {
    const JsonValue page = *ParseJson(Search(visitor, StrCat(query, "&total=true")));
    CAPTURE(query);
    CHECK(page["items"].array().empty());
    CHECK(page["total"].number() == 0);
  }
}

TEST_CASE_METHOD(VisibilityApi, "Counts say so if items are left out for a former text") {
  Admin("PUT", "team-a",
        R"({"type":"items","records":false,"fields":{"id":"sku","text":["name","cost"]}})");
  Load(R"({"sku":"1","name":"Lamp","cost":7})");
  SetFields("PATCH", R"("hidden":["cost"])");
  CHECK_THAT(Search(visitor, "q=lamp&total=true"), Contains(R"("exhaustive":false)"));
  CHECK_THAT(Search("full", "q=lamp&total=true"), Contains(R"("exhaustive":true)"));
}

TEST_CASE_METHOD(VisibilityApi, "Stale items keep their titles, and a token pages to the end") {
  Set(R"("unretrievableAttributes":["group"])");
  SaveNumbered(5, "Lamp");
  Admin("PATCH", "team-a",
        StrCat(R"({"fields":)",
               WithMember(WithMember(Fields(), "rederive", ""), "tags", R"(["n"])"), '}'));
  std::string after;
  size_t listed = 0;
  for (int pages = 0; pages < 3; ++pages) {
    const JsonValue page = *ParseJson(Search("full", StrCat("q=lamp&limit=2", after)));
    for (const JsonValue& item : page["items"].array()) {
      CHECK(item["id"].string() == std::to_string(1000 + listed++));
      CHECK(item["text"].string() == "Lamp");
    }
    after = StrCat("&after=", page["next"].string());
  }
  CHECK(listed == 5);
}

TEST_CASE_METHOD(ShopApi, "no search key reads a query log") {
  Admin("PATCH", "shop", R"({"query_log":"typed"})");
  const Headers key_of_log = AsBearer(SignedKey(R"({"collection":"typed"})"));
  CHECK(Call("GET", "/api/v1/collections/typed/search?q=", {}, key_of_log).status == 403);
}

}  // namespace
}  // namespace trifecta::test
