// Responses that are charged to the node's pool.
#include <string>
#include <vector>

#include "tests/net/http/http_server_fixture.h"
#include "tests/support/await.h"

namespace trifecta::net {
namespace {

// More than the sockets take.
constexpr size_t kPooledResponseBytes = size_t{12} << 20;

struct PooledServer {
  explicit PooledServer(std::chrono::milliseconds rate_window = kPatience)
      : server(OptionsWith(&pool, rate_window), {NewRoute("GET", "/large", Lane::kClient, Large)}) {
  }

  static HttpServerOptions OptionsWith(MemoryPool* pool, std::chrono::milliseconds rate_window) {
    HttpServerOptions options = QuietOptions();
    options.memory = pool;
    options.buffer_bytes_max = size_t{1} << 20;
    options.rate_window = rate_window;
    return options;
  }
  static void Large(const Request& request, Response& response) {
    const Status room = request.Reserve(2 * kPooledResponseBytes);
    if (room.ok()) {
      response.body.assign(kPooledResponseBytes, 'x');
    } else {
      response = ResponseFor(room);
    }
  }
  // A client whose response waits to be read.
  test::RawClient Stalled() {
    test::RawClient client(server->port(), 4096);
    client.Send("GET /large HTTP/1.1\r\nHost: a\r\n\r\n");
    REQUIRE(
        test::Await([this] { return pool.stats().bytes / kPooledResponseBytes == 1; }, kPatience));
    return client;
  }

  MemoryPool pool{size_t{1} << 20};
  RunningServer server;
};

TEST_CASE("a large response is charged until it is read, and others get 503 instead of a reset") {
  PooledServer node;
  test::RawClient reader = node.Stalled();
  test::RawClient other = node.server.Connect();
  const test::RawAnswer refused = other.Get("/large");
  CHECK(ProblemOf(refused) == "503 unavailable");
  CHECK(refused.headers.contains("retry-after"));
  CHECK(other.Get("/search?q=small").body == "small");
  CHECK(reader.Read().body.size() == kPooledResponseBytes);
  REQUIRE(test::Await([&] { return node.pool.stats().bytes == 0; }, kPatience));
  CHECK(other.Get("/large").body.size() == kPooledResponseBytes);
}

TEST_CASE("a client that leaves gives the memory of its response back") {
  PooledServer node;
  node.Stalled();
  CHECK(test::Await([&] { return node.pool.stats().bytes == 0; }, kPatience));
}

TEST_CASE("a client that reads nothing loses its response once others are refused memory") {
  PooledServer node(std::chrono::milliseconds(100));
  test::RawClient hoarder = node.Stalled();
  CHECK(test::Await([&] { return node.server.Connect().Get("/large").status == 200; }, kPatience));
  CHECK_FALSE(hoarder.Read().whole);
}

}  // namespace
}  // namespace trifecta::net
