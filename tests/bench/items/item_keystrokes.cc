// The server CPU of a search by relevance at every keystroke: beside Meilisearch, beside a node
// that gets clicks or has a tenth of the items, and beside another build.
#include <algorithm>
#include <array>
#include <deque>
#include <memory>
#include <numeric>

#include "tests/bench/common/die.h"
#include "tests/bench/items/item_run.h"
#include "tests/bench/items/metered_server.h"

namespace trifecta::bench {
namespace {

constexpr size_t kSlicesPerRound = 4, kPageItems = 10;
constexpr size_t kClicksAtOnce = 6'000, kClicksPerSecond = 100;
constexpr char kByRelevance[] = "&ranking=relevance";

using Texts = std::span<const std::string>;

double MeanOf(const std::vector<double>& values) {
  return std::reduce(values.begin(), values.end()) / static_cast<double>(values.size());
}

// The mean of the costliest 1%.
double TailOf(std::span<const double> values) {
  std::vector<double> costliest(values.begin(), values.end());
  std::ranges::sort(costliest, std::greater());
  costliest.resize((costliest.size() + 99) / 100);
  return MeanOf(costliest);
}

// A server, and what its searches cost in microseconds.
struct Searched {
  Searched(std::string name, uint16_t port, pid_t pid, const SearchApi& api)
      : title(std::move(name)), results(api.results), server(port, pid, api) {}
  Searched(std::string name, LoadedCluster& node, const std::string& parameters = kByRelevance)
      : Searched(std::move(name), node.ports()[0], node.node(0).process().pid(),
                 TrifectaApi(parameters)) {}

  double Tail() const { return TailOf(singles); }
  std::vector<double> TailsOfRounds() const {
    std::vector<double> tails;
    for (size_t i = 0, size = singles.size() / rounds.size(); i < rounds.size(); ++i)
      tails.push_back(TailOf(std::span(singles).subspan(i * size, size)));
    return tails;
  }

  std::string title, results;
  MeteredServer server;
  std::vector<double> rounds, singles;
  std::vector<std::string> pages;  // of the single searches
};

// A quarter of the keystrokes warms the servers up, half are sent concurrently, and a quarter one
// by one. Returns the last kind.
std::vector<std::string> SearchInTurns(Texts keystrokes, std::vector<Searched*> all,
                                       size_t rounds) {
  const size_t slices = rounds * kSlicesPerRound, unit = keystrokes.size() / 4 / slices;
  const auto take = [&](size_t count) {
    return std::exchange(keystrokes, keystrokes.subspan(count)).first(count);
  };
  const Texts warm_up = take(unit * slices);
  for (Searched* one : all) {
    one->server.SearchConcurrently(warm_up);
    one->rounds.resize(rounds);
  }
  std::vector<std::string> sent_singly;
  for (size_t slice = 0; slice < slices; ++slice) {
    const Texts concurrent = take(2 * unit), single = take(unit);
    for (Searched* one : all) {
      one->rounds[slice / kSlicesPerRound] +=
          one->server.SearchConcurrently(concurrent) / kSlicesPerRound;
    }
    for (Searched* one : all) {
      for (MeteredSearch& search : one->server.SearchOneByOne(single)) {
        one->singles.push_back(search.cpu_us);
        one->pages.push_back(std::move(search.reply.body));
      }
    }
    sent_singly.insert(sent_singly.end(), single.begin(), single.end());
    std::rotate(all.begin(), all.begin() + 1, all.end());
  }
  return sent_singly;
}

// Follows SearchPlan::Relaxed: of a query with several terms, the matches without a correction
// neither fill the page nor begin with a phrase of whole words.
bool WasRelaxed(const std::string& query, const JsonValue& explained) {
  const auto& items = explained["items"].array();
  if (items.empty()) return TypedTerms(query).size() > 1;
  const JsonValue& best = items.front()["explain"];
  if (best["terms"].array().size() < 2) return false;
  if (items.back()["explain"]["exact_cost"].number() >= 1) return true;
  return items.size() < kPageItems &&
         (best["cost"].number() > 0 || best["factors"]["phrase"].is_null() ||
          best["factors"]["whole_words"].is_null());
}

std::string PercentOf(ptrdiff_t part, size_t whole) {
  return Figure(100 * static_cast<double>(part) / static_cast<double>(whole), 1);
}

std::string RelaxedPercent(LoadedCluster& node, Texts queries) {
  Searched explained("", node, StrCat(kByRelevance, "&explain=true"));
  const auto relaxes = [&](const std::string& query) {
    return WasRelaxed(query, Must(ParseJson(explained.server.Search(query).reply.body)));
  };
  return PercentOf(std::ranges::count_if(queries, relaxes), queries.size());
}

std::string EmptyPercent(const Searched& one) {
  const auto is_empty = [&](const std::string& page) {
    return Must(ParseJson(page))[one.results].array().empty();
  };
  return PercentOf(std::ranges::count_if(one.pages, is_empty), one.pages.size());
}

// Prints the first few.
double CountDifferentPages(Texts queries, const Searched& ours, const Searched& other) {
  size_t count = 0;
  for (size_t i = 0; i < queries.size(); ++i) {
    if (ours.pages[i] == other.pages[i] || ++count > 3) continue;
    std::fprintf(stderr, "bench: the pages for '%s' differ\n  this build: %s\n  the other: %s\n",
                 queries[i].c_str(), ours.pages[i].c_str(), other.pages[i].c_str());
  }
  return static_cast<double>(count);
}

void AddCosts(const std::string& prefix, const Searched& one, ItemRun* run) {
  run->costs.Add({prefix + one.title, Figure(MeanOf(one.rounds)), Figure(MeanOf(one.singles)),
                  Figure(one.Tail()), EmptyPercent(one)});
}

// Adds the ratios of `top` to `bottom` in each round.
void AddRatios(const std::string& title, const Searched& top, const Searched& bottom, Bound mean,
               Bound tail, ItemRun* run) {
  std::vector<double> ratios(run->rounds);
  std::ranges::transform(top.rounds, bottom.rounds, ratios.begin(), std::divides());
  run->ratios.Add(title + ", mean", 1, ratios, mean);
  std::ranges::transform(top.TailsOfRounds(), bottom.TailsOfRounds(), ratios.begin(),
                         std::divides());
  run->ratios.Add(title + ", costliest 1%", 1, ratios, tail);
}

std::vector<std::string> KeystrokesOf(const TypedCatalog& catalog, const ItemRun& run) {
  std::vector<std::string> keystrokes = TypeQueries(catalog.queries, run.searches);
  if (const size_t needed = 4 * kSlicesPerRound * run.rounds; keystrokes.size() < needed) {
    Die(StrCat(catalog.name, ": ", keystrokes.size(), " keystrokes are too few: ", needed,
               " are needed; add queries, raise --searches or lower --rounds"));
  }
  return keystrokes;
}

std::unique_ptr<Searched> SearchedPeer(const Meilisearch& meilisearch) {
  return std::make_unique<Searched>(meilisearch.title(), meilisearch.port(), meilisearch.pid(),
                                    MeilisearchApi(StrCat("&limit=", kPageItems)));
}

struct CatalogNode {
  CatalogNode(const Items& items, const std::string& language, const std::string& program,
              const char* name, const ItemRun& run)
      : cluster({program, 1, name}, run.work), load(LoadItems(items, &cluster)) {
    if (!language.empty()) SetLanguage(cluster, language);
  }

  LoadedCluster cluster;
  const Footprint load;
};

// This build's rate divided by the other's. Single loads vary widely, so short ones are repeated.
std::vector<double> LoadRateRatios(const Items& items, const ItemRun& run) {
  constexpr double kEnoughSeconds = 12;
  const auto time = [&](const std::string& program) {
    return TimeLoad(items, LoadedCluster({program, 1, "timed"}, run.work));
  };
  std::vector<double> ratios;
  for (const Timer timer; ratios.size() < run.rounds && timer.Seconds() < kEnoughSeconds;) {
    const double before = time(run.daemon), other = time(run.baseline) + time(run.baseline);
    ratios.push_back(other / (before + time(run.daemon)));
  }
  return ratios;
}

// Other kinds of searches than the keystrokes by relevance must not become slower.
void CompareOtherKinds(const TypedCatalog& catalog, Texts keystrokes, LoadedCluster& node,
                       LoadedCluster& other_node, ItemRun* run) {
  constexpr size_t kPastedTexts = 960;
  const auto pasted = [&catalog](size_t titles) {
    std::vector<std::string> texts(kPastedTexts);
    for (size_t i = 0; i < titles * texts.size(); ++i)
      StrAppend(&texts[i / titles], catalog.items[i * 7'919 % catalog.items.size()].text, " ");
    return texts;
  };
  const auto compare = [&](const char* kind, Texts queries, const std::string& parameters) {
    Searched ours("", node, parameters), other("", other_node, parameters);
    SearchInTurns(queries, {&ours, &other}, run->rounds);
    AddRatios(StrCat(catalog.name, ": other build / this, ", kind), other, ours, {.min = 1}, {},
              run);
  };
  const std::string& tag = catalog.items[0].tag;
  compare("by weight", keystrokes, "&ranking=weight");
  if (tag.find('=') != std::string::npos)
    compare("with a facet", keystrokes,
            StrCat(kByRelevance, "&facet=", tag.substr(0, tag.find('='))));
  compare("a pasted text", pasted(1), kByRelevance);
  compare("two pasted texts", pasted(2), kByRelevance);
}

}  // namespace

void MeasureItemKeystrokes(const TypedCatalog& catalog, ItemRun* run) {
  const std::string prefix = catalog.name + ": ";
  const std::vector<std::string> keystrokes = KeystrokesOf(catalog, *run);
  const auto meilisearch = run->Has("meilisearch") ? LoadedMeilisearch(catalog, *run) : nullptr;
  run->Progress(prefix + "loading Trifecta");
  const bool has_clicks = catalog.language.empty();
  const Items tenth(catalog.items.begin(), catalog.items.begin() + std::ssize(catalog.items) / 10);
  CatalogNode variant_node(has_clicks ? catalog.items : tenth, catalog.language, run->daemon,
                           "variant", *run);
  CatalogNode node(catalog.items, catalog.language, run->daemon, "plain", *run);
  std::unique_ptr<CatalogNode> other_node;
  std::vector<const LoadedCluster*> loaded = {&node.cluster, &variant_node.cluster};
  Searched ours("Trifecta", node.cluster);
  Searched variant(has_clicks ? "Trifecta with clicks" : "Trifecta with a tenth of the items",
                   variant_node.cluster);
  std::unique_ptr<Searched> peer, other;
  if (meilisearch != nullptr) peer = SearchedPeer(*meilisearch);
  if (!run->baseline.empty()) {
    other_node = std::make_unique<CatalogNode>(catalog.items, catalog.language, run->baseline,
                                               "other", *run);
    loaded.push_back(&other_node->cluster);
    other = std::make_unique<Searched>("other build", other_node->cluster);
  }
  std::vector<Searched*> all = {&ours, &variant, peer.get(), other.get()};
  std::erase(all, nullptr);

  if (run->rounds > 1) AwaitBalance(loaded);
  run->Progress(prefix + "searching");
  if (has_clicks) variant.server.StartClicks(catalog.items, kClicksAtOnce, kClicksPerSecond);
  const std::vector<std::string> singles = SearchInTurns(keystrokes, all, run->rounds);

  run->catalogs.Add({catalog.name, Figure(static_cast<double>(catalog.items.size())),
                     Figure(static_cast<double>(keystrokes.size())),
                     RelaxedPercent(node.cluster, singles),
                     has_clicks ? Figure(variant.server.ClicksPerSecond()) : "",
                     singles[static_cast<size_t>(std::ranges::max_element(ours.singles) -
                                                 ours.singles.begin())]});
  for (const Searched* one : all) AddCosts(prefix, *one, run);
  const auto add = [&](const std::string& title, const std::vector<double>& values, Bound bound) {
    run->ratios.Add(prefix + title, 1, values, bound);
  };
  const auto compare = [&](const std::string& title, const Searched& top, const Searched& bottom,
                           Bound mean,
                           Bound tail) { AddRatios(prefix + title, top, bottom, mean, tail, run); };
  if (peer != nullptr) compare("Meilisearch / Trifecta", *peer, ours, catalog.mean, catalog.tail);
  if (has_clicks) {
    compare("with / without clicks", variant, ours, {.max = 1.2}, {});
  } else {
    compare("all items / a tenth", ours, variant, {.max = 3}, {});
  }
  if (other == nullptr) return;
  compare("other build / this", *other, ours, {}, {});
  run->ratios.Add(StrCat(prefix, "pages that differ, of ", singles.size()), 1,
                  {CountDifferentPages(singles, ours, *other)}, {}, 0);
  CompareOtherKinds(catalog, keystrokes, node.cluster, other_node->cluster, run);
  add("this build / other, data directory", {node.load.disk_bytes / other_node->load.disk_bytes},
      {.max = 1.5});
  add("this build / other, load rate", LoadRateRatios(catalog.items, *run), {.min = 0.85});
  add("this build / other, load CPU", {node.load.cpu_us / other_node->load.cpu_us}, {});
  add("this build / other, memory",
      {node.cluster.MemoryBytes() / other_node->cluster.MemoryBytes()}, {});
}

void MeasureItemGrowth(const TypedCatalog& catalog, ItemRun* run) {
  const std::vector<std::string> keystrokes = KeystrokesOf(catalog, *run);
  std::vector<std::unique_ptr<Meilisearch>> peers;
  std::deque<CatalogNode> nodes;
  std::array<std::vector<std::unique_ptr<Searched>>, 2> by_size;  // this build comes first
  std::array<std::string, 2> prefixes;
  std::vector<Searched*> all;
  std::vector<const LoadedCluster*> loaded;
  for (const size_t size : {0, 1}) {
    const TypedCatalog part{
        catalog.name,
        {catalog.items.begin(),
         catalog.items.begin() + std::ssize(catalog.items) / (size == 0 ? 10 : 1)},
        {}};
    prefixes[size] = StrCat(Figure(static_cast<double>(part.items.size())), " ", part.name, ": ");
    run->Progress(prefixes[size] + "loading");
    for (const auto& [title, program] :
         {std::pair("Trifecta", run->daemon), std::pair("other build", run->baseline)}) {
      if (program.empty()) continue;
      CatalogNode& node =
          nodes.emplace_back(part.items, "", program, StrCat("growth", nodes.size()).c_str(), *run);
      loaded.push_back(&node.cluster);
      by_size[size].push_back(std::make_unique<Searched>(title, node.cluster));
    }
    if (run->Has("meilisearch"))
      by_size[size].push_back(SearchedPeer(*peers.emplace_back(LoadedMeilisearch(part, *run))));
    for (const auto& one : by_size[size]) all.push_back(one.get());
  }
  if (run->rounds > 1) AwaitBalance(loaded);
  run->Progress(catalog.name + ": searching");
  SearchInTurns(keystrokes, all, run->rounds);
  for (size_t i = 0; i < by_size[0].size(); ++i) {
    for (const size_t size : {0, 1}) {
      const Searched& one = *by_size[size][i];
      AddCosts(prefixes[size], one, run);
      if (i > 0)
        AddRatios(StrCat(prefixes[size], one.title, " / Trifecta"), one, *by_size[size][0], {}, {},
                  run);
    }
    AddRatios(by_size[0][i]->title + ": all items / a tenth", *by_size[1][i], *by_size[0][i], {},
              {}, run);
  }
}

}  // namespace trifecta::bench
