#include "daemon/replication/set_search.h"

#include <algorithm>
#include <map>

#include "daemon/replication/quorum_scan.h"
#include "storage/base/item.h"
#include "storage/search/ranker.h"
#include "tests/daemon/replication/collection_fixture.h"
#include "tests/net/ring/ring_samples.h"

namespace trifecta::replication {
namespace {

std::string SetKey(std::string_view id) { return StrCat(LeadOfWords("towns", 0), id); }

storage::SearchPlan SetPlan(std::string_view typed, size_t limit = 2, unsigned typos = 0,
                            std::vector<storage::TagFilter> filters = {}) {
  const storage::TermQuery query{*storage::ItemQuery::Parse(typed, std::move(filters)), {typos}};
  return {SetKey(""), query, {}, limit, true};
}

// Six nodes. The ids that begin with "a", "b" and so on each have a partition.
struct ReplicaSets {
  void Place(const std::vector<std::vector<NodeNumber>>& sets) {
    std::vector<std::string> borders;
    for (size_t i = 1; i < sets.size(); ++i)
      borders.push_back(SetKey(std::string(1, static_cast<char>('a' + i))));
    ring = net::SplitAt(ring, borders);
    borders.insert(borders.begin(), SetKey(""));
    for (size_t i = 0; i < sets.size(); ++i) PartitionOf(borders[i]).owners = sets[i];
    cluster.InstallEverywhere(ring);
  }
  net::Partition& PartitionOf(std::string_view key) {
    return ring.partitions[ring.PartitionOf(key)];
  }

  WordState Item(uint64_t weight, const std::string& text = "York",
                 const std::string& tag = "a=1") {
    return WordState::Added({++time, 1}, weight,
                            EncodeItem({.id = {}, .text = text, .tags = {tag}}));
  }
  void Put(const NodeSet& nodes, std::string_view id, const WordState& state) {
    Hold(&cluster, nodes, SetKey(id), state);
  }
  void Add(std::string_view id, uint64_t weight) {
    const std::vector<NodeNumber>& owners = PartitionOf(SetKey(id)).owners;
    Put({owners.begin(), owners.end()}, id, Item(weight));
  }

  // The ids of the best two, or "fallback".
  std::string Ids(NodeNumber coordinator = 1, Consistency consistency = Consistency::kQuorum) {
    calls.clear();
    cluster.fate_of = [this](const MiniCluster::Flight& flight) {
      calls.emplace_back(*KindOf(flight.call.request), flight.call.to);
      request = flight.call.request;
      return cluster.node(flight.call.to).fate;
    };
    const auto page = cluster.SearchBySets(coordinator, SetPlan("york"), consistency);
    if (!page) return "fallback";
    std::string ids;
    for (size_t i = 0; i < page->size(); ++i) ids += TextOf(page->word(i));
    return ids;
  }

  using Calls = std::vector<std::pair<RequestKind, NodeNumber>>;
  static constexpr RequestKind kSearch = RequestKind::kSearch, kChanges = RequestKind::kChanges;

  ReplicaSets() {
    for (NodeNumber node = 1; node <= cluster.size(); ++node) cluster.node(node).zone = "";
  }

  MiniCluster cluster{{6, 8, 3, {}}};
  net::Ring ring = *cluster.node(1).ring;
  uint64_t time = 0;
  Calls calls;          // of the last search
  std::string request;  // of its last call
};

TEST_CASE_METHOD(ReplicaSets, "Each replica set is searched once and confirmed once") {
  Place({{1, 2, 3}, {4, 5, 6}, {3, 2, 1}, {6, 5, 4}});
  Add("a", 1);
  Add("b", 2);
  Add("c", 3);
  Add("d", 4);
  CHECK(Ids() == "dc");
  CHECK(calls == Calls{{kSearch, 4}, {kChanges, 2}, {kChanges, 5}});
  CHECK(Ids(1, Consistency::kOne) == "dc");
  CHECK(calls == Calls{{kSearch, 4}});
  CHECK(Ids(1, Consistency::kAll) == "fallback");
  CHECK(calls.empty());
}

TEST_CASE_METHOD(ReplicaSets, "The coordinators outside a set each have a searcher of their own") {
  Place({{5, 2, 3}});
  Add("a", 1);
  NodeSet searchers;
  for (const NodeNumber coordinator : NodeSet{1, 4, 6}) {
    CHECK(Ids(coordinator) == "a");
    searchers.insert(calls.at(0).second);
  }
  CHECK(searchers == NodeSet{2, 3, 5});
}

TEST_CASE_METHOD(ReplicaSets, "A node in two sets searches both, unless it is paused or dead") {
  Place({{2, 3, 4}, {4, 5, 6}});
  const auto roles = [this](const std::vector<NodeNumber>& paused) {
    std::string text;
    for (const SearchShare& share :
         CoverBySets(*cluster.ViewOf(1), PartitionsToSearch(ring, SetPlan("")),
                     Consistency::kQuorum, paused)) {
      text += StrCat(share.searcher, "/", share.witness, " ");
    }
    return text;
  };
  CHECK(roles({}) == "4/2 4/5 ");
  CHECK(roles({4}) == "2/3 5/6 ");
  cluster.node(4).live = false;
  CHECK(roles({}) == "2/3 5/6 ");
  CHECK(roles({5}).empty());
}

TEST_CASE_METHOD(ReplicaSets, "A searcher returns only its own entries that can enter the page") {
  Place({{1, 2, 4}, {4, 5, 6}});
  Add("a1", 9);
  Add("a2", 7);
  const uint64_t weight = GENERATE(6, 8);
  Add("b", weight);
  CHECK(Ids(1, Consistency::kOne) == (weight > 7 ? "a1b" : "a1a2"));
  const NodeNumber node = GENERATE(4, 5);
  const std::string_view bytes = request;
  std::vector<std::string> replies;
  cluster.node(node).replica->Answer(cluster.node(node).ring, node, {&bytes, 1}, &replies);
  ReplyHead head;
  SearchReply reply;
  REQUIRE(Decode(replies.at(0), &head, &reply).ok());
  CHECK(reply.page.size() == (weight > 7 ? 1 : 0));
}

TEST_CASE_METHOD(ReplicaSets, "What a former replica has kept neither shows nor hides a result") {
  Place({{1, 2, 3}, {4, 5, 6}});
  Add("a", 9);
  Add("b", 5);
  Put({4}, "a1", Item(8));
  CHECK(Ids() == "ab");
  Put({4}, "a2", Item(7));
  CHECK(Ids() == "fallback");
}

TEST_CASE_METHOD(ReplicaSets, "A write in flight matters only if it would change the page") {
  Place({{1, 2, 3}});
  Add("a", 9);
  Add("b", 7);
  Add("c", 1);
  const NodeNumber coordinator = GENERATE(1, 4);
  std::string expected = "fallback";
  SECTION("it has reached the searcher first") {
    Put({1}, "c", Item(8));
    expected = "ac";
  }
  SECTION("each replica lacks some, which stay off the page") {
    Put({1}, "d", Item(2));
    Put({2}, "c", Item(7));
    Put({2}, "e", Item(99, "Leeds"));
    Put({2}, "f", WordState({++time, 1}, true));
    Hold(&cluster, {2}, LeadOfWords("other", 0) + "a", Item(99));
    expected = "ab";
  }
  SECTION("it enters the page") { Put({2}, "c", Item(8)); }
  SECTION("it changes a weight") { Put({2}, "a", Item(1)); }
  SECTION("it changes a tag") { Put({2}, "a", Item(9, "York", "a=2")); }
  SECTION("it deletes a result") { Put({2}, "b", WordState({++time, 1}, true)); }
  cluster.InstallEverywhere(ring);  // as with every new view
  CHECK(Ids(coordinator) == expected);
}

TEST_CASE_METHOD(ReplicaSets, "A witness that no longer remembers a difference confirms nothing") {
  Place({{1, 2, 3}});
  SECTION("many writes have followed") {
    Put({2, 3}, "a", Item(9));
    for (size_t i = 0; i < kRecentChangesMax; ++i) Add("b", 1);
  }
  SECTION("it was a bulk write") {
    LargeEntries(SetKey("a"), kRecentChangesMax + 1).StoreOn(&cluster, {2, 3});
  }
  SECTION("it has counted the partition again") {
    Put({2, 3}, "a", Item(9, "Leeds"));
    cluster.node(2).digests->Forget({});
    cluster.Install(2, ring);
  }
  CHECK(Ids() == "fallback");
}

TEST_CASE_METHOD(ReplicaSets, "A searcher or witness that cannot vouch for its data is not used") {
  Place({{1, 2, 3}, {4, 5, 6}});
  Add("b", 1);
  REQUIRE(Ids() == "b");
  MiniNode& node = cluster.node(GENERATE(1, 2, 4, 5));
  SECTION("it has lost entries") { node.lost->Set({{SetKey("a"), SetKey("c")}}); }
  SECTION("it is counting") { node.digests->Forget({}); }
  SECTION("it has another ring") {
    ++ring.epoch;
    for (net::Partition& partition : ring.partitions) partition.changed = ring.epoch;
    cluster.Install(node.number, ring);
  }
  CHECK(Ids() == "fallback");
}

TEST_CASE_METHOD(ReplicaSets,
                 "An unreachable or silent replica leaves the search to another route") {
  Place({{4, 5, 6}});
  const NodeNumber node = GENERATE(4, 5);
  cluster.node(node).fate = GENERATE(Fate::kRefuse, Fate::kLoseRequest);
  const Millis began = cluster.now();
  CHECK(Ids() == "fallback");
  if (node == 4) CHECK(cluster.now() - began <= kSearcherPatience);
}

TEST_CASE_METHOD(ReplicaSets, "Before protocol 3, no search goes by replica sets") {
  Place({{1, 2, 3}, {1, 2, 4}});
  ring.protocol = 2;
  cluster.InstallEverywhere(ring);
  Add("a", 1);
  Add("b", 2);
  CHECK(Ids(4) == "fallback");
  CHECK(Ids() == "fallback");
  CHECK(calls.empty());
}

TEST_CASE_METHOD(ReplicaSets, "One call confirms a hundred partitions") {
  std::vector<std::string> borders;
  for (int i = 100; i < 200; ++i) borders.push_back(SetKey(StrCat(i)));
  Place({{1, 2, 3}});
  ring = net::SplitAt(ring, borders);
  cluster.InstallEverywhere(ring);
  Add("150", 1);
  CHECK(Ids() == "150");
  CHECK(calls == Calls{{kChanges, 2}});
}

// Four partitions on five or six nodes, with writes that miss replicas, and moves.
class ChangingSets : ReplicaSets {
 public:
  explicit ChangingSets(uint64_t seed) : random_(seed), nodes_(5 + seed % 2) {
    Place({AnySet(), AnySet(), AnySet(), AnySet()});
    for (int i = 0; i < 20; ++i) Write();
    Repair();
  }

  void Change() {
    if (random_.Below(3) == 0) Repair();
    random_.Below(3) == 0 ? Move() : Write();
  }

  // Compares each page of a search with a scan, and counts those that the route has settled.
  void CheckPages(size_t* settled, size_t* unsettled) {
    storage::SearchPlan plan = AnyPlan();
    MiniNode& down = cluster.node(AnySet()[0]);
    if (random_.Below(3) == 0) {
      down.fate = Fate::kRefuse;
      down.live = random_.Below(4) == 0;
    }
    const std::vector<storage::SortKey> ranks = Scan(plan);
    for (size_t first = 0; first <= ranks.size(); first += plan.limit) {
      if (first > 0) plan.after = storage::Cursor::At(ranks[first - 1]);
      const auto page = cluster.SearchBySets(AnySet()[0], plan);
      ++*(page ? settled : unsettled);
      if (!page) continue;
      REQUIRE(page->size() == std::min(plan.limit, ranks.size() - first));
      for (size_t i = 0; i < page->size(); ++i) {
        REQUIRE(page->word(i) == ranks[first + i].key);
        const WordState& newest = newest_.at(std::string(page->word(i)));
        REQUIRE(page->state(i).weight == newest.weight);
        if (plan.values) REQUIRE(page->state(i).value == newest.value);
      }
    }
    down.fate = Fate::kDeliver;
    down.live = true;
  }

 private:
  std::string Any(const std::vector<std::string>& texts) {
    return texts[random_.Below(texts.size())];
  }
  std::string AnyKey() { return SetKey(StrCat(Any({"a", "b", "c", "d", "B"}), random_.Below(4))); }
  std::vector<NodeNumber> AnySet() {
    std::vector<NodeNumber> nodes = {1, 2, 3, 4, 5, 6};
    nodes.resize(nodes_);
    random_.Shuffle(&nodes);
    nodes.resize(3);
    return nodes;
  }
  storage::SearchPlan AnyPlan() {
    const size_t limit = 1 + random_.Below(6);
    if (random_.Below(4) == 0)
      return {SetKey(Any({"", "b"})), storage::PrefixQuery{true}, {}, limit};
    std::vector<storage::TagFilter> filters(random_.Below(2), storage::TagFilter(1, "a=1"));
    const auto typos = static_cast<unsigned>(random_.Below(2));
    return SetPlan(Any({"", "y", "york", "leeds"}), limit, typos, std::move(filters));
  }

  void Write() {
    const std::string key = AnyKey(), tag = Any({"a=1", "a=2"});
    const std::string text = Any({"York", "New York", "Yolk", "Leeds"});
    WordState& state = newest_[key];
    if (const uint64_t kind = random_.Below(5); kind == 0) {
      state = WordState({++time, 1}, true);
    } else if (kind == 1 && !state.value.empty()) {
      ++state.weight;
    } else {
      state = Item(random_.Below(4), text, tag);
    }
    const net::OwnerSets sets = net::OwnersFor(PartitionOf(key));
    for (const std::span<const NodeNumber> set : {sets.write, sets.also_write}) {
      if (set.empty()) continue;
      const size_t missed = random_.Below(3);
      Hold(&cluster, {set[(missed + 1) % 3], set[(missed + 2) % 3]}, key, state);
    }
  }

  void Repair() {
    for (const auto& [key, state] : newest_) {
      const std::vector<NodeNumber> nodes = net::PreferenceList(PartitionOf(key));
      Hold(&cluster, {nodes.begin(), nodes.end()}, key, state);
    }
  }

  // Advances one partition's move. Former replicas keep their entries.
  void Move() {
    using enum net::MoveStep;
    net::Partition& partition = PartitionOf(AnyKey());
    if (partition.step == kNone) {
      partition.targets = AnySet();
      partition.step = kStreaming;
    } else if (partition.step == kStreaming) {
      Repair();
      partition.step = kWriteBothReadNew;
    } else {
      partition.owners = std::exchange(partition.targets, {});
      partition.step = kNone;
    }
    partition.changed = ++ring.epoch;
    cluster.InstallEverywhere(ring);
  }

  std::vector<storage::SortKey> Scan(const storage::SearchPlan& plan) const {
    storage::Ranker ranker(&plan);
    std::vector<storage::SortKey> ranks;
    for (const auto& [key, state] : newest_) {
      if (state.tombstone) continue;
      if (const auto rank = ranker.KeyOf(key, state); rank.matches()) ranks.push_back(rank);
    }
    std::ranges::sort(ranks, storage::ComesFirst);
    return ranks;
  }

  Random random_;
  const size_t nodes_;
  std::map<std::string, WordState> newest_;
};

TEST_CASE("Confirmed pages equal a full scan, through missed writes, moves and dead nodes") {
  size_t settled = 0, unsettled = 0;
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    ChangingSets sets(seed);
    for (int round = 0; round < 40; ++round) {
      CAPTURE(seed, round);
      sets.Change();
      sets.CheckPages(&settled, &unsettled);
    }
  }
  CHECK(settled > 2 * unsettled);
  CHECK(unsettled > 50);
}

}  // namespace
}  // namespace trifecta::replication
