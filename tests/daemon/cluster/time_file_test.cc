#include "daemon/cluster/time_file.h"

#include <vector>

#include "storage/base/small_file.h"
#include "tests/support/catch.h"
#include "tests/support/manual_clock.h"
#include "tests/support/temp_dir.h"

namespace trifecta::daemon {
namespace {

// A node that is its cluster's only member.
struct TimedNode {
  static constexpr uint64_t kStart = 1'798'000'000'000, kDay = 86'400'000;

  TimedNode(const test::TempDir& directory, uint64_t wall)
      : machine(wall), file(directory.path(), &time, NullLogger()) {
    time.Follow(std::vector<replication::ClockVote>{{1, time.ReadMachine()}}, 1, 1);
    file.Tick();
  }
  bool is_held() const { return time.hold_left() != 0; }

  test::ManualClock machine;
  replication::ClusterTime time{&machine};
  TimeFile file;
};

TEST_CASE("the file of the time is read and written as release 0.5.0 wrote it") {
  const auto golden = ReadSmallFile(TRIFECTA_SOURCE "/tests/golden/time-1/time", 1'000);
  REQUIRE(golden.ok());
  CHECK(ParseTimeFile(*golden) == TimedNode::kStart);
  CHECK(FormatTimeFile(TimedNode::kStart) == *golden);
  for (size_t i = 0; i < golden->size(); ++i) {
    std::string corrupt = *golden;
    corrupt[i] ^= 1;
    CHECK_FALSE(ParseTimeFile(corrupt));
  }
}

TEST_CASE("a restart does not end the suspension of expiry, but a confirmed time is kept") {
  const test::TempDir directory;
  const uint64_t late = TimedNode::kStart + 365 * TimedNode::kDay;
  CHECK_FALSE(TimedNode(directory, TimedNode::kStart).is_held());
  TimedNode(directory, late).file.Save();
  TimedNode confirmed(directory, late);
  CHECK(confirmed.is_held());
  confirmed.time.EndHold();
  confirmed.file.Tick();
  CHECK_FALSE(TimedNode(directory, late).is_held());
}

TEST_CASE("a node that has run for weeks and was killed resumes expiry at once") {
  const test::TempDir directory;
  TimedNode node(directory, TimedNode::kStart);
  node.machine.Advance(std::chrono::days(30));
  node.file.Tick();
  CHECK_FALSE(TimedNode(directory, TimedNode::kStart + 31 * TimedNode::kDay).is_held());
}

TEST_CASE("a corrupt file of the time is replaced") {
  const test::TempDir directory;
  REQUIRE(WriteSmallFile(directory.File("time"), "trifecta-time 1\nreached 1\n").ok());
  CHECK_FALSE(TimedNode(directory, TimedNode::kStart).is_held());
  CHECK(TimedNode(directory, TimedNode::kStart + 11 * TimedNode::kDay).is_held());
}

}  // namespace
}  // namespace trifecta::daemon
