#include "daemon/cluster/directory_role.h"

#include "daemon/cluster/node_identity.h"
#include "storage/base/file_names.h"
#include "storage/folder_lock.h"
#include "tests/support/catch.h"
#include "tests/support/folder_image.h"
#include "tests/support/temp_dir.h"

namespace trifecta::daemon {
namespace {

test::FolderImage SearchNodeImage() {
  test::FolderImage image = test::ReadFolder(TRIFECTA_SOURCE "/tests/golden/search-node");
  image[BaseName(1)] = "mirrors";
  image["notes.txt"] = "the operator's";
  return image;
}

TEST_CASE("a search node's directory never becomes a replica's, with or without its ring") {
  const test::TempDir directory;
  test::WriteFolder(directory.path(), SearchNodeImage());
  CHECK(PrepareForRole(directory.path(), net::Role::kReplica).code() ==
        StatusCode::kInvalidArgument);
  REQUIRE(AbandonMirrors(directory.path()).ok());
  CHECK(PrepareForRole(directory.path(), net::Role::kReplica).code() ==
        StatusCode::kInvalidArgument);
}

TEST_CASE("a search node refuses a replica's data and keeps it, with or without the file node") {
  const test::TempDir directory;
  test::WriteFolder(directory.path(), {{BaseName(1), "words"}});
  CHECK(PrepareForRole(directory.path(), net::Role::kSearch).code() ==
        StatusCode::kInvalidArgument);
  REQUIRE(LoadOrMakeNodeId(directory.path()).ok());
  CHECK(PrepareForRole(directory.path(), net::Role::kSearch).code() ==
        StatusCode::kInvalidArgument);
  CHECK(test::ReadFolder(directory.path()).contains(BaseName(1)));
}

TEST_CASE("a search node keeps its ID and mirrors exactly as long as its ring") {
  const test::TempDir directory;
  const std::string id = "00000000-0000-0000-0000-000000000002";
  test::WriteFolder(directory.path(), SearchNodeImage());
  REQUIRE(PrepareForRole(directory.path(), net::Role::kSearch).ok());
  REQUIRE(AbandonMirrors(directory.path()).ok());
  {
    const auto of_another_process = storage::FolderLock::Acquire(directory.path());
    CHECK(PrepareForRole(directory.path(), net::Role::kSearch).code() == StatusCode::kAlreadyInUse);
  }
  CHECK(*LoadOrMakeNodeId(directory.path()) == id);
  CHECK(test::ReadFolder(directory.path()).contains(BaseName(1)));

  REQUIRE(PrepareForRole(directory.path(), net::Role::kSearch).ok());
  CHECK(*LoadOrMakeNodeId(directory.path()) != id);
  CHECK_FALSE(test::ReadFolder(directory.path()).contains(BaseName(1)));
  CHECK(test::ReadFolder(directory.path()).contains("notes.txt"));
}

}  // namespace
}  // namespace trifecta::daemon
