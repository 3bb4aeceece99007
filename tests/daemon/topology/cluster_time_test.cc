#include "daemon/topology/cluster_time.h"

#include <cstdlib>
#include <vector>

#include "daemon/topology/clock_poll.h"
#include "net/ring/search_nodes.h"
#include "tests/net/ring/ring_samples.h"
#include "tests/support/catch.h"
#include "tests/support/manual_clock.h"

namespace trifecta::replication {
namespace {

// Node 1 of a cluster. Clocks are given by how far they are ahead of the right time.
struct PollingNode {
  static constexpr int64_t kRight = 1'700'000'000'000, kHour = 3'600'000, kWeek = kHour * 24 * 7,
                           kYear = kHour * 24 * 365;

  explicit PollingNode(int64_t ahead = 0) : machine(kRight + ahead + 1) {}

  void Poll(size_t polled, const std::vector<int64_t>& clocks) {
    std::vector<ClockVote> votes;
    votes.reserve(clocks.size());
    for (const int64_t ahead : clocks) votes.push_back({2, {kRight + ahead, kRight + ahead}});
    time.Follow(votes, polled, 1);
  }
  int64_t Ahead(uint64_t reading) {
    return static_cast<int64_t>(reading - machine.BootMilliseconds()) - kRight;
  }
  int64_t wall() { return Ahead(time.WallMilliseconds()); }
  int64_t reached() { return Ahead(time.ReachedMilliseconds()); }

  test::ManualClock machine;
  ClusterTime time{&machine};
};

TEST_CASE("one wrong clock of three does not move the cluster time, even while a node is down") {
  const int64_t wrong = GENERATE(PollingNode::kHour, -PollingNode::kYear);
  PollingNode node(wrong);
  node.Poll(3, {wrong});
  CHECK(node.time.ReachedMilliseconds() == 0);
  for (const std::vector<int64_t>& clocks :
       {std::vector<int64_t>{wrong, 0, 0}, {wrong, 0}, {wrong}}) {
    node.Poll(3, clocks);
    CHECK((node.wall() == 0 && node.reached() == 0));
  }
}

TEST_CASE(
    "two clocks that differ at the start give the earlier time, unless it is known to be past") {
  const int64_t wrong = GENERATE(PollingNode::kHour, -PollingNode::kHour);
  PollingNode node(GENERATE(0, 1) * wrong);
  node.time.NoteLastUse(PollingNode::kRight);
  node.Poll(3, {wrong, 0});
  CHECK(node.wall() == 0);
  CHECK(node.reached() == std::min<int64_t>(wrong, 0));
}

TEST_CASE_METHOD(PollingNode, "only replicas are timekeepers") {
  net::Ring ring = net::SampleRing(1);
  for (uint16_t n = 2; n <= 3; ++n) ring = *net::AddSearchNode(ring, net::SampleMember(n));
  const bool is_replica = GENERATE(true, false);
  TopologyOptions options;
  options.self = net::SampleId(is_replica ? 1 : 2);
  options.time = &time;
  const net::Membership gossip;
  const MemberDirectory directory(&options, &gossip);
  net::Outbox outbox;
  ClockPoll(&options, &directory, &gossip, &outbox)
      .OnRing(std::make_shared<const net::Ring>(ring), 1);
  CHECK(outbox.messages.size() == (is_replica ? 0U : 1U));
  CHECK(time.trust() == (is_replica ? TimeTrust::kAgreed : TimeTrust::kOwnClock));
}

TEST_CASE_METHOD(PollingNode, "a step of days that a majority of three confirms counts at once") {
  Poll(3, {0, 0, 0});
  Poll(3, {0, kWeek, kWeek});
  CHECK((wall() == kWeek && reached() == kWeek && time.hold_left() == 0));
}

TEST_CASE("a step of over ten days suspends expiry in any cluster, also across a restart") {
  const size_t nodes = GENERATE(1U, 3U, 5U);
  const bool is_start = GENERATE(false, true);
  PollingNode node(is_start ? PollingNode::kYear : 0);
  is_start ? node.time.NoteReached(PollingNode::kRight + node.machine.BootMilliseconds())
           : node.Poll(nodes, std::vector<int64_t>(nodes, 0));
  for (int poll = 0; poll < 2; ++poll) node.Poll(nodes, std::vector(nodes, PollingNode::kYear));
  REQUIRE((node.wall() == PollingNode::kYear && node.reached() == 0 && node.time.hold_left() > 0));
  int64_t right = PollingNode::kYear;
  SECTION("for a day") { node.machine.Advance(std::chrono::hours(24)); }
  SECTION("until an operator ends it") { node.time.EndHold(); }
  SECTION("until the clocks are corrected") { right = is_start ? PollingNode::kWeek : 0; }
  node.Poll(nodes, std::vector(nodes, right));
  CHECK((node.reached() == right && node.time.hold_left() == 0));
}

TEST_CASE("a stop of a week, and one fast clock of three, suspend no expiry") {
  PollingNode rested(PollingNode::kWeek), outvoted(PollingNode::kYear);
  for (PollingNode* node : {&rested, &outvoted}) node->time.NoteReached(PollingNode::kRight);
  rested.Poll(1, {PollingNode::kWeek});
  CHECK(rested.reached() == PollingNode::kWeek);
  outvoted.Poll(3, {PollingNode::kYear});
  CHECK(outvoted.time.hold_left() == 0);
  outvoted.Poll(3, {PollingNode::kYear, 0, 0});
  CHECK((outvoted.reached() == 0 && outvoted.time.hold_left() == 0));
}

TEST_CASE_METHOD(PollingNode, "a node awaits another's clock until one has responded") {
  const ClockVote own{1, {kRight, kRight}}, other{2, {kRight, kRight}};
  time.Follow(std::vector{own}, 5, 1);
  CHECK(time.awaits_peer());
  SECTION("even without a majority") { time.Follow(std::vector{own, other}, 5, 1); }
  SECTION("unless it is the only member") { time.Follow(std::vector{own}, 1, 1); }
  CHECK_FALSE(time.awaits_peer());
}

TEST_CASE_METHOD(PollingNode, "a single node follows a corrected clock and a suspended machine") {
  Poll(1, {0});
  machine.Advance(std::chrono::hours(48));
  const int64_t step = GENERATE(int64_t{0}, -kYear, kHour);
  Poll(1, {step});
  CHECK((wall() == step && reached() == step));
}

TEST_CASE_METHOD(PollingNode, "a large step on fewer than three nodes suspends expiry") {
  const size_t nodes = GENERATE(1U, 2U);
  Poll(nodes, std::vector<int64_t>(nodes, 0));
  Poll(nodes, std::vector(nodes, kWeek));
  machine.Advance(std::chrono::hours(23));
  Poll(nodes, std::vector(nodes, kWeek));
  REQUIRE((wall() == kWeek && reached() == -23 * kHour && time.hold_left() == kHour));
  SECTION("for a day") { machine.Advance(std::chrono::hours(1)); }
  SECTION("until the clocks are corrected") { Poll(nodes, std::vector<int64_t>(nodes, 0)); }
  SECTION("until three nodes confirm it") { Poll(3, {kWeek, kWeek, kWeek}); }
  CHECK((reached() == wall() && time.hold_left() == 0));
}

}  // namespace
}  // namespace trifecta::replication
