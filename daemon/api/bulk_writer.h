// Batches of words on their way to the coordinator, one being stored while the next is filled.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <future>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/bulk_window.h"
#include "daemon/coordinator/coordinator.h"
#include "net/limits.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

struct RejectedLine {
  uint64_t line;
  Status reason;
};

// Words with their weights and values, in buffers that are used again.
class BulkBatch {
 public:
  // `weight` may be kNoWeight, and `value` empty.
  void Add(std::string_view word, uint64_t weight, const Value& value = {}) {
    if (!value.empty() || !values_.empty()) {
      values_.resize(ends_.size());
      values_.emplace_back(value);
      value_bytes_ += value.size();
    }
    if (weight != kNoWeight && weights_.empty()) weights_.resize(ends_.size(), kNoWeight);
    if (weight != kNoWeight || !weights_.empty()) weights_.push_back(weight);
    bytes_.append(word);
    ends_.push_back(static_cast<uint32_t>(bytes_.size()));
  }
  bool empty() const { return ends_.empty(); }
  bool has_values() const { return !values_.empty(); }
  size_t size() const { return ends_.size(); }
  // The number of words, or its equivalent in bytes if that is more.
  size_t cost() const {
    return std::max(ends_.size(),
                    (bytes_.size() + value_bytes_) / (net::kBulkBatchBytes / net::kBulkBatchWords));
  }
  bool full(size_t words_max) const { return cost() >= words_max; }
  void Clear() {
    bytes_.clear();
    ends_.clear();
    weights_.clear();
    values_.clear();
    value_bytes_ = 0;
    lines.clear();
  }
  // Puts `lead` before every word.
  void Prepend(std::string_view lead);
  // Removes the words for which `removed` is true.
  void Remove(const std::vector<bool>& removed);
  // Gives all lines of a word the value of the last one, and the last weight that was given. A
  // batch has one version, so its lines would otherwise merge to the greater value and weight.
  void LetLastLineWin();
  // Valid until the batch is changed or moved.
  WordList List();

  std::vector<uint64_t> lines;  // of patches, which may be rejected when they are applied
  std::optional<bool> blocked;  // what all of its lines say
  bool creates = true;          // false: increments of items that have only an id
  uint64_t last_line = 0;  // storing this batch settles every line of the request up to this one

 private:
  std::string bytes_;
  std::vector<uint32_t> ends_;
  std::vector<uint64_t> weights_;
  std::vector<Value> values_;
  size_t value_bytes_ = 0;
  std::vector<std::string_view> words_;  // for List
};

// Stores batches in order, one at a time, while the caller fills the next. After a failure it
// stores nothing more. Used by one thread; the destructor waits for the batch in progress.
class BulkWriter {
 public:
  // What has been stored.
  struct Totals {
    uint64_t words = 0;
    uint64_t existed = 0;  // of them live before
    uint64_t blocked = 0;  // of them left unchanged because they are blocked
    uint64_t through_line = 0;
    uint64_t missing = 0;                  // of them unknown, in batches that do not create
    std::vector<RejectedLine> rejected{};  // only of a single batch
  };

  // Each batch is a write of its own, which has `batch_time` from when it enters `window`, but not
  // beyond the deadline of `options`.
  BulkWriter(Coordinator* coordinator, BulkWindow* window, CollectionRef collection, WriteKind kind,
             const CallOptions& options, std::chrono::milliseconds batch_time);
  ~BulkWriter() { (void)Wait(); }
  BulkWriter(const BulkWriter&) = delete;
  BulkWriter& operator=(const BulkWriter&) = delete;

  // Fails if the collection cannot take the words. Does not create it yet.
  Status Begin();
  // Those of the collection after Begin; nothing if it does not exist.
  std::optional<CollectionSettings> settings() const;
  // Makes it an items collection if it is created. Before the first Submit.
  void ExpectItems() { collection_.type = CollectionType::kItems; }
  // Waits for the previous batch and returns its failure, if any. Otherwise starts to store
  // `batch`, which may be empty, and leaves an empty one in its place.
  Status Submit(BulkBatch* batch);
  // Waits for the batch in progress. Returns the first failure, if there was one.
  Status Wait();
  // What was stored before the last Submit or Wait returned.
  const Totals& totals() const { return totals_; }
  // The patches of those batches whose results were invalid. They are not in the totals.
  std::vector<RejectedLine> TakeRejected() { return std::exchange(rejected_, {}); }

 private:
  // Turns the words into keys and removes the blocked ones. Returns how many those are.
  Result<uint64_t> Prepare(BulkBatch* batch);
  // Stores `storing_`, and reports to `outcome_`.
  void Store(uint64_t skipped);

  Coordinator* const coordinator_;
  BulkWindow* const window_;
  CollectionRef collection_;
  std::optional<Scope> scope_;  // none until the collection exists
  const WriteKind kind_;
  const CallOptions options_;
  const std::chrono::milliseconds batch_time_;
  BulkBatch storing_;
  std::future<Result<Totals>> outcome_;  // of `storing_`; invalid if nothing is being stored
  Totals totals_;
  std::vector<RejectedLine> rejected_;
  Status failure_;
};

}  // namespace trifecta::daemon
