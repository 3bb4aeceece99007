// What a query log and pins cost a node.
#include <algorithm>
#include <memory>
#include <set>

#include "net/api/rule_list.h"
#include "storage/base/random.h"
#include "storage/query/pins.h"
#include "storage/relevance/text_parts.h"
#include "tests/bench/common/collection_calls.h"
#include "tests/bench/common/die.h"
#include "tests/bench/items/item_client.h"
#include "tests/bench/items/item_run.h"

namespace trifecta::bench {
namespace {

constexpr size_t kPinnedQueries = 1'000, kCuratedKeystrokes = 200'000, kKeystrokesPerVisitor = 20;

// Searches at full speed. Each round continues the keystrokes of the one before.
Series VisitorSeries(std::string title, std::span<const std::string> texts, LoadedCluster* node,
                     const ResponseCheck& check = nullptr) {
  const auto request = [texts, api = TrifectaApi("&ranking=relevance&visitor="),
                        sent = std::make_shared<size_t>()](std::string* to) {
    const size_t number = (*sent)++;
    AppendGet(StrCat(api.Target(texts[number % texts.size()]), number / kKeystrokesPerVisitor), to);
  };
  return {std::move(title), [node, request, check](double seconds) {
            LoadPlan plan = PlanRound({}, node->ports(), seconds, request);
            plan.server = node->node(0).process().pid();
            return MeasureRound(plan, check);
          }};
}

// Pins a random item to each of the first queries. Returns the keystrokes to which a pin applies.
std::vector<std::string> PinQueries(const TypedCatalog& catalog, std::vector<std::string> texts,
                                    const LoadedCluster& node) {
  Random random(1);
  net::RuleGroups groups;
  std::set<std::string_view> seen;
  for (const std::string& query : catalog.queries) {
    if (groups.size() < kPinnedQueries && seen.insert(query).second)
      groups.push_back({query, catalog.items[random.Below(catalog.items.size())].id});
  }
  Send(node, {"PUT", ItemsRoute() + "/pins", net::kPinList.Json(groups)});
  const auto pins = *storage::Pins::Compile(groups);
  const size_t all = texts.size();
  storage::TextParts parts;
  const auto identity_of = [&parts](std::string_view text) {
    parts.Assign({&text, 1});
    return std::string(parts.identity());
  };
  std::set<std::string> names;
  for (const auto& item : catalog.items) names.insert(identity_of(item.text));
  std::erase_if(texts, [&](const std::string& text) {
    const storage::Pins::Found pin = pins->For(text);
    return pin.ids.empty() || (pin.is_beginning && names.contains(identity_of(text)));
  });
  std::printf("%zu pins apply to %zu of %zu keystrokes\n", groups.size(), texts.size(), all);
  return texts;
}

void CheckPinned(const LoadResult& result) {
  for (const LoadSample& sample : result.samples) {
    if (sample.body.find(R"("pinned":true)") == std::string::npos)
      Die("no pinned item in the response to " + sample.target);
  }
}

// Every search has a new visitor and a new query.
void FloodLog(size_t visitors, const LoadedCluster& node, ItemRun* run) {
  constexpr double kSecondsMax = 600, kMebibyte = 1 << 20;
  const SearchApi api = TrifectaApi("&ranking=weight&typos=0&visitor=v");
  const double before = node.MemoryBytes();
  size_t sent = 0;
  LoadPlan plan = PlanRound({}, node.ports(), kSecondsMax, [&](std::string* to) {
    ++sent;
    AppendGet(StrCat(api.Target(StrCat("query", sent)), sent), to);
  });
  plan.done = [&] { return sent >= visitors; };
  MeasureRound(plan);
  const uint64_t logged = Send(node, {"GET", CollectionRoute("log")})["count"].number();
  if (logged == 0 && run->rounds > 1) Die("the query log is empty");
  run->floods.Add({Figure(static_cast<double>(std::min(sent, visitors))),
                   Figure(before / kMebibyte, 1), Figure(node.MemoryBytes() / kMebibyte, 1),
                   Figure(static_cast<double>(logged))});
}

}  // namespace

void MeasureItemCuration(const TypedCatalog& catalog, size_t visitors, ItemRun* run) {
  run->Progress("loading three nodes");
  LoadedCluster plain({run->daemon, 1, "plain"}, run->work),
      logged({run->daemon, 1, "logged"}, run->work), pinned({run->daemon, 1, "pinned"}, run->work);
  for (LoadedCluster* node : {&plain, &logged, &pinned}) LoadItems(catalog.items, node);
  Send(logged, {"PATCH", ItemsRoute(), R"({"query_log":"log"})"});
  const std::vector<std::string> texts = TypeQueries(catalog.queries, kCuratedKeystrokes);
  const std::vector<std::string> pinned_texts = PinQueries(catalog, texts, pinned);

  // Each is compared with the first.
  const auto compare = [run](std::vector<Series> all) {
    std::vector<Series*> turns;
    turns.reserve(all.size());
    for (Series& series : all) turns.push_back(&series);
    Alternate(turns, run->rounds, run->seconds);
    for (const Series& series : all) {
      run->rates.Add(series.title, 1, series.rounds);
      if (&series != all.data())
        run->ratios.Add(series.title + " / neither", 1, Ratios(series.rounds, all[0].rounds),
                        {.min = 0.9});
    }
  };
  run->Progress("searching");
  compare({VisitorSeries("All keystrokes: neither", texts, &plain),
           VisitorSeries("All keystrokes: query log", texts, &logged),
           VisitorSeries("All keystrokes: pins", texts, &pinned)});
  compare({VisitorSeries("Pinned keystrokes: neither", pinned_texts, &plain),
           VisitorSeries("Pinned keystrokes: pins", pinned_texts, &pinned, CheckPinned)});
  run->Progress("flooding the log");
  FloodLog(visitors, logged, run);
}

}  // namespace trifecta::bench
