#include "daemon/config/token_file.h"

#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "storage/base/text.h"
#include "tests/support/catch.h"
#include "tests/support/temp_dir.h"

namespace trifecta::daemon {
namespace {

Result<TokenFile> Read(const std::string& bytes, mode_t mode) {
  const test::TempDir folder;
  const std::string path = folder.File("token");
  std::ofstream(path) << bytes;
  REQUIRE(chmod(path.c_str(), mode) == 0);
  return ReadTokenFile(path);
}

TEST_CASE("each line of the file is a token, without the space around it") {
  const Result<TokenFile> file = Read("\n s3cret+/=\r\n\nolder", 0640);
  REQUIRE(file.ok());
  CHECK(file->tokens == std::vector<std::string>{"s3cret+/=", "older"});
  CHECK(file->warning.empty());
}

TEST_CASE("a byte order mark is no part of the first token") {
  const Result<TokenFile> file = Read(StrCat(kByteOrderMark, "s3cret\r\n"), 0640);
  REQUIRE(file.ok());
  CHECK(file->tokens == std::vector<std::string>{"s3cret"});
  CHECK_FALSE(Read(std::string(kByteOrderMark), 0640).ok());
}

TEST_CASE("no file means no token") { CHECK(ReadTokenFile("")->tokens.empty()); }

TEST_CASE("a file that every user may read is warned of") {
  CHECK(Read("secret", 0644)->warning.find("chmod o-r") != std::string::npos);
}

TEST_CASE("a file that every user may change is warned of") {
  CHECK(Read("secret", 0602)->warning.find("chmod o-w") != std::string::npos);
  CHECK(Read("secret", 0666)->warning.find("chmod o-rw") != std::string::npos);
}

TEST_CASE("a Kubernetes Secret may be world-readable, but not world-writable") {
  const test::TempDir volume;
  const std::string version = "..2026_01_02_03_04_05.678";
  std::filesystem::create_directories(volume.File(version + "/nested"));
  std::ofstream(volume.File(version + "/nested/token")) << "secret";
  const auto warning = [&](const std::string& name, mode_t mode) {
    REQUIRE(chmod(volume.File(name).c_str(), mode) == 0);
    return WarningAboutSecret(volume.File(name));
  };
  CHECK_FALSE(warning(version + "/nested/token", 0644).empty());  // no ..data yet
  std::filesystem::create_symlink(version, volume.File("..data"));
  std::filesystem::create_symlink("..data/nested", volume.File("nested"));
  for (const mode_t mode : {0400u, 0440u, 0444u, 0644u})
    CHECK(warning("nested/token", mode).empty());
  CHECK_FALSE(warning("nested/token", 0666).empty());
  std::ofstream(volume.File("beside")) << "secret";
  CHECK_FALSE(warning("beside", 0644).empty());
}

TEST_CASE("a file that belongs to another user than root and the daemon's is warned of") {
  constexpr uid_t kDaemon = 65'534, kOther = 12'345;
  const test::TempDir folder;
  const std::string path = folder.File("token");
  std::ofstream(path) << "secret";
  REQUIRE(chmod(path.c_str(), 0640) == 0);
  REQUIRE(chmod(folder.path().c_str(), 0755) == 0);
  if (geteuid() != 0) return;  // only root may give files away
  for (const auto& [owner, warned] :
       {std::pair{uid_t{0}, false}, {kDaemon, false}, {kOther, true}}) {
    REQUIRE(chown(path.c_str(), owner, getegid()) == 0);  // readable by the group
    REQUIRE(seteuid(kDaemon) == 0);
    const Result<TokenFile> token = ReadTokenFile(path);
    REQUIRE(seteuid(0) == 0);
    REQUIRE(token.ok());
    CHECK((token->warning.find("is owned by user") != std::string::npos) == warned);
  }
}

TEST_CASE("a file that the service's user cannot read is warned of, with the command that helps") {
  const test::TempDir folder;
  const std::string path = folder.File("token");
  std::ofstream(path) << "secret";
  REQUIRE(chmod(path.c_str(), 0600) == 0);
  CHECK(WarningAboutReader(path, "nobody")
            .ends_with(StrCat(": chgrp nobody ", path, " && chmod g+r ", path)));
  CHECK(WarningAboutReader(path, "no such user").empty());
  CHECK(WarningAboutReader(folder.File("none"), "nobody").empty());
  REQUIRE(chmod(path.c_str(), 0604) == 0);
  CHECK(WarningAboutReader(path, "nobody").empty());
  if (geteuid() != 0) return;  // only root may give files away
  constexpr gid_t kGroupOfNobody = 65'534;
  REQUIRE(chown(path.c_str(), 0, kGroupOfNobody) == 0);
  CHECK_FALSE(WarningAboutReader(path, "nobody").empty());
  REQUIRE(chmod(path.c_str(), 0640) == 0);
  CHECK(WarningAboutReader(path, "nobody").empty());
}

TEST_CASE("a token that no client could send is refused") {
  for (const std::string& bytes :
       {std::string(), std::string(" \n"), std::string("two words"), std::string("a\nb c"),
        std::string("\xc3\xa9"), std::string("a\0b", 3), std::string(5000, 'a')}) {
    INFO(bytes);
    CHECK_FALSE(Read(bytes, 0640).ok());
  }
  CHECK(ReadTokenFile("/no/such/file").status().message() ==
        "/no/such/file: No such file or directory");
}

}  // namespace
}  // namespace trifecta::daemon
