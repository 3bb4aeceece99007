// A bulk request with `dry_run`, which counts what its body would do.
#include <string>

#include "tests/daemon/api/kept_fixture.h"

namespace trifecta::test {
namespace {

struct DryRunApi : KeptApi {
  DryRunApi() {
    context.batch_words = GENERATE(1, 100);
    Post("team-a/bulk?records=true", "sku,name,cost\n1,Lamp,3\n2,Desk,4\n3,Chair,5\n4,Rug,6\n");
    Post("team-a/items", R"({"id":"1","increment":7})", "application/json");
    Post("fruit/bulk", "apple\t5\npear\nplum\n");
    Post("fruit/words", R"({"word":"pear","value":{"a":1}})", "application/json");
  }

  // "added changed unlisted". Checks that nothing is stored.
  std::string Counts(std::string_view target, std::string_view body) {
    const auto everything = [this] {
      return StrCat(Get("team-a/export?records=true"), Get("fruit/export?weights=true"), Get("new"),
                    Get("team-a"), Call("GET", "/api/v1/count", {}, AsBearer("full")).body);
    };
    const std::string before = everything();
    last = Post(StrCat(target, "&dry_run=true"), body);
    CAPTURE(last.body);
    CHECK(last.status == 200);
    CHECK(everything() == before);
    return StrCat(Part(last, "added"), ' ', Part(last, "changed"), ' ', Part(last, "unlisted"));
  }

  net::Response last;
};

TEST_CASE_METHOD(DryRunApi,
                 "a dry run counts the items that a sync then adds, changes and deletes") {
  const std::string rows = "sku,name,cost\n1,Lamp,3\n2,Desk,9\n3,Stool,5\n5,Sofa,7\n";
  CHECK(Counts("team-a/bulk?records=true&sync=true", rows) == "1 2 1");
  CHECK(Part(last, "examples") == R"(["2","3","5"])");
  CHECK(Part(last, "too_much_loss").empty());
  CHECK(Part(Post("team-a/bulk?records=true&sync=true", rows), "deleted") == "1");
  CHECK(Counts("team-a/bulk?records=true&sync=true", rows) == "0 0 0");
}

TEST_CASE_METHOD(DryRunApi, "a dry run tells of a loss that the sync would refuse") {
  CHECK(Counts("team-a/bulk?records=true&sync=true", "sku,name,cost\n9,Sofa,7\n") == "1 0 4");
  CHECK(Part(last, "too_much_loss") == "true");
}

TEST_CASE_METHOD(DryRunApi, "a dry run of a merge counts only the rows that differ") {
  CHECK(Counts("team-a/bulk?records=true&op=update", "sku,cost\n1,3\n2,8\n9,1\n") == "0 1 ");
  CHECK(Part(last, "missing") == "1");
}

TEST_CASE_METHOD(DryRunApi,
                 "a dry run with other fields counts the items that they derive otherwise") {
  const std::string rows = "sku,name,cost\n2,Desk,4\n3,Chair,5\n4,Rug,6\n";
  const std::string target =
      R"(team-a/bulk?records=true&sync=true&fields={"id":"sku","text":"name")";
  CHECK(Counts(target + '}', rows) == "0 0 1");
  CHECK(Counts(target + R"(,"value":["cost"]})", rows) == "0 3 1");
}

TEST_CASE_METHOD(DryRunApi, "in a dry run, a word keeps its parts, and counts once if it repeats") {
  CHECK(Counts("fruit/bulk?sync=true", "apple\npear\nfig\nfig\n") == "1 0 1");
  CHECK(Counts("fruit/bulk?op=add", "apple\t5\npear\t2\npear\t2\n") == "0 1 ");
}

TEST_CASE_METHOD(DryRunApi, "a dry run neither adds nor changes what is blocked") {
  Post("fruit/words", R"({"word":"plum","blocked":true})", "application/json");
  CHECK(Counts("fruit/bulk?op=add", "plum\t9\n") == "0 0 ");
  CHECK(Part(last, "blocked") == "1");
}

TEST_CASE_METHOD(DryRunApi,
                 "a dry run creates no collection, and reads no other one in its place") {
  Call("POST", "/api/v1/words", R"({"word":"1"})", AsBearer("full"));
  CHECK(Counts("new/bulk?sync=true", "1\n2\n") == "2 0 ");
  CHECK(Counts(R"(new/bulk?records=true&fields={"id":"sku","text":"name"})",
               "sku,name\n1,Lamp\n2,\n") == "1 0 ");
  CHECK(Part(last, "rejected") == "1");
}

TEST_CASE_METHOD(KeptApi, "a refused file has the finding that says why") {
  const net::Response response = Post("fruit/bulk", "apple\t5\napple\t6\n");
  CHECK(response.status == 400);
  CHECK_THAT(Part(response, "findings"), Catch::Contains(R"("refuses":true,"role":"increment")"));
}

TEST_CASE_METHOD(KeptApi, "a preview tells whether words would take all of the file") {
  const auto [file, words] =
      GENERATE(table<const char*, const char*>({{"name\napple\npear\n", "true"},
                                                {"apple\t3\npear\t4\n", "true"},
                                                {"word,weight\napple,3\npear,4\n", "true"},
                                                {R"(["apple","pear"])", "true"},
                                                {"id,name\n1,Lamp\n2,Desk\n", ""},
                                                {R"([{"id":1,"title":"Kettle"}])", ""}}));
  CAPTURE(file);
  CHECK(Part(Post("new/preview", file), "words") == words);
}

TEST_CASE_METHOD(KeptApi, "a counted search tells a key its reach, and which numbers are dates") {
  SetFields(R"({"id":"sku","text":"name","numbers":["day","price"],)"
            R"("styles":{"day":{"date":"ymd"}}})");
  Post("team-a/bulk?records=true", "sku,name,day,price\n1,Lamp,2026-03-01,5\n");
  const net::Response counted =
      AsVisitor("GET", "/api/v1/collections/team-a/search?q=&stats=day&stats=price");
  CHECK(Part(counted, "reach") == "100");
  CHECK(Part(counted, "dates") == R"(["day"])");
  CHECK(JsonMember(Get("team-a/search?q=&total=true"), "reach").empty());
}

}  // namespace
}  // namespace trifecta::test
