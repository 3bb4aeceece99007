// Bounds the workers that store writes for peers, so that others remain for reads.
//
// A write that waits for a checkpoint keeps its worker even after its sender has timed out and sent
// the next one on a new connection. A wait for a slot ends with the sender's, so those who wait are
// bounded by the peers' connections.
#pragma once

#include <chrono>
#include <cstddef>
#include <string_view>

#include "daemon/replication/messages.h"
#include "storage/base/mutex.h"

namespace trifecta::daemon {

inline constexpr size_t kPeerWritersMax = 16;
// With five connections for writes and updates from each of a hundred peers. Workers start on
// demand.
inline constexpr size_t kPeerWorkersMax = 2 * kPeerWritersMax + 500;

inline bool MayStore(std::string_view request) {
  using replication::RequestKind;
  const Result<RequestKind> kind = replication::KindOf(request);
  return kind.ok() && *kind == RequestKind::kWrite;
}

// Thread-safe.
class WriteSlots {
 public:
  // Holds a slot, unless none became free before `deadline`.
  class Claim {
   public:
    Claim(WriteSlots* slots, std::chrono::steady_clock::time_point deadline) : slots_(slots) {
      const MutexLock lock(&slots_->mutex_);
      while (slots_->free_ == 0 && slots_->freed_.WaitUntil(&slots_->mutex_, deadline)) {
      }
      held_ = slots_->free_ > 0;
      if (held_) --slots_->free_;
    }
    ~Claim() {
      if (!held_) return;
      const MutexLock lock(&slots_->mutex_);
      ++slots_->free_;
      slots_->freed_.NotifyOne();
    }
    Claim(const Claim&) = delete;
    Claim& operator=(const Claim&) = delete;

   private:
    WriteSlots* const slots_;
    bool held_ = false;
  };

 private:
  Mutex mutex_;
  Condition freed_;
  size_t free_ TRIFECTA_GUARDED_BY(mutex_) = kPeerWritersMax;
};

}  // namespace trifecta::daemon
