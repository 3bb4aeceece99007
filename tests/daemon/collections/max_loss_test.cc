// The setting max_loss, and the former count in the response of a publish.
#include <string>

#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {
namespace {

struct LossApi : IndexApi {
  LossApi() {
    context.batch_words = 3;
    SaveNumbered(10, "old");
  }

  void Limit(std::string_view share) {
    Admin("PATCH", "team-a", StrCat(R"({"max_loss":)", share, '}'));
  }
  net::Response Post(std::string_view target, std::string_view body,
                     const char* type = "application/json") {
    return Call("POST", StrCat("/api/v1/collections/team-a/", target), body,
                {{"authorization", "Bearer full"}, {"content-type", type}});
  }
  // Stores the rows with the first `count` ids.
  net::Response Upload(std::string_view query, int count, int copies = 1) {
    std::string rows;
    for (int i = 0; i < count * copies; ++i)
      StrAppend(&rows, R"({"objectID":")", 1000 + i % count, R"(","name":"new"})", '\n');
    return Post(StrCat("bulk?records=true&", query), rows, "application/x-ndjson");
  }
  // The body of a publish of so many rows.
  std::string Staged(int count) {
    const std::string generation(Admin("POST", "team-a/generations")["generation"].string());
    REQUIRE(Upload("generation=" + generation, count).status == 200);
    return StrCat(R"({"generation":")", generation, R"("})");
  }
  // "old new".
  std::string Hits() {
    return StrCat(Query(R"("query":"old")")["nbHits"].number(), ' ',
                  Query(R"("query":"new")")["nbHits"].number());
  }
};

TEST_CASE("max_loss is a share from 0 to 1, and allows a loss of exactly that share") {
  const net::Setting& setting = net::kMaxLossSetting;
  for (const auto& [json, text] :
       {std::pair("0", "0"), {"-0.0", "0"}, {"1.0", "1"}, {"25e-2", "0.25"}})
    CHECK(*setting.Parse(*ParseJson(json)) == text);
  for (const char* bad : {"-0.1", "1.5", "20", R"("0.5")", "true"})
    CHECK_THAT(setting.Parse(*ParseJson(bad)).status().message(), Catch::Contains("max_loss"));
  for (uint64_t percent = 0; percent < 100; ++percent) {
    const std::string share = StrCat(percent, "e-2");
    CHECK(net::CheckLoss({"c", share, 100, percent}).ok());
    CHECK(net::CheckLoss({"c", share, 100, percent + 1}).code() == StatusCode::kTooMuchLoss);
  }
  CHECK(net::CheckLoss({"c", "1", 100, 100}).ok());
  CHECK(net::CheckLoss({"c", "0", 0, 0}).ok());
}

TEST_CASE("by default a collection may lose a quarter or ten entries, but not all") {
  for (const auto& [before, most] :
       {std::pair<uint64_t, uint64_t>(100, 25), {43, 10}, {11, 10}, {3, 2}, {1, 0}}) {
    CHECK(net::CheckLoss({"c", "", before, most}).ok());
    CHECK(net::CheckLoss({"c", "", before, most + 1}).code() == StatusCode::kTooMuchLoss);
  }
}

TEST_CASE_METHOD(LossApi, "by default a short publish, sync or move changes nothing") {
  SaveNumbered(100, "old");
  SaveNumbered(60, "new", "tmp");
  CHECK(ProblemOf(Post("publish", Staged(0))) == "409 too_much_loss");
  CHECK(ProblemOf(Post("publish", Staged(60))) == "409 too_much_loss");
  CHECK(ProblemOf(Upload("sync=true", 60)) == "409 too_much_loss");
  CHECK_THAT(Refusal("POST", "tmp/operation", R"({"operation":"move","destination":"Team-A"})"),
             Says("409", "max_loss"));
  CHECK(Hits() == "100 0");
  Limit("1");
  CHECK(Post("publish", Staged(0)).status == 200);
  CHECK(Hits() == "0 0");
}

TEST_CASE_METHOD(LossApi, "a publish may remove a few entries, and tells the former count") {
  const std::string body = Staged(1);
  CHECK(Json(Post("publish", body))["replaced"].number() == 10);
  CHECK(Hits() == "0 1");
  CHECK(Post("publish", body).status == 200);
}

TEST_CASE_METHOD(LossApi, "a publish beyond max_loss changes nothing, unless it is forced") {
  Limit("0.3");
  const std::string body = Staged(6);
  CHECK(ProblemOf(Post("publish", body)) == "409 too_much_loss");
  CHECK(ProblemOf(Post("publish", R"({"max_loss":1,)" + body.substr(1))) == "409 too_much_loss");
  CHECK(ProblemOf(Post("publish?force=yes", body)) == "400 bad_request");
  // A block would complete a publish that has been announced.
  Admin("PUT", "team-a/items/other", R"({"blocked":true})");
  CHECK(Hits() == "10 0");
  CHECK(Json(Post("publish?force=true", body))["replaced"].number() == 10);
  CHECK(Hits() == "0 6");
  CHECK(Post("publish", body).status == 200);
  CHECK(Post("publish", Staged(5)).status == 200);
  CHECK(ProblemOf(Post("publish", R"({"force":1,)" + Staged(1).substr(1))) == "400 bad_request");
  CHECK(Post("publish", R"({"force":true,)" + Staged(1).substr(1)).status == 200);
}

TEST_CASE_METHOD(LossApi, "the rows that blocks will hide do not make up for a loss") {
  Limit("0");
  Admin("PUT", "team-a/items/1000", R"({"blocked":true})");
  CHECK(ProblemOf(Post("publish", Staged(9))) == "409 too_much_loss");
  CHECK(ProblemOf(Upload("sync=true", 9)) == "409 too_much_loss");
  CHECK(Admin("GET", "team-a")["count"].number() == 9);
  CHECK(Post("publish", Staged(10)).status == 200);
}

TEST_CASE_METHOD(LossApi, "a sync beyond max_loss stores none of its rows, unless it is forced") {
  Limit("0.3");
  const int rows = GENERATE(2, 6);
  for (const char* query : {"sync=true", "sync=force"})
    CHECK(ProblemOf(Upload(query, rows, 5)) == "409 too_much_loss");
  CHECK(Hits() == "10 0");
  CHECK(ProblemOf(Upload("force=true", rows)) == "400 bad_request");
  CHECK(Upload("sync=true&force=true", rows).status == 200);
  CHECK(Hits() == StrCat("0 ", rows));
}

TEST_CASE_METHOD(LossApi, "a sync within max_loss stores all of its batches") {
  Limit("0.3");
  const JsonValue summary = Json(Upload("sync=true", 7));
  CHECK(summary["existing"].number() == 7);
  CHECK(summary["deleted"].number() == 3);
  CHECK(Hits() == "0 7");
}

TEST_CASE_METHOD(LossApi,
                 "a move or a copy beyond max_loss leaves both indexes, unless it is forced") {
  Limit("0.3");
  SaveNumbered(6, "new", "tmp");
  const std::string body =
      StrCat(R"({"operation":")", GENERATE("move", "copy"), R"(","destination":"Team-A"})");
  CHECK_THAT(Refusal("POST", "tmp/operation", body), Says("409", "max_loss"));
  CHECK(Hits() == "10 0");
  Must("PUT", "tmp/1000", R"({"name":"new"})");
  Must("POST", "tmp/operation?force=true", body);
  CHECK(Hits() == "0 6");
  CHECK(JsonMember(Native("team-a"), "max_loss") == "0.3");
}

TEST_CASE_METHOD(LossApi, "max_loss does not stop a clear or a drop") {
  Limit("0");
  Must("POST", "Team-A/clear");
  CHECK(Hits() == "0 0");
  SaveNumbered(3, "old");
  CHECK(Admin("DELETE", "team-a")["existed"].boolean());
}

}  // namespace
}  // namespace trifecta::test
