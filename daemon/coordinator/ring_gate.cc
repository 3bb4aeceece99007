#include "daemon/coordinator/ring_gate.h"

#include <algorithm>
#include <cassert>

#include "storage/base/check.h"

namespace trifecta::daemon {

// Lives as long as a guard of its document, or the document is in force.
struct RingGate::Use {
  explicit Use(const std::function<void()>* when_released) : released(when_released) {}
  ~Use() { (*released)(); }
  Use(const Use&) = delete;
  Use& operator=(const Use&) = delete;

  const std::function<void()>* const released;
};

RingGate::RingGate(std::function<void()> released) : released_(std::move(released)) {
  mutex_.SetInvariant([this] { CheckInvariant(); });
}

void RingGate::CheckInvariant() const {
  mutex_.AssertHeld();
  if (current_ == nullptr) {
    assert(older_.empty() && epoch() == 0);
    return;
  }
  assert(epoch() == current_->view->ring->epoch);
  [[maybe_unused]] net::Epoch later = current_->view->ring->epoch;
  for (auto older = older_.rbegin(); older != older_.rend(); ++older) {
    assert(older->first < later);
    later = older->first;
  }
}

void RingGate::Install(replication::ViewPtr view) {
  std::shared_ptr<const Pinned> before;  // let go of without the lock: its end calls out
  MutexLock lock(&mutex_);
  TRIFECTA_CHECK(view->ring->epoch >= epoch());
  epoch_.store(view->ring->epoch, std::memory_order_release);
  before = std::move(current_);
  const bool same = before != nullptr && before->view->ring->epoch == view->ring->epoch;
  std::shared_ptr<Use> use = same ? before->use : std::make_shared<Use>(&released_);
  if (before != nullptr && !same) older_.emplace_back(before->view->ring->epoch, before->use);
  current_ = std::make_shared<const Pinned>(Pinned{std::move(view), std::move(use)});
  installed_.NotifyAll();
}

bool RingGate::WaitForLater(net::Epoch epoch, std::chrono::steady_clock::time_point deadline) {
  MutexLock lock(&mutex_);
  while (this->epoch() <= epoch && installed_.WaitUntil(&mutex_, deadline)) {
  }
  return this->epoch() > epoch;
}

bool RingGate::open() const {
  MutexLock lock(&mutex_);
  return current_ != nullptr;
}

RingGate::Guard RingGate::Enter() const {
  MutexLock lock(&mutex_);
  TRIFECTA_CHECK(current_ != nullptr);  // no request runs before the node is a member
  return Guard(current_);
}

replication::ViewPtr RingGate::view() const {
  MutexLock lock(&mutex_);
  return current_ == nullptr ? nullptr : current_->view;
}

net::Epoch RingGate::oldest() const {
  MutexLock lock(&mutex_);
  std::erase_if(older_, [](const auto& one) { return one.second.expired(); });
  return older_.empty() ? epoch() : older_.front().first;
}

}  // namespace trifecta::daemon
