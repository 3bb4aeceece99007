// Group commit: writers that wait at the same time share one log frame and one sync.
//
// The first writer to come leads: it writes everything that waits as one frame, and while it
// applies that, the next leader is already writing its own. No thread is handed work that it could
// do itself, so a lone writer pays for its sync and nothing else (a logger thread costs two context
// switches, some 20 us of the 100 of a sync).
#pragma once

#include <atomic>
#include <concepts>
#include <cstdint>
#include <deque>
#include <functional>
#include <span>
#include <utility>
#include <vector>

#include "storage/base/check.h"
#include "storage/base/entry.h"
#include "storage/base/limits.h"
#include "storage/base/mutex.h"
#include "storage/base/status.h"

namespace trifecta::storage {

// A write call that waits for its commit. Lives on its caller's stack; the user of a queue derives
// its own type from it, with what its Commit and Apply need to know.
struct PendingWrite {
  std::span<const Entry> entries;
  size_t bytes = 0;  // of their words and values

  // The queue's. A write is done when it returns from the queue, so `status` needs no lock: it is
  // written before `state` says kDone.
  Status status;
  enum State : int { kWaiting, kLeads, kDone };
  std::atomic<int> state{kWaiting};
};

template <std::derived_from<PendingWrite> Write>
class CommitQueue {
 public:
  using Group = std::span<Write* const>;
  // Makes a group durable, in order; its writes succeed or fail together.
  using Commit = std::function<Status(Group)>;
  // Makes a durable group visible. Groups come here one at a time, in the order of their commits.
  using Apply = std::function<void(Group)>;

  // `apply_mutex` is held while a group is applied: whoever takes it sees whole groups only. It is
  // taken before the queue's own.
  CommitQueue(Mutex* apply_mutex, Commit commit, Apply apply);

  // Returns when the write is durable and applied, or has failed. Any thread.
  Status Run(Write* write);

 private:
  // Words of one frame: some 20 ms of sync and apply, for which later writers wait.
  static constexpr size_t kGroupEntriesMax = 4 * kWriteEntriesMax;
  // Bytes of their words and values, so that a frame stays far below kLogFrameBytesMax.
  static constexpr size_t kGroupBytesMax = 64u << 20;

  void Lead();

  Mutex* const apply_mutex_;
  const Commit commit_;
  const Apply apply_;
  uint64_t applied_groups_ TRIFECTA_GUARDED_BY(*apply_mutex_) = 0;

  Mutex queue_mutex_;
  std::deque<Write*> queue_ TRIFECTA_GUARDED_BY(queue_mutex_);
  bool leading_ TRIFECTA_GUARDED_BY(queue_mutex_) = false;  // some writer leads
  uint64_t taken_groups_ TRIFECTA_GUARDED_BY(queue_mutex_) = 0;
};

template <std::derived_from<PendingWrite> Write>
CommitQueue<Write>::CommitQueue(Mutex* apply_mutex, Commit commit, Apply apply)
    : apply_mutex_(apply_mutex), commit_(std::move(commit)), apply_(std::move(apply)) {
  queue_mutex_.SetInvariant([this] {
    queue_mutex_.AssertHeld();
    // A write that waits without a leader would wait for ever.
    TRIFECTA_CHECK(leading_ || queue_.empty());
    // Only the first can have been told to lead, and none is done while it is queued.
    for (size_t i = 0; i < queue_.size(); ++i) {
      const int state = queue_[i]->state.load();
      TRIFECTA_CHECK(state == PendingWrite::kWaiting || (i == 0 && state == PendingWrite::kLeads));
    }
  });
}

template <std::derived_from<PendingWrite> Write>
Status CommitQueue<Write>::Run(Write* write) {
  bool leads = false;
  {
    MutexLock lock(&queue_mutex_);
    queue_.push_back(write);
    if (!leading_) leading_ = leads = true;
  }
  if (!leads) {
    write->state.wait(PendingWrite::kWaiting);
    leads = write->state.load() == PendingWrite::kLeads;
  }
  if (leads) Lead();
  return write->status;
}

// The caller's write is the first of the queue.
template <std::derived_from<PendingWrite> Write>
void CommitQueue<Write>::Lead() {
  // Take what waits, as much as one frame may hold. A single write always fits.
  std::vector<Write*> group;
  uint64_t number;
  {
    MutexLock lock(&queue_mutex_);
    size_t entries = 0, bytes = 0;
    while (!queue_.empty()) {
      Write* next = queue_.front();
      entries += next->entries.size();
      bytes += next->bytes;
      if (!group.empty() && (entries > kGroupEntriesMax || bytes > kGroupBytesMax)) break;
      group.push_back(next);
      queue_.pop_front();
    }
    number = ++taken_groups_;
  }
  const Status status = commit_(group);
  {
    // Taken before the next leader may begin, so that groups are applied in the order of the log:
    // else a reader could see a write that a crash takes back while an earlier one stays unseen.
    MutexLock apply_lock(apply_mutex_);
    TRIFECTA_CHECK(number == applied_groups_ + 1);
    applied_groups_ = number;
    {
      MutexLock lock(&queue_mutex_);
      leading_ = !queue_.empty();
      if (leading_) {
        Write* next = queue_.front();
        next->state.store(PendingWrite::kLeads);
        next->state.notify_one();
      }
    }
    if (status.ok()) apply_(group);
  }
  for (Write* write : group) {
    if (write == group.front()) continue;  // ourselves
    write->status = status;
    // The write may be gone as soon as its state is stored: notify needs its address alone.
    std::atomic<int>* state = &write->state;
    state->store(PendingWrite::kDone);
    state->notify_one();
  }
  group.front()->status = status;
}

}  // namespace trifecta::storage
