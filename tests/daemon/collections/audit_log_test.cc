// What an operator sees of each collection: the log of its changes, and its metrics.
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "tests/daemon/api/index_fixture.h"

namespace trifecta::test {
namespace {

struct AuditedApi : IndexApi, Logger {
  // The fingerprint is that of `printf full | sha256sum`.
  static constexpr std::string_view kAuthor = "; client 192.0.2.1:40000, token a18b869b";

  AuditedApi() { context.logger = this; }

  void Log(LogLevel /*level*/, std::string_view text) override {
    const std::lock_guard lock(mutex);
    lines.emplace_back(text);
  }
  // The lines since the last call, without their author.
  std::string Events() {
    const std::lock_guard lock(mutex);
    for (std::string& line : lines) {
      REQUIRE_THAT(line, Catch::EndsWith(std::string(kAuthor)));
      line.resize(line.size() - kAuthor.size());
    }
    return StrJoin(std::exchange(lines, {}), "\n");
  }
  // The lines of one metric, without its name.
  std::string Series(std::string_view name) {
    daemon::NodeStats node;
    node.collections = coordinator->collections().LocalStats();
    const std::string text = metrics.Text(true, nullptr, nullptr, &node);
    const std::string begin = StrCat("\ntrifecta_collection_", name, "{collection=");
    std::string series;
    for (size_t at = 0; (at = text.find(begin, at)) != std::string::npos;) {
      at += begin.size();
      series += text.substr(at, text.find('\n', at) + 1 - at);
    }
    return series;
  }

  std::mutex mutex;
  std::vector<std::string> lines;
};

TEST_CASE_METHOD(AuditedApi,
                 "each creation, change, publish and drop gets one line with its counts") {
  Admin("PUT", "c", R"({"type":"items"})");
  Admin("PUT", "c", R"({"type":"items"})");
  Admin("POST", "c/bulk", "a\nb\nc\n");
  CHECK(Events() == "collection 'c' created: 0 entries, type items");
  Admin("PATCH", "c", R"({"clicks":true,"max_loss":0.9})");
  CHECK(Events() == "collection 'c' changed: 3 entries, with new clicks, max_loss");
  Admin("PUT", "c/synonyms", R"({"synonyms":[["sofa","couch"]]})");
  CHECK(Events() == "collection 'c' changed: 3 entries, with new synonyms");
  const std::string generation(
      Admin("POST", "c/generations?temporary=true")["generation"].string());
  Admin("POST", "c/bulk?generation=" + generation, "d\n");
  for (int i = 0; i < 2; ++i)
    Admin("POST", "c/publish", StrCat(R"({"language":"de","generation":")", generation, R"("})"));
  CHECK(Events() == "collection 'c' published: 1 entries replace 3, with new language");
  for (int i = 0; i < 2; ++i) Admin("DELETE", "c");
  CHECK(Events() == "collection 'c' dropped: 1 entries");
}

TEST_CASE_METHOD(AuditedApi,
                 "a write that creates a collection gets a line, and later writes get none") {
  const auto [target, body, type] = GENERATE(table<const char*, const char*, const char*>(
      {{"c/words", R"({"word":"a"})", "words"},
       {"c/words", R"({"word":"a","blocked":true})", "words"},
       {"c/items", R"({"text":"a"})", "items"},
       {"c/bulk", "a\n", "words"}}));
  for (int i = 0; i < 2; ++i) Admin("POST", target, body);
  CHECK(Events() == StrCat("collection 'c' created: 0 entries, type ", type));
}

TEST_CASE_METHOD(AuditedApi, "Algolia's routes log their changes too") {
  SaveNumbered(10, "old");
  Set(R"("attributesForFaceting":["group"])", "tmp");
  SaveNumbered(7, "new", "tmp");
  CHECK_THAT(Events(), Catch::StartsWith("collection 'team-a' created: 0 entries, type items\n"
                                         "collection 'tmp' created: 0 entries, type items\n"
                                         "collection 'tmp' changed: 0 entries, with new fields"));
  Must("POST", "tmp/operation", R"({"operation":"move","destination":"Team-A"})");
  CHECK(Events() ==
        "collection 'team-a' published: 7 entries replace 10, with new fields, algolia\n"
        "collection 'tmp' dropped: 7 entries");
  Must("POST", "Team-A/deleteByQuery", R"({"filters":"group:0"})");
  CHECK(Events() == "collection 'team-a' had a deletion by filter: 5 deleted");
  Call("POST", "/1/indexes/Team-A/clear?x-algolia-api-key=full");
  CHECK(Events() == "collection 'team-a' published: 0 entries replace 2");
}

TEST_CASE_METHOD(AuditedApi, "a sync and a large bulk deletion get a line") {
  SaveNumbered(200, "old");
  Events();
  std::string ids;
  for (int id = 1003; id < 1200; ++id) StrAppend(&ids, id, '\n');
  Admin("POST", "team-a/bulk?op=delete", ids);
  CHECK(Events() == "collection 'team-a' had a bulk deletion: 197 deleted");
  Call("POST", "/api/v1/collections/team-a/bulk?records=true&sync=true",
       R"([{"objectID":"1000"},{"objectID":"1001"},{"objectID":"x"}])",
       {{"authorization", "Bearer full"}, {"content-type", "application/json"}});
  CHECK(Events() == "collection 'team-a' synced: 1 added, 2 existing, 1 deleted");
}

TEST_CASE_METHOD(AuditedApi, "a drop that has failed is logged as unknown, with a proxy's client") {
  store.FailWrites({StatusCode::kUnavailable, "killed"});
  Call("DELETE", "/api/v1/collections/shop", {},
       {{"authorization", "Bearer full"}, {"x-forwarded-for", "198.51.100.7"}});
  CHECK(lines == std::vector{StrCat("collection 'shop' dropped: 3 entries (outcome unknown)",
                                    kAuthor, ", forwarded for '198.51.100.7'")});
}

TEST_CASE_METHOD(AuditedApi,
                 "metrics count the published entries and the searches of each collection") {
  Admin("GET", "shop/search?q=d");
  Query("", "shop");
  Call("GET", "/api/v1/collections/absent/search?q=d", {}, AsBearer("full"));
  const std::string generation(Admin("POST", "shop/generations")["generation"].string());
  CHECK(Series("searches_total") == "\"queries\"} 0\n\"shop\"} 2\n");
  Admin("POST", "shop/bulk?generation=" + generation, "Lamp\n");
  CHECK(Series("entries") == "\"queries\"} 1\n\"shop\"} 3\n");
  Admin("POST", "shop/publish", StrCat(R"({"generation":")", generation, R"("})"));
  Admin("DELETE", "queries");
  CHECK(Series("entries") == "\"shop\"} 1\n");
  CHECK_THAT(Call("GET", "/metrics", {}, AsBearer("full")).body,
             Catch::Contains("\ntrifecta_collection_entries{collection=\"shop\"} 1\n"));
}

TEST_CASE_METHOD(AuditedApi,
                 "metrics name only the collections that the request's token may read") {
  Admin("POST", "tenant-7/words", R"({"word":"a"})");
  const auto names = [this](const Headers& headers) {
    const net::Response response = Call("GET", "/metrics", {}, headers);
    REQUIRE(response.status == 200);
    std::string found;
    for (const char* name : {"shop", "tenant-7"})
      found += response.body.find(name) == std::string::npos ? "" : StrCat(name, ' ');
    return found;
  };
  CHECK(names(AsBearer("full")) == "shop tenant-7 ");
  CHECK(names({}).empty());
  CHECK(names(AsBearer("wrong")).empty());
  CHECK(names(AsBearer("viewer")) == "shop ");
}

TEST_CASE_METHOD(AuditedApi, "at most 100 collections have metrics, and a drop frees a place") {
  Admin("GET", "shop/search?q=d");
  for (int i = 100; i < 220; ++i) Admin("POST", StrCat('c', i, "/words"), R"({"word":"a"})");
  const std::string first = Series("entries");
  CHECK(std::ranges::count(first, '\n') == 100);
  CHECK_THAT(first, Catch::Contains("shop"));
  Admin("GET", "c219/search?q=a");
  CHECK(Series("entries") == first);
  Admin("DELETE", "shop");
  Series("entries");
  Admin("GET", "c219/search?q=a");
  CHECK_THAT(Series("searches_total"), Catch::Contains("\"c219\"} 1\n"));
}

}  // namespace
}  // namespace trifecta::test
