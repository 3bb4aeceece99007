#include "net/ring/ring_change.h"

#include <algorithm>
#include <random>
#include <set>

#include "net/ring/claim.h"
#include "tests/net/ring/ring_samples.h"
#include "tests/support/catch.h"

namespace trifecta::net {
namespace {

MemberState StateOf(const Ring& ring, uint16_t n) { return ring.Find(SampleId(n))->state; }

bool Has(const std::vector<NodeNumber>& numbers, NodeNumber number) {
  return std::find(numbers.begin(), numbers.end(), number) != numbers.end();
}

size_t CopiesOf(const Ring& ring, NodeNumber number) {
  return static_cast<size_t>(
      std::count_if(ring.partitions.begin(), ring.partitions.end(),
                    [&](const Partition& partition) { return Has(partition.owners, number); }));
}

TEST_CASE("the founder is number 1 and owns everything at epoch 1") {
  const Ring ring = SampleFounding();
  CHECK(ring.epoch == 1);
  CHECK(ring.members.front().number == 1);
  CHECK(StateOf(ring, 1) == MemberState::kActive);
  for (const Partition& partition : ring.partitions) {
    CHECK(partition.owners == std::vector<NodeNumber>{1});
    CHECK(partition.changed == 1);
  }
}

TEST_CASE("a ring is founded only within its bounds") {
  for (const unsigned partitions : {0u, kPartitionsMax + 1, ~0u}) {
    RingConstants constants = SampleConstants(partitions);
    INFO(partitions);
    CHECK_FALSE(FoundRing(constants, SampleMember(1)).ok());
  }
  RingConstants constants = SampleConstants();
  constants.replication_factor = 0;
  CHECK_FALSE(FoundRing(constants, SampleMember(1)).ok());
  constants = SampleConstants();
  constants.cluster_id = NodeId();
  CHECK_FALSE(FoundRing(constants, SampleMember(1)).ok());
  CHECK_FALSE(FoundRing(SampleConstants(), {SampleId(1), "", "a"}).ok());
}

TEST_CASE("a join goes through its steps and ends with an active member that has its share") {
  const Ring before = SampleRing(3, 64);
  Ring ring = *BeginJoin(before, SampleMember(4));
  CHECK(StateOf(ring, 4) == MemberState::kJoining);
  CHECK(ring.Find(SampleId(4))->number == 4);
  CHECK(ring.change->session == ring.epoch);
  CHECK(MovesAt(ring, MoveStep::kPlanned).size() == 32);  // zone b holds 64 copies, now by two
  CHECK(CopiesOf(ring, 4) == 0);
  ring = RunOperation(ring);
  CHECK(StateOf(ring, 4) == MemberState::kActive);
  CHECK(CopiesOf(ring, 4) == 32);
  CHECK_FALSE(ring.change.has_value());
}

TEST_CASE("a partition that does not move keeps the epoch of its last change") {
  const Ring before = SampleRing(3, 64);
  const Ring after = RunOperation(*BeginJoin(before, SampleMember(4)));
  for (size_t i = 0; i < before.partitions.size(); ++i) {
    const bool same = before.partitions[i].owners == after.partitions[i].owners;
    CHECK(same == (before.partitions[i].changed == after.partitions[i].changed));
  }
}

TEST_CASE("as members join, one after the other, copies are made up to the replication factor") {
  CHECK(SampleRing(1).partitions[0].owners.size() == 1);
  CHECK(SampleRing(2).partitions[0].owners.size() == 2);
  CHECK(SampleRing(3).partitions[0].owners.size() == 3);
  CHECK(SampleRing(4).partitions[0].owners.size() == 3);
}

TEST_CASE("who has left owns nothing and never comes back, nor does its number") {
  Ring ring = RunOperation(*BeginLeave(SampleRing(4, 64), SampleId(4)));
  CHECK(StateOf(ring, 4) == MemberState::kLeft);
  CHECK(ring.Find(SampleId(4))->address.empty());
  CHECK(CopiesOf(ring, 4) == 0);
  const auto again = BeginJoin(ring, SampleMember(4));
  REQUIRE_FALSE(again.ok());
  CHECK(again.status().message().find("empty data directory") != std::string::npos);
  CHECK(BeginLeave(ring, SampleId(4)).status().code() == StatusCode::kNotFound);
  ring = *BeginJoin(ring, SampleMember(5));
  CHECK(ring.Find(SampleId(5))->number == 5);
}

TEST_CASE("a member leaves where it answers, and is removed where it is away") {
  const Ring ring = SampleRing(4);
  CHECK(BeginLeave(ring, SampleId(4))->change->kind == RingChangeKind::kLeave);
  const NodeNumber away[] = {ring.Find(SampleId(4))->number};
  const Ring removed = *BeginLeave(ring, SampleId(4), away);
  CHECK(removed.change->kind == RingChangeKind::kRemove);
  CHECK(*DecodeRing(EncodeRing(removed)) == removed);
  CHECK(StateOf(RunOperation(removed), 4) == MemberState::kLeft);
}

TEST_CASE("the last active member cannot leave") {
  CHECK_FALSE(BeginLeave(SampleFounding(), SampleId(1)).ok());
  const Ring one = RunOperation(*BeginLeave(SampleRing(2), SampleId(1)));
  CHECK_FALSE(BeginLeave(one, SampleId(2)).ok());
}

TEST_CASE("a replacement in the same zone takes what the dead member had, and nothing else moves") {
  const Ring before = SampleRing(5, 64);
  NewMember fresh = SampleMember(9);
  fresh.zone = before.Find(SampleId(2))->zone;
  const Ring begun = *BeginReplace(before, SampleId(2), fresh);
  CHECK(StateOf(begun, 2) == MemberState::kLeaving);
  CHECK(StateOf(begun, 9) == MemberState::kJoining);
  const Ring after = RunOperation(begun);
  CHECK(StateOf(after, 2) == MemberState::kLeft);
  CHECK(StateOf(after, 9) == MemberState::kActive);
  const NodeNumber number = after.Find(SampleId(9))->number;
  for (size_t i = 0; i < before.partitions.size(); ++i) {
    std::set<NodeNumber> expected(before.partitions[i].owners.begin(),
                                  before.partitions[i].owners.end());
    if (expected.erase(2) == 1) expected.insert(number);
    const auto& owners = after.partitions[i].owners;
    CHECK(std::set<NodeNumber>(owners.begin(), owners.end()) == expected);
  }
}

TEST_CASE("while a change is under way no other begins") {
  const Ring ring = *BeginJoin(SampleRing(3), SampleMember(4));
  CHECK(BeginJoin(ring, SampleMember(5)).status().code() == StatusCode::kAlreadyInUse);
  CHECK(BeginLeave(ring, SampleId(1)).status().code() == StatusCode::kAlreadyInUse);
  CHECK(BeginReplace(ring, SampleId(1), SampleMember(5)).status().code() ==
        StatusCode::kAlreadyInUse);
  CHECK_FALSE(FinishChange(ring).ok());
}

TEST_CASE("steps are taken one after the other, by partitions that are at the one before") {
  Ring ring = *BeginJoin(SampleRing(2), SampleMember(3));
  const std::vector<uint32_t> some{0, 3};
  CHECK_FALSE(AdvanceMoves(ring, some, MoveStep::kStreaming).ok());
  CHECK_FALSE(AdvanceMoves(ring, some, MoveStep::kPlanned).ok());
  CHECK_FALSE(AdvanceMoves(ring, some, MoveStep::kNone).ok());
  ring = *AdvanceMoves(ring, some, MoveStep::kWriteBothReadOld);
  CHECK(MovesAt(ring, MoveStep::kWriteBothReadOld) == some);
  CHECK(ring.partitions[3].changed == ring.epoch);
  CHECK(ring.partitions[1].changed == ring.epoch - 1);
  CHECK_FALSE(AdvanceMoves(ring, some, MoveStep::kWriteBothReadOld).ok());
  CHECK_FALSE(AdvanceMoves(ring, std::vector<uint32_t>{8}, MoveStep::kStreaming).ok());
}

TEST_CASE("a change given up before anything was read from the targets leaves all as it was") {
  const Ring before = SampleRing(3);
  Ring ring = *BeginJoin(before, SampleMember(4));
  const auto moves = MovesAt(ring, MoveStep::kPlanned);
  ring = *AdvanceMoves(ring, moves, MoveStep::kWriteBothReadOld);
  ring = *AdvanceMoves(ring, moves, MoveStep::kStreaming);
  ring = *AbortChange(ring);
  CHECK(StateOf(ring, 4) == MemberState::kLeft);
  for (size_t i = 0; i < before.partitions.size(); ++i) {
    CHECK(ring.partitions[i].owners == before.partitions[i].owners);
  }
  CHECK_FALSE(AbortChange(ring).ok());
}

TEST_CASE("a change given up halfway keeps what has come to its new owners") {
  Ring ring = *BeginLeave(SampleRing(4), SampleId(2));
  const auto moves = MovesAt(ring, MoveStep::kPlanned);
  REQUIRE(moves.size() > 2);
  const std::vector<uint32_t> first{moves[0]};
  for (const MoveStep to : {MoveStep::kWriteBothReadOld, MoveStep::kStreaming,
                            MoveStep::kWriteBothReadNew, MoveStep::kUseNew}) {
    ring = *AdvanceMoves(ring, first, to);
  }
  const size_t had = CopiesOf(ring, 2);
  ring = *AbortChange(ring);
  CHECK(StateOf(ring, 2) == MemberState::kActive);
  CHECK(CopiesOf(ring, 2) == had - 1);
  CHECK(CheckRing(ring).ok());
}

TEST_CASE("a partition that is read from its targets must step back before it is given up") {
  Ring ring = *BeginJoin(SampleRing(3), SampleMember(4));
  const std::vector<uint32_t> first{MovesAt(ring, MoveStep::kPlanned)[0]};
  for (const MoveStep to :
       {MoveStep::kWriteBothReadOld, MoveStep::kStreaming, MoveStep::kWriteBothReadNew}) {
    CHECK_FALSE(StepBack(ring, first).ok());
    ring = *AdvanceMoves(ring, first, to);
  }
  CHECK(AbortChange(ring).status().code() == StatusCode::kUnavailable);
  ring = *StepBack(ring, first);
  CHECK(MovesAt(ring, MoveStep::kStreaming) == first);
  CHECK(AbortChange(ring).ok());
}

TEST_CASE("a change whose moves all have their new owners is finished, not given up") {
  Ring ring = *BeginJoin(SampleFounding(), SampleMember(2));
  const auto all = MovesAt(ring, MoveStep::kPlanned);
  for (const MoveStep to : {MoveStep::kWriteBothReadOld, MoveStep::kStreaming,
                            MoveStep::kWriteBothReadNew, MoveStep::kUseNew}) {
    ring = *AdvanceMoves(ring, all, to);
  }
  CHECK(AbortChange(ring).status().code() == StatusCode::kUnavailable);
}

TEST_CASE("a member may change its address, also during a change") {
  Ring ring = *BeginJoin(SampleRing(2), SampleMember(3));
  ring = *ChangeAddress(ring, SampleId(2), "10.9.9.9:8000");
  CHECK(ring.Find(SampleId(2))->address == "10.9.9.9:8000");
  CHECK(ChangeAddress(ring, SampleId(77), "x:1").status().code() == StatusCode::kNotFound);
}

TEST_CASE("when every number was given nobody can join any more") {
  Ring ring = SampleFounding();
  Member last = ring.members.front();
  last.id = SampleId(2);
  last.number = 65535;
  ring.members.push_back(last);
  CHECK(BeginJoin(ring, SampleMember(3)).status().code() == StatusCode::kTooLarge);
}

// One random change that the ring allows; the ring itself when the dice name one that it does not.
Ring RandomChange(const Ring& ring, std::mt19937_64* random, uint16_t* last) {
  const auto any_member = [&] { return ring.members[(*random)() % ring.members.size()].id; };
  const auto chosen = [&](MoveStep from) {
    std::vector<uint32_t> some;
    for (const uint32_t i : MovesAt(ring, from)) {
      if ((*random)() % 3 != 0) some.push_back(i);
    }
    return some;
  };
  Result<Ring> next = ring;
  const auto from = static_cast<MoveStep>(1 + (*random)() % 6);
  const auto to = from == MoveStep::kCleanUp ? MoveStep::kNone
                                             : static_cast<MoveStep>(static_cast<int>(from) + 1);
  const auto anybody = static_cast<NodeNumber>(1 + (*random)() % 6);
  const NodeNumber away[] = {anybody};
  switch ((*random)() % 20) {
    case 0:
      next = BeginJoin(ring, SampleMember(++*last));
      break;
    case 1:
      next = BeginLeave(ring, any_member());
      break;
    case 2:
      next = BeginReplace(ring, any_member(), SampleMember(++*last));
      break;
    case 3:
      next = (*random)() % 4 == 0 ? AbortChange(ring) : ChangeAddress(ring, any_member(), "h:1");
      break;
    case 4:
      next = StepBack(ring, chosen(MoveStep::kWriteBothReadNew));
      break;
    case 5:
      next = FinishChange(ring);
      break;
    case 6:
      next = PlanAnew(ring, away);
      break;
    case 7:
      next = BeginLeave(ring, any_member(), away);
      break;
    case 8:
      next = ChangeSetting(ring, {RingSetting::kReplicationFactor, anybody}, away);
      break;
    case 9:
      next = ChangeSetting(
          ring, {(*random)() % 2 == 0 ? RingSetting::kReadQuorum : RingSetting::kWriteQuorum,
                 anybody % 4u});
      break;
    case 10:
      next = ChangeSetting(ring, {RingSetting::kLexicon, 0, std::string(anybody, 'a')});
      break;
    default:
      next = AdvanceMoves(ring, chosen(from), to);
  }
  return next.ok() ? *next : ring;
}

TEST_CASE("every change that is made is one that may follow, and reads back as it was written") {
  size_t changes = 0;
  for (uint64_t seed = 1; seed <= 60; ++seed) {
    std::mt19937_64 random(seed);
    uint16_t last = 1;
    Ring ring = SampleFounding();
    for (int i = 0; i < 150; ++i) {
      const Ring next = RandomChange(ring, &random, &last);
      if (next.epoch == ring.epoch) continue;
      ++changes;
      INFO("seed " << seed << ", change " << i);
      const Status status = CheckSuccessor(ring, next);
      INFO(status.ToString());
      REQUIRE(status.ok());
      REQUIRE(*DecodeRing(EncodeRing(next)) == next);
      ring = next;
    }
  }
  CHECK(changes > 1000);
}

TEST_CASE("a member that is away keeps the copies that it has, and gets none") {
  const Ring ring = SampleRing(6, 64);
  const NodeNumber away[] = {5};
  // The member that leaves is in the zone of the one that is away.
  const Ring next = *BeginLeave(ring, SampleId(2), away);
  for (size_t i = 0; i < next.partitions.size(); ++i) {
    const Partition& partition = next.partitions[i];
    if (partition.step == MoveStep::kNone) continue;
    INFO("partition " << i);
    CHECK((Contains(partition.owners, 5) || !Contains(partition.targets, 5)));
    CHECK(partition.targets.size() == 3);
  }
  CHECK(CopiesOf(RunOperation(next), 5) <= CopiesOf(ring, 5));
  // Where it is there, it gets its part of what the other one had.
  CHECK(CopiesOf(RunOperation(*BeginLeave(ring, SampleId(2))), 5) > CopiesOf(ring, 5));
}

TEST_CASE("of six members with five copies two that are gone leave one after the other") {
  const Ring ring = SampleRing(6, 32, 5);
  const NodeNumber both[] = {5, 6}, last[] = {5};
  const Ring five = RunOperation(*BeginLeave(ring, SampleId(6), both), [&](const Ring& next) {
    for (const Partition& partition : next.partitions) {
      CHECK((Contains(partition.owners, 5) || !Contains(partition.targets, 5)));
    }
  });
  const Ring four = RunOperation(*BeginLeave(five, SampleId(5), last));
  for (const Partition& partition : four.partitions) CHECK(partition.owners.size() == 4);
}

TEST_CASE("nobody leaves where too few owners that answer would be left to read a partition") {
  const NodeNumber away[] = {3};
  const Status status = BeginLeave(SampleRing(3), SampleId(1), away).status();
  CHECK(status.code() == StatusCode::kAlreadyInUse);
  CHECK(status.message().find("too few live replicas") != std::string::npos);
}

TEST_CASE("a change whose target is gone is planned anew, and what was switched goes on") {
  Ring ring = *BeginLeave(SampleRing(5, 64), SampleId(5));
  const std::vector<uint32_t> moves = MovesAt(ring, MoveStep::kPlanned);
  REQUIRE(moves.size() > 4);
  const std::vector<uint32_t> first(moves.begin(), moves.begin() + 2);
  for (const MoveStep to : {MoveStep::kWriteBothReadOld, MoveStep::kStreaming,
                            MoveStep::kWriteBothReadNew, MoveStep::kUseNew}) {
    ring = *AdvanceMoves(ring, first, to);
  }
  const NodeNumber away[] = {4};
  const Ring next = *PlanAnew(ring, away);
  REQUIRE(CheckSuccessor(ring, next).ok());
  CHECK(next.change->session == next.epoch);
  for (const uint32_t i : first) CHECK(next.partitions[i] == ring.partitions[i]);
  for (const uint32_t i : MovesAt(next, MoveStep::kPlanned)) {
    const Partition& partition = next.partitions[i];
    CHECK((Contains(partition.owners, 4) || !Contains(partition.targets, 4)));
    CHECK_FALSE(Contains(partition.targets, 5));
  }
  CHECK(CopiesOf(RunOperation(next), 5) == 0);
  CHECK(PlanAnew(SampleRing(3), away).status().code() == StatusCode::kNotFound);
}

TEST_CASE("quorums change between majorities and all, but not to ones that could miss a word") {
  const Ring ring = SampleRing(3);
  const Ring all = *ChangeSetting(ring, {RingSetting::kWriteQuorum, 3});
  CHECK(all.write_quorum == 3);
  CHECK(CheckSuccessor(ring, all).ok());
  const auto refusal = [](const Ring& from, RingSetting setting, unsigned value) {
    return ChangeSetting(from, {setting, value}).status().message();
  };
  CHECK(refusal(ring, RingSetting::kWriteQuorum, 1).find("more than half") != std::string::npos);
  CHECK(refusal(ring, RingSetting::kReadQuorum, 4).find("never be met") != std::string::npos);
  // Together with writes of all copies a read of one would do, for what is written from now on.
  CHECK(refusal(all, RingSetting::kReadQuorum, 1).find("could miss earlier writes") !=
        std::string::npos);
  RingConstants constants = SampleConstants();
  constants.read_quorum = 1;
  constants.write_quorum = 3;
  CHECK(refusal(*FoundRing(constants, SampleMember(1)), RingSetting::kReadQuorum, 2)
            .find("was bootstrapped to read 1 of 3 replicas") != std::string::npos);
  // A quorum that was set for one copy is in the way of more copies, and the refusal says so.
  const Ring single = RunOperation(*ChangeSetting(ring, {RingSetting::kReplicationFactor, 1}));
  const Ring one = *ChangeSetting(single, {RingSetting::kWriteQuorum, 1});
  CHECK(refusal(one, RingSetting::kReplicationFactor, 3).find("set write_quorum majority") !=
        std::string::npos);
  CHECK(ChangeSetting(*BeginJoin(ring, SampleMember(4)), {RingSetting::kReadQuorum, 2})
            .status()
            .code() == StatusCode::kAlreadyInUse);
}

TEST_CASE("where copies get fewer, those on a member that is away go first") {
  const std::vector<NodeNumber> away = {3};
  const Ring fewer =
      RunOperation(*ChangeSetting(SampleRing(4), {RingSetting::kReplicationFactor, 2}, away));
  for (const Partition& partition : fewer.partitions) {
    CHECK(partition.owners.size() == 2);
    CHECK_FALSE(Contains(partition.owners, 3));
  }
}

TEST_CASE("the lexicon and the grace of deletions change whatever moves, within their bounds") {
  const Ring ring = *BeginJoin(SampleRing(3), SampleMember(4));
  const Ring next = *ChangeSetting(ring, {RingSetting::kLexicon, 0, "abcé"});
  CHECK(next.lexicon == "abcé");
  CHECK(CheckSuccessor(ring, next).ok());
  CHECK(*DecodeRing(EncodeRing(next)) == next);
  CHECK(ChangeSetting(next, {RingSetting::kLexicon})->lexicon.empty());
  CHECK(ChangeSetting(next, {RingSetting::kTombstoneGrace, kHourMs})->tombstone_grace_ms ==
        kHourMs);
  for (const SettingChange& bad :
       {SettingChange{RingSetting::kLexicon, 0, "a\n"},
        SettingChange{RingSetting::kLexicon, 0, "\xff"},
        SettingChange{RingSetting::kLexicon, 0, std::string(kLexiconBytesMax + 1, 'a')},
        SettingChange{RingSetting::kTombstoneGrace, kTombstoneGraceMsLeast - 1}}) {
    CHECK(ChangeSetting(ring, bad).status().code() == StatusCode::kInvalidArgument);
  }
}

TEST_CASE("the horizon rises while nothing moves, and never falls") {
  const Ring ring = SampleRing(3);
  const Ring next = *RaiseHorizon(ring, 500);
  CHECK(next.horizon == 500);
  CHECK(CheckSuccessor(ring, next).ok());
  CHECK(*DecodeRing(EncodeRing(next)) == next);
  CHECK(RaiseHorizon(next, 400)->horizon == 500);
  Ring lower = *RaiseHorizon(next, 500);
  lower.horizon = 499;
  CHECK_FALSE(CheckSuccessor(next, lower).ok());
  const Ring moving = *BeginJoin(next, SampleMember(4));
  CHECK(moving.horizon == 500);
  CHECK(RaiseHorizon(moving, 600).status().code() == StatusCode::kAlreadyInUse);
  Ring higher = moving;
  ++higher.epoch;
  higher.horizon = 600;
  CHECK_FALSE(CheckSuccessor(moving, higher).ok());
}

TEST_CASE("the number of copies changes while the members stay") {
  Ring ring = SampleRing(5, 32);
  for (const unsigned copies : {5u, 2u, 3u}) {
    const Ring next = *ChangeSetting(ring, {RingSetting::kReplicationFactor, copies});
    REQUIRE(CheckSuccessor(ring, next).ok());
    REQUIRE(*DecodeRing(EncodeRing(next)) == next);
    ring = RunOperation(next);
    for (const Partition& partition : ring.partitions) CHECK(partition.owners.size() == copies);
  }
}

TEST_CASE("what no change makes is refused as a successor") {
  const Ring ring = *BeginJoin(SampleRing(3), SampleMember(4));
  const Ring good =
      *AdvanceMoves(ring, MovesAt(ring, MoveStep::kPlanned), MoveStep::kWriteBothReadOld);
  REQUIRE(CheckSuccessor(ring, good).ok());
  const uint32_t moved = MovesAt(ring, MoveStep::kPlanned)[0];
  using Spoil = std::function<void(Ring*)>;
  const std::vector<Spoil> spoils{
      [](Ring* next) { ++next->epoch; },
      [](Ring* next) { next->epoch -= 1; },
      [](Ring* next) { next->cluster_id = SampleId(7); },
      [](Ring* next) { next->k_factor = 3; },
      [](Ring* next) { next->write_quorum = 3; },
      [](Ring* next) { next->replication_factor = 4; },
      [](Ring* next) { next->partitions.resize(16, next->partitions[0]); },
      [](Ring* next) { next->members.erase(next->members.begin()); },
      [](Ring* next) { next->members[1].number = 77; },
      [](Ring* next) { next->members[1].zone = "elsewhere"; },
      [](Ring* next) { next->members[1].state = MemberState::kLeaving; },
      [](Ring* next) { next->change.reset(); },
      [](Ring* next) { next->change->session = next->epoch; },
      [&](Ring* next) { next->partitions[moved].changed -= 1; },
      [&](Ring* next) { next->partitions[moved].owners.pop_back(); },
      [&](Ring* next) { next->partitions[moved].targets.pop_back(); },
      [&](Ring* next) { next->partitions[moved].step = MoveStep::kWriteBothReadNew; },
      [&](Ring* next) {
        std::swap(next->partitions[moved].owners[0], next->partitions[moved].owners[1]);
      },
  };
  for (size_t i = 0; i < spoils.size(); ++i) {
    Ring next = good;
    spoils[i](&next);
    INFO("spoil " << i);
    CHECK_FALSE(CheckSuccessor(ring, next).ok());
  }
}

}  // namespace
}  // namespace trifecta::net
