#include "daemon/admin/change_pace.h"

#include <algorithm>

namespace trifecta::daemon {
namespace {

// What the steps of a partition's move take beside its words, in bytes that are copied meanwhile:
// some hundred milliseconds of agreement, at some MB/s.
constexpr uint64_t kStepsBytes = uint64_t{1} << 20;
// An estimate from less than this is off by a factor.
constexpr double kToldFrom = 0.05;

uint64_t BytesToMove(const net::Ring& ring) {
  uint64_t bytes = 0;
  for (const net::Partition& partition : ring.partitions) {
    if (IsToMove(partition)) bytes += partition.bytes + kStepsBytes;
  }
  return bytes;
}

}  // namespace

bool IsToMove(const net::Partition& partition) {
  return partition.step != net::MoveStep::kNone && partition.step <= net::MoveStep::kStreaming;
}

void ChangePace::OnRing(const net::Ring& ring, net::Millis now) {
  const uint64_t left = BytesToMove(ring);
  if (left < left_) moved_ = now;
  left_ = left;
  const net::Epoch session = ring.change ? ring.change->session : 0;
  if (session != session_) {
    session_ = session;
    begun_ = moved_ = now;
    bytes_ = left_;
  }
  bytes_ = std::max(bytes_, left_);  // words are written meanwhile
}

std::optional<ChangeProgress> ChangePace::At(net::Millis now) const {
  if (session_ == 0) return std::nullopt;
  ChangeProgress progress;
  if (bytes_ == 0) return progress;
  const auto done = static_cast<double>(bytes_ - left_);
  progress.done_ratio = done / static_cast<double>(bytes_);
  if (progress.done_ratio >= kToldFrom) {
    const auto expected = static_cast<net::Millis>(static_cast<double>(moved_ - begun_) *
                                                   static_cast<double>(left_) / done);
    // What is late takes longer than it was expected to: half as long again as it is waited for.
    const net::Millis since = now - moved_;
    progress.left = std::max(expected - std::min(since, expected), since / 2);
  }
  return progress;
}

}  // namespace trifecta::daemon
