#include "daemon/topology/rollback_detector.h"

#include "tests/daemon/topology/saved_node.h"

namespace trifecta::replication {
namespace {

struct RestoredNode : SavedNode {
  RestoredNode() { REQUIRE(detector.Restore("", 100).ok()); }
  void HearOwnMark(uint64_t mark, net::Epoch epochs_ahead = 0) {
    TopologyMessage reply = Reply();
    reply.mark = mark;
    reply.epoch += epochs_ahead;
    detector.OnHelloReply(net::SampleId(2), reply);
  }

  std::vector<TopologyEvent> events;
  RollbackDetector detector{{&options, &ring_register, &outbox, &events}, 7};
};

TEST_CASE_METHOD(RestoredNode, "a peer that knows a higher mark reveals a rollback, once") {
  const uint64_t mark = detector.own_mark();
  HearOwnMark(mark);
  CHECK(events.empty());
  HearOwnMark(mark + 1);
  HearOwnMark(mark + 2);
  REQUIRE(events.size() == 1);
  CHECK(events[0].kind == TopologyEvent::Kind::kOlderCopy);
  PeerMarks saved;
  REQUIRE(saved.Decode(outbox.persists.back().bytes).ok());
  CHECK(saved.missed == mark + 1);
}

TEST_CASE_METHOD(RestoredNode, "a rollback is not reported while the peer's ring is awaited") {
  HearOwnMark(detector.own_mark() + 1, 1);
  detector.JudgeDeferred(true);
  CHECK(events.empty());
  detector.JudgeDeferred(false);
  CHECK(events.size() == 1);
}

TEST_CASE_METHOD(RestoredNode, "a member whose mark has fallen is told once per beat") {
  net::NodeRecord member;
  member.id = net::SampleId(2);
  member.vitals.mark = 50;
  CHECK_FALSE(detector.OnGossip(member));
  member.vitals.mark = 40;
  CHECK(detector.OnGossip(member));
  CHECK_FALSE(detector.OnGossip(member));
  detector.Beat(*ring, {});
  CHECK(detector.OnGossip(member));
}

}  // namespace
}  // namespace trifecta::replication
