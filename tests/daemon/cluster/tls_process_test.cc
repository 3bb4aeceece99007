// Real nodes that talk TLS to each other and to clients.
#include <csignal>
#include <filesystem>
#include <fstream>

#include "net/client/http_client.h"
#include "tests/daemon/cluster/node_process.h"
#include "tests/support/await.h"
#include "tests/support/catch.h"
#include "tests/support/certificates.h"
#include "tests/support/notify_socket.h"

namespace trifecta::daemon {
namespace {

using test::CertificateAuthority;
using test::CertificateFiles;
using test::DaemonProcess;
using test::Has;
using test::ProcessResult;

test::ProcessOptions Command(std::vector<std::string> command) {
  test::ProcessOptions options;
  options.command = std::move(command);
  return options;
}
ProcessResult Execute(std::vector<std::string> command) {
  return test::Run(Command(std::move(command)));
}

// Nodes whose certificates one CA has signed, and a client that trusts it.
struct TlsCluster {
  // `name`: of the certificate. `seeds`: addresses; empty: it founds a cluster.
  std::unique_ptr<DaemonProcess> Start(const CertificateFiles& own, const std::string& seeds = "",
                                       std::map<std::string, std::string> environment = {}) {
    test::DaemonProcessOptions options;
    options.environment = std::move(environment);
    options.flags = {"--gossip-interval", "100ms",         "--partitions",   "16",
                     "--tls-cert-file",   own.certificate, "--tls-key-file", own.key,
                     "--tls-ca-file",     ca.file()};
    if (!seeds.empty()) options.flags.insert(options.flags.end(), {"--seeds", seeds});
    return std::make_unique<DaemonProcess>(std::move(options));
  }

  std::string Get(const DaemonProcess& node, const std::string& target) {
    net::HttpCall call;
    call.target = target;
    call.timeout = test::kPatience;
    const auto reply = net::HttpClient({"127.0.0.1", node.port(), true},
                                       {.connect_timeout = test::kPatience, .tls = trusted})
                           .Send(call);
    return reply.ok() ? reply->body : reply.status().message();
  }
  bool GetUntil(const DaemonProcess& node, const std::string& target, std::string_view part) {
    return test::Await([&] { return Has(Get(node, target), part); }, test::kPatience);
  }
  ProcessResult Tool(const DaemonProcess& node, std::vector<std::string> words) {
    std::vector<std::string> command = {std::string(TRIFECTA_BIN) + "/trifecta", "--ca", ca.file(),
                                        "--node", "https://" + node.address()};
    command.insert(command.end(), words.begin(), words.end());
    return Execute(command);
  }

  test::TempDir folder;
  CertificateAuthority ca{folder.path(), "ca"};
  net::TlsContextPtr trusted = *net::TlsContext::ForClient(ca.file());
};

TEST_CASE(
    "three nodes with certificates are a cluster, which curl and the tool reach at https://") {
  TlsCluster cluster;
  const auto first = cluster.Start(cluster.ca.Issue("db1"));
  REQUIRE(first->running());
  const auto second = cluster.Start(cluster.ca.Issue("db2"), "https://" + first->address());
  const auto third = cluster.Start(cluster.ca.Issue("db3"), first->address());
  REQUIRE(second->running());
  REQUIRE(third->running());

  const ProcessResult added = cluster.Tool(*first, {"--consistency", "all", "add", "trial"});
  INFO(added.error);
  CHECK(added.status == 0);
  CHECK(cluster.Tool(*third, {"search", "tri"}).output == "trial\n");
  CHECK(Has(cluster.Get(*first, "/search/nodes?q=tri"), "\"https://127.0.0.1:"));
  // It asks each node itself, by addresses that it has learned.
  CHECK(cluster.Tool(*second, {"cluster", "repair"}).status == 0);

  const std::string search =
      "https://localhost:" + std::to_string(second->port()) + "/search?q=tri";
  CHECK(Execute({"/usr/bin/curl", "-sS", "--cacert", cluster.ca.file(), search}).output ==
        "{\"results\":[\"trial\"]}");
  CHECK(Execute({"/usr/bin/curl", "-sS", search}).status == 60);  // not trusted

  // The protocols of nodes are for those that show a certificate.
  const std::string peer =
      "https://localhost:" + std::to_string(second->port()) + "/peer/v1/messages";
  CHECK(
      Has(Execute({"/usr/bin/curl", "-sS", "--cacert", cluster.ca.file(), "-d", "x", peer}).output,
          "certificate_required"));
}

TEST_CASE("a reload takes new certificates, and keeps the old ones where the new are no good") {
  TlsCluster cluster;
  const CertificateFiles own = cluster.ca.Issue("db1");
  const auto node = cluster.Start(own);
  REQUIRE(node->running());
  const auto reload = [&](const std::string& line) {
    const size_t before = node->process().Error().size();
    node->process().Signal(SIGHUP);
    return !node->process().WaitForError(line, test::kPatience, before).empty();
  };
  cluster.ca.Issue("db1", {.machines = {"127.0.0.1", "db1.example.org"}});
  CHECK(reload("the reloaded certificate is for 127.0.0.1, db1.example.org, valid until 20"));
  CHECK(cluster.Get(*node, "/live") == "\"OK\"");
  CHECK(Has(cluster.Get(*node, "/metrics"), "\ntrifecta_certificate_expiry_time_seconds 1"));
  cluster.ca.Issue("db1", {.last_day = 0});
  CHECK(reload("keeping the previous certificate"));
  CHECK(cluster.Get(*node, "/live") == "\"OK\"");
  CHECK(node->Stop().status == 0);
}

TEST_CASE("the watchdog hears of a node with TLS, whatever its certificate is for") {
  TlsCluster cluster;
  test::NotifySocket manager(cluster.folder.File("notify"));
  const auto node = cluster.Start(
      cluster.ca.Issue("db1", {.machines = {"db1"}}), "",
      {{"NOTIFY_SOCKET", cluster.folder.File("notify")}, {"WATCHDOG_USEC", "100000"}});
  REQUIRE(node->running());
  CHECK(manager.ReceiveOne("WATCHDOG=1") == "WATCHDOG=1\n");
}

TEST_CASE("a node with a foreign certificate finds no cluster, and both logs say why") {
  TlsCluster cluster;
  const auto first = cluster.Start(cluster.ca.Issue("db1"));
  REQUIRE(first->running());
  const CertificateAuthority foreign(cluster.folder.path(), "foreign");
  const CertificateFiles other = foreign.Issue("db2");
  test::Process second(Command({test::DaemonProgram(), "--config", "/dev/null", "--data-dir",
                                cluster.folder.File("second"), "--listen", "127.0.0.1:0", "--seeds",
                                first->address(), "--tls-cert-file", other.certificate,
                                "--tls-key-file", other.key, "--tls-ca-file", cluster.ca.file()}));
  CHECK_FALSE(
      second.WaitForError("the server rejected our certificate: the issuing CA is not trusted")
          .empty());
  CHECK_FALSE(
      first->process().WaitForError("127.0.0.1: its certificate is signed by 'foreign'").empty());
}

TEST_CASE("a node without TLS hears from those with it what it lacks") {
  TlsCluster cluster;
  const auto first = cluster.Start(cluster.ca.Issue("db1"));
  REQUIRE(first->running());
  test::Process second(Command({test::DaemonProgram(), "--config", "/dev/null", "--data-dir",
                                cluster.folder.File("second"), "--listen", "127.0.0.1:0", "--seeds",
                                first->address()}));
  CHECK_FALSE(second.WaitForError("this port requires TLS").empty());
}

TEST_CASE("the tool says what is wrong with a certificate, and never goes on without TLS") {
  TlsCluster cluster;
  const auto node = cluster.Start(cluster.ca.Issue("db1", {.machines = {"127.0.0.1", "db1"}}));
  REQUIRE(node->running());
  const auto ask = [&](std::vector<std::string> flags) {
    flags.insert(flags.begin(), std::string(TRIFECTA_BIN) + "/trifecta");
    flags.emplace_back("count");
    return Execute(flags);
  };
  const std::string port = std::to_string(node->port());
  const ProcessResult untrusted = ask({"--node", "https://127.0.0.1:" + port});
  CHECK(untrusted.status == 3);
  CHECK(untrusted.error == "trifecta: cannot reach https://127.0.0.1:" + port +
                               ": its certificate is signed by 'ca', which is not trusted; to "
                               "trust that CA, specify its certificate with --ca\n");
  const ProcessResult other_name =
      ask({"--node", "https://localhost:" + port, "--ca", cluster.ca.file()});
  CHECK(other_name.status == 3);
  CHECK(Has(other_name.error, "its certificate is for 127.0.0.1, db1, not for localhost"));

  const ProcessResult plain = ask({"--node", "127.0.0.1:" + port});
  CHECK(plain.status == 4);
  CHECK(Has(plain.error, "this port requires TLS: use https://"));
  const ProcessResult unused = ask({"--node", "127.0.0.1:" + port, "--ca", cluster.ca.file()});
  CHECK(unused.status == 2);
  CHECK(Has(unused.error, "--node https://127.0.0.1:" + port));

  const DaemonProcess without;
  const ProcessResult no_tls = ask({"--node", "https://" + without.address()});
  CHECK(no_tls.status == 3);
  CHECK(Has(no_tls.error, "the server does not use TLS"));
}

TEST_CASE("a key of another type is rejected at start, by --check-config and on reload") {
  TlsCluster cluster;
  const CertificateFiles own = cluster.ca.Issue("db1");
  const auto node = cluster.Start(own);
  REQUIRE(node->running());
  std::filesystem::rename(cluster.ca.Issue("rsa", {.key_type = "RSA"}).key, own.key);
  const std::string mismatch = own.key + " is not the key of the certificate in " + own.certificate;

  node->process().Signal(SIGHUP);
  CHECK_FALSE(node->process().WaitForError(mismatch).empty());
  CHECK(cluster.Get(*node, "/live") == "\"OK\"");
  CHECK(node->Stop().status == 0);

  for (const char* flag : {"--check-config", "--log-level=info"}) {
    const ProcessResult result =
        Execute({test::DaemonProgram(), flag, "--config", "/dev/null", "--data-dir",
                 cluster.folder.File("data"), "--listen", "127.0.0.1:0", "--tls-cert-file",
                 own.certificate, "--tls-key-file", own.key});
    CHECK(result.status == 78);
    CHECK(Has(result.error, mismatch));
  }
}

TEST_CASE("the minimum TLS version is 1.2, or higher if OpenSSL's configuration says so") {
  TlsCluster cluster;
  const std::string minimum = GENERATE("TLSv1", "TLSv1.3");
  const std::string policy = cluster.folder.File("openssl.cnf");
  std::ofstream(policy)
      << "openssl_conf = init\n[init]\nssl_conf = ssl\n[ssl]\nsystem_default = policy\n[policy]\n"
      << "CipherString = DEFAULT@SECLEVEL=0\nMinProtocol = " << minimum << "\n";
  const auto node = cluster.Start(cluster.ca.Issue("db1"), "", {{"OPENSSL_CONF", policy}});
  REQUIRE(node->running());
  const auto serves = [&](const std::string& version) {
    return Execute({"/usr/bin/curl", "-sS", "--cacert", cluster.ca.file(), "--ciphers",
                    "DEFAULT@SECLEVEL=0", "--tlsv" + version, "--tls-max", version,
                    "https://" + node->address() + "/live"})
               .output == "\"OK\"";
  };
  CHECK_FALSE(serves("1.1"));
  CHECK(serves("1.2") == (minimum == "TLSv1"));
  CHECK(serves("1.3"));
}

}  // namespace
}  // namespace trifecta::daemon
