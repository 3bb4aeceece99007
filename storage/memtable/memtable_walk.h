// Where in a memtable the words are that match a pattern (as storage/tablet/base_walk.h in a base
// file).
#pragma once

#include "storage/match/deadline.h"
#include "storage/match/pattern.h"
#include "storage/memtable/memtable.h"

namespace trifecta::storage {

// Appends what matches of all words in the memtable, deleted ones included. Any thread, inside a
// guard of the epoch. False: `deadline` (null: none) has passed, and the matches are incomplete.
// Matches that do not begin with `within` are omitted. The pattern is applied to the text after the
// lead of `within`, which must be complete.
bool FindMatches(const Memtable& memtable, const Pattern& pattern, PatternMatches* matches,
                 Deadline* deadline = nullptr, std::string_view within = {});

}  // namespace trifecta::storage
