#include "net/client/http_client.h"

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <string_view>
#include <thread>

#include "net/socket.h"
#include "tests/support/canned_server.h"
#include "tests/support/catch.h"

namespace trifecta::net {
namespace {

using test::Answer;
using test::CannedAnswer;
using test::CannedRequest;
using test::CannedServer;

Endpoint At(uint16_t port) { return {"127.0.0.1", port}; }

// A server whose every answer is `answer`, and a client of it.
struct ServerAndHttpClient {
  explicit ServerAndHttpClient(CannedAnswer answer)
      : server([answer](const CannedRequest&) { return answer; }),
        client(At(server.port()), {std::chrono::seconds(30)}) {}
  CannedServer server;
  HttpClient client;
};

HttpCall Get(std::string target) {
  HttpCall call;
  call.target = std::move(target);
  call.timeout = std::chrono::seconds(30);
  return call;
}

TEST_CASE("a request is sent with its body, and the answer comes with status, headers and body") {
  ServerAndHttpClient pair(Answer(201, "{}", "X-One: 1\r\n"));
  HttpCall call = Get("/a?b=c");
  call.method = "POST";
  call.headers = {{"Content-Type", "text/plain"}};
  call.body = "word";
  auto reply = pair.client.Send(call);
  REQUIRE(reply.ok());
  CHECK(reply->status == 201);
  CHECK(reply->Header("x-one") == "1");
  CHECK(reply->Header("x-two").empty());
  CHECK(reply->body == "{}");
  const auto request = pair.server.requests().at(0);
  CHECK(request.method == "POST");
  CHECK(request.target == "/a?b=c");
  CHECK(request.body == "word");
  CHECK(request.head.find("Content-Type: text/plain\r\n") != std::string::npos);
  CHECK(request.head.find("Host: " + pair.server.address()) != std::string::npos);
}

TEST_CASE("one connection carries many requests") {
  ServerAndHttpClient pair(Answer(200, "x"));
  for (int i = 0; i < 20; ++i) REQUIRE(pair.client.Send(Get("/")).ok());
  CHECK(pair.server.connections() == 1);
}

TEST_CASE("a connection that the node closed while idle is replaced unseen") {
  CannedAnswer answer = Answer(200, "x");
  SECTION("closed in order") { answer.close = true; }
  SECTION("reset") { answer.reset = true; }
  SECTION("announced") { answer = Answer(200, "x", "Connection: close\r\n"); }
  ServerAndHttpClient pair(answer);
  for (int i = 0; i < 3; ++i) {
    auto reply = pair.client.Send(Get("/"));
    // A reset may overtake the answer before it.
    if (!answer.reset) REQUIRE(reply.ok());
  }
  CHECK(pair.server.connections() == 3);
}

TEST_CASE("bodies come by length, in chunks, and up to the end of the connection") {
  const std::string head = "HTTP/1.1 200 OK\r\n";
  CannedAnswer answer;
  SECTION("by length") { answer.bytes = head + "Content-Length: 11\r\n\r\nhello world"; }
  SECTION("in chunks") {
    answer.bytes = head + "Transfer-Encoding: chunked\r\n\r\n" +
                   "5\r\nhello\r\n6;ext=1\r\n world\r\n0\r\nTrailer: 1\r\n\r\n";
  }
  SECTION("to the end") { answer = {"HTTP/1.0 200 OK\r\n\r\nhello world", true}; }
  SECTION("after an interim answer") {
    answer.bytes = "HTTP/1.1 100 Continue\r\n\r\n" + head + "Content-Length: 11\r\n\r\nhello world";
  }
  ServerAndHttpClient pair(answer);
  auto reply = pair.client.Send(Get("/"));
  REQUIRE(reply.ok());
  CHECK(reply->body == "hello world");
}

TEST_CASE("a large body arrives whole") {
  ServerAndHttpClient pair(Answer(200, ""));
  HttpCall call = Get("/");
  call.method = "POST";
  const std::string body(100'000, 'x');
  call.body = body;
  REQUIRE(pair.client.Send(call).ok());
  CHECK(pair.server.requests().at(0).body == body);
}

TEST_CASE("a download is handed over piece by piece, and its sink may end it") {
  std::string body(1'000'000, 'y');
  ServerAndHttpClient pair(Answer(200, body));
  HttpCall call = Get("/");
  std::string got;
  SECTION("whole") {
    call.download = [&](std::string_view piece) {
      got += piece;
      return Status::Ok();
    };
    REQUIRE(pair.client.Send(call).ok());
    CHECK(got == body);
  }
  SECTION("ended") {
    call.download = [&](std::string_view) { return Status(StatusCode::kCancelled, "enough"); };
    CHECK(pair.client.Send(call).status().message() == "enough");
  }
}

TEST_CASE("an error's body is kept even when a download is asked for") {
  ServerAndHttpClient pair(Answer(503, "busy"));
  HttpCall call = Get("/");
  call.download = [](std::string_view) { return Status(StatusCode::kInternal, "not for me"); };
  auto reply = pair.client.Send(call);
  REQUIRE(reply.ok());
  CHECK(reply->body == "busy");
}

TEST_CASE("an answer that is cut is never taken for a whole one") {
  const std::string head = "HTTP/1.1 200 OK\r\n";
  std::string bytes;
  SECTION("in its head") { bytes = "HTTP/1.1 200 OK\r\nContent-"; }
  SECTION("in a body by length") { bytes = head + "Content-Length: 10\r\n\r\nhello"; }
  SECTION("in a chunk") { bytes = head + "Transfer-Encoding: chunked\r\n\r\n5\r\nhel"; }
  SECTION("before the last chunk") {
    bytes = head + "Transfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n";
  }
  SECTION("in the last chunk") {
    bytes = head + "Transfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n0\r\n";
  }
  ServerAndHttpClient pair({bytes, true});
  auto reply = pair.client.Send(Get("/"));
  REQUIRE_FALSE(reply.ok());
  CHECK(reply.status().message() == "connection closed in the middle of the response");
}

TEST_CASE("what is no HTTP is said to be none") {
  ServerAndHttpClient pair({"SSH-2.0-OpenSSH_9.2\r\n", true});
  const Status status = pair.client.Send(Get("/")).status();
  CHECK(status.code() == StatusCode::kInternal);
  CHECK(status.message() == "invalid HTTP response: no status line");
}

TEST_CASE("a refused connection says so, and nothing can have arrived") {
  HttpClient client(At(test::ClosedPort()), {});
  const Status status = client.Send(Get("/")).status();
  CHECK(status.code() == StatusCode::kUnavailable);
  CHECK(status.message() == "connection refused");
  CHECK_FALSE(client.may_have_arrived());
}

TEST_CASE(
    "a request that was lost with a kept connection may have arrived, though nobody listens now") {
  const int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  auto* const plain = reinterpret_cast<sockaddr*>(&address);
  REQUIRE(bind(listener, plain, size) == 0);
  REQUIRE(listen(listener, 1) == 0);
  REQUIRE(getsockname(listener, plain, &size) == 0);
  // Answers one request, takes the next one, and is gone.
  std::thread server([listener] {
    const int peer = accept(listener, nullptr, nullptr);
    char bytes[1024];
    (void)!read(peer, bytes, sizeof bytes);
    constexpr std::string_view kAnswer = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";
    (void)!write(peer, kAnswer.data(), kAnswer.size());
    (void)!read(peer, bytes, sizeof bytes);
    close(listener);
    close(peer);
  });
  HttpClient client(At(ntohs(address.sin_port)), {std::chrono::seconds(30)});
  CHECK(client.Send(Get("/first")).ok());
  const Status status = client.Send(Get("/second")).status();
  server.join();
  CHECK(status.code() == StatusCode::kUnavailable);
  CHECK(client.may_have_arrived());
}

TEST_CASE("an unknown name says so") {
  HttpClient client({"no-such-host.invalid", 8000}, {std::chrono::seconds(30)});
  const Status status = client.Send(Get("/")).status();
  CHECK(status.message().starts_with("name not known"));
}

TEST_CASE("a node that accepts and never answers is left after the timeout") {
  test::SilentServer silent;
  HttpClient client(At(silent.port()), {});
  HttpCall call = Get("/");
  call.timeout = std::chrono::milliseconds(20);
  const Status status = client.Send(call).status();
  CHECK(status.code() == StatusCode::kTimeout);
  CHECK(status.message() == "connected, but no response within 20 ms");
  CHECK(client.may_have_arrived());
}

TEST_CASE("an answer that trickles does not stretch the timeout of a whole call") {
  CannedServer server([](const CannedRequest&) {
    return CannedAnswer{"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nabc", false, false, true};
  });
  HttpClient client(At(server.port()), {});
  HttpCall call = Get("/");
  call.timeout = std::chrono::milliseconds(50);
  CHECK(client.Send(call).status().code() == StatusCode::kTimeout);
}

TEST_CASE("a readable cancel descriptor interrupts a wait") {
  int fds[2];
  REQUIRE(pipe(fds) == 0);
  test::SilentServer silent;
  HttpClient client(At(silent.port()), {std::chrono::seconds(30), fds[0]});
  REQUIRE(write(fds[1], "x", 1) == 1);
  CHECK(client.Send(Get("/")).status().code() == StatusCode::kCancelled);
  close(fds[0]);
  close(fds[1]);
}

TEST_CASE("a target is sent unchanged after the endpoint's path") {
  CannedServer server([](const CannedRequest&) { return Answer(200, ""); });
  HttpClient client(*ParseNodeUrl("http://" + server.address() + "/words/"), {});
  REQUIRE(client.Send(Get("/a/../%2F?q=%20")).ok());
  CHECK(server.requests().at(0).target == "/words/a/../%2F?q=%20");
}

TEST_CASE("a folded header line is unfolded") {
  ServerAndHttpClient pair(Answer(200, "x", "X-One: a\r\n  b\r\nX-Two:\r\n\t2\r\nX-Empty: \r\n"));
  auto reply = pair.client.Send(Get("/"));
  REQUIRE(reply.ok());
  CHECK(reply->Header("x-one") == "a b");
  CHECK(reply->Header("x-two") == "2");
  CHECK(reply->Header("x-empty").empty());
  CHECK(reply->body == "x");
}

TEST_CASE("a malformed response is reported as invalid") {
  const std::string rest = GENERATE("no colon\r\n\r\n", "Content-Length: -1\r\n\r\n",
                                    "Transfer-Encoding: chunked\r\n\r\nzz\r\n");
  ServerAndHttpClient pair({"HTTP/1.1 200 OK\r\n" + rest, true});
  CHECK(pair.client.Send(Get("/")).status().message().starts_with("invalid HTTP response: "));
}

TEST_CASE("a buffered body is bounded, but a download is not") {
  ServerAndHttpClient pair(
      {"HTTP/1.1 200 OK\r\n\r\n" + std::string(kReplyBytesMax + 1, 'x'), true});
  HttpCall call = Get("/");
  CHECK(pair.client.Send(call).status().code() == StatusCode::kTooLarge);
  size_t received = 0;
  call.download = [&](std::string_view piece) {
    received += piece.size();
    return Status::Ok();
  };
  CHECK(pair.client.Send(call).ok());
  CHECK(received == kReplyBytesMax + 1);
}

TEST_CASE("a slow sink does not use up a download's timeout") {
  ServerAndHttpClient pair(Answer(200, std::string(100'000, 'x')));
  HttpCall call = Get("/");
  call.timeout = std::chrono::milliseconds(500);
  bool first = true;
  call.download = [&](std::string_view) {
    if (std::exchange(first, false)) WaitForInterrupt(-1, std::chrono::milliseconds(510));
    return Status::Ok();
  };
  CHECK(pair.client.Send(call).ok());
}

TEST_CASE("a lost request on a kept connection is resent, unless it must be sent once") {
  CannedServer server([](const CannedRequest& request) {
    return request.target == "/lost" ? CannedAnswer{"", true} : Answer(200, "");
  });
  HttpClient client(At(server.port()), {std::chrono::seconds(30)});
  REQUIRE(client.Send(Get("/")).ok());
  HttpCall call = Get("/lost");
  call.method = "POST";
  call.body = "word";
  call.once = GENERATE(false, true);
  CHECK(client.Send(call).status().message() == "connection closed before a response arrived");
  CHECK(client.may_have_arrived());
  CHECK(server.requests().size() == (call.once ? 2 : 3));
}

TEST_CASE("a response that arrives during an upload is returned") {
  const std::string bytes = Answer(413, "too large", GENERATE("", "Connection: close\r\n")).bytes;
  const Result<Socket> listener = ListenOn("127.0.0.1", 0);
  REQUIRE(listener.ok());
  Socket peer;  // stays open, and never reads
  std::thread server([&] {
    WaitForInterrupt(listener->fd(), std::chrono::seconds(30));
    std::string remote;
    peer = AcceptFrom(*listener, &remote);
    peer.Wait(Socket::Direction::kIn, std::chrono::seconds(30));
    peer.Send(bytes);
  });
  const std::string body(32 << 20, 'x');
  HttpCall call = Get("/");
  call.method = "POST";
  call.body = body;
  const auto reply = HttpClient(At(BoundPort(*listener)), {std::chrono::seconds(30)}).Send(call);
  server.join();
  REQUIRE(reply.ok());
  CHECK(reply->status == 413);
  CHECK(reply->body == "too large");
}

TEST_CASE("Retry-After is a number of seconds or a date") {
  const auto delay = [](std::string value, std::string date = "Sun, 06 Nov 1994 08:49:37 GMT") {
    return HttpReply{503, {{"retry-after", value}, {"date", date}}, ""}.RetryAfter().count();
  };
  CHECK(delay("3") == 3);
  CHECK(delay("99999999999999999999") == 365 * 24 * 3600);
  CHECK(delay("Sun, 06 Nov 1994 08:49:47 GMT") == 10);
  CHECK(delay("Sunday, 06-Nov-94 08:49:47 GMT") == 10);
  CHECK(delay("Sun Nov  6 08:49:47 1994") == 10);
  CHECK(delay("Fri, 31 Dec 2100 23:59:59 GMT", "") == 365 * 24 * 3600);
  CHECK(delay("Sun, 06 Nov 1994 08:49:47 GMT", "") == 0);
  for (const char* invalid : {"", "-3", "soon"}) CHECK(delay(invalid) == 0);
}

}  // namespace
}  // namespace trifecta::net
