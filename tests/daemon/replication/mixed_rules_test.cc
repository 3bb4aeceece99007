#include "daemon/replication/mixed_rules.h"

#include "storage/base/item.h"
#include "storage/search/ranker.h"
#include "tests/daemon/replication/routed_cluster.h"
#include "tests/support/fake_store.h"

namespace trifecta::replication {
namespace {

storage::SearchPlan PlanByRelevance(std::string_view text, size_t limit) {
  return {.prefix = LeadOfWords("shop", 0),
          .query =
              storage::TermQuery{*storage::ItemQuery::Parse(text, {}, storage::RelevanceOptions())},
          .limit = limit,
          .values = true};
}

// Has other matches and sort keys, because it searches for another word.
class StoreWithOtherRules : public test::FakeStore {
 public:
  Status Search(const storage::SearchPlan& plan, storage::Page* page) const override {
    storage::SearchPlan other = plan;
    if (plan.is_ranked()) other.query = PlanByRelevance("oak", 1).query;
    return FakeStore::Search(other, page);
  }
};

struct MixedReleases {
  MixedReleases(NodeNumber nodes, NodeNumber upgraded)
      : cluster({.nodes = nodes,
                 .store = [upgraded](NodeNumber node) -> std::unique_ptr<storage::Store> {
                   if (node <= upgraded) return std::make_unique<test::FakeStore>();
                   return std::make_unique<StoreWithOtherRules>();
                 }}) {
    net::Ring ring = *cluster.node(1).ring;
    ring.protocol = net::kLanguageProtocol - 1;
    cluster.InstallEverywhere(ring);
    constexpr const char* kTexts[] = {"desk oak", "oak desk", "oak bed", "desk lamp"};
    for (uint64_t i = 0; i < 16; ++i) {
      const std::string key = StrCat(LeadOfWords("shop", 0), i);
      const Entry entry(key,
                        WordState::Added({5, 1}, i, EncodeItem({.id = {}, .text = kTexts[i % 4]})));
      for (NodeNumber node = 1; node <= nodes; ++node)
        REQUIRE(cluster.node(node).store->Write({&entry, 1}, {}).ok());
    }
  }

  storage::Page OwnPage(const storage::SearchPlan& plan) {
    storage::Page page;
    REQUIRE(cluster.node(1).store->Search(plan, &page).ok());
    return page;
  }

  MiniCluster cluster;
};

TEST_CASE("Among replicas with other rules, pages have only this node's matches, in its order") {
  const auto [nodes, upgraded] =
      GENERATE(table<NodeNumber, NodeNumber>({{3, 1}, {3, 2}, {6, 1}, {6, 3}, {6, 6}}));
  MixedReleases mixed(nodes, upgraded);
  RoutedCluster routed(&mixed.cluster);
  for (const Consistency consistency :
       {Consistency::kOne, Consistency::kQuorum, Consistency::kAll}) {
    for (const size_t limit : {1, 5, 20}) {
      daemon::CallOptions options;
      options.consistency = consistency;
      storage::SearchPlan plan = PlanByRelevance("desk", limit);
      size_t found = 0;
      while (true) {
        const RoutedCluster::Outcome outcome = routed.Search(1, plan, options);
        const storage::Page& page = outcome.page;
        REQUIRE(outcome.status.ok());
        REQUIRE(FollowsOwnRules(plan, plan.after, page));
        CHECK(std::ranges::count(routed.calls, RequestKind::kWrite,
                                 &RoutedCluster::Calls::value_type::first) == 0);
        found += page.size();
        if (page.size() < limit) break;
        plan.after = storage::Cursor::At(storage::Ranker(&plan).KeyOf(page, limit - 1));
      }
      if (nodes == 3 || upgraded == nodes) CHECK(found == 12);
    }
  }
}

TEST_CASE("A cursor by other rules moves on to its item, unless a write has moved that") {
  MixedReleases mixed(3, 3);
  storage::SearchPlan plan = PlanByRelevance("desk", 3);
  const storage::Page page = mixed.OwnPage(plan);
  const storage::SortKey own = storage::Ranker(&plan).KeyOf(page, 2);
  const auto moves = [&](uint64_t weight) {
    plan.after =
        storage::Cursor::At(storage::Grade{0, 3}.Apply({0, weight, own.length, own.key}, Decay(0)));
    return !CursorByOwnRules(plan, *mixed.cluster.node(1).store).Precedes(own);
  };
  CHECK(moves(page.state(2).weight));
  CHECK_FALSE(moves(1000));
}

}  // namespace
}  // namespace trifecta::replication
