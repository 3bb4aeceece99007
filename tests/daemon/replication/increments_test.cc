#include "daemon/protocol2/increments.h"

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "daemon/protocol2/increment_operation.h"
#include "daemon/replication/write_operation.h"
#include "net/ring/preference.h"
#include "tests/daemon/replication/increment_fixture.h"
#include "tests/support/sanitizers.h"

namespace trifecta::replication {
namespace {

// Increments of one word that begin while others are under way, at any node; their messages
// overtake each other.
class Crowd {
 public:
  // `restarts`: the owner that adds is started again now and then.
  explicit Crowd(uint64_t seed, bool restarts = false)
      : restarts_(restarts), random_(seed), counters_(&cluster_) {}

  // From now on the disk of the owner that adds fills up and is emptied, again and again.
  void FillDiskAtTimes() {
    fills_ = true;
    counters_.patience = 1'000'000;
  }

  // One increment, and those that begin before it is answered: at most `more` in each other.
  void Increment(size_t more) {
    const WordIncrement one{"trial", 1 + random_.Below(9), {}};
    std::vector<Lookup> before, after;
    const auto coordinator = static_cast<NodeNumber>(1 + random_.Below(cluster_.size()));
    const auto run = [&](const std::shared_ptr<Operation>& operation) {
      operations_.push_back(operation);
      cluster_.Start(operation.get(), coordinator);
      while (!operation->answered()) {
        if (more > 0 && random_.Below(4) == 0) Increment(more - 1);
        if (restarts_ && random_.Below(20) == 0) cluster_.Restart(Owners().front());
        if (fills_ && random_.Below(30) == 0) {
          StoreOf(&cluster_, Owners().front())
              ->FailWrites(random_.Below(2) == 0 ? Status(StatusCode::kDiskFull, "no space")
                                                 : Status::Ok());
        }
        if (!cluster_.flights().empty()) {
          cluster_.Deliver(random_.Below(cluster_.flights().size()));
        } else if (fills_ && !operation->answered()) {
          cluster_.AdvanceTo(cluster_.now() + 50);
        }
      }
      return Status::Ok();
    };
    const Status status = counters_.Apply({&one, 1}, coordinator, run, &before, &after);
    INFO(status.ToString());
    REQUIRE((status.ok() || restarts_ || fills_));
    if (!status.ok()) {
      unsure_ += one.by;
      return;
    }
    steps_[before[0].live() ? before[0].weight : 0] = after[0].weight;
    sum_ += one.by;
    ++count_;
  }

  // Each has added to what another one left, and all owners have the sum.
  void Check() {
    cluster_.DeliverAll();
    CHECK(steps_.size() == count_);
    uint64_t weight = 0;
    while (steps_.contains(weight)) weight = steps_[weight];
    CHECK(weight == sum_);
    for (const NodeNumber owner : Owners()) CHECK(cluster_.Held(owner, "trial").weight == sum_);
  }

  // What was answered counts; of the others some may.
  void CheckAnswered() {
    cluster_.DeliverAll();
    const uint64_t weight = Read(&cluster_, "trial").weight;
    CHECK(weight >= sum_);
    CHECK(weight <= sum_ + unsure_);
  }
  uint64_t unsure() const { return unsure_; }

 private:
  std::vector<NodeNumber> Owners() {
    const ViewPtr view = cluster_.ViewOf(1);
    return view->partition(view->PartitionOfWord("trial")).owners;
  }

  const bool restarts_;
  bool fills_ = false;
  Random random_;
  MiniCluster cluster_{{5, 8, 3, {}}};
  Counters counters_;
  std::vector<std::shared_ptr<Operation>> operations_;  // the last replies come after the answer
  std::map<uint64_t, uint64_t> steps_;                  // from one weight to the next
  uint64_t sum_ = 0, count_ = 0;
  uint64_t unsure_ = 0;  // what was added by those that had no good answer
};

// A word of weight 10 whose second replica becomes its adder. The coordinator is no replica, and
// learns of the new ring when a replica refuses its write.
class AdderChange {
 public:
  AdderChange() {
    Increment(&cluster, "trial", 10);
    const net::Ring& ring = *cluster.node(1).ring;
    const std::vector<NodeNumber>& owners = ring.partitions[ring.PartitionOf("trial")].owners;
    new_adder = owners[1];
    while (net::Contains(owners, coordinator)) ++coordinator;
  }

  void ChangeRing() {
    net::Ring ring = *cluster.node(coordinator).ring;
    net::Partition& partition = ring.partitions[ring.PartitionOf("trial")];
    std::ranges::rotate(partition.owners, partition.owners.begin() + 1);
    partition.changed = ++ring.epoch;
    for (const NodeNumber owner : partition.owners) cluster.Install(owner, ring);
  }

  // Adds 1. `before_write` runs when the old adder has the sum, and `during_write` when the calls
  // that store it are sent but not delivered.
  Status IncrementWith(const std::function<void()>& before_write,
                       const std::function<void(Operation*)>& during_write = nullptr) {
    int operations = 0;
    const auto run = [&](const std::shared_ptr<Operation>& operation) {
      const bool is_write = ++operations == 3;
      if (is_write && before_write) before_write();
      cluster.Start(operation.get(), coordinator);
      if (is_write && during_write) during_write(operation.get());
      for (cluster.DeliverAll(); !operation->answered(); cluster.DeliverAll()) {
        cluster.AdvanceTo(cluster.NextDue());
      }
      cluster.Forget(operation.get());
      return Status::Ok();
    };
    const WordIncrement one{"trial", 1, {}};
    std::vector<Lookup> before, after;
    return Counters(&cluster).Apply({&one, 1}, coordinator, run, &before, &after);
  }

  MiniCluster cluster{{4, 8, 3, {}}};
  NodeNumber coordinator = 1, new_adder = 0;
};

}  // namespace

TEST_CASE("Of increments that are under way together, by any nodes, each is counted once") {
  for (uint64_t seed = 1; seed <= test::Seeds(2'000); ++seed) {
    INFO("seed " << seed);
    Crowd crowd(seed);
    for (int i = 0; i < 5; ++i) crowd.Increment(4);
    crowd.Check();
  }
}

TEST_CASE("Of increments that were answered none is lost where the owner that adds starts again") {
  uint64_t unsure = 0;
  for (uint64_t seed = 1; seed <= test::Seeds(2'000); ++seed) {
    INFO("seed " << seed);
    Crowd crowd(seed, true);
    for (int i = 0; i < 5; ++i) crowd.Increment(4);
    crowd.CheckAnswered();
    unsure += crowd.unsure();
  }
  CHECK(unsure > 0);
}

TEST_CASE("A sum that its owner has forgotten is not confirmed, though the others have it") {
  MiniCluster cluster;
  Increment(&cluster, "trial", 5);
  const WordIncrement one{"trial", 1, {}};
  IncrementOperation adding({&one, 1}, false, cluster.now() + 1'000);
  cluster.Run(&adding);
  REQUIRE(adding.status().ok());
  const NodeNumber adder = adding.holders()[0].node;
  CHECK(cluster.Held(adder, "trial").weight == 5);  // in memory alone
  cluster.Restart(adder);
  const Entry six("trial", adding.after()[0]);
  WriteOperation write({&six, 1}, adding.holders(), Consistency::kQuorum, cluster.now() + 1'000,
                       cluster.node(1).stamper.get());
  cluster.Run(&write);
  CHECK(write.status().code() == StatusCode::kUnavailable);
  CHECK(write.status().message().find("has restarted") != std::string::npos);
  CHECK_FALSE(write.status().nothing_done());
}

TEST_CASE("An increment waits for the owner that adds, though the others are a quorum") {
  MiniCluster cluster;
  Counters counters(&cluster);
  counters.Increment("trial", 5);
  const ViewPtr view = cluster.ViewOf(1);
  const NodeNumber adder = view->partition(view->PartitionOfWord("trial")).owners.front();
  cluster.fate_of = [adder](const MiniCluster::Flight& flight) {
    const bool is_write = *KindOf(flight.call.request) == RequestKind::kWrite;
    return is_write && flight.call.to == adder ? Fate::kLoseRequest : Fate::kDeliver;
  };
  const WordIncrement one{"trial", 1, {}};
  std::vector<Lookup> after;
  CHECK(counters.Try({&one, 1}, &after).code() == StatusCode::kUnavailable);
}

TEST_CASE("An increment of a new word does not wait for an owner that is silent") {
  MiniCluster cluster;
  const ViewPtr view = cluster.ViewOf(1);
  const NodeNumber last = view->partition(view->PartitionOfWord("trial")).owners.back();
  cluster.fate_of = [last](const MiniCluster::Flight& flight) {
    const bool is_write = *KindOf(flight.call.request) == RequestKind::kWrite;
    return is_write && flight.call.to == last ? Fate::kLoseRequest : Fate::kDeliver;
  };
  const Millis before = cluster.now();
  const std::string_view word = "trial";
  const WordIncrement one{word, 1, {}};
  IncrementOperation adding({&one, 1}, false, cluster.now() + 1'000);
  cluster.Run(&adding);
  const Entry entry(word, adding.after()[0]);
  WriteOperation write({&entry, 1}, adding.holders(), Consistency::kQuorum, cluster.now() + 1'000,
                       cluster.node(1).stamper.get());
  cluster.RunUntilAnswered(&write);
  CHECK(write.status().ok());
  CHECK(cluster.now() == before);
  cluster.Forget(&write);
}

TEST_CASE("An increment waits while the owner says that it is not its turn to add") {
  MiniCluster cluster;
  Counters counters(&cluster);
  counters.Increment("trial", 5);
  const Millis until = cluster.now() + 120;
  cluster.adds = [&cluster, until](NodeNumber) { return cluster.now() >= until; };
  CHECK(counters.Increment("trial", 1) == 6);
  CHECK(cluster.now() >= until);
  CHECK(Read(&cluster, "trial").weight == 6);
}

TEST_CASE("Increments go on, and exactly, while the disk of the owner that adds is full") {
  MiniCluster cluster;
  Counters counters(&cluster);
  counters.patience = 5'000;
  const ViewPtr view = cluster.ViewOf(1);
  const NodeNumber first = view->partition(view->PartitionOfWord("trial")).owners.front();
  const uint64_t before = GENERATE(0, 5);
  if (before > 0) counters.Increment("trial", before);
  StoreOf(&cluster, first)->FailWrites({StatusCode::kDiskFull, "no space"});
  const Millis filled = cluster.now();
  for (NodeNumber node = 1; node <= cluster.size(); ++node) {
    CHECK(counters.Increment("trial", 1, node) == before + node);
  }
  CHECK(cluster.now() == filled);

  // It adds again only when what it has passed on is over, and then to the others' sum.
  StoreOf(&cluster, first)->FailWrites(Status::Ok());
  CHECK(counters.Increment("trial", 1) == before + cluster.size() + 1);
  CHECK(cluster.now() >= filled + kPassedTime);
  CHECK(cluster.Held(first, "trial").weight == before + cluster.size() + 1);
}

TEST_CASE("An owner that has room again does not add to a weight that was read before others did") {
  MiniCluster cluster;
  Counters slow(&cluster), others(&cluster);
  slow.patience = 4 * kPassedTime;
  const ViewPtr view = cluster.ViewOf(1);
  const NodeNumber first = view->partition(view->PartitionOfWord("trial")).owners.front();
  others.Increment("trial", 5);
  // Between the slow coordinator's read and its request, the disk is full for a while.
  int operations = 0;
  const auto run = [&](const std::shared_ptr<Operation>& operation) {
    if (++operations == 2) {
      StoreOf(&cluster, first)->FailWrites({StatusCode::kDiskFull, "no space"});
      CHECK(others.Increment("trial", 100) == 105);
      StoreOf(&cluster, first)->FailWrites(Status::Ok());
      cluster.AdvanceTo(cluster.now() + kPassedTime);
    }
    cluster.Run(operation.get());
    return Status::Ok();
  };
  const WordIncrement one{"trial", 1, {}};
  std::vector<Lookup> before, after;
  const Status status = slow.Apply({&one, 1}, 1, run, &before, &after);
  CHECK(status.message().find("was sent a stale weight") != std::string::npos);
  CHECK_FALSE(status.nothing_done());
  CHECK(others.Increment("trial", 1) == 106);
}

TEST_CASE("No increment that was answered is lost while a disk fills up and is emptied") {
  for (uint64_t seed = 1; seed <= 100; ++seed) {
    INFO("seed " << seed);
    Crowd crowd(seed);
    crowd.FillDiskAtTimes();
    for (int i = 0; i < 8; ++i) crowd.Increment(2);
    crowd.CheckAnswered();
  }
}

TEST_CASE("An increment counts once if the new adder's reply to its first write is late or lost") {
  const bool is_lost = GENERATE(false, true);
  AdderChange change;
  MiniCluster& cluster = change.cluster;
  const Status status = change.IncrementWith(nullptr, [&](Operation* write) {
    // The new adder stores the sum under the old ring, and is then sent it again under the new one.
    const size_t index = CallTo(cluster, change.new_adder);
    const Call first = cluster.flights()[index].call;
    const std::string_view request = first.request;
    std::vector<std::string> replies;
    const test::MiniNode& node = cluster.node(change.new_adder);
    node.replica->Answer(node.ring, node.number, {&request, 1}, &replies);
    cluster.fate_of = [](const MiniCluster::Flight&) { return Fate::kLoseRequest; };
    cluster.Deliver(index);
    cluster.fate_of = nullptr;
    change.ChangeRing();
    cluster.DeliverAll();
    if (is_lost) return;
    Actions actions;
    write->OnReply(first.id, std::string_view(replies.front()), cluster.now(), &actions);
  });
  CHECK(status.code() == (is_lost ? StatusCode::kUnavailable : StatusCode::kOk));
  CHECK_FALSE(status.nothing_done());
  CHECK(Read(&cluster, "trial").weight == 11);
}

TEST_CASE("An increment has an unknown outcome if a new adder holds as much from another one") {
  // The old adder includes this increment in the other one's sum, and the new adder does not.
  const bool is_included = GENERATE(false, true);
  AdderChange change;
  MiniCluster& cluster = change.cluster;
  const Status status = change.IncrementWith([&] {
    if (!is_included) change.ChangeRing();
    Increment(&cluster, "trial", 1, change.new_adder);
    if (is_included) change.ChangeRing();
  });
  CHECK(status.code() == StatusCode::kUnavailable);
  CHECK_FALSE(status.nothing_done());
  CHECK(Read(&cluster, "trial").weight == (is_included ? 12 : 11));
}

TEST_CASE("Where a word has one copy, an increment takes a read and one more message") {
  MiniCluster cluster({3, 8, 1, {}});
  Counters counters(&cluster);
  counters.Increment("trial", 1);
  const size_t before = cluster.delivered;
  CHECK(counters.Increment("trial", 1) == 2);
  CHECK(cluster.delivered == before + 2);
}

}  // namespace trifecta::replication
