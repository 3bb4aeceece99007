// What a cluster costs, and how even it is, by the number of nodes: membership, the claim, the ring
// document, and how many nodes a search asks, with the planner of divisions and moves, the steps of
// each change, and the search's own choice of nodes. The tables are hidden, as they take minutes;
// `./dev sim scale` prints them.
#include <algorithm>
#include <cstdio>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "daemon/search/search_operation.h"
#include "daemon/topology/ring_shaper.h"
#include "net/ring/claim.h"
#include "net/ring/former_rings.h"
#include "net/ring/preference.h"
#include "net/ring/ring_change.h"
#include "storage/base/random.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "tests/net/ring/count_moves.h"
#include "tests/net/ring/ring_samples.h"
#include "tests/sim/membership_world.h"
#include "tests/support/catch.h"
#include "tests/support/search_options.h"

namespace trifecta::sim {
namespace {

using net::Liveness;

constexpr Millis kStep = 10;
constexpr Millis kLimit = 300'000;
constexpr Millis kQuiet = 60'000;

struct Row {
  size_t nodes = 0;
  Millis join = 0;      // from the start of all at once until all know all
  double messages = 0;  // a node and second, when nothing happens
  double bytes = 0;     // the same
  double bytes_of_busiest = 0;
  Millis spread = 0;     // of a change, to all
  Millis suspected = 0;  // from a crash until some node knows
  Millis dead = 0;       // until all know
};

Millis TimeUntil(MembershipWorld& world, const std::function<bool()>& done) {
  const Millis began = world.network().now();
  REQUIRE(world.network().RunUntilHolds(kLimit, kStep, done));
  return world.network().now() - began;
}

void MeasureTraffic(MembershipWorld& world, Row* row) {
  std::vector<Traffic> before;
  for (NodeIndex node = 0; node < world.size(); ++node) {
    before.push_back(world.network().sent(node));
  }
  world.network().RunFor(kQuiet);
  const double node_seconds = static_cast<double>(world.size() * kQuiet) / 1'000;
  for (NodeIndex node = 0; node < world.size(); ++node) {
    const Traffic& after = world.network().sent(node);
    const auto bytes = static_cast<double>(after.bytes - before[node].bytes);
    row->messages += static_cast<double>(after.messages - before[node].messages) / node_seconds;
    row->bytes += bytes / node_seconds;
    row->bytes_of_busiest = std::max(row->bytes_of_busiest, bytes * 1'000 / kQuiet);
  }
}

bool AnySees(MembershipWorld& world, NodeIndex subject, Liveness liveness) {
  for (NodeIndex viewer = 0; viewer < world.size(); ++viewer) {
    if (world.network().running(viewer) && world.Seen(viewer, subject) == liveness) return true;
  }
  return false;
}

Row Measure(size_t nodes) {
  Row row;
  row.nodes = nodes;
  MembershipWorld world(nodes, net::kLanOptions);
  for (NodeIndex node = 0; node < nodes; ++node) world.Add({0, 1, 2});
  for (NodeIndex node = 0; node < nodes; ++node) world.Start(node);
  row.join = TimeUntil(world, [&] { return world.AllAgree(); });
  world.network().RunFor(30'000);
  MeasureTraffic(world, &row);

  constexpr int kRounds = 5;
  for (int round = 0; round < kRounds; ++round) {
    const NodeIndex leaver = nodes - 1 - round, victim = leaver - kRounds + (nodes < 12 ? 1 : 0);
    world.Leave(leaver);
    row.spread += TimeUntil(world, [&] { return world.AllSee(leaver, Liveness::kLeft); }) / kRounds;
    world.Crash(leaver);
    world.Start(leaver);
    world.network().RunFor(20'000);
    world.Crash(victim);
    const Millis suspected =
        TimeUntil(world, [&] { return AnySees(world, victim, Liveness::kSuspect); });
    row.suspected += suspected / kRounds;
    row.dead +=
        (suspected + TimeUntil(world, [&] { return world.AllSee(victim, Liveness::kDead); })) /
        kRounds;
    world.Start(victim);
    world.network().RunFor(20'000);
  }
  CHECK(world.false_deaths() == 0);
  return row;
}

TEST_CASE("what membership costs grows with the logarithm of the nodes at most", "[.][scale]") {
  std::printf("%6s %8s %11s %10s %13s %10s %11s %8s\n", "nodes", "join s", "messages/s", "bytes/s",
              "busiest B/s", "spread s", "suspected s", "dead s");
  std::vector<Row> rows;
  for (const size_t nodes : {10, 100, 1'000}) {
    rows.push_back(Measure(nodes));
    const Row& row = rows.back();
    const auto seconds = [](Millis time) { return static_cast<double>(time) / 1'000; };
    std::printf("%6zu %8.2f %11.2f %10.0f %13.0f %10.2f %11.2f %8.2f\n", row.nodes,
                seconds(row.join), row.messages, row.bytes, row.bytes_of_busiest,
                seconds(row.spread), seconds(row.suspected), seconds(row.dead));
    std::fflush(stdout);
  }
  CHECK(rows.back().messages < 1.5 * rows.front().messages);
  CHECK(rows.back().bytes < 3 * rows.front().bytes);
  CHECK(rows.back().spread < 1'000);
  CHECK(rows.back().dead < 6 * rows.front().dead);
}

using net::Claimant;
using net::NodeNumber;
using net::OwnerLists;

constexpr size_t kPartitions = 4'096;
constexpr unsigned kCopies = 3;
constexpr size_t kZones = 5;

std::vector<Claimant> Claimants(size_t nodes) {
  std::vector<Claimant> claimants;
  for (size_t i = 0; i < nodes; ++i) {
    claimants.push_back({static_cast<NodeNumber>(i + 1), "z" + std::to_string(i % kZones)});
  }
  return claimants;
}

double ShareOfFullest(const OwnerLists& lists, size_t nodes) {
  std::vector<size_t> held(nodes + 1);
  for (const std::vector<NodeNumber>& owners : lists) {
    for (const NodeNumber owner : owners) ++held[owner];
  }
  const double mean = static_cast<double>(kPartitions * kCopies) / static_cast<double>(nodes);
  return static_cast<double>(*std::max_element(held.begin(), held.end())) / mean;
}

// A ring as it is after `nodes` have joined.
net::Ring RingOf(size_t nodes, Random* random) {
  net::RingConstants constants{"sample", RandomId(random), kPartitions};
  net::Ring ring = *net::FoundRing(constants, {constants.cluster_id, "10.0.0.1:8000", "z0"});
  for (size_t i = 1; i < nodes; ++i) {
    ring.members.push_back({RandomId(random), static_cast<NodeNumber>(i + 1),
                            net::MemberState::kActive, "10.0.0." + std::to_string(i) + ":8000",
                            "z" + std::to_string(i % kZones)});
  }
  OwnerLists owners = net::Claim(Claimants(nodes), OwnerLists(kPartitions), kCopies);
  for (size_t i = 0; i < kPartitions; ++i) ring.partitions[i].owners = std::move(owners[i]);
  return ring;
}

TEST_CASE("what a node is sent of a ring document grows with what changes, not with the document",
          "[.][scale]") {
  std::printf("%6s %15s %22s %16s\n", "nodes", "document bytes", "sent, on average",
              "documents a join");
  for (const size_t nodes : {10, 100, 1'000}) {
    Random random(nodes);
    const net::Ring ring = RingOf(nodes, &random);
    size_t documents = 0, sent = 0;
    net::Ring before = ring;
    const auto note = [&](const net::Ring& next) {
      const net::RingDifference difference = net::DifferenceOf(before, next);
      sent += difference.bytes.size();
      ++documents;
      before = next;
    };
    net::Ring next = *net::BeginJoin(ring, {RandomId(&random), "new:8000", "z0"});
    note(next);
    net::RunOperation(next, note);
    const size_t whole = EncodeRing(before).size();
    std::printf("%6zu %15zu %22zu %16zu\n", nodes, whole, sent / documents, documents);
    CHECK(sent / documents < 10'000);
  }
}

TEST_CASE("shares stay even, and a join moves little more than its share, however many nodes",
          "[.][scale]") {
  std::printf("%6s %17s %14s %9s\n", "nodes", "fullest / mean", "moved by join", "its share");
  for (const size_t nodes : {10, 100, 1'000}) {
    const OwnerLists before = net::Claim(Claimants(nodes - 1), OwnerLists(kPartitions), kCopies);
    const OwnerLists after = net::Claim(Claimants(nodes), before, kCopies);
    const double share = static_cast<double>(kPartitions * kCopies) / static_cast<double>(nodes);
    const auto moved = static_cast<double>(net::CountMoves(before, after));
    std::printf("%6zu %17.3f %14.0f %9.1f\n", nodes, ShareOfFullest(after, nodes), moved, share);
    CHECK(ShareOfFullest(after, nodes) < 1.15);
    CHECK(moved < 1.1 * share + 1);
  }
}

}  // namespace

namespace {

using net::NodeNumber;
using net::OwnerLists;

constexpr std::string_view kSite = "https://www.example.org/";

enum class WordSet { kPhrases, kUrls, kCodes };

// A letter, as often as letters begin English words, or follow in them.
char Letter(Random* random, bool first) {
  static constexpr std::string_view kFirst =
      "ttttttttaaaaaaooooiiiisssswwwccccbbbbppphhhffmmmddrreellnnguvyjkq";
  static constexpr std::string_view kNext =
      "eeeeeeeetttttaaaaooooiiiinnnnssshhhrrrrddlllluucccmmwfgypbvk";
  const std::string_view letters = first ? kFirst : kNext;
  return letters[random->Below(letters.size())];
}

// A phrase of one to three made words; some phrases begin with a capital or an accent.
std::string Phrase(Random* random) {
  std::string phrase;
  const uint64_t words = 1 + random->Below(3);
  for (uint64_t i = 0; i < words; ++i) {
    if (i > 0) phrase += ' ';
    const uint64_t letters = 2 + random->Below(6);
    for (uint64_t k = 0; k < letters; ++k) phrase += Letter(random, k == 0);
  }
  const uint64_t kind = random->Below(100);
  if (kind < 5) phrase[0] = static_cast<char>(phrase[0] - ('a' - 'A'));
  if (kind == 5) phrase.replace(0, 1, "é");
  return phrase;
}

std::string Code(Random* random) {
  static constexpr std::string_view kDigits =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  std::string code(7, ' ');
  for (char& digit : code) digit = kDigits[random->Below(kDigits.size())];
  return code;
}

// Distinct, in order.
std::vector<std::string> MakeWords(WordSet set, size_t count) {
  Random random(1);
  std::set<std::string> words;
  while (words.size() < count) {
    std::string word = set == WordSet::kCodes ? Code(&random) : Phrase(&random);
    words.insert(set == WordSet::kUrls ? StrCat(kSite, word) : std::move(word));
  }
  return {words.begin(), words.end()};
}

// A cluster by its ring alone: owners tell the planner what they would hold, and each document that
// it proposes is agreed on.
class SpreadCluster {
 public:
  SpreadCluster(uint16_t nodes, size_t zones, std::vector<std::string> words)
      : zones_(zones), words_(std::move(words)), ring_(*net::FoundRing(Constants(), Member(1))) {
    for (uint16_t n = 2; n <= nodes; ++n) Join(n);
  }

  void Join(uint16_t n) { Run(*net::BeginJoin(ring_, Member(n))); }
  void Leave(uint16_t n) { Run(*net::BeginLeave(ring_, net::SampleId(n))); }

  // Until nothing has been proposed for a minute.
  void Settle() {
    constexpr net::Millis kSecond = 1'000;
    shaper_.OnRing(std::make_shared<const net::Ring>(ring_));
    for (net::Millis quiet_since = now_; now_ < quiet_since + kQuiet; now_ += kSecond) {
      shaper_.Note(Loads(), ring_.epoch);
      std::optional<net::Ring> next = shaper_.Next(true, now_);
      if (!next) continue;
      REQUIRE(++documents_ < 1'000);
      quiet_since = now_;
      if (next->change) {
        Run(std::move(*next));
      } else {
        ring_ = std::move(*next);
      }
      shaper_.OnRing(std::make_shared<const net::Ring>(ring_));
    }
  }

  // The share of all copies of words that has moved since the last call.
  double TakeMoved() { return std::exchange(moved_, 0) / (3.0 * kBytes); }

  // The fullest node, of the mean.
  double Fullest() const {
    std::map<NodeNumber, double> held;
    double all = 0, most = 0;
    for (const net::Partition& partition : ring_.partitions) {
      for (const NodeNumber owner : partition.owners) {
        most = std::max(most, held[owner] += static_cast<double>(partition.bytes));
        all += static_cast<double>(partition.bytes);
      }
    }
    return most * static_cast<double>(held.size()) / all;
  }

  // The nodes that a search for the first `letters` of a word asks, on average over words and over
  // the nodes that are asked for it.
  double NodesAsked(size_t letters, bool fold) const {
    replication::ClusterView view;
    view.ring = std::make_shared<const net::Ring>(ring_);
    for (const net::Member& member : ring_.members) {
      if (member.state == net::MemberState::kLeft) continue;
      view.nodes.push_back({member.number, member.id, member.address, member.zone, true, 0});
    }
    constexpr size_t kSearches = 300;
    Random random(2);
    size_t asked = 0;
    for (size_t i = 0; i < kSearches; ++i) {
      const std::string& word = words_[random.Below(words_.size())];
      size_t size = word.starts_with(kSite) ? kSite.size() : 0;
      for (size_t taken = 0; size < word.size(); ++size) {
        const bool begins = (word[size] & 0xc0) != 0x80;
        if (begins && taken++ == letters) break;
      }
      storage::SearchOptions options;
      options.prefix = std::string_view(word).substr(0, size);
      options.fold = fold;
      options.order = storage::Order::kRanked;
      const auto from = std::make_shared<replication::ClusterView>(view);
      from->self = view.nodes[random.Below(view.nodes.size())].number;
      from->Finish();
      replication::SearchOperation search(options, false, replication::Consistency::kQuorum, 1'000);
      replication::Actions actions;
      search.Start(from, 0, &actions);
      std::set<NodeNumber> nodes;
      for (const replication::Call& call : actions.calls) nodes.insert(call.to);
      asked += nodes.size();
    }
    return static_cast<double>(asked) / kSearches;
  }

 private:
  // So much that no partition is too small or too large to be divided for its size alone.
  static constexpr double kBytes = double{uint64_t{8} << 30};

  static net::RingConstants Constants() { return net::SampleConstants(64); }
  net::NewMember Member(uint16_t n) const {
    return {net::SampleId(n), StrCat("10.0.", n / 256, ".", n % 256, ":8000"),
            StrCat("z", n % zones_)};
  }

  void Run(net::Ring change) {
    for (const net::Partition& partition : change.partitions) {
      for (const NodeNumber target : partition.targets) {
        if (net::Contains(partition.owners, target)) continue;
        moved_ += static_cast<double>(partition.bytes);
      }
    }
    ring_ = net::RunOperation(std::move(change));
  }

  size_t PlaceOf(std::string_view place) const {
    return static_cast<size_t>(std::lower_bound(words_.begin(), words_.end(), place) -
                               words_.begin());
  }

  std::vector<replication::PartitionLoad> Loads() const {
    std::vector<replication::PartitionLoad> loads;
    for (size_t at = 0; at < ring_.order.size(); ++at) {
      const size_t from = PlaceOf(ring_.partitions[ring_.order[at]].begin);
      const size_t to = at + 1 < ring_.order.size()
                            ? PlaceOf(ring_.partitions[ring_.order[at + 1]].begin)
                            : words_.size();
      const double part = static_cast<double>(to - from) / static_cast<double>(words_.size());
      loads.push_back({ring_.order[at], static_cast<uint64_t>(part * kBytes), "", false});
      if (to - from > 1) loads.back().middle = words_[(from + to) / 2];
    }
    return loads;
  }

  const size_t zones_;
  const std::vector<std::string> words_;
  net::Ring ring_;
  replication::RingShaper shaper_{replication::ShapeOptions{}};
  net::Millis now_ = 0;
  int documents_ = 0;
  double moved_ = 0;
};

}  // namespace

TEST_CASE("a search asks few of 100 nodes, since neighbouring words lie together") {
  for (const WordSet set : {WordSet::kPhrases, WordSet::kUrls, WordSet::kCodes}) {
    for (const size_t zones : {1, 3}) {
      SpreadCluster cluster(100, zones, MakeWords(set, 20'000));
      cluster.Settle();
      INFO("set " << static_cast<int>(set) << ", zones " << zones);
      CHECK(cluster.Fullest() <= 1.2);
      CHECK(cluster.NodesAsked(1, false) < 9);
      // Any punctuation may precede each folded letter, and it lies between digits and letters.
      CHECK(cluster.NodesAsked(3, true) < 15);
    }
  }
}

TEST_CASE("as nodes join and leave the load stays even, few copies move, and searches ask few") {
  SpreadCluster cluster(20, 3, MakeWords(WordSet::kPhrases, 20'000));
  cluster.Settle();
  cluster.TakeMoved();
  double share = 0;
  for (uint16_t n = 21; n <= 40; ++n) {
    cluster.Join(n);
    cluster.Settle();
    share += 1.0 / n;
    INFO(n << " nodes");
    CHECK(cluster.Fullest() <= 1.2);
  }
  for (uint16_t n = 1; n <= 10; ++n) {
    cluster.Leave(n);
    cluster.Settle();
    share += 1.0 / (41 - n);
    INFO(40 - n << " nodes");
    CHECK(cluster.Fullest() <= 1.2);
  }
  CHECK(cluster.TakeMoved() < 1.25 * share);
  CHECK(cluster.NodesAsked(1, false) < 7);
  CHECK(cluster.NodesAsked(3, true) < 9);
}

TEST_CASE("nodes that a search asks, and the fullest node, as a table", "[.][scale]") {
  std::printf("%6s %8s | %13s %9s %16s\n", "nodes", "words", "fullest/mean", "1 letter",
              "3 letters, fold");
  for (const uint16_t nodes : {5, 20, 100, 1'000}) {
    for (const auto& [name, set] : {std::pair{"phrases", WordSet::kPhrases},
                                    {"urls", WordSet::kUrls},
                                    {"codes", WordSet::kCodes}}) {
      SpreadCluster cluster(nodes, 5, MakeWords(set, 200'000));
      cluster.Settle();
      std::printf("%6u %8s | %13.2f %9.1f %16.1f\n", nodes, name, cluster.Fullest(),
                  cluster.NodesAsked(1, false), cluster.NodesAsked(3, true));
    }
  }
}

}  // namespace trifecta::sim
