// The Pattern of a typed term as a table that is filled on demand. Bytes that were not typed all
// act alike, so a walk through thousands of trie nodes, and through several segments, takes few
// real steps. It skips the separators of numbers.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "storage/match/pattern.h"

namespace trifecta::storage {

// One thread.
class TermAutomaton {
 public:
  using State = uint32_t;
  // Every other state is above these.
  static constexpr State kDead = 1, kMatch = 2, kStart = 3;

  // `pattern` is for `typed`, without folding, and outlives the automaton.
  TermAutomaton(std::string_view typed, const Pattern* pattern);

  // `state` is neither kDead nor kMatch.
  State Next(State state, uint8_t byte) {
    const State next = table_[state * classes_ + class_of_[byte]];
    return next != 0 ? next : Compute(state, byte);
  }
  // Whether the bytes that led to a state other than kDead are near enough to the typed ones.
  bool IsNear(State state) const { return state == kMatch || pattern_->MayEnd(states_[state]); }

 private:
  State Compute(State state, uint8_t byte);

  const Pattern* pattern_;
  std::array<uint8_t, 256> class_of_{};
  size_t classes_ = 1;
  std::vector<Pattern::State> states_;
  std::vector<State> table_;  // by state and class; 0: not computed yet
};

}  // namespace trifecta::storage
