// The server with TLS: what is different from plain HTTP, and that nothing else is.
#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>

#include <atomic>
#include <thread>

#include "net/client/http_client.h"
#include "tests/net/http/http_server_fixture.h"
#include "tests/net/tls/tls_fixture.h"

namespace trifecta::net {
namespace {

// Keeps what is logged.
class LogLines : public Logger {
 public:
  void Log(LogLevel, std::string_view text) override {
    std::lock_guard lock(mutex_);
    all_ += std::string(text) + "\n";
    changed_.notify_all();
  }
  bool Has(std::string_view part) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, kPatience, [&] { return all_.find(part) != std::string::npos; });
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::string all_;
};

struct TlsServer {
  explicit TlsServer(HttpServerOptions options = QuietOptions()) {
    context.Set(NodeContext(ca.Issue("node"), ca.file()));
    options.tls = [this] { return context.Get(); };
    options.logger = &log;
    server = std::make_unique<RunningServer>(std::move(options));
  }

  uint16_t port() { return (*server)->port(); }
  HttpClient Client(const TlsContextPtr& tls) {
    return HttpClient({"localhost", port(), true}, {.connect_timeout = kPatience, .tls = tls});
  }
  HttpClient Client() { return Client(ClientContext(ca.file())); }

  test::TempDir folder;
  CertificateAuthority ca{folder.path(), "ca"};
  TlsContextHolder context;
  LogLines log;
  std::unique_ptr<RunningServer> server;
};

HttpCall Get(const std::string& target) {
  HttpCall call;
  call.target = target;
  call.timeout = kPatience;
  return call;
}

HttpCall Post(const std::string& target, std::string_view body) {
  HttpCall call = Get(target);
  call.method = "POST";
  call.body = body;
  return call;
}

std::string BodyOf(const Result<HttpReply>& reply) {
  return reply.ok() ? reply->body : reply.status().message();
}

TEST_CASE("over TLS requests are answered as without, on a kept connection, of any size") {
  TlsServer server;
  HttpClient client = server.Client();
  CHECK(BodyOf(client.Send(Get("/live"))) == "\"OK\"");
  CHECK(BodyOf(client.Send(Get("/search?q=tri"))) == "tri");
  const std::string small(60'000, 'a'), large(3'000'000, 'b');
  CHECK(BodyOf(client.Send(Post("/words", small))) == small);
  CHECK(BodyOf(client.Send(Post("/bulk", large))) == large);  // streamed in both directions
  CHECK(BodyOf(client.Send(Get("/search?q=x"))) == "x");
}

TEST_CASE("requests that come in one record are all answered") {
  TlsServer server;
  const TlsContextPtr context = ClientContext(server.ca.file());
  Socket socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(server.port());
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  REQUIRE(connect(socket.fd(), reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
  REQUIRE(fcntl(socket.fd(), F_SETFL, O_NONBLOCK) == 0);
  socket.StartTls(context->Connect(socket.fd(), "localhost", server.port()));
  while (socket.tls()->Handshake() == TlsSession::Progress::kWaits) {
    socket.Wait(Socket::Direction::kIn, kPatience);
  }
  // The second one begins in the record in which the streamed body of the first one ends.
  const std::string_view two =
      "POST /bulk HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nfirst"
      "GET /search?q=second HTTP/1.1\r\nHost: a\r\n\r\n"
      "GET /search?q=third HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
  REQUIRE(socket.Send(two).count == two.size());
  std::string answers;
  while (true) {
    const std::string more = Received(&socket);
    if (more.empty() && socket.HasInput()) break;  // the end
    answers += more;
    if (more.empty()) socket.Wait(Socket::Direction::kIn, kPatience);
  }
  for (const char* part : {"first", "second", "third"})
    CHECK(answers.find(part) != std::string::npos);
}

TEST_CASE("whoever speaks plain HTTP is told to use https") {
  TlsServer server;
  test::RawClient client(server.port());
  const test::RawAnswer answer = client.Get("/live");
  CHECK(ProblemOf(answer) == "400 https_required");
  CHECK(answer.body.find("https://") != std::string::npos);
  CHECK(client.Ended());
}

TEST_CASE("new certificates are for new connections, the others go on") {
  TlsServer server;
  HttpClient before = server.Client();
  REQUIRE(before.Send(Get("/live")).ok());
  const CertificateAuthority next(server.folder.path(), "next");
  server.context.Set(NodeContext(next.Issue("node"), next.file()));
  CHECK(BodyOf(before.Send(Get("/live"))) == "\"OK\"");
  HttpClient after = server.Client(ClientContext(next.file()));
  CHECK(BodyOf(after.Send(Get("/live"))) == "\"OK\"");
  HttpClient late = server.Client();
  const Status refused = late.Send(Get("/live")).status();
  CHECK(refused.code() == StatusCode::kPermissionDenied);
  CHECK(refused.message().starts_with("its certificate is signed by 'next', which is not trusted"));
  CHECK(server.log.Has(
      "TLS handshake failed with 127.0.0.1: the client rejected this node's certificate"));
}

TEST_CASE("without whom to trust nothing is sent, in the clear neither") {
  TlsServer server;
  HttpClient client = server.Client(nullptr);
  CHECK(client.Send(Get("/live")).status().code() == StatusCode::kPermissionDenied);
  RunningServer plain;
  HttpClient confused({"localhost", plain->port(), true},
                      {.connect_timeout = kPatience, .tls = ClientContext("")});
  CHECK(BodyOf(confused.Send(Get("/live"))) ==
        "the server does not use TLS; try http://, or check the port");
}

TEST_CASE("a handshake that is not done in time is given up") {
  HttpServerOptions options = QuietOptions();
  options.handshake_timeout = std::chrono::milliseconds(1);
  TlsServer server(std::move(options));
  test::RawClient silent(server.port()), begun(server.port());
  begun.Send(std::string_view("\x16\x03\x01\x02\x00", 5));
  CHECK(silent.Ended());
  CHECK(begun.Ended());
}

TEST_CASE("handshakes without an end make room for others") {
  TlsServer server;
  std::vector<test::RawClient> stuck;
  for (size_t i = 0; i < kHandshakesMax + 10; ++i) {
    stuck.emplace_back(server.port());
    stuck.back().Send(std::string_view("\x16\x03\x01\x02\x00", 5));
  }
  HttpClient client = server.Client();
  CHECK(BodyOf(client.Send(Get("/live"))) == "\"OK\"");
}

TEST_CASE("a server that stops does not wait for handshakes") {
  TlsServer server;
  test::RawClient silent(server.port());
  HttpClient client = server.Client();
  REQUIRE(client.Send(Get("/live")).ok());  // so the one before has been accepted
  const auto begin = std::chrono::steady_clock::now();
  (*server.server)->Stop(kPatience);
  CHECK(std::chrono::steady_clock::now() - begin < kPatience);
}

}  // namespace
}  // namespace trifecta::net
