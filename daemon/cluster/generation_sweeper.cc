#include "daemon/cluster/generation_sweeper.h"

#include <algorithm>
#include <utility>

#include "daemon/catalog/catalog_leases.h"
#include "storage/base/text.h"

namespace trifecta::daemon {

net::Millis GenerationSweeper::Step() {
  // Surveys take about 1% of the time, within these intervals.
  constexpr net::Millis kIntervalMin = 3'000, kIntervalMax = 60'000, kIdleFactor = 100;
  if (!dead_.empty()) {
    if (parts_.now() < purge_at_) return purge_at_;
    Purge();
    // The others make their next survey within the interval, and get a second for their purge.
    settled_at_ = std::min(settled_at_.load(), parts_.now() + kIntervalMin + 1'000);
  }
  const net::Millis began = parts_.now();
  if (began < survey_at_) return survey_at_;
  // A failure means that the catalog or the store is unavailable, which is reported elsewhere.
  (void)Survey();
  const net::Millis now = parts_.now();
  parts_.dead->Add(dead_, now);
  if (dead_.empty() && settled_at_ == replication::kNever) settled_at_ = now;
  survey_at_ = now + std::clamp(kIdleFactor * (now - began), kIntervalMin, kIntervalMax);
  purge_at_ = now + replication::kCatalogLeaseWait;
  return dead_.empty() ? survey_at_ : purge_at_;
}

Status GenerationSweeper::Survey() {
  constexpr size_t kNamesPerRead = 500;
  constexpr net::Millis kReadTime = 10'000;
  for (std::string after;;) {
    const auto stored = replication::StoredCollections(*parts_.store, after, kNamesPerRead);
    if (!stored.ok() || stored->empty()) return stored.status();
    const auto dead =
        replication::FindDeadRanges(*stored, parts_.now() + kReadTime, parts_.stamper, parts_.run);
    if (!dead.ok()) return dead.status();
    dead_.insert(dead_.end(), dead->begin(), dead->end());
    after = stored->back().name;
  }
}

void GenerationSweeper::Purge() {
  const Status purged = parts_.purge(std::exchange(dead_, {}));
  if (!purged.ok() && !has_warned_) {
    parts_.logger->Warning(
        StrCat("cannot reclaim the space of dropped collections yet: ", purged.message()));
  }
  has_warned_ = !purged.ok();
}

}  // namespace trifecta::daemon
