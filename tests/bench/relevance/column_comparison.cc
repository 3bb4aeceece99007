#include "tests/bench/relevance/column_comparison.h"

#include <algorithm>
#include <cstdio>
#include <deque>
#include <functional>
#include <numeric>
#include <optional>
#include <span>
#include <vector>

#include "tests/bench/common/collection_calls.h"
#include "tests/bench/common/table.h"
#include "tests/bench/common/tool_load.h"
#include "tests/bench/items/metered_server.h"

namespace trifecta::bench {
namespace {

constexpr size_t kShownRecords = 5, kCostRounds = 5, kKeystrokesPerSearch = 100;

struct ColumnMeasure {
  std::string_view title, kind;
  size_t places;     // of the page that count
  bool counts_each;  // the share of right ones among them; otherwise whether any is right
};
constexpr ColumnMeasure kColumnMeasures[] = {
    {"Misspelled surname, in top 5, %", "surname", kShownRecords, false},
    {"The same from six letters, in top 5, %", "long_surname", kShownRecords, false},
    {"First name and two letters, in top 5, %", "begun", kShownRecords, false},
    {"Surname and title, first, %", "both", 1, false},
    {"The same misspelled, first, %", "both_typo", 1, false},
    {"Top 5 with the word in their title, %", "title", kShownRecords, true},
    {"Misspelled word of prose, in top 5, %", "prose", kShownRecords, false},
};

struct ColumnServer {
  ColumnServer(std::string its_title, uint16_t port, pid_t pid, const SearchApi& its_api,
               double its_index_bytes)
      : title(std::move(its_title)),
        api(its_api),
        server(port, pid, its_api),
        index_bytes(its_index_bytes) {}

  std::string title;
  SearchApi api;
  MeteredServer server;
  double index_bytes;
  std::vector<double> means{}, tails{};  // by round, in microseconds
};

std::string RecordLines(const ColumnCatalog& catalog) {
  std::string lines;
  for (const ColumnRecord& record : catalog.records) {
    JsonWriter json;
    json.BeginObject().Key("id").String(StrCat(&record - catalog.records.data()));
    json.Key("title").String(record.title).Key("author").String(record.author);
    for (size_t i = 0; i < record.others.size(); ++i)
      json.Key(catalog.others[i]).String(record.others[i]);
    StrAppend(&lines, json.Key("weight").Number(record.weight).EndObject().Take(), '\n');
  }
  return lines;
}

std::string NamesAfter(std::vector<std::string> names, const ColumnCatalog& catalog) {
  names.insert(names.end(), catalog.others.begin(), catalog.others.end());
  return JsonWriter().Strings(names).Take();
}

double Measure(const ColumnMeasure& measure, const JudgedQueries& queries, bool lists_misses,
               ColumnServer* one) {
  double right = 0, all = 0;
  for (const JudgedQuery& query : queries) {
    if (query.kind != measure.kind) continue;
    const JsonValue response = one->server.Get(one->api.Target(query.text));
    const std::span page(response[one->api.results].array());
    const auto found = static_cast<size_t>(std::ranges::count_if(
        page.first(std::min(page.size(), measure.places)),
        [&](const auto& item) { return query.grades.contains(std::string(item["id"].string())); }));
    const size_t wanted = measure.counts_each ? measure.places : 1;
    right += static_cast<double>(std::min(found, wanted));
    all += static_cast<double>(wanted);
    if (lists_misses && found < wanted) {
      std::printf("%s\t%s\tfirst: %s\twanted: %s\n", query.kind.c_str(),
                  JsonString(query.text).c_str(),
                  page.empty() ? "nothing" : JsonString(page[0]["text"].string()).c_str(),
                  JsonString(query.wanted).c_str());
    }
  }
  return all > 0 ? 100 * right / all : -1;
}

// The servers take turns with each round's keystrokes. The first round only warms them up.
void MeasureCosts(std::span<const std::string> keystrokes, std::deque<ColumnServer>* servers) {
  const size_t size = keystrokes.size() / (kCostRounds + 1);
  for (size_t round = 0; round <= kCostRounds; ++round) {
    for (ColumnServer& one : *servers) {
      std::vector<double> costs;
      for (const auto& search : one.server.SearchOneByOne(keystrokes.subspan(round * size, size)))
        costs.push_back(search.cpu_us);
      if (round == 0) continue;
      const auto mean = [&costs] {
        return std::reduce(costs.begin(), costs.end()) / static_cast<double>(costs.size());
      };
      one.means.push_back(mean());
      std::ranges::sort(costs, std::greater());
      costs.resize((costs.size() + 99) / 100);
      one.tails.push_back(mean());
    }
  }
}

double MedianOfRounds(std::vector<double> rounds) {
  std::ranges::sort(rounds);
  return rounds[rounds.size() / 2];
}

}  // namespace

void CompareColumns(const std::string& name, const ColumnCatalog& catalog, size_t searches,
                    const Flags& flags) {
  const JudgedQueries queries = GenerateColumnQueries(catalog, searches);
  std::printf("columns of %s: %zu items, %zu queries\n\n", name.c_str(), catalog.records.size(),
              queries.size());
  const std::string lines = RecordLines(catalog);
  const WorkFolder work(flags.Text("dir", ""), "columns");
  std::deque<LoadedCluster> nodes;
  std::optional<Meilisearch> peer;
  std::deque<ColumnServer> servers;
  const auto add_build = [&](const char* title, const char* flag) {
    LoadedCluster& node = nodes.emplace_back(
        ClusterOptions{ExistingProgram(flags.Text(flag, test::DaemonProgram())), 1, flag}, work);
    Send(node, {"PUT", ItemsRoute(),
                StrCat(R"({"type":"items","ranking":"relevance","fields":{"id":"id",)",
                       R"("text":"title","weight":"weight","details":)",
                       NamesAfter({"author"}, catalog), "}}")});
    Send(node, {"POST", ItemsRoute() + "/bulk?records=true", lines, "application/x-ndjson"});
    CheckCount(node, ItemsRoute(), catalog.records.size());
    node.Restart();
    node.WaitUntilIdle();
    servers.emplace_back(title, node.ports()[0], node.node(0).process().pid(),
                         TrifectaApi("&limit=10"), node.FileBytes("index-"));
  };
  add_build("Trifecta", "daemon");
  if (flags.Has("beside")) add_build("Other build", "beside");
  const bool has_peer =
      flags.Choices("peers", {"meilisearch", "none"}, "all").contains("meilisearch");
  if (const std::string program = has_peer ? FindMeilisearch(flags) : ""; !program.empty()) {
    peer.emplace(program, work.Fresh("meilisearch"));
    peer->Configure(StrCat(
        R"({"searchableAttributes":)", NamesAfter({"title", "author"}, catalog),
        R"(,"rankingRules":["words","typo","proximity","attribute","exactness","weight:desc"]})"));
    peer->Load(lines, catalog.records.size());
    peer->WaitUntilIdle();
    servers.emplace_back(peer->title(), peer->port(), peer->pid(), MeilisearchApi("&limit=10"), -1);
  }

  const auto row_of = [&](std::string title, const auto& cell_of) {
    std::vector<std::string> cells = {std::move(title)};
    for (ColumnServer& one : servers) cells.push_back(cell_of(one));
    return cells;
  };
  Table table(row_of("Columns: " + name, [](const ColumnServer& one) { return one.title; }));
  for (const ColumnMeasure& measure : kColumnMeasures) {
    table.Add(row_of(std::string(measure.title), [&](ColumnServer& one) {
      return Figure(Measure(measure, queries, flags.Has("misses") && &one == &servers[0], &one), 1);
    }));
  }
  MeasureCosts(ColumnKeystrokes(catalog, kKeystrokesPerSearch * searches), &servers);
  table.Add(row_of("CPU per keystroke, µs",
                   [](const ColumnServer& one) { return Figure(MedianOfRounds(one.means)); }));
  table.Add(row_of("Costliest 1%, µs",
                   [](const ColumnServer& one) { return Figure(MedianOfRounds(one.tails)); }));
  table.Add(row_of("Index, MiB",
                   [](const ColumnServer& one) { return Figure(one.index_bytes / (1 << 20), 2); }));
  std::puts("");
  table.Print();
}

}  // namespace trifecta::bench
