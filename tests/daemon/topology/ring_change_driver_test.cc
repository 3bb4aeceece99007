#include "daemon/topology/ring_change_driver.h"

#include <algorithm>
#include <memory>

#include "tests/net/ring/ring_samples.h"
#include "tests/support/catch.h"

namespace trifecta::replication {
namespace {

using net::MovesAt;
using net::MoveStep;
using net::NodeNumber;
using net::Ring;

constexpr net::Millis kPatience = 2'000;

RingChangeDriver Driver() { return RingChangeDriver(kPatience); }

// Four nodes, to which a fifth joins.
Ring Joining() { return *net::BeginJoin(net::SampleRing(4, 32), net::SampleMember(5)); }

void SetRing(RingChangeDriver* driver, const Ring& ring) {
  driver->OnRing(std::make_shared<const Ring>(ring));
}

void RecordAll(RingChangeDriver* driver, net::Epoch epoch, NodeNumber nodes = 5) {
  for (NodeNumber node = 1; node <= nodes; ++node) driver->NoteRecorded(node, epoch);
}

// The document of `ring`'s change at which all moves are at `step`.
Ring At(Ring ring, MoveStep step) {
  for (MoveStep now = MoveStep::kPlanned; now < step;) {
    const std::vector<uint32_t> moves = MovesAt(ring, now);
    now = static_cast<MoveStep>(static_cast<int>(now) + 1);
    ring = *net::AdvanceMoves(ring, moves, now);
  }
  return ring;
}

TEST_CASE("without a change there is nothing to drive") {
  RingChangeDriver driver = Driver();
  CHECK_FALSE(driver.Next(0));
  SetRing(&driver, net::SampleRing(3));
  RecordAll(&driver, 100);
  CHECK_FALSE(driver.Next(0));
  CHECK(driver.Describe().empty());
}

TEST_CASE("a step is taken once enough owners and targets have the last one, and not before") {
  RingChangeDriver driver = Driver();
  const Ring ring = Joining();
  SetRing(&driver, ring);
  CHECK_FALSE(driver.Next(0));
  RecordAll(&driver, ring.epoch - 1);
  CHECK_FALSE(driver.Next(0));
  RecordAll(&driver, ring.epoch);
  const auto next = driver.Next(0);
  REQUIRE(next);
  CHECK(net::CheckSuccessor(ring, *next).ok());
  CHECK(MovesAt(*next, MoveStep::kWriteBothReadOld) == MovesAt(ring, MoveStep::kPlanned));
}

TEST_CASE("a move leaves its first step only when the read leases from before it have ended") {
  RingChangeDriver driver(kPatience, 300);
  const Ring ring = Joining();
  SetRing(&driver, ring);
  CHECK_FALSE(driver.Next(0));
  RecordAll(&driver, ring.epoch);
  CHECK_FALSE(driver.Next(1'000));
  CHECK_FALSE(driver.Next(1'299));
  const auto next = driver.Next(1'300);
  REQUIRE(next);
  SetRing(&driver, *next);
  RecordAll(&driver, next->epoch);
  CHECK(driver.Next(1'300));
}

TEST_CASE("partitions that could go on wait for the others of their step, but not for ever") {
  RingChangeDriver driver = Driver();
  const Ring ring = At(*net::BeginJoin(net::SampleRing(6, 32), net::SampleMember(7)),
                       MoveStep::kWriteBothReadOld);
  SetRing(&driver, ring);
  // Two of three owners, and of three targets, are needed. Node 7 is silent, and another one that
  // has some of what moves.
  const std::vector<uint32_t> moves = MovesAt(ring, MoveStep::kWriteBothReadOld);
  std::vector<NodeNumber> nodes;
  std::vector<uint32_t> ready;
  for (NodeNumber silent = 1; silent <= 6 && (ready.empty() || ready == moves); ++silent) {
    nodes = {1, 2, 3, 4, 5, 6};
    std::erase(nodes, silent);
    ready = moves;
    std::erase_if(ready, [&](uint32_t i) {
      return !net::StepIsRecorded(ring.partitions[i], nodes, {2, 2}, {2, 2});
    });
  }
  REQUIRE(!ready.empty());
  REQUIRE(ready.size() < moves.size());
  for (const NodeNumber node : nodes) driver.NoteRecorded(node, ring.epoch);
  CHECK_FALSE(driver.Next(1'000));
  CHECK_FALSE(driver.Next(1'000 + kPatience - 1));
  const auto next = driver.Next(1'000 + kPatience);
  REQUIRE(next);
  CHECK(MovesAt(*next, MoveStep::kStreaming) == ready);
}

TEST_CASE("a step waits a moment for owners that are not needed for it") {
  RingChangeDriver driver = Driver();
  const Ring ring = At(Joining(), MoveStep::kWriteBothReadOld);
  SetRing(&driver, ring);
  for (const NodeNumber node : {1, 2, 3, 5}) driver.NoteRecorded(node, ring.epoch);
  CHECK_FALSE(driver.Next(1'000));
  SECTION("until they have it") {
    driver.NoteRecorded(4, ring.epoch);
    CHECK(driver.Next(1'001));
  }
  SECTION("and not longer") {
    CHECK_FALSE(driver.Next(1'000 + kPatience / 4 - 1));
    CHECK(driver.Next(1'000 + kPatience / 4));
  }
}

TEST_CASE("nothing is written at a node that joins before it knows that it does") {
  RingChangeDriver driver = Driver();
  const Ring ring = Joining();
  SetRing(&driver, ring);
  RecordAll(&driver, ring.epoch, 4);
  CHECK_FALSE(driver.Next(0));
  CHECK_FALSE(driver.Next(10 * kPatience));
  driver.NoteRecorded(5, ring.epoch);
  CHECK(driver.Next(10 * kPatience));
}

TEST_CASE("what is streamed is read only once every new owner has it") {
  RingChangeDriver driver = Driver();
  const Ring ring = At(Joining(), MoveStep::kStreaming);
  const net::Epoch session = ring.change->session;
  const auto moves = MovesAt(ring, MoveStep::kStreaming);
  SetRing(&driver, ring);
  RecordAll(&driver, ring.epoch);
  CHECK_FALSE(driver.Next(0));
  driver.NoteStreamed(5, session - 1, moves);
  CHECK_FALSE(driver.Next(kPatience));
  driver.NoteStreamed(5, session, moves);
  const auto next = driver.Next(kPatience);
  REQUIRE(next);
  CHECK(MovesAt(*next, MoveStep::kWriteBothReadNew) == moves);
}

TEST_CASE("where copies get fewer, the owners that stay fetch first, but for those that are gone") {
  RingChangeDriver driver = Driver();
  const Ring leaving = *net::BeginLeave(net::SampleRing(3), net::SampleMember(3).id);
  const Ring ring = At(leaving, MoveStep::kStreaming);
  const auto moves = MovesAt(ring, MoveStep::kStreaming);
  SetRing(&driver, ring);
  RecordAll(&driver, ring.epoch, 3);
  driver.NoteStreamed(1, ring.change->session, moves);
  CHECK_FALSE(driver.Next(kPatience));
  SECTION("the other has fetched, too") { driver.NoteStreamed(2, ring.change->session, moves); }
  SECTION("the other is gone") { driver.SetGone({2}); }
  const auto next = driver.Next(kPatience);
  REQUIRE(next);
  CHECK(MovesAt(*next, MoveStep::kWriteBothReadNew) == moves);
}

TEST_CASE("the change is finished when nothing moves and who joins has a document") {
  RingChangeDriver driver = Driver();
  // It gets none of so few partitions.
  const Ring ring = *net::BeginJoin(net::SampleRing(4, 1), net::SampleMember(5));
  REQUIRE(MovesAt(ring, MoveStep::kPlanned).empty());
  SetRing(&driver, ring);
  RecordAll(&driver, ring.epoch, 4);
  CHECK_FALSE(driver.Next(0));
  SECTION("it has one") {
    driver.NoteRecorded(5, ring.change->session);
    CHECK(driver.Next(0)->Find(NodeNumber{5})->state == net::MemberState::kActive);
  }
  SECTION("it has died before") {
    driver.GiveUp(ring.change->session);
    const auto next = driver.Next(0);
    REQUIRE(next);
    CHECK(net::CheckSuccessor(ring, *next).ok());
    CHECK_FALSE(next->change);
    CHECK(next->Find(NodeNumber{5})->state == net::MemberState::kLeft);
  }
}

TEST_CASE("a driver that never heard from who joins finishes where that one owns partitions") {
  RingChangeDriver driver = Driver();
  Ring ring = At(Joining(), MoveStep::kCleanUp);
  ring = *net::AdvanceMoves(ring, MovesAt(ring, MoveStep::kCleanUp), MoveStep::kNone);
  SetRing(&driver, ring);
  const auto next = driver.Next(0);
  REQUIRE(next);
  CHECK(next->Find(NodeNumber{5})->state == net::MemberState::kActive);
}

TEST_CASE("a change that is given up steps back from what is read, and then ends") {
  RingChangeDriver driver = Driver();
  Ring ring = At(Joining(), MoveStep::kWriteBothReadNew);
  SetRing(&driver, ring);
  RecordAll(&driver, ring.epoch);
  driver.GiveUp(ring.change->session);
  auto next = driver.Next(0);
  REQUIRE(next);
  REQUIRE(!MovesAt(*next, MoveStep::kStreaming).empty());
  ring = *next;
  SetRing(&driver, ring);
  CHECK_FALSE(driver.Next(0));
  RecordAll(&driver, ring.epoch);
  next = driver.Next(0);
  REQUIRE(next);
  CHECK_FALSE(next->change);
  CHECK(next->Find(NodeNumber{5})->state == net::MemberState::kLeft);
}

TEST_CASE("what was never read at its new owners is given up although one of them is silent") {
  const bool saw_all = GENERATE(true, false);
  RingChangeDriver driver = Driver();
  Ring ring = *net::BeginJoin(net::SampleRing(2, 8, 1), net::SampleMember(3));
  const auto moves = MovesAt(ring, MoveStep::kPlanned);
  SetRing(&driver, ring);
  ring = *net::AdvanceMoves(ring, moves, MoveStep::kWriteBothReadOld);
  if (saw_all) SetRing(&driver, ring);
  ring = *net::AdvanceMoves(ring, moves, MoveStep::kStreaming);
  SetRing(&driver, ring);
  RecordAll(&driver, ring.epoch, 2);
  driver.GiveUp(ring.change->session);
  // Who has missed a document cannot know that they were not read.
  CHECK(driver.Next(0).has_value() == saw_all);
}

TEST_CASE("a change that has switched goes on to its end although it is given up") {
  RingChangeDriver driver = Driver();
  const Ring ring = At(Joining(), MoveStep::kUseNew);
  SetRing(&driver, ring);
  RecordAll(&driver, ring.epoch);
  driver.GiveUp(ring.change->session);
  const auto next = driver.Next(0);
  REQUIRE(next);
  CHECK(!MovesAt(*next, MoveStep::kCleanUp).empty());
}

TEST_CASE("giving up another change than the one under way changes nothing") {
  RingChangeDriver driver = Driver();
  const Ring ring = Joining();
  SetRing(&driver, ring);
  RecordAll(&driver, ring.epoch);
  driver.GiveUp(ring.change->session - 1);
  const auto next = driver.Next(0);
  REQUIRE(next);
  CHECK(next->change);
}

TEST_CASE("the change under way is described for people") {
  RingChangeDriver driver = Driver();
  SetRing(&driver, Joining());
  CHECK(driver.Describe() ==
        "node 00000000-0000-0000-0000-000000000005 joins, 16 partitions planned");
}

}  // namespace
}  // namespace trifecta::replication
