// Best-first searches over replicas that differ as much as acknowledged writes allow.
#include "daemon/search/ranked_scan.h"

#include <algorithm>
#include <map>

#include "daemon/search/search_operation.h"
#include "net/ring/preference.h"
#include "storage/base/text.h"
#include "storage/match/query.h"
#include "tests/daemon/replication/mini_cluster.h"
#include "tests/support/catch.h"
#include "tests/support/fake_store.h"
#include "tests/support/search_options.h"

namespace trifecta::test {
namespace {

using replication::Consistency;
using replication::SearchOperation;

// Words with the states that all acknowledged writes together make of them.
class WeighedCluster {
 public:
  WeighedCluster(MiniCluster* cluster, trifecta::Random* random)
      : cluster_(*cluster), random_(*random) {}

  // Writes a state to a majority of the word's owners, and to some of the others.
  void Write(const std::string& word, const WordState& state) {
    const ViewPtr view = cluster_.ViewOf(1);
    const net::OwnerSets sets = net::OwnersFor(view->partition(view->PartitionOfWord(word)));
    std::vector<NodeNumber> owners(sets.read.begin(), sets.read.end());
    random_.Shuffle(&owners);
    for (size_t i = 0; i < owners.size(); ++i) {
      if (i >= net::Majority(owners.size()) && random_.Below(3) > 0) continue;
      const Entry entry(word, state);
      REQUIRE(cluster_.node(owners[i]).store->Write({&entry, 1}, {}).ok());
    }
    const auto [at, fresh] = states_.try_emplace(word, state);
    if (!fresh) at->second = Merged(at->second, state);
  }

  // Each write is an add without a weight, one with a weight, or a delete.
  void WriteRandomly(size_t writes) {
    static constexpr std::string_view kWords[] = {"t",   "tr",  "tri", "tria", "trib", "tro", "tu",
                                                  "tua", "tub", "u",   "ua",   "uab",  "uac", "T",
                                                  "Tri", "TRO", "ţu",  "Ua",   "üab"};
    for (size_t i = 0; i < writes; ++i) {
      const std::string word(kWords[random_.Below(std::size(kWords))]);
      // Clocks that differ: a later write may have the lower version.
      const Version version{1'000 + i * 4 + random_.Below(40), static_cast<uint16_t>(i % 3 + 1)};
      const uint64_t kind = random_.Below(4);
      const uint64_t weight = kind == 0 ? kNoWeight : random_.Below(5);
      Write(word, kind == 1 ? WordState(version, true) : WordState::Added(version, weight));
    }
  }

  std::vector<std::string> Expected(const storage::SearchOptions& options) const {
    const storage::Query query(options.prefix, options.fold, options.typos);
    std::vector<std::pair<std::string, uint64_t>> found;
    for (const auto& [word, state] : states_) {
      if (!state.tombstone && query.ClosenessOf(word) != storage::Closeness::kNone)
        found.emplace_back(word, state.weight);
    }
    std::sort(found.begin(), found.end(), [&](const auto& a, const auto& b) {
      return storage::ComesFirst(query.KeyOf(a.first, a.second), query.KeyOf(b.first, b.second));
    });
    std::vector<std::string> words;
    for (const auto& [word, weight] : found) {
      if (words.size() < options.limit) words.push_back(StrCat(word, " ", weight));
    }
    return words;
  }

 private:
  MiniCluster& cluster_;
  trifecta::Random& random_;
  std::map<std::string, WordState> states_;
};

std::vector<std::string> Weighed(const storage::Page& page) {
  std::vector<std::string> words;
  for (size_t i = 0; i < page.size(); ++i) {
    words.push_back(StrCat(page.word(i), " ", page.entry(i).weight));
  }
  return words;
}

storage::SearchOptions BestOf(std::string_view prefix, size_t limit) {
  storage::SearchOptions options;
  options.prefix = prefix;
  options.limit = limit;
  options.order = storage::Order::kRanked;
  return options;
}

}  // namespace

TEST_CASE(
    "Best first, a search finds what all acknowledged writes together say, however replicas "
    "differ") {
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    trifecta::Random random(seed);
    MiniCluster cluster({static_cast<NodeNumber>(3 + random.Below(3)), 8, 3, {}});
    WeighedCluster words(&cluster, &random);
    words.WriteRandomly(60);
    for (const std::string_view prefix : {"", "t", "tr", "tri", "u", "ua", "x"}) {
      storage::SearchOptions options = BestOf(prefix, 1 + random.Below(12));
      options.fold = random.Below(2) == 0;
      options.typos = static_cast<unsigned>(random.Below(3));
      SearchOperation search(options, false, Consistency::kQuorum, cluster.now() + 1'000);
      cluster.Run(&search, static_cast<NodeNumber>(1 + random.Below(cluster.size())));
      REQUIRE(search.status().ok());
      INFO("seed " << seed << ", prefix '" << prefix << "', limit " << options.limit << ", fold "
                   << options.fold << ", typos " << options.typos);
      REQUIRE(Weighed(search.page()) == words.Expected(options));
    }
  }
}

TEST_CASE("Best first, pages that follow each other are the words, each once") {
  trifecta::Random random(5);
  MiniCluster cluster;
  WeighedCluster words(&cluster, &random);
  words.WriteRandomly(100);
  std::vector<std::string> all;
  storage::SearchOptions options = BestOf("t", 2);
  std::string after;
  for (;;) {
    SearchOperation search(options, false, Consistency::kQuorum, cluster.now() + 1'000);
    cluster.Run(&search);
    REQUIRE(search.status().ok());
    for (const std::string& word : Weighed(search.page())) all.push_back(word);
    if (search.page().size() < options.limit) break;
    const Entry last = search.page().entry(search.page().size() - 1);
    after = last.word;
    options.after = after;
    options.after_weight = last.weight;
  }
  CHECK(all == words.Expected(BestOf("t", 100)));
}

TEST_CASE("Best first, equal replicas are asked once") {
  MiniCluster cluster;
  for (uint64_t i = 0; i < 100; ++i) {
    const std::string word = StrCat("tr", 1'000 + i);
    for (const NodeNumber node : {1, 2, 3}) {
      const Entry entry(word, WordState::Added({10, 1}, i));
      REQUIRE(cluster.node(node).store->Write({&entry, 1}, {}).ok());
    }
  }
  SearchOperation search(BestOf("tr", 10), false, Consistency::kQuorum, cluster.now() + 1'000);
  cluster.Run(&search);
  REQUIRE(search.page().size() == 10);
  CHECK(search.page().word(0) == "tr1099");
  CHECK(cluster.delivered == 2);
}

TEST_CASE("Best first, what replicas do not say alike is asked for again, and nothing else") {
  MiniCluster cluster;
  for (uint64_t i = 0; i < 100; ++i) {
    const std::string word = StrCat("tr", 1'000 + i);
    for (const NodeNumber node : {1, 2, 3}) {
      // One has missed an increment, which changes no order.
      const uint64_t weight = i * 10 + (i == 95 && node != 1 ? 1 : 0);
      const Entry entry(word, WordState::Added({10, 1}, weight));
      REQUIRE(cluster.node(node).store->Write({&entry, 1}, {}).ok());
    }
  }
  size_t asked = 0;
  cluster.fate_of = [&](const MiniCluster::Flight& flight) {
    replication::StatesRequest request;
    if (replication::Decode(flight.call.request, &request).ok()) asked += request.words.size();
    return Fate::kDeliver;
  };
  storage::SearchOptions options = BestOf("tr", 10);
  options.weights_alone = true;  // a search for values needs the state of every result
  SearchOperation search(options, false, Consistency::kQuorum, cluster.now() + 1'000);
  cluster.Run(&search);
  const std::vector<std::string> found = Weighed(search.page());
  REQUIRE(found.size() == 10);
  CHECK(found[4] == "tr1095 951");
  CHECK(asked == 2);  // the word, of each of the two
  CHECK(cluster.Held(1, "tr1095").weight == 951);
}

TEST_CASE("Best first, what a node still has of words that others own now does not count") {
  MiniCluster cluster({5, 16, 3, {}});
  const ViewPtr view = cluster.ViewOf(1);
  for (const std::string word : {"a", "bb", "ccc", "dd", "eee", "fff", "trial", "zoo"}) {
    const Entry old(word, WordState::Added({10, 1}, 900)), now(word, WordState::Added({20, 1}, 1));
    const auto owners = net::PreferenceList(view->partition(view->PartitionOfWord(word)));
    for (const NodeNumber node : {1, 2, 3, 4, 5}) {
      const bool owns = std::find(owners.begin(), owners.end(), node) != owners.end();
      REQUIRE(cluster.node(node).store->Write({owns ? &now : &old, 1}, {}).ok());
    }
  }
  for (const NodeNumber asked : {1, 2, 3, 4, 5}) {
    SearchOperation search(BestOf("", 10), false, Consistency::kQuorum, cluster.now() + 1'000);
    cluster.Run(&search, asked);
    CHECK(Weighed(search.page()) == std::vector<std::string>{"a 1", "bb 1", "ccc 1", "dd 1",
                                                             "eee 1", "fff 1", "trial 1", "zoo 1"});
  }
}

TEST_CASE("Best first, owners that lacked a weight get it after the search") {
  MiniCluster cluster;
  cluster.node(3).round_trip = 9;
  const Entry old("trial", WordState::Added({10, 1}, 900)),
      now("trial", WordState::Added({20, 1}, 1));
  for (const NodeNumber node : {1, 2, 3}) {
    REQUIRE(cluster.node(node).store->Write({&old, 1}, {}).ok());
  }
  for (const NodeNumber node : {2, 3}) {
    REQUIRE(cluster.node(node).store->Write({&now, 1}, {}).ok());
  }
  SearchOperation search(BestOf("tr", 10), false, Consistency::kQuorum, cluster.now() + 1'000);
  cluster.Run(&search);
  CHECK(Weighed(search.page()) == std::vector<std::string>{"trial 1"});
  CHECK(cluster.Held(1, "trial").weight == 1);
}

}  // namespace trifecta::test
