#include "storage/memtable/memtable_walk.h"

#include <algorithm>
#include <string_view>

#include "storage/base/word_head.h"

namespace trifecta::storage {

// Reads a word until it is clear whether it matches, then seeks the next word that may be another
// case: one that has a greater byte there, of those that the pattern lets through.
bool FindMatches(const Memtable& memtable, const Pattern& pattern, PatternMatches* matches,
                 Deadline* deadline) {
  if (memtable.empty()) return true;
  std::vector<Pattern::State> states = {pattern.Start()};  // after so many bytes of `path`
  if (pattern.HasBegun(states[0])) matches->beginnings.emplace_back();
  if (states[0].matches) return true;
  std::string path;
  MemtableCursor cursor(&memtable);
  for (cursor.Seek(path); cursor.valid(); cursor.Seek(path)) {
    const std::string_view word = cursor.word();
    size_t at = std::min(SharedLength(path, word), states.size() - 1);
    states.resize(at + 1);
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
      states.push_back(state);
    }
    if (deadline != nullptr && !deadline->Spend(Deadline::kEntrySteps + at - from)) return false;
    // The greater byte is at this place, or, where there is none, before it.
    int next = ByteSet::kEnd;
    for (;; --at) {
      const int byte = at < word.size() ? static_cast<uint8_t>(word[at]) : 0;
      next = pattern.NextByte(states[at], byte + 1, ByteSet::kEnd);
      if (next != ByteSet::kEnd) break;
      if (at == 0) return true;
    }
    states.resize(at + 1);
    path.assign(word.substr(0, at));
    path.push_back(static_cast<char>(next));
  }
  return true;
}

}  // namespace trifecta::storage
