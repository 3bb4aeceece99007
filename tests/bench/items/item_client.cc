#include "tests/bench/items/item_client.h"

#include <sys/resource.h>

#include <algorithm>
#include <cstdio>
#include <fstream>
#include <memory>

#include "net/api/search_key.h"
#include "tests/bench/common/cluster_words.h"
#include "tests/bench/common/collection_calls.h"
#include "tests/bench/common/die.h"
#include "tests/bench/common/random_words.h"
#include "tests/bench/common/table.h"
#include "tests/support/certificates.h"

namespace trifecta::bench {
namespace {

constexpr size_t kItemsPerRequest = 10'000;
// Meilisearch needs longer rounds to complete enough requests for a p99.
constexpr double kMeilisearchRoundFactor = 3;

constexpr char kAccessToken[] = "benchmark";
constexpr char kAlgoliaRoute[] = "/1/indexes/*/queries";
constexpr uint64_t kPrices = 10'000;

std::string SearchSecret() { return std::string(net::kSearchSecretBytesAdvised, 's'); }

std::string ItemJson(const std::string& id, const WeightedItem& item, ItemShape shape = {},
                     uint64_t price = 0) {
  std::string json = StrCat(R"({"id":)", JsonString(id), R"(,"text":)", JsonString(item.text));
  if (shape.has_weight) StrAppend(&json, R"(,"weight":)", item.weight);
  if (shape.has_value) StrAppend(&json, R"(,"value":{"stock":7,"price":)", price, "}");
  if (!item.tag.empty()) StrAppend(&json, R"(,"tags":[)", JsonString(item.tag), "]");
  if (!item.aliases.empty()) {
    json += R"(,"aliases":)";
    AppendJsonStrings(&json, item.aliases);
  }
  if (!item.location.empty() && shape.location != LocationForm::kNone) {
    const bool is_ours = shape.location == LocationForm::kTrifecta;
    const size_t comma = item.location.find(',');
    StrAppend(&json, is_ours ? R"(,"location":)" : R"(,"_geo":)", R"({"lat":)",
              item.location.substr(0, comma), is_ours ? R"(,"lon":)" : R"(,"lng":)",
              item.location.substr(comma + 1), "}");
  }
  return json + "}";
}

std::vector<std::string> NdjsonBatches(const Items& items, ItemShape shape = {}) {
  std::vector<std::string> batches((items.size() + kItemsPerRequest - 1) / kItemsPerRequest);
  for (size_t i = 0; i < items.size(); ++i) {
    StrAppend(&batches[i / kItemsPerRequest], ItemJson(items[i].id, items[i], shape, i % kPrices),
              "\n");
  }
  return batches;
}

void SendBatches(const LoadedCluster& cluster, const std::string& route,
                 const std::vector<std::string>& batches) {
  SendAll(cluster, batches.size(), 3, [&](size_t i) {
    return ApiRequest{"POST", route + "/bulk", batches[i], "application/x-ndjson"};
  });
}

// Unlike /metrics, this includes the checkpoint of a shutdown.
double CpuSecondsOfExitedChildren() {
  rusage usage{};
  getrusage(RUSAGE_CHILDREN, &usage);
  return static_cast<double>(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
         static_cast<double>(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
}

}  // namespace

std::string ItemsRoute(size_t collection) { return CollectionRoute(StrCat("items", collection)); }

std::string ClickJson(const WeightedItem& item) {
  return StrCat(R"({"id":)", JsonString(item.id), R"(,"increment":1})");
}

SearchApi TrifectaApi(const std::string& parameters, size_t collection) {
  return {ItemsRoute(collection) + "/search", parameters, "items"};
}

SearchApi MeilisearchApi(const std::string& parameters) {
  return {std::string(Meilisearch::kSearchRoute), parameters, "hits"};
}

void AppendAlgoliaSearch(std::string_view query, std::string_view key, std::string* text) {
  AppendPost(StrCat(kAlgoliaRoute, "?x-algolia-application-id=app",
                    key.empty() ? "" : "&x-algolia-api-key=", key),
             StrCat(R"({"requests":[{"indexName":"items0","hitsPerPage":10,"query":)",
                    JsonString(query), "}]}"),
             text);
}

void Secure(Workload::Access access, const std::string& directory, ClusterOptions* options) {
  if (access == Workload::Access::kTls) {
    const test::CertificateAuthority ca(directory, "ca");
    const test::CertificateFiles own = ca.Issue("node");
    options->flags = {"--tls-cert-file", own.certificate, "--tls-key-file",
                      own.key,           "--tls-ca-file", ca.file()};
    options->tls = Must(net::TlsContext::ForClient(ca.file()));
  } else if (access != Workload::Access::kOpen) {
    const std::string token_file = directory + "/token", secret_file = directory + "/secret";
    std::ofstream(token_file) << kAccessToken;
    std::ofstream(secret_file) << SearchSecret();
    options->flags = {"--token-file", token_file, "--search-key-file", secret_file};
    options->token = kAccessToken;
  }
}

double TimeLoad(const Items& items, const LoadedCluster& cluster, size_t collection,
                ItemShape shape) {
  const std::vector<std::string> batches = NdjsonBatches(items, shape);
  const std::vector<std::string> terms = TypedTerms(items.back().text);
  const std::string probe = terms.empty() ? "" : terms[0];
  const std::string route = ItemsRoute(collection);
  const Timer timer;
  Send(cluster, {"PUT", route, R"({"type":"items","ranking":"weight"})"});
  SendBatches(cluster, route, batches);
  if (Send(cluster, {"GET", TrifectaApi("", collection).Target(probe)})["items"].array().empty()) {
    Die("the loaded items are not searchable");
  }
  return timer.Seconds();
}

void SetLanguage(const LoadedCluster& cluster, const std::string& language) {
  const std::string settings = StrCat(R"({"language":)", JsonString(language), "}");
  net::HttpCall call = cluster.NewCall(ItemsRoute(0));
  call.method = "PATCH";
  call.body = settings;
  call.headers.emplace_back("Content-Type", "application/json");
  const net::HttpReply reply = Must(cluster.Connect(0).Send(call));
  if (reply.status == 400) {
    std::fprintf(stderr, "bench: a node runs without language=%s: %s\n", language.c_str(),
                 reply.body.c_str());
  } else if (reply.status != 200) {
    Die("cannot set the language: " + reply.body);
  }
}

void AwaitBalance(const std::vector<const LoadedCluster*>& clusters) {
  constexpr double kQuietSeconds = 10;
  const Timer total;
  std::vector<ClusterWords> held(clusters.size());
  for (Timer quiet; quiet.Seconds() < kQuietSeconds;) {
    if (total.Seconds() > 1800) Die("partitions are still moving after 30 minutes");
    for (size_t i = 0; i < clusters.size(); ++i) {
      clusters[i]->WaitUntilIdle();
      const ClusterWords now = AskForWords(clusters[i]->ports()[0]);
      if (!now.rests || now.of_nodes != held[i].of_nodes || now.partitions != held[i].partitions)
        quiet = Timer();
      held[i] = now;
    }
  }
  std::string counts;
  for (const double count : held[0].of_nodes) StrAppend(&counts, " ", Figure(count));
  std::fprintf(stderr, "bench: entries per node:%s\n", counts.c_str());
}

Footprint LoadItems(const Items& items, LoadedCluster* cluster, size_t collections,
                    ItemShape shape) {
  const auto cpu_seconds = [&] {
    return CpuSecondsOfExitedChildren() + cluster->ReadMetrics().cpu_seconds;
  };
  const double cpu_before = cpu_seconds();
  Footprint footprint;
  for (size_t collection = 0; collection < collections; ++collection) {
    footprint.load_seconds += TimeLoad(items, *cluster, collection, shape);
    CheckCount(*cluster, ItemsRoute(collection), items.size());
  }
  if (cluster->ports().size() > 3) AwaitBalance({cluster});
  footprint.disk_bytes = cluster->Restart();
  footprint.memory_bytes = cluster->MemoryBytes();
  footprint.cpu_us =
      (cpu_seconds() - cpu_before) * 1e6 / static_cast<double>(items.size() * collections);
  return footprint;
}

Footprint LoadItems(const Items& items, const Meilisearch& meilisearch) {
  // One task is its fastest way.
  const std::string ndjson =
      StrJoin(NdjsonBatches(items, {.location = LocationForm::kMeilisearch}), "");
  const double cpu_before = ProcessorSeconds(meilisearch.pid());
  const Timer timer;
  meilisearch.Load(ndjson, items.size());
  Footprint footprint{timer.Seconds(), meilisearch.DiskBytes()};
  meilisearch.WaitUntilIdle();
  footprint.cpu_us =
      (ProcessorSeconds(meilisearch.pid()) - cpu_before) * 1e6 / static_cast<double>(items.size());
  return footprint;
}

LoadPlan ItemTraffic::Plan(const Workload& workload, const std::vector<uint16_t>& ports,
                           double seconds) {
  return PlanRound(workload, ports, seconds, [this, workload](std::string* text) {
    using enum Workload::Kind;
    ++sent_;
    if (workload.kind == kSearch) return AppendSearch(workload, text);
    if (workload.kind == kIncrement) return AppendClick(text);
    const WeightedItem& item = set_.items[random_() % set_.items.size()];
    const std::string route = ItemsRoute() + "/items";
    if (workload.kind == kAdd) {
      AppendPost(route, ItemJson(StrCat("added-", sent_), item), text);
    } else if (workload.kind == kReplace) {
      AppendPost(route, ItemJson(item.id, item, {.has_value = true}, random_() % kPrices), text);
    } else if (workload.kind == kPatch) {
      AppendJsonRequest("PATCH", StrCat(route, "/", net::PercentEncode(item.id)),
                        StrCat(R"({"value":{"price":)", Scatter(sent_) % kPrices, "}}"), text);
    } else {
      AppendGet(StrCat(route, "/", net::PercentEncode(item.id)), text);
    }
  });
}

void ItemTraffic::AppendSearch(const Workload& workload, std::string* text) {
  using enum Workload::Access;
  const Workload::Access access = workload.access;
  static const std::string kSecret = SearchSecret();
  static const std::string kKey =
      net::SearchKeys({&kSecret, 1}).Sign(std::nullopt, {{"items0"}, {}});
  const std::string_view query = keystrokes_.Next();
  if (access == kAlgolia) return AppendAlgoliaSearch(query, kKey, text);
  std::string target = apis_[sent_ % apis_.size()].Target(query);
  target += workload.parameters;
  if (access == kSearchKey) StrAppend(&target, "&key=", kKey);
  AppendGet(target, text,
            access == kToken ? StrCat("Authorization: Bearer ", kAccessToken, "\r\n") : "");
}

void ItemTraffic::AppendClick(std::string* text) {
  AppendPost(ItemsRoute() + "/items", ClickJson(set_.items[random_() % set_.items.size()]), text);
}

void ItemTraffic::Check(const LoadResult& result) {
  for (const LoadSample& sample : result.samples) {
    ++sampled_;
    const JsonValue response = Must(ParseJson(sample.body));
    const JsonValue& found = sample.target.starts_with(kAlgoliaRoute)
                                 ? response["results"].array().at(0)["hits"]
                                 : response[apis_[0].results];
    if (found.array().empty()) ++empty_;
  }
  // Every query is taken from an item, so only a typo excuses an empty response.
  if (empty_ > 2 + sampled_ / 5) {
    Die(StrCat(apis_[0].route, ": ", empty_, " of ", sampled_, " responses had no results"));
  }
}

std::function<RoundResult(double)> ItemRounds(const Workload& workload, const ItemSet& set,
                                              const LoadedCluster& cluster, size_t coordinators,
                                              size_t collections) {
  std::vector<SearchApi> apis;
  for (size_t i = 0; i < collections; ++i) {
    apis.push_back(TrifectaApi("", i));
  }
  const auto traffic = std::make_shared<ItemTraffic>(set, std::move(apis));
  std::vector<uint16_t> ports = cluster.ports();
  ports.resize(std::min(ports.size(), coordinators));
  if (workload.kind == Workload::Kind::kPatch) {  // it needs values to merge into
    SendBatches(cluster, ItemsRoute(), NdjsonBatches(set.items, {.has_value = true}));
    cluster.WaitUntilIdle();
  }
  return [workload, traffic, ports, &cluster](double seconds) {
    LoadPlan plan = traffic->Plan(workload, ports, seconds);
    plan.tls = cluster.tls();
    const RoundResult round = MeasureRound(
        cluster, plan, std::bind_front(&ItemTraffic::Check, traffic),
        workload.increments_per_second, std::bind_front(&ItemTraffic::AppendClick, traffic));
    if (!workload.reads()) cluster.WaitUntilIdle();
    return round;
  };
}

std::function<RoundResult(double)> ItemRounds(const ItemSet& set, const Meilisearch& meilisearch) {
  const auto traffic = std::make_shared<ItemTraffic>(
      set, std::vector{MeilisearchApi("&limit=10&matchingStrategy=all")});
  return [traffic, &meilisearch](double seconds) {
    LoadPlan plan = traffic->Plan({}, {meilisearch.port()}, seconds * kMeilisearchRoundFactor);
    plan.server = meilisearch.pid();
    const RoundResult round = MeasureRound(plan, std::bind_front(&ItemTraffic::Check, traffic));
    meilisearch.WaitUntilIdle();
    return round;
  };
}

}  // namespace trifecta::bench
