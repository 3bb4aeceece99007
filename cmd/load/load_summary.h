// What a load did, for people and for scripts.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cmd/load/load_failure.h"
#include "cmd/load/load_job.h"
#include "cmd/load/rejects.h"

namespace trifecta::cmd {

// What a sync or the replacement of the default collection did, or in a dry run would do.
struct Synced {
  uint64_t added = 0, changed = 0, unchanged = 0, deleted = 0;
  uint64_t blocked = 0;   // skipped
  uint64_t repeated = 0;  // rows that a later one with the same key replaced

  uint64_t kept() const { return changed + unchanged; }
};

struct LoadTotals {
  std::vector<std::string> notes;  // on what was assumed or passed over
  uint64_t lines = 0;              // done, all kinds
  uint64_t words = 0;              // of them taken; in a dry run, to be sent
  uint64_t items = 0;              // of `words`
  bool of_items = false;           // the collection of a load holds items
  uint64_t changed = 0;            // added, or deleted
  uint64_t unchanged = 0;          // there already, or not there
  uint64_t missing = 0;            // not there, and therefore not counted
  uint64_t blocked = 0;            // skipped, and also counted as in net::BulkSummary
  uint64_t blocks = 0;             // lines that block their word; not among `words`
  uint64_t collections = 0;        // of a restore
  bool published = false;          // of an atomic replacement
  uint64_t rejected = 0;
  uint64_t empty = 0;
  // Something was sent again after a lost answer: at least so many were changed, and at most so
  // many were not.
  bool repeated = false;
  uint64_t skipped_blocks = 0;  // of `blocks`: a merge has found their words present
  double seconds = 0;
  std::optional<uint64_t> former;  // entries before a replacement, once that is done
  std::optional<Synced> synced;    // once a sync has passed its guards
};

// "3 words", or "3 words, 2 items, 1 block and 2 collections". `words` includes `items`.
std::string ContentsText(uint64_t words, uint64_t items, uint64_t blocks, uint64_t collections);

// "loaded 676,000 words in 1.21 s (558 k words/s): 675,000 added, 1,000 already present"; "added 3"
// and the like when terse.
std::string SummaryText(const LoadTotals& totals, const LoadOptions& options, bool complete = true);

// The line that precedes it after a publish: "replaced 5,000 entries".
std::string ReplacedText(uint64_t former);

// A word as a dry run would store it; kNoWeight: its weight would stay as it is.
struct ShownWord {
  std::string word;
  uint64_t weight = kNoWeight;
};

// One JSON object and a newline. `complete`: everything was read and sent. `first_words`: of a dry
// run.
std::string SummaryJson(const LoadTotals& totals, const LoadOptions& options,
                        const LoadPosition& position, const Rejects& rejects, bool complete,
                        const std::vector<ShownWord>& first_words);

}  // namespace trifecta::cmd
