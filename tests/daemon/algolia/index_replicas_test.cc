// Sorted indexes and their replicas, on Algolia's routes.
#include <string>

#include "storage/base/text.h"
#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {
namespace {

constexpr std::string_view kCheapestFirst = R"*("ranking":["asc(price)","typo","exact"])*";

struct ReplicasApi : IndexApi {
  ReplicasApi() {
    Set(kCheapestFirst, "Team-Cheap");
    Set(R"*("replicas":["Team-Cheap","virtual(Team-Costly)"],"unretrievableAttributes":["cost"],)*"
        R"("attributesForFaceting":["brand"],"hitsPerPage":3)");
    Set(R"*("customRanking":["desc(cost)"])*", "Team-Costly");
    SaveShoes("Team-A");
  }
  void SaveShoes(std::string_view index) {
    Save({R"({"objectID":"a","name":"boot","brand":"x","price":30,"cost":111})",
          R"({"objectID":"b","name":"boot","brand":"x","price":10,"cost":222})",
          R"({"objectID":"c","name":"clog","brand":"y","price":20,"cost":333})",
          R"({"objectID":"d","name":"mule","brand":"y"})"},
         index);
  }
};

TEST_CASE_METHOD(ReplicasApi,
                 "a replica has the records and settings of its primary, in its own order") {
  CHECK(Ids() == "a b c");
  CHECK(Ids("", "Team-Cheap") == "b c a");
  CHECK(Ids(R"("page":1)", "Team-Cheap") == "d");
  CHECK(Ids(R"("query":"boot","optionalFilters":["brand:y"])", "Team-Cheap") == "b a");
  const JsonValue result = Query(R"("facets":["brand"])", "Team-Costly");
  CHECK(IdsOf(result) == "c b a");
  CHECK(result["nbHits"].number() == 4);
  CHECK(result["index"].string() == "Team-Costly");
  CHECK(result["facets"]["brand"]["x"].number() == 2);
  CHECK_THAT(Must("GET", "Team-Cheap/settings"), Catch::Contains(R"("primary":"Team-A")"));
}

TEST_CASE_METHOD(ReplicasApi, "the right to search the primary is needed, and is enough") {
  credential =
      GENERATE(SignedKey(R"({"collection":["team-a"]})"), SecuredKeyOf("restrictIndices=Team-A"));
  CHECK(Ids("", "Team-Costly") == "c b a");
  CHECK_THAT(Must("POST", "Team-Costly/query", R"({"getRankingInfo":true})"),
             !Catch::Contains("333"));
  credential = SignedKey(R"({"collection":["team-cheap"]})");
  CHECK(Send("POST", "Team-Cheap/query").status == 403);
  CHECK_THAT(Refusal("POST", "Team-Costly/query"), Says("403", "another collection"));
  CHECK(Send("POST", "absent/query").status == 403);
}

TEST_CASE_METHOD(ReplicasApi, "a key cannot search a replica that hides more than its primary") {
  Set(R"("unretrievableAttributes":["cost"])", "Team-Costly");
  Set(R"("unretrievableAttributes":["price"])", "Team-Cheap");
  credential = SignedKey(R"({"collection":["team-a"]})");
  CHECK(Ids("", "Team-Costly") == "c b a");
  CHECK_THAT(Refusal("POST", "Team-Cheap/query"), Says("403", "hides 'price'"));
}

TEST_CASE_METHOD(ReplicasApi, "the filters of a secured key apply in a replica") {
  credential = SecuredKeyOf("restrictIndices=Team-A&filters=brand%3Ax");
  CHECK(Ids("", "Team-Cheap") == "b a");
}

TEST_CASE_METHOD(ReplicasApi,
                 "listing or changing a replica needs the right to write both indexes") {
  token.Set(
      daemon::TokenLists{{"full"},
                         {},
                         {},
                         {"secret"},
                         *daemon::ParseScopedTokens("one write team-a\ntwo write team-cheap")});
  credential = "one";
  CHECK(Send("PUT", "Team-A/settings", R"({"replicas":["other"]})").status == 403);
  credential = "two";
  CHECK(Send("PUT", "Team-Cheap/settings", R"*({"ranking":["asc(cost)"]})*").status == 403);
  credential = "full";
  CHECK_FALSE(Exists("other"));
  CHECK(Ids("", "Team-Cheap") == "b c a");
}

TEST_CASE_METHOD(ReplicasApi, "a replica takes no records, on any route") {
  for (const char* path : {"Team-Cheap", "Team-Cheap/clear", "Team-Cheap/browse"})
    CHECK_THAT(Refusal("POST", path, "{}"), Says("400", "is a replica"));
  CHECK_THAT(
      Refusal("POST", "Team-A/operation", R"({"operation":"copy","destination":"Team-Cheap"})"),
      Says("400", "is a replica"));
  CHECK_THAT(
      Refusal("POST", "Team-Cheap/operation", R"({"operation":"move","destination":"Team-A"})"),
      Says("400", "is a replica"));
  CHECK(Call("POST", "/api/v1/collections/team-cheap/items", R"({"text":"a"})", AsBearer("full"))
            .status == 400);
  CHECK_THAT(Native("team-cheap/search?q="), Catch::Contains("is a replica"));
  CHECK(Ids() == "a b c");
}

TEST_CASE_METHOD(ReplicasApi, "an index with records or with a primary cannot become a replica") {
  SaveShoes("Team-B");
  CHECK_THAT(Refusal("PUT", "Team-A/settings", R"({"replicas":["Team-New","Team-B"]})"),
             Says("400", "has records"));
  CHECK_FALSE(Exists("Team-New"));
  CHECK_THAT(Refusal("PUT", "Team-B/settings", R"({"replicas":["Team-Cheap"]})"),
             Says("400", "another index"));
  CHECK_THAT(Refusal("PUT", "Team-B/settings", R"({"replicas":["Team-B"]})"),
             Says("400", "itself"));
  CHECK_THAT(Refusal("PUT", "Team-Cheap/settings", R"({"replicas":["Team-New"]})"),
             Says("400", "cannot have"));
  CHECK(Ids("", "Team-Cheap") == "b c a");
}

TEST_CASE_METHOD(ReplicasApi, "a move onto the primary keeps its replicas and their numbers") {
  Save({R"({"objectID":"x","price":2})", R"({"objectID":"y","price":1})"}, "Team-Tmp");
  if (GENERATE(false, true)) Set(R"("hitsPerPage":5)", "Team-Tmp");
  Must("POST", "Team-Tmp/operation", R"({"operation":"move","destination":"Team-A"})");
  CHECK(Ids("", "Team-Cheap") == "y x");
}

TEST_CASE_METHOD(ReplicasApi,
                 "a copy of the primary has no replicas, and the primary cannot move") {
  Must("POST", "Team-A/operation", R"({"operation":"copy","destination":"Team-B"})");
  CHECK_THAT(Must("GET", "Team-B/settings"), !Catch::Contains("replicas"));
  CHECK_THAT(Refusal("POST", "Team-A/operation", R"({"operation":"move","destination":"Team-B"})"),
             Says("400", "has replicas"));
}

TEST_CASE_METHOD(ReplicasApi,
                 "a replica is dropped with its place in the list, or with its primary") {
  Set(R"("replicas":["Team-Cheap"])");
  CHECK_FALSE(Exists("Team-Costly"));
  CHECK_THAT(Fields(), Catch::Contains(R"("numbers":["price","brand","*"])"));
  Must("DELETE", "Team-A");
  CHECK_FALSE(Exists("Team-Cheap"));
}

TEST_CASE_METHOD(ReplicasApi,
                 "a replica finds nothing in a new index with the name of its primary") {
  Admin("DELETE", "team-a");
  SaveShoes("Team-A");
  CHECK(Send("POST", "Team-Cheap/query").status == 404);
}

TEST_CASE_METHOD(ReplicasApi,
                 "sort keys in ranking sort before the text's criteria, and break ties after") {
  Set(kCheapestFirst, "Team-B");
  SaveShoes("Team-B");
  CHECK(Ids("", "Team-B") == "b c a d");
  Set(R"*("ranking":["typo","exact","desc(cost)"],"customRanking":["asc(price)"])*", "Team-B");
  CHECK_THAT(Fields("team-b"), Catch::Contains(R"("order":["-cost","price"])"));
}

TEST_CASE_METHOD(ReplicasApi, "an empty search of an index that is sorted by a text gets 400") {
  Set(R"*("ranking":["asc(name)"])*", "Team-B");
  CHECK(Ids("", "Team-B").empty());
  SaveShoes("Team-B");
  CHECK_THAT(Refusal("POST", "Team-B/query", "{}"), Says("400", "sorting by text"));
}

}  // namespace
}  // namespace trifecta::test
