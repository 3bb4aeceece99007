#include "tests/bench/tenants.h"

#include <algorithm>

#include "net/url.h"
#include "storage/base/text.h"
#include "tests/bench/common/collection_calls.h"
#include "tests/bench/common/die.h"
#include "tests/bench/common/random_words.h"

namespace trifecta::bench {
namespace {

constexpr size_t kConnections = 64;
constexpr size_t kTenantsPerBatch = 200;
// Added to a tenant's number, so that all numbers have the same length.
constexpr size_t kFirstNumber = 10'000'000;

std::string TenantRoute(size_t tenant) {
  return CollectionRoute(StrCat("t", kFirstNumber + tenant));
}

std::string WordPrefix(size_t tenant, Tenants::Layout layout) {
  return layout == Tenants::Layout::kMerged ? StrCat(kFirstNumber + tenant, " ") : "";
}

LoadPlan SearchPlan(const LoadedCluster& cluster, double seconds) {
  LoadPlan plan;
  plan.port = cluster.ports().front();
  plan.more_ports.assign(cluster.ports().begin() + 1, cluster.ports().end());
  plan.connections = kConnections;
  plan.seconds = seconds;
  plan.success = "HTTP/1.1 200 ";
  return plan;
}

}  // namespace

Tenants::Tenants(const PhraseList& list, size_t count) : list_(list), count_(count) {
  if (list.size() < kWordsEach) Die(StrCat("too few phrases: a collection needs ", kWordsEach));
}

// One phrase from each of kWordsEach equal parts of the list.
size_t Tenants::PhraseAt(size_t tenant, size_t index) const {
  const size_t part = list_.size() / kWordsEach;
  return index * part + Scatter(tenant * kWordsEach + index) % part;
}

std::vector<size_t> Tenants::PhrasesOf(size_t tenant) const {
  std::vector<size_t> positions;
  for (size_t index = 0; index < kWordsEach; ++index) positions.push_back(PhraseAt(tenant, index));
  return positions;
}

void Tenants::AppendLines(size_t tenant, Layout layout, std::string* body) const {
  const std::string prefix = WordPrefix(tenant, layout);
  for (const size_t i : PhrasesOf(tenant)) {
    *body += StrCat(prefix, list_.phrases()[i], "\t", list_.weight(i), "\n");
  }
}

void Tenants::LoadSeparate(const LoadedCluster& cluster) const {
  SendAll(cluster, count_, kConnections, [&](size_t tenant) {
    ApiRequest request{"POST", TenantRoute(tenant) + "/bulk", "", "text/plain"};
    AppendLines(tenant, Layout::kSeparate, &request.body);
    return request;
  });
  for (const size_t tenant : {size_t{0}, count_ / 2, count_ - 1}) {
    CheckCount(cluster, TenantRoute(tenant), kWordsEach);
  }
}

void Tenants::LoadMerged(const LoadedCluster& cluster, const std::string& generation) const {
  const std::string target = CollectionRoute(kMerged) + "/bulk?generation=" + generation;
  SendAll(cluster, (count_ + kTenantsPerBatch - 1) / kTenantsPerBatch, 3, [&](size_t batch) {
    ApiRequest request{"POST", target, "", "text/plain"};
    const size_t end = std::min(count_, (batch + 1) * kTenantsPerBatch);
    for (size_t tenant = batch * kTenantsPerBatch; tenant < end; ++tenant) {
      AppendLines(tenant, Layout::kMerged, &request.body);
    }
    return request;
  });
}

std::string Tenants::NextSearch(size_t tenant, Layout layout) {
  const std::string_view phrase = list_.phrases()[PhraseAt(tenant, random_.Below(kWordsEach))];
  size_t typed = 1 + random_.Below(phrase.size());
  while (IsWithinCharacter(phrase, typed)) ++typed;
  return StrCat(
      layout == Layout::kMerged ? CollectionRoute(kMerged) : TenantRoute(tenant),
      "/search?q=", net::PercentEncode(StrCat(WordPrefix(tenant, layout), phrase.substr(0, typed))),
      kSearchBoxParameters);
}

void Tenants::SearchEach(const LoadedCluster& cluster, Layout layout) {
  constexpr double kSecondsMax = 300;
  LoadPlan plan = SearchPlan(cluster, kSecondsMax);
  size_t sent = 0;
  plan.request = [&](std::string* text) { AppendGet(NextSearch(sent++ % count_, layout), text); };
  plan.done = [&] { return sent >= count_ + kConnections; };
  MeasureRound(cluster, plan, [&](const LoadResult&) {
    if (sent < count_) Die("searching each collection once timed out");
  });
}

RoundResult Tenants::Search(const LoadedCluster& cluster, Layout layout, size_t tenants,
                            double seconds) {
  LoadPlan plan = SearchPlan(cluster, seconds);
  plan.sample_interval = 101;
  plan.request = [&](std::string* text) {
    AppendGet(NextSearch(random_.Below(tenants), layout), text);
  };
  return MeasureRound(cluster, plan, [&](const LoadResult& result) {
    for (const LoadSample& sample : result.samples) Check(sample, layout);
  });
}

void Tenants::Check(const LoadSample& sample, Layout layout) const {
  const JsonValue json = Must(ParseJson(sample.body));
  const JsonValue::Array& results = json["results"].array();
  bool right = !results.empty();
  if (layout == Layout::kSeparate) {
    const size_t number = std::stoull(sample.target.substr(CollectionRoute("t").size()));
    const std::vector<size_t> own = PhrasesOf(number - kFirstNumber);
    right = right && std::ranges::all_of(results, [&](const JsonValue& result) {
              return std::ranges::binary_search(own, result.string(), {},
                                                [&](size_t i) { return list_.phrases()[i]; });
            });
  }
  if (!right) Die("wrong response to " + sample.target + ": " + sample.body);
}

}  // namespace trifecta::bench
