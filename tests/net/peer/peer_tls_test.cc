// The transport between nodes over TLS.
#include "net/peer/peer_transport.h"
#include "tests/net/peer/peer_fixture.h"
#include "tests/net/tls/tls_fixture.h"

namespace trifecta::net {
namespace {

struct TlsPeer {
  static PeerTransportOptions Options(const TlsContextPtr& tls) {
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
  Transport transport(TlsPeer::Options(there.node));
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
  Transport transport(TlsPeer::Options(NodeContext(there.ca.Issue("other"), foreign.file())));
  CHECK(transport.Ask(there.peer.address(), "secret")
            .find("its certificate is signed by 'ca', which is not trusted") != std::string::npos);
  CHECK(there.peer.Seen().empty());
}

TEST_CASE("a peer that speaks no TLS gets nothing, in the clear neither") {
  TlsPeer there;
  FakePeer plain;
  Transport transport(TlsPeer::Options(there.node));
  CHECK(transport.Ask(plain.address(), "secret").find("the server does not use TLS") !=
        std::string::npos);
  CHECK(plain.Seen().empty());
}

TlsContextPtr ContextOfTokens(const std::vector<std::string>& tokens) {
  return *TlsContext::ForPeers(tokens);
}

TEST_CASE("a peer accepts the key of each of its tokens, and of no other") {
  const TlsContextPtr own = ContextOfTokens({"old", "new"});
  FakePeer peer(nullptr, 0, nullptr, [&own] { return TlsContextPtr(own); });
  const std::string token = GENERATE("old", "new", "other");
  Transport transport(TlsPeer::Options(ContextOfTokens({token, "old"})));
  const std::string large(300'000, 'x');
  const std::string answer = transport.Ask(peer.address(), large, ItemClass::kWrite);
  CHECK((token == "other" ? answer.find("it rejects this node's token") != std::string::npos
                          : answer == large));
  CHECK(peer.Seen().empty() == (token == "other"));
}

TEST_CASE("a program without the token gets nothing from a node that has one") {
  TlsPeer certified;
  FakePeer plain;
  Transport transport(TlsPeer::Options(ContextOfTokens({"token"})));
  CHECK(transport.Ask(plain.address(), "secret").find("never sends its token in clear") !=
        std::string::npos);
  CHECK(transport.Ask(certified.peer.address(), "secret") != "secret");
  CHECK(plain.Seen().empty());
  CHECK(certified.peer.Seen().empty());
}

TEST_CASE("a connection in clear is not used again once the node has a key") {
  FakePeer plain;
  TlsContextHolder present;
  PeerTransportOptions options = PatientOptions();
  options.tls = [&present] { return present.Get(); };
  Transport transport(options);
  CHECK(transport.Ask(plain.address(), "before") == "before");
  present.Set(ContextOfTokens({"token"}));
  CHECK(transport.Ask(plain.address(), "after") != "after");
  CHECK(plain.Seen().size() == 1);
}

}  // namespace
}  // namespace trifecta::net
