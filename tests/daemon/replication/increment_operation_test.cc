#include "daemon/protocol2/increment_operation.h"

#include <algorithm>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/protocol2/increments.h"
#include "daemon/replication/states_operation.h"
#include "daemon/replication/write_operation.h"
#include "tests/daemon/replication/increment_fixture.h"
#include "tests/daemon/replication/write_fixture.h"
#include "tests/support/sanitizers.h"

namespace trifecta::replication {
TEST_CASE("Increments by any node add up") {
  MiniCluster cluster({5, 8, 3, {}});
  uint64_t sum = 0;
  for (NodeNumber node = 1; node <= 5; ++node) {
    CHECK(Increment(&cluster, "trial", node, node) == (sum += node));
  }
  CHECK(Read(&cluster, "trial").weight == 15);
}

TEST_CASE("An increment is counted once, and leaves versions alone") {
  MiniCluster cluster;
  WriteOperation write = WriteOf(&cluster, {"trial"});
  cluster.Run(&write);
  const Version version = Read(&cluster, "trial").version;
  Increment(&cluster, "trial", 7);
  const Lookup found = Read(&cluster, "trial");
  CHECK(found.version == version);
  CHECK(found.weight_version == version);
  CHECK(found.weight == 7);
}

TEST_CASE("An owner that missed increments adds to what the others have") {
  MiniCluster cluster;
  // The first owner is away: the next one counts. Then it is back, and counts again.
  const net::Partition& partition =
      cluster.ViewOf(1)->partition(cluster.ViewOf(1)->PartitionOfWord("trial"));
  const NodeNumber first = partition.owners.front();
  const NodeNumber coordinator = first == 1 ? 2 : 1;
  Increment(&cluster, "trial", 1, coordinator);
  cluster.node(first).live = false;
  Increment(&cluster, "trial", 10, coordinator);
  cluster.node(first).live = true;
  CHECK(Increment(&cluster, "trial", 100, coordinator) == 111);
}

TEST_CASE("An increment reads two replicas, has one of them add, and is stored by all three") {
  MiniCluster cluster;
  Counters counters(&cluster);
  counters.Increment("trial", 1);
  const auto calls = [&] {
    const size_t before = cluster.delivered;
    counters.Increment("trial", 1);
    return cluster.delivered - before;
  };
  CHECK(calls() == 6);
  CHECK(Read(&cluster, "trial").weight == 2);
}

TEST_CASE("Where all agree on who is alive, no increment is lost, whoever was away") {
  for (uint64_t seed = 1; seed <= 100; ++seed) {
    INFO("seed " << seed);
    Random random(seed);
    MiniCluster cluster({5, 8, 3, {}});
    Counters counters(&cluster);
    uint64_t sums[2] = {0, 0};
    NodeNumber away = 0;
    for (int i = 0; i < 100; ++i) {
      if (random.Below(4) == 0) {
        // Another one, or none; who was away has missed what came meanwhile.
        if (away != 0) {
          cluster.node(away).live = true;
          cluster.node(away).fate = Fate::kDeliver;
        }
        away = static_cast<NodeNumber>(random.Below(6));
        if (away != 0) {
          cluster.node(away).live = false;
          cluster.node(away).fate = Fate::kFail;
        }
        // Nodes have a new view with each change, whether they ask for it then or not.
        for (NodeNumber node = 1; node <= cluster.size(); ++node) cluster.ViewOf(node);
      }
      const auto coordinator = static_cast<NodeNumber>(1 + random.Below(5));
      if (coordinator == away) continue;
      const size_t word = random.Below(2);
      const uint64_t by = 1 + random.Below(9);
      sums[word] += by;
      REQUIRE(counters.Increment(word == 0 ? "trial" : "other", by, coordinator) == sums[word]);
    }
  }
}

TEST_CASE("A weight that is set, or a delete, wins though the owner that adds has missed it") {
  MiniCluster cluster;
  Counters counters(&cluster);
  counters.Increment("trial", 5);
  const NodeNumber owner =
      cluster.ViewOf(1)->partition(cluster.ViewOf(1)->PartitionOfWord("trial")).owners.front();
  cluster.fate_of = [owner](const MiniCluster::Flight& flight) {
    return flight.call.to == owner ? Fate::kFail : Fate::kDeliver;
  };
  const bool deleted = GENERATE(false, true);
  const std::string_view word = "trial";
  const uint64_t weight = 100;
  WriteOperation write({&word, 1}, deleted, Consistency::kQuorum, kDeadline,
                       cluster.node(1).stamper.get(),
                       deleted ? std::span<const uint64_t>() : std::span(&weight, 1));
  cluster.Run(&write);
  REQUIRE(write.status().ok());
  cluster.fate_of = nullptr;
  CHECK(counters.Increment("trial", 1) == (deleted ? 1 : 101));
}

TEST_CASE("An increment counts once if a single replica has a newer write that reads miss") {
  MiniCluster cluster;
  Increment(&cluster, "trial", 3);
  const auto owners =
      cluster.ViewOf(1)->partition(cluster.ViewOf(1)->PartitionOfWord("trial")).owners;
  Version newer = Read(&cluster, "trial").version;
  ++newer.time;
  const Entry unfinished("trial", WordState::Added(newer, 1));
  REQUIRE(StoreOf(&cluster, owners[2])->Write({&unfinished, 1}, {}).ok());
  // Reads miss that replica, and writes need it.
  const auto run = [&](const std::shared_ptr<Operation>& operation) {
    const NodeNumber missed =
        dynamic_cast<WriteOperation*>(operation.get()) ? owners[1] : owners[2];
    cluster.fate_of = [missed](const MiniCluster::Flight& flight) {
      return flight.call.to == missed ? Fate::kFail : Fate::kDeliver;
    };
    cluster.Run(operation.get(), owners[0]);
    return Status::Ok();
  };
  const WordIncrement one{"trial", 1, {}};
  std::vector<Lookup> before, after;
  REQUIRE(Counters(&cluster).Apply({&one, 1}, owners[0], run, &before, &after).ok());
  CHECK(after[0].weight == 4);
}

TEST_CASE("A delete wins over increments of what was read before it") {
  MiniCluster cluster;
  Increment(&cluster, "trial", 5);
  const std::string_view word = "trial";
  StatesOperation reading({&word, 1}, cluster.now() + 1'000);
  cluster.Run(&reading);
  const WordIncrement increment{word, 1, reading.states()[0]};
  IncrementOperation adding({&increment, 1}, false, cluster.now() + 1'000);
  cluster.Run(&adding);
  WriteOperation deletion = WriteOf(&cluster, {"trial"}, true);
  cluster.Run(&deletion);
  const Entry entry(word, adding.after()[0]);
  WriteOperation write({&entry, 1}, adding.holders(), Consistency::kQuorum, cluster.now() + 1'000,
                       cluster.node(1).stamper.get());
  cluster.Run(&write);
  // The owners say so, and the coordinator counts again: then the word is added anew.
  CHECK(write.outweighed() == std::vector<uint32_t>{0});
  CHECK_FALSE(Read(&cluster, "trial").live());
}

TEST_CASE("An absent word is left out where only existing ones are counted") {
  MiniCluster cluster;
  const WordIncrement increment{"trial", 1, {}};
  IncrementOperation adding({&increment, 1}, true, cluster.now() + 1'000);
  cluster.Run(&adding);
  REQUIRE(adding.status().ok());
  CHECK_FALSE(adding.after()[0].live());
  CHECK_FALSE(Read(&cluster, "trial").known);
}

TEST_CASE("An increment whose answer is lost is not sent again") {
  MiniCluster cluster;
  for (NodeNumber node = 1; node <= 3; ++node) cluster.node(node).fate = Fate::kLoseReply;
  const NodeNumber owner =
      cluster.ViewOf(1)->partition(cluster.ViewOf(1)->PartitionOfWord("trial")).owners.front();
  const NodeNumber coordinator = owner == 1 ? 2 : 1;
  const WordIncrement increment{"trial", 1, {}};
  IncrementOperation adding({&increment, 1}, false, cluster.now() + 1'000);
  cluster.Run(&adding, coordinator);
  CHECK(adding.status().code() == StatusCode::kUnavailable);
  CHECK(cluster.Held(owner, "trial").weight == 1);
}

TEST_CASE("An increment that fails tells whether it was counted, where that is known") {
  MiniCluster cluster;
  Counters counters(&cluster);
  const NodeNumber owner =
      cluster.ViewOf(1)->partition(cluster.ViewOf(1)->PartitionOfWord("trial")).owners.front();
  const NodeNumber coordinator = owner == 1 ? 2 : 1;
  bool known = true;
  SECTION("too few replicas can be read") {
    for (NodeNumber node = 1; node <= 3; ++node) cluster.node(node).live = node == coordinator;
  }
  SECTION("the owner that counts is not reached, nor known to be dead") {
    cluster.fate_of = [owner](const MiniCluster::Flight& flight) {
      return flight.call.to == owner ? Fate::kRefuse : Fate::kDeliver;
    };
  }
  SECTION("the owner's answer is lost") {
    cluster.fate_of = [owner](const MiniCluster::Flight& flight) {
      return flight.call.to == owner ? Fate::kLoseReply : Fate::kDeliver;
    };
    known = false;
  }
  SECTION("the others do not store what the owner has counted") {
    for (NodeNumber node = 1; node <= 3; ++node) {
      if (node == owner) continue;
      StoreOf(&cluster, node)->FailWrites({StatusCode::kUnavailable, "too many open files"});
    }
    known = false;
  }
  const WordIncrement one{"trial", 1, {}};
  std::vector<Lookup> after;
  const Status status = counters.Try({&one, 1}, &after, coordinator);
  INFO(status.ToString());
  CHECK(status.code() == StatusCode::kUnavailable);
  CHECK(status.nothing_done() == known);
  CHECK((cluster.Held(owner, "trial").weight == 0) == known);
}

// The runner gives vital calls up: tests/faults/clicks_test.cc.
TEST_CASE("An increment does not wait for an owner that is dead by now") {
  MiniCluster cluster;
  Counters counters(&cluster);
  counters.Increment("trial", 5);
  const NodeNumber owner =
      cluster.ViewOf(1)->partition(cluster.ViewOf(1)->PartitionOfWord("trial")).owners.front();
  // It hangs when it is to add, or to store the sum.
  const int hangs_at = GENERATE(1, 2);
  const Fate fate = GENERATE(Fate::kFail, Fate::kLoseRequest);
  int vital = 0;
  cluster.fate_of = [&](const MiniCluster::Flight& flight) {
    if (!flight.call.vital) return Fate::kDeliver;
    CHECK(flight.call.to == owner);
    return ++vital == hangs_at ? fate : Fate::kDeliver;
  };
  const Millis began = cluster.now();
  const WordIncrement one{"trial", 1, {}};
  std::vector<Lookup> after;
  const Status status = counters.Try({&one, 1}, &after, owner == 1 ? 2 : 1);
  CHECK(status.code() == StatusCode::kUnavailable);
  CHECK_FALSE(status.nothing_done());
  CHECK((cluster.now() == began) == (fate == Fate::kFail));
  // Not "only 2 of 3 replicas confirmed it, 2 are required".
  INFO(status.message());
  CHECK(status.message().find(hangs_at == 1 ? "may have been counted"
                                            : "that applied the increment has not confirmed it") !=
        std::string::npos);
}

TEST_CASE("Full disks are named as the reason only where no owner has counted") {
  MiniCluster cluster({5, 8, 3, {}});
  Counters counters(&cluster);
  const std::string letters = "aehkmnprstuwz";
  std::vector<WordIncrement> words;
  for (size_t i = 0; i < letters.size(); ++i) {
    words.push_back({std::string_view(letters).substr(i, 1), 1, {}});
  }
  const NodeNumber adder =
      cluster.ViewOf(1)->partition(cluster.ViewOf(1)->PartitionOfWord("a")).owners.front();
  StatusCode expected = StatusCode::kUnavailable;
  std::string reason = "no space";
  SECTION("one word, that an owner with room has counted") {
    words.resize(1);
    for (NodeNumber node = 1; node <= 5; ++node) {
      if (node != adder) StoreOf(&cluster, node)->FailWrites({StatusCode::kDiskFull, "no space"});
    }
  }
  SECTION("several, of which owners with room have counted some") {
    const auto owners =
        cluster.ViewOf(1)->partition(cluster.ViewOf(1)->PartitionOfWord("a")).owners;
    for (const NodeNumber owner : {owners[0], owners[1]}) {
      StoreOf(&cluster, owner)->FailWrites({StatusCode::kDiskFull, "no space"});
    }
    reason = "the disk is full";  // an owner that has passed other words on does not ask its store
  }
  SECTION("one, and nobody has room") {
    words.resize(1);
    for (NodeNumber node = 1; node <= 5; ++node) {
      StoreOf(&cluster, node)->FailWrites({StatusCode::kDiskFull, "no space"});
    }
    expected = StatusCode::kDiskFull;
  }
  std::vector<Lookup> after;
  const Status status = counters.Try(words, &after);
  CHECK(status.code() == expected);
  CHECK(status.message().find(reason) != std::string::npos);
}

TEST_CASE(
    "An increment waits until the owner that died is known to be dead, and another one adds") {
  MiniCluster cluster;
  Counters counters(&cluster);
  counters.Increment("trial", 5);
  const NodeNumber owner =
      cluster.ViewOf(1)->partition(cluster.ViewOf(1)->PartitionOfWord("trial")).owners.front();
  const Millis dead_at = cluster.now() + 600;
  cluster.fate_of = [&cluster, owner, dead_at](const MiniCluster::Flight& flight) {
    if (cluster.now() >= dead_at) cluster.node(owner).live = false;
    return flight.call.to == owner ? Fate::kRefuse : Fate::kDeliver;
  };
  const NodeNumber coordinator = owner == 1 ? 2 : 1;
  CHECK(counters.Increment("trial", 1, coordinator) == 6);
  CHECK(cluster.now() >= dead_at);
  CHECK(cluster.Held(owner, "trial").weight == 5);
}

TEST_CASE("Where an owner dies, its part of a group waits for the next one, and all count once") {
  MiniCluster cluster({5, 8, 3, {}});
  Counters counters(&cluster);
  const std::string letters = "aehkmnprstuwz";
  std::vector<WordIncrement> words;
  for (size_t i = 0; i < letters.size(); ++i) {
    words.push_back({std::string_view(letters).substr(i, 1), 10 + i, {}});
  }
  counters.IncrementAll(words);
  const auto owner_of = [&](std::string_view word) {
    const ViewPtr view = cluster.ViewOf(1);
    return view->partition(view->PartitionOfWord(word)).owners.front();
  };
  NodeNumber dies = 0;
  for (const WordIncrement& one : words) dies = std::max(dies, owner_of(one.word));
  REQUIRE(dies > 1);
  const Millis dead_at = cluster.now() + 600;
  cluster.fate_of = [&cluster, dies, dead_at](const MiniCluster::Flight& flight) {
    if (cluster.now() >= dead_at) cluster.node(dies).live = false;
    return flight.call.to == dies ? Fate::kRefuse : Fate::kDeliver;
  };
  const std::vector<Lookup> after = counters.IncrementAll(words);
  CHECK(cluster.now() >= dead_at);
  for (size_t i = 0; i < words.size(); ++i) {
    CHECK(after[i].weight == 2 * words[i].by);
    CHECK(Read(&cluster, words[i].word).weight == 2 * words[i].by);
  }
}

TEST_CASE("Where another owner adds by a later ring, equal sums of both are noticed") {
  const bool both_counted = GENERATE(true, false);
  MiniCluster cluster({4, 8, 3, {}});
  const std::string word = "trial";
  const net::Ring old = *cluster.node(1).ring;
  net::Ring ring = old;
  const auto partition = static_cast<uint32_t>(old.PartitionOf(word));
  // The node that has added leaves; by the later ring another one adds.
  std::vector<NodeNumber>& owners = ring.partitions[partition].owners;
  const NodeNumber first = owners.front();
  owners.erase(owners.begin());
  for (const NodeNumber node : {1, 2, 3, 4}) {
    if (node != first && !net::Contains(owners, node)) owners.push_back(node);
  }
  ring.partitions[partition].changed = ++ring.epoch;
  cluster.InstallEverywhere(ring);
  const Entry eleven(word, WordState({10, 1}, false, 11, {10, 1}));
  const Entry ten(word, WordState({10, 1}, false, 10, {10, 1}));
  for (const NodeNumber node : {1, 2, 3, 4}) {
    if (node == first) continue;
    REQUIRE(cluster.node(node).store->Write({both_counted ? &eleven : &ten, 1}, {}).ok());
  }
  cluster.Install(first, old);
  WriteOperation write({&eleven, 1}, {{partition, old.partitions[partition].changed, first}},
                       Consistency::kQuorum, cluster.now() + 1'000,
                       cluster.node(first).stamper.get());
  cluster.Run(&write, first);
  REQUIRE(write.status().ok());
  CHECK(write.met_second_adder() == both_counted);
  CHECK(write.outweighed().empty());
}

TEST_CASE("Increments count once if the ring changes but the same replica goes on adding") {
  MiniCluster cluster({4, 8, 3, {}});
  const std::string word = "trial";
  const net::Ring old = *cluster.node(1).ring;
  net::Ring ring = old;
  const auto partition = static_cast<uint32_t>(old.PartitionOf(word));
  const NodeNumber adder = ring.partitions[partition].owners.front();
  ring.partitions[partition].changed = ++ring.epoch;
  cluster.InstallEverywhere(ring);
  const Entry eleven(word, WordState({10, 1}, false, 11, {10, 1}));
  REQUIRE(cluster.node(adder).store->Write({&eleven, 1}, {}).ok());
  cluster.Install(adder, old);
  WriteOperation write({&eleven, 1}, {{partition, old.partitions[partition].changed, adder}},
                       Consistency::kQuorum, cluster.now() + 1'000,
                       cluster.node(adder).stamper.get());
  cluster.Run(&write, adder);
  REQUIRE(write.status().ok());
  CHECK_FALSE(write.met_second_adder());
  CHECK(write.outweighed().empty());
}

TEST_CASE("A weight stays at the greatest there is") {
  MiniCluster cluster;
  Increment(&cluster, "trial", kWeightMax - 1);
  CHECK(Increment(&cluster, "trial", 5) == kWeightMax);
}

}  // namespace trifecta::replication
