#include "daemon/credentials.h"

#include <ctime>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "tests/support/catch.h"
#include "tests/support/certificates.h"
#include "tests/support/temp_dir.h"

namespace trifecta::daemon {
namespace {

struct Heard : Logger {
  void Log(LogLevel level, std::string_view text) override {
    if (level >= LogLevel::kWarning) lines.emplace_back(text);
  }
  std::vector<std::string> lines;
};

TEST_CASE("a token for reading that may do more is warned of, and not shown") {
  const test::TempDir folder;
  const auto file = [&folder](const char* name, const char* tokens) {
    std::ofstream(folder.File(name)) << tokens;
    std::filesystem::permissions(folder.File(name), std::filesystem::perms::owner_read);
    return folder.File(name);
  };
  Config config;
  config.token_file = file("all", "s3cret\n");
  config.peer_token_file = file("peer", "n0des\ns3cret\n");
  Heard log;
  Credentials credentials(&log);
  config.read_token_file = file("read", "reader\n");
  REQUIRE(credentials.Read(config));
  CHECK(log.lines.empty());
  config.read_token_file = file("all_too", "reader\ns3cret\n");
  REQUIRE(credentials.Read(config));
  REQUIRE(log.lines.size() == 1);
  CHECK(log.lines[0].find("is also in token_file") != std::string::npos);
  config.read_token_file = file("peer_too", "n0des\n");
  REQUIRE(credentials.Read(config));
  REQUIRE(log.lines.size() == 2);
  CHECK(log.lines[1].find("is also in peer_token_file") != std::string::npos);
  config.read_token_file.clear();
  config.search_key_file = file("keys", "0123456789abcdef0123456789abcdef\n");
  REQUIRE(credentials.Read(config));
  CHECK(credentials.token().search_keys() != nullptr);
  CHECK(log.lines.size() == 2);
  config.search_key_file = file("short_keys", "s3cret\n");
  REQUIRE(credentials.Read(config));
  REQUIRE(log.lines.size() == 3);
  CHECK(log.lines[2].find("shorter than 32 characters") != std::string::npos);
  for (const std::string& line : log.lines) {
    CHECK(line.find("s3cret") == std::string::npos);
    CHECK(line.find("n0des") == std::string::npos);
  }
}

TEST_CASE("a reload revokes the listed keys, and a list with a bad line changes nothing") {
  const test::TempDir folder;
  Config config;
  config.token_file = config.search_key_file = folder.File("secret");
  config.revoked_key_file = folder.File("revoked");
  std::ofstream(config.token_file) << "secret";
  std::ofstream(config.revoked_key_file) << "";
  Heard log;
  Credentials credentials(&log);
  REQUIRE(credentials.Read(config));
  const std::string key = credentials.token().search_keys()->Sign(std::nullopt);
  const auto works = [&] { return credentials.token().search_keys()->Verify(key, 0).ok(); };
  CHECK(works());
  std::vector<std::string> changed;
  std::ofstream(config.revoked_key_file) << "# leaked\r\n\r\n  " << key << "\r\n";
  CHECK(credentials.ReadAgain(config, &changed));
  CHECK_FALSE(works());
  for (const std::string& line : {key.substr(0, key.size() - 4), "Bearer " + key}) {
    std::ofstream(config.revoked_key_file) << "\n" << line;
    CHECK_FALSE(credentials.ReadAgain(config, &changed));
    CHECK_THAT(log.lines.back(), Catch::Contains("line 2 is not a search key"));
    CHECK_FALSE(works());
  }
}

TEST_CASE("a certificate that expires is warned of once a day, and told of when it has") {
  const test::TempDir folder;
  const test::CertificateAuthority ca(folder.path(), "ca");
  const test::CertificateFiles own = ca.Issue("db1");  // for 30 days
  Config config;
  config.tls_cert_file = own.certificate;
  config.tls_key_file = own.key;
  Heard log;
  Credentials credentials(&log);
  REQUIRE(credentials.Read(config));
  constexpr int64_t kDay = 24 * 3600;
  const int64_t now = std::time(nullptr);
  for (const int64_t day : {0, 1, 10}) credentials.WatchExpiry(now + day * kDay);
  CHECK(log.lines.empty());
  credentials.WatchExpiry(now + 20 * kDay);
  credentials.WatchExpiry(now + 20 * kDay + 60);
  REQUIRE(log.lines.size() == 1);
  CHECK(log.lines[0].find("the certificate expires on 20") != std::string::npos);
  credentials.WatchExpiry(now + 31 * kDay);
  REQUIRE(log.lines.size() == 2);
  CHECK(log.lines[1].find("the certificate expired on 20") != std::string::npos);
}

}  // namespace
}  // namespace trifecta::daemon
