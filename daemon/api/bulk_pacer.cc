#include "daemon/api/bulk_pacer.h"

#include <algorithm>
#include <cassert>
#include <thread>
#include <utility>

namespace trifecta::daemon {
namespace {

// A batch in flight keeps about two CPUs busy: it is stored while the next one is parsed and
// earlier ones are checkpointed. Loads get half of the CPUs.
constexpr unsigned kCpusPerBatch = 4;

}  // namespace

BulkPacer::BulkPacer(unsigned cpus)
    : rests_(cpus < kCpusPerBatch), turns_(std::max(1u, cpus / kCpusPerBatch)) {}

void BulkPacer::NoteRequest(Clock::time_point arrived) {
  // Most requests store nothing, so their threads share the cache line.
  constexpr std::chrono::milliseconds kPrecision{100};
  if (requested_at_.load(std::memory_order_relaxed) < arrived - kPrecision)
    requested_at_.store(arrived, std::memory_order_relaxed);
}

void BulkPacer::NoteStored(Clock::time_point began, Clock::time_point ended) {
  // A slower batch has waited for a disk or a replica, and has left the CPUs free meanwhile.
  constexpr Clock::duration kRestMax = std::chrono::milliseconds(250);
  assert(began <= ended);
  if (rests_) rested_at_ = ended + std::min(ended - began, kRestMax);
}

bool BulkPacer::Paces(size_t cost, Clock::time_point now) const {
  return cost >= kPacedCostMin && requested_at_.load(std::memory_order_relaxed) > now - kPacedFor;
}

std::unique_ptr<BulkPacer::Turn> BulkPacer::AwaitTurn(size_t cost, Clock::time_point deadline) {
  const Clock::time_point now = Clock::now();
  if (!Paces(cost, now)) return nullptr;
  const Clock::time_point limit = now + (deadline - now) / 4;
  BulkWindow::Slot slot = turns_.Enter(1, limit);
  if (slot == nullptr) return nullptr;
  std::this_thread::sleep_until(std::clamp(rested_at(), now, std::max(now, limit)));
  return std::make_unique<Turn>(this, std::move(slot));
}

}  // namespace trifecta::daemon
