#include "tests/bench/http_workloads.h"

#include <unistd.h>

#include <algorithm>
#include <future>

#include "net/url.h"
#include "tests/bench/common/die.h"
#include "tests/support/raw_client.h"

namespace trifecta::bench {
namespace {

constexpr std::string_view kWordsRoute = "/api/v1/words";
constexpr std::string_view kHotWord = "chosen again and again";
constexpr size_t kSampleInterval = 101;
// Enough to hold the rate while each increment waits behind searches.
constexpr size_t kIncrementConnections = 128;

void AppendIncrement(std::string_view word, std::string* text) {
  AppendPost(kWordsRoute, R"({"word":)" + JsonString(word) + R"(,"increment":1})", text);
}

LoadResult GenerateOrDie(const LoadPlan& plan) {
  LoadResult result = GenerateLoad(plan);
  if (result.failures > 0) Die("a request failed: " + result.first_failure);
  return result;
}

}  // namespace

RoundResult MeasureRound(const LoadedCluster& cluster, const LoadPlan& plan,
                         const std::function<void(const LoadResult&)>& check) {
  const ClusterMetrics before = cluster.ReadMetrics();
  const LoadResult result = GenerateOrDie(plan);
  const ClusterMetrics after = cluster.ReadMetrics();
  if (result.answers == 0) Die("no request completed within a round; raise --seconds");
  check(result);

  const auto requests = static_cast<double>(result.answers);
  RoundResult round;
  round.rate = result.rate();
  round.p50_ms = result.latencies.Percentile(0.5) / 1e6;
  round.p99_ms = result.latencies.Percentile(0.99) / 1e6;
  round.cpu_us = (after.cpu_seconds - before.cpu_seconds) * 1e6 / requests;
  if (cluster.ports().size() > 1) {
    round.peer_requests = (after.peer_requests - before.peer_requests) / requests;
  }
  return round;
}

WorkloadClient::WorkloadClient(const Workload& workload, const LoadedCluster& cluster,
                               size_t coordinators, bool unmodified, const PhraseList& list,
                               const PhraseSampler& sampler)
    : workload_(workload),
      cluster_(cluster),
      ports_(cluster.ports().begin(),
             cluster.ports().begin() + std::min(coordinators, cluster.ports().size())),
      expect_(workload.expect == Expect::kTop && !unmodified ? Expect::kSimilar : workload.expect),
      list_(list),
      sampler_(sampler),
      keystrokes_(list, sampler) {}

RoundResult WorkloadClient::Run(double seconds) {
  LoadPlan plan = Plan(seconds);
  plan.request = [this](std::string* text) { AppendRequest(text); };
  if (workload_.kind == Workload::Kind::kSearch) {
    plan.success = "HTTP/1.1 200 ";
    plan.sample_interval = kSampleInterval;
  }
  const bool hot = workload_.kind == Workload::Kind::kIncrement;
  const uint64_t weight = hot ? HotWordWeight() : 0;

  std::future<LoadResult> increments;
  if (workload_.increments_per_second > 0) {
    increments = std::async(std::launch::async, [&] { return IncrementDrawnPhrases(seconds); });
  }
  RoundResult round = MeasureRound(cluster_, plan, [&](const LoadResult& result) {
    CheckResponses(list_, result.samples, expect_);
    if (workload_.parameters.ends_with(kValuesParameter)) CheckValues(result.samples);
    if (hot && HotWordWeight() < weight + result.answers) Die("acknowledged increments were lost");
  });
  if (increments.valid()) round.increment_rate = increments.get().rate();
  return round;
}

LoadPlan WorkloadClient::Plan(double seconds) const {
  LoadPlan plan;
  plan.port = ports_.front();
  plan.more_ports.assign(ports_.begin() + 1, ports_.end());
  plan.connections = workload_.connections;
  plan.seconds = seconds;
  return plan;
}

void WorkloadClient::AppendRequest(std::string* text) {
  if (workload_.kind == Workload::Kind::kSearch) {
    target_.assign(workload_.search_route).append("?q=");
    target_.append(net::PercentEncode(keystrokes_.Next())).append(workload_.parameters);
    AppendGet(target_, text);
  } else if (workload_.kind == Workload::Kind::kAdd) {
    // The process ID keeps the words new to nodes that served an earlier run.
    static const std::string kBegin = R"({"word":"added )" + std::to_string(getpid()) + " ";
    AppendPost(kWordsRoute, kBegin + std::to_string(++added_) + R"("})", text);
  } else if (workload_.kind == Workload::Kind::kInsert) {
    static const std::string kBegin = R"({"word":"inserted )" + std::to_string(getpid()) + " ";
    AppendPost(kWordsRoute, kBegin + std::to_string(++added_) + R"("})", text,
               "If-None-Match: *\r\n");
  } else {
    AppendIncrement(kHotWord, text);
  }
}

LoadResult WorkloadClient::IncrementDrawnPhrases(double seconds) {
  LoadPlan plan = Plan(seconds);
  plan.connections = kIncrementConnections;
  plan.rate = workload_.increments_per_second;
  plan.request = [this](std::string* text) {
    AppendIncrement(list_.phrases()[sampler_.Draw(&increment_random_)], text);
  };
  return GenerateOrDie(plan);
}

uint64_t WorkloadClient::HotWordWeight() const {
  constexpr std::string_view kField = R"("weight":)";
  const test::RawAnswer response =
      test::RawClient(cluster_.ports().back())
          .Get(std::string(kWordsRoute) + "/" + net::PercentEncode(kHotWord));
  if (response.status == 404) return 0;
  const size_t at = response.body.find(kField);
  if (at == std::string::npos) Die("cannot read the incremented word: " + response.body);
  return std::stoull(response.body.substr(at + kField.size()));
}

}  // namespace trifecta::bench
