// The time of day on which the members agree. It dates versions, ballots, generations, fading
// weights and expiries. See docs/internals/time.md.
//
// It is the machine's boot clock, which nobody can set, plus an *offset*. The offset moves only if
// a majority of the polled wall clocks is on one side of it. For example, with clocks at 12:00,
// 12:00 and 13:00, a majority has reached 12:00 and a majority has not passed it, so every node
// takes 12:00. If one of the first two is down, any time from 12:00 to 13:00 is possible, and the
// offset stays as it is.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "net/node.h"
#include "storage/base/clock.h"
#include "storage/base/mutex.h"

namespace trifecta::replication {

// By how many milliseconds the cluster times of two nodes may differ.
inline constexpr int64_t kClusterTimeError = 500;
// Fewer clocks have no majority that could outvote a wrong one.
inline constexpr size_t kClocksMin = 3;
// Follows "expiry is suspended".
inline constexpr std::string_view kHoldAdvice =
    ", because the time stepped far forward; correct the clocks, or run 'trifecta cluster "
    "resume-expiry' if they are right";

// DO NOT CHANGE the numbers: they are on the wire.
enum class TimeTrust : uint8_t {
  kOwnClock = 0,  // no majority has responded since the start
  kDisputed = 1,  // one has, but its clocks differ
  kAgreed = 2,
};

// Where the offset of a clock lies. A remote clock is known only to within a round trip.
struct OffsetRange {
  // For a clock that showed `reading` between two times of the boot clock.
  static OffsetRange Of(uint64_t reading, uint64_t from, uint64_t to) {
    return {static_cast<int64_t>(reading - to) - 1, static_cast<int64_t>(reading - from) + 1};
  }
  int64_t middle() const { return least + (most - least) / 2; }

  int64_t least = 0, most = 0;
};

// One node's response to a poll.
struct ClockVote {
  net::NodeNumber node = net::kNoNodeNumber;
  OffsetRange wall{};
  OffsetRange cluster{};  // its cluster time, unless `trust` is kOwnClock
  TimeTrust trust = TimeTrust::kOwnClock;
};

// Thread-safe.
class ClusterTime final : public Clock {
 public:
  explicit ClusterTime(Clock* machine) : machine_(*machine), offset_(ReadMachine().middle()) {}

  uint64_t WallMilliseconds() override { return BootMilliseconds() + offset_; }
  uint64_t ReachedMilliseconds() override;
  std::chrono::steady_clock::time_point Monotonic() override { return machine_.Monotonic(); }
  uint64_t BootMilliseconds() override { return machine_.BootMilliseconds(); }

  // The data directory was in use at `time`. Of two disputed clocks, one before that loses.
  void NoteLastUse(uint64_t time) { last_use_ = time; }
  // An earlier process had reached `time`. Call it before the first poll.
  void NoteReached(uint64_t time);
  // Takes the responses so far to one poll of `polled` nodes, which may include `self`. Returns by
  // how much the time has moved.
  int64_t Follow(std::span<const ClockVote> votes, size_t polled, net::NodeNumber self);

  Clock& machine() const { return machine_; }
  OffsetRange ReadMachine() const;
  int64_t machine_ahead() const { return ReadMachine().middle() - offset_; }
  TimeTrust trust() const { return trust_; }
  // Whether no other node has responded to a poll since the start, although one would have to.
  bool awaits_peer() const { return trust_ == TimeTrust::kOwnClock && !has_heard_peer_; }
  // For how many more milliseconds ReachedMilliseconds stands still, after a large step forward.
  uint64_t hold_left() const;
  // An operator has confirmed the time.
  void EndHold();

 private:
  struct Hold {
    uint64_t since;    // on the boot clock
    int64_t offset;    // of the reached time, before the step
    int64_t step_max;  // a correction to within this ends the hold
  };

  uint64_t HoldLeft(uint64_t now) const TRIFECTA_REQUIRES(mutex_);
  void UpdateHold(std::optional<int64_t> before, size_t polled, bool agreed)
      TRIFECTA_REQUIRES(mutex_);

  Clock& machine_;
  mutable Mutex mutex_;
  std::atomic<int64_t> offset_;  // this and the next are written under mutex_
  std::atomic<TimeTrust> trust_ = TimeTrust::kOwnClock;
  std::atomic<uint64_t> last_use_ = 0;
  std::atomic<bool> has_heard_peer_ = false;
  std::optional<int64_t> reached_ TRIFECTA_GUARDED_BY(mutex_);   // an offset
  std::optional<int64_t> recorded_ TRIFECTA_GUARDED_BY(mutex_);  // the same, by NoteReached
  std::optional<Hold> hold_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::replication
