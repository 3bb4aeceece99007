#include "tests/daemon/api/api_fixture.h"
#include "tests/net/http/http_server_fixture.h"

namespace trifecta::test {
namespace {

// What an export with this Accept header streams.
std::string Exported(Api& api, const std::string& target, Headers headers = {}) {
  const auto response = api.Call("GET", target, "", std::move(headers));
  CHECK(response.status == 200);
  return Streamed(response);
}

std::string TypeFor(Api& api, const std::string& accept) {
  return std::string(api.Call("GET", "/api/v1/export", "", {{"accept", accept}}).content_type);
}

}  // namespace

TEST_CASE("An export is every word that begins with the prefix, a line each, in order") {
  Api api;
  api.store.Put({"tri", "trial", "tree", "zürich", "say \"hi\""});
  CHECK(Exported(api, "/api/v1/export?q=tri") == "tri\ntrial\n");
  CHECK(Exported(api, "/api/v1/export") == "say \"hi\"\ntree\ntri\ntrial\nzürich\n");
  CHECK(Exported(api, "/api/v1/export?q=none").empty());
}

TEST_CASE("An export of many pages is whole and in order") {
  Api api;
  std::string expected;
  for (int i = 10'000; i < 30'000; ++i) {
    const std::string word = "w" + std::to_string(i);
    api.store.Put({word});
    expected += word + "\n";
  }
  const auto response = api.Call("GET", "/api/v1/export?q=w");
  CollectingWriter out;
  CHECK(response.stream(out));
  CHECK(out.text == expected);
  CHECK(out.writes > 1);
}

TEST_CASE("An export whose words end with a page has no more, and no less") {
  Api api;
  std::string expected;
  for (int i = 0; i < 4096; ++i) {
    const std::string word = std::to_string(10'000 + i);
    api.store.Put({word});
    expected += word + "\n";
  }
  CHECK(Exported(api, "/api/v1/export") == expected);
}

TEST_CASE("NDJSON is exported where the client likes it better") {
  Api api;
  api.store.Put({"say \"hi\"", "trial"});
  CHECK(Exported(api, "/api/v1/export", {{"accept", "application/x-ndjson"}}) ==
        "{\"word\":\"say \\\"hi\\\"\"}\n{\"word\":\"trial\"}\n{\"end\":true,\"count\":2}\n");
  CHECK(Exported(api, "/api/v1/export?q=none", {{"accept", "application/x-ndjson"}}) ==
        "{\"end\":true,\"count\":0}\n");
}

TEST_CASE("An export goes on behind a word, which need not exist") {
  Api api;
  api.store.Put({"tree", "tri", "trial", "trie", "zebra"});
  CHECK(Exported(api, "/api/v1/export?after=tri") == "trial\ntrie\nzebra\n");
  CHECK(Exported(api, "/api/v1/export?q=tri&after=tria") == "trial\ntrie\n");
  CHECK(Exported(api, "/api/v1/export?q=tri&after=trie", {{"accept", "application/x-ndjson"}}) ==
        "{\"end\":true,\"count\":0}\n");
  CHECK(ProblemOf(api.Call("GET", "/api/v1/export?after=%00")) == "422 invalid_word");
}

TEST_CASE("What an export gives as NDJSON, bulk takes as it is") {
  Api api;
  api.store.Put({"a", "b"});
  const Headers ndjson = {{"content-type", "application/x-ndjson"}};
  const auto answer = api.Call(
      "POST", "/api/v1/bulk",
      Exported(api, "/api/v1/export", {{"accept", "application/x-ndjson"}}) + "{\"word\":\"c\"}\n",
      ndjson);
  CHECK(answer.body == R"({"lines":4,"added":1,"existing":2,"rejected":0,"errors":[]})");
  // Only that very line is skipped.
  CHECK(Json(api.Call("POST", "/api/v1/bulk", "{\"end\":false}\n{\"end\":true}\n{}\n",
                      ndjson))["rejected"]
            .number() == 3);
}

TEST_CASE("The format of an export follows the Accept header and its q-values") {
  Api api;
  const std::string text = "text/plain; charset=utf-8", ndjson = "application/x-ndjson";
  for (const char* accept :
       {"", "*/*", "text/*", "text/plain", "TEXT/PLAIN ; Q=1", "image/png, */*",
        "text/plain, application/x-ndjson", "application/x-ndjson;q=0.5, text/plain",
        "application/x-ndjson;q=0.8, */*"}) {
    INFO("accept " << accept);
    CHECK(TypeFor(api, accept) == text);
  }
  for (const char* accept : {"application/x-ndjson", "application/ndjson", "application/jsonl",
                             "application/*", "text/plain;q=0.1, application/x-ndjson;q=0.2",
                             "text/plain;q=0, */*", "*/*;q=0.1, application/x-ndjson"}) {
    INFO("accept " << accept);
    CHECK(TypeFor(api, accept) == ndjson);
  }
}

TEST_CASE("A client that takes neither format gets 406") {
  Api api;
  for (const char* accept : {"application/json", "image/*", "text/html", "*/*;q=0", "nonsense"}) {
    INFO("accept " << accept);
    CHECK(ProblemOf(api.Call("GET", "/api/v1/export", "", {{"accept", accept}})) ==
          "406 not_acceptable");
  }
}

TEST_CASE("An export that must be cut says so by its missing end") {
  Api api;
  for (int i = 0; i < 5'000; ++i) api.store.Put({"w" + std::to_string(i)});
  const auto response = api.Call("GET", "/api/v1/export", "", {{"accept", "application/x-ndjson"}});
  CHECK(response.status == 200);
  api.store.FailReads({StatusCode::kDataDamaged, "base-7: checksum at byte 4096"});
  CollectingWriter out;
  CHECK_FALSE(response.stream(out));
  CHECK_FALSE(out.text.empty());
  CHECK(out.text.find("\"end\"") == std::string::npos);
}

TEST_CASE("An export ends when its client is gone") {
  Api api;
  for (int i = 0; i < 15'000; ++i) api.store.Put({"w" + std::to_string(i)});
  const auto response = api.Call("GET", "/api/v1/export");
  CollectingWriter out(2);
  CHECK_FALSE(response.stream(out));
  CHECK(out.writes == 2);
}

TEST_CASE("An export with a bad parameter is refused before it begins") {
  Api api;
  CHECK(ProblemOf(api.Call("GET", "/api/v1/export?q=%00")) == "422 invalid_word");
  CHECK(ProblemOf(api.Call("GET", "/api/v1/export?limit=5")) == "400 bad_request");
  CHECK(ProblemOf(api.Call("GET", "/api/v1/export?consistency=x")) == "400 bad_request");
}

TEST_CASE("An export with weights is what a bulk request reads") {
  Api api;
  api.Call("POST", "/api/v1/bulk", "tri\ntribe\t120\n", {{"content-type", "text/plain"}});
  CollectingWriter lines, objects;
  CHECK(api.Call("GET", "/api/v1/export?weights=true").stream(lines));
  CHECK(lines.text == "tri\t0\ntribe\t120\n");
  CHECK(api.Call("GET", "/api/v1/export?weights=true", {}, {{"accept", "application/x-ndjson"}})
            .stream(objects));
  CHECK(objects.text.starts_with(R"({"word":"tri","weight":0})"));
}

TEST_CASE("A wildcard does not revive a format that Accept excludes by name") {
  Api api;
  for (const std::string name : {"x-ndjson", "ndjson", "jsonl"}) {
    CHECK(TypeFor(api, "application/" + name + ";q=0, text/plain;q=0.5, */*") ==
          "text/plain; charset=utf-8");
  }
  CHECK(TypeFor(api, "application/x-ndjson;q=0, application/*") == "application/problem+json");
}

TEST_CASE("All Accept lines count, and the response varies by them") {
  Api api;
  const auto response = api.Call("GET", "/api/v1/export", "",
                                 {{"accept", "text/html"}, {"Accept", "application/x-ndjson"}});
  CHECK(response.content_type == "application/x-ndjson");
  CHECK(HeaderOf(response, "Vary") == "Accept");
  CHECK(HeaderOf(api.Call("GET", "/api/v1/export"), "Vary") == "Accept");
  CHECK(HeaderOf(api.Call("GET", "/api/v1/export", "", {{"accept", "text/html"}}), "Vary") ==
        "Accept");
}

TEST_CASE("A timeout cuts an export whose client does not read") {
  Api api;
  for (int i = 0; i < 12'000; ++i) api.store.Put({std::to_string(i) + std::string(1000, 'x')});
  net::Gate ended;
  ended.Open();
  net::HttpServerOptions options = net::QuietOptions();
  options.least_rate = 0;  // only the timeout can end it
  options.on_request = [&ended](const net::AccessRecord&) { ended.Pass(); };
  auto server = net::HttpServer::Listen(options, daemon::ApiRoutes(api.context));
  REQUIRE(server.ok());
  (*server)->Serve();
  RawClient client((*server)->port(), 4096);
  client.Send("GET /api/v1/export?timeout=1s HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");
  REQUIRE(ended.Arrived(1));
  const RawAnswer answer = client.Read();
  CHECK(answer.status == 200);
  CHECK_FALSE(answer.whole);
}

}  // namespace trifecta::test
