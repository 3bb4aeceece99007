// Conditional inserts: of all attempts to insert an absent word, at most one succeeds.
//
// Last-writer-wins cannot promise that, so inserts take the path of increments:
//
//   1. The coordinator takes a version, then reads a quorum. A live or blocked word loses here.
//   2. The partition's first replica (insert_fence.h) merges that with its own state under a lock,
//      and stores the entry if the word is still absent.
//   3. The coordinator writes the resulting state to a quorum.
//
// Step 2 orders the attempts. Step 3 is the safety net for a replica that has lost its data or its
// role: write quorums intersect, so the later of two would-be winners meets the other one's entry
// and fails instead.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "daemon/replication/operation.h"
#include "daemon/replication/stamper.h"

namespace trifecta::replication {

struct WordInsert {
  std::string_view word;
  uint64_t weight = kNoWeight;
  Value value{};
};

// Fills `inserted` for each word; false means that it was live or blocked. The words are distinct.
// `deadline` is absolute. After an error some words may be stored, unless it has nothing_done() or
// is kDiskFull.
Status ApplyInserts(std::span<const WordInsert> words, Millis deadline, Stamper* stamper,
                    const RunOperation& run, std::vector<bool>* inserted);

}  // namespace trifecta::replication
