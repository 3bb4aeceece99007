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

// The process ID keeps the words new to nodes that served an earlier run.
std::string NewWordBody() {
  static const std::string kBegin = R"({"word":"added )" + std::to_string(getpid()) + " ";
  static uint64_t added = 0;
  return kBegin + std::to_string(++added) + R"("})";
}

void AppendIncrement(std::string_view word, std::string* text) {
  AppendPost(kWordsRoute, R"({"word":)" + JsonString(word) + R"(,"increment":1})", text);
}

}  // namespace

void RoundResult::SetCosts(const ClusterMetrics& before, const ClusterMetrics& after,
                           double requests) {
  const size_t nodes = after.node_cpu_seconds.size();
  cpu_us = (after.cpu_seconds - before.cpu_seconds) * 1e6 / requests;
  for (size_t i = 0; i < nodes; ++i) {
    const double seconds = after.node_cpu_seconds[i] - before.node_cpu_seconds.at(i);
    busiest_cpu_us = std::max(busiest_cpu_us, seconds * 1e6 / requests);
  }
  if (nodes > 1) peer_requests = (after.peer_requests - before.peer_requests) / requests;
  log_syncs = (after.log_syncs - before.log_syncs) / requests / static_cast<double>(nodes);
}

LoadPlan PlanRound(const Workload& workload, const std::vector<uint16_t>& ports, double seconds,
                   RequestSource request) {
  LoadPlan plan{ports.front(), workload.connections, seconds, {}, std::move(request)};
  plan.more_ports.assign(ports.begin() + 1, ports.end());
  if (workload.kind == Workload::Kind::kSearch) {
    plan.success = "HTTP/1.1 200 ";
    plan.sample_interval = kSampleInterval;
  }
  return plan;
}

RoundResult MeasureRound(const LoadPlan& plan, const ResponseCheck& check) {
  const LoadResult result = GenerateLoad(plan);
  if (result.failures > 0) Die("a request failed: " + result.first_failure);
  if (result.answers == 0) Die("no request completed within a round; raise --seconds");
  if (check) check(result);
  return {
      result.rate(), result.latencies.Percentile(0.5) / 1e6,
      result.latencies.Percentile(0.99) / 1e6,
      plan.server == 0 ? -1 : result.server_seconds * 1e6 / static_cast<double>(result.answers)};
}

RoundResult MeasureRound(const LoadedCluster& cluster, const LoadPlan& plan,
                         const ResponseCheck& check, double increments_per_second,
                         const RequestSource& increment) {
  const ClusterMetrics before = cluster.ReadMetrics();
  std::future<RoundResult> increments;
  if (increments_per_second > 0) {
    LoadPlan paced{plan.port, kIncrementConnections, plan.seconds, {}, increment};
    paced.more_ports = plan.more_ports;
    paced.rate = increments_per_second;
    increments = std::async(std::launch::async, [paced] { return MeasureRound(paced); });
  }
  ClusterMetrics after;
  double requests = 0;
  RoundResult round = MeasureRound(plan, [&](const LoadResult& result) {
    after = cluster.ReadMetrics();
    requests = static_cast<double>(result.answers);
    if (check) check(result);
  });
  round.SetCosts(before, after, requests);
  if (!increments.valid()) return round;
  const RoundResult paced = increments.get();
  round.increment_rate = paced.rate;
  round.increment_p50_ms = paced.p50_ms;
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
  const bool hot = workload_.kind == Workload::Kind::kHotIncrement;
  const uint64_t weight = hot ? HotWordWeight() : 0;
  const auto check = [&](const LoadResult& result) {
    CheckResponses(list_, result.samples, expect_);
    if (workload_.parameters.ends_with(kValuesParameter)) CheckValues(result.samples);
    if (hot && HotWordWeight() < weight + result.answers) Die("acknowledged increments were lost");
  };
  const auto increment = [this](std::string* text) {
    AppendIncrement(list_.phrases()[sampler_.Draw(&random_)], text);
  };
  const RoundResult round =
      MeasureRound(cluster_, Plan(seconds), check, workload_.increments_per_second, increment);
  if (!workload_.reads()) cluster_.WaitUntilIdle();
  return round;
}

LoadPlan WorkloadClient::Plan(double seconds) {
  return PlanRound(workload_, ports_, seconds, [this](std::string* text) { AppendRequest(text); });
}

void WorkloadClient::AppendRequest(std::string* text) {
  if (workload_.kind == Workload::Kind::kSearch) {
    target_.assign(workload_.search_route).append("?q=");
    target_.append(net::PercentEncode(keystrokes_.Next())).append(workload_.parameters);
    AppendGet(target_, text);
  } else if (workload_.kind == Workload::Kind::kAdd) {
    AppendPost(kWordsRoute, NewWordBody(), text);
  } else if (workload_.kind == Workload::Kind::kInsert) {
    AppendPost(kWordsRoute, NewWordBody(), text, "If-None-Match: *\r\n");
  } else if (workload_.kind == Workload::Kind::kLookup) {
    target_.assign(kWordsRoute).append("?word=");
    AppendGet(target_.append(net::PercentEncode(list_.phrases()[random_() % list_.size()])), text);
  } else if (workload_.kind == Workload::Kind::kIncrement) {
    AppendIncrement(list_.phrases()[random_() % list_.size()], text);
  } else {
    AppendIncrement(kHotWord, text);
  }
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
