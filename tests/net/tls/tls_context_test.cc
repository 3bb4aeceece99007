#include "net/tls/tls_context.h"

#include <fstream>

#include "tests/net/tls/tls_fixture.h"

namespace trifecta::net {
namespace {

constexpr int64_t kDay = 24 * 3600;

std::string FaultOf(const TlsFiles& files) { return TlsContext::ForNode(files).status().message(); }

TEST_CASE("files that cannot be used are named, with what is wrong") {
  const test::TempDir folder;
  const CertificateAuthority ca(folder.path(), "ca");
  const CertificateFiles own = ca.Issue("db1"), other = ca.Issue("db2");
  const std::string text = folder.File("text");
  std::ofstream(text) << "no certificate\n";

  CHECK(FaultOf({folder.File("none"), own.key, ""}).starts_with(folder.File("none") + ": No such"));
  CHECK(FaultOf({text, own.key, ""}).starts_with(text + " does not contain a certificate in PEM"));
  CHECK(FaultOf({own.certificate, text, ""})
            .starts_with(text + " does not contain an unencrypted private key in PEM"));
  CHECK(FaultOf({own.certificate, other.key, ""}) ==
        other.key + " is not the key of the certificate in " + own.certificate);
  CHECK(FaultOf({own.certificate, own.key, text})
            .starts_with(text + " does not contain a CA certificate"));
  const CertificateFiles locked = ca.Issue("locked", {.passphrase = "secret"});
  CHECK(
      FaultOf({locked.certificate, locked.key, ""})
          .starts_with(locked.key + " does not contain an unencrypted private key in PEM format"));
}

TEST_CASE("a node finds out by itself what others would refuse it for") {
  const test::TempDir folder;
  const CertificateAuthority ca(folder.path(), "ca"), foreign(folder.path(), "foreign");
  const int64_t now = std::time(nullptr);
  const CertificateFiles own = ca.Issue("db1", {.machines = {"db1", "10.0.0.1", "::1"}});
  const TlsContextPtr context = NodeContext(own, ca.file());
  CHECK(context->CheckOwnCertificate(now).ok());
  CHECK(context->CheckOwnCertificate(now + 31 * kDay)
            .message()
            .starts_with(own.certificate + ": the certificate expired on "));
  CHECK(context->CheckOwnCertificate(now - 2 * kDay)
            .message()
            .starts_with(own.certificate + ": the certificate is not valid until "));
  CHECK(NodeContext(own, foreign.file())->CheckOwnCertificate(now).message() ==
        own.certificate +
            ": the certificate is signed by 'ca', which is not trusted; to trust that CA, specify "
            "its certificate with tls_ca_file");
  CHECK(NodeContext(own)->CheckOwnCertificate(now).ok());  // its CA is not asked for
  const CertificateFiles half = ca.Issue("half", {.usage = "serverAuth"});
  CHECK(NodeContext(half, ca.file())->CheckOwnCertificate(now).message() ==
        half.certificate +
            ": the certificate has the wrong key usage; nodes need extendedKeyUsage = serverAuth, "
            "clientAuth");
}

TEST_CASE("a warning comes before the certificate expires, or where it has another name") {
  const test::TempDir folder;
  const CertificateAuthority ca(folder.path(), "ca");
  const int64_t now = std::time(nullptr);
  const TlsContextPtr context =
      NodeContext(ca.Issue("db1", {.machines = {"db1", "10.0.0.1", "*.example.org"}}));
  for (const char* host : {"db1", "10.0.0.1", "a.example.org"}) {
    INFO(host);
    CHECK(context->Warning(host, now).empty());
  }
  CHECK(context->Warning("db2", now).find("is for db1, 10.0.0.1, *.example.org, but not for db2") !=
        std::string::npos);
  CHECK(context->Warning("db1", now + 20 * kDay).find("the certificate expires on") !=
        std::string::npos);
  CHECK(std::abs(context->Expiry() - (now + 30 * kDay)) < 100);
  CHECK(context->Summary().starts_with("for db1, 10.0.0.1, *.example.org, valid until 20"));
}

TEST_CASE("a key of another type than the certificate's is not its key") {
  const test::TempDir folder;
  const CertificateAuthority ca(folder.path(), "ca");
  std::vector<CertificateFiles> pairs;
  for (const char* type : {"EC", "RSA", "ED25519"})
    pairs.push_back(ca.Issue(type, {.key_type = type}));
  for (const CertificateFiles& a : pairs) {
    for (const CertificateFiles& b : pairs) {
      CHECK(FaultOf({a.certificate, b.key, ca.file()}) ==
            (&a == &b ? "" : b.key + " is not the key of the certificate in " + a.certificate));
    }
  }
}

TEST_CASE("an intermediate CA can be trusted without its root or its siblings") {
  const test::TempDir folder;
  const CertificateAuthority root(folder.path(), "root");
  const CertificateAuthority ca(folder.path(), "ca", &root), sibling(folder.path(), "other", &root);
  const TlsContextPtr node = NodeContext(ca.Issue("db1"), ca.file());
  CHECK(node->CheckOwnCertificate(std::time(nullptr)).ok());
  CHECK(TlsPair(node, ClientContext(ca.file())).Shake());
  TlsPair nodes(node, node);
  REQUIRE(nodes.Shake());
  CHECK(nodes.server.tls()->certified());
  for (const CertificateAuthority* other : {&root, &sibling}) {
    const TlsContextPtr outsider = NodeContext(other->Issue("db2"), ca.file());
    CHECK_FALSE(TlsPair(node, outsider).Shake());
    CHECK_FALSE(TlsPair(outsider, ClientContext(ca.file())).Shake());
  }
}

TEST_CASE("a host name with a trailing dot matches the certificate of the name without it") {
  const test::TempDir folder;
  const CertificateAuthority ca(folder.path(), "ca");
  const TlsContextPtr node = NodeContext(ca.Issue("db1", {.machines = {"db1.test"}}));
  CHECK(TlsPair(node, ClientContext(ca.file()), "db1.test.").Shake());
  CHECK_FALSE(TlsPair(node, ClientContext(ca.file()), "db2.test.").Shake());
  CHECK(node->Warning("db1.test.", std::time(nullptr)).empty());
}

}  // namespace
}  // namespace trifecta::net
