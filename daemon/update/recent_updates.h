// The keys of the updates that a leader has lately queued, other than increments.
//
// A client may leave while its update is on a slow way to the leader, and repeat it through another
// node. The first attempt would then undo what follows the repeat. So the leader refuses an update
// if another of the same key has overtaken it. The coordinator sends it again if the client waits.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <unordered_set>

#include "daemon/update/update_messages.h"
#include "storage/base/hash.h"

namespace trifecta::replication {

// Times are on the boot clock. One caller at a time.
class RecentUpdates {
 public:
  void Add(Mutations updates, uint64_t now) {
    for (const Mutation& one : updates) {
      if (Counts(one)) queued_.push_back({now, HashBytes(one.key)});
    }
    while (!queued_.empty() &&
           (queued_.size() > kKeysMax || queued_.front().at + kForwardLifetimeMax < now)) {
      forgotten_until_ = queued_.front().at;
      queued_.pop_front();
    }
  }

  // Whether an update of one of these keys may have been queued after `time`.
  bool MayHaveAnyAfter(uint64_t time, Mutations updates) const {
    std::unordered_set<uint64_t> later;
    for (auto one = queued_.rbegin(); one != queued_.rend() && one->at > time; ++one)
      later.insert(one->key_hash);
    if (later.empty()) return false;
    return std::ranges::any_of(updates, [&](const Mutation& one) {
      return Counts(one) && (forgotten_until_ > time || later.contains(HashBytes(one.key)));
    });
  }

 private:
  static constexpr size_t kKeysMax = 50'000;  // 16 bytes each

  struct Queued {
    uint64_t at, key_hash;
  };

  // Nobody repeats an increment.
  static bool Counts(const Mutation& update) {
    return !IsIncrement(update.kind) && update.kind != MutationKind::kSettle;
  }

  std::deque<Queued> queued_;
  uint64_t forgotten_until_ = 0;
};

}  // namespace trifecta::replication
