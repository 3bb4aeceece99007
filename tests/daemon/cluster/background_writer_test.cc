#include "daemon/cluster/background_writer.h"

#include <future>
#include <vector>

#include "tests/support/catch.h"

namespace trifecta::daemon {
namespace {

TEST_CASE("who begins a write in the background does not wait for the disk") {
  BackgroundWriter writer;
  std::promise<void> disk;
  const std::future<void> synced = disk.get_future();
  bool written = false;
  writer.Begin([&] {
    synced.wait();
    written = true;
  });
  disk.set_value();
  writer.Wait();
  CHECK(written);
}

TEST_CASE("writes in the background are done in order, the last one before the writer ends") {
  std::vector<int> written;
  {
    BackgroundWriter writer;
    for (const int version : {1, 2, 3}) writer.Begin([&, version] { written.push_back(version); });
  }
  CHECK(written == std::vector{1, 2, 3});
}

}  // namespace
}  // namespace trifecta::daemon
