// Filters of real size, by id and by undeclared numbers; and what a back end needs to page and
// write.
#include <string>
#include <vector>

#include "storage/base/text.h"
#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {
namespace {

using Catch::Contains;

// `head` and each number from `first` on, joined by `separator`.
std::string NumberedFilters(std::string_view head, size_t first, size_t count,
                            std::string_view separator) {
  std::vector<std::string> all;
  for (size_t n = first; n < first + count; ++n) all.push_back(StrCat(head, n));
  return StrJoin(all, separator);
}

struct FiltersApi : IndexApi {
  FiltersApi() {
    Set(R"("attributesForFaceting":["group"],"unretrievableAttributes":["cost"])");
    SaveNumbered(20, "lamp");
  }
  uint64_t Hits(std::string_view filters) {
    return Query(StrCat(R"("filters":")", filters, '"'))["nbHits"].number();
  }
  std::string Refused(std::string_view filters, std::string_view route = "query") {
    return Refusal("POST", StrCat("Team-A/", route), StrCat(R"({"filters":")", filters, "\"}"));
  }
  net::Response Get(std::string_view query, std::string_view bearer = "full") {
    return Call("GET", StrCat("/api/v1/collections/team-a/search?", query), {}, AsBearer(bearer));
  }
  net::Response Post(std::string_view form, Headers headers = AsBearer("full")) {
    return Call("POST", "/api/v1/collections/team-a/search", form, std::move(headers));
  }
  net::Response Put(std::string_view target, std::string_view record) {
    return Call("PUT", StrCat("/api/v1/collections/", target, "?records=true"), record,
                AsBearer("full"));
  }
  static std::string IdsIn(const net::Response& response) {
    const JsonValue page = Json(response);
    std::vector<std::string_view> ids;
    for (const JsonValue& item : page["items"].array()) ids.push_back(item["id"].string());
    return StrJoin(ids, " ");
  }

  const std::string visitor = SignedKey(R"({"collection":["team-a"],"tags":["group=1"]})");
};

TEST_CASE_METHOD(FiltersApi, "a search and a deletion take 1,000 tags, ids or comparisons") {
  const auto [head, first, separator] =
      GENERATE(table<const char*, size_t, const char*>({{"group:", 2, " OR "},
                                                        {"group=", 2, " OR "},
                                                        {"n=", 10, " OR "},
                                                        {"objectID:", 1010, " OR "},
                                                        {"NOT group:", 2, " AND "},
                                                        {"NOT objectID:", 1010, " AND "},
                                                        {"n!=", 10, " AND "}}));
  CHECK(Hits(NumberedFilters(head, first, 1'000, separator)) == 10);
  for (const char* route : {"query", "deleteByQuery", "browse"}) {
    CHECK_THAT(Refused(NumberedFilters(head, first, 1'001, separator), route),
               Says("400", "more than 1000"));
    CHECK_THAT(Refused(NumberedFilters(head, first, 30'000, separator), route),
               Says("400", "more than 1000"));
  }
  Must("POST", "Team-A/deleteByQuery",
       StrCat(R"({"filters":")", NumberedFilters(head, first, 1'000, separator), "\"}"));
  CHECK(Hits("") == 10);
}

TEST_CASE_METHOD(FiltersApi, "the filters of a key do not count toward those of a request") {
  credential = SecuredKeyOf("restrictIndices=Team-A&filters=" +
                            NumberedFilters("objectID:", 1000, 12, " OR "));
  CHECK(Hits(NumberedFilters("group:", 2, 1'000, " OR ")) == 2);
}

TEST_CASE_METHOD(FiltersApi, "objectID selects ids, and OR joins it with nothing else") {
  CHECK(Ids(R"("facetFilters":[["objectID:1003","objectID:1001","objectID:none"]])") ==
        "1001 1003");
  CHECK(Hits("(objectID:1001 OR objectID:1007) AND group:1") == 1);
  CHECK(Hits("objectID:1001 AND objectID:1002") == 0);
  CHECK(Hits(StrCat("objectID:", std::string(2'000, 'x'))) == 0);
  CHECK_THAT(Refused("objectID:1001 OR group:1"), Says("400", "only with objectID"));
  CHECK_THAT(Refused("objectID:1001 OR NOT objectID:1002"), Says("400", "only with objectID"));
}

TEST_CASE_METHOD(FiltersApi,
                 "every number of an index can be compared, unless its settings list some") {
  Save({R"({"objectID":"x","name":"a","stock":{"berlin":[0,3]},"new":true,"sku":"5"})"});
  CHECK(Hits("stock.berlin > 2") == 1);
  CHECK(Hits("stock.berlin:1 TO 2") == 0);
  CHECK(Hits("new=1") == 1);
  CHECK(Hits("sku=5") == 0);
  CHECK(Hits("unknown>0") == 0);
  CHECK(IdsIn(Get("range=stock.berlin=3..")) == "x");
  CHECK_THAT(Get("id=x").body, !Contains("numbers"));
  for (const char* query : {"sort=n", "stats=n"}) CHECK(Get(query).status == 400);
  const std::string setting = GENERATE("numericAttributesForFiltering", "numericAttributesToIndex");
  Set(StrCat('"', setting, R"(":["n"])"));
  SaveNumbered(20, "lamp");
  CHECK(Hits("n<3") == 3);
  CHECK_THAT(Refused("new=1"), Says("400", "new"));
}

TEST_CASE_METHOD(FiltersApi, "a key cannot compare a hidden path, whether or not records have it") {
  Save({R"({"objectID":"x","name":"a","cost":{"net":4}})"});
  CHECK(Hits("cost.net=4") == 1);
  credential = SecuredKeyOf("restrictIndices=Team-A&filters=cost.net<5");
  CHECK(Hits("") == 1);
  for (const char* filter : {"cost.net=4", "cost>1", "COST.gross>1"})
    CHECK_THAT(Refused(filter), Says("403", "hides"));
}

TEST_CASE_METHOD(FiltersApi,
                 "undeclared numbers follow merges, patches and items that are written back") {
  Must("POST", "Team-A/1000/partial", R"({"n":50})");
  Admin("PATCH", "team-a/items/1001", R"({"text":"Desk"})");
  Admin("POST", "team-a/items", Native("team-a/items/1002?records=true"));
  CHECK(Ids(R"("filters":"n<3 OR n=50")") == "1000 1001 1002");
  CHECK(Hits("n=0") == 0);
}

TEST_CASE_METHOD(FiltersApi, "all numbers require the whole record as the value") {
  const net::Response refusal =
      Call("PUT", "/api/v1/collections/team-b",
           R"({"type":"items","fields":{"text":"name","numbers":["*"]}})", AsBearer("full"));
  CHECK(refusal.status == 422);
  CHECK_THAT(refusal.body, Contains("requires"));
}

TEST_CASE_METHOD(FiltersApi, "offset skips results within the reach of its caller") {
  CHECK(IdsIn(Get("offset=18&limit=5")) == "1018 1019");
  CHECK(IdsIn(Get("offset=2&limit=1&distinct_tag=group")) == "1010");
  CHECK(IdsIn(Get("limit=1&after=" +
                  net::PercentEncode(Json(Get("offset=3&limit=2"))["next"].string()))) == "1005");
  CHECK(IdsIn(Get("offset=30")).empty());
  CHECK_THAT(Native("queries/search?offset=1&weights=true"),
             Contains(R"({"results":[],"weights":[])"));
  for (const char* query : {"offset=991", "offset=-1", "offset=x", "offset=1&after=0:0:0:4:1000"})
    CHECK_THAT(StrCat(Get(query).status, Get(query).body), Says("400", "offset"));
  Admin("PATCH", "team-a", R"({"key_reach":4})");
  CHECK(IdsIn(Get("offset=3&limit=1", visitor)) == "1008");
  CHECK(Get("offset=3&limit=2", visitor).status == 403);
}

TEST_CASE_METHOD(FiltersApi, "id may be repeated in a search, and nowhere else") {
  CHECK(IdsIn(Get("id=1003&id=1007&id=1003&id=none")) == "1003 1007");
  CHECK(IdsIn(Get("id=1003&id=1007", visitor)) == "1007");
  CHECK(Call("DELETE", "/api/v1/collections/team-a/items?id=1003&id=1007", {}, AsBearer("full"))
            .status == 400);
}

TEST_CASE_METHOD(FiltersApi, "a search by POST takes a form, with the rights of GET") {
  CHECK(Post("q=lamp&limit=2&facet=group").body == Get("q=lamp&limit=2&facet=group").body);
  CHECK(IdsIn(Post(NumberedFilters("id=", 1019, 1'000, "&"), AsBearer("reader"))) == "1019");
  for (const size_t count : {501, 9'000}) {
    const net::Response refusal =
        Post(NumberedFilters("id=", 0, count, "&") + NumberedFilters("&tag=a=", 0, 500, ""));
    CHECK_THAT(StrCat(refusal.status, refusal.body), Says("400", "1000"));
  }
  CHECK(IdsIn(Post("limit=1&key=" + visitor, foreign_page)) == "1005");
  CHECK(IdsIn(Post("limit=1&key=" + visitor)) == "1005");
  CHECK(Post("after=0:0:0:4:1000", AsBearer(visitor)).status == 403);
  CHECK(Post("key=" + key, {}).status == 403);
  CHECK(Post("q=lamp", {}).status == 401);
  CHECK(Post("key=a.b.c", {}).status == 401);
  CHECK(Post("q=a&q=b").status == 400);
  CHECK(
      Post("{}", {{"authorization", "Bearer full"}, {"content-type", "application/json"}}).status ==
      415);
}

TEST_CASE_METHOD(FiltersApi,
                 "a search refuses an unknown parameter, but not those that pages add") {
  for (const char* query : {"filter=a", "tag[]=a", "query=z", "%ff"})
    CHECK(Get(query).status == 400);
  CHECK_THAT(Get("tags=team%3Dred").body, Contains("did you mean 'tag'?"));
  CHECK(Get("q=lamp&_=1&_type=query&term=lamp&utm_source=a").body == Get("q=lamp").body);
  CHECK_THAT(Native("queries/search?id=1"), Contains(R"("status":400)"));
}

TEST_CASE_METHOD(FiltersApi, "PUT writes one record, with a true status") {
  Admin(
      "PUT", "team-b",
      R"({"type":"items","fields":{"id":"sku","text":"name","weight":"sales","tags":["brand"]}})");
  CHECK(Put("team-b/items/7", R"({"sku":7,"name":"Saw","brand":"Acme"})").body ==
        R"({"id":"7","created":true})");
  CHECK(Put("team-b/items/7", R"({"name":"Axe","sales":3})").body ==
        R"({"id":"7","created":false})");
  CHECK(Put("team-b/items/8", R"({"sku":7,"name":"Pick"})").status == 400);
  CHECK(Put("team-b/items/7", "{").status == 400);
  for (const char* rejected : {R"({"sku":7})", R"({"sku":7,"name":"Pick","sales":-1})", "[]"})
    CHECK(Put("team-b/items/7", rejected).status == 422);
  CHECK_THAT(Native("team-b/search"), Contains("Axe") && !Contains("Pick"));
  CHECK_THAT(
      Put("team-b/items/9", StrCat(R"({"name":"a","brand":")", std::string(2'000, 'b'), "\"}"))
          .body,
      Contains(R"("notes":[)"));
  CHECK(Put("shop/items/1", R"({"name":"a"})").status == 400);
  CHECK(Put("team-none/items/1", R"({"name":"a"})").status == 404);
}

TEST_CASE_METHOD(FiltersApi, "fields whose details will not be searched get a note") {
  const std::string fields = R"("fields":{"id":"sku","text":"name","details":["brand"]}})";
  CHECK_THAT(
      std::string(Admin("PUT", "team-b", R"({"type":"items","ranking":"weight",)" + fields)["notes"]
                      .array()
                      .at(0)
                      .string()),
      Contains(R"("ranking":"relevance")"));
  CHECK(Admin("PATCH", "team-b", R"({"ranking":"relevance",)" + fields)["notes"].is_null());
}

}  // namespace
}  // namespace trifecta::test
