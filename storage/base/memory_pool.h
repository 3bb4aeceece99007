// The memory that all requests of a node share. A bound for each request would be multiplied by the
// number of workers, so whatever grows with a request is charged to its claim on one pool.
//
// - The first kFreeBytes of a claim take no lock, and are never refused.
// - A larger claim fits if it leaves as much of the pool free as it holds. Large requests therefore
//   leave room for smaller ones.
// - One claim at a time may overdraw: it leaves the pool and grows freely. So a request that is
//   larger than the pool still works, and those that compete cannot all fail.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "storage/base/mutex.h"
#include "storage/base/status.h"

namespace trifecta {

class MemoryClaim;

// Thread-safe. Outlives its claims.
class MemoryPool {
 public:
  struct Stats {
    size_t bytes = 0;  // including the claim that overdraws
    uint64_t refusals = 0;
  };

  explicit MemoryPool(size_t bytes) : capacity_(bytes) {}
  size_t capacity() const { return capacity_; }
  Stats stats() const;

 private:
  friend class MemoryClaim;

  // Makes the claim's share of the pool follow its size. Changes nothing if that does not fit.
  bool Place(MemoryClaim* claim) TRIFECTA_REQUIRES(mutex_);

  const size_t capacity_;
  mutable Mutex mutex_;
  Condition freed_;
  size_t used_ TRIFECTA_GUARDED_BY(mutex_) = 0;
  const MemoryClaim* overdrawn_ TRIFECTA_GUARDED_BY(mutex_) = nullptr;
  uint64_t refusals_ TRIFECTA_GUARDED_BY(mutex_) = 0;
};

// What one request holds. Thread-safe.
class MemoryClaim {
 public:
  static constexpr size_t kFreeBytes = size_t{256} << 10;

  // Without a pool, nothing is refused.
  explicit MemoryClaim(MemoryPool* pool) : pool_(pool) {}
  ~MemoryClaim() { Settle(0); }
  MemoryClaim(const MemoryClaim&) = delete;
  MemoryClaim& operator=(const MemoryClaim&) = delete;

  // False if there is no room by `wait_until`, and from then on until Settle.
  bool Grow(size_t bytes, std::chrono::steady_clock::time_point wait_until = {});
  // Gives back what Grow has granted. A claim that overdraws keeps that right.
  void Shrink(size_t bytes);
  // The request's work is over, and at most `bytes` of it remain. No other call may be in progress.
  void Settle(size_t bytes);

  // What the pool counts for it.
  size_t charged() const { return pool_ != nullptr && bytes_ > kFreeBytes ? bytes_.load() : 0; }
  bool is_refused() const { return is_refused_; }
  // The result of a request whose claim was refused.
  static Status Refusal() {
    return {StatusCode::kUnavailable,
            "out of memory for large requests: others are using the node's share for them; retry "
            "later, or on another node"};
  }

 private:
  friend class MemoryPool;

  MemoryPool* const pool_;
  std::atomic<size_t> bytes_ = 0;
  std::atomic<bool> is_large_ = false;  // the pool has heard of it
  std::atomic<bool> is_refused_ = false;
  size_t pooled_ = 0;  // under the pool's lock
};

}  // namespace trifecta
