// Searches of items on replicas that differ as much as acknowledged writes allow.
#include <algorithm>
#include <map>
#include <tuple>

#include "daemon/search/search_operation.h"
#include "storage/base/item.h"
#include "tests/daemon/replication/collection_fixture.h"
#include "tests/daemon/replication/write_fixture.h"
#include "tests/net/ring/ring_samples.h"
#include "tests/support/sanitizers.h"
#include "tests/support/search_options.h"

namespace trifecta::replication {
namespace {

std::string ItemKey(std::string_view id) { return StrCat(LeadOfWords("towns", 0), id); }

WordState ItemState(uint64_t time, uint64_t weight, const std::string& text,
                    std::vector<std::string> tags = {}) {
  return WordState::Added({time, 1}, weight,
                          EncodeItem({.id = {}, .text = text, .tags = std::move(tags)}));
}

std::string DescribeItem(std::string_view key, const WordState& state) {
  const ItemView item(TextOf(key), state.value.bytes());
  return StrCat(item.id(), ":", item.text(), ":", state.weight, " ");
}

struct ItemSearch {
  std::string typed;
  size_t limit = 10;  // per page
  unsigned typos = 0;
  std::vector<storage::Clause> filters{};
  NodeNumber coordinator = 1;
  bool lists = false;

  std::shared_ptr<const storage::ItemQuery> Query() const {
    return lists ? *storage::ItemQuery::Listing(typed, filters)
                 : *storage::ItemQuery::Parse(typed, filters);
  }

  storage::Page PageOf(MiniCluster* cluster, const storage::SearchOptions& options) const {
    SearchOperation search(options, false, Consistency::kQuorum, cluster->now() + 1'000);
    cluster->Run(&search, coordinator);
    INFO(search.status().ToString());
    REQUIRE(search.status().ok());
    return search.page();
  }

  // The results of all pages.
  std::string On(MiniCluster* cluster) const {
    constexpr int kPagesMax = 100;
    const std::string lead = ItemKey("");
    storage::SearchOptions options{.prefix = lead,
                                   .after = {},
                                   .limit = limit,
                                   .order = storage::Order::kRanked,
                                   .typos = typos,
                                   .items = Query()};
    std::string found, after;
    for (int pages = 0; pages < kPagesMax; ++pages) {
      const storage::Page page = PageOf(cluster, options);
      for (size_t i = 0; i < page.size(); ++i) found += DescribeItem(page.word(i), page.state(i));
      if (page.size() < limit) break;
      const Entry last = page.entry(limit - 1);
      after = last.word;
      options.ContinueAfter(storage::ItemMatcher(options.items.get(), typos)
                                .KeyOf(after, last.weight, last.value.bytes()));
    }
    return found;
  }
};

// Node 1 is stale, node 2 is current, and node 3 is down, so every quorum has both.
struct StaleItems {
  StaleItems() { cluster.node(3).fate = Fate::kRefuse; }

  void Change(std::string_view id, const WordState& before, const WordState& after) {
    Hold(&cluster, {1, 2, 3}, ItemKey(id), before);
    Hold(&cluster, {2, 3}, ItemKey(id), after);
  }
  void Add(std::string_view id, const WordState& state) { Change(id, state, state); }

  MiniCluster cluster;
};

TEST_CASE_METHOD(StaleItems,
                 "A listing by tag is in the order of ids, and goes by the newest tags") {
  Add("1", ItemState(5, 1, "kept", {"t"}));
  Change("2", ItemState(5, 2, "lost", {"t"}), ItemState(6, 2, "lost"));
  Change("3", ItemState(5, 3, "got"), ItemState(6, 3, "got", {"t"}));
  Change("4", ItemState(5, 4, "gone", {"t"}), WordState({6, 1}, true));
  const size_t limit = GENERATE(1, 10);
  const ItemSearch listing{
      .typed = "", .limit = limit, .filters = {storage::Clause::AnyTag({"t"})}, .lists = true};
  CHECK(listing.On(&cluster) == "1:kept:1 3:got:3 ");
}

TEST_CASE_METHOD(StaleItems, "A merge whose question times out at the deadline asks no more") {
  Change("1", ItemState(5, 9, "York"), ItemState(6, 9, "Leeds"));
  uint32_t question = 0;
  cluster.fate_of = [&](const MiniCluster::Flight& flight) {
    if (flight.call.to == 1 || *KindOf(flight.call.request) != RequestKind::kStates)
      return cluster.node(flight.call.to).fate;
    question = flight.call.id;
    return Fate::kLoseRequest;
  };
  const Millis deadline = cluster.now() + 100;
  SearchOperation search(
      storage::SearchPlan{.prefix = ItemKey(""),
                          .query = storage::TermQuery{ItemSearch{.typed = "york"}.Query()},
                          .values = true},
      false, Consistency::kQuorum, deadline);
  cluster.Start(&search);
  cluster.DeliverAll();
  cluster.Forget(&search);
  REQUIRE(question != 0);
  Actions actions;
  search.OnReply(question, Status(StatusCode::kTimeout, "too late"), deadline, &actions);
  CHECK(actions.calls.empty());
  search.OnTick(deadline, &actions);
  CHECK(search.status().code() == StatusCode::kUnavailable);
}

TEST_CASE_METHOD(StaleItems, "A merge stops matching long items at the search's deadline") {
  const std::string text(kItemTextBytesMax, 'a');
  Change("1", ItemState(5, 9, text), ItemState(6, 8, text));
  const std::string lead = ItemKey("");
  SearchOperation search(storage::SearchOptions{.prefix = lead,
                                                .after = {},
                                                .order = storage::Order::kRanked,
                                                .deadline = std::chrono::steady_clock::now(),
                                                .items = ItemSearch{.typed = "a"}.Query()},
                         false, Consistency::kQuorum, cluster.now() + 1'000);
  cluster.Run(&search, 1);
  CHECK(search.status().code() == StatusCode::kTimeout);
}

TEST_CASE_METHOD(StaleItems, "A replica that missed the edit from York to Leeds is overruled") {
  Change("1", ItemState(5, 9, "York"), ItemState(6, 9, "Leeds"));
  Add("2", ItemState(5, 1, "New York"));
  const auto [typed, found] = GENERATE(table<std::string, std::string>(
      {{"york", "2:New York:1 "}, {"leeds", "1:Leeds:9 "}, {"", "1:Leeds:9 2:New York:1 "}}));
  const size_t limit = GENERATE(1, 10);
  const NodeNumber coordinator = GENERATE(1, 2);
  CHECK(ItemSearch{.typed = typed, .limit = limit, .coordinator = coordinator}.On(&cluster) ==
        found);
  CHECK(cluster.Held(1, ItemKey("1")) == cluster.Held(2, ItemKey("1")));
}

TEST_CASE_METHOD(StaleItems, "Of equal weights with different bodies, the newer body is ranked") {
  Change("1", ItemState(5, 3, "York"), ItemState(6, 3, "York Minster"));
  Change("2", ItemState(5, 3, "York"), ItemState(6, 3, "Yolk"));
  Change("3", ItemState(5, 3, "Yorkshire Dales"), ItemState(6, 3, "YORK"));
  Add("4", ItemState(5, 3, "New York"));
  const size_t limit = GENERATE(1, 2, 10);
  CHECK(ItemSearch{.typed = "york", .limit = limit, .typos = 1}.On(&cluster) ==
        "3:YORK:3 4:New York:3 1:York Minster:3 2:Yolk:3 ");
}

TEST_CASE_METHOD(StaleItems, "An item whose weight was lowered is listed once, at its new place") {
  Change("1", ItemState(5, 100, "York"), ItemState(6, 0, "York"));
  Add("2", ItemState(5, 7, "York"));
  Add("3", ItemState(5, 6, "York"));
  const size_t limit = GENERATE(1, 2, 10);
  CHECK(ItemSearch{.typed = "y", .limit = limit}.On(&cluster) == "2:York:7 3:York:6 1:York:0 ");
}

TEST_CASE_METHOD(StaleItems, "An item that lost its tag, or was deleted or blocked, is not found") {
  const WordState tagged = ItemState(5, 9, "York", {"team=red"});
  Change("1", tagged, ItemState(6, 9, "York", {"team=blue"}));
  Change("2", tagged, WordState({6, 1}, true));
  Change("3", tagged, WordState::Blocked({6, 1}));
  Change("4", ItemState(5, 1, "York"), ItemState(6, 1, "York", {"team=red"}));
  const size_t limit = GENERATE(1, 10);
  CHECK(ItemSearch{
            .typed = "york", .limit = limit, .filters = {storage::Clause::AnyTag({"team=red"})}}
            .On(&cluster) == "4:York:1 ");
}

TEST_CASE_METHOD(StaleItems, "A match is found behind more stale matches than a reply can hold") {
  for (size_t id = 0; id < kPageEntriesMax + 100; ++id) {
    Change(StrCat(id), ItemState(5, 9, "York"), ItemState(6, 9, "Leeds"));
  }
  Add("last", ItemState(5, 0, "York"));
  CHECK(ItemSearch{.typed = "york"}.On(&cluster) == "last:York:0 ");
}

// Five nodes, among which the items are spread over six partitions.
class ScatteredItems {
 public:
  explicit ScatteredItems(uint64_t seed) : random_(seed) {
    net::Ring ring = net::SplitAt(net::SampleFounding(), {ItemKey("1"), ItemKey("2"), ItemKey("3"),
                                                          ItemKey("5"), ItemKey("7")});
    for (NodeNumber node = 2; node <= cluster_.size(); ++node) {
      ring = net::RunOperation(*net::BeginJoin(ring, net::SampleMember(node)));
    }
    cluster_.InstallEverywhere(ring);
  }

  // An edit, a delete or an increment reaches two of the three replicas.
  void Write() {
    const std::string key = ItemKey(StrCat(random_.Below(20)));
    time_ += 1;
    const auto known = states_.find(key);
    WordState state = ItemState(time_, random_.Below(4), Pick(kTexts), {Pick(kTags)});
    if (const uint64_t kind = random_.Below(5); kind == 0) {
      state = WordState({time_, 1}, true);
    } else if (kind == 1 && known != states_.end() && !known->second.tombstone) {
      state = known->second;
      ++state.weight;
    }
    const net::Ring& ring = *cluster_.node(1).ring;
    std::vector<NodeNumber> replicas = ring.partitions[ring.PartitionOf(key)].owners;
    random_.Shuffle(&replicas);
    Hold(&cluster_, {replicas[0], replicas[1]}, key, state);
    states_[key] = state;
  }

  void CheckSearch() {
    ItemSearch search{.typed = Pick(kTyped), .limit = 1 + random_.Below(6)};
    search.typos = static_cast<unsigned>(random_.Below(3));
    if (random_.Below(3) == 0) search.filters = {storage::Clause::AnyTag({Pick(kTags)})};
    search.coordinator = static_cast<NodeNumber>(1 + random_.Below(cluster_.size()));
    test::MiniNode& down =
        cluster_.node(static_cast<NodeNumber>(1 + random_.Below(cluster_.size())));
    if (random_.Below(2) == 0) down.fate = Fate::kRefuse;
    CAPTURE(search.typed, search.limit, search.typos);
    REQUIRE(search.On(&cluster_) == Scan(search));
    down.fate = Fate::kDeliver;
  }

 private:
  static constexpr const char* kTexts[] = {"York", "New York", "Yolk", "Leeds", "leads york"};
  static constexpr const char* kTyped[] = {"", "y", "york", "leeds", "york leads"};
  static constexpr const char* kTags[] = {"team=red", "team=blue"};

  std::string Pick(std::span<const char* const> texts) {
    return texts[random_.Below(texts.size())];
  }

  std::string Scan(const ItemSearch& search) const {
    const auto query = search.Query();
    storage::ItemMatcher matcher(query.get(), search.typos);
    std::map<std::tuple<unsigned, uint64_t, size_t, std::string>, std::string> ranked;
    for (const auto& [key, state] : states_) {
      const ItemView item(TextOf(key), state.value.bytes());
      const std::optional<unsigned> errors = matcher.ErrorsOf(item);
      if (state.tombstone || !errors) continue;
      ranked[{*errors, ~state.weight, item.text().size(), key}] = DescribeItem(key, state);
    }
    std::string found;
    for (const auto& result : ranked) found += result.second;
    return found;
  }

  Random random_;
  MiniCluster cluster_{{5, 8, 3, {}}};
  uint64_t time_ = 0;
  std::map<std::string, WordState> states_;
};

TEST_CASE("The pages of an item search equal a full scan, whichever replica missed each write") {
  for (uint64_t seed = 1; seed <= test::Seeds(100); ++seed) {
    INFO("seed " << seed);
    ScatteredItems items(seed);
    for (int round = 0; round < 4; ++round) {
      for (int writes = 0; writes < 30; ++writes) items.Write();
      items.CheckSearch();
    }
  }
}

}  // namespace
}  // namespace trifecta::replication
