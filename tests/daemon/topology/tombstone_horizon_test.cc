#include "daemon/topology/tombstone_horizon.h"

#include "net/ring/ring_change.h"
#include "net/ring/search_nodes.h"
#include "tests/net/ring/ring_samples.h"
#include "tests/support/catch.h"

namespace trifecta::replication {
namespace {

constexpr uint64_t kGrace = 16 * net::kHourMs;
constexpr net::Millis kStep = net::kHourMs;
constexpr uint64_t kStart = 1'000 * net::kHourMs;  // what the clocks say at 0

net::Ring ThreeMembers() {
  net::Ring ring = net::SampleRing(3);
  ring.tombstone_grace_ms = kGrace;
  return ring;
}

// Version::time of what was stamped so long before `clock`.
uint64_t Before(uint64_t clock, uint64_t ago) { return (clock - ago) << 16; }

void NoteAll(TombstoneHorizon* horizon, uint64_t equal_at) {
  for (net::NodeNumber member = 1; member <= 3; ++member) horizon->Note(member, equal_at);
}

}  // namespace

TEST_CASE("Deletions are forgotten a grace after all members have had them, in steps") {
  net::Ring ring = ThreeMembers();
  TombstoneHorizon horizon;
  NoteAll(&horizon, kStart);
  CHECK_FALSE(horizon.Next(ring, 0));
  NoteAll(&horizon, kStart + kStep);
  CHECK_FALSE(horizon.Next(ring, kStep - 1));
  const std::optional<uint64_t> first = horizon.Next(ring, kStep);
  CHECK(first == Before(kStart, kGrace));
  ring = *net::RaiseHorizon(ring, *first);
  CHECK_FALSE(horizon.Next(ring, kStep));
  CHECK(horizon.Next(ring, 2 * kStep) == Before(kStart + kStep, kGrace));
}

TEST_CASE("A silent search node does not hold the horizon back") {
  const net::Ring ring = *net::AddSearchNode(ThreeMembers(), net::SampleMember(4));
  TombstoneHorizon horizon;
  NoteAll(&horizon, kStart);
  CHECK_FALSE(horizon.Next(ring, 0));
  CHECK(horizon.Next(ring, kStep) == Before(kStart, kGrace));
}

TEST_CASE("A member that may lack a deletion holds the horizon where it is") {
  const net::Ring ring = ThreeMembers();
  TombstoneHorizon horizon;
  SECTION("one that has not been heard") {
    horizon.Note(1, kStart);
    horizon.Note(2, kStart);
    for (net::Millis now = 0; now < 5 * kStep; now += kStep) CHECK_FALSE(horizon.Next(ring, now));
  }
  SECTION("one that is down") {
    NoteAll(&horizon, kStart);
    std::optional<uint64_t> last;
    for (net::Millis now = 0; now < 100 * kStep; now += kStep) {
      horizon.Note(1, kStart + now);
      horizon.Note(2, kStart + now);
      if (const auto next = horizon.Next(ring, now)) last = next;
    }
    CHECK(last == Before(kStart, kGrace));
  }
  SECTION("but not one that has left") {
    const net::Ring left = net::RunOperation(*net::BeginLeave(ring, net::SampleId(3)));
    horizon.Note(1, kStart);
    horizon.Note(2, kStart);
    CHECK_FALSE(horizon.Next(left, 0));
    CHECK(horizon.Next(left, kStep) == Before(kStart, kGrace));
  }
}

TEST_CASE("A clock that is wrong for a while forgets nothing too early") {
  const net::Ring ring = ThreeMembers();
  TombstoneHorizon horizon;
  SECTION("one is a year ahead") {
    NoteAll(&horizon, kStart);
    horizon.Note(2, kStart + 365 * 24 * net::kHourMs);
  }
  SECTION("all are, for a moment") {
    NoteAll(&horizon, kStart + 365 * 24 * net::kHourMs);
    CHECK_FALSE(horizon.Next(ring, 0));
    NoteAll(&horizon, kStart);
  }
  (void)horizon.Next(ring, 1);
  CHECK(horizon.Next(ring, 2 * kStep) == Before(kStart, kGrace));
}

}  // namespace trifecta::replication
