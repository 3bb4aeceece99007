// The names of indexes, the aliases of `search`, and requests that guards must not stop.
#include <string>
#include <string_view>

#include "daemon/collections/catalog_keeper.h"
#include "storage/json/json_source.h"
#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {
namespace {

struct IndexRulesApi : IndexApi {
  static constexpr const char* kDrill =
      R"({"objectID":"1","name":"Drill","supplier":"Acme","sold":5,"cost":"secret"})";

  void Create(std::string_view fields) {
    Admin("PUT", "team-a",
          StrCat(R"({"type":"items","ranking":"weight","fields":{"id":"objectID",)", fields, "}}"));
  }
  void Load(std::string_view record = kDrill, std::string_view query = "") {
    Headers headers = AsBearer("full");
    headers.emplace_back("content-type", "application/x-ndjson");
    const net::Response response = Call(
        "POST", StrCat("/api/v1/collections/team-a/bulk?records=true", query), record, headers);
    REQUIRE_THAT(response.body, Catch::Contains(R"("rejected":0)"));
  }
  std::string Found(std::string_view query) {
    return std::string(JsonMember(Native(StrCat("team-a/search?q=", query)), "results"));
  }
  uint64_t Stale() { return Admin("GET", "team-a/derivation")["stale"].number(); }
  // The statuses of a write and of a search with a secured key that spell the index so.
  std::string Answers(std::string_view index) {
    const int written = Send("PUT", StrCat(index, "/1"), kDrill).status;
    credential = SecuredKeyOf(StrCat("restrictIndices=", index));
    const int searched = Send("POST", StrCat(index, "/query")).status;
    credential = "full";
    return StrCat(written, ' ', searched);
  }
};

TEST_CASE_METHOD(IndexRulesApi, "a stored index takes writes and secured keys only by its name") {
  SetAsRelease5(
      "team-a",
      {{"ranking", "relevance"},
       {"fields", std::string(net::kIndexFields)},
       {"tag_strings", "whole"},
       {"algolia", GENERATE(R"({"name":"Team-A"})", R"({"lower_case":true,"name":"Team-A"})")}});
  CHECK(Answers("Team-A") == "200 200");
  CHECK(Answers("team-a") == "400 403");
  Admin("PATCH", "team-a", R"({"algolia":{"lower_case":true,"name":"team-a"}})");
  CHECK(Answers("team-a") == "200 200");
}

TEST_CASE_METHOD(IndexRulesApi, "an index with capitals refuses its collection's name") {
  SECTION("if a write has created it") { Save({kDrill}); }
  SECTION("if its reach is reset") {
    Save({kDrill});
    Admin("PATCH", "team-a", R"({"key_reach":null})");
  }
  SECTION("if its collection was there before") {
    Create(R"("text":"name","value":"*")");
    Set(R"("hitsPerPage":5)");
  }
  SECTION("if a copy has created it") {
    Save({kDrill}, "tmp");
    Must("POST", "tmp/operation", R"({"operation":"copy","destination":"Team-A"})");
  }
  CHECK(Answers("team-a") == "400 403");
}

TEST_CASE_METHOD(IndexRulesApi, "by weight, search gives aliases that the value shows") {
  Create(R"("search":["name","supplier","cost"],"value":"*","hidden":["cost"])");
  Load();
  CHECK(Found("acme") == R"(["Drill"])");
  CHECK(JsonMember(Native("team-a/items/1"), "aliases") == R"(["Acme"])");
  CHECK(JsonMember(Native("team-a/items/1"), "details") == R"("Acme secret")");
  Load(R"({"objectID":"1","supplier":"Bolt"})", "&op=update");
  CHECK(Found("bolt") + Found("acme") == R"(["Drill"][])");
  Admin("PATCH", "team-a", R"({"ranking":"relevance"})");
  Load();
  CHECK(JsonMember(Native("team-a/items/1"), "aliases").empty());
}

TEST_CASE_METHOD(IndexRulesApi, "an item that a client has derived without aliases gets them") {
  Create(R"("search":["name","supplier"],"value":"*","hidden":["cost"])");
  Admin("PATCH", "team-a", R"({"ranking":"relevance"})");
  Load();
  const std::string item = Native("team-a/items/1?records=true");
  Admin("PATCH", "team-a", R"({"ranking":"weight"})");
  Admin("POST", "team-a/items", item);
  CHECK(Found("acme") == R"(["Drill"])");
}

TEST_CASE_METHOD(IndexRulesApi, "the items of an index become stale once to follow its ranking") {
  replication::Millis now = 0;
  daemon::CatalogKeeper keeper{&store, coordinator.get(), &coordinator->collections(),
                               [&now] { return now += 700'000; }};
  const auto stale_after_survey = [&] {
    for (int step = 0; step < 4; ++step) keeper.Step();
    return Stale();
  };
  Set(R"("searchableAttributes":["name","supplier"])");
  Save({kDrill});
  Admin("PATCH", "team-a", R"({"ranking":"weight"})");
  CHECK(stale_after_survey() == 1);
  Save({kDrill});
  CHECK(stale_after_survey() == 0);
  CHECK(Ids(R"("query":"acme")") == "1");
  Set(R"("searchableAttributes":["supplier","name"])");
  Save({kDrill});
  CHECK(stale_after_survey() == 0);
  Admin("PATCH", "team-a", R"({"ranking":"relevance"})");
  CHECK(Stale() == 1);
}

TEST_CASE_METHOD(IndexRulesApi, "a secured key may have no comparisons beside a filter") {
  Set(R"("attributesForFaceting":["n"])");
  SaveNumbered(3, "a");
  for (const char* filters : {"filters=n:1&numericFilters=[]", "numericFilters=&filters=n:1"}) {
    credential = SecuredKeyOf(StrCat("restrictIndices=Team-A&", filters));
    CHECK(Ids() == "1001");
  }
  for (const char* filters : {"numericFilters=[]", "numericFilters=[]&numericFilters=",
                              "filters=n:1&numericFilters=[[]]", "filters=n:1&facetFilters=[]"}) {
    credential = SecuredKeyOf(StrCat("restrictIndices=Team-A&", filters));
    CHECK_THAT(Refusal("POST", "Team-A/query"), Says("400", "restrict nothing"));
  }
}

TEST_CASE_METHOD(IndexRulesApi, "null removes fields that merely keep no records") {
  const auto [lists, status] = GENERATE(table<const char*, int>({
      {R"("discard":"*")", 200},
      {R"("discard":["*"])", 200},
      {R"("discard":["cost"])", 409},
      {R"("discard":"*","hidden":["cost"])", 409},
  }));
  Create(StrCat(R"("text":"name",)", lists));
  CHECK(
      Call("PATCH", "/api/v1/collections/team-a", R"({"fields":null})", AsBearer("full")).status ==
      status);
}

TEST_CASE_METHOD(IndexRulesApi, "close spellings and words with digits are found") {
  Admin("PUT", "team-a", R"({"type":"items","ranking":"relevance"})");
  for (const char* text : {"Mohammed", "Muhammad", "iPhone 15", "COVID-19"})
    Admin("POST", "team-a/items", StrCat(R"({"id":")", text, R"(","text":")", text, R"("})"));
  CHECK(Found("mohammed") == R"(["Mohammed","Muhammad"])");
  CHECK(Found("iphoen15") + Found("covdi-19") == R"(["iPhone 15"]["COVID-19"])");
}

}  // namespace
}  // namespace trifecta::test
