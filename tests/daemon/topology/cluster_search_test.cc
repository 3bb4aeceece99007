#include "daemon/topology/cluster_search.h"

#include <map>
#include <memory>

#include "tests/net/ring/ring_samples.h"
#include "tests/support/catch.h"

namespace trifecta::replication {
namespace {

using net::SampleId;
using Verdict = ClusterSearch::Verdict;

constexpr Millis kRound = 1'000;
const Address kA = "a:8000", kB = "b:8000", kC = "c:8000";

// Nodes that search, and the hellos and replies between them.
class Searching {
 public:
  void Add(uint64_t id, const Address& address, std::vector<Address> seeds) {
    Node& node = nodes_[address];
    node.options.self = SampleId(id);
    node.options.process = 100 + id;
    node.options.address = address;
    node.options.seeds = std::move(seeds);
    node.options.constants.cluster_name = "sample";
    node.options.interval = kRound;
    node.search = std::make_unique<ClusterSearch>(&node.options);
  }
  // Another name at which the node listens.
  void Alias(const Address& name, const Address& address) { aliases_[name] = address; }
  // Every node resolves the seed `name` to these addresses.
  void Resolve(const Address& name, const std::vector<SeedAddress>& addresses) {
    for (auto& [address, node] : nodes_) node.options.resolved[name] = addresses;
  }
  ClusterSearch& at(const Address& address) { return *nodes_.at(address).search; }

  // Each asks all of its seeds once; those that are not there are silent.
  void Round(Millis now) {
    for (auto& [address, asking] : nodes_) {
      for (const Address& seed : asking.options.SeedPlaces()) {
        const auto alias = aliases_.find(seed);
        const auto asked = nodes_.find(alias == aliases_.end() ? seed : alias->second);
        if (asked == nodes_.end()) continue;
        Tell(asking, TopologyKind::kHello, seed, &asked->second, now);
        Tell(asked->second, TopologyKind::kHelloReply, seed, &asking, now);
      }
    }
  }

 private:
  struct Node {
    TopologyOptions options;
    std::unique_ptr<ClusterSearch> search;
  };
  static void Tell(const Node& from, TopologyKind kind, const Address& asked, Node* to,
                   Millis now) {
    TopologyMessage message;
    message.kind = kind;
    message.cluster_name = "sample";
    message.address = from.options.address;
    message.asked = asked;
    message.process = from.options.process;
    message.group = from.search->Group(now);
    to->search->OnHello(from.options.self, message, now);
  }

  std::map<Address, Node> nodes_;
  std::map<Address, Address> aliases_;
};

TopologyMessage Reply(const Address& asked, NodeId cluster = {},
                      Standing standing = Standing::kSeveral) {
  TopologyMessage message;
  message.kind = TopologyKind::kHelloReply;
  message.cluster_name = "sample";
  message.cluster = cluster;
  message.standing = cluster.is_zero() ? Standing::kNone : standing;
  message.address = asked;
  message.asked = asked;
  return message;
}

TEST_CASE("without other seeds a node founds") {
  Searching nodes;
  nodes.Add(5, kA, {});
  nodes.Add(6, kB, {kB});
  CHECK(nodes.at(kA).Judge(0) == Verdict::kFound);
  CHECK(nodes.at(kB).Judge(0) == Verdict::kFound);
}

TEST_CASE("of seeds that know each other and are of no cluster the lowest id founds one") {
  Searching nodes;
  SECTION("each lists all") {
    nodes.Add(9, kA, {kA, kB, kC});
    nodes.Add(5, kB, {kC, kB, kA});
    nodes.Add(7, kC, {kA, kB, kC});
  }
  SECTION("each lists only the others") {
    nodes.Add(9, kA, {kB, kC});
    nodes.Add(5, kB, {kA, kC});
    nodes.Add(7, kC, {kA, kB});
  }
  SECTION("they name each other and themselves differently") {
    nodes.Add(9, kA, {"10.0.0.1:8000", kB, kC});
    nodes.Add(5, kB, {kA, "10.0.0.2:8000", kC});
    nodes.Add(7, kC, {"10.0.0.1:8000", "10.0.0.2:8000"});
    nodes.Alias("10.0.0.1:8000", kA);
    nodes.Alias("10.0.0.2:8000", kB);
  }
  CHECK(nodes.at(kB).Judge(0) == Verdict::kGoOn);
  for (Millis round = 0; round < 3; ++round) nodes.Round(round * kRound);
  CHECK(nodes.at(kA).Judge(2 * kRound) == Verdict::kGoOn);
  CHECK(nodes.at(kA).reason().find("to bootstrap the cluster") != std::string::npos);
  CHECK(nodes.at(kC).Judge(2 * kRound) == Verdict::kGoOn);
  CHECK(nodes.at(kB).Judge(2 * kRound) == Verdict::kFound);
}

TEST_CASE("nothing is founded while a seed has not answered, and old answers do not count") {
  Searching nodes;
  nodes.Add(5, kA, {kA, kB, kC});
  nodes.Add(7, kB, {kA, kB, kC});
  for (Millis round = 0; round < 20; ++round) nodes.Round(round * kRound);
  CHECK(nodes.at(kA).Judge(19 * kRound) == Verdict::kGoOn);
  CHECK(nodes.at(kA).reason().find("waiting for a response from seed c:8000") != std::string::npos);
  // Whoever removes a seed that merely cannot answer founds a second cluster.
  CHECK(nodes.at(kA).reason().find("and can reach this node at a:8000") != std::string::npos);
  nodes.Add(9, kC, {kA, kB, kC});
  for (Millis round = 20; round < 23; ++round) nodes.Round(round * kRound);
  CHECK(nodes.at(kA).Judge(22 * kRound) == Verdict::kFound);
  CHECK(nodes.at(kA).Judge(28 * kRound) == Verdict::kGoOn);
}

TEST_CASE("a seed whose name does not exist for ten intervals is not waited for") {
  Searching nodes;
  nodes.Add(5, kA, {kA, kB, kC});
  nodes.Add(7, kB, {kA, kB, kC});
  Millis now = kRound;
  const auto pass = [&](int rounds) {
    for (int i = 0; i < rounds; ++i, now += kRound) {
      nodes.Round(now);
      for (const Address& address : {kA, kB}) nodes.at(address).OnUnknownName(kC, now);
    }
    return nodes.at(kA).Judge(now - kRound);
  };
  CHECK(pass(10) == Verdict::kGoOn);
  now += 10 * kRound;  // nothing was heard of the name: it counts anew
  CHECK(pass(10) == Verdict::kGoOn);
  CHECK(pass(3) == Verdict::kFound);
  CHECK(nodes.at(kB).Judge(now - kRound) == Verdict::kGoOn);
}

TEST_CASE("a node that its seeds do not know never founds, however low its id is") {
  Searching nodes;
  nodes.Add(1, kC, {kA, kB});
  nodes.Add(7, kA, {kA, kB});
  nodes.Add(9, kB, {kA, kB});
  for (Millis round = 0; round < 3; ++round) nodes.Round(round * kRound);
  CHECK(nodes.at(kC).Judge(2 * kRound) == Verdict::kGoOn);
  CHECK(nodes.at(kC).reason().find("has different seeds") != std::string::npos);
  CHECK(nodes.at(kA).Judge(2 * kRound) == Verdict::kFound);
}

TEST_CASE("where two nodes do not know each other, neither founds with the one between them") {
  Searching nodes;
  nodes.Add(1, kA, {kB});
  nodes.Add(5, kB, {kA, kC});
  nodes.Add(2, kC, {kB});
  for (Millis round = 0; round < 3; ++round) nodes.Round(round * kRound);
  for (const Address& address : {kA, kB, kC}) {
    CHECK(nodes.at(address).Judge(2 * kRound) == Verdict::kGoOn);
  }
}

TEST_CASE("a seed that is the node itself under another name does not keep it from founding") {
  Searching nodes;
  nodes.Add(5, kA, {"localhost:8000"});
  nodes.Alias("localhost:8000", kA);
  CHECK(nodes.at(kA).Judge(0) == Verdict::kGoOn);
  nodes.Round(0);
  CHECK(nodes.at(kA).Judge(0) == Verdict::kFound);
}

TEST_CASE("a seed that is of the cluster is joined") {
  Searching nodes;
  nodes.Add(5, kA, {kB, kC});
  nodes.at(kA).OnHello(SampleId(3), Reply(kC, SampleId(0xffff)), 0);
  CHECK(nodes.at(kA).Judge(0) == Verdict::kJoin);
  CHECK(nodes.at(kA).cluster() == SampleId(0xffff));
  CHECK(nodes.at(kA).contacts().at(SampleId(3)) == kC);
}

TEST_CASE("of two clusters the one is joined that does not give way, whichever answers first") {
  const auto [first, second] =
      GENERATE(table<uint64_t, uint64_t>({{0xfffe, 0xffff}, {0xffff, 0xfffe}}));
  const auto standing = [](uint64_t id) {
    return id == 0xffff ? Standing::kSeveral : Standing::kYields;
  };
  Searching nodes;
  nodes.Add(5, kA, {kB, kC});
  ClusterSearch& search = nodes.at(kA);
  search.OnHello(SampleId(3), Reply(kB, SampleId(first), standing(first)), 0);
  search.OnHello(SampleId(4), Reply(kC, SampleId(second), standing(second)), 0);
  CHECK(search.Judge(0) == Verdict::kJoin);
  CHECK(search.cluster() == SampleId(0xffff));
  CHECK(search.contacts().size() == 1);
}

TEST_CASE("a seed that was given up for lost is not joined, and nothing is founded beside it") {
  Searching nodes;
  nodes.Add(5, kA, {kB, kC});
  ClusterSearch& search = nodes.at(kA);
  search.OnHello(SampleId(3), Reply(kB, SampleId(0xfffe), Standing::kGivenUp), 0);
  search.OnHello(SampleId(4), Reply(kC, SampleId(0xfffe), Standing::kGivenUp), 0);
  CHECK(search.Judge(0) == Verdict::kGoOn);
  CHECK(search.reason().find("add a member of the recovered cluster") != std::string::npos);
  search.OnHello(SampleId(4), Reply(kC, SampleId(0xffff)), 0);
  CHECK(search.Judge(0) == Verdict::kJoin);
  CHECK(search.cluster() == SampleId(0xffff));
}

TEST_CASE("a cluster that has fallen silent makes way for another one") {
  Searching nodes;
  nodes.Add(5, kA, {kB, kC});
  ClusterSearch& search = nodes.at(kA);
  search.OnHello(SampleId(3), Reply(kB, SampleId(0xffff)), 0);
  for (Millis now = 0; now <= 5 * kRound; now += kRound) {
    search.OnHello(SampleId(4), Reply(kC, SampleId(0xfffe)), now);
    CHECK(search.Judge(now) == Verdict::kGoOn);
  }
  search.OnHello(SampleId(4), Reply(kC, SampleId(0xfffe)), 6 * kRound);
  CHECK(search.Judge(6 * kRound) == Verdict::kJoin);
  CHECK(search.cluster() == SampleId(0xfffe));
  CHECK(search.contacts().size() == 1);
}

TEST_CASE("once no member is alive or heard the search begins anew, and founds by the same rule") {
  Searching nodes;
  nodes.Add(5, kA, {kB});
  ClusterSearch& search = nodes.at(kA);
  search.OnHello(SampleId(3), Reply(kB, SampleId(0xffff)), 0);
  search.OnNobodyAlive(15 * kRound);
  CHECK(search.Judge(15 * kRound) == Verdict::kJoin);
  search.OnNobodyAlive(16 * kRound);
  CHECK(search.cluster().is_zero());
  CHECK(search.Judge(16 * kRound) == Verdict::kGoOn);
  CHECK(search.reason().find("waiting for a response from seed b:8000") != std::string::npos);
  nodes.Add(7, kB, {kA});
  for (Millis round = 17; round < 20; ++round) nodes.Round(round * kRound);
  CHECK(search.Judge(19 * kRound) == Verdict::kFound);
}

TEST_CASE("seeds of another name or of two clusters, and a copy, end the search with a sentence") {
  Searching nodes;
  nodes.Add(5, kA, {kB, kC});
  ClusterSearch& search = nodes.at(kA);
  SECTION("another name") {
    TopologyMessage reply = Reply(kB);
    reply.cluster_name = "other";
    search.OnHello(SampleId(3), reply, 0);
    CHECK(search.Judge(0) == Verdict::kFailed);
    CHECK(search.reason().find("cluster 'other'") != std::string::npos);
  }
  SECTION("two clusters of one name that both go on") {
    for (Millis now = 0; now <= 10 * kRound; now += kRound) {
      CHECK(search.Judge(now) == Verdict::kGoOn);
      search.OnHello(SampleId(3), Reply(kB, SampleId(0xffff)), now);
      search.OnHello(SampleId(4), Reply(kC, SampleId(0xfffe)), now);
      CHECK(search.reason().find("two clusters") != std::string::npos);
    }
    CHECK(search.Judge(10 * kRound) == Verdict::kFailed);
    CHECK(search.reason().find("two clusters") != std::string::npos);
  }
  SECTION("another process with the id of this node") {
    TopologyMessage reply = Reply(kB);
    reply.process = 1;
    reply.incarnation = 1;
    search.OnHello(SampleId(5), reply, 0);
    CHECK(search.Judge(0) == Verdict::kFailed);
    CHECK(search.reason().find("is a copy of the other") != std::string::npos);
  }
}

TEST_CASE("each address of a seed's name is a seed") {
  Searching nodes;
  nodes.Add(5, kA, {"svc:8000"});
  nodes.Add(7, kB, {"svc:8000"});
  nodes.Alias("svc:8000", kA);
  nodes.Resolve("svc:8000", {});
  Millis now = 0;
  const auto verdict_after = [&](int rounds) {
    for (int i = 0; i < rounds; ++i) nodes.Round(now += kRound);
    return nodes.at(kA).Judge(now);
  };
  // Before the lookup, a response under the name proves nothing.
  CHECK(verdict_after(3) == Verdict::kGoOn);
  nodes.Resolve("svc:8000", {{kA}, {kB}, {kC}});
  CHECK(verdict_after(100) == Verdict::kGoOn);
  CHECK(nodes.at(kA).reason().find(kC) != std::string::npos);
  SECTION("the silent one responds") {
    nodes.Add(9, kC, {"svc:8000"});
    nodes.Resolve("svc:8000", {{kA}, {kB}, {kC}});
  }
  SECTION("the silent one is removed from the name") { nodes.Resolve("svc:8000", {{kA}, {kB}}); }
  CHECK(verdict_after(3) == Verdict::kFound);
  CHECK(nodes.at(kB).Judge(now) == Verdict::kGoOn);
}

TEST_CASE("a host that listens on only one address of its name does not prevent the bootstrap") {
  Searching nodes;
  Address advertised = "10.0.0.2:8000";
  bool silent_is_ipv6 = false, waits = false;
  SECTION("the silent address is of the other family") { silent_is_ipv6 = true; }
  SECTION("the node advertises the name") { advertised = kB; }
  SECTION("nothing tells the name from that of a service") { waits = true; }
  nodes.Add(5, kA, {kB});
  nodes.Add(7, advertised, {kA});
  nodes.Alias("first", advertised);
  nodes.Resolve(kB, {{"first"}, {"second", silent_is_ipv6}});
  for (Millis round = 0; round < 3; ++round) nodes.Round(round * kRound);
  CHECK(nodes.at(kA).Judge(2 * kRound) == (waits ? Verdict::kGoOn : Verdict::kFound));
  for (Millis round = 3; round < 65; ++round) {
    nodes.Round(round * kRound);
  }
  CHECK(nodes.at(kA).Judge(64 * kRound) == Verdict::kFound);
}

}  // namespace
}  // namespace trifecta::replication
