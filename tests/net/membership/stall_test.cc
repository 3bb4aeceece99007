// A process that stood still, as a stopped virtual machine does, and goes on.
#include "net/membership/failure_detector.h"
#include "tests/net/membership/detector_fixture.h"
#include "tests/support/catch.h"

namespace trifecta::net {
namespace {

TEST_CASE("time in which this node did not run counts against nobody") {
  DetectorFixture node;
  node.StartAmong(5);
  const Sent ping = node.NextPing();
  const uint64_t target = ping.message.to.bytes().back();
  node.HearOf(2, RecordOf(5, Liveness::kSuspect, 5));
  node.now += 3'600'000;
  node.Ack(target, ping.message.number);
  node.RunFor(100, true);
  CHECK(node.LivenessOf(target) != Liveness::kDead);
  CHECK(node.LivenessOf(5) == Liveness::kSuspect);
  CHECK(node.detector.health_multiplier() == 1);  // worse by the stall, better by the answer
  CHECK(node.detector.CorrectedTime(node.now) < node.now - 3'590'000);
  REQUIRE_FALSE(node.outbox.log.empty());
  CHECK(node.outbox.log.back().level == LogLevel::kWarning);
}

TEST_CASE("what is read just after a stall may be as old as the stall is long") {
  DetectorFixture node;
  node.StartAmong(5);
  const auto sent_ago = [&] {
    node.HearOf(2, RecordOf(2, Liveness::kAlive, 5));
    return node.detector.SentAgo(*node.detector.members().Find(IdOf(2)), node.now);
  };
  node.RunFor(2'000, true);
  CHECK(sent_ago() == 0);
  node.now += 4'000;
  CHECK(sent_ago() >= 4'000);
  node.RunFor(2'000, true);
  CHECK(sent_ago() == 0);
}

}  // namespace
}  // namespace trifecta::net
