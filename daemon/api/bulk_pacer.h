// Slows bulk loads down while the node also serves searches or single writes. An unpaced load keeps
// more threads busy than a small machine has CPUs, and each request then queues behind them.
// Lowering their priority instead would let other programs starve the load.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <memory>

#include "daemon/api/bulk_window.h"

namespace trifecta::daemon {

// Thread-safe.
class BulkPacer {
 public:
  using Clock = std::chrono::steady_clock;

  // Held while a batch is stored. The pacer must outlive it.
  class Turn {
   public:
    Turn(BulkPacer* pacer, BulkWindow::Slot slot) : pacer_(pacer), slot_(std::move(slot)) {}
    ~Turn() { pacer_->NoteStored(began_at_, Clock::now()); }

   private:
    BulkPacer* const pacer_;
    const BulkWindow::Slot slot_;
    const Clock::time_point began_at_ = Clock::now();
  };

  // A smaller batch may be an application's own write, and never waits.
  static constexpr size_t kPacedCostMin = 1'000;
  // Loads are paced for so long after a request.
  static constexpr std::chrono::seconds kPacedFor{3};

  explicit BulkPacer(unsigned cpus);

  // Notes a search or a single write.
  void NoteRequest(Clock::time_point arrived);
  // Notes a paced batch. On a small machine, the next one waits for as long as this one took.
  void NoteStored(Clock::time_point began, Clock::time_point ended);

  bool Paces(size_t cost, Clock::time_point now) const;
  // When the pause after the last paced batch ends.
  Clock::time_point rested_at() const { return rested_at_; }

  // Waits for the turn of a batch. Returns null if the batch is not paced, or has waited for a
  // quarter of its time. It is then stored all the same, so pacing makes no load fail.
  std::unique_ptr<Turn> AwaitTurn(size_t cost, Clock::time_point deadline);

 private:
  const bool rests_;
  BulkWindow turns_;
  std::atomic<Clock::time_point> requested_at_ = Clock::time_point::min();
  std::atomic<Clock::time_point> rested_at_ = Clock::time_point::min();
};

}  // namespace trifecta::daemon
