#include "storage/base/memory_pool.h"

namespace trifecta {

MemoryPool::Stats MemoryPool::stats() const {
  const MutexLock lock(&mutex_);
  return {used_ + (overdrawn_ == nullptr ? 0 : overdrawn_->charged()), refusals_};
}

bool MemoryPool::Place(MemoryClaim* claim) {
  const size_t bytes = claim->charged(), others = used_ - claim->pooled_;
  if (bytes > claim->pooled_ && others + 2 * bytes > capacity_ && overdrawn_ != claim) {
    if (overdrawn_ != nullptr) return false;
    overdrawn_ = claim;
  }
  const size_t pooled = overdrawn_ == claim ? 0 : bytes;
  if (pooled < claim->pooled_) freed_.NotifyAll();
  claim->pooled_ = pooled;
  used_ = others + pooled;
  return true;
}

bool MemoryClaim::Grow(size_t bytes, std::chrono::steady_clock::time_point wait_until) {
  if (is_refused_) return false;
  if ((bytes_ += bytes) <= kFreeBytes || pool_ == nullptr) return true;
  const MutexLock lock(&pool_->mutex_);
  is_large_ = true;
  while (!pool_->Place(this)) {
    if (std::chrono::steady_clock::now() >= wait_until) {
      bytes_ -= bytes;
      pool_->refusals_ += is_refused_.exchange(true) ? 0 : 1;
      return false;
    }
    pool_->freed_.WaitUntil(&pool_->mutex_, wait_until);
  }
  return true;
}

void MemoryClaim::Shrink(size_t bytes) {
  bytes_ -= bytes;
  if (!is_large_) return;
  const MutexLock lock(&pool_->mutex_);
  pool_->Place(this);
}

void MemoryClaim::Settle(size_t bytes) {
  if (bytes < bytes_) bytes_.store(bytes, std::memory_order_relaxed);
  if (!is_large_) return;
  const MutexLock lock(&pool_->mutex_);
  is_refused_ = false;
  is_large_ = charged() > 0;
  if (pool_->overdrawn_ == this) pool_->overdrawn_ = nullptr;
  pool_->Place(this);
  pool_->freed_.NotifyAll();
}

}  // namespace trifecta
