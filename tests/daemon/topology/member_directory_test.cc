#include "daemon/topology/member_directory.h"

#include "tests/net/ring/ring_samples.h"
#include "tests/support/catch.h"

namespace trifecta::replication {
namespace {

// Node 1 of three, whose ring came into force at time 0.
struct DirectoryOfThree {
  DirectoryOfThree() {
    options.self = net::SampleId(1);
    directory.OnRing(ring, 0);
  }
  void Hear(uint16_t node, net::Liveness liveness, const Address& address = "gossiped:1") {
    net::NodeRecord record;
    record.id = net::SampleId(node);
    record.liveness = liveness;
    record.address = address;
    gossip.Merge(record, 0);
  }

  const net::RingPtr ring = std::make_shared<const net::Ring>(net::SampleRing(3));
  TopologyOptions options;
  net::Membership gossip;
  MemberDirectory directory{&options, &gossip};
};

TEST_CASE_METHOD(DirectoryOfThree, "an unheard member is presumed live once, for five intervals") {
  directory.Tick(4'999);
  CHECK(directory.IsPresumedLive(net::SampleId(2)));
  CHECK(directory.Down().empty());
  directory.Tick(5'000);
  directory.OnRing(ring, 5'000);
  CHECK(directory.Down() == std::vector<NodeNumber>{2, 3});
}

TEST_CASE_METHOD(DirectoryOfThree, "only members known to be alive count towards a majority") {
  Hear(2, net::Liveness::kSuspect);
  CHECK_FALSE(directory.HasMajority());
  Hear(3, net::Liveness::kAlive);
  CHECK(directory.HasMajority());
}

TEST_CASE_METHOD(DirectoryOfThree, "suspects are contacted before other unresponsive members") {
  Hear(2, net::Liveness::kDead);
  CHECK(directory.Unresponsive().size() == 2);
  Hear(3, net::Liveness::kSuspect);
  CHECK(directory.Unresponsive() == std::vector{net::SampleId(3)});
}

TEST_CASE_METHOD(DirectoryOfThree, "the view prefers a gossiped address to the ring's") {
  Hear(2, net::Liveness::kAlive, "moved:1");
  const ViewPtr view = directory.View("");
  CHECK(view->Find(2)->address == "moved:1");
  CHECK(view->Find(3)->address == net::SampleMember(3).address);
}

TEST_CASE_METHOD(DirectoryOfThree, "the view is published again when a presumption expires") {
  CHECK(directory.TakeRefresh(0));
  CHECK_FALSE(directory.TakeRefresh(4'999));
  CHECK(directory.TakeRefresh(5'000));
}

}  // namespace
}  // namespace trifecta::replication
