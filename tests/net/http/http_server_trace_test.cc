// Which request it is, and where its time went, as clients and the daemon hear it.
#include <mutex>
#include <string>
#include <vector>

#include "tests/net/http/http_server_fixture.h"

namespace trifecta::net {
namespace {

using test::RawAnswer;

std::string IdOfAnswer(const RawAnswer& answer) {
  const auto id = answer.headers.find("x-request-id");
  return id == answer.headers.end() ? "" : id->second;
}

// GET `target`, with header lines that end with CR LF.
RawAnswer Ask(RunningServer* server, const std::string& target, const std::string& lines = "") {
  test::RawClient client = server->Connect();
  client.Send("GET " + target + " HTTP/1.1\r\nHost: a\r\n" + lines + "\r\n");
  return client.Read();
}

TEST_CASE("an answer has the id of its request, given or made, refusals too") {
  RunningServer server;
  CHECK(IdOfAnswer(Ask(&server, "/search", "X-Request-Id: web-17\r\n")) == "web-17");
  CHECK(IdOfAnswer(Ask(&server, "/nothing", "X-Request-Id: web-17\r\n")) == "web-17");
  const std::string made = IdOfAnswer(Ask(&server, "/search"));
  CHECK(IsRequestId(made));
  CHECK(IdOfAnswer(Ask(&server, "/search")) != made);
  const std::string instead = IdOfAnswer(Ask(&server, "/search", "X-Request-Id: a \"b\"\r\n"));
  CHECK(instead.size() == made.size());
  test::RawClient client = server.Connect();
  client.Send("what?\r\n\r\n");
  CHECK(IsRequestId(IdOfAnswer(client.Read())));
}

TEST_CASE("the timing of a request with a search key names no other node") {
  const bool has_key = GENERATE(false, true);
  Route route = NewRoute("GET", "/timed", Lane::kClient, [](const Request& request, Response&) {
    request.trace->wanted = true;
    request.trace->Add({"node-7:8000", {}, "ok"});
  });
  route.admit = [has_key](HttpHead& head, Response&) {
    head.grant = std::make_shared<Grant>(Grant{.is_search_key = has_key});
    return true;
  };
  RunningServer server(QuietOptions(), {route});
  const std::string timing = Ask(&server, "/timed").headers.at("server-timing");
  CHECK((timing.find("node-7") == std::string::npos) == has_key);
}

TEST_CASE("whoever is told of an answer hears whose it was and how long it waited") {
  struct Told {
    std::string id, path, query, remote;
    RequestTrace::Duration queue, served, duration;
  };
  std::mutex mutex;
  std::vector<Told> all;
  HttpServerOptions options = QuietOptions();
  options.client = {1, 16};
  options.on_request = [&](const AccessRecord& record) {
    std::lock_guard lock(mutex);
    all.push_back({record.trace->id, std::string(record.path), std::string(record.query),
                   std::string(record.remote), record.trace->queue, record.served,
                   record.duration});
  };
  RunningServer server(options);
  test::RawClient first = server.Connect(), second = server.Connect();
  first.Send("GET /wait HTTP/1.1\r\nHost: a\r\nX-Request-Id: one\r\n\r\n");
  REQUIRE(server.gate.Arrived(1));
  second.Send("GET /search?q=x HTTP/1.1\r\nHost: a\r\nX-Request-Id: two\r\n\r\n");
  while (server->Lanes().at(3).waiting == 0) {
  }
  const LaneStats lane = server->Lanes().at(3);
  CHECK(lane.lane == "client");
  CHECK(lane.working == 1);
  CHECK(lane.workers == 1);
  server.gate.Open();
  CHECK(first.Read().body == "waited");
  CHECK(second.Read().body == "x");
  std::lock_guard lock(mutex);
  REQUIRE(all.size() == 2);
  CHECK(all[0].id == "one");
  CHECK(all[1].id == "two");
  CHECK(all[1].path == "/search");
  CHECK(all[1].query == "q=x");
  CHECK(all[1].remote.starts_with("127.0.0.1:"));
  CHECK(all[1].queue > RequestTrace::Duration(0));
  CHECK(all[1].served >= all[1].queue);
  CHECK(all[1].duration >= all[1].served);
}

TEST_CASE("an answer says where its time went if its handler was asked for that") {
  RunningServer server(QuietOptions(),
                       {NewRoute("GET", "/timed", Lane::kClient, [](const Request& in, Response&) {
                         in.trace->wanted = true;
                         in.trace->store = std::chrono::milliseconds(7);
                       })});
  const RawAnswer answer = Ask(&server, "/timed");
  CHECK(answer.headers.at("server-timing").find("store;dur=7.000, total;dur=") !=
        std::string::npos);
  CHECK_FALSE(Ask(&server, "/search").headers.contains("server-timing"));
}

}  // namespace
}  // namespace trifecta::net
