// Read leases: when a search needs no round, and what writes do for that.
#include "daemon/replication/read_leases.h"

#include "daemon/replication/states_operation.h"
#include "daemon/replication/write_operation.h"
#include "tests/daemon/replication/routed_cluster.h"
#include "tests/net/ring/ring_samples.h"
#include "tests/support/fake_store.h"
#include "tests/support/mutations.h"

namespace trifecta::replication {
namespace {

// Three replicas of everything. Node 1 searches, and has measured its distance to the others.
struct Leases {
  static constexpr daemon::CallOptions kExact{.may_use_mirror = true};

  Leases() {
    for (NodeNumber node = 1; node <= 3; ++node) {
      cluster.node(node).zone = "";
      cluster.node(node).promises =
          std::make_unique<Promises>(0, [](uint64_t) { return Status::Ok(); });
      Restart(node);
    }
    routed.RunFor(kReadGrantTime);
    Search({});
  }

  void Restart(NodeNumber node) {
    cluster.node(node).grants = std::make_unique<ReadGrants>(&routed);
    cluster.Restart(node);
  }
  // The route, and the words.
  std::string Search(const daemon::CallOptions& options = kExact) {
    const auto found = routed.Search(1, {"", storage::PrefixQuery(), {}, 9}, options);
    std::string text = routed.route;
    for (size_t i = 0; i < found.page.size(); ++i) StrAppend(&text, " ", found.page.word(i));
    return text;
  }
  // Whether a search brings a lease for the next one.
  bool GetsLease() {
    Search();
    return Search().starts_with("local");
  }
  // Through node 2. Returns how long it took.
  Millis Add(std::string_view word, Consistency consistency = Consistency::kQuorum,
             Millis timeout = 10'000) {
    const Millis began = cluster.now();
    WriteOperation write(test::PlainWrites({&word, 1}), consistency, began + timeout,
                         cluster.node(2).stamper.get());
    cluster.RunUntilAnswered(&write, 2);
    cluster.DeliverAll();
    cluster.Forget(&write);
    status = write.status();
    return cluster.now() - began;
  }
  void LoseWritesToHolder() {
    cluster.fate_of = [](const MiniCluster::Flight& flight) {
      return flight.call.to == 1 && flight.from != 1 ? Fate::kLoseRequest : Fate::kDeliver;
    };
  }
  void ChangeRing(const std::function<void(net::Ring*)>& change) {
    net::Ring ring = *cluster.node(1).ring;
    ++ring.epoch;
    change(&ring);
    cluster.InstallEverywhere(ring);
  }

  MiniCluster cluster;
  RoutedCluster routed{&cluster};
  Status status;
};

TEST_CASE_METHOD(Leases, "Searches under a read lease need no round, and see every write") {
  CHECK(Search() == "digest");
  CHECK(Search() == "local");
  CHECK(routed.calls.empty());
  CHECK(Add("lamp") == 0);
  CHECK(Search() == "local lamp");
  CHECK(routed.calls.empty());
}

TEST_CASE_METHOD(Leases, "A read lease is renewed while searches arrive, and ends without them") {
  REQUIRE(GetsLease());
  for (int i = 0; i < 10; ++i) {
    routed.RunFor(kReadLeaseTime / 2);
    CHECK(Search() == "local");
    CHECK(routed.calls.size() == 1);
  }
  routed.calls.clear();
  routed.RunFor(kReadLeaseTime);
  CHECK(routed.calls.empty());
  CHECK(Search() == "digest");
}

TEST_CASE_METHOD(Leases, "Only the exact searches of clients take read leases") {
  Search({});
  Search({.consistency = Consistency::kOne, .may_use_mirror = true});
  CHECK(cluster.node(2).grants->Holders().empty());
  REQUIRE(GetsLease());
  CHECK(Search({}) == "digest");
}

TEST_CASE_METHOD(Leases, "A write that the holder misses waits for its lease, and only once") {
  REQUIRE(GetsLease());
  LoseWritesToHolder();
  CHECK(Add("lamp") == kReadGrantTime);
  CHECK(status.ok());
  CHECK(Search() == "digest lamp");
  CHECK(Search() == "digest lamp");
  CHECK(Add("lantern") == 0);
  routed.RunFor(kLeasePauseMin);
  CHECK(GetsLease());
}

TEST_CASE_METHOD(Leases, "A write that times out within a read lease is not acknowledged") {
  REQUIRE(GetsLease());
  LoseWritesToHolder();
  CHECK(Add("lamp", Consistency::kQuorum, 100) == 100);
  CHECK(status.code() == StatusCode::kTimeout);
  CHECK_FALSE(status.nothing_done());
}

TEST_CASE_METHOD(Leases, "A write with consistency one waits for no holder") {
  REQUIRE(GetsLease());
  LoseWritesToHolder();
  CHECK(Add("lamp", Consistency::kOne) == 0);
}

TEST_CASE_METHOD(Leases, "A replica that has just started takes every other one for a holder") {
  REQUIRE(GetsLease());
  Restart(2);
  Restart(3);
  LoseWritesToHolder();
  CHECK(Add("lamp") == kReadGrantTime);
  CHECK(Search() == "digest lamp");
}

TEST_CASE_METHOD(Leases, "A leader's read is not final while it has missed a holder") {
  Add("lamp");
  const auto unsettled = [this](Consistency consistency) {
    const std::string_view words[] = {"lamp", "absent"};
    StatesOperation read(words, cluster.now() + 1'000, consistency,
                         {9, cluster.node(2).ring->epoch, 2});
    cluster.Run(&read, 2);
    REQUIRE(read.status().ok());
    return read.unsettled();
  };
  cluster.node(1).round_trip = 9;
  CHECK(unsettled(Consistency::kQuorum).empty());
  REQUIRE(GetsLease());
  CHECK(unsettled(Consistency::kQuorum) == std::vector<uint32_t>{0});
  CHECK(unsettled(Consistency::kAll).empty());
  cluster.node(1).live = false;
  CHECK(unsettled(Consistency::kQuorum) == std::vector<uint32_t>{0});
}

TEST_CASE_METHOD(Leases, "A holder drops its read leases") {
  REQUIRE(GetsLease());
  SECTION("with each new ring") {
    ChangeRing([](net::Ring*) {});
  }
  SECTION("when it loses entries") {
    cluster.node(1).lost->Set({{"a", "b"}});
    cluster.node(1).lost->Set({});
  }
  CHECK(Search() == "digest");
}

TEST_CASE_METHOD(Leases, "A replica asks for no read lease") {
  SECTION("while its partitions move") {
    ChangeRing([](net::Ring* ring) {
      for (net::Partition& partition : ring->partitions) {
        partition.step = net::MoveStep::kPlanned;
        partition.targets = {1, 2};
      }
    });
  }
  SECTION("before the protocol switch") {
    ChangeRing([](net::Ring* ring) { ring->protocol = net::kReadLeaseProtocol - 1; });
  }
  SECTION("from another region") {
    routed.delays = {{2, 40}, {3, 40}};
    routed.Boot(1);
  }
  SECTION("once it drains") {
    REQUIRE(GetsLease());
    const Millis left = routed.catch_up(1).StopLeasing();
    CHECK(left >= kReadGrantTime);
    routed.RunFor(left);
  }
  for (int i = 0; i < 3; ++i) CHECK(Search() == "digest");
  CHECK(cluster.node(2).grants->Holders().empty());
  CHECK(cluster.node(3).grants->Holders().empty());
}

TEST_CASE_METHOD(Leases, "A holder is refused twice as long after each relapse") {
  ReadGrants& grants = *cluster.node(2).grants;
  const auto is_refused_for = [&](Millis time) {
    grants.Refuse(1);
    routed.RunFor(time - 1);
    grants.Refuse(1);  // by another write that has waited for the same lease
    const bool is_early = grants.Grant(1);
    routed.RunFor(1);
    return !is_early && grants.Grant(1);
  };
  for (Millis time = kLeasePauseMin; time <= 2 * kLeasePauseMax; time *= 2)
    CHECK(is_refused_for(std::min(time, kLeasePauseMax)));
  routed.RunFor(kLeasePauseMax);
  CHECK(is_refused_for(kLeasePauseMin));
}

TEST_CASE("The messages of read leases have their documented bytes") {
  using namespace std::string_literals;
  CHECK(Encode(RevokeRequest{300}) == "\x01\x14\xac\x02");
  CHECK(Encode(RoundRequest{.holder = 3}) == Encode(RoundRequest()) + '\x03');
  CHECK(Encode({}, RoundReply{.grants_lease = true}) == Encode({}, RoundReply()) + '\x01');
  CHECK(Encode(FreshSearchRequest{5, "", true}) == "\x01\x13\x85\x80\x80\x80\x80\x80\x02");
  const std::vector<LeaseHolder> holders = {{LeaseHolder::kAny, 1}, {3, kReadGrantTime}};
  const std::string bytes = Encode({}, WriteReply{{}, holders});
  CHECK(bytes == Encode({}, WriteReply()) + "\x00\x01\x03\x8b\x02"s);
  ReplyHead head;
  WriteReply reply;
  REQUIRE(Decode(bytes, &head, &reply).ok());
  CHECK(reply.holders == holders);
  CHECK_FALSE(Decode(Encode({}, WriteReply{{}, {{3, kReadGrantTime + 1}}}), &head, &reply).ok());
}

}  // namespace
}  // namespace trifecta::replication
