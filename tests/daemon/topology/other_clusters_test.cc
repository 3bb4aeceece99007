#include "daemon/topology/other_clusters.h"

#include "tests/net/ring/ring_samples.h"
#include "tests/support/catch.h"

namespace trifecta::replication {
namespace {

using net::SampleId;

constexpr uint64_t kOlder = 1, kOwn = 2, kYounger = 3;  // ids begin with the time of the founding

constexpr net::Epoch kEpoch = 7;

struct Member {
  explicit Member(std::vector<Address> seeds, size_t members = 1) {
    options.address = "a:8000";
    options.seeds = std::move(seeds);
    options.constants.cluster_name = "sample";
    SetMembers(members);
    others.SetMajority(true);
  }
  // The first `members` are there, `left` more were.
  void SetMembers(size_t members, size_t left = 0, uint64_t cluster = kOwn) {
    net::Ring ring;
    ring.cluster_id = SampleId(cluster);
    ring.epoch = kEpoch;
    for (size_t i = 0; i < members + left; ++i) {
      ring.members.push_back({.id = SampleId(100 + i), .address = "", .zone = ""});
      if (i >= members) ring.members.back().state = net::MemberState::kLeft;
    }
    others.OnRing(ring);
  }
  // Whether it gives way to a cluster that says this of itself.
  bool YieldsTo(uint64_t cluster, Standing standing, std::string name = "sample", uint64_t from = 9,
                net::Epoch epoch = kEpoch) {
    TopologyMessage hello;
    hello.epoch = epoch;
    hello.cluster = SampleId(cluster);
    hello.cluster_name = std::move(name);
    hello.address = "b:8000";
    hello.standing = standing;
    hello.ring_protocol = speaks;
    others.OnHello(SampleId(from), hello);
    return others.stronger().has_value();
  }

  TopologyOptions options;
  net::ProtocolVersion speaks = net::kProtocolVersion;  // what other clusters speak
  net::Outbox outbox;
  OtherClusters others{&options, &outbox};
};

TEST_CASE("a node alone that was told of others gives way to all but a younger one of its kind") {
  Member node({"a:8000"});
  CHECK(node.others.standing() == Standing::kYields);
  CHECK_FALSE(node.YieldsTo(kYounger, Standing::kYields));
  CHECK_FALSE(node.YieldsTo(kOwn, Standing::kYields));
  CHECK_FALSE(node.YieldsTo(kOlder, Standing::kNone));
  CHECK_FALSE(node.YieldsTo(kOlder, Standing::kSeveral, "other"));
  SECTION("an older one") { CHECK(node.YieldsTo(kOlder, Standing::kYields)); }
  SECTION("one that was told of none") { CHECK(node.YieldsTo(kYounger, Standing::kAlone)); }
  SECTION("one with several nodes") { CHECK(node.YieldsTo(kYounger, Standing::kSeveral)); }
  CHECK(node.others.stronger()->address == "b:8000");
}

TEST_CASE("a node alone does not give way to a cluster that speaks a version that it cannot") {
  Member node({"a:8000"});
  node.speaks = net::kProtocolVersion + 1;
  CHECK_FALSE(node.YieldsTo(kOlder, Standing::kSeveral));
  node.speaks = net::kProtocolVersion;
  CHECK(node.YieldsTo(kOlder, Standing::kSeveral));
}

TEST_CASE("a node alone that was told of no others gives way to none, and says what to do") {
  Member node({});
  CHECK(node.others.standing() == Standing::kAlone);
  CHECK_FALSE(node.YieldsTo(kOlder, Standing::kSeveral));
  REQUIRE(node.outbox.log.size() == 1);
  CHECK(node.outbox.log[0].text.find("back up its data, and restart it with `seeds`") !=
        std::string::npos);
}

TEST_CASE("a cluster of several nodes never gives way, and says once that there is another one") {
  Member node({"b:8000"}, 2);
  CHECK(node.others.standing() == Standing::kSeveral);
  CHECK_FALSE(node.YieldsTo(kOlder, Standing::kSeveral));
  CHECK_FALSE(node.YieldsTo(kOlder, Standing::kSeveral));
  REQUIRE(node.outbox.log.size() == 1);
  CHECK(node.outbox.log[0].text.find("do not merge automatically") != std::string::npos);
}

TEST_CASE("a node that finds a second member no longer gives way") {
  Member node({"b:8000"});
  REQUIRE(node.YieldsTo(kOlder, Standing::kYields));
  node.SetMembers(2);
  CHECK_FALSE(node.others.stronger());
}

TEST_CASE("the last of several never gives way, whoever of those that were given up is back") {
  Member last({"b:8000"});
  last.SetMembers(1, 2);
  CHECK(last.others.standing() == Standing::kSeveral);
  for (const Standing standing : {Standing::kStuck, Standing::kSeveral, Standing::kGivenUp}) {
    for (const uint64_t from : {101, 102}) {
      CHECK_FALSE(last.YieldsTo(kOlder, standing, "sample", from));
    }
  }
  REQUIRE(last.outbox.log.size() == 1);
  CHECK(last.outbox.log[0].text.find("start it with an empty data directory") != std::string::npos);
}

TEST_CASE("a node alone does not give way to one that was given up for lost") {
  Member node({"b:8000"});
  CHECK_FALSE(node.YieldsTo(kOlder, Standing::kGivenUp));
}

TEST_CASE("a node is given up where members of its ring go on as another cluster") {
  Member node({"b:8000"}, 3);
  const auto hear = [&node](uint64_t from, Standing standing, net::Epoch epoch) {
    node.YieldsTo(kYounger, standing, "sample", from, epoch);
    return node.others.IsGivenUp();
  };
  SECTION("not by strangers, nor by a member that has not heard of the recovery yet") {
    CHECK_FALSE(hear(9, Standing::kSeveral, kEpoch + 1));
    CHECK_FALSE(hear(101, Standing::kSeveral, kEpoch - 1));
    CHECK(node.others.GivenUp().empty());
  }
  SECTION("not by those that its own cluster has given up") {
    node.SetMembers(2, 1);
    CHECK_FALSE(hear(102, Standing::kSeveral, kEpoch + 1));
  }
  SECTION("until it follows them, or they are removed here") {
    CHECK(hear(101, Standing::kSeveral, kEpoch + 1));
    CHECK(node.others.GivenUp().find("with a node at b:8000") != std::string::npos);
    SECTION("it follows") { node.SetMembers(2, 1, kYounger); }
    SECTION("they are removed") { node.SetMembers(1, 2); }
    CHECK_FALSE(node.others.IsGivenUp());
  }
  SECTION("also after a restart, while those that go on are away") {
    CHECK(hear(101, Standing::kSeveral, kEpoch + 1));
    Member again({"b:8000"}, 3);
    again.others.Restore(node.others.successor());
    again.SetMembers(3);
    CHECK(again.others.GivenUp() == node.others.GivenUp());
  }
  SECTION("and tells others, so that nobody joins it") {
    CHECK(hear(101, Standing::kSeveral, kEpoch + 1));
    CHECK(node.others.standing() == Standing::kGivenUp);
  }
}

TEST_CASE("one of several says so where most of them answer") {
  Member node({}, 3);
  CHECK(node.others.standing() == Standing::kSeveral);
  node.others.SetMajority(false);
  CHECK(node.others.standing() == Standing::kStuck);
}

TEST_CASE("the seeds are asked once an interval by a node alone, else every tenth") {
  Member alone({"b:8000"}), one_of_two({"b:8000"}, 2);
  for (Millis now = 0; now < 20'000; now += 500) {
    alone.others.Tick(now);
    one_of_two.others.Tick(now);
  }
  CHECK(alone.outbox.messages.size() == 20);
  CHECK(one_of_two.outbox.messages.size() == 2);
}

}  // namespace
}  // namespace trifecta::replication
