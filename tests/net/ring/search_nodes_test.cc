#include "net/ring/search_nodes.h"

#include <memory>
#include <set>

#include "net/ring/preference.h"
#include "storage/base/file_system.h"
#include "tests/net/ring/ring_samples.h"
#include "tests/support/catch.h"

namespace trifecta::net {
namespace {

void Succeed(Ring* ring, const Result<Ring>& next) {
  REQUIRE(next.status().message().empty());
  REQUIRE(CheckSuccessor(*ring, *next).message().empty());
  REQUIRE(MayDescend(*ring, *next));
  *ring = *next;
}

Result<Ring> WithoutSample(const Ring& ring, uint16_t n) {
  return DropSearchNodes(ring, std::vector{SampleId(n)});
}

TEST_CASE("a ring file with search nodes has the golden bytes of format 2") {
  Ring ring = SampleFounding(2);
  ring.protocol = 4;
  RingState state;
  state.committed = std::make_shared<const Ring>(ring);
  CHECK(EncodeRingState(state)[0] == 1);
  Succeed(&ring, AddSearchNode(ring, SampleMember(2)));
  Succeed(&ring, AddSearchNode(ring, SampleMember(3)));
  Succeed(&ring, RetireSearchNode(ring, SampleId(3)));
  state.committed = std::make_shared<const Ring>(ring);
  const auto golden = PosixFileSystem()->ReadAll(TRIFECTA_SOURCE "/tests/golden/search-node/ring");
  REQUIRE(golden.ok());
  CHECK(golden->front() == 2);
  CHECK(EncodeRingState(state) == *golden);
  const Result<RingState> read = DecodeRingState(*golden);
  CHECK((read.ok() && *read == state));
}

TEST_CASE("a ring is invalid if a search node has a partition, or moves") {
  const Ring valid = *AddSearchNode(SampleRing(2), SampleMember(9));
  std::vector<Ring> rings(3, valid);
  rings[0].partitions[0].owners.push_back(valid.members.back().number);
  rings[1].members.back().state = MemberState::kJoining;
  rings[2].to_replace = valid.members.back().number;
  for (const Ring& ring : rings) CHECK_FALSE(DecodeRing(EncodeRing(ring)).ok());
}

TEST_CASE("no member changes its role") {
  const Ring ring = *AddSearchNode(SampleRing(2), SampleMember(9));
  Ring next = ring;
  ++next.epoch;
  next.members.back().role = Role::kReplica;
  CHECK_FALSE(CheckSuccessor(ring, next).ok());
}

TEST_CASE("replicas join, are replaced and leave as if there were no search nodes") {
  Ring ring = *AddSearchNode(SampleRing(1), SampleMember(9));
  CHECK_FALSE(BeginLeave(ring, SampleId(1)).ok());
  for (uint16_t n = 2; n <= 3; ++n) {
    Succeed(&ring, BeginJoin(ring, SampleMember(n)));
    ring = RunOperation(ring);
  }
  Succeed(&ring, BeginReplace(ring, SampleId(1), SampleMember(4)));
  for (const Partition& partition : RunOperation(ring).partitions) {
    CHECK(std::ranges::is_permutation(partition.owners, std::vector<NodeNumber>{2, 3, 4}));
  }
}

TEST_CASE("the numbers of search nodes rotate, and never run out") {
  Ring ring = SampleRing(1);
  Succeed(&ring, AddSearchNode(ring, SampleMember(2)));
  const NodeNumber taken = ring.members.back().number;
  CHECK_FALSE(AddSearchNode(ring, SampleMember(3), taken).ok());
  CHECK_FALSE(AddSearchNode(ring, SampleMember(3), 2).ok());
  ring.epoch = 65'531;
  std::set<NodeNumber> numbers = {taken};
  for (uint16_t n = 3; n < 10; ++n) {
    Succeed(&ring, AddSearchNode(ring, SampleMember(n)));
    CHECK(numbers.insert(ring.Find(SampleId(n))->number).second);
    Succeed(&ring, WithoutSample(ring, n));
  }
  CHECK(*numbers.begin() >= kFirstSearchNumber);
  CHECK(ring.members.size() == 2);
}

TEST_CASE("fences are renewed only when the last search node leaves a single replica") {
  for (uint16_t replicas = 1; replicas <= 2; ++replicas) {
    Ring ring = SampleRing(replicas);
    const std::vector<Partition> before = ring.partitions;
    Succeed(&ring, AddSearchNode(ring, SampleMember(8)));
    Succeed(&ring, AddSearchNode(ring, SampleMember(9)));
    Succeed(&ring, WithoutSample(ring, 8));
    CHECK(ring.partitions == before);
    Succeed(&ring, WithoutSample(ring, 9));
    CHECK((ring.partitions[0].changed == ring.epoch) == (replicas == 1));
  }
}

}  // namespace
}  // namespace trifecta::net
