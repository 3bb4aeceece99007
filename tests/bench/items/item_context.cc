// What nearness, boosts, exclusions and counts cost, and how many keystrokes nearness saves.
#include <algorithm>
#include <deque>
#include <filesystem>
#include <memory>

#include "storage/base/random.h"
#include "tests/bench/common/collection_calls.h"
#include "tests/bench/common/die.h"
#include "tests/bench/items/context_searches.h"
#include "tests/bench/items/item_run.h"
#include "tests/bench/items/metered_server.h"

namespace trifecta::bench {
namespace {

constexpr size_t kTurnsPerRound = 4, kSeenIds = 5, kCheckedSearches = 300;
constexpr size_t kTownSeekers = 200, kShownTowns = 5, kRateKeystrokes = 200'000;

using ContextKeystrokes = std::span<const ContextKeystroke>;

// Every other user wants a nearby item, if there is one. The others type the catalog's queries.
std::vector<ContextKeystroke> TypeInContext(const TypedCatalog& catalog, const Items& cities,
                                            size_t count) {
  Geography geography(cities, catalog.items);
  Random random(1);
  std::vector<ContextKeystroke> users;
  std::vector<std::string> queries;
  for (size_t typed = 0; typed < count; typed += TypeQueries({&queries.back(), 1}, count).size()) {
    ContextKeystroke& user = users.emplace_back(ContextKeystroke{"", geography.NextResident()});
    while (user.seen_ids.size() < kSeenIds) {
      user.seen_ids.push_back(catalog.items[random.Below(catalog.items.size())].id);
    }
    const auto item = users.size() % 2 == 0 ? geography.DrawItem(user.user, kNearby) : std::nullopt;
    std::string query = item ? StrJoin(TypedTerms(catalog.items[*item].text), " ") : "";
    query.erase(query.find_last_not_of(" 0123456789") + 1);  // the postal code
    queries.push_back(query.empty() ? catalog.queries[users.size() % catalog.queries.size()]
                                    : query);
  }
  std::vector<ContextKeystroke> keystrokes;
  std::vector<size_t> typists;
  for (const std::string& text : TypeQueries(queries, count, &typists)) {
    keystrokes.emplace_back(users[typists[keystrokes.size()]]).text = text;
  }
  return keystrokes;
}

// Starts a node on a copy of a stopped node's data. No kind of search can then fill or evict the
// caches of another.
std::unique_ptr<test::DaemonProcess> StartCopy(LoadedCluster& stopped, const ItemRun& run) {
  static size_t copies = 0;
  test::DaemonProcessOptions options;
  options.flags = {"--zone", "z0"};
  options.program = stopped.program();
  options.data_dir = run.work.Fresh(StrCat("copy-", ++copies));
  std::filesystem::copy(stopped.node(0).data_dir(), options.data_dir,
                        std::filesystem::copy_options::recursive);
  auto node = std::make_unique<test::DaemonProcess>(options);
  if (!node->running()) Die("cannot start a node on copied data: " + node->Wait().error);
  return node;
}

// One kind of search on one server.
struct ContextSeries {
  ContextSeries(ContextSearch kind, std::unique_ptr<test::DaemonProcess> own)
      : search(std::move(kind)),
        node(std::move(own)),
        server(node->port(), node->process().pid(), {}) {}
  ContextSeries(ContextSearch kind, const Meilisearch& peer)
      : search(std::move(kind)), server(peer.port(), peer.pid(), {}) {
    search.title = peer.title() + ", " + search.title;
  }

  bool is_peer() const { return node == nullptr; }
  JsonValue Get(const ContextKeystroke& key) { return server.Get(search.target(key)); }

  // Returns the mean CPU time in microseconds.
  double Measure(ContextKeystrokes keys) {
    std::vector<std::string> targets;
    for (size_t i = 0; i < keys.size(); i += search.stride) {
      targets.push_back(search.target(keys[i]));
    }
    return server.GetConcurrently(targets);
  }

  // Exits if a sampled response is wrong. Returns the mean number of results.
  double Check(ContextKeystrokes keys) {
    double pages = 0, results = 0;
    const size_t step = (keys.size() / kCheckedSearches + 1) * search.stride;
    for (size_t i = 0; i < keys.size(); i += step, ++pages) {
      const JsonValue response = Get(keys[i]);
      for (const JsonValue& result : response[search.results].array()) {
        ++results;
        if (search.is_valid == nullptr || search.is_valid(keys[i], response, result)) continue;
        Die(StrCat(search.title, ": wrong or incomplete response to ", search.target(keys[i])));
      }
    }
    if (results == 0) Die(search.title + ": no sampled response had results");
    return results / pages;
  }

  ContextSearch search;
  std::unique_ptr<test::DaemonProcess> node;
  MeteredServer server;
  Rounds rounds;
};

// The first quarter of the keystrokes warms the servers up.
void MeasureInTurns(ContextKeystrokes keys, size_t rounds, std::deque<ContextSeries>* all) {
  const size_t warm_up = keys.size() / 4, turns = rounds * kTurnsPerRound;
  const size_t length = (keys.size() - warm_up) / turns;
  if (length == 0) Die("too few keystrokes: raise --searches or lower --rounds");
  for (ContextSeries& series : *all) {
    series.Measure(keys.first(warm_up));
    series.rounds.assign(rounds, {.cpu_us = 0});
  }
  for (size_t turn = 0; turn < turns; ++turn) {
    for (size_t i = 0; i < all->size(); ++i) {
      ContextSeries& series = (*all)[(i + turn) % all->size()];
      series.rounds[turn / kTurnsPerRound].cpu_us +=
          series.Measure(keys.subspan(warm_up + turn * length, length)) / kTurnsPerRound;
    }
  }
}

void ReportContextCosts(const std::string& prefix, ContextKeystrokes keys,
                        std::deque<ContextSeries>* all, ItemRun* run) {
  const auto compare = [&](const ContextSeries& top, const ContextSeries& bottom, Bound bound) {
    run->ratios.Add(StrCat(prefix, top.search.title, " / ", bottom.search.title), 1,
                    Ratios(top.rounds, bottom.rounds, &RoundResult::cpu_us), bound,
                    bottom.is_peer() ? 3 : 2);
  };
  for (ContextSeries& series : *all) {
    const std::vector<double> costs = Values(series.rounds, &RoundResult::cpu_us);
    run->contexts.Add({prefix + series.search.title, Figure(Median(costs)), RangeOf(costs, 0),
                       Figure(series.Check(keys), 1)});
    if (series.is_peer()) {
      const auto name = [](const ContextSeries& one) { return one.search.name; };
      compare(*std::ranges::find(*all, series.search.name, name), series, series.search.bound);
    } else if (&series != &all->front()) {
      compare(series, all->front(), series.search.bound);
    }
  }
}

// A town that is never shown counts as its length plus one.
size_t KeystrokesUntilShown(const std::string& name, const std::string& id, const Resident& user,
                            ContextSeries* series) {
  size_t count = 1;
  for (const std::string& text : TypeQueries({&name, 1}, name.size())) {
    const JsonValue response = series->Get({text, user});
    const auto& results = response[series->search.results].array();
    for (size_t i = 0; i < std::min(results.size(), kShownTowns); ++i) {
      if (results[i]["id"].string() == id) return count;
    }
    ++count;
  }
  return count;
}

// Every call simulates the same users. Negative if none of them has a town in reach.
double MeanKeystrokesToTown(const Items& cities, const Reach& reach, ContextSeries* series) {
  Geography geography(cities, cities);
  size_t users = 0, sum = 0;
  for (size_t i = 0; i < kTownSeekers; ++i) {
    const Resident user = geography.NextResident();
    const auto town = geography.DrawItem(user, reach);
    if (!town) continue;
    const std::string id = series->is_peer() ? StrCat(*town) : cities[*town].id;
    sum += KeystrokesUntilShown(cities[*town].text, id, user, series);
    ++users;
  }
  return users == 0 ? -1 : static_cast<double>(sum) / static_cast<double>(users);
}

void MeasureTowns(const Items& cities, std::deque<ContextSeries>* all, ItemRun* run) {
  constexpr Reach kFarAndLarge{.meters_min = 1'000'000, .weight_min = 1'000'000};
  double plain_nearby = 0, plain_far = 0;
  for (ContextSeries& series : *all) {
    if (series.search.name != "plain" && series.search.name != "near") continue;
    const double nearby = MeanKeystrokesToTown(cities, kNearby, &series);
    const double far = MeanKeystrokesToTown(cities, kFarAndLarge, &series);
    run->towns.Add({series.search.title, Figure(nearby, 2), Figure(far, 2)});
    if (series.search.name == "plain") {
      plain_nearby = nearby;
      plain_far = far;
    } else if (!series.is_peer()) {
      run->targets.AtMost("Keystrokes to a nearby town, `near` / plain", nearby / plain_nearby,
                          0.5);
      run->targets.AtMost("Keystrokes to a far city, `near` - plain", far - plain_far, 0.4);
    }
  }
}

// Searches at full speed. Each round continues the keystrokes of the one before.
Series RouteSeries(bool is_algolia, const std::string& ranking, std::span<const std::string> texts,
                   const std::shared_ptr<test::DaemonProcess>& node) {
  Send(LoadedCluster({node->port()}),
       {"PATCH", ItemsRoute(), StrCat(R"({"ranking":")", ranking, R"("})")});
  const auto request = [is_algolia, texts, sent = std::make_shared<size_t>()](std::string* to) {
    const std::string& text = texts[(*sent)++ % texts.size()];
    if (is_algolia) return AppendAlgoliaSearch(text, "", to);
    AppendGet(TrifectaApi("").Target(text), to);
  };
  const auto check = [is_algolia](const LoadResult& result) {
    const auto is_empty = [&](const LoadSample& sample) {
      return sample.body.find(is_algolia ? R"("hits":[{)" : R"("items":[{)") == std::string::npos;
    };
    if (std::ranges::count_if(result.samples, is_empty) > 3 + std::ssize(result.samples) / 2) {
      Die("most sampled responses had no results: " + result.samples[0].target);
    }
  };
  return {StrCat(is_algolia ? "Algolia's route" : "own route", " by ", ranking),
          [node, request, check](double seconds) {
            LoadPlan plan = PlanRound({}, {node->port()}, seconds, request);
            plan.server = node->process().pid();
            return MeasureRound(plan, check);
          }};
}

void MeasureRoutes(const TypedCatalog& catalog, LoadedCluster& stopped, ItemRun* run) {
  const std::vector<std::string> texts = TypeQueries(catalog.queries, kRateKeystrokes);
  for (const std::string ranking : {"relevance", "weight"}) {
    Series own = RouteSeries(false, ranking, texts, StartCopy(stopped, *run));
    Series algolia = RouteSeries(true, ranking, texts, StartCopy(stopped, *run));
    Alternate({&own, &algolia}, run->rounds, run->seconds);
    for (const Series* series : {&own, &algolia}) {
      run->rates.Add(StrCat(catalog.name, ": ", series->title), 1, series->rounds);
    }
    run->ratios.Add(StrCat(catalog.name, ": rate of Algolia's route / own, by ", ranking), 1,
                    Ratios(algolia.rounds, own.rounds), {.min = 0.7});
  }
}

}  // namespace

void MeasureItemContext(const TypedCatalog& catalog, const Items& cities, ItemRun* run) {
  const std::string prefix = catalog.name + ": ";
  std::printf("%s%zu items\n", prefix.c_str(), catalog.items.size());
  const auto meilisearch = run->Has("meilisearch") ? LoadedMeilisearch(catalog, *run) : nullptr;
  run->Progress(prefix + "loading Trifecta");
  std::deque<LoadedCluster> builds;
  std::vector<const LoadedCluster*> loaded;
  const auto load = [&](const ClusterOptions& options, ItemShape shape) {
    LoadItems(catalog.items, &builds.emplace_back(options, run->work), 1, shape);
    loaded.push_back(&builds.back());
  };
  load({run->daemon, 1, "located"}, {});
  if (!run->baseline.empty()) load({run->baseline, 1, "other"}, {.location = LocationForm::kNone});
  if (run->rounds > 1) AwaitBalance(loaded);
  for (LoadedCluster& build : builds) {
    if (const auto exit = build.node(0).Stop(); exit.status != 0)
      Die("a node failed: " + exit.error);
  }

  std::deque<ContextSeries> all;
  for (const ContextSearch& search : OurContextSearches()) {
    if (all.empty() || run->Has(search.name)) all.emplace_back(search, StartCopy(builds[0], *run));
  }
  if (builds.size() > 1) {
    all.emplace_back(
        ContextSearch{
            "other", "other build", "items", all[0].search.target, nullptr, {.min = 0.95}},
        StartCopy(builds[1], *run));
  }
  for (const ContextSearch& search : MeilisearchContextSearches(catalog.items.size())) {
    if (meilisearch != nullptr && run->Has(search.name)) all.emplace_back(search, *meilisearch);
  }
  const std::vector<ContextKeystroke> keys = TypeInContext(catalog, cities, run->searches / 2);
  run->Progress(prefix + "searching");
  MeasureInTurns(keys, run->rounds, &all);
  ReportContextCosts(prefix, keys, &all, run);
  if (catalog.name == "cities" && run->Has("towns")) {
    run->Progress(prefix + "looking for towns");
    MeasureTowns(cities, &all, run);
  }
  all.clear();
  if (run->Has("algolia")) {
    run->Progress(prefix + "Algolia's route");
    MeasureRoutes(catalog, builds[0], run);
  }
}

}  // namespace trifecta::bench
