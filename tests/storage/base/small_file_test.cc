#include "storage/base/small_file.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <fstream>

#include "tests/support/catch.h"
#include "tests/support/temp_dir.h"

namespace trifecta {
namespace {

TEST_CASE("A small file takes the place of the one before, whatever a cut-off write has left") {
  const test::TempDir dir;
  const std::string path = dir.File("node");
  REQUIRE(WriteSmallFile(path, "first").ok());
  REQUIRE(WriteSmallFile(path + ".new", "half").ok());
  REQUIRE(WriteSmallFile(path, "second").ok());
  CHECK(*ReadSmallFile(path, 100) == "second");
}

ino_t InodeOf(const std::string& path) {
  struct stat about {};
  REQUIRE(::lstat(path.c_str(), &about) == 0);
  return about.st_ino;
}

// A file that was removed and made anew gave its blocks to whoever wrote to the full disk
// meanwhile.
TEST_CASE("The next version of a small file is written into the room that was kept for it") {
  const test::TempDir dir;
  const std::string path = dir.File("ring");
  REQUIRE(WriteSmallFileAndKeepRoom(path, "first", 100).ok());
  for (const std::string& next : {std::string("second"), std::string(150, 'l'), std::string("4")}) {
    const ino_t version = InodeOf(path), room = InodeOf(path + ".new");
    const size_t before = ReadSmallFile(path, 200)->size();
    REQUIRE(WriteSmallFileAndKeepRoom(path, next, 100).ok());
    CHECK(*ReadSmallFile(path, 200) == next);
    CHECK(*ReadSmallFile(path + ".new", 200) == std::string(std::max<size_t>(before, 100), '\0'));
    CHECK(InodeOf(path) == room);
    CHECK(InodeOf(path + ".new") == version);
  }
}

TEST_CASE("What a kill has left of the version before is not overwritten") {
  const test::TempDir dir;
  const std::string path = dir.File("ring");
  REQUIRE(WriteSmallFile(path, "second").ok());
  REQUIRE(WriteSmallFile(path + ".new", "first").ok());
  std::ifstream left(path + ".new");
  REQUIRE(WriteSmallFileAndKeepRoom(path, "third", 100).ok());
  CHECK(*ReadSmallFile(path, 100) == "third");
  std::string text;
  left >> text;
  CHECK(text == "first");
}

TEST_CASE("Neither a small file nor its room is overwritten where it has a second name") {
  const test::TempDir dir, other;
  const std::string path = dir.File("ring"), copy = other.File("copy");
  const std::string linked = path + GENERATE("", ".new");
  const bool symbolic = GENERATE(false, true);
  REQUIRE(WriteSmallFileAndKeepRoom(path, "first", 100).ok());
  if (symbolic) {
    REQUIRE(::rename(linked.c_str(), copy.c_str()) == 0);
    REQUIRE(::symlink(copy.c_str(), linked.c_str()) == 0);
  } else {
    REQUIRE(::link(linked.c_str(), copy.c_str()) == 0);
  }
  const std::string before = *ReadSmallFile(copy, 100);
  for (const char* next : {"second", "third"}) {
    REQUIRE(WriteSmallFileAndKeepRoom(path, next, 100).ok());
    CHECK(*ReadSmallFile(path, 100) == next);
  }
  CHECK(*ReadSmallFile(copy, 100) == before);
}

TEST_CASE("A small file is not written through a link that somebody has put in its way") {
  const test::TempDir dir, other;
  const std::string path = dir.File("node"), target = other.File("precious");
  REQUIRE(WriteSmallFile(target, "precious").ok());
  REQUIRE(::symlink(target.c_str(), (path + ".new").c_str()) == 0);
  REQUIRE(WriteSmallFile(path, "mine").ok());
  CHECK(*ReadSmallFile(target, 100) == "precious");
  struct stat about {};
  REQUIRE(::lstat(path.c_str(), &about) == 0);
  CHECK(S_ISREG(about.st_mode));
}

}  // namespace
}  // namespace trifecta
