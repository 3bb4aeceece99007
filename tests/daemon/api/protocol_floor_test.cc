// A node whose cluster has no majority, and so still has the ring of an older release.
#include <string>

#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {
namespace {

struct BelowFloor : IndexApi {
  BelowFloor() {
    Admin("PUT", "team-a",
          R"({"type":"items","fields":{"id":"id","text":"name","numbers":["price"]}})");
    Admin("POST", "team-a/items", R"({"id":"1","text":"Lamp","tags":["a=b"],"weight":1})");
    generation = Admin("POST", "team-a/generations")["generation"].string();
    UseProtocol(static_cast<net::ProtocolVersion>(GENERATE(range(2, int{net::kProtocolFloor}))));
  }
  net::Response Ask(std::string_view method, std::string_view target, std::string_view body = {}) {
    Headers headers = AsBearer("full");
    headers.emplace_back("content-type", "application/json");
    return Call(method, StrCat("/api/v1/collections/", target), body, headers);
  }
  std::string Stored() {
    return Words(kCatalogLead) + Words(kCollectionsLead) + Words(kSynonymsLead) + Native("team-a") +
           Native("team-a/items/1");
  }

  std::string generation;
};

TEST_CASE_METHOD(BelowFloor, "below the floor, every read is served") {
  for (const char* target : {"team-a", "team-a/items/1", "team-a/synonyms", "team-a/pins",
                             "team-a/derivation", "team-a/tags?name=a", "team-a/search?sort=price"})
    CHECK(Ask("GET", target).status == 200);
  const net::Response found =
      Ask("GET", "team-a/search?q=lanp&ranking=relevance&not_tag=c&facet=a&total=true");
  CHECK(Json(found)["total"].number() == 1);
}

TEST_CASE_METHOD(BelowFloor,
                 "below the floor, a put is served if the ring's protocol can store it") {
  CHECK(Ask("POST", "team-a/items", R"({"id":"2","text":"Desk","weight":1})").status == 200);
  CHECK(Ask("DELETE", "team-a/items/2").status == 200);
  CHECK(Ask("POST", "team-a/items", R"({"text":"Desk","weight":1,"numbers":{"n":1}})").status ==
        503);
}

TEST_CASE_METHOD(BelowFloor, "below the floor, updates and changes of collections store nothing") {
  const std::string stored = Stored();
  for (const net::Response& response :
       {Ask("PATCH", "team-a/items/1", R"({"text":"Desk"})"),
        Ask("POST", "team-a/items", R"({"id":"1","increment":1})"),
        Ask("POST", "team-a/bulk?records=true", R"([{"id":"1","name":"Desk"}])"),
        Ask("PATCH", "team-a", R"({"clicks":true})"), Ask("PUT", "team-b"), Ask("DELETE", "team-a"),
        Ask("PUT", "team-b/words/a"), Ask("PUT", "team-a/synonyms", R"({"synonyms":[["a","b"]]})"),
        Ask("POST", "team-a/generations?temporary=true"),
        Ask("POST", "team-a/publish", StrCat(R"({"generation":")", generation, R"("})"))})
    CHECK(ProblemOf(response) == "503 unavailable");
  CHECK(Send("POST", "New", "{}").status == 503);
  CHECK(Stored() == stored);
}

}  // namespace
}  // namespace trifecta::test
