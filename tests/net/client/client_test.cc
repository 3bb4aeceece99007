#include "net/client/client.h"

#include <atomic>

#include "storage/base/text.h"
#include "tests/support/canned_server.h"
#include "tests/support/catch.h"

namespace trifecta::net {
namespace {

using std::chrono::milliseconds;
using test::Answer;
using test::CannedAnswer;
using test::CannedRequest;
using test::CannedServer;

constexpr std::string_view kProblem = "Content-Type: application/problem+json\r\n";

ClientOptions Options(std::vector<uint16_t> ports) {
  ClientOptions options;
  for (uint16_t port : ports) options.nodes.push_back({"127.0.0.1", port});
  options.timeout = std::chrono::seconds(30);
  options.connect_timeout = std::chrono::seconds(30);
  return options;
}

// A node with one answer to everything, and a client of it.
struct Pair {
  explicit Pair(CannedAnswer answer, ClientOptions options = {})
      : server([answer](const CannedRequest&) { return answer; }), client(With(options)) {}

  ClientOptions With(ClientOptions options) {
    options.nodes = {{"127.0.0.1", server.port()}};
    return options;
  }
  CannedRequest request() { return server.requests().at(0); }

  CannedServer server;
  Client client;
};

TEST_CASE("adding and deleting a word tell whether anything changed") {
  Pair added(Answer(200, R"({"message":"..","word":"a\"b","created":true})"));
  auto created = added.client.Add("a\"b");
  REQUIRE(created.ok());
  CHECK(*created);
  CHECK(added.request().method == "POST");
  CHECK(added.request().target == "/api/v1/words");
  CHECK(added.request().body == R"({"word":"a\"b"})");

  Pair missing(Answer(404, R"({"code":"word_not_found","detail":"..","status":404})", kProblem));
  auto deleted = missing.client.Delete("x");
  REQUIRE(deleted.ok());
  CHECK_FALSE(*deleted);
  CHECK(missing.request().method == "DELETE");
}

TEST_CASE("a delete that finds the word gone after a lost answer counts as done") {
  std::atomic<int> calls = 0;
  const auto handler = [&](const CannedRequest&) {
    if (calls++ == 0) return Answer(503, R"({"code":"unavailable","outcome":"unknown"})", kProblem);
    return Answer(404, R"({"code":"word_not_found"})", kProblem);
  };
  CannedServer server(handler);
  Client client(Options({server.port()}));
  auto deleted = client.Delete("x");
  REQUIRE(deleted.ok());
  CHECK(*deleted);
}

TEST_CASE("a word is asked for and deleted in the query, percent-encoded") {
  Pair pair(Answer(200, R"({"word":"a/b c","weight":120})"));
  CHECK(pair.client.Get("a/b c")->weight == 120);
  CHECK(pair.request().target == "/api/v1/words?word=a%2Fb%20c");
  CHECK(*pair.client.Delete("../+"));
  CHECK(pair.server.requests()[1].target == "/api/v1/words?word=..%2F%2B");
}

TEST_CASE("an exact read names a quorum, unless the user has chosen a level") {
  const std::string chosen = GENERATE("", "one");
  const std::string level = "&consistency=" + (chosen.empty() ? "quorum" : chosen);
  Pair pair(Answer(200, R"({"weight":120,"results":[]})"));
  ClientOptions options = pair.client.options();
  options.consistency = chosen;
  Client client(options);
  SearchRequest search;
  search.limit = 1;
  search.exact = true;
  CHECK(client.Get("a", true)->weight == 120);
  REQUIRE(client.Search(search).ok());
  CHECK(pair.server.requests()[0].target == "/api/v1/words?word=a" + level);
  CHECK(pair.server.requests()[1].target == "/api/v1/search?q=&limit=1" + level);
}

TEST_CASE("a search gives its words, whether more follow, and whether it is complete") {
  Pair pair(
      Answer(200, R"({"results":["trial","triathlon"],"weights":[9,7],"next":"7:triathlon"})"));
  SearchRequest request;
  request.prefix = "tri";
  request.after = "11:tria";
  request.limit = 2;
  request.order = "weight";
  request.weights = true;
  auto page = pair.client.Search(request);
  REQUIRE(page.ok());
  CHECK(page->words == std::vector<std::string>{"trial", "triathlon"});
  CHECK(page->weights == std::vector<uint64_t>{9, 7});
  CHECK(page->next == "7:triathlon");
  CHECK(page->complete);
  CHECK(pair.request().target ==
        "/api/v1/search?q=tri&limit=2&after=11%3Atria&order=weight&weights=true");

  Pair partial(Answer(200, R"({"results":[],"next":null,"complete":false,"missing":["tr"]})"));
  page = partial.client.Search({});
  REQUIRE(page.ok());
  CHECK(page->next.empty());
  CHECK_FALSE(page->complete);
}

TEST_CASE("consistency and token go with each request") {
  ClientOptions options;
  options.consistency = "all";
  options.token = "secret";
  Pair pair(Answer(200, R"({"prefix":"","count":7})"), options);
  CHECK(*pair.client.Count("") == 7);
  CHECK(pair.request().target == "/api/v1/count?q=&consistency=all");
  CHECK(pair.request().head.find("Authorization: Bearer secret\r\n") != std::string::npos);
}

TEST_CASE("a bulk request gives the counters and the rejected lines") {
  Pair pair(Answer(200, R"({"lines":5,"deleted":3,"missing":1,"rejected":1,)"
                        R"("errors":[{"line":4,"code":"invalid_word","detail":"why"}]})"));
  auto summary = pair.client.Bulk(BulkOp::kDelete, "a\nb\n", false, true, milliseconds(0));
  REQUIRE(summary.ok());
  CHECK(summary->lines == 5);
  CHECK(summary->changed == 3);
  CHECK(summary->unchanged == 1);
  CHECK(summary->rejected == 1);
  REQUIRE(summary->errors.size() == 1);
  CHECK(summary->errors[0].line == 4);
  CHECK(summary->errors[0].detail == "why");
  CHECK(pair.request().target == "/api/v1/bulk?op=delete&on_error=stop");
  CHECK(pair.request().head.find("text/plain") != std::string::npos);
  CHECK(pair.request().body == "a\nb\n");
}

TEST_CASE("a problem document becomes a status, an HTTP status, a code and a sentence") {
  Pair pair(Answer(422, R"({"type":"urn:x","status":422,"code":"invalid_word","detail":"why"})",
                   kProblem));
  const Status status = pair.client.Add("x").status();
  CHECK(!status.ok());
  CHECK(status.message() == "why");
  CHECK(pair.client.problem().http_status == 422);
  CHECK(pair.client.problem().code == "invalid_word");
  CHECK(pair.client.problem().node == pair.server.address());
  CHECK(pair.server.requests().size() == 1);
}

TEST_CASE("an error of a proxy is told by its HTTP status") {
  Pair pair(Answer(413, "<html>", "Content-Type: text/html\r\n"));
  const Status status = pair.client.Count("x").status();
  CHECK(pair.client.problem().http_status == 413);
  CHECK(status.message() == "the node responded with HTTP status 413");
  CHECK(pair.client.problem().code == "http_413");
}

TEST_CASE("another web server at a node's address is told, and the next node is asked") {
  struct Row {
    int status;
    const char* body;
    const char* headers;
    const char* told;
  };
  const Row row =
      GENERATE(Row{200, "<html>", "Server: nginx\r\n", "(HTTP status 200; server: nginx)"},
               Row{404, "<html>", "Content-Type: text/html\r\n", "(HTTP status 404)"},
               Row{404, R"({"error":"no such index"})", "", "(HTTP status 404)"},
               Row{501, "", "", "(HTTP status 501)"},
               Row{301, "", "Location: https://a/\r\n", "(HTTP status 301, to https://a/)"});
  const CannedServer other(
      [row](const CannedRequest&) { return Answer(row.status, row.body, row.headers); });
  ClientOptions options;
  options.nodes = {{"127.0.0.1", other.port()}};
  Client client(options);
  for (const Status& status :
       {client.Count("x").status(), client.Delete("x").status(),
        client.Increment("x", 1, false).status(), client.Cluster().status()}) {
    CHECK(status.code() == StatusCode::kUnavailable);
    CHECK(client.problem().code == "unreachable");
    CHECK(status.message() == StrCat(other.address(), ": the server is not trifectad ", row.told));
  }
  const CannedServer node([](const CannedRequest&) { return Answer(200, R"({"count":7})"); });
  options.nodes.push_back({"127.0.0.1", node.port()});
  CHECK(*Client(options).Count("x") == 7);
}

TEST_CASE("A proxy that rejects plain HTTP on its TLS port is reported as requiring https") {
  const CannedServer proxy([](const CannedRequest&) {
    return Answer(400, "<center>The plain HTTP request was sent to HTTPS port</center>");
  });
  ClientOptions options;
  options.nodes = {{"127.0.0.1", proxy.port()}};
  CHECK(Client(options).Count("x").status().message() ==
        StrCat(proxy.address(), ": the server requires TLS; use https:// instead of http://"));
}

TEST_CASE("a node that cannot now is asked again, and then given up") {
  std::atomic<int> calls = 0;
  int failures = 2;
  SECTION("it comes right") {}
  SECTION("it does not") { failures = 1000; }
  CannedServer server([&](const CannedRequest&) {
    if (calls++ < failures) return Answer(503, R"({"code":"unavailable","detail":"d"})", kProblem);
    return Answer(200, R"({"count":7})");
  });
  Client client(Options({server.port()}));
  auto count = client.Count("");
  CHECK(count.ok() == (failures == 2));
  if (!count.ok()) {
    CHECK(calls == 4);
    CHECK(client.problem().http_status == 503);
    CHECK(client.problem().unreachable.empty());
  }
}

TEST_CASE("a full disk or a defect is not asked again") {
  const int status = GENERATE(500, 507);
  Pair pair(Answer(status, R"({"code":"x","detail":"d","retryable":false})", kProblem));
  CHECK_FALSE(pair.client.Add("x").ok());
  CHECK(pair.server.requests().size() == 1);
}

TEST_CASE("a node that cannot be reached is told with its reason, at once") {
  const uint16_t port = test::ClosedPort();
  Client client(Options({port}));
  const Status status = client.Count("").status();
  CHECK(status.code() == StatusCode::kUnavailable);
  CHECK(status.message() == "127.0.0.1:" + std::to_string(port) + ": connection refused");
  CHECK(client.problem().code == "unreachable");
  REQUIRE(client.problem().unreachable.size() == 1);
  CHECK(client.problem().unreachable[0].second == "connection refused");
}

TEST_CASE("the next node answers when one is down, silent or not ready") {
  CannedServer good([](const CannedRequest&) { return Answer(200, R"({"count":7})"); });
  CannedServer busy([](const CannedRequest& request) {
    if (request.target == "/live") return Answer(200, "\"OK\"");
    return Answer(503, R"({"code":"unavailable"})", kProblem);
  });
  test::SilentServer silent;
  ClientOptions options = Options({test::ClosedPort(), busy.port(), silent.port(), good.port()});
  options.connect_timeout = milliseconds(200);
  Client client(options);
  CHECK(*client.Count("") == 7);
  CHECK(client.node() == good.address());
  // It stays with the node that answered.
  const size_t before = busy.requests().size();
  CHECK(*client.Count("") == 7);
  CHECK(busy.requests().size() == before);
}

TEST_CASE("when no node answers, each is told with its reason") {
  Client client(Options({test::ClosedPort(), test::ClosedPort()}));
  CHECK(client.Count("").status().message() == "none of 2 nodes can be reached");
  CHECK(client.problem().unreachable.size() == 2);
}

TEST_CASE("a patient bulk request waits for a node that is gone for a while") {
  std::atomic<int> calls = 0;
  CannedServer server([&](const CannedRequest&) {
    CannedAnswer answer = Answer(200, R"({"lines":1,"added":1,"existing":0,"rejected":0})");
    if (calls++ < 6) answer = {"", true};
    return answer;
  });
  Client client(Options({server.port()}));
  auto summary = client.Bulk(BulkOp::kAdd, "a\n", false, false, std::chrono::seconds(30));
  REQUIRE(summary.ok());
  CHECK(summary->changed == 1);
}

TEST_CASE("an increment is sent once where it may have been counted") {
  SECTION("the answer says that its outcome is unknown") {
    const char* const retryable = GENERATE("true", "false");
    Pair pair(Answer(
        503, StrCat(R"({"code":"unavailable","retryable":)", retryable, R"(,"outcome":"unknown"})"),
        StrCat(kProblem, "Trifecta-Cluster: c1\r\n")));
    CHECK_FALSE(pair.client.Increment("trial", 2, true).ok());
    CHECK(pair.client.problem().code == "unknown");
    CHECK(pair.server.requests().size() == 1);
    // Proxies retry PUT.
    CHECK(pair.request().method == "POST");
    CHECK(pair.request().target == "/api/v1/words?existing=true");
    CHECK(pair.request().body == R"({"word":"trial","increment":2})");
  }
  SECTION("the answer is lost") {
    Pair pair({"", true});
    CHECK_FALSE(pair.client.Increment("trial", 1, false).ok());
    CHECK(pair.client.problem().code == "unknown");
    CHECK(pair.server.requests().size() == 1);
  }
}

TEST_CASE("an export is whole only when its last line says so") {
  std::vector<std::string> words;
  const auto keep = [&](const WordObject& word) {
    words.push_back(word.word);
    return Status::Ok();
  };
  const std::string begin = "{\"word\":\"alpha\"}\n{\"word\":\"beta\"}\n";
  SECTION("whole") {
    Pair pair(Answer(200, begin + "{\"end\":true,\"count\":2}\n"));
    REQUIRE(pair.client.Export("", "", false, keep).ok());
    CHECK(pair.request().target == "/api/v1/export?q=");
    CHECK(pair.request().head.find("Accept: application/x-ndjson\r\n") != std::string::npos);
  }
  SECTION("cut, as the connection tells") {
    Pair pair(
        {"HTTP/1.1 200 OK\r\nContent-Length: 1000\r\n\r\n" + begin + "{\"word\":\"gam", true});
    REQUIRE_FALSE(pair.client.Export("", "", false, keep).ok());
    CHECK(pair.client.problem().code == "cut");
    CHECK(pair.server.requests().size() == 1);
  }
  SECTION("cut, and a proxy hides it") {
    const char* rest = GENERATE("", "{\"word\":\"gam", "{\"end\":true,\"count\":3}\n", "<html>\n");
    Pair pair(Answer(200, begin + rest));
    REQUIRE_FALSE(pair.client.Export("", "", false, keep).ok());
    CHECK(pair.client.problem().code == "cut");
  }
  CHECK(words == std::vector<std::string>{"alpha", "beta"});
}

TEST_CASE("an exported word has its key and weight, whether or not its line is parsed") {
  Pair pair(Answer(200, R"({"word":"a"}
{"word":"b","weight":12}
{"word":"c\",\"weight\":3}\\","weight":4}
{"word":"d","weight":5,"value":{"weight":6}}
{"end":true,"count":4}
)"));
  const bool skims = GENERATE(false, true);
  pair.client.Use({.unparsed_exports = skims});
  std::vector<std::string> lines;
  const auto keep = [&](const WordObject& word) {
    lines.push_back(word.word + ' ' + std::to_string(word.weight.value_or(0)) + word.value);
    return Status::Ok();
  };
  REQUIRE(pair.client.Export("", "", true, keep).ok());
  CHECK(lines == std::vector<std::string>{"a 0", "b 12", R"(c","weight":3}\ 4)",
                                          skims ? "d 5" : R"(d 5{"weight":6})"});
}

TEST_CASE("an export goes on behind a word") {
  Pair pair(Answer(200, "{\"end\":true,\"count\":0}\n"));
  const auto none = [](const WordObject&) { return Status::Ok(); };
  REQUIRE(pair.client.Export("a", "a/b", true, none).ok());
  CHECK(pair.request().target == "/api/v1/export?q=a&after=a%2Fb&weights=true");
}

TEST_CASE("an export ends when its sink does") {
  Pair pair(Answer(200, "{\"word\":\"alpha\"}\n{\"word\":\"beta\"}\n"));
  const Status status = pair.client.Export(
      "", "", false, [](const WordObject&) { return Status(StatusCode::kIoError, "no room"); });
  CHECK(status.message() == "no room");
}

TEST_CASE("readiness is an answer, also when it is 503") {
  Pair pair(Answer(503, R"({"status":"draining","reasons":["asked to stop"]})"));
  bool ready = true;
  auto body = pair.client.Ready(&ready);
  REQUIRE(body.ok());
  CHECK_FALSE(ready);
  CHECK(body->find("asked to stop") != std::string::npos);
  CHECK(pair.server.requests().size() == 1);
}

// An answer of a node of that cluster.
CannedAnswer AnswerOf(std::string_view cluster, std::string_view body) {
  return Answer(
      200, body,
      "Content-Type: application/json\r\nTrifecta-Cluster: " + std::string(cluster) + "\r\n");
}

bool Names(const CannedRequest& request, std::string_view cluster) {
  return request.head.find("Trifecta-Cluster: " + std::string(cluster) + "\r\n") !=
         std::string::npos;
}

TEST_CASE("from the second request on, each names the cluster that answered the first") {
  Pair pair(AnswerOf("c1", R"({"count":7})"));
  for (int i = 0; i < 3; ++i) REQUIRE(pair.client.Count("").ok());
  const auto requests = pair.server.requests();
  CHECK(requests[0].head.find("Trifecta-Cluster") == std::string::npos);
  CHECK(Names(requests[1], "c1"));
  CHECK(Names(requests[2], "c1"));
  // So does another client that is made from this one.
  Client further(pair.client.options());
  REQUIRE(further.Count("").ok());
  CHECK(Names(pair.server.requests().back(), "c1"));
}

TEST_CASE("nothing is sent to a learned address before it has shown the same cluster") {
  const std::string_view cluster = GENERATE("c1", "c2", "");
  INFO("at the learned address answers a node of '" << cluster << "'");
  CannedServer learned([&](const CannedRequest&) { return AnswerOf(cluster, R"({"count":2})"); });
  std::atomic<bool> down = false;
  CannedServer named([&](const CannedRequest& request) -> CannedAnswer {
    if (down) return {"", true};
    if (request.target != "/api/v1/cluster") return AnswerOf("c1", R"({"count":1})");
    return AnswerOf("c1", R"({"nodes":[{"address":")" + learned.address() + R"("}]})");
  });
  ClientOptions options = Options({named.port()});
  options.token = "secret";
  Client client(options);
  client.LearnNodes();
  REQUIRE(client.options().nodes.size() == 2);

  down = true;
  const auto count = client.Count("");
  if (cluster == "c1") {
    CHECK(*count == 2);
    CHECK(Names(learned.requests().back(), "c1"));
  } else {
    CHECK(count.status().code() == StatusCode::kUnavailable);
    CHECK(client.problem().unreachable.back().second ==
          "the server does not belong to this cluster");
    for (const CannedRequest& request : learned.requests()) CHECK(request.target == "/live");
  }
  const CannedRequest first = learned.requests().at(0);
  CHECK(first.target == "/live");
  CHECK(first.head.find("secret") == std::string::npos);
}

TEST_CASE("of the nodes that were named, those of another cluster than the first are not used") {
  CannedServer other([](const CannedRequest&) { return AnswerOf("c2", R"({"count":2})"); });
  std::atomic<bool> down = false;
  CannedServer first([&](const CannedRequest&) -> CannedAnswer {
    if (down) return {"", true};
    return AnswerOf("c1", R"({"count":1})");
  });
  Client client(Options({first.port(), other.port()}));
  CHECK(*client.Count("") == 1);
  down = true;
  CHECK_FALSE(client.Count("").ok());
}

TEST_CASE("other nodes are learnt from the cluster, loopback only from loopback") {
  Pair pair(AnswerOf("c1", R"({"nodes":[{"address":"10.1.2.3:8000"},{"address":"127.0.0.1:1"},)"
                           R"({"address":"http://db2:80/"},{"address":"a b"}]})"));
  pair.client.LearnNodes();
  std::vector<std::string> nodes;
  for (const Endpoint& node : pair.client.options().nodes) nodes.push_back(node.ToString());
  CHECK(nodes ==
        std::vector<std::string>{pair.server.address(), "10.1.2.3:8000", "127.0.0.1:1", "db2:80"});
}

CannedAnswer ProxyError(int status) {
  return Answer(status, "<html>", "Content-Type: text/html\r\n");
}

// A proxy whose node is up, but whose responses to API requests are replaced by `failure`.
CannedServer::Handler LosingProxy(CannedAnswer failure) {
  return [failure](const CannedRequest& request) {
    return request.target == "/live" ? AnswerOf("c1", "\"OK\"") : failure;
  };
}

TEST_CASE("a proxy's 5xx for an increment is an unknown outcome, and is not retried anywhere") {
  const int status = GENERATE(500, 502, 503, 504, 520);
  const char* const body = GENERATE("<html>", R"({"code":"unavailable","detail":"upstream"})");
  const bool bulk = GENERATE(false, true);
  CannedServer proxy(LosingProxy(Answer(status, body)));
  CannedServer next([](const CannedRequest&) { return AnswerOf("c1", R"({"weight":2})"); });
  Client client(Options({proxy.port(), next.port()}));
  CHECK_FALSE((bulk
                   ? client.Bulk(BulkOp::kIncrement, "a\n", false, false, milliseconds(30'000)).ok()
                   : client.Increment("a", 1, false).ok()));
  CHECK(client.problem().code == "unknown");
  CHECK(client.problem().detail == StrCat(proxy.address(), ": a proxy returned HTTP status ",
                                          status, " instead of the node's response"));
  CHECK(proxy.requests().size() == 2);  // /live, and the increment
  CHECK(next.requests().empty());
}

TEST_CASE("an increment is not resent after a proxy's own 200 page or 499") {
  const bool bulk = GENERATE(false, true);
  CannedServer proxy(LosingProxy(ProxyError(GENERATE(200, 499))));
  CannedServer next([](const CannedRequest&) { return AnswerOf("c1", R"({"weight":2})"); });
  Client client(Options({proxy.port(), next.port()}));
  CHECK_FALSE((bulk
                   ? client.Bulk(BulkOp::kIncrement, "a\n", false, false, milliseconds(30'000)).ok()
                   : client.Increment("a", 1, false).ok()));
  CHECK(client.problem().code == "unknown");
  CHECK(proxy.requests().size() == 2);  // /live, and the increment
  CHECK(next.requests().empty());
}

TEST_CASE("an increment passes over another web server without being sent to it") {
  CannedServer other([](const CannedRequest&) { return ProxyError(200); });
  CannedServer next([](const CannedRequest&) { return AnswerOf("c1", R"({"weight":2})"); });
  CHECK(Client(Options({other.port(), next.port()})).Increment("a", 1, false)->weight == 2);
  CHECK(other.requests().size() == 1);  // /live
}

TEST_CASE("an increment that a node itself turns away is retried") {
  const CannedAnswer refusal =
      GENERATE(Answer(503, R"({"type":"urn:trifecta:problem:unavailable","code":"unavailable"})"),
               Answer(503, R"({"code":"unavailable"})", "Trifecta-Cluster: c1\r\n"));
  std::atomic<int> calls = 0;
  CannedServer server([&](const CannedRequest&) {
    return calls++ == 0 ? refusal : AnswerOf("c1", R"({"weight":1})");
  });
  CHECK(Client(Options({server.port()})).Increment("a", 1, false)->weight == 1);
}

TEST_CASE("a proxy whose node is down is passed over, for increments too") {
  const int status = GENERATE(502, 503, 504);
  CannedServer proxy([status](const CannedRequest&) { return ProxyError(status); });
  CannedServer next(
      [](const CannedRequest&) { return AnswerOf("c1", R"({"count":7,"weight":1})"); });
  const ClientOptions options = Options({proxy.port(), next.port()});
  CHECK(Client(options).Increment("a", 1, false)->weight == 1);
  CHECK(proxy.requests().size() == 1);
  CHECK(proxy.requests().at(0).target == "/live");
  CHECK(*Client(options).Count("") == 7);
}

TEST_CASE("a proxy's 502 or 504 counts as a lost response") {
  const int status = GENERATE(502, 504);
  std::atomic<int> calls = 0;
  CannedServer next([](const CannedRequest&) { return AnswerOf("c1", R"({"count":7})"); });
  SECTION("the next node is tried") {
    CannedServer proxy(LosingProxy(ProxyError(status)));
    CHECK(*Client(Options({proxy.port(), next.port()})).Count("") == 7);
  }
  SECTION("a batch is sent again") {
    CannedServer proxy([&](const CannedRequest&) {
      return calls++ == 0 ? ProxyError(status) : AnswerOf("c1", R"({"lines":1,"existing":1})");
    });
    const auto summary = Client(Options({proxy.port()}))
                             .Bulk(BulkOp::kAdd, "a\n", false, false, milliseconds(30'000));
    REQUIRE(summary.ok());
    CHECK(summary->repeated);
  }
  SECTION("without another node, the cluster is unreachable") {
    Pair pair(ProxyError(status));
    CHECK_FALSE(pair.client.Count("").ok());
    CHECK(pair.client.problem().code == "unreachable");
  }
}

TEST_CASE("a node's own 504 is reported as its response") {
  Pair pair(Answer(504, R"({"type":"urn:trifecta:problem:timeout","code":"timeout"})", kProblem));
  CHECK(!pair.client.Count("").ok());
  CHECK(pair.client.problem().http_status == 504);
  CHECK(pair.client.problem().code == "timeout");
}

TEST_CASE("a request is not retried before its Retry-After has passed") {
  const std::string headers = GENERATE(
      "Retry-After: 3\r\n",
      "Date: Sun, 06 Nov 1994 08:49:37 GMT\r\nRetry-After: Sun, 06 Nov 1994 08:49:40 GMT\r\n");
  std::atomic<int> calls = 0;
  CannedServer server([&](const CannedRequest&) {
    return calls++ == 0 ? Answer(429, "", headers) : AnswerOf("c1", R"({"count":7})");
  });
  ClientOptions options = Options({server.port()});
  SECTION("it fails at once if the delay exceeds the timeout") {
    options.timeout = milliseconds(2900);
    Client client(options);
    CHECK_FALSE(client.Count("").ok());
    CHECK(client.problem().retry_after == std::chrono::seconds(3));
    CHECK_FALSE(client.AwaitRetryAfter(options.timeout));
    CHECK(calls == 1);
  }
  SECTION("it waits otherwise") {
    const auto begin = std::chrono::steady_clock::now();
    CHECK(*Client(options).Count("") == 7);
    CHECK(std::chrono::steady_clock::now() - begin >= std::chrono::seconds(3));
  }
}

}  // namespace
}  // namespace trifecta::net
