#include "daemon/config/sandbox.h"

#include "tests/support/catch.h"
#include "tests/support/temp_dir.h"

namespace trifecta::daemon {
namespace {

TEST_CASE("a path that the systemd unit hides is warned of, with the drop-in that shows it") {
  for (const char* path : {"/home/ann/token", "/root", "/etc/../run/user/7/token"})
    CHECK(WarningAboutSandbox(path).ends_with("add ProtectHome=read-only under [Service]"));
  for (const char* path : {"/tmp/words", "/var/tmp/words/"})
    CHECK(WarningAboutSandbox(path).ends_with("add PrivateTmp=no under [Service]"));
  for (const char* path : {"", "/srv/words", "/homes/ann", "/var/lib/trifecta", "tmp/words"})
    CHECK(WarningAboutSandbox(path).empty());
}

TEST_CASE("a data directory on a writable file system gets no advice about the unit") {
  const test::TempDir directory;
  CHECK(AdviceOnReadOnly(directory.path()).empty());
  CHECK(AdviceOnReadOnly(directory.File("a/b")).empty());
}

}  // namespace
}  // namespace trifecta::daemon
