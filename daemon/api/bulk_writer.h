// Batches of words on their way to the coordinator, one being stored while the next is filled.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "daemon/coordinator/coordinator.h"
#include "net/limits.h"
#include "storage/base/mutex.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

// Words and their weights, in buffers that are used again.
class BulkBatch {
 public:
  // `weight` may be kNoWeight.
  void Add(std::string_view word, uint64_t weight) {
    if (weight != kNoWeight && weights_.empty()) weights_.resize(ends_.size(), kNoWeight);
    if (weight != kNoWeight || !weights_.empty()) weights_.push_back(weight);
    bytes_.append(word);
    ends_.push_back(static_cast<uint32_t>(bytes_.size()));
  }
  bool empty() const { return ends_.empty(); }
  size_t size() const { return ends_.size(); }
  bool full() const {
    return ends_.size() >= net::kBulkBatchWords || bytes_.size() >= net::kBulkBatchBytes;
  }
  void Clear() {
    bytes_.clear();
    ends_.clear();
    weights_.clear();
  }
  // The words, as long as the batch is not changed.
  void AppendWords(std::vector<std::string_view>* to) const;
  // One for each word, or none where no word has one.
  std::span<const uint64_t> weights() const { return weights_; }

  uint64_t last_line = 0;  // storing this batch settles every line of the request up to this one

 private:
  std::string bytes_;
  std::vector<uint32_t> ends_;
  std::vector<uint64_t> weights_;
};

// Stores batches in the order in which they come, on a thread of its own from the second on, so
// that a request of one batch starts none. The first failure is the last thing that happens: later
// batches are dropped. One thread fills and calls; the destructor waits for the batch under way.
class BulkWriter {
 public:
  // What has been stored.
  struct Totals {
    uint64_t words = 0;
    uint64_t existed = 0;  // of them live before
    uint64_t through_line = 0;
  };

  // Each batch is a write of its own, which has `batch_time`, but not beyond the deadline of
  // `options`.
  BulkWriter(Coordinator* coordinator, WriteKind kind, const CallOptions& options,
             std::chrono::milliseconds batch_time);
  ~BulkWriter();
  BulkWriter(const BulkWriter&) = delete;
  BulkWriter& operator=(const BulkWriter&) = delete;

  // Takes the full batch and leaves an empty one. Waits while another one waits for its turn. A
  // failure is that of an earlier batch, or of this one.
  Status Submit(BulkBatch* batch);
  // Stores the last batch, which may be empty, and waits until everything is stored.
  Status Finish(BulkBatch* batch);
  // Drops the batch that waits, and waits for the one that is being stored.
  void Stop();
  // What was stored so far; final after Finish(), Stop() or a failure.
  Totals totals() const;

 private:
  void Run();
  // Stores `batch` and accounts for it.
  void Store(const BulkBatch& batch) TRIFECTA_EXCLUDES(mutex_);
  Result<uint64_t> Write(const BulkBatch& batch);

  Coordinator* const coordinator_;
  const WriteKind kind_;
  const CallOptions options_;
  const std::chrono::milliseconds batch_time_;
  std::vector<std::string_view> words_;  // of the thread that stores
  std::thread thread_;

  mutable Mutex mutex_;
  Condition changed_;
  std::optional<BulkBatch> waiting_ TRIFECTA_GUARDED_BY(mutex_);
  BulkBatch spare_ TRIFECTA_GUARDED_BY(mutex_);
  bool storing_ TRIFECTA_GUARDED_BY(mutex_) = false;
  bool stop_ TRIFECTA_GUARDED_BY(mutex_) = false;
  Totals totals_ TRIFECTA_GUARDED_BY(mutex_);
  Status failure_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::daemon
