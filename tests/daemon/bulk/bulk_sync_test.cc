// A bulk request with `sync`, which also deletes the items that its body lacks.
#include <string>

#include "tests/daemon/api/kept_fixture.h"

namespace trifecta::test {
namespace {

struct SyncApi : KeptApi {
  SyncApi() {
    Post("team-a/bulk?records=true", "sku,name\n1,Lamp\n2,Desk\n3,Chair\n4,Rug\n");
    Post("team-a/items", R"({"id":"1","increment":7})", "application/json");
  }

  // "unlisted deleted".
  std::string Sync(std::string_view rows, std::string_view how = "true") {
    const net::Response response =
        Post(StrCat("team-a/bulk?records=true&sync=", how), StrCat("sku,name\n", rows));
    return StrCat(Part(response, "unlisted"), ' ', Part(response, "deleted"));
  }
  std::string Texts() { return std::string(JsonMember(Get("team-a/search?q="), "results")); }
};

TEST_CASE_METHOD(SyncApi,
                 "a sync adds its rows, deletes the other items, and keeps counted weights") {
  context.batch_words = GENERATE(1, 100);
  CHECK(Sync("1,Floor Lamp\n2,Desk\n5,Sofa\n") == "2 2");
  CHECK(Texts() == R"(["Floor Lamp","Desk","Sofa"])");
  CHECK(JsonMember(Get("team-a/items/1"), "weight") == "7");
}

TEST_CASE_METHOD(
    SyncApi,
    "a sync deletes nothing after a rejected row, or if all items would go, unless it is forced") {
  const auto [rows, unlisted] = GENERATE(table<const char*, int>(
      {{"1,Lamp\n2,Desk\n3,Chair\n4,\n", 1}, {"5,a\n6,b\n7,c\n8,d\n", 4}, {"", 4}}));
  CHECK(Sync(rows) == StrCat(unlisted, " 0"));
  CHECK_THAT(Texts(), Catch::Contains("Rug"));
  CHECK(Sync(rows, "force") == StrCat(unlisted, ' ', unlisted));
  CHECK_THAT(Texts(), !Catch::Contains("Rug"));
}

TEST_CASE_METHOD(SyncApi, "a sync whose body breaks off, or that stops at a row, deletes nothing") {
  CHECK(Post("team-a/bulk?records=true&sync=force", R"([{"sku":1,"name":"Lamp"},{"sku")").status ==
        400);
  CHECK(
      Post("team-a/bulk?records=true&sync=force&on_error=stop", "sku,name\n1,Lamp\n2,\n").status ==
      422);
  CHECK(Texts() == R"(["Lamp","Rug","Desk","Chair"])");
}

TEST_CASE_METHOD(SyncApi, "items with numbered ids take a sync, but no further rows") {
  Admin("PUT", "bolts",
        R"({"type":"items","fields":{"id":"name","text":"name","number_repeats":true}})");
  const std::string file = "name,size\nBolt,4\nBolt,5\nNut,4\n";
  CHECK(Part(Post("bolts/bulk?records=true", file + "Bolt,6\n"), "added") == "4");
  CHECK(Post("bolts/bulk?records=true", file).status == 400);
  const net::Response synced = Post("bolts/bulk?records=true&sync=true", file);
  CHECK(Part(synced, "existing") == "3");
  CHECK(Part(synced, "deleted") == "1");
}

TEST_CASE_METHOD(SyncApi, "a sync is refused for anything but an add") {
  const net::Response response = Post(
      GENERATE("team-a/bulk?op=increment&sync=true", "team-a/bulk?records=true&op=delete&sync=true",
               "team-a/bulk?records=true&sync=yes"),
      "sku,name\n1,Lamp\n", "text/csv");
  CHECK(response.status == 400);
  CHECK_THAT(response.body, Catch::Contains("sync"));
}

TEST_CASE_METHOD(SyncApi, "a sync of words deletes the others, only in its own collection") {
  const std::string path = GENERATE("/api/v1", "/api/v1/collections/fruit");
  Headers headers = AsBearer("full");
  headers.emplace_back("content-type", "text/plain");
  const auto post = [&](std::string_view query, std::string_view body) {
    return Call("POST", StrCat(path, "/bulk", query), body, headers);
  };
  CHECK(Part(post("?sync=true", "apple\t5\npear\nplum\n"), "added") == "3");
  CHECK(ProblemOf(post("?sync=true", "fig\n")) == "409 too_much_loss");
  CHECK(Part(post("?sync=true", "apple\nfig\npear\n"), "deleted") == "1");
  CHECK(Call("GET", path + "/search?q=&weights=true", {}, AsBearer("full")).body ==
        R"({"results":["apple","fig","pear"],"weights":[5,0,0]})");
  CHECK(Texts() == R"(["Lamp","Rug","Desk","Chair"])");
}

TEST_CASE_METHOD(SyncApi, "a sync deletes an item whose version is ahead of the wall clock") {
  REQUIRE(clock->SkipAhead(1).ok());  // as a restart does, by less
  Post("team-a/bulk?records=true", "sku,name\n4,Rug\n");
  CHECK(Sync("1,Lamp\n2,Desk\n3,Chair\n") == "1 1");
}

}  // namespace
}  // namespace trifecta::test
