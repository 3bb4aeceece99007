// Changes of settings that meet others, and generations that bring their own or are abandoned.
#include <atomic>
#include <future>
#include <string>
#include <vector>

#include "daemon/catalog/dead_generations.h"
#include "daemon/catalog/unpublished.h"
#include "daemon/collections/catalog_keeper.h"
#include "storage/json/json_source.h"
#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {
namespace {

struct SettingsApi : IndexApi {
  SettingsApi() {
    Admin("PUT", "team-b", R"({"type":"items","fields":{"id":"sku","text":"name"}})");
  }

  net::Response Ask(std::string_view method, std::string_view target, std::string_view body = {},
                    const std::optional<std::string>& if_match = std::nullopt) {
    Headers headers = AsBearer("full");
    headers.emplace_back("content-type", "application/json");
    if (if_match) headers.emplace_back("if-match", *if_match);
    return Call(method, StrCat("/api/v1/collections/team-b", target), body, headers);
  }
  std::string Tag() {
    for (const auto& [name, value] : Ask("GET", "").headers) {
      if (name == "ETag") return value;
    }
    return "";
  }
  // A generation with one item.
  std::string Stage(std::string_view query = "", std::string_view settings = "") {
    const std::string generation(
        Admin("POST", StrCat("team-b/generations", query), settings)["generation"].string());
    REQUIRE(Write(generation) == 200);
    return generation;
  }
  int Write(std::string_view generation) {
    return Ask("POST", StrCat("/bulk?records=true&generation=", generation),
               R"([{"sku":"1","ean":"e1","name":"Drill"}])")
        .status;
  }
  net::Response Publish(std::string_view generation, std::string_view more = "",
                        const std::optional<std::string>& if_match = std::nullopt) {
    return Ask("POST", "/publish", StrCat(R"({"generation":")", generation, '"', more, '}'),
               if_match);
  }
  uint64_t Count() { return Admin("GET", "team-b")["count"].number(); }
  void FailFromWrite(int step) {
    writes = 0;
    store.BeforeWrite([this, step] {
      if (++writes == step) store.FailWrites({StatusCode::kUnavailable, "killed"});
    });
  }
  void Recover() {
    store.BeforeWrite(nullptr);
    store.FailWrites({});
    daemon::CatalogKeeper(&store, coordinator.get(), &coordinator->collections(), [] {
      return replication::Millis{0};
    }).Step();
  }

  const std::string by_ean = R"("fields":{"id":"ean","text":"name"})";
  std::atomic<int> writes = 0;
};

TEST_CASE_METHOD(SettingsApi,
                 "If-Match refuses a change if any setting has changed since its ETag") {
  const std::string first = Tag();
  Admin("POST", "team-b/items", R"({"text":"a"})");
  CHECK(Ask("PATCH", "", R"({"clicks":false})", first).status == 200);
  CHECK(Ask("PATCH", "", R"({"clicks":true})", R"("other", )" + first).status == 200);
  for (const std::string& stale : {first, std::string(), "W/" + Tag()}) {
    const net::Response refused = Ask("PATCH", "", R"({"language":"de"})", stale);
    CHECK(refused.status == 412);
    CHECK(Json(refused)["code"].string() == "precondition_failed");
  }
  CHECK(Admin("GET", "team-b")["language"].is_null());
  CHECK(Ask("PATCH", "", R"({"language":"de"})", "*").status == 200);
}

TEST_CASE_METHOD(SettingsApi, "concurrent changes of fields lose no hidden path") {
  for (int round = 0; round < 20; ++round) {
    const std::string path = StrCat("secret", round);
    auto other = std::async(std::launch::async, [&] {
      return coordinator->collections()
          .Change("team-b", {{{"fields", StrCat(R"({"text":"t)", round, R"("})")}}}, {})
          .ok();
    });
    Admin("PATCH", "team-b", StrCat(R"({"fields":{"text":"name","hidden":[")", path, R"("]}})"));
    REQUIRE(other.get());
    CHECK_THAT(Fields("team-b"), Catch::Contains(path));
  }
}

TEST_CASE_METHOD(SettingsApi, "a change that was decided by a node that failed precedes the next") {
  FailFromWrite(2);
  CHECK(Ask("PATCH", "", R"({"fields":{"text":"name","hidden":["cost"]}})").status == 503);
  store.BeforeWrite(nullptr);
  store.FailWrites({});
  Admin("PATCH", "team-b", R"({"fields":{"text":"title"}})");
  CHECK(Fields("team-b") == R"({"hidden":["cost"],"text":"title"})");
}

TEST_CASE_METHOD(SettingsApi, "null gives a setting the value of a new collection") {
  const std::string fresh = Native("team-b");
  Admin("PATCH", "team-b", R"({"records":false,"tolerance":"wide","tag_strings":"whole"})");
  Admin("PATCH", "team-b", R"({"records":null,"tolerance":null,"tag_strings":null})");
  CHECK(Native("team-b") == fresh);
  Admin("PATCH", "team-b", R"({"fields":{"text":"a","tags":["b"]},"tag_strings":"split"})");
  CHECK(Admin("PATCH", "team-b", R"({"tag_strings":null})")["tag_strings"].string() == "whole");
  CHECK(Admin("PUT", "team-c", R"({"type":"items","records":null})")["records"].boolean());
}

TEST_CASE_METHOD(SettingsApi, "null does not remove fields that hide a path") {
  Admin("PATCH", "team-b", R"({"fields":{"text":"name","hidden":["cost"]}})");
  CHECK(Ask("PATCH", "", R"({"fields":null})").status == 409);
  Admin("PATCH", "team-b", R"({"fields":{"text":"name","hidden":[]}})");
  CHECK(Admin("PATCH", "team-b", R"({"fields":null})")["fields"].is_null());
}

TEST_CASE_METHOD(SettingsApi,
                 "Algolia's settings remove only the paths that they alone have added") {
  const bool owner_is_first = GENERATE(true, false), moves = GENERATE(true, false);
  Save({R"({"objectID":"1","name":"Drill"})"});
  const auto reindex = [&](std::string_view hidden) {
    Set(StrCat(R"("unretrievableAttributes":)", hidden), moves ? "tmp" : "Team-A");
    if (moves)
      Must("POST", "tmp/operation?force=true", R"({"operation":"move","destination":"Team-A"})");
  };
  if (!owner_is_first) reindex(R"(["cost"])");
  Admin("PATCH", "team-a",
        R"({"fields":{"id":"objectID","text":"name","value":"*","hidden":["cost"]}})");
  reindex(R"(["cost","n"])");
  reindex("[]");
  CHECK(JsonMember(Fields(), "hidden") == R"(["cost"])");
}

TEST_CASE_METHOD(SettingsApi,
                 "the fields of a publish take effect with its generation, or neither") {
  const std::string before = Fields("team-b");
  const std::string generation = Stage("?temporary=true", '{' + by_ean + '}');
  CHECK(Fields("team-b") == before);
  const int step = GENERATE(range(1, 6));
  FailFromWrite(step);
  const int status = Publish(generation, ',' + by_ean).status;
  Recover();
  CAPTURE(step, status);
  CHECK((Fields("team-b") != before) == (Count() == 1));
  if (step == 5) CHECK(status == 200);  // so the steps cover all writes
  CHECK(Publish(generation, ',' + by_ean).status == 200);
  CHECK(Ask("GET", "/items/e1").status == 200);
  CHECK(Native("team-b/derivation").starts_with(R"({"done":true,"stale":0)"));
}

TEST_CASE_METHOD(SettingsApi,
                 "items are stale if their publish lacks the fields that derived them") {
  const std::string generation = Stage("?temporary=true", '{' + by_ean + '}');
  CHECK(Publish(generation).status == 200);
  CHECK(Native("team-b/derivation").starts_with(R"({"done":false,"stale":1)"));
  CHECK(JsonMember(Native("team-b?former=true"), "former") == R"({"id":["ean"]})");
}

TEST_CASE_METHOD(SettingsApi, "a block that completes a publish stores its fields too") {
  const std::string generation = Stage();
  FailFromWrite(2);
  REQUIRE(Publish(generation, ',' + by_ean).status == 503);
  Recover();
  REQUIRE(Count() == 0);
  Admin("PUT", "team-b/items/x", R"({"blocked":true})");
  CHECK(Count() == 1);
  CHECK(Fields("team-b") == R"({"id":"ean","text":"name"})");
}

TEST_CASE_METHOD(SettingsApi, "a publish that is refused changes nothing, and keeps hidden paths") {
  const std::string generation = Stage(), tag = Tag();
  Admin("PATCH", "team-b", R"({"fields":{"id":"sku","text":"name","hidden":["cost"]}})");
  CHECK(Publish(generation, ',' + by_ean, tag).status == 412);
  CHECK(Publish(generation, R"(,"fields":{"text":"cost"})").status == 422);
  Admin("PUT", "team-b/items/x", R"({"blocked":true})");
  CHECK(Count() == 0);
  CHECK(Publish(generation, ',' + by_ean, Tag()).status == 200);
  CHECK(Fields("team-b") == R"({"hidden":["cost"],"id":"ean","text":"name"})");
  CHECK(Publish(generation, R"(,"fields":{"text":"name","hidden":["ean"]})").status == 409);
}

TEST_CASE_METHOD(SettingsApi, "an abandoned generation takes no write or publish, and is dead") {
  const std::string staged = Stage(), generation = Stage("?temporary=true");
  for (int repeat = 0; repeat < 2; ++repeat)
    CHECK(Ask("DELETE", "/generations/" + generation).status == 200);
  CHECK(Write(generation) == 409);
  CHECK(Publish(generation).status == 409);
  const auto dead = replication::FindDeadRanges(*replication::StoredCollections(store, "", 10),
                                                daemon::NowMillis() + 60'000, stamper.get(),
                                                daemon::RunOn(runner.get()));
  const auto key_in = [](std::string_view named) {
    return LeadOfWords("team-b", *replication::ParseGenerationToken("team-b", named)) + "1";
  };
  CHECK(AnyContains(*dead, key_in(generation)));
  CHECK_FALSE(AnyContains(*dead, key_in(staged)));
  CHECK(Publish(staged).status == 200);
  CHECK(Ask("DELETE", "/generations/" + staged).status == 409);
  CHECK(Ask("DELETE", "/generations/nonsense").status == 422);
  CHECK(Count() == 1);
}

TEST_CASE_METHOD(SettingsApi, "a block completes a publish that follows one that was abandoned") {
  const std::string earlier = Stage(), later = Stage("?temporary=true");
  for (const std::string& generation : {later, earlier}) {
    FailFromWrite(2);
    REQUIRE(Publish(generation).status == 503);
    Recover();
    if (generation == later) Admin("DELETE", "team-b/generations/" + later);
    Admin("PUT", "team-b/items/x", R"({"blocked":true})");
    CHECK(Count() == (generation == later ? 0 : 1));
  }
}

TEST_CASE_METHOD(SettingsApi, "a replacement ends an idle temporary generation, but no other") {
  const std::string staged = Stage(), killed = Stage("?temporary=true");
  Stage("?temporary=true");
  CHECK(Write(killed) == 409);
  CHECK(Write(staged) == 200);
}

TEST_CASE("New fields have version 2 from protocol 8 on, with the golden bytes") {
  const replication::CatalogRecord before{2, true, {daemon::CollectionType::kItems}};
  replication::CatalogRecord after = before;
  after.Change({{"fields", R"({"text":"a"})"}}, 3, 8);
  const auto golden = PosixFileSystem()->ReadAll(TRIFECTA_SOURCE "/tests/golden/catalog-fields-2");
  REQUIRE(golden.ok());
  CHECK(EncodeChange(before, after).bytes() == *golden);
  CHECK(replication::DecodeChange(*golden)->fields_version() == 2);
}

TEST_CASE("A decided change, a history and the list of generations have their documented bytes") {
  replication::CatalogRecord before{2, true, {daemon::CollectionType::kItems}};
  before.Change({{"fields", R"({"text":"a"})"}}, 3, 7);
  replication::CatalogRecord after = before;
  after.Change({{"fields", R"({"id":"a","text":"b"})"}}, 4, 7);
  replication::Unpublished{{5}, {6}, 6, {{"records", "true"}}}.StoreIn(&after, 7);
  const Value change = EncodeChange(before, after);
  CHECK(change.bytes() ==
        "---------11i\n"
        R"(f-------------------300{"id":"a","text":"b"})"
        "\n"
        R"(y-------------------301{"---------2":{},"---------3":{"text":["a"]}})"
        "\n"
        R"(u-------------------600a---------4t---------5s---------5{"records":true})");
  CHECK(MergedRecord(before, *replication::DecodeChange(change.bytes())) == after);
  CHECK_FALSE(replication::DecodeChange("---------11i\n?x").ok());
  CHECK(daemon::Collections::DecisionKey("shop") == "\x02!shop/h");
}

}  // namespace
}  // namespace trifecta::test
