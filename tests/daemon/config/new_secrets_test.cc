#include "daemon/config/new_secrets.h"

#include <filesystem>
#include <fstream>

#include "daemon/config/options.h"
#include "daemon/config/token_file.h"
#include "daemon/data_folder.h"
#include "tests/support/catch.h"
#include "tests/support/temp_dir.h"

namespace trifecta::daemon {
namespace {

Effective LoadWithFiles(const std::string& data_dir, std::vector<const char*> flags) {
  flags.insert(flags.begin(), {"trifectad", "--config=/dev/null", "--data-dir", data_dir.c_str()});
  const Result<CommandLine> line = ParseCommandLine(static_cast<int>(flags.size()), flags.data());
  REQUIRE(line.ok());
  return LoadConfig(*line, {}, CheckDepth::kWithFiles);
}

TEST_CASE("--create-secrets makes two private files in a new data directory, and only once") {
  const test::TempDir dir;
  const std::string data = dir.path() + "/new/data";
  const Effective effective = LoadWithFiles(data, {"--create-secrets"});
  REQUIRE(effective.errors.empty());
  const std::vector<std::string> paths = {data + "/token", data + "/search-secret"};
  CHECK(*CreateSecrets(effective.config) == paths);
  const std::vector<std::string> tokens = ReadTokenFile(paths[0])->tokens;
  CHECK((tokens.size() == 1 && tokens[0].size() == 64));
  CHECK(ReadTokenFile(paths[1])->tokens != tokens);
  for (const std::string& path : paths)
    CHECK(std::filesystem::status(path).permissions() == std::filesystem::perms{0600});
  CHECK(CreateSecrets(effective.config)->empty());
  CHECK(ReadTokenFile(paths[0])->tokens == tokens);
  CHECK(CheckDataFolder(data).ok());
}

TEST_CASE("a node uses the secrets in its data directory without a flag") {
  const test::TempDir dir;
  CHECK(LoadWithFiles(dir.path(), {}).config.token_file.empty());
  REQUIRE(CreateSecrets(LoadWithFiles(dir.path(), {"--create-secrets"}).config).ok());
  const Effective later = LoadWithFiles(dir.path(), {"--listen", "0.0.0.0:8000"});
  CHECK(later.errors.empty());
  CHECK(later.config.token_file == dir.path() + "/token");
  CHECK(later.config.search_key_file == dir.path() + "/search-secret");
}

TEST_CASE("a node without a token serves other machines or every origin only if it is told to") {
  const test::TempDir dir;
  const char* const flag = GENERATE("--listen=0.0.0.0:8000", "--allow-origins=*");
  CHECK(LoadWithFiles(dir.path(), {flag}).errors.size() == 1);
  const Effective allowed = LoadWithFiles(dir.path(), {flag, "--allow-anonymous"});
  CHECK(allowed.errors.empty());
  CHECK(allowed.warnings.size() == 1);
}

TEST_CASE("--create-secrets uses the files that the settings name, and keeps one that exists") {
  const test::TempDir dir;
  const std::string token = dir.path() + "/mine", secret = dir.path() + "/signs";
  std::ofstream(token) << "own-token\n";
  Config config =
      LoadWithFiles(dir.path() + "/data", {"--create-secrets", "--token-file", token.c_str(),
                                           "--search-key-file", secret.c_str()})
          .config;
  CHECK(*CreateSecrets(config) == std::vector{secret});
  CHECK(ReadTokenFile(token)->tokens == std::vector<std::string>{"own-token"});
  config.search_key_file = dir.path() + "/absent/signs";
  CHECK(CreateSecrets(config).status().message().find(config.search_key_file) != std::string::npos);
}

}  // namespace
}  // namespace trifecta::daemon
