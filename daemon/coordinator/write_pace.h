// When writes of one word each that wait are carried out. Pure: the time is given.
//
// A group costs much the same processor time however many writes are in it, some 70 us on one node
// and 500 on three, so that many go together: while a large group is under way the next one waits
// for its end, and then a moment longer for those that come back with their next write. 64 clients
// then share one group, where they came in three or four; 8 clients get 1.5 times as many
// increments through.
//
// Few writes gain nothing by that, and begin at once.
#pragma once

#include <chrono>
#include <cstddef>

namespace trifecta::daemon {

class WritePace {
 public:
  using Clock = std::chrono::steady_clock;

  // Groups below this size hold nobody up.
  static constexpr size_t kLargeGroup = 4;
  // A group that takes longer waits for an owner that is away, or for nodes far off: the next one
  // begins beside it.
  static constexpr std::chrono::milliseconds kPatience{20};
  // The clients of a large group have twice the time that the group took to come back, within these
  // bounds: a machine that is slow with the group is slow with its clients, too. With 1 ms for all,
  // groups of 64 clients fell to some 40 on a busy machine.
  static constexpr std::chrono::milliseconds kReturnTimeMin{1}, kReturnTimeMax{5};

  void Began(size_t group, Clock::time_point now);
  // The group is stored, `waiting` others have come meanwhile.
  void Stored(size_t group, size_t waiting);
  // All of the group have their answers.
  void Ended(size_t group, Clock::time_point now);

  // When `waiting` writes begin unless more come; in the past: at once.
  Clock::time_point BeginAt(size_t waiting) const;
  // With so many nothing more is waited for.
  size_t expected() const { return expected_; }

 private:
  size_t under_way_ = 0;     // writes that have no answer yet
  Clock::time_point began_;  // the last group
  size_t expected_ = 0;      // those of the last group, if it was large, and that waited at its end
  Clock::time_point gathers_until_;
};

}  // namespace trifecta::daemon
