// Settings and synonyms that change concurrently, over bad links and beside a failed node.
#include "daemon/catalog/precautions.h"
#include "net/api/lasting_lists.h"
#include "storage/base/text.h"
#include "tests/sim/collections/sim_collections.h"
#include "tests/sim/sim_cluster.h"
#include "tests/support/catch.h"

namespace trifecta::sim {
namespace {

using daemon::Collections;

// The collection "c", which all nodes search all the time, so that they hold leases.
class SearchedCollection {
 public:
  using Change = std::function<Status(Collections&)>;

  explicit SearchedCollection(uint64_t seed) : cluster_(seed, FiveNodes()) {
    cluster_.StartAll();
    cluster_.network().SetFaults(
        {.loss_per_million = 10'000, .twice_per_million = 20'000, .delay_max = 40});
    Create();
  }

  daemon::CallOptions options() const {
    return {.deadline = std::chrono::steady_clock::time_point(
                std::chrono::milliseconds(cluster_.now() + 2'000))};
  }

  void Create() {
    Race({[this](Collections& node) {
      return node.Create("c", {daemon::CollectionType::kItems}, {}, options()).status();
    }});
  }
  Change Enable(const net::SettingValues& values) const {
    return [this, values](Collections& node) {
      return node.Change("c", {values}, options()).status();
    };
  }
  Change Replace(const std::string& member) const {
    return [this, member](Collections& node) {
      return node.ReplaceRules("c", net::kSynonymList,
                               **storage::Synonyms::Compile(GroupsOf(member)), options());
    };
  }

  // Repeats each change until it is acknowledged. One node loses power meanwhile.
  void Race(const std::vector<Change>& changes) {
    pending_ = changes.size();
    const NodeIndex failing = cluster_.random()->Below(kNodes);
    for (const Change& change : changes) {
      const NodeIndex node = (failing + 1 + cluster_.random()->Below(kNodes - 1)) % kNodes;
      cluster_.After(cluster_.random()->Below(100), [this, node, change] { Try(node, change); });
    }
    cluster_.After(cluster_.random()->Below(300),
                   [this, failing] { cluster_.node(failing).LosePower(); });
    cluster_.After(1'000, [this, failing] { cluster_.Start(failing); });
    Await([this] { return pending_ == 0; });
  }

  // What the first search from now on is compiled with, on each node.
  std::map<NodeIndex, daemon::Scope> Scopes() {
    seen_ = std::make_shared<std::map<NodeIndex, daemon::Scope>>();
    Await([this] { return seen_->size() == kNodes; });
    return *seen_;
  }

  std::function<void(const daemon::Scope&)> on_search;

 private:
  static constexpr size_t kNodes = 5, kGroups = 10;

  static ClusterOptions FiveNodes() {
    ClusterOptions options;
    options.nodes = kNodes;
    return options;
  }
  // Three chunks.
  static storage::Synonyms::Groups GroupsOf(const std::string& member) {
    return {kGroups, {member, std::string(1'000, 'x')}};
  }

  void Try(NodeIndex node, const Change& change) {
    cluster_.node(node).collections().Call(change, [this, node, change](const Status& status) {
      if (status.ok()) return void(--pending_);
      cluster_.After(100, [this, node, change] { Try(node, change); });
    });
  }

  void Search(NodeIndex node) {
    const auto compile = [this, node, seen = seen_](const daemon::Scope& scope) {
      if (seen) seen->emplace(node, scope);
      if (on_search) on_search(scope);
      if (scope.synonyms())
        torn_ |= scope.synonyms()->groups() != GroupsOf(scope.synonyms()->groups()[0][0]);
      return Status(StatusCode::kCancelled, "only the scope matters");
    };
    const auto search = [this, compile](Collections& collections) {
      collections.Search({"c"}, compile, options(), [this](const Status& status, auto&&) {
        torn_ |= status.message().ends_with("replace them");
      });
      return Status(StatusCode::kCancelled, "no leases to wait for");
    };
    cluster_.node(node).collections().Call(search, [](const Status&) {});
  }

  void Await(const std::function<bool()>& done) {
    REQUIRE(cluster_.network().RunUntilHolds(120'000, 50, [&] {
      const NodeIndex node = cluster_.random()->Below(kNodes);
      if (cluster_.node(node).ready()) Search(node);
      return done();
    }));
    CHECK_FALSE(torn_);
  }

  size_t pending_ = 0;
  bool torn_ = false;
  std::shared_ptr<std::map<NodeIndex, daemon::Scope>> seen_;
  SimCluster cluster_;
};

TEST_CASE("concurrent settings, synonyms and a publish all hold on every node, until a drop") {
  const uint64_t seed = GENERATE(range(1, 31));
  CAPTURE(seed);
  SearchedCollection shop(seed);
  const auto publish = [&](Collections& node) {
    const Result<Generation> generation = node.NewGeneration("c", shop.options());
    return generation.ok() ? node.Publish("c", *generation, {}, shop.options())
                           : generation.status();
  };
  shop.Race({shop.Replace("old")});
  shop.Race({shop.Enable({{"ranking", "weight"}}), shop.Enable({{"clicks", "true"}}), publish,
             shop.Replace("new a"), shop.Replace("new b")});
  const auto scopes = shop.Scopes();
  for (const auto& [node, scope] : scopes) {
    CHECK((scope.schema->ranking == storage::Ranking::kWeight &&
           scope.record.Get(net::SettingNamed("clicks")) == "true" && scope.generation > 0));
    REQUIRE(scope.synonyms() != nullptr);
    CHECK(scope.synonyms()->groups()[0][0].starts_with("new"));
    CHECK(scope.synonyms()->groups() == scopes.at(0).synonyms()->groups());
  }

  // Over a publish and new leases, only the restarted node compiles the synonyms again.
  shop.Race({publish});
  CHECK(std::ranges::count_if(shop.Scopes(), [&](const auto& one) {
          return one.second.synonyms() != scopes.at(one.first).synonyms();
        }) == 1);

  const auto late_change = [&](Collections& node) {
    const Status status = shop.Replace("late")(node);
    return status.code() == StatusCode::kCollectionNotFound ? Status::Ok() : status;
  };
  shop.Race(
      {late_change, [&](Collections& node) { return node.Drop("c", shop.options()).status(); }});
  shop.Create();
  for (const auto& [node, scope] : shop.Scopes()) {
    CHECK((scope.schema->ranking == storage::Ranking::kRelevance &&
           scope.record.Get(net::SettingNamed("clicks")) == "false" && !scope.synonyms()));
  }
}

TEST_CASE("concurrent changes of one setting take effect one after the other") {
  const uint64_t seed = GENERATE(range(1, 31));
  CAPTURE(seed);
  SearchedCollection shop(seed);
  std::vector<SearchedCollection::Change> changes;
  for (const char* path : {"a", "b", "c", "d"}) {
    const auto hide = [path](const daemon::CatalogRecord& record) {
      const std::string own = StrCat(R"({"hidden":[")", path, R"("],"text":"name"})");
      return net::SettingValues{{"fields", *net::WithLastingListsOf(own, record.mapping().fields)}};
    };
    changes.emplace_back([&shop, hide](Collections& node) {
      return node.ChangeBy("c", hide, shop.options()).status();
    });
    changes.emplace_back([&shop, path](Collections& node) {
      const auto add = [path](net::RuleGroups* groups) {
        const std::vector<std::string> group = {path, "x"};
        if (std::ranges::count(*groups, group) == 0) groups->push_back(group);
      };
      return node.EditRules("c", net::kPinList, add, shop.options());
    });
  }
  shop.Race(changes);
  for (const auto& [node, scope] : shop.Scopes()) {
    CHECK(scope.record.mapping().Parse()->hidden.size() == 4);
    CHECK(scope.pins()->groups().size() == 4);
  }
}

TEST_CASE("no node searches unaware of a hidden path once any node gives that path a role") {
  const uint64_t seed = GENERATE(range(1, 6));
  const bool was_hidden = GENERATE(false, true), has_records = GENERATE(false, true);
  CAPTURE(seed, was_hidden, has_records);
  SearchedCollection shop(seed);
  shop.Race({shop.Enable(
      {{"records", has_records ? "true" : "false"},
       {"fields", was_hidden ? R"({"hidden":["cost"],"text":"name"})" : R"({"text":"name"})"}})});
  const std::string next = R"({"hidden":["cost"],"tags":["c=cost"],"text":"name","weight":"cost"})";
  bool is_in_use = false;
  size_t unaware = 0;
  shop.on_search = [&](const daemon::Scope& scope) {
    is_in_use |= scope.schema->mapping.fields == next;
    const Veil& veil = scope.schema->veil_of_keys;
    const bool guards_tag =
        veil.HidesTag("c=7") ||
        veil.FiltersByFormerRead(false, [](const auto& is_former) { return is_former("c=7"); });
    const bool guards_weight = has_records ? veil.hides_any() : veil.hides_weights();
    unaware += is_in_use && !(guards_tag && guards_weight) ? 1 : 0;
  };
  shop.Race({shop.Enable({{"fields", next}})});
  for (const auto& [node, scope] : shop.Scopes()) {
    CHECK(scope.schema->mapping.fields == next);
    CHECK(scope.record.Get(net::kWithheldSetting).empty());
  }
  CHECK((is_in_use && unaware == 0));
}

TEST_CASE(
    "a path gets no role while a node has yet to learn that an earlier change has hidden it") {
  SearchedCollection shop(GENERATE(range(1, 6)));
  shop.Race({shop.Enable({{"records", "true"}, {"fields", R"({"text":"name"})"}})});
  const std::string next = R"({"details":["cost"],"hidden":["cost"],"text":"name"})";
  bool is_in_use = false;
  size_t unaware = 0;
  shop.on_search = [&](const daemon::Scope& scope) {
    is_in_use |= scope.schema->mapping.fields == next;
    unaware += is_in_use && !scope.schema->veil_of_keys.hides_any() ? 1 : 0;
  };
  shop.Scopes();  // so that every node has a lease
  shop.Race({[&](Collections& node) {
    TRIFECTA_RETURN_IF_ERROR(
        shop.Enable({{"fields", R"({"hidden":["cost"],"text":"name"})"}})(node));
    // Algolia's routes change settings in this way.
    const auto values_for = [&](const auto&) { return net::SettingValues{{"fields", next}}; };
    return node.ChangeBy("c", values_for, shop.options()).status();
  }});
  shop.Scopes();
  CHECK((is_in_use && unaware == 0));
}

TEST_CASE(
    "a change has one step if it hides nothing, or only paths that whole records have shown") {
  const auto has_two_steps = [](const std::string& present, std::string_view next) {
    daemon::CatalogRecord record;
    record.Establish({{"records", "true"}, {"fields", present}}, 0, net::kProtocolVersion);
    return replication::PrecautionsFor(record, next).has_value();
  };
  const std::string next = R"({"hidden":["cost"],"tags":["cost"],"text":"name","value":"*"})";
  CHECK_FALSE(has_two_steps(R"({"text":"name"})", R"({"tags":["cost"],"text":"name"})"));
  CHECK_FALSE(has_two_steps(R"({"text":"name","value":"*"})", next));
  CHECK(has_two_steps(R"({"text":"name","value":"price"})", next));
  CHECK(has_two_steps(R"({"discard":["cost"],"text":"name","value":"*"})", next));
}

TEST_CASE("a change in two steps meets its If-Match, and releases no path that it hides") {
  SearchedCollection shop(GENERATE(range(1, 6)));
  shop.Race({shop.Enable({{"fields", R"({"text":"name","value":"cost"})"}})});
  shop.Race({shop.Enable({{"fields", R"({"text":"name"})"}})});
  shop.Race({[&](Collections& node) {
    const Result<daemon::CatalogRecord> record = node.ReadRecord("c", shop.options());
    if (!record.ok()) return record.status();
    const net::SettingValues values = {
        {"fields", R"({"hidden":["cost","ean"],"text":"name","value":"price"})"},
        {"withheld", UnitedWithheld(R"({"aliases":["ean"]})", record->Get(net::kWithheldSetting))}};
    const Status status =
        node.Change("c", {values, record->SettingsTag()}, shop.options()).status();
    CHECK(status.code() != StatusCode::kPreconditionFailed);
    return status;
  }});
  for (const auto& [node, scope] : shop.Scopes())
    CHECK(scope.record.Get(net::kWithheldSetting) == R"({"aliases":["ean"],"value":["cost"]})");
}

TEST_CASE("a generation is never both published and abandoned") {
  const uint64_t seed = GENERATE(range(1, 31));
  CAPTURE(seed);
  SearchedCollection shop(seed);
  constexpr Generation kStaged = 7;
  int refusals = 0;
  const auto ends = [&refusals](const Status& status) {
    const bool is_refused =
        status.code() == StatusCode::kConflict || status.code() == StatusCode::kStaleGeneration;
    refusals += is_refused ? 1 : 0;
    return is_refused ? Status::Ok() : status;
  };
  shop.Race(
      {[&](Collections& node) { return ends(node.Publish("c", kStaged, {}, shop.options())); },
       [&](Collections& node) { return ends(node.Abandon("c", kStaged, shop.options())); }});
  CHECK(refusals == 1);
}

}  // namespace
}  // namespace trifecta::sim
