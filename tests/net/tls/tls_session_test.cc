#include "net/tls/tls_session.h"

#include <cerrno>

#include "tests/net/tls/tls_fixture.h"

namespace trifecta::net {
namespace {

using Outcome = Socket::Outcome;

struct Machines {
  test::TempDir folder;
  CertificateAuthority ca{folder.path(), "ca"};
  TlsContextPtr node = NodeContext(ca.Issue("node"), ca.file());
  TlsContextPtr client = ClientContext(ca.file());
};

TEST_CASE("bytes pass in both directions, as large as they may be") {
  const Machines machines;
  TlsPair pair(machines.node, machines.client);
  REQUIRE(pair.Shake());
  std::array<char, 8> buffer{};
  CHECK(pair.server.Receive(buffer).outcome == Outcome::kWouldBlock);
  REQUIRE(pair.client.Send("ping").count == 4);
  CHECK(Received(&pair.server) == "ping");

  const std::string large(300'000, 'x');
  std::string arrived;
  for (size_t sent = 0; arrived.size() < large.size();) {
    sent += pair.server.Send(std::string_view(large).substr(sent)).count;
    arrived += Received(&pair.client);
  }
  CHECK(arrived == large);
}

TEST_CASE("what is left of a record is told, since the socket will not be readable again") {
  const Machines machines;
  TlsPair pair(machines.node, machines.client);
  REQUIRE(pair.Shake());
  CHECK_FALSE(pair.server.HasInput());
  REQUIRE(pair.client.Send("GET / and more").count == 14);
  std::array<char, 5> some{};
  REQUIRE(pair.server.Receive(some).count == 5);
  CHECK(pair.server.HasInput());
  CHECK(Received(&pair.server) == " and more");
  CHECK_FALSE(pair.server.HasInput());
}

TEST_CASE("half a record is no input: whoever waits for its rest waits for the socket") {
  const Machines machines;
  TlsPair pair(machines.node, machines.client);
  REQUIRE(pair.Shake());
  // Between the two ends somebody passes on half of what the client sends.
  std::array<int, 2> fds{};
  REQUIRE(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, fds.data()) == 0);
  const Socket to(fds[0]), from(fds[1]);
  Received(&pair.client);  // the ticket
  REQUIRE(dup2(fds[0], pair.client.fd()) >= 0);
  REQUIRE(pair.client.Send("a request").count == 9);
  std::array<char, 1000> record{};
  const ssize_t size = recv(from.fd(), record.data(), record.size(), 0);
  REQUIRE(size > 20);
  std::array<int, 2> rest{};
  REQUIRE(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, rest.data()) == 0);
  const Socket near(rest[0]);
  REQUIRE(dup2(rest[1], pair.server.fd()) >= 0);
  close(rest[1]);
  REQUIRE(send(near.fd(), record.data(), 15, 0) == 15);
  CHECK(pair.server.Receive(record).outcome == Outcome::kWouldBlock);
  CHECK_FALSE(pair.server.HasInput());
}

TEST_CASE("an end that was said is an end, a cut connection is none") {
  const Machines machines;
  std::array<char, 8> buffer{};
  {
    TlsPair pair(machines.node, machines.client);
    REQUIRE(pair.Shake());
    CHECK(pair.client.tls()->StillSilent());
    pair.server.Close();
    CHECK_FALSE(pair.client.tls()->StillSilent());
    CHECK(pair.client.TryReceive(buffer) == 0);
  }
  TlsPair pair(machines.node, machines.client);
  REQUIRE(pair.Shake());
  pair.server.Reset();
  CHECK(pair.client.TryReceive(buffer) == -1);
  CHECK(errno == ECONNRESET);
  CHECK(pair.client.tls()->problem().empty());
}

TEST_CASE("a node shows itself to a node, and a client need not") {
  const Machines machines;
  TlsPair nodes(machines.node, machines.node);
  REQUIRE(nodes.Shake());
  CHECK(nodes.server.tls()->certified());
  TlsPair client(machines.node, machines.client);
  REQUIRE(client.Shake());
  CHECK_FALSE(client.server.tls()->certified());
}

TEST_CASE("a second connection resumes the session of the first, and is certified as that was") {
  const Machines machines;
  TlsPair first(machines.node, machines.node);
  REQUIRE(first.Shake());
  CHECK_FALSE(first.client.tls()->resumed());
  CHECK(first.client.tls()->StillSilent());  // takes the ticket
  TlsPair second(machines.node, machines.node);
  REQUIRE(second.Shake());
  CHECK(second.client.tls()->resumed());
  CHECK(second.server.tls()->certified());
}

TEST_CASE("after new certificates nobody resumes what the old ones allowed") {
  const Machines machines;
  TlsPair first(machines.node, machines.client);
  REQUIRE(first.Shake());
  CHECK(first.client.tls()->StillSilent());
  const TlsContextPtr renewed = NodeContext(machines.ca.Issue("node"), machines.ca.file());
  TlsPair second(renewed, machines.client);
  REQUIRE(second.Shake());
  CHECK_FALSE(second.client.tls()->resumed());
}

// What the client says of a server's certificate.
std::string Refusal(const Machines& machines, const CertificateWish& wish) {
  TlsPair pair(NodeContext(machines.ca.Issue("bad", wish)), machines.client);
  CHECK_FALSE(pair.Shake());
  CHECK_FALSE(pair.server.tls()->problem().empty());
  return pair.client.tls()->problem();
}

TEST_CASE("a certificate that is not right is refused, and both sides say why") {
  const Machines machines;
  CHECK(Refusal(machines, {.first_day = -9, .last_day = -2})
            .starts_with("its certificate expired on 20"));
  CHECK(Refusal(machines, {.first_day = 3}).starts_with("its certificate is not valid until 20"));
  CHECK(Refusal(machines, {.machines = {"db2", "10.0.0.2"}}) ==
        "its certificate is for db2, 10.0.0.2, not for localhost; connect by one of its names, or "
        "issue a certificate that includes this one");
  CHECK(Refusal(machines, {.usage = "clientAuth"})
            .starts_with("its certificate has the wrong key usage"));

  const CertificateAuthority foreign(machines.folder.path(), "foreign");
  TlsPair pair(NodeContext(foreign.Issue("other")), machines.client);
  CHECK_FALSE(pair.Shake());
  CHECK(pair.client.tls()->problem() ==
        "its certificate is signed by 'foreign', which is not trusted; to trust that CA, specify "
        "its certificate with --ca");
  CHECK(pair.server.tls()->problem() ==
        "the client rejected this node's certificate: the issuing CA is not trusted there; add it "
        "to the CA file on that side");
}

TEST_CASE(
    "a node whose certificate is foreign or expired is refused by the node that it talks to") {
  const Machines machines;
  const CertificateAuthority foreign(machines.folder.path(), "foreign");
  const auto refused = [&](const CertificateFiles& files) {
    TlsPair pair(machines.node, NodeContext(files, machines.ca.file()));
    CHECK_FALSE(pair.Shake());
    std::array<char, 8> buffer{};
    CHECK(pair.client.TryReceive(buffer) == -1);
    return pair.server.tls()->problem() + "\n" + pair.client.tls()->problem();
  };
  CHECK(refused(foreign.Issue("other")) ==
        "its certificate is signed by 'foreign', which is not trusted; to trust that CA, specify "
        "its certificate with tls_ca_file\n"
        "the server rejected our certificate: the issuing CA is not trusted there; add it to the "
        "CA file on that side");
  CHECK(
      refused(machines.ca.Issue("old", {.last_day = 0}))
          .ends_with("\n"
                     "the server rejected our certificate: it has expired, or the clocks differ"));
}

TEST_CASE("what is no TLS at the other end is called so") {
  const Machines machines;
  TlsPair pair(machines.node, machines.client);
  CHECK(pair.client.tls()->Handshake() == TlsSession::Progress::kWaits);
  const std::string_view answer = "HTTP/1.1 400 Bad Request\r\n\r\n";
  REQUIRE(send(pair.server.fd(), answer.data(), answer.size(), 0) > 0);
  CHECK(pair.client.tls()->Handshake() == TlsSession::Progress::kFailed);
  CHECK(pair.client.tls()->problem() ==
        "the server does not use TLS; try http://, or check the port");
}

}  // namespace
}  // namespace trifecta::net
