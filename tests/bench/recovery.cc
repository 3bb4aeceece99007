#include "tests/bench/recovery.h"

#include <numeric>
#include <thread>

#include "storage/base/random.h"
#include "storage/base/text.h"
#include "tests/bench/common/cluster_words.h"
#include "tests/bench/common/collection_calls.h"
#include "tests/bench/common/die.h"
#include "tests/bench/common/tool_load.h"
#include "tests/support/await.h"

namespace trifecta::bench {
namespace {

constexpr std::chrono::seconds kRecoveryTimeout{300};

uint64_t CountWords(const LoadedCluster& cluster) {
  return Send(cluster, {"GET", "/api/v1/count?q="})["count"].number();
}

test::Process LoadNewWords(LoadedCluster* cluster, const PhraseList& list, const WorkFolder& work) {
  const std::string file = PhrasesFile(list, work, StrCat(" #", CountWords(*cluster)));
  return test::Process(LoadCommand(cluster->node(0).address(), file, cluster->program()));
}

void FinishLoad(test::Process* load) {
  const test::ProcessResult result = load->Wait(kRecoveryTimeout);
  if (result.status != 0) Die("trifecta load failed: " + result.error);
}

// Repeats an increment or a conditional insert until the node acknowledges one.
void AwaitUpdate(const LoadedCluster& cluster, size_t node, bool insert) {
  net::HttpClient client = cluster.Connect(node);
  const auto acknowledged = [&] {
    const std::string body =
        insert ? StrCat(R"({"word":"w)", RandomSeed(), R"("})") : R"({"word":"w","increment":1})";
    net::HttpCall call = cluster.NewCall("/api/v1/words");
    call.method = "POST";
    call.body = body;
    call.headers.emplace_back("Content-Type", "application/json");
    if (insert) call.headers.emplace_back("If-None-Match", "*");
    const auto reply = client.Send(call);
    return reply.ok() && reply->status == 200;
  };
  if (!test::Await(acknowledged, test::kPatience)) Die("no update was acknowledged for 30 s");
}

// The time until each node but `except` has acknowledged both kinds of update.
double SecondsUntilUpdates(const LoadedCluster& cluster, size_t except) {
  const Timer timer;
  std::vector<std::jthread> clients;
  for (size_t node = 0; node < cluster.ports().size(); ++node) {
    if (node == except) continue;
    for (const bool insert : {false, true}) {
      clients.emplace_back(AwaitUpdate, std::cref(cluster), node, insert);
    }
  }
  clients.clear();
  return timer.Seconds();
}

}  // namespace

RoundResult MeasureRepair(LoadedCluster* cluster, const LoadPlan& plan, const PhraseList& list,
                          const WorkFolder& work) {
  const size_t last = cluster->ports().size() - 1;
  cluster->node(last).Kill();
  test::Process load = LoadNewWords(cluster, list, work);
  FinishLoad(&load);
  const Timer timer;
  cluster->Start(last);
  RoundResult round = MeasureRound(*cluster, plan);
  const auto has_three_replicas = [&] {
    const std::vector<double> words = AskForWords(plan.port).of_nodes;
    return std::reduce(words.begin(), words.end()) == static_cast<double>(3 * CountWords(*cluster));
  };
  if (!test::Await(has_three_replicas, kRecoveryTimeout)) Die("the repair of a node timed out");
  round.recovery_seconds = timer.Seconds();
  cluster->WaitUntilIdle();
  return round;
}

RoundResult MeasureRestart(LoadedCluster* cluster, LoadPlan plan, const PhraseList& list,
                           const WorkFolder& work) {
  test::Process load = LoadNewWords(cluster, list, work);
  plan.seconds = kRecoveryTimeout.count();
  plan.done = [&] { return load.Ended(); };
  RoundResult round = MeasureRound(plan);
  FinishLoad(&load);

  uint64_t counted = CountWords(*cluster);
  const uint64_t halfway = counted + list.size() / 2;
  test::Process interrupted = LoadNewWords(cluster, list, work);
  while (counted < halfway && !interrupted.Ended()) counted = CountWords(*cluster);
  cluster->node(0).Kill();
  interrupted.Kill();
  const Timer timer;
  cluster->Start(0);
  round.recovery_seconds = timer.Seconds();
  if (CountWords(*cluster) < counted) Die("words are missing after the kill");
  cluster->WaitUntilIdle();
  return round;
}

RoundResult MeasureStall(LoadedCluster cluster, size_t leader, int signal) {
  cluster.WaitUntilIdle();
  AwaitUpdate(cluster, leader, false);  // the coordinator of the first update leads
  SecondsUntilUpdates(cluster, leader);
  cluster.node(leader).process().Signal(signal);
  return {.recovery_seconds = SecondsUntilUpdates(cluster, leader)};
}

}  // namespace trifecta::bench
