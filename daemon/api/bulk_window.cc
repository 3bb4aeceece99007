#include "daemon/api/bulk_window.h"

namespace trifecta::daemon {

BulkWindow::Slot BulkWindow::Enter(size_t cost, std::chrono::steady_clock::time_point deadline) {
  const MutexLock lock(&mutex_);
  const auto place = queue_.emplace(queue_.end());
  bool in_time = true;
  while (in_time && (place != queue_.begin() || used_ >= capacity_)) {
    in_time = place->WaitUntil(&mutex_, deadline);
  }
  if (in_time) used_ += cost;
  queue_.erase(place);
  WakeFirst();
  return {in_time ? this : nullptr, Release{cost}};
}

size_t BulkWindow::waiting() const {
  const MutexLock lock(&mutex_);
  return queue_.size();
}

void BulkWindow::Release::operator()(BulkWindow* window) const {
  const MutexLock lock(&window->mutex_);
  window->used_ -= cost;
  window->WakeFirst();
}

void BulkWindow::WakeFirst() {
  if (!queue_.empty() && used_ < capacity_) queue_.front().NotifyOne();
}

}  // namespace trifecta::daemon
