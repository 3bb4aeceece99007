// A worker that stays with the connection of a node which keeps asking.
#include <string>
#include <utility>
#include <vector>

#include "net/http/http_server.h"
#include "tests/net/http/http_server_fixture.h"

namespace trifecta::net {
namespace {

using test::RawClient;

// Its workers stay for as long as a test takes.
class ServerThatStays {
 public:
  explicit ServerThatStays(size_t workers) : server(Options(workers), Routes(&loop_gate)) {}
  ~ServerThatStays() { loop_gate.Open(); }

  // A node that has asked twice, the second time at once.
  RawClient BusyNode() {
    RawClient node = server.Connect();
    for (const char* body : {"one", "two"}) REQUIRE(PostTo(&node, "/peer", body) == body);
    return node;
  }

  Gate loop_gate;  // the event loop waits here when /hold is asked
  RunningServer server;

 private:
  static HttpServerOptions Options(size_t workers) {
    HttpServerOptions options = QuietOptions();
    options.peer = {workers, 16};
    options.peer_stay = 2 * kPatience;
    return options;
  }
  static std::vector<Route> Routes(Gate* gate) {
    std::vector<Route> routes = {NewRoute("POST", "/peer", Lane::kPeer, Echo),
                                 NewRoute("GET", "/hold", Lane::kClient, Echo)};
    routes.back().admit = [gate](const HttpHead&, Response&) {
      gate->Pass();
      return true;
    };
    return routes;
  }
};

TEST_CASE("a node that keeps asking is answered without the event loop") {
  ServerThatStays here(4);
  RawClient node = here.BusyNode();
  RawClient holder = here.server.Connect();
  REQUIRE(holder.Send("GET /hold HTTP/1.1\r\nHost: a\r\n\r\n"));
  REQUIRE(here.loop_gate.Arrived(1));
  for (const char* body : {"three", "four"}) CHECK(PostTo(&node, "/peer", body) == body);
}

TEST_CASE("workers that stay with silent nodes leave others for everybody else") {
  ServerThatStays here(GENERATE(1, 2, 4));
  std::vector<RawClient> nodes;
  for (int i = 0; i < 8; ++i) nodes.push_back(here.BusyNode());
  for (RawClient& node : nodes) CHECK(PostTo(&node, "/peer", "again") == "again");
}

TEST_CASE("a worker that stays takes whatever comes next on its connection") {
  ServerThatStays here(4);
  RawClient node = here.BusyNode();
  const std::string request = "POST /peer HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\nx";
  SECTION("a long request") {
    const std::string body(60'000, 'b');
    CHECK(PostTo(&node, "/peer", body) == body);
  }
  SECTION("two requests at once") {
    REQUIRE(node.Send(request + request));
    CHECK(node.Read().body == "x");
    CHECK(node.Read().body == "x");
  }
  SECTION("a request of another lane") { CHECK(node.Get("/search?q=tri").body == "tri"); }
  SECTION("a request that is refused") {
    REQUIRE(node.Send("no request\r\n\r\n"));
    CHECK(ProblemOf(node.Read()) == "400 bad_request");
  }
  SECTION("the end") {
    node.EndOutput();
    CHECK(node.Ended());
  }
}

}  // namespace
}  // namespace trifecta::net
