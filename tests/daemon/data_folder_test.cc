#include "daemon/data_folder.h"

#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "storage/base/file_names.h"
#include "tests/support/catch.h"
#include "tests/support/temp_dir.h"

namespace trifecta::daemon {
namespace {

void Touch(const std::string& path) { std::ofstream(path) << "x"; }

TEST_CASE("a data folder may be missing or empty, or hold what no store is needed for") {
  const test::TempDir folder;
  CHECK(CheckDataFolder(folder.path()).ok());
  CHECK(CheckDataFolder(folder.File("a/b/c")).ok());
  CHECK(CheckDataFolder(folder.path() + "/").ok());
  std::filesystem::create_directory(folder.File("lost+found"));
  for (const char* name : {"LOCK", "node", "clock.new"}) Touch(folder.File(name));
  CHECK(CheckDataFolder(folder.path()).ok());
}

TEST_CASE("a folder of foreign files is no data folder, hidden files and folders included") {
  for (const char* name : {"words.txt", ".profile", "base-7", "home/"}) {
    const test::TempDir folder;
    if (std::string_view(name).ends_with('/')) {
      std::filesystem::create_directory(folder.File(name));
    } else {
      Touch(folder.File(name));
    }
    INFO(name);
    const Status status = CheckDataFolder(folder.path());
    CHECK(status.code() == StatusCode::kAlreadyInUse);
    CHECK(status.message().find("empty directory") != std::string::npos);
  }
}

TEST_CASE("what a node leaves below the disk that was unmounted is told from foreign files") {
  const test::TempDir folder;
  for (const std::string_view name : {"LOCK", "marks", "ring.new"}) {
    Touch(folder.File(std::string(name)));
  }
  const Status status = CheckDataFolder(folder.path());
  CHECK(status.code() == StatusCode::kAlreadyInUse);
  CHECK(status.message().find("if its disk is not mounted, mount it") != std::string::npos);
  Touch(folder.File("words.txt"));
  CHECK(CheckDataFolder(folder.path()).message().find("'words.txt'") != std::string::npos);
}

TEST_CASE("where there is a store, other files beside it do not matter") {
  for (const std::string& name : {ManifestName(3), LogName(1), BaseName(2)}) {
    const test::TempDir folder;
    for (const char* foreign : {"a", ".b", "zz"}) Touch(folder.File(foreign));
    Touch(folder.File(name));
    INFO(name);
    CHECK(CheckDataFolder(folder.path()).ok());
  }
}

TEST_CASE("a folder that others may write to, or that belongs to another user, is refused") {
  const test::TempDir folder;
  REQUIRE(chmod(folder.path().c_str(), 0777) == 0);
  const Status open_to_all = CheckDataFolder(folder.path());
  CHECK(open_to_all.code() == StatusCode::kPermissionDenied);
  CHECK(open_to_all.message().find("chmod o-w") != std::string::npos);
  REQUIRE(chmod(folder.path().c_str(), 0750) == 0);
  CHECK(CheckDataFolder(folder.path()).ok());
  if (geteuid() != 0) return;  // only root may give folders away
  REQUIRE(chown(folder.path().c_str(), 12'345, getegid()) == 0);
  const Status foreign = CheckDataFolder(folder.path());
  CHECK(foreign.code() == StatusCode::kPermissionDenied);
  CHECK(foreign.message().find("is owned by user 12345") != std::string::npos);
}

TEST_CASE("in a pod the data directory may be an emptyDir, or a volume with fsGroup") {
  const test::TempDir folder;
  std::filesystem::create_directory(folder.File("lost+found"));
  for (const mode_t mode : {0777u, 01777u, 02777u, 02775u}) {
    REQUIRE(chmod(folder.path().c_str(), mode) == 0);
    CHECK(CheckDataFolder(folder.path(), true).ok());
  }
  Touch(folder.File("words.txt"));
  CHECK(CheckDataFolder(folder.path(), true).code() == StatusCode::kAlreadyInUse);
}

TEST_CASE("in a pod another user's directory is accepted only with fsGroup, and not as root") {
  if (geteuid() != 0) return;  // only root may give directories away
  const test::TempDir folder;
  REQUIRE(chown(folder.path().c_str(), 12'345, getegid()) == 0);
  const auto accepts = [&](mode_t mode, uid_t user, bool in_pod) {
    REQUIRE(chmod(folder.path().c_str(), mode) == 0);
    REQUIRE(seteuid(user) == 0);
    const bool accepted = CheckDataFolder(folder.path(), in_pod).ok();
    REQUIRE(seteuid(0) == 0);
    return accepted;
  };
  CHECK(accepts(02775, 65'534, true));
  CHECK_FALSE(accepts(02775, 65'534, false));
  CHECK_FALSE(accepts(0755, 65'534, true));
  CHECK_FALSE(accepts(02775, 0, true));
}

TEST_CASE("what is no folder, or lies below one that is none, is told so") {
  const test::TempDir folder;
  Touch(folder.File("file"));
  std::filesystem::create_symlink(folder.File("nothing"), folder.File("dangling"));
  std::filesystem::create_symlink(folder.File("loop"), folder.File("loop"));
  for (const char* path : {"file", "file/x", "file/x/y", "dangling", "dangling/x", "loop/x"}) {
    INFO(path);
    CHECK(CheckDataFolder(folder.File(path)).code() == StatusCode::kNotFound);
  }
  CHECK(CheckDataFolder(folder.File(std::string(300, 'a'))).code() == StatusCode::kNotFound);
  CHECK(CheckDataFolder(folder.File("file/x")).message() ==
        "data directory " + folder.File("file/x") + ": " + folder.File("file") +
            " is not a directory; choose another directory");
}

}  // namespace
}  // namespace trifecta::daemon
