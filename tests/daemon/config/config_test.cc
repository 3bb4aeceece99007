#include "daemon/config/config.h"

#include <unistd.h>

#include <fstream>
#include <sstream>

#include "tests/support/catch.h"

namespace trifecta::daemon {
namespace {

Effective Given(std::vector<std::pair<std::string_view, std::string>> values) {
  std::vector<Setting> settings;
  for (auto& [name, text] : values) {
    const Key* key = FindKey(name);
    REQUIRE(key != nullptr);
    settings.push_back({key, text, "test:1"});
  }
  Effective effective;
  Apply(settings, &effective);
  CheckTogether(&effective);
  return effective;
}

std::string FirstError(std::vector<std::pair<std::string_view, std::string>> values) {
  const Effective effective = Given(std::move(values));
  return effective.errors.empty() ? "" : effective.errors.front();
}

std::string SourceFile(const std::string& name) {
  std::ifstream file(std::string(TRIFECTA_SOURCE) + "/" + name);
  std::stringstream text;
  text << file.rdbuf();
  return text.str();
}

TEST_CASE("the defaults are valid and stay on the loopback without a warning") {
  const Effective effective = Given({});
  CHECK(effective.errors.empty());
  CHECK(effective.warnings.empty());
  CHECK(effective.config.listen.ToString() == "127.0.0.1:8000");
  CHECK(effective.config.data_dir == "/var/lib/trifecta");
  CHECK(effective.config.replication_factor == 3);
  CHECK(effective.config.k_factor == 2);
  CHECK(effective.config.partitions == 64);
}

TEST_CASE("what a key shows sets the same value again, for every key") {
  for (const Key& key : Keys()) {
    INFO(key.name);
    Config config;
    const std::string shown = key.show(config);
    CHECK(key.set(&config, shown).ok());
    CHECK(key.show(config) == shown);
  }
}

TEST_CASE("every key has a flag, a variable and a line of the file") {
  const Key& key = *FindKey("data_dir");
  CHECK(FlagName(key.name) == "--data-dir");
  CHECK(EnvironmentName(key.name) == "TRIFECTAD_DATA_DIR");
  Config config;
  config.data_dir = "/a\"b\\c";
  CHECK(ShowTomlLine(key, config) == R"(data_dir = "/a\"b\\c")");
  CHECK(ShowTomlLine(*FindKey("k_factor"), config) == "k_factor = 2");
  CHECK(ShowTomlLine(*FindKey("read_quorum"), config) == "read_quorum = \"majority\"");
  config.read_quorum = 2;
  CHECK(ShowTomlLine(*FindKey("read_quorum"), config) == "read_quorum = 2");
  CHECK(ShowTomlLine(*FindKey("seeds"), config) == "seeds = []");
  config.seeds = {{"a", 1}, {"::1", 2}};
  CHECK(ShowTomlLine(*FindKey("seeds"), config) == R"(seeds = ["a:1", "[::1]:2"])");
}

TEST_CASE("a later setting wins, and its place is known") {
  const Key* key = FindKey("zone");
  const std::vector<Setting> settings = {{key, "a", "file:3"}, {key, "b", "--zone"}};
  Effective effective;
  Apply(settings, &effective);
  CHECK(effective.config.zone == "b");
  CHECK(effective.origins.at("zone") == "--zone");
}

TEST_CASE("a bad value names its place and key, and each one is reported") {
  const Effective effective = Given({{"k_factor", "0"}, {"log_level", "loud"}, {"zone", "a b"}});
  REQUIRE(effective.errors.size() == 3);
  CHECK(effective.errors[0] == "test:1: k_factor: '0' is out of range; expected 1 to 16");
  CHECK(effective.errors[1] ==
        "test:1: log_level: 'loud' is not one of debug, info, warning, error");
}

TEST_CASE("every key refuses nonsense") {
  for (const Key& key : Keys()) {
    INFO(key.name);
    Config config;
    // A path and a lexicon may be any text but one with a NUL character.
    CHECK_FALSE(key.set(&config, std::string("\0 ", 2)).ok());
  }
}

TEST_CASE("a lexicon is whole characters, none of them a control character") {
  CHECK(FirstError({{"lexicon", "abcäöü"}}).empty());
  CHECK(FirstError({{"lexicon", "a\x01"}}).find("control character") != std::string::npos);
  CHECK(FirstError({{"lexicon", "a\xff"}}).find("UTF-8") != std::string::npos);
  std::string long_one;
  while (long_one.size() < 3000) long_one += "xäö€";  // characters lie across every cut
  CHECK(FirstError({{"lexicon", long_one}}).empty());
  CHECK_FALSE(FirstError({{"lexicon", std::string(20'000, 'a')}}).empty());
}

TEST_CASE("quorums must be reachable and overlap") {
  CHECK(FirstError({{"read_quorum", "1"}, {"write_quorum", "3"}}).empty());
  CHECK(FirstError({{"replication_factor", "1"}, {"read_quorum", "1"}}).empty());
  CHECK(FirstError({{"write_quorum", "4"}}).find("could never be reached") != std::string::npos);
  CHECK(FirstError({{"read_quorum", "1"}, {"write_quorum", "2"}}) ==
        "test:1: read_quorum: 1 and the write_quorum of 2 (test:1): a read could miss an "
        "acknowledged write; their sum must exceed the replication_factor of 3 (default)");
  CHECK(FirstError({{"write_quorum", "1"}})
            .starts_with("test:1: write_quorum: 1 and the read_quorum of 2 (default): "));
  // A write that meets every read, but not every other write.
  CHECK(FirstError({{"read_quorum", "3"}, {"write_quorum", "1"}}) ==
        "test:1: write_quorum: 1: two write quorums might not overlap, so an acknowledged write "
        "could be lost; it must be more than half of the replication_factor of 3 (default)");
  CHECK(FirstError({{"replication_factor", "4"}, {"read_quorum", "3"}, {"write_quorum", "2"}})
            .find("two write quorums might not overlap") != std::string::npos);
}

TEST_CASE("faults of values together are told beside those of single values, but not made up") {
  const Effective both = Given({{"write_quorum", "4"}, {"tls_key_file", "/k"}, {"k_factor", "0"}});
  CHECK(both.errors.size() == 3);
  CHECK(Given({{"replication_factor", "99"}, {"write_quorum", "4"}}).errors.size() == 1);
  CHECK(Given({{"listen", "[::1"}, {"seeds", "[::1]:8000"}}).errors.size() == 1);
}

TEST_CASE("half of what TLS needs is refused, since the words would go in the clear") {
  for (std::string_view key : {"tls_key_file", "tls_ca_file"}) {
    CHECK(FirstError({{key, "/tmp/file"}}).find("set tls_cert_file") != std::string::npos);
  }
  CHECK(FirstError({{"tls_cert_file", "/c"}}).find("set tls_key_file") != std::string::npos);
  CHECK(FirstError({{"seeds", "https://db1"}}).find("set tls_cert_file") != std::string::npos);
  CHECK(FirstError({{"seeds", "https://db1"}, {"tls_cert_file", "/c"}, {"tls_key_file", "/k"}})
            .empty());
}

TEST_CASE("seeds are addresses of nodes") {
  CHECK(FirstError({{"seeds", ""}}).empty());
  CHECK(FirstError({{"seeds", "db1:8000, db2:8000"}, {"advertise", "db1:8000"}}).empty());
  CHECK(FirstError({{"seeds", "db1:x"}}).find("port") != std::string::npos);
}

TEST_CASE("a cluster begins with 1 to 8,192 partitions") {
  CHECK(FirstError({{"partitions", "1"}}).empty());
  CHECK(FirstError({{"partitions", "8192"}}).empty());
  CHECK_FALSE(FirstError({{"partitions", "0"}}).empty());
  CHECK_FALSE(FirstError({{"partitions", "8193"}}).empty());
}

TEST_CASE("listening beyond the loopback without a token is refused, or else warned of") {
  CHECK(Given({{"listen", "0.0.0.0:8000"}}).errors.size() == 1);
  const Effective open = Given({{"listen", "0.0.0.0:8000"}, {"allow_anonymous", "true"}});
  CHECK(open.errors.empty());
  REQUIRE(open.warnings.size() == 1);
  CHECK(open.warnings[0].find("without a token") != std::string::npos);
  CHECK(Given({{"listen", "0.0.0.0:8000"}, {"token_file", "/tmp/t"}}).warnings.empty());
  CHECK(Given({{"listen", "[::1]:8000"}}).warnings.empty());
}

TEST_CASE("a node that others cannot reach, since its name is a loopback address, is warned of") {
  Config config = Given({{"listen", "db1:8000"}, {"seeds", "db1:8000,db2:8000"}}).config;
  const std::string warning = UnreachableWarning(config, "127.0.1.1");
  CHECK(warning.starts_with(
      "db1 resolves to 127.0.1.1 on this machine: other machines, such as the seed db2:8000, "));
  CHECK(UnreachableWarning(config, "10.0.0.1").empty());
  config.listen.host = "127.0.0.1";
  CHECK(UnreachableWarning(config, "127.0.0.1").starts_with("listening on 127.0.0.1 only: "));
  config.advertise = Endpoint{"db1", 80};
  CHECK(UnreachableWarning(config, "127.0.0.1").empty());
  // All on this machine.
  config = Given({{"listen", "db1:8000"}, {"seeds", "db1:8000,127.0.0.2:8000"}}).config;
  CHECK(UnreachableWarning(config, "127.0.1.1").empty());
}

TEST_CASE("others reach the node at what it advertises, or where it listens") {
  Config config;
  CHECK(AdvertisedEndpoint(config, 9).ToString() == "127.0.0.1:9");
  config.listen.host = "0.0.0.0";
  char name[256] = {};
  REQUIRE(gethostname(name, sizeof name - 1) == 0);
  CHECK(AdvertisedEndpoint(config, 9) == Endpoint{name, 9});
  config.advertise = Endpoint{"db1", 80};
  CHECK(AdvertisedEndpoint(config, 9).ToString() == "db1:80");
  CHECK_FALSE(FirstError({{"advertise", "0.0.0.0:80"}}).empty());
}

TEST_CASE("a wildcard is alone or the whole first label") {
  const Effective good = Given({{"allow_hosts", "*,*.svc,*.svc:8000"},
                                {"allow_origins", "https://*.example.com,http://*.test:3000/"}});
  CHECK(good.errors.empty());
  CHECK(good.warnings.empty());
  for (const char* origin : {"https://*", "https://*.", "https://a*.example", "https://a.*.example",
                             "*://a.example", "*.example", "https://a.example:*"}) {
    INFO(origin);
    CHECK_FALSE(FirstError({{"allow_origins", origin}}).empty());
  }
  const Effective useless = Given({{"allow_hosts", "db-*"}});
  CHECK(useless.errors.empty());
  REQUIRE(useless.warnings.size() == 1);
  CHECK(useless.warnings[0].starts_with("allow_hosts: 'db-*' matches no name"));
}

TEST_CASE("allowing every origin without a token is refused") {
  CHECK(Given({{"allow_origins", "*"}}).errors.size() == 1);
  CHECK(Given({{"allow_origins", "*"}, {"token_file", "/t"}}).warnings.empty());
}

TEST_CASE("every key is in the manual and, with its default, in the packaged file") {
  const std::string page = SourceFile("man/trifectad.toml.5");
  const std::string packaged = SourceFile("daemon/packaging/trifectad.toml");
  const Config defaults;
  for (const Key& key : Keys()) {
    INFO(key.name);
    CHECK(page.find(".It Ic " + std::string(key.name)) != std::string::npos);
    CHECK(packaged.find("\n# " + ShowTomlLine(key, defaults) + "\n") != std::string::npos);
  }
}

TEST_CASE("a search node needs seeds, and mirrors everything unless it names collections") {
  using Patterns = std::vector<std::string>;
  CHECK(FirstError({{"role", "search"}}).starts_with("test:1: role: a search node cannot"));
  CHECK(Given({{"role", "search"}, {"seeds", "a"}}).config.mirror == Patterns{"*"});
  const Effective some = Given({{"mirror", "shop, tenant-*"}, {"role", "search"}, {"seeds", "a"}});
  CHECK(some.errors.empty());
  CHECK(some.config.mirror == Patterns{"shop", "tenant-*"});
  for (const char* bad : {"Shop", "*shop", "a*b", "**"}) {
    CHECK(FirstError({{"mirror", bad}}).find("neither a collection name") != std::string::npos);
  }
}

TEST_CASE("a replica takes a staleness bound, but mirrors nothing") {
  CHECK(FirstError({{"mirror", "*"}}).starts_with("test:1: mirror: only a search node"));
  for (const char* good : {"0s", "100ms", "1h"})
    CHECK(FirstError({{"max_staleness", good}}).empty());
  for (const char* bad : {"99ms", "61m", "1", "-1s"})
    CHECK_FALSE(FirstError({{"max_staleness", bad}}).empty());
}

TEST_CASE("a search node needs a seed other than itself") {
  const auto is_refused = [](const char* listen, const char* seeds) {
    return FirstError({{"seeds", seeds},
                       {"role", "search"},
                       {"listen", listen},
                       {"advertise", "far:9000"}})
               .find("this node's own address") != std::string::npos;
  };
  CHECK(is_refused("10.0.0.1:8000", "10.0.0.1"));
  CHECK(is_refused("10.0.0.1:8000", "far:9000,10.0.0.1"));
  CHECK(is_refused("127.0.0.1:8000", "localhost"));
  CHECK(is_refused("0.0.0.0:8000", "localhost"));
  CHECK(is_refused("[::]:8000", "[::1]:8000"));
  CHECK_FALSE(is_refused("10.0.0.1:8000", "10.0.0.1,db1"));
  CHECK_FALSE(is_refused("127.0.0.1:8001", "127.0.0.1:8000"));
  CHECK_FALSE(is_refused("127.0.0.2:8000", "127.0.0.1:8000"));
  CHECK(FirstError({{"seeds", "127.0.0.1:8000"}}).empty());  // a replica bootstraps
}

}  // namespace
}  // namespace trifecta::daemon
