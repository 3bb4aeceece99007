#include "daemon/search/set_search.h"

#include <algorithm>
#include <map>

#include "daemon/search/quorum_scan.h"
#include "storage/base/item.h"
#include "storage/query/ranker.h"
#include "tests/daemon/replication/collection_fixture.h"
#include "tests/daemon/replication/routed_cluster.h"
#include "tests/net/ring/ring_samples.h"
#include "tests/support/fake_store.h"

namespace trifecta::replication {
namespace {

std::string SetKey(std::string_view id) { return StrCat(LeadOfWords("towns", 0), id); }

storage::SearchPlan SetPlan(std::string_view typed, size_t limit = 2, unsigned typos = 0,
                            std::vector<storage::Clause> filters = {}) {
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
    trifecta::Item item{.id = {}, .text = text, .tags = {tag}};
    if (++time % 5 > 0) item.Set(kNumbersMember, {StrCat("n=", time % 4)});
    return WordState::Added({time, 1}, weight, EncodeItem(item));
  }
  void Put(const NodeSet& nodes, std::string_view id, const WordState& state) {
    Hold(&cluster, nodes, SetKey(id), state);
  }
  void Add(std::string_view id, uint64_t weight) {
    const std::vector<NodeNumber>& owners = PartitionOf(SetKey(id)).owners;
    Put({owners.begin(), owners.end()}, id, Item(weight));
  }

  // The ids of the best two, after the route unless that is "sets".
  std::string Ids(NodeNumber coordinator = 1, Consistency consistency = Consistency::kQuorum) {
    const storage::Page page = routed.Search(coordinator, SetPlan("york"), {consistency}).page;
    std::string ids = routed.route == "sets" ? "" : routed.route + " ";
    for (size_t i = 0; i < page.size(); ++i) ids += TextOf(page.word(i));
    return ids;
  }

  // The total and the commonest tag.
  std::string Counts(NodeNumber coordinator = 1, Consistency consistency = Consistency::kQuorum) {
    storage::SearchPlan plan = SetPlan("york", 2, 1);
    plan.count = std::make_shared<storage::CountRequest>(storage::CountRequest{{"a="}, 100, 1});
    const RoutedCluster::Outcome found = routed.Search(coordinator, plan, {consistency});
    REQUIRE(found.status.ok());
    const storage::MatchCounts& counts = *found.page.counts();
    REQUIRE(counts.tags.size() == 1);
    return StrCat(counts.total, counts.is_exhaustive() ? " " : "+ ", counts.tags[0].tag, ":",
                  counts.tags[0].count);
  }

  using Calls = RoutedCluster::Calls;
  static constexpr RequestKind kSearch = RequestKind::kSearch, kRound = RequestKind::kRound,
                               kFreshSearch = RequestKind::kFreshSearch;

  ReplicaSets() {
    for (NodeNumber node = 1; node <= cluster.size(); ++node) cluster.node(node).zone = "";
  }

  MiniCluster cluster{{6, 8, 3, {}}};
  net::Ring ring = *cluster.node(1).ring;
  uint64_t time = 0;
  RoutedCluster routed{&cluster};
  const Calls& calls = routed.calls;
};

TEST_CASE_METHOD(ReplicaSets, "Each replica set is searched once, after one round") {
  Place({{1, 2, 3}, {4, 5, 6}, {3, 2, 1}, {6, 5, 4}});
  Add("a", 1);
  Add("b", 2);
  Add("c", 3);
  Add("d", 4);
  CHECK(Ids() == "dc");
  CHECK(Ids() == "dc");  // without the first probes
  CHECK(calls == Calls{{kRound, 2}, {kFreshSearch, 4}, {kRound, 5}});
  CHECK(Ids(1, Consistency::kOne) == "dc");
  CHECK(calls == Calls{{kSearch, 4}});
  CHECK(Ids(1, Consistency::kAll) == "merge dc");
}

TEST_CASE_METHOD(ReplicaSets, "Pinned items are as fresh as the page, and cost a replica no call") {
  Place({{1, 2, 3}});
  Add("a", 1);
  Put({1, 2, 3}, "gone", Item(1, "Leeds"));
  Put({2, 3}, "gone", WordState({++time, 1}, true));
  Put({2, 3}, "p", Item(1, "Leeds"));
  storage::SearchPlan plan = SetPlan("york");
  plan.pins =
      std::make_shared<storage::PinRequest>(storage::PinRequest{{SetKey("gone"), SetKey("p")}});
  const auto check = [&](NodeNumber coordinator, Consistency consistency) {
    const storage::Page page = routed.Search(coordinator, plan, {consistency}).page;
    REQUIRE(page.size() == 2);
    CHECK(StrCat(TextOf(page.word(0)), TextOf(page.word(1))) == "pa");
  };
  check(GENERATE(NodeNumber{1}, NodeNumber{4}), GENERATE(Consistency::kQuorum, Consistency::kAll));
  for (int i = 0; i < 2; ++i) check(1, Consistency::kQuorum);
  CHECK(calls == Calls{{kRound, 2}});
}

TEST_CASE_METHOD(ReplicaSets, "Other nodes work within the request's budget") {
  const Consistency consistency =
      GENERATE(Consistency::kOne, Consistency::kQuorum, Consistency::kAll);
  Place({{4, 5, 6}});
  for (int id = 0; id < 30; ++id) Put({4, 5, 6}, StrCat("a", id), Item(1, std::string(1'000, 'x')));
  storage::SearchPlan plan = SetPlan("york");
  auto& budget = plan.deadline.budget = std::make_shared<storage::WorkBudget>(200'000);
  CHECK(routed.Search(1, plan, {consistency}).status.ok());
  CHECK(budget->spent() > 30'000);

  budget = std::make_shared<storage::WorkBudget>(200'000, 16);
  CHECK(routed.Search(1, plan, {consistency}).status.code() == StatusCode::kTimeout);
  CHECK(budget->is_exhausted());
}

TEST_CASE_METHOD(ReplicaSets,
                 "A search ends at a replica's page for which the node has no memory") {
  const Consistency consistency = GENERATE(Consistency::kOne, Consistency::kAll);
  Place({{4, 5, 6}});
  Add("a", 1);
  MemoryPool pool(0);
  MemoryClaim claim(&pool), other(&pool);
  REQUIRE(other.Grow(size_t{1} << 30));
  REQUIRE(claim.Grow(MemoryClaim::kFreeBytes));
  storage::SearchPlan plan = SetPlan("york");
  plan.deadline.budget = std::make_shared<storage::WorkBudget>(0, 1, nullptr, &claim);
  CHECK(routed.Search(1, plan, {consistency}).status.code() == StatusCode::kTimeout);
  CHECK(claim.is_refused());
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

TEST_CASE_METHOD(ReplicaSets, "A node in two sets searches both, unless it is excluded or dead") {
  Place({{2, 3, 4}, {4, 5, 6}});
  const auto roles = [this](const std::vector<NodeNumber>& excluded) {
    std::string text;
    for (const SearchShare& share :
         CoverBySets(*cluster.ViewOf(1), PartitionsToSearch(ring, SetPlan("")), excluded)) {
      text += StrCat(share.searcher, " ");
    }
    return text;
  };
  CHECK(roles({}) == "4 ");
  CHECK(roles({4}) == "2 5 ");
  cluster.node(4).live = false;
  CHECK(roles({}) == "2 5 ");
  CHECK(roles({5, 6}).empty());
}

TEST_CASE_METHOD(ReplicaSets, "A searcher returns only its own entries that can enter the page") {
  Place({{1, 2, 4}, {4, 5, 6}});
  Add("a1", 9);
  Add("a2", 7);
  const uint64_t weight = GENERATE(6, 8);
  Add("b", weight);
  CHECK(Ids(1, Consistency::kOne) == (weight > 7 ? "a1b" : "a1a2"));
  const NodeNumber node = GENERATE(4, 5);
  const std::string_view bytes = routed.last_request;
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
  CHECK(Ids() == "merge ab");
}

TEST_CASE_METHOD(ReplicaSets, "Every searcher first fetches the writes that it has missed") {
  Place({{1, 2, 3}, {4, 5, 6}});
  Add("a", 9);
  Add("b", 7);
  Put({2, 3}, "a", Item(1));
  Put({5, 6}, "c", Item(8));
  CHECK(Ids() == "cb");
}

TEST_CASE_METHOD(ReplicaSets, "A searcher catches up once for all attempts of a search") {
  Place({{4, 5, 6}});
  Add("a", 1);
  REQUIRE(Ids() == "a");
  storage::SearchPlan plan = SetPlan("yrok");
  std::get<storage::TermQuery>(plan.query).typos.automatic = true;
  CHECK(routed.Search(1, plan).page.size() == 1);
  CHECK(calls == Calls{{kFreshSearch, 4}, {kRound, 5}, {kFreshSearch, 4}});
}

TEST_CASE_METHOD(ReplicaSets, "A searcher keeps the staleness bound of its coordinator") {
  Place({{4, 5, 6}});
  routed.Boot(1, {}, 500);
  REQUIRE(Ids().empty());
  Put({5, 6}, "a", Item(1));
  routed.RunFor(400);
  CHECK(routed.Search(1, SetPlan("york"), {.is_bounded = true}).page.empty());
  routed.RunFor(100);
  CHECK(routed.Search(1, SetPlan("york"), {.is_bounded = true}).page.size() == 1);
}

TEST_CASE_METHOD(ReplicaSets, "A searcher that cannot vouch for its data is not used") {
  Place({{1, 2, 3}, {4, 5, 6}});
  Add("b", 1);
  MiniNode& node = cluster.node(GENERATE(1, 4));
  SECTION("it has lost entries") {
    node.lost->Set({{SetKey("a"), SetKey("c")}});
    CHECK(Ids(1, Consistency::kOne) == "merge b");
    routed.RunFor(200);
  }
  SECTION("it is counting") { node.digests->Forget({}); }
  SECTION("it has an older ring") {
    ++ring.epoch;
    for (net::Partition& partition : ring.partitions) partition.changed = ring.epoch;
    for (NodeNumber other = 1; other <= cluster.size(); ++other) {
      if (other != node.number) cluster.Install(other, ring);
    }
  }
  CHECK(Ids() == "merge b");
}

TEST_CASE_METHOD(ReplicaSets, "Other replicas stand in for an unreachable or silent searcher") {
  Place({{2, 3, 4}, {4, 5, 6}});
  Add("a", 1);
  Add("b", 2);
  cluster.node(4).fate = GENERATE(Fate::kRefuse, Fate::kLoseRequest);
  CHECK(Ids() == "ba");
  CHECK(routed.took <= kSearcherPatience);
  CHECK(Ids() == "ba");
  CHECK(routed.took == 0);
}

// The commonest value of all is the rarest in each partition.
struct CountedSets : ReplicaSets {
  CountedSets() {
    ring.protocol = net::kProtocolFloor;
    Place({{2, 3, 4}, {4, 5, 6}, {1, 2, 6}});
    for (int i = 0; i < 3; ++i) {
      Put({2, 3, 4}, StrCat("a", i), Item(i, "York", "a=first"));
      Put({4, 5, 6}, StrCat("b", i), Item(i, "York", "a=second"));
      Put({1, 2, 6}, StrCat("c", i), Item(i, "Yolk"));
    }
    for (const char* id : {"a3", "a4", "b3", "b4"}) Add(id, 3);
  }
};

TEST_CASE_METHOD(CountedSets, "Each partition is counted once, through any node and on any route") {
  for (NodeNumber node = 1; node <= cluster.size(); ++node) {
    for (const Consistency level : {Consistency::kOne, Consistency::kQuorum, Consistency::kAll})
      CHECK(Counts(node, level) == "10 a=1:4");
  }
  CHECK(Counts(1, Consistency::kOne) == "10 a=1:4");
  CHECK(calls == Calls{{kSearch, 4}});
}

TEST_CASE_METHOD(CountedSets, "What a former replica has kept is not counted") {
  for (const char* id : {"c7", "c8", "c9"}) {
    Put({4}, id, Item(9));
    CHECK(Counts() == "10 a=1:4");
  }
}

TEST_CASE_METHOD(CountedSets, "A late searcher and its stand-ins count each partition once") {
  const Millis delay = GENERATE(0, 500);
  routed.delays = {{4, 100}, {5, delay}, {6, delay}};
  CHECK(Counts(1, Consistency::kOne) == "10 a=1:4");
}

TEST_CASE_METHOD(CountedSets, "A count that a replica refuses is repeated") {
  const NodeNumber second = GENERATE(5, 6);
  for (const NodeNumber node : NodeSet{4, second})
    dynamic_cast<test::FakeStore&>(*cluster.node(node).store)
        .FailReads({StatusCode::kUnavailable, "busy"});
  CHECK(Counts(1, Consistency::kOne) == "10 a=1:4");
}

TEST_CASE_METHOD(ReplicaSets, "A replica that cannot catch up counts nothing") {
  Place({{1, 2, 3}});
  const auto fill_disk = [&](NodeNumber node) {
    dynamic_cast<test::FakeStore&>(*cluster.node(node).store)
        .FailWrites({StatusCode::kDiskFull, "full"});
  };
  const auto id = [](int i) { return StrCat("a", i); };
  for (int i = 0; i < 5; ++i) Put({1, 2, 3}, id(i), Item(i, "York", "a=old"));
  for (int i = 0; i < 5; ++i) Put({2, 3}, id(i), Item(i, "York", "a=new"));
  const Consistency level = GENERATE(Consistency::kQuorum, Consistency::kAll);
  SECTION("so another does") {
    fill_disk(1);
    CHECK(Counts(1, level) == "5 a=new:5");
  }
  SECTION("and if none can, the matches of a quorum are merged") {
    for (const NodeNumber node : {1, 2, 3}) {
      Put({node}, id(10 + node), Item(0, "York", "a=other"));
      fill_disk(node);
    }
    CHECK(Counts(1, level) == (level == Consistency::kAll ? "8 a=new:5" : "7 a=new:5"));
    storage::SearchPlan sorted = SetPlan("york", 1);
    sorted.count =
        std::make_shared<storage::CountRequest>(storage::CountRequest{.sort = {{{"n"}}, 2}});
    const auto outcome = routed.Search(1, sorted, {level});
    REQUIRE(outcome.status.ok());
    CHECK(outcome.page.size() == 2);
  }
  SECTION("and a sort waits until one can") {
    for (const NodeNumber node : {1, 2, 3}) {
      Put({node}, id(10 + node), Item(0, "York", "a=other"));
      dynamic_cast<test::FakeStore&>(*cluster.node(node).store)
          .FailWrites({StatusCode::kUnavailable, "busy"});
    }
    storage::SearchPlan sorted = SetPlan("york", 1);
    sorted.count =
        std::make_shared<storage::CountRequest>(storage::CountRequest{.sort = {{{"n"}}, 2}});
    const auto outcome = routed.Begin(1, sorted, {level});
    routed.RunFor(1'000);
    REQUIRE_FALSE(outcome->has_ended);
    for (const NodeNumber node : {1, 2, 3})
      dynamic_cast<test::FakeStore&>(*cluster.node(node).store).FailWrites(Status::Ok());
    routed.RunUntil([&] { return outcome->has_ended; });
    REQUIRE(outcome->status.ok());
    CHECK(outcome->page.size() == 2);
  }
}

TEST_CASE("Clauses and counts have the bytes that the wire protocol describes") {
  using namespace std::string_literals;
  using storage::Clause;
  const Location center{1, -2};
  const auto query = storage::ItemQuery::Parse(
      "q",
      {Clause::AnyTag({"t"}), Clause::NoTag({"u"}), Clause::NoId({"i"}), Clause::Boost("v", 2),
       Clause::Near(center), Clause::Within(center, 300)},
      storage::RelevanceOptions());
  SearchRequest request{{{0, 1}}, {"", storage::TermQuery{*query}, {}, 3, true}, true};
  request.plan.count =
      std::make_shared<storage::CountRequest>(storage::CountRequest{{"n="}, 100, 5, "x", 8});
  const std::string place = "\x01\0\0\0\xfe\xff\xff\xff"s;
  const std::string bytes = StrCat("\x01\x0e\x01\x01\0\x01\x06\0"s,  // up to the stop
                                   "\0\0\x03\x9e\0\0\0\x01q\0\0"s,   // up to the clauses
                                   "\x06\0\x01\x01t\x01\x01\x01u\x02\x01\x01i"s,
                                   "\x03\x01\x01v\x80\x80\x80\x80\x80\x80\x80\x80\x40", "\x04\0"s,
                                   place, "\x05\0"s, place, "\xac\x02",
                                   "\x28\0\0\x10"s,  // relevance
                                   "\x01\x02n=\x64\x05\x09\x01\x01x");
  CHECK(Encode(request) == bytes);
  SearchRequest decoded;
  REQUIRE(Decode(bytes, &decoded).ok());
  CHECK(Encode(decoded) == bytes);
  for (size_t size = 0; size < bytes.size(); ++size)
    CHECK(!Decode(bytes.substr(0, size), &decoded).ok());

  SearchReply reply;
  reply.page.set_counts(std::make_shared<storage::MatchCounts>(
      storage::MatchCounts{8, 3, storage::MatchCounts::kAll, {{"n=x", 2}}}));
  CHECK(Encode(ReplyHead(), reply).ends_with("\x01\x08\x03\x01\x01\x03n=x\x02\0\0\0"s));
}

TEST_CASE("The clauses on stored values have the bytes that the wire protocol describes") {
  using namespace std::string_literals;
  using storage::Clause;
  const std::string range = "\x01\x01p\0\0\0\0\0\0\xf0\x3f\0\0\0\0\0\0\0\x40"s;
  const std::vector<Clause> clauses = {
      {.kind = Clause::kAnyValue, .strings = {"t"}, .ranges = {{"p", 1, 2}}},
      {.kind = Clause::kNoValue, .ranges = {{"p", 1, 2}}}};
  const std::string bytes =
      Encode(SearchRequest{.fences = {{0, 1}}, .plan = SetPlan("q", 1, 0, clauses)});
  CHECK(bytes.find(StrCat("\x02\x0b\x01\x01t", range, "\x0c\0"s, range)) != std::string::npos);
  SearchRequest decoded;
  REQUIRE(Decode(bytes, &decoded).ok());
  CHECK(Encode(decoded) == bytes);
}

TEST_CASE("Ranges, sorts and statistics have the bytes that the wire protocol describes") {
  using namespace std::string_literals;
  const std::string one = "\0\0\0\0\0\0\xf0\x3f"s, two = "\0\0\0\0\0\0\0\x40"s;
  SearchRequest request{.fences = {{0, 1}},
                        .plan = SetPlan("q", 1, 0, {storage::Clause::AnyRange({{"p", 1, 2}})})};
  request.plan.count = std::make_shared<storage::CountRequest>(
      storage::CountRequest{.matches_max = 9,
                            .values_max = 5,
                            .stats = {"s"},
                            .sort = {{{"n", true}}, 3, storage::SortedPlace{{2}, {"i", 7, 0, 4}}}});
  const std::string bytes = Encode(request);
  CHECK(bytes.ends_with(StrCat("\x01\x09\0\x01\x01p"s, one, two,  // the clause
                               "\0\x09\x05\0\x02\x01\x01s\x01\x01n\x01\x03\x01i\x07\x04"s, two)));
  SearchRequest decoded;
  REQUIRE(Decode(bytes, &decoded).ok());
  CHECK(Encode(decoded) == bytes);
  for (size_t size = 0; size < bytes.size(); ++size)
    CHECK(!Decode(bytes.substr(0, size), &decoded).ok());

  SearchReply reply, read;
  reply.page.set_counts(std::make_shared<storage::MatchCounts>(
      storage::MatchCounts{8, 3, storage::MatchCounts::kAllButTags, {}, {{{1, 2}, 2, 1}, {}}}));
  const std::string answer = Encode(ReplyHead(), reply);
  CHECK(answer.ends_with(StrCat("\x02\x08\x03\x02\0\x02\x01"s, one, two, two, "\0\0\0\0\0"s)));
  ReplyHead head;
  REQUIRE(Decode(answer, &head, &read).ok());
  CHECK(Encode(head, read) == answer);
}

TEST_CASE_METHOD(ReplicaSets, "A late searcher and its stand-in give each result once") {
  Place({{1, 2, 3}, {4, 5, 6}});
  Add("a", 1);
  Add("b", 2);
  routed.delays = {{2, 500}, {3, 500}, {4, 100}, {5, 100}, {6, 100}};
  CHECK(Ids() == "ba");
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

  // Compares each page of a search with a scan, and counts those that needed no merge.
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
      const NodeNumber coordinator = AnySet()[0];
      const RoutedCluster::Outcome found = routed.Search(coordinator, plan);
      REQUIRE(found.status.ok());
      ++*(routed.route != "merge" ? settled : unsettled);
      REQUIRE(found.page.size() == std::min(plan.limit, ranks.size() - first));
      for (size_t i = 0; i < found.page.size(); ++i) {
        REQUIRE(found.page.word(i) == ranks[first + i].key);
        const WordState& newest = newest_.at(std::string(found.page.word(i)));
        REQUIRE(found.page.state(i).weight == newest.weight);
        if (plan.values) REQUIRE(found.page.state(i).value == newest.value);
      }
    }
    if (std::holds_alternative<storage::TermQuery>(plan.query)) CheckSortedPages(plan, ranks);
    down.fate = Fate::kDeliver;
    down.live = true;
    routed.RunFor(200);
  }

 private:
  // `ranks` are those of all matches.
  void CheckSortedPages(const storage::SearchPlan& ranked,
                        std::span<const storage::SortKey> ranks) {
    storage::CountRequest count{.matches_max = storage::CountRequest::kAllMatches,
                                .stats = {"n"},
                                .sort = {{{"n", random_.Below(2) == 0}}, ranked.limit}};
    std::vector<storage::SortedPlace> places;
    NumberStats stats;
    for (const storage::SortKey& rank : ranks) {
      if (rank.tier > ranks[0].tier) break;
      const WordState& state = newest_.at(std::string(rank.key));
      places.push_back(count.sort.PlaceOf(TextOf(rank.key), state.weight, state.value.bytes()));
      stats.Add(FindNumber(ItemView({}, state.value.bytes()).numbers(), "n").span);
    }
    std::sort(places.begin(), places.end());
    for (size_t first = 0; first <= places.size(); first += ranked.limit) {
      storage::SearchPlan plan = ranked.After({}, 1);
      plan.count = std::make_shared<storage::CountRequest>(count);
      const RoutedCluster::Outcome found = routed.Search(AnySet()[0], plan);
      REQUIRE(found.status.ok());
      REQUIRE(found.page.size() == std::min(ranked.limit, places.size() - first));
      for (size_t i = 0; i < found.page.size(); ++i)
        REQUIRE(TextOf(found.page.word(i)) == places[first + i].tie.key);
      const storage::MatchCounts& counts = *found.page.counts();
      REQUIRE(counts.total == places.size());
      REQUIRE((counts.stats.empty() ? NumberStats() : counts.stats[0]) == stats);
      if (found.page.empty()) break;
      count.cost = counts.cost;
      count.sort.after = places[first + found.page.size() - 1];
    }
  }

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
    std::vector<storage::Clause> filters(random_.Below(2), storage::Clause::AnyTag({"a=1"}));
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

TEST_CASE(
    "Ranked and sorted pages equal a full scan, through missed writes, moves and dead nodes") {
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
  CHECK(unsettled > 0);
}

}  // namespace
}  // namespace trifecta::replication
