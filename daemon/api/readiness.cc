#include "daemon/api/readiness.h"

namespace trifecta::daemon {

void Readiness::Set(Phase phase, std::string_view reason) {
  MutexLock lock(&mutex_);
  if (phase < phase_.load(std::memory_order_relaxed)) return;
  reason_ = reason;
  phase_.store(phase, std::memory_order_release);
}

std::vector<std::string> Readiness::Reasons() const {
  MutexLock lock(&mutex_);
  if (phase_.load(std::memory_order_relaxed) == Phase::kReady) return {};
  return {reason_};
}

Status Readiness::Check() const {
  if (serves()) return Status::Ok();
  MutexLock lock(&mutex_);
  return {StatusCode::kUnavailable, reason_ + "; retry later or on another node"};
}

}  // namespace trifecta::daemon
