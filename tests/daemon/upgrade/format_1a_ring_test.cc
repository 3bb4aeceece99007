#include "daemon/upgrade/format_1a_ring.h"

#include <string>

#include "net/ring/preference.h"
#include "storage/base/coding.h"
#include "storage/base/crc32c.h"
#include "storage/base/text.h"
#include "tests/support/catch.h"

namespace trifecta::test {
namespace {

struct OldCluster {
  unsigned nodes = 5;
  unsigned replicas = 3;
  uint64_t epoch = 20;
  bool last_node_joining = false;
};

void PutWithLength(std::string* to, std::string_view text) {
  PutVarint(to, text.size());
  to->append(text);
}

std::string RingFile1a(const OldCluster& cluster) {
  const auto id = [](unsigned n) { return std::string(net::NodeId::kBytes, static_cast<char>(n)); };
  std::string document = "\1";
  PutWithLength(&document, "words");
  document += id(99);
  for (const uint64_t number :
       {cluster.epoch, uint64_t{cluster.replicas}, uint64_t{2}, uint64_t{cluster.nodes}}) {
    PutVarint(&document, number);
  }
  for (unsigned node = 1; node <= cluster.nodes; ++node) {
    PutVarint(&document, node);
    document += id(node) + (cluster.last_node_joining && node == cluster.nodes ? "\1" : "\2");
    PutWithLength(&document, StrCat("10.0.0.", node, ":8000"));
    PutWithLength(&document, "");
  }
  constexpr unsigned kPartitions = 8;
  const unsigned active = cluster.nodes - cluster.last_node_joining;
  const unsigned replicas = std::min(cluster.replicas, active);
  PutVarint(&document, kPartitions);
  for (unsigned partition = 0; partition < kPartitions; ++partition) {
    for (const unsigned number : {1u, 0u, replicas}) PutVarint(&document, number);
    for (unsigned i = 0; i < replicas; ++i) PutVarint(&document, 1 + (partition + i) % active);
  }
  document += cluster.last_node_joining ? "\1" + id(cluster.nodes) + "\1" : std::string(1, '\0');

  std::string file = "\1";
  PutWithLength(&file, document);
  file.append(6, '\0');  // two ballots, no proposal, no counter
  PutFixed(&file, Crc32c(file));
  return file;
}

Result<net::RingState> Translate(const OldCluster& cluster,
                                 const net::RingConstants& configured = {}) {
  return upgrade::TranslateRing(upgrade::DecodeRing1a(RingFile1a(cluster)).value(), configured);
}

net::Ring Translated(const OldCluster& cluster, const net::RingConstants& configured = {}) {
  const Result<net::RingState> state = Translate(cluster, configured);
  REQUIRE(state.status().ToString() == "ok");
  const std::string bytes = net::EncodeRingState(*state);
  REQUIRE(net::DecodeRingState(bytes).status().ToString() == "ok");
  REQUIRE_FALSE(upgrade::DecodeRing1a(bytes));
  return *state->committed;
}

TEST_CASE("a converted cluster with no more nodes than replicas moves nothing") {
  const unsigned nodes = GENERATE(1u, 2u, 3u);
  const net::Ring ring = Translated({.nodes = nodes});
  CHECK_FALSE(ring.change);
  CHECK(ring.cluster_name == "words");
  CHECK(ring.replication_factor == 3);
  for (const net::Partition& partition : ring.partitions) REQUIRE(partition.owners.size() == nodes);
}

TEST_CASE("a converted cluster with more nodes than replicas reads all nodes until words moved") {
  const unsigned nodes = GENERATE(4u, 5u, 16u);
  const unsigned replicas = GENERATE(1u, 2u, 3u);
  const net::Ring ring = Translated({.nodes = nodes, .replicas = replicas});
  CHECK(ring.replication_factor == replicas);
  CHECK(net::QuorumsOf(ring, nodes).reads == nodes);
  for (const net::Partition& partition : ring.partitions) {
    REQUIRE(net::OwnersFor(partition).read.size() == nodes);
    REQUIRE(partition.targets.size() == replicas);
  }
}

TEST_CASE("a node that was joining at the upgrade becomes a member whose words are read") {
  const net::Ring ring = Translated({.nodes = 3, .last_node_joining = true});
  CHECK(ring.members.back().state == net::MemberState::kActive);
  CHECK(net::QuorumsOf(ring, 3).reads == 3);
}

TEST_CASE("the ring converted from a later epoch outranks the successors of an earlier one") {
  CHECK(Translated({.epoch = 21}).epoch > Translated({.epoch = 20}).epoch + 900);
}

TEST_CASE("a converted ring takes quorums, grace and lexicon from the configuration, and no more") {
  net::RingConstants configured;
  configured.replication_factor = configured.write_quorum = 5;
  configured.read_quorum = 1;
  configured.partitions = 256;
  configured.tombstone_grace_ms = net::kHourMs;
  configured.lexicon = "abc";
  const net::Ring ring = Translated({}, configured);
  CHECK(ring.replication_factor == 3);
  CHECK(ring.read_quorum == 1);
  CHECK(ring.write_quorum == 3);
  CHECK(ring.tombstone_grace_ms == net::kHourMs);
  CHECK(ring.lexicon == "abc");
  CHECK(ring.partitions == Translated({}).partitions);
}

TEST_CASE("a cluster of more than 16 nodes is refused with what to do instead") {
  const Status status = Translate({.nodes = 17}).status();
  CHECK(status.code() == StatusCode::kInvalidArgument);
  CHECK(status.message().find("trifecta dump") != std::string::npos);
}

}  // namespace
}  // namespace trifecta::test
