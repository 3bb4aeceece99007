#include "daemon/topology/identity_check.h"

#include "tests/net/ring/ring_samples.h"
#include "tests/support/catch.h"

namespace trifecta::replication {
namespace {

using net::SampleId;
using Finding = IdentityCheck::Verdict;

const Address kOld = "old:8000", kHere = "new:8000", kThere = "member:8000";
constexpr Millis kBegan = 10'000, kAskRound = 1'000;

TopologyOptions MovedNode() {
  TopologyOptions options;
  options.self = SampleId(5);
  options.process = 50;
  options.address = kHere;
  options.interval = kAskRound;
  return options;
}

struct Asking {
  const TopologyOptions options = MovedNode();
  net::Outbox outbox;
  IdentityCheck check{&options, {kOld, kThere}, {}, true, &outbox, kBegan};

  void Answer(uint64_t id, const Address& asked, uint64_t process, uint64_t incarnation = 0,
              Millis now = kBegan) {
    TopologyMessage reply;
    reply.kind = TopologyKind::kHelloReply;
    reply.asked = asked;
    reply.process = process;
    reply.incarnation = incarnation;
    check.OnReply(SampleId(id), reply, 0, now);
  }
  void Tell(const Address& elsewhere, Millis heard_ago, Millis now) {
    TopologyMessage reply;
    reply.kind = TopologyKind::kHelloReply;
    reply.asked = kThere;
    reply.process = 1;
    reply.elsewhere = elsewhere;
    reply.heard_ago = heard_ago;
    check.OnReply(SampleId(7), reply, 0, now);
  }
};

TEST_CASE("another process that says that it is this node keeps this one out") {
  Asking asking;
  CHECK(asking.check.Judge(kBegan) == Finding::kGoOn);
  asking.Answer(5, kOld, 40, 1'000);
  CHECK(asking.check.Judge(kBegan) == Finding::kCopy);
  CHECK(asking.check.reason().find("is already running at old:8000") != std::string::npos);
}

TEST_CASE("what a member has heard from where nobody listens any more keeps nobody out") {
  Asking asking;
  asking.check.OnRefused(kOld);
  asking.Tell(kOld, 0, kBegan + 3 * kAskRound);  // it stood still, and reads only now
  CHECK(asking.check.Judge(kBegan + 3 * kAskRound) == Finding::kAlone);
  asking.Tell("third:8000", 0, kBegan + 4 * kAskRound);
  CHECK(asking.check.Judge(kBegan + 4 * kAskRound) == Finding::kCopy);
}

TEST_CASE("nor does what it has heard from where another node is now, as after swapped disks") {
  Asking asking;
  asking.Answer(6, kOld, 60);
  asking.Tell(kOld, 0, kBegan + 3 * kAskRound);
  CHECK(asking.check.Judge(kBegan + 3 * kAskRound) == Finding::kAlone);
}

TEST_CASE("silence keeps nobody out") {
  Asking asking;
  CHECK(asking.check.Judge(kBegan + 5 * kAskRound - 1) == Finding::kGoOn);
  CHECK(asking.check.Judge(kBegan + 5 * kAskRound) == Finding::kAlone);
}

TEST_CASE("a node that starts where it was waits for one answer, and an interval for the others") {
  const TopologyOptions options = MovedNode();
  net::Outbox outbox;
  IdentityCheck check(&options, {kHere, kOld, kThere}, {}, false, &outbox, kBegan);
  CHECK(check.Judge(kBegan + 4 * kAskRound) == Finding::kGoOn);
  TopologyMessage reply;
  reply.kind = TopologyKind::kHelloReply;
  reply.asked = kThere;
  check.OnReply(SampleId(7), reply, 0, kBegan + 10);
  CHECK(check.Judge(kBegan + kAskRound - 1) == Finding::kGoOn);
  CHECK(check.Judge(kBegan + kAskRound) == Finding::kAlone);
}

TEST_CASE("members that have just started themselves do not speak for one that is silent") {
  const TopologyOptions options = MovedNode();
  net::Outbox outbox;
  IdentityCheck check(&options, {kHere, kOld, kThere}, {{}, {SampleId(6), SampleId(7)}}, false,
                      &outbox, kBegan);
  check.OnRefused(kOld);
  TopologyMessage reply;
  reply.kind = TopologyKind::kHelloReply;
  reply.asked = kThere;
  check.OnReply(SampleId(7), reply, 0, kBegan + 10);
  CHECK(check.Judge(kBegan + 5 * kAskRound - 1) == Finding::kGoOn);
  SECTION("one that takes part does") { reply.incarnation = 1'000; }
  SECTION("the silent one answers") { reply.asked = kOld; }
  check.OnReply(SampleId(reply.incarnation != 0 ? 7 : 6), reply, 0, kBegan + 2'000);
  CHECK(check.Judge(kBegan + 2'000) == Finding::kAlone);
}

TEST_CASE("a node goes on at once when all have answered, and none is another process of it") {
  Asking asking;
  asking.check.OnRefused(kOld);
  CHECK(asking.check.Judge(kBegan) == Finding::kGoOn);
  SECTION("a member knows nothing of it") { asking.Answer(7, kThere, 1); }
  SECTION("the question came back to the process itself") { asking.Answer(5, kThere, 50); }
  SECTION("a member knows of the old address alone") { asking.Tell(kOld, 10, kBegan + 20); }
  CHECK(asking.check.Judge(kBegan) == Finding::kAlone);
}

TEST_CASE("a place that a member names is asked, too") {
  Asking asking;
  asking.check.Tick(kBegan);
  CHECK(asking.outbox.messages.size() == 2);
  asking.check.OnRefused(kOld);
  asking.Tell("third:8000", 10, kBegan + 20);
  CHECK(asking.check.Judge(kBegan + 20) == Finding::kGoOn);
  asking.check.Tick(kBegan + 20);
  CHECK(asking.outbox.messages.size() == 5);
  CHECK(asking.outbox.messages.back().address == "third:8000");
}

TEST_CASE("a member that has heard the node elsewhere since it was asked keeps it out") {
  Asking asking;
  asking.Tell(kOld, 2'500, kBegan + 3'000);
  CHECK(asking.check.Judge(kBegan + 3'000) == Finding::kGoOn);
  asking.Tell(kOld, 500, kBegan + 3'000);
  CHECK(asking.check.Judge(kBegan + 3'000) == Finding::kCopy);
}

TEST_CASE("a process that is about to stop is waited for") {
  Asking asking;
  TopologyMessage reply;
  reply.kind = TopologyKind::kHelloReply;
  reply.asked = kOld;
  reply.process = 40;
  reply.incarnation = 1'000;
  reply.stops = true;
  asking.check.OnReply(SampleId(5), reply, 0, kBegan + 4'000);
  CHECK(asking.check.Judge(kBegan + 8'000) == Finding::kGoOn);
  CHECK(asking.check.Judge(kBegan + 9'000) == Finding::kAlone);
}

TEST_CASE("of two that run the one with the lower incarnation ends") {
  Asking asking;
  TopologyMessage reply;
  reply.asked = kOld;
  reply.process = 40;
  reply.incarnation = 1'000;
  asking.check.OnReply(SampleId(5), reply, 1'001, kBegan);
  CHECK(asking.check.Judge(kBegan) == Finding::kGoOn);
  asking.check.OnReply(SampleId(5), reply, 999, kBegan);
  CHECK(asking.check.Judge(kBegan) == Finding::kCopy);
}

}  // namespace
}  // namespace trifecta::replication
