// What `load --sync` has to write: a merge of the sorted input with the exported entries and
// blocks.
//
// Both sides have the JSON of storage/record/entry_json.h, so entries are compared as bytes,
// without parsing.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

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

// AddStored may run beside AddInput; all else needs one thread at a time.
class SyncPlan {
 public:
  // `half_life` is in seconds, and 0 if weights do not fade.
  SyncPlan(SyncOptions options, uint32_t half_life, const std::string& directory);

  // Here, `row.json` includes the weight, if there is one.
  Status AddInput(SyncRow row);
  // A line of an export with weights, of entries or of blocks.
  Status AddStored(std::string_view key, std::string_view json, bool is_block);

  // Fills the members below. `step` is called for each key, and `reject` for each row whose id is
  // stored without the tag. A failure of either ends the comparison.
  Status Compare(const std::function<Status()>& step,
                 const std::function<Status(const SyncRow&)>& reject);

  // The stored entries that the sync is responsible for.
  uint64_t in_scope() const { return changes.count() + unchanged + deletions.count(); }

  Spool additions, changes, deletions;  // of SyncRow
  uint64_t unchanged = 0;
  uint64_t blocked = 0;
  uint64_t repeated = 0;  // rows that a later one replaces

 private:
  struct Export {
    Spool rows;
    std::string last_key{};
    SyncRow row{};  // the current one, while comparing

    Status Advance();
  };

  Status AdvanceInput();
  Result<SyncRow> NextDistinctInput();
  Status PlanNew(const SyncRow& row);
  Status PlanExisting(SyncRow row);
  Status Put(const SyncRow& row, Spool* spool);
  bool IsInScope(const SyncRow& stored) const;

  const SyncOptions options_;
  const std::string directory_, tag_json_;
  const double fading_;                 // the share of a weight whose loss is no difference yet
  std::unique_ptr<SortedWords> input_;  // null: there are no rows
  std::string_view input_line_;         // the next one
  std::string distinct_line_, distinct_json_, line_;
  Export stored_, blocks_;
  std::string stored_line_;
};

}  // namespace trifecta::cmd
