// The server CPU of a search by relevance at every keystroke: beside Meilisearch, beside a node
// that gets clicks or has a tenth of the items, and beside another build.
#include <algorithm>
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

// A server, and what its searches cost in microseconds.
struct Searched {
  Searched(std::string name, uint16_t port, pid_t pid, const SearchApi& api)
      : title(std::move(name)), results(api.results), server(port, pid, api) {}
  Searched(std::string name, LoadedCluster& node, const std::string& parameters = kByRelevance)
      : Searched(std::move(name), node.ports()[0], node.node(0).process().pid(),
                 TrifectaApi(parameters)) {}

  double Tail() const {
    std::vector<double> costliest = singles;
    std::ranges::sort(costliest, std::greater());
    costliest.resize((costliest.size() + 99) / 100);
    return MeanOf(costliest);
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
    std::vector<double> ratios(run->rounds);
    std::ranges::transform(other.rounds, ours.rounds, ratios.begin(), std::divides());
    const std::string title = StrCat(catalog.name, ": other build / this, ", kind);
    run->ratios.Add(title, 1, ratios, {.min = 1});
    run->ratios.Add(title + ", costliest 1%", 1, {other.Tail() / ours.Tail()});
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
  const std::vector<std::string> keystrokes = TypeQueries(catalog.queries, run->searches);
  if (const size_t needed = 4 * kSlicesPerRound * run->rounds; keystrokes.size() < needed) {
    Die(StrCat(prefix, keystrokes.size(), " keystrokes are too few: ", needed,
               " are needed; add queries, raise --searches or lower --rounds"));
  }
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
  if (meilisearch != nullptr) {
    peer = std::make_unique<Searched>(meilisearch->title(), meilisearch->port(), meilisearch->pid(),
                                      MeilisearchApi(StrCat("&limit=", kPageItems)));
  }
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
  for (const Searched* one : all) {
    run->costs.Add({prefix + one->title, Figure(MeanOf(one->rounds)), Figure(MeanOf(one->singles)),
                    Figure(one->Tail()), EmptyPercent(*one)});
  }
  const auto add = [&](const std::string& title, const std::vector<double>& values, Bound bound) {
    run->ratios.Add(prefix + title, 1, values, bound);
  };
  const auto compare = [&](const std::string& title, const Searched& top, const Searched& bottom,
                           Bound mean, Bound tail) {
    std::vector<double> ratios(run->rounds);
    std::ranges::transform(top.rounds, bottom.rounds, ratios.begin(), std::divides());
    add(title + ", mean", ratios, mean);
    add(title + ", costliest 1%", {top.Tail() / bottom.Tail()}, tail);
  };
  if (peer != nullptr) compare("Meilisearch / Trifecta", *peer, ours, catalog.mean, catalog.tail);
  if (has_clicks) {
    compare("with / without clicks", variant, ours, {.max = 1.2}, {});
  } else {
    compare("all items / a tenth", ours, variant, {.max = 3}, {});
  }
  if (other == nullptr) return;
  compare("other build / this", *other, ours, {}, {});
  run->ratios.Add(StrCat(prefix, "pages that differ, of ", singles.size()), 1,
                  {CountDifferentPages(singles, ours, *other)}, {.max = 0}, 0);
  CompareOtherKinds(catalog, keystrokes, node.cluster, other_node->cluster, run);
  add("this build / other, data directory", {node.load.disk_bytes / other_node->load.disk_bytes},
      {.max = 1.5});
  add("this build / other, load rate", LoadRateRatios(catalog.items, *run), {.min = 0.85});
  add("this build / other, load CPU", {node.load.cpu_us / other_node->load.cpu_us}, {});
  add("this build / other, memory",
      {node.cluster.MemoryBytes() / other_node->cluster.MemoryBytes()}, {});
}

}  // namespace trifecta::bench
