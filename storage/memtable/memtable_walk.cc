#include "storage/memtable/memtable_walk.h"

#include <algorithm>
#include <string_view>

#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/base/word_head.h"

namespace trifecta::storage {

// Reads a word until it is clear whether it matches, then seeks the next word that may be another
// case: one that has a greater byte there, of those that the pattern lets through.
bool FindMatches(const Memtable& memtable, const Pattern& pattern, PatternMatches* matches,
                 Deadline* deadline, std::string_view within) {
  if (memtable.empty()) return true;
  Pattern::State states[kKeyBytesMax + 1];  // after so many bytes of `path`, up to `at`
  const std::string_view lead = LeadOf(within);
  size_t at = lead.size();
  states[at] = pattern.Start();
  if (pattern.HasBegun(states[at])) matches->beginnings.emplace_back(lead);
  if (states[at].matches) return true;
  std::string path(within);
  MemtableCursor cursor(&memtable);
  for (cursor.Seek(path); cursor.valid() && cursor.word().starts_with(within);) {
    const std::string_view word = cursor.word();
    at = std::min(SharedLength(path, word), at);
    const size_t from = at;
    for (;; ++at) {
      Pattern::State state = states[at];
      const char byte = at < word.size() ? word[at] : '\0';
      const bool goes_on = pattern.Step(static_cast<uint8_t>(byte), &state);
      if (pattern.HasBegun(state) && !pattern.HasBegun(states[at])) {
        matches->beginnings.emplace_back(word.substr(0, at + 1));
      }
      if (goes_on && state.matches && at == word.size()) matches->words.emplace_back(word);
      if (!goes_on || state.matches || at == word.size()) break;
      states[at + 1] = state;
    }
    if (deadline != nullptr && !deadline->Spend(Deadline::kEntrySteps + at - from)) return false;
    // The greater byte is at this place, or, where there is none, before it.
    int next = ByteSet::kEnd;
    for (;; --at) {
      if (at < within.size()) return true;
      const int byte = at < word.size() ? static_cast<uint8_t>(word[at]) : 0;
      next = pattern.NextByte(states[at], byte + 1, ByteSet::kEnd);
      if (next != ByteSet::kEnd) break;
      if (at == 0) return true;
    }
    path.assign(word.substr(0, at));
    path.push_back(static_cast<char>(next));
    // Deep in the tree, the next entry is usually the one sought.
    cursor.Next();
    if (cursor.valid() && cursor.word() < path) cursor.Seek(path);
  }
  return true;
}

}  // namespace trifecta::storage
