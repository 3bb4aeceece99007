// What search keys and Algolia's format cost: the same searches of items by each route, in turns.
#include <algorithm>
#include <cstdio>
#include <fstream>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "net/json.h"
#include "net/search_key.h"
#include "net/url.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "tests/bench/common/collection_calls.h"
#include "tests/bench/common/load_generator.h"
#include "tests/bench/common/positive_flags.h"
#include "tests/bench/common/random_words.h"
#include "tests/bench/common/target_table.h"
#include "tests/bench/common/word_list.h"

namespace trifecta::bench {
namespace {

constexpr char kUsage[] = R"(usage: bench_front_ends [FLAGS]

  --items N    products, each named by three words (100,000)
  --nodes N    size of the cluster (1)
  --rounds N   turns of each route; the medians of their ratios are reported (15)
  --seconds N  duration of each turn (0.5)
  --dir DIR    a working directory (the data set cache)
)";

constexpr char kToken[] = "benchmark";

std::string_view DrawWord(const WordList& list, size_t number) {
  return list.words()[Scatter(number) % list.size()];
}

void LoadProducts(const LoadedCluster& cluster, const WordList& list, size_t count) {
  const std::string route = CollectionRoute("products");
  Send(cluster, {"PUT", route, R"({"type":"items","ranking":"relevance"})"});
  std::string lines;
  for (size_t i = 0; i < count; ++i) {
    StrAppend(&lines, R"({"id":)", i, R"(,"weight":)", count / (i + 1), R"(,"tags":["vendor=)",
              i % 100, R"("],"value":{"price":)", i % 500, R"(,"image":"/images/)", i,
              R"(.jpg"},"text":)");
    net::AppendJsonString(&lines, StrCat(DrawWord(list, 3 * i), " ", DrawWord(list, 3 * i + 1), " ",
                                         DrawWord(list, 3 * i + 2)));
    lines += "}\n";
  }
  Send(cluster, {"POST", route + "/bulk", lines, "application/x-ndjson"});
  CheckCount(cluster, route, count);
}

struct Variant {
  std::string title;
  std::vector<std::string> requests{};
  std::vector<double> rates{}, cpu_microseconds{};

  void Measure(const LoadedCluster& cluster, double seconds) {
    LoadPlan load;
    load.port = cluster.ports().front();
    load.more_ports.assign(cluster.ports().begin() + 1, cluster.ports().end());
    load.connections = 64;
    load.seconds = seconds;
    load.request = [this, next = size_t{0}](std::string* text) mutable {
      text->append(requests[next++ % requests.size()]);
    };
    const double before = cluster.ReadMetrics().cpu_seconds;
    const LoadResult result = GenerateLoad(load);
    if (result.failures > 0) Die("a search failed: " + result.first_failure);
    rates.push_back(result.rate());
    cpu_microseconds.push_back((cluster.ReadMetrics().cpu_seconds - before) * 1e6 /
                               static_cast<double>(result.answers));
  }

  std::vector<double> RatiosTo(const Variant& other) const {
    std::vector<double> ratios;
    for (size_t i = 0; i < rates.size(); ++i) ratios.push_back(rates[i] / other.rates[i]);
    return ratios;
  }
};

void Main(const Flags& flags) {
  const auto items = Positive<size_t>(flags, "items", "100000");
  const auto nodes = Positive<size_t>(flags, "nodes", "1");
  const auto rounds = Positive<size_t>(flags, "rounds", "15");
  const auto seconds = Positive<double>(flags, "seconds", "0.5");
  const WordList list(DataSetFile("words"), 20'000);
  const WorkFolder work(flags.Text("dir", ""), "run-front-ends");
  const std::string secret(net::kSearchSecretBytesAdvised, 's');
  const std::string token_file = work.path() + "/token", secret_file = work.path() + "/secret";
  std::ofstream(token_file) << kToken;
  std::ofstream(secret_file) << secret;
  LoadedCluster cluster({"trifectad",
                         nodes,
                         "node",
                         {"--token-file", token_file, "--search-key-file", secret_file},
                         kToken},
                        work);
  LoadProducts(cluster, list, items);
  cluster.Restart();
  cluster.WaitUntilIdle();

  const std::string key = net::SearchKeys({&secret, 1}).Sign(std::nullopt, {{"products"}, {}});
  Variant by_token{"Own route, token"}, by_key{"Own route, search key"},
      algolia{"Algolia's route, search key"};
  for (unsigned i = 0; i < 10'000; ++i) {
    const std::string_view word = DrawWord(list, i), prefix = ShardRoot(word, 1 + i % 6);
    const std::string_view typed = prefix.empty() ? word : prefix;
    const std::string target =
        StrCat(CollectionRoute("products"), "/search?limit=10&q=", net::PercentEncode(typed));
    by_token.requests.push_back(StrCat("GET ", target,
                                       " HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer ",
                                       kToken, "\r\n\r\n"));
    AppendGet(StrCat(target, "&key=", key), &by_key.requests.emplace_back());
    std::string body = R"({"requests":[{"indexName":"products","hitsPerPage":10,"query":)";
    net::AppendJsonString(&body, typed);
    AppendPost("/1/indexes/*/queries?x-algolia-application-id=app&x-algolia-api-key=" + key,
               body + "}]}", &algolia.requests.emplace_back());
  }
  Variant(by_token).Measure(cluster, seconds);  // warms the caches
  std::vector<Variant*> turns = {&by_token, &by_key, &algolia};
  for (size_t round = 0; round < rounds; ++round) {
    for (Variant* const variant : turns) variant->Measure(cluster, seconds);
    std::ranges::reverse(turns);
  }

  std::printf("\n%zu items, 1 to 6 typed characters, 10 results, 64 clients\n", items);
  Table table({"Front end", "Searches/s", "Node CPU per search, µs"});
  for (const Variant* const variant : {&by_token, &by_key, &algolia}) {
    table.Add({variant->title, Figure(Median(variant->rates)),
               Figure(Median(variant->cpu_microseconds), 1)});
  }
  table.Print();
  TargetTable ratios;
  ratios.Add("Search key / token", nodes, by_key.RatiosTo(by_token), {.min = 0.9});
  ratios.Add("Algolia's route / own route", nodes, algolia.RatiosTo(by_key), {.min = 0.8});
  ratios.Print();
}

}  // namespace

const Program kProgram{kUsage, Main};

}  // namespace trifecta::bench
