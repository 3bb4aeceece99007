#include "daemon/cluster/node_files.h"

#include <filesystem>
#include <fstream>
#include <map>
#include <string>

#include "tests/support/catch.h"
#include "tests/support/temp_dir.h"

namespace trifecta::daemon {
namespace {

namespace fs = std::filesystem;
using Files = std::map<std::string, std::string>;

const std::string kManifest = "manifest-0000000000000001";
const Files kForeign = {{"LOCK", "1"}, {"notes.txt", "mine"}};

Files NodeFiles(const std::string& directory, const std::string& text) {
  Files files;
  for (const std::string name : {kManifest.c_str(), "node", "clock", "ring", "hints/hints-1"})
    files[directory + name] = text;
  return files;
}

Files operator+(Files files, Files more) {
  files.merge(more);
  return files;
}

struct DataDirectory {
  explicit DataDirectory(const Files& files) {
    for (const auto& [name, text] : files + kForeign) {
      fs::create_directories((root / name).parent_path());
      std::ofstream(root / name) << text;
    }
  }
  Files AfterStart() const {
    REQUIRE(SettleNodeFiles(root).ok());
    Files files;
    for (const auto& file : fs::recursive_directory_iterator(root)) {
      if (file.is_regular_file())
        std::ifstream(file.path()) >> files[file.path().lexically_relative(root)];
    }
    return files;
  }

  test::TempDir temporary;
  const fs::path root = temporary.path();
};

TEST_CASE("a discard removes the files of the node at its next start, and no others") {
  const DataDirectory directory(NodeFiles("", "own"));
  CHECK(directory.AfterStart() == NodeFiles("", "own") + kForeign);
  REQUIRE(DiscardNodeFiles(directory.root).ok());
  CHECK(directory.AfterStart() == kForeign);
}

TEST_CASE("a merge that release 0.7.0 has begun is undone, unless the node has joined") {
  Files files = NodeFiles("former/", "own");
  SECTION("before the first move") { files = NodeFiles("", "own") + Files{{"contact", "a:1"}}; }
  SECTION("in the middle of the moves") {
    files.erase("former/node");
    files.insert({{"node", "own"}, {"contact", "a:1"}});
  }
  SECTION("while the new node waits for the cluster") {
    files.insert(
        {{"former/contact", "a:1"}, {"node", "new"}, {"manifest-0000000000000002", "new"}});
  }
  const DataDirectory directory(files);
  CHECK(directory.AfterStart() == NodeFiles("", "own") + kForeign);
  CHECK(UnmergedDataAdvice(directory.root).empty());
}

TEST_CASE("a node that had joined keeps the data that it was merging, and says how to move it") {
  const Files files =
      NodeFiles("former/", "own") + NodeFiles("", "new") + Files{{"former/contact", "a:1"}};
  const DataDirectory directory(files);
  CHECK(directory.AfterStart() == files + kForeign);
  CHECK_THAT(UnmergedDataAdvice(directory.root), Catch::Contains("restore --merge"));
}

TEST_CASE("what is left of a completed merge is removed") {
  const DataDirectory directory(NodeFiles("former/", "own") + NodeFiles("", "new"));
  CHECK(directory.AfterStart() == NodeFiles("", "new") + kForeign);
}

}  // namespace
}  // namespace trifecta::daemon
