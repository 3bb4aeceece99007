#include "tests/faults/freshness_probe.h"

#include <algorithm>

#include "storage/base/text.h"

namespace trifecta::faults {
namespace {

constexpr std::chrono::milliseconds kProbePause{25};
constexpr size_t kAwaitedSteps = 10;

}  // namespace

FreshnessProbe::FreshnessProbe(const FaultCluster* cluster, const std::vector<Reader>& readers)
    : cluster_(cluster), seen_(readers.size()) {
  threads_.emplace_back([this](const std::stop_token& stop) { Write(stop); });
  for (size_t i = 0; i < readers.size(); ++i) {
    threads_.emplace_back([this, i, reader = readers[i]](const std::stop_token& stop) {
      Read(reader, &seen_[i], stop);
    });
  }
}

bool FreshnessProbe::AwaitWrites() const {
  const size_t goal = StepsBefore(Clock::now()) + kAwaitedSteps;
  return Await([&] { return StepsBefore(Clock::now()) >= goal; });
}

bool FreshnessProbe::AwaitReads() const {
  const size_t goal = StepsBefore(Clock::now()) + kAwaitedSteps;
  return Await(
      [&] { return std::ranges::all_of(seen_, [goal](size_t seen) { return seen >= goal; }); });
}

size_t FreshnessProbe::StepsBefore(Clock::time_point time) const {
  const std::lock_guard lock(mutex_);
  return static_cast<size_t>(std::ranges::lower_bound(acknowledged_, time) - acknowledged_.begin());
}

void FreshnessProbe::Write(const std::stop_token& stop) {
  CollectionClient client(cluster_, 0);
  for (size_t step = 1;; ++step) {
    const std::string item = StrCat("probe/items/", step);
    const std::string body = StrCat(R"({"text":"probe","weight":)", step, "}");
    for (const CollectionRequest& request : {CollectionRequest{"PUT", item, body},
                                             {"DELETE", item},
                                             {"PUT", "probe/items/counter", body}}) {
      CollectionResponse response;
      while (response.failed()) {
        if (stop.stop_requested()) return;
        std::this_thread::sleep_for(kProbePause);
        response = client.Send(0, request);
      }
      if (!response.ok() && !response.Is("item_not_found")) violations_.Add(response.description);
    }
    const std::lock_guard lock(mutex_);
    acknowledged_.push_back(Clock::now());
  }
}

void FreshnessProbe::Read(const Reader& reader, std::atomic<size_t>* seen,
                          const std::stop_token& stop) {
  CollectionClient client(cluster_, 0);
  for (bool search = true; !stop.stop_requested(); search = !search) {
    std::this_thread::sleep_for(kProbePause);
    const size_t due = StepsBefore(Clock::now() - reader.bound);
    if (due == 0) continue;
    const CollectionResponse response = client.Send(
        reader.node, {"GET", StrCat(search ? "probe/search?q=pro&" : "probe/items/counter?",
                                    reader.parameters)});
    if (response.failed()) continue;
    size_t counter = response.json["weight"].number();
    bool has_deleted = false;
    for (const JsonValue& item : response.json["items"].array()) {
      if (item["id"].string() == "counter") {
        *seen = counter = item["weight"].number();
      } else if (item["weight"].number() <= due) {
        has_deleted = true;
      }
    }
    if (counter < due || has_deleted) {
      violations_.Add(StrCat("step ", due, " is missing from ", response.description));
    }
  }
}

}  // namespace trifecta::faults
