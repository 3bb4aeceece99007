// A majority is lost for good, and those that are left go on by themselves.
#include <map>
#include <set>

#include "net/ring/preference.h"
#include "net/ring/ring_change.h"
#include "net/ring/ring_register.h"
#include "tests/net/ring/registers.h"
#include "tests/net/ring/ring_samples.h"
#include "tests/support/catch.h"

namespace trifecta::net {
namespace {

const NodeId kNewCluster = SampleId(0xeeee);

std::vector<NodeId> IdsOf(const std::vector<uint16_t>& nodes) {
  std::vector<NodeId> ids;
  for (const uint16_t n : nodes) ids.push_back(SampleId(n));
  return ids;
}

Ring Recovered(const Ring& ring, const std::vector<uint16_t>& survivors,
               const std::vector<RingPtr>& accepted = {}) {
  const Result<Ring> next = Recover(ring, accepted, kNewCluster, IdsOf(survivors));
  INFO(next.status().message());
  REQUIRE(next.ok());
  CHECK(next->cluster_id == kNewCluster);
  CHECK(next->epoch == ring.epoch + 1);
  CHECK(CheckRing(*next).ok());
  return *next;
}

Status RecoverAt(Registers* nodes, uint16_t n, const std::vector<uint16_t>& survivors,
                 const NodeId& cluster = kNewCluster) {
  return nodes->At(n).Recover(cluster, IdsOf(survivors), nodes->now() + kDeadline, nodes->now());
}

TEST_CASE("the last of three owns everything, and nothing has to move") {
  const Ring ring = Recovered(SampleRing(3), {2});
  for (const Partition& partition : ring.partitions) {
    CHECK(partition.owners == std::vector<NodeNumber>{2});
    CHECK(partition.changed == ring.epoch);
  }
  CHECK_FALSE(ring.change.has_value());
  CHECK(ring.Find(SampleId(1))->state == MemberState::kLeft);
  CHECK(ring.Find(SampleId(3))->state == MemberState::kLeft);
}

TEST_CASE("who may hold a word owns it, whatever the step of its partition was") {
  Ring ring = *BeginLeave(SampleRing(6, 16), SampleId(6));
  for (const MoveStep to : {MoveStep::kPlanned, MoveStep::kWriteBothReadOld, MoveStep::kStreaming,
                            MoveStep::kWriteBothReadNew, MoveStep::kUseNew, MoveStep::kCleanUp}) {
    if (to != MoveStep::kPlanned) {
      const auto from = static_cast<MoveStep>(static_cast<uint8_t>(to) - 1);
      ring = *AdvanceMoves(ring, MovesAt(ring, from), to);
    }
    const Ring next = Recovered(ring, {5, 6});
    for (size_t i = 0; i < ring.partitions.size(); ++i) {
      for (const NodeNumber node : {5, 6}) {
        const Partition& before = ring.partitions[i];
        const bool held = Contains(before.owners, node) || Contains(before.targets, node);
        INFO("step " << static_cast<int>(to) << ", partition " << i << ", node " << node);
        if (held) CHECK(Contains(next.partitions[i].owners, node));
      }
    }
  }
}

TEST_CASE("who may hold a word by a document that was only accepted owns it, too") {
  Ring ring = *BeginLeave(SampleRing(4, 16), SampleId(4));
  const auto later = std::make_shared<const Ring>(
      *AdvanceMoves(ring, MovesAt(ring, MoveStep::kPlanned), MoveStep::kWriteBothReadOld));
  ring = SampleRing(4, 16);
  const Ring next = Recovered(ring, {1}, {later});
  for (size_t i = 0; i < ring.partitions.size(); ++i) {
    CHECK(next.partitions[i].owners == std::vector<NodeNumber>{1});
  }
}

TEST_CASE("of three copies that are left of five each fetches what the others have") {
  const Ring ring = SampleRing(7, 8, 5);
  const Ring next = Recovered(ring, {1, 2, 3});
  REQUIRE(next.change.has_value());
  CHECK(next.change->kind == RingChangeKind::kRecover);
  for (size_t i = 0; i < next.partitions.size(); ++i) {
    const Partition& partition = next.partitions[i];
    const size_t copies = partition.owners.size();
    // Whatever is written on one of them alone is found.
    CHECK(QuorumsOf(next, copies).reads == copies);
    if (copies < 3) continue;
    REQUIRE(partition.step == MoveStep::kPlanned);
    for (const NodeNumber node : partition.targets) {
      CHECK(HasToFetch(partition, node, QuorumsOf(next, copies),
                       QuorumsOf(next, partition.targets.size())));
    }
  }
  const Ring done = RunOperation(next);
  for (const Partition& partition : done.partitions) CHECK(partition.owners.size() == 3);
  CHECK(QuorumsOf(done, 3).reads == 2);
}

TEST_CASE("survivors go on as another cluster, and can agree again") {
  Registers nodes(5, SampleRing(5));
  REQUIRE(RecoverAt(&nodes, 1, {1, 2}).ok());
  nodes.Deliver({3, 4, 5});
  CHECK(nodes.OutcomeAt(1) == ProposalOutcome::kAgreed);
  for (const uint16_t n : {1, 2}) CHECK(nodes.At(n).ring()->cluster_id == kNewCluster);
  Ring next = *nodes.At(2).ring();
  next = *ChangeAddress(next, SampleId(2), "h:9");
  REQUIRE(nodes.Propose(2, next).ok());
  nodes.Deliver({3, 4, 5});
  CHECK(nodes.OutcomeAt(2) == ProposalOutcome::kAgreed);

  // The others were alive after all: neither side takes anything of the other.
  const Ring old_side = *ChangeAddress(*nodes.At(3).ring(), SampleId(3), "h:9");
  REQUIRE(nodes.Propose(3, old_side).ok());
  for (const uint16_t n : {1, 2, 4, 5}) nodes.At(3).Pull(SampleId(n));
  for (const uint16_t n : {3, 4, 5}) nodes.At(1).Pull(SampleId(n));
  nodes.Deliver();
  CHECK(nodes.OutcomeAt(3) == ProposalOutcome::kAgreed);
  for (const uint16_t n : {1, 2}) CHECK(*nodes.At(n).ring() == next);
  for (const uint16_t n : {3, 4, 5}) CHECK(*nodes.At(n).ring() == old_side);
}

TEST_CASE("nothing is recovered before all survivors have it on disk") {
  Registers nodes(5, SampleRing(5));
  REQUIRE(RecoverAt(&nodes, 1, {1, 2}).ok());
  nodes.Deliver({2, 3, 4, 5});
  CHECK(nodes.At(1).proposing());
  nodes.Pass(kDeadline);
  CHECK(nodes.OutcomeAt(1) == ProposalOutcome::kLost);
  CHECK(nodes.At(1).ring()->cluster_id != kNewCluster);
}

TEST_CASE("a node that one of the survivors hears from is not lost") {
  Registers nodes(5, SampleRing(5));
  nodes.Hear(2, 4);
  REQUIRE(RecoverAt(&nodes, 1, {1, 2}).ok());
  nodes.Deliver({3, 4, 5});
  const auto result = nodes.At(1).TakeResult();
  REQUIRE(result.has_value());
  CHECK(result->outcome == ProposalOutcome::kRefused);
  CHECK(result->reason.find("node 10.0.0.4:8000 is not lost") != std::string::npos);
  CHECK(nodes.At(1).ring()->cluster_id != kNewCluster);
}

TEST_CASE("a survivor that did not hear of the end asks for it, also after a restart") {
  Registers nodes(5, SampleRing(5));
  REQUIRE(RecoverAt(&nodes, 1, {1, 2}).ok());
  // Until node 1 has the answer to its last question; what it says then is lost.
  while (nodes.At(1).ring()->cluster_id != kNewCluster) {
    for (const uint16_t n : {1, 2}) {
      nodes.Sync(n);
      const auto messages = std::exchange(nodes.BoxOf(n).messages, {});
      const uint16_t other = 3 - n;
      const bool over = nodes.At(1).ring()->cluster_id == kNewCluster;
      for (const OutgoingMessage& message : messages) {
        if (message.to == SampleId(other) && !over) {
          nodes.At(other).Receive(SampleId(n), message.bytes, nodes.now());
        }
      }
    }
  }
  nodes.BoxOf(1).messages.clear();
  nodes.Sync(2);
  const std::string disk = nodes.DiskOf(2);
  nodes.Add(2);
  REQUIRE(nodes.At(2).Restore(disk).ok());
  CHECK(nodes.At(2).ring()->cluster_id != kNewCluster);
  nodes.Pass(1'000);
  nodes.Deliver({3, 4, 5});
  CHECK(*nodes.At(2).ring() == *nodes.At(1).ring());
}

TEST_CASE("a recovery that came to nothing leaves what the members agree on as it was") {
  Registers nodes(3, SampleRing(3));
  // Nodes 2 and 3 have accepted a document of which node 2 has not heard that it was agreed on.
  const Ring next = *ChangeAddress(SampleRing(3), SampleId(3), "h:9");
  REQUIRE(nodes.Propose(3, next).ok());
  nodes.Deliver({1});
  REQUIRE(nodes.OutcomeAt(3) == ProposalOutcome::kAgreed);
  REQUIRE(RecoverAt(&nodes, 1, {1, 2}).ok());
  nodes.Deliver({2, 3});
  nodes.Pass(kDeadline);
  nodes.Deliver();
  const Ring after = *ChangeAddress(next, SampleId(2), "h:8");
  REQUIRE(nodes.Propose(2, after).ok());
  nodes.Deliver();
  for (const uint16_t n : {1, 2, 3}) CHECK(*nodes.At(n).ring() == after);
}

TEST_CASE("of two operators who recover a cluster at once one succeeds at most") {
  const NodeId other_cluster = SampleId(0xdddd);
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    Random random(seed);
    Registers nodes(5, SampleRing(5));
    REQUIRE(RecoverAt(&nodes, 1, {1, 2}).ok());
    REQUIRE(RecoverAt(&nodes, 2, {1, 2}, other_cluster).ok());
    // Messages and disks in any order.
    for (int turn = 0; turn < 400; ++turn) {
      const auto n = static_cast<uint16_t>(1 + random.Below(2));
      if (random.Chance(500'000)) {
        nodes.Sync(n);
        continue;
      }
      auto& messages = nodes.BoxOf(n).messages;
      if (messages.empty()) {
        nodes.Pass(random.Below(100));
        continue;
      }
      const OutgoingMessage message = messages.front();
      messages.erase(messages.begin());
      const uint16_t other = 3 - n;
      if (message.to == SampleId(other)) {
        nodes.At(other).Receive(SampleId(n), message.bytes, nodes.now());
      }
    }
    INFO("seed " << seed);
    std::set<NodeId> clusters;
    for (const uint16_t n : {1, 2}) clusters.insert(nodes.At(n).ring()->cluster_id);
    clusters.erase(SampleConstants().cluster_id);
    CHECK(clusters.size() == 1);
  }
}

TEST_CASE(
    "the next node that joins takes the place that an operator has named, or is asked again") {
  const Ring ring = *AwaitReplacement(SampleRing(4, 16), SampleId(2));
  CHECK(ring.to_replace == 2);
  CHECK(KeepMember(ring)->to_replace == kNoNodeNumber);
  CHECK(*DecodeRing(EncodeRing(ring)) == ring);
  const std::vector<NodeNumber> away{2};
  const Ring begun = *BeginReplace(ring, SampleId(2), SampleMember(9), away);
  CHECK(begun.to_replace == kNoNodeNumber);
  CHECK(AbortChange(begun)->to_replace == 2);
  CHECK(RunOperation(begun).to_replace == kNoNodeNumber);
  CHECK(BeginLeave(ring, SampleId(2))->to_replace == kNoNodeNumber);
  CHECK(BeginLeave(ring, SampleId(3))->to_replace == 2);
}

TEST_CASE("a node whose words too few others have is not replaced") {
  const Ring ring = SampleRing(4, 16, 2);
  const Result<Ring> begun = BeginReplace(ring, SampleId(2), SampleMember(9));
  REQUIRE(begun.status().code() == StatusCode::kAlreadyInUse);
  CHECK(begun.status().message().find("may be the only one to hold some words") !=
        std::string::npos);
}

}  // namespace
}  // namespace trifecta::net
