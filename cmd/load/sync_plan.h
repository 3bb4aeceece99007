// What `load --sync` has to write, by a Comparison of its sorted input.
//
// Both sides have the JSON of storage/record/entry_json.h, so entries are compared as bytes,
// without parsing.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "cmd/load/comparison.h"
#include "cmd/load/load_job.h"
#include "cmd/load/sorted_words.h"
#include "cmd/load/spool.h"
#include "storage/base/entry.h"
#include "storage/base/status.h"

namespace trifecta::cmd {

// An entry in a temporary file.
struct SyncRow {
  std::string_view key{};  // empty: there are no more rows
  uint64_t origin = 0;     // ascends with the position in the inputs
  uint64_t original = 0;   // where the line is kept for --rejects
  uint64_t weight = kNoWeight;
  std::string_view json{};  // without the weight

  // One line. In byte order, lines are ordered by key, and then by origin.
  void Encode(std::string* line) const;
  static SyncRow Decode(std::string_view line);
};

// One thread at a time.
class SyncPlan {
 public:
  // `half_life` is in seconds, and 0 if weights do not fade.
  SyncPlan(SyncOptions options, uint32_t half_life, const std::string& directory);

  // Here, `row.json` includes the weight, if there is one.
  Status AddInput(SyncRow row);

  // Fills the members below. `step` is called for each key, and `reject` for each row whose id is
  // stored without the tag. A failure of either ends the comparison.
  Status Compare(net::Client* client, std::optional<net::Problem>* problem,
                 const std::function<Status()>& step,
                 const std::function<Status(const SyncRow&)>& reject);

  // The stored entries that the sync is responsible for.
  uint64_t in_scope() const { return changes.count() + unchanged + deletions.count(); }

  Spool additions, changes, deletions;  // of SyncRow
  uint64_t stored = 0;                  // entries of the whole collection
  uint64_t unchanged = 0;
  uint64_t blocked = 0;
  uint64_t repeated = 0;  // rows that a later one replaces

 private:
  Status AdvanceInput();
  Status NextDistinctInput(SyncRow* row);
  Status PlanNew(const SyncRow& row, bool is_blocked);
  Status PlanExisting(SyncRow row, const SyncRow& old);
  Status Put(const SyncRow& row, Spool* spool);
  bool IsInScope(const SyncRow& old) const;

  const SyncOptions options_;
  const std::string directory_, tag_json_;
  const double fading_;                 // the share of a weight whose loss is no difference yet
  std::unique_ptr<SortedWords> input_;  // null: there are no rows
  std::string_view input_line_;         // the next one
  std::string distinct_line_, distinct_json_, line_;
};

}  // namespace trifecta::cmd
