#include "storage/index/term_automaton.h"

#include <algorithm>

#include "storage/index/dictionary.h"

namespace trifecta::storage {

TermAutomaton::TermAutomaton(std::string_view typed, const Pattern* pattern)
    : pattern_(pattern), states_(kStart + 1, pattern->Start()) {
  // The roles of bytes in UTF-8.
  for (const int first : {0x80, 0xc0, 0xe0, 0xf0})
    std::fill(class_of_.begin() + first, class_of_.end(), classes_++);
  const size_t untyped = classes_;
  for (const char byte : typed) {
    uint8_t& own = class_of_[static_cast<uint8_t>(byte)];
    if (own < untyped) own = classes_++;
  }
  for (const char separator : kNumberSeparators)
    class_of_[static_cast<uint8_t>(separator)] = classes_;
  ++classes_;
  constexpr size_t kUsualStates = 32;
  states_.reserve(kUsualStates);
  table_.resize(kUsualStates * classes_);
}

TermAutomaton::State TermAutomaton::Compute(State state, uint8_t byte) {
  if (IsNumberSeparator(static_cast<char>(byte)))
    return table_[state * classes_ + class_of_[byte]] = state;
  Pattern::State after = states_[state];
  const State next = !pattern_->Step(byte, &after) ? kDead
                     : after.matches               ? kMatch
                                                   : static_cast<State>(states_.size());
  if (next > kMatch) {
    states_.push_back(after);
    if (table_.size() < states_.size() * classes_) table_.resize(4 * table_.size());
  }
  return table_[state * classes_ + class_of_[byte]] = next;
}

}  // namespace trifecta::storage
