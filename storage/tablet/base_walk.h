// Where in a base file the words are that match a pattern.
//
// The way down the trie follows every child that the pattern lets through, instead of one; a bucket
// is read where it may hold a match. Words that match lie in few places: all that begin with "ca",
// "Ca" or "cá". So the answer is these beginnings, and whoever wants the words reads them from
// there, through the newer layers, too.
#pragma once

#include <cstdint>
#include <string_view>

#include "storage/base/limits.h"
#include "storage/base/status.h"
#include "storage/match/deadline.h"
#include "storage/match/pattern.h"
#include "storage/tablet/base_cursor.h"
#include "storage/tablet/base_file.h"

namespace trifecta::storage {

// One walk; one thread. 18 KiB: the states of the pattern along a word.
class BaseWalk {
 public:
  // All must outlive it.
  BaseWalk(const BaseFile* file, const Pattern* pattern, PatternMatches* matches)
      : file_(file), pattern_(*pattern), matches_(*matches), cursor_(file) {}

  // Appends what matches of all words in the file, deleted ones included. kDataDamaged: a part of
  // the file that may hold some cannot be read. kTimeout: `deadline` (null: none) has passed.
  // Matches that do not begin with `within` may be omitted. The pattern is applied to the text
  // after the lead of `within`, which must be complete; keys with another lead never match.
  Status Run(Deadline* deadline = nullptr, std::string_view within = {});

 private:
  bool VisitWithin(std::string_view prefix);
  bool Visit(TrieValue value, uint32_t depth);
  bool VisitChildren(uint32_t base, uint32_t depth);
  bool ScanBucket(uint32_t offset, uint32_t depth);
  bool Step(uint8_t byte, uint32_t depth);

  const BaseFile* const file_;
  const Pattern& pattern_;
  PatternMatches& matches_;
  std::string_view lead_;
  Deadline deadline_;
  BaseCursor cursor_;  // its word is the path; reads buckets
  // After so many bytes of that word, from the end of the lead on.
  Pattern::State states_[kKeyBytesMax + 1];
};

}  // namespace trifecta::storage
