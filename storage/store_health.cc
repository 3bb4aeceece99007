#include "storage/store_health.h"

#include <utility>

#include "storage/base/file_system.h"
#include "storage/base/text.h"
#include "storage/store.h"

namespace trifecta::storage {

Status StoreHealth::Note(Status status) {
  if (status.code() != StatusCode::kDataDamaged) return status;
  MutexLock lock(&mutex_);
  if (damage_.empty()) {
    damage_ = status.message();
    logger_->Error(StrCat("corruption detected: ", damage_));
  }
  return status;
}

void StoreHealth::ForgetDamage() {
  unsure_.store(false);
  MutexLock lock(&mutex_);
  damage_.clear();
}

Status StoreHealth::CheckWritten(Status status) {
  if (!status.ok() && !FoundNoRoom(status) && status.code() != StatusCode::kTooLarge) Fail(status);
  return status;
}

void StoreHealth::Fail(const Status& why) {
  std::function<void(const Status&)> callback;
  {
    MutexLock lock(&mutex_);
    if (!failure_.ok()) return;
    failure_ = why;
    failed_.store(true);
    callback = on_failure_;
  }
  logger_->Error(StrCat("the store rejects further writes: ", why.message()));
  if (callback) callback(why);
}

Status StoreHealth::failure() const {
  if (!failed_.load()) [[likely]]
    return Status::Ok();
  MutexLock lock(&mutex_);
  return failure_;
}

void StoreHealth::OnFailure(std::function<void(const Status&)> callback) {
  MutexLock lock(&mutex_);
  on_failure_ = std::move(callback);
}

void StoreHealth::SetLost(std::vector<WordRange> lost) {
  MutexLock lock(&mutex_);
  lost_ = std::move(lost);
}

void StoreHealth::Describe(StoreStats* stats) const {
  MutexLock lock(&mutex_);
  stats->lost_ranges = lost_;
  if (!stats->damaged_ranges.empty()) {
    stats->damage = damage_;
  } else if (!lost_.empty()) {
    stats->damage = StrCat(folder_, ": words from '", lost_[0].low,
                           "' onward are missing and are being fetched from other replicas");
  }
  stats->damaged = !stats->damage.empty();
}

}  // namespace trifecta::storage
