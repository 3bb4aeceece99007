// Peer routes, which cpp-httplib serves. `./dev httplib` runs these with its later versions too.
#include "net/http/peer_server.h"

#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "storage/base/text.h"
#include "tests/net/http/http_server_fixture.h"

namespace trifecta::net {
namespace {

// Echoes the body, unless it asks for a failure.
void EchoOrFail(const Request& request, Response& response) {
  Echo(request, response);
  if (response.body == "throw") throw std::runtime_error("the secret");
  if (response.body == "refuse") response = ProblemResponse(503, "unavailable", "starting");
}

// The same handler as a peer route and as a client route.
std::vector<Route> TwinRoutes() {
  std::vector<Route> routes = {NewRoute("POST", "/peer", Lane::kPeer, EchoOrFail),
                               NewRoute("POST", "/protocol", Lane::kProtocol, EchoOrFail),
                               NewRoute("POST", "/client", Lane::kClient, EchoOrFail)};
  for (Route& route : routes) route.body_bytes_max = kPeerBytesMax;
  return routes;
}

test::RawAnswer PostWith(test::RawClient* client, std::string_view target, std::string_view headers,
                         std::string_view body) {
  return client->Ask("POST", target, StrCat(headers, "Content-Length: ", body.size(), "\r\n"),
                     body);
}

TEST_CASE("cpp-httplib parses and routes a peer's request, reads its body and responds") {
  PeerServer server(TwinRoutes());
  const PeerServer::Responder responder = [](const Route& route, const std::string& body,
                                             Response* response) {
    response->body = route.pattern + " " + body;
    return "\r\nA: 1: 2";
  };
  for (const std::string_view path : {"/peer", "/protocol"}) {
    std::string bytes;
    REQUIRE(server.Serve(StrCat("POST ", path, " HTTP/1.1\r\nContent-Length: 3\r\n\r\n"), "abcdef",
                         responder, &bytes));
    CHECK(bytes.starts_with("HTTP/1.1 200 OK\r\n"));
    CHECK(bytes.find("\r\nA: 1: 2\r\n") != std::string::npos);
    CHECK(bytes.ends_with(StrCat("\r\n\r\n", path, " abc")));
  }
  for (const std::string_view head :
       {"POST /client HTTP/1.1\r\nContent-Length: 3\r\n\r\n", "nonsense\r\n\r\n",
        "POST /peer HTTP/1.1\r\nContent-Length: 4\r\n\r\n"}) {
    std::string bytes;
    CHECK_FALSE(server.Serve(head, "abc", responder, &bytes));
    CHECK(bytes.empty());
  }
}

TEST_CASE("a peer gets the status, headers and body that a client would") {
  HttpServerOptions options = QuietOptions();
  options.more_headers = [](const HttpHead&) { return "\r\nTrifecta-Cluster: 1"; };
  RunningServer server(options, TwinRoutes());
  test::RawClient client = server.Connect();
  for (const std::string& body : {std::string("a\0\r\n", 4), std::string(), std::string("refuse"),
                                  std::string("throw"), std::string(300'000, 'x')}) {
    for (const char* headers :
         {"", "Accept-Encoding: gzip, br\r\n", "Content-Type: multipart/form-data; boundary=x\r\n",
          "Content-Type: application/x-www-form-urlencoded\r\n"}) {
      INFO(body.substr(0, 10) << " with " << headers);
      test::RawAnswer expected = PostWith(&client, "/client", headers, body);
      expected.headers.erase("date");
      expected.headers.erase("x-request-id");
      for (const char* path : {"/peer", "/protocol"}) {
        test::RawAnswer actual = PostWith(&client, path, headers, body);
        CHECK(actual.headers.erase("date") == 1);
        CHECK(actual.status == expected.status);
        CHECK(actual.headers == expected.headers);
        CHECK((actual.body == expected.body));
      }
    }
  }
}

TEST_CASE("a peer's connection serves pipelined requests until the peer asks to close it") {
  RunningServer server(QuietOptions(), TwinRoutes());
  test::RawClient node = server.Connect();
  const std::string start = "POST /peer HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n";
  REQUIRE(node.Send(start + "\r\nx" + start + "\r\ny" + start + "Connection: close\r\n\r\nz"));
  CHECK(node.Read().body == "x");
  CHECK(node.Read().body == "y");
  CHECK(node.Read().headers.at("connection") == "close");
  CHECK(node.Ended());
}

TEST_CASE("headers that cpp-httplib would act on are refused on peer routes, before the body") {
  RunningServer server(QuietOptions(), TwinRoutes());
  for (const char* path : {"/peer", "/protocol"}) {
    for (const char* headers :
         {"Transfer-Encoding: chunked\r\n", "content-encoding: gzip\r\nContent-Length: 9\r\n",
          "Expect: 100-continue\r\nContent-Length: 9\r\n",
          "RANGE: bytes=0-1\r\nContent-Length: 9\r\n"}) {
      INFO(path << " with " << headers);
      const test::RawAnswer refusal = server.Connect().Ask("POST", path, headers);
      CHECK(ProblemOf(refusal) == "400 bad_request");
      CHECK(refusal.headers.at("connection") == "close");
    }
  }
}

TEST_CASE("a request that cpp-httplib rejects gets a problem, and its body is no request") {
  RunningServer server(QuietOptions(), TwinRoutes());
  test::RawClient node = server.Connect();
  const std::string too_long = "A: " + std::string(9'000, 'a') + "\r\n";
  CHECK(ProblemOf(PostWith(&node, "/peer", too_long, "GET /live HTTP/1.1\r\nHost: a\r\n\r\n")) ==
        "400 bad_request");
  CHECK(PostTo(&node, "/peer", "next") == "next");
}

TEST_CASE("a peer route must be a buffered POST to a literal path") {
  for (const Route& route : {NewRoute("GET", "/peer", Lane::kPeer, Echo),
                             NewRoute("POST", "/peer/*", Lane::kProtocol, Echo),
                             NewRoute("POST", "/peer", Lane::kPeer, Echo, true)}) {
    CHECK(HttpServer::Listen(QuietOptions(), {route}).status().code() ==
          StatusCode::kInvalidArgument);
  }
}

}  // namespace
}  // namespace trifecta::net
