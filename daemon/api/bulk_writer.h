// Batches of words on their way to the coordinator, one being stored while the next is filled.
#pragma once

#include <chrono>
#include <cstdint>
#include <future>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/coordinator/coordinator.h"
#include "net/limits.h"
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

// Stores batches in order, one at a time, while the caller fills the next. After a failure it
// stores nothing more. Used by one thread; the destructor waits for the batch in progress.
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
  ~BulkWriter() { (void)Wait(); }
  BulkWriter(const BulkWriter&) = delete;
  BulkWriter& operator=(const BulkWriter&) = delete;

  // Waits for the previous batch and returns its failure, if any. Otherwise starts to store
  // `batch`, which may be empty, and leaves an empty one in its place.
  Status Submit(BulkBatch* batch);
  // Waits for the batch in progress. Returns the first failure, if there was one.
  Status Wait();
  // What was stored before the last Submit or Wait returned.
  const Totals& totals() const { return totals_; }

 private:
  Coordinator* const coordinator_;
  const WriteKind kind_;
  const CallOptions options_;
  const std::chrono::milliseconds batch_time_;
  BulkBatch storing_;
  std::vector<std::string_view> words_;    // of `storing_`
  std::future<Result<uint64_t>> existed_;  // how many of them were live; invalid if none is stored
  Totals totals_;
  Status failure_;
};

}  // namespace trifecta::daemon
