// The certificate checks of HttpClient.
#include <thread>

#include "net/client/http_client.h"
#include "tests/net/tls/tls_fixture.h"

namespace trifecta::net {
namespace {

// The response's body, or the error, for a GET from a server that presents `files`.
std::string GetOverTls(const CertificateFiles& files, const std::string& ca,
                       const std::string& host) {
  constexpr std::chrono::seconds kWait{30};
  const TlsContextPtr context = NodeContext(files), trusted = ClientContext(ca);
  Result<Socket> listener = ListenOn("127.0.0.1", 0);
  REQUIRE(listener.ok());
  Socket peer;
  std::thread server([&] {
    listener->Wait(Socket::Direction::kIn, kWait);
    std::string remote;
    peer = AcceptFrom(*listener, &remote);
    peer.StartTls(context->Accept(peer.fd()));
    while (peer.tls()->Handshake() == TlsSession::Progress::kWaits) {
      peer.Wait(Socket::Direction::kIn, kWait);
    }
    std::array<char, 1024> request{};
    while (peer.Receive(request).outcome == Socket::Outcome::kWouldBlock) {
      peer.Wait(Socket::Direction::kIn, kWait);
    }
    peer.Send("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
  });
  HttpClient client({host, BoundPort(*listener), true}, {.connect_timeout = kWait, .tls = trusted});
  HttpCall call;
  call.timeout = kWait;
  const Result<HttpReply> reply = client.Send(call);
  server.join();
  CHECK(client.may_have_arrived() == reply.ok());
  if (reply.ok()) return reply->body;
  CHECK(reply.status().code() == StatusCode::kPermissionDenied);
  return reply.status().message();
}

TEST_CASE("the client sends a request only to a server with a valid certificate for its host") {
  const test::TempDir directory;
  const CertificateAuthority root(directory.path(), "root");
  const CertificateAuthority ca(directory.path(), "ca", &root);
  const std::string host = GENERATE("localhost", "127.0.0.1");
  const auto get = [&](const CertificateWish& wish) {
    return GetOverTls(ca.Issue("node", wish), ca.file(), host);
  };
  CHECK(get({}) == "ok");
  CHECK(get({.machines = {"db1", "10.0.0.1"}})
            .starts_with("its certificate is for db1, 10.0.0.1, not for " + host));
  CHECK(get({.first_day = -9, .last_day = -2}).starts_with("its certificate expired on"));
  CHECK(get({.first_day = 2}).starts_with("its certificate is not valid until"));
  CHECK(get({.usage = "clientAuth"}).starts_with("its certificate has the wrong key usage"));
  CHECK(GetOverTls(root.Issue("other"), ca.file(), host)
            .starts_with("its certificate is signed by 'root', which is not trusted"));
}

}  // namespace
}  // namespace trifecta::net
