#include "tests/faults/collection_crowd.h"

#include <set>

#include "storage/base/text.h"
#include "tests/faults/generation_workload.h"
#include "tests/faults/insert_workload.h"
#include "tests/faults/value_workload.h"

namespace trifecta::faults {

CollectionCrowd::CollectionCrowd(FaultCluster* cluster, uint64_t seed)
    : cluster_(cluster), random_(seed) {
  cluster->ExpectCollections();
  using enum GenerationWorkload::Change;
  using enum ValueWorkload::Type;
  // The names are prefixes of each other, or one typo apart.
  workloads_.push_back(std::make_unique<ValueWorkload>("shop", kWords, &violations_));
  workloads_.push_back(std::make_unique<ValueWorkload>("shop1", kItems, &violations_));
  workloads_.push_back(std::make_unique<InsertWorkload>("shop2", &violations_));
  // Even a short scenario has a publish and a drop.
  workloads_.push_back(std::make_unique<GenerationWorkload>(
      "shop-", std::vector{kBlock, kAdd, kPublish, kAdd, kPublish, kDrop}, &violations_));
  workloads_.push_back(std::make_unique<GenerationWorkload>(
      "shop.", std::vector{kAdd, kBlock, kDrop, kAdd, kPublish}, &violations_));

  for (const auto& workload : workloads_) {
    for (size_t thread = 0; thread < workload->threads(); ++thread) {
      threads_.emplace_back([cluster, thread, work = workload.get(),
                             own_seed = random_.Next()](const std::stop_token& stop) {
        constexpr uint64_t kPauseMillisMax = 60;
        CollectionClient client(cluster, own_seed);
        while (!stop.stop_requested()) {
          work->Step(thread, &client);
          std::this_thread::sleep_for(
              std::chrono::milliseconds(client.random().Below(kPauseMillisMax)));
        }
      });
    }
  }
}

void CollectionCrowd::Stop() {
  for (std::jthread& thread : threads_) thread.request_stop();
  threads_.clear();
}

bool CollectionCrowd::ReplicasAgree(const std::string& name, CollectionClient* client) const {
  std::set<std::string> exports;
  for (size_t node = 0; node < kNodesMax; ++node) {
    if (!cluster_->Started(node)) continue;
    const CollectionResponse response =
        client->Send(node, {"GET", name + "/export?weights=true&consistency=one"});
    if (response.failed()) return false;
    exports.insert(response.ok() ? response.body : "");
  }
  return exports.size() == 1;
}

std::string CollectionCrowd::Verify() {
  CollectionClient client(cluster_, random_.Next());
  // This comes first, because the quorum reads below repair what they find.
  for (const char* name : {"shop", "shop1", "shop2"}) {
    if (!Await([&] { return ReplicasAgree(name, &client); })) {
      violations_.Add(StrCat("the replicas of '", name, "' do not converge"));
    }
  }
  for (const auto& workload : workloads_) {
    if (!Await([&] { return workload->Finish(&client); })) {
      violations_.Add("the healthy cluster does not acknowledge writes: " + workload->Summary());
    }
    for (size_t node = 0; node < kNodesMax; ++node) {
      if (cluster_->Started(node)) workload->Verify(node, &client);
    }
  }
  return violations_.Text();
}

std::string CollectionCrowd::Summary() const {
  std::string text;
  for (const auto& workload : workloads_) text += (text.empty() ? "" : "; ") + workload->Summary();
  return text;
}

}  // namespace trifecta::faults
