// Which view of the cluster requests run under, and when no request runs under an older ring
// document any more.
//
// A replica checks the fence of a write against the document in force and then stores it. If the
// document changed in between, a write that the old one allowed could land after this node has
// told others that it goes by the new one, and whoever streams or counts on that would miss it. So
// every request holds a guard while it relies on a document, and this node announces a document
// only once all guards of older ones have gone.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "daemon/topology/cluster_view.h"
#include "storage/base/mutex.h"

namespace trifecta::daemon {

// Any thread may call any method. A guard must not outlive the gate.
class RingGate {
 private:
  struct Use;
  struct Pinned {
    replication::ViewPtr view;
    std::shared_ptr<Use> use;  // shared by the views of one document
  };

 public:
  // Holds the view that was in force at Enter. Cheap to move.
  class Guard {
   public:
    const replication::ViewPtr& view() const { return pinned_->view; }

   private:
    friend class RingGate;
    explicit Guard(std::shared_ptr<const Pinned> pinned) : pinned_(std::move(pinned)) {}
    std::shared_ptr<const Pinned> pinned_;
  };

  // `released` is called, by whichever thread, when the last guard of a document that is not in
  // force any more has gone. It must not block.
  explicit RingGate(std::function<void()> released);

  // Puts a view in force. Its document is the one in force or a later one: never an older one,
  // whose owners may have dropped what they had.
  void Install(replication::ViewPtr view);

  // Waits until a document later than `epoch` is in force. False: `deadline` has passed.
  bool WaitForLater(net::Epoch epoch, std::chrono::steady_clock::time_point deadline);

  // False before the first Install: then nothing may Enter.
  bool open() const;
  // Some 50 ns.
  Guard Enter() const;
  // The view in force, for callers that do not rely on it staying so; null before the first.
  replication::ViewPtr view() const;

  // The epoch of the document in force, or of the one that is just being put in force; 0 before the
  // first. One instruction.
  net::Epoch epoch() const { return epoch_.load(std::memory_order_acquire); }

  // The epoch of the oldest document that a guard is held of, or that is in force; 0 before the
  // first. What this node may announce.
  net::Epoch oldest() const;

 private:
  const std::function<void()> released_;
  std::atomic<net::Epoch> epoch_ = 0;
  // What has to hold whenever nobody has the lock.
  void CheckInvariant() const;

  mutable Mutex mutex_;
  Condition installed_;
  std::shared_ptr<const Pinned> current_ TRIFECTA_GUARDED_BY(mutex_);
  // The documents that were in force before, by ascending epoch, as long as a guard of one lives.
  mutable std::vector<std::pair<net::Epoch, std::weak_ptr<Use>>> older_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::daemon
