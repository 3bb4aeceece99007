// The transport between nodes over TLS.
#include "net/peer/peer_transport.h"
#include "tests/net/peer/peer_fixture.h"
#include "tests/net/tls/tls_fixture.h"

namespace trifecta::net {
namespace {

struct TlsPeer {
  PeerTransportOptions Options(const TlsContextPtr& tls) {
    PeerTransportOptions options = PatientOptions();
    options.tls = [tls] { return tls; };
    return options;
  }

  test::TempDir folder;
  CertificateAuthority ca{folder.path(), "ca"};
  TlsContextPtr node = NodeContext(ca.Issue("node"), ca.file());
  FakePeer peer{nullptr, 0, [this] { return node; }};
};

TEST_CASE("items of any size go through TLS, one after the other and many at a time") {
  TlsPeer there;
  Transport transport(there.Options(there.node));
  CHECK(transport.Ask(there.peer.address(), "small") == "small");
  const std::string large(3'000'000, 'x');
  CHECK(transport.Ask(there.peer.address(), large, ItemClass::kWrite) == large);
  CHECK(transport.Ask(there.peer.address(), std::string(16'300, 'y'), ItemClass::kWrite) ==
        std::string(16'300, 'y'));
  Replies replies;
  constexpr size_t kMany = 2'000;
  for (size_t i = 0; i < kMany; ++i) {
    transport.Call(there.peer.address(), std::to_string(i), replies.For(std::to_string(i)),
                   ItemClass::kRead);
  }
  REQUIRE(replies.Wait(kMany));
  for (size_t i = 0; i < kMany; ++i) CHECK(replies.Of(std::to_string(i)) == std::to_string(i));
  CHECK(transport->Stats().at(0).failures == 0);
}

TEST_CASE("a peer with a foreign certificate gets nothing") {
  TlsPeer there;
  const CertificateAuthority foreign(there.folder.path(), "foreign");
  Transport transport(there.Options(NodeContext(there.ca.Issue("other"), foreign.file())));
  CHECK(transport.Ask(there.peer.address(), "secret")
            .find("its certificate is signed by 'ca', which is not trusted") != std::string::npos);
  CHECK(there.peer.Seen().empty());
}

TEST_CASE("a peer that speaks no TLS gets nothing, in the clear neither") {
  TlsPeer there;
  FakePeer plain;
  Transport transport(there.Options(there.node));
  CHECK(transport.Ask(plain.address(), "secret").find("the server does not use TLS") !=
        std::string::npos);
  CHECK(plain.Seen().empty());
}

}  // namespace
}  // namespace trifecta::net
