// The second half of `load --replace`: once the whole list is stored, deletes every other word.
//
// The words of the list are sorted (SortedWords), and compared with an export of the cluster, which
// is in the same order: two streams side by side, so memory stays flat however long both are, and
// the nodes need to know nothing of it. Marking the words of the list in the cluster instead would
// write each of them again, every day.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "cmd/cli/command.h"
#include "cmd/load/bulk_queue.h"
#include "cmd/load/load_job.h"
#include "cmd/load/load_summary.h"
#include "cmd/load/sorted_words.h"

namespace trifecta::cmd {

class Replacement {
 public:
  // Both outlive this. `send`: how the words are deleted.
  Replacement(Context* context, const LoadOptions& options, const SendOptions& send)
      : context_(*context), options_(options), send_(send) {}

  // Each word of the list, in any order.
  Status Keep(std::string_view word);

  // Why nothing must be deleted: the list is empty, or lines were rejected.
  std::optional<Error> Refusal(uint64_t rejected) const;
  // Deletes what is not in the list; a dry run only counts it. Returns why that is incomplete.
  std::optional<Error> DeleteOthers();

  // After DeleteOthers.
  const Replaced& replaced() const { return replaced_; }

 private:
  // Each is false when it cannot go on.
  bool Compare();
  bool TakeStored(std::string_view word);
  bool Advance();
  bool Delete(std::string_view word);
  Error Explain(std::optional<net::Problem> problem);

  Context& context_;
  const LoadOptions& options_;
  SendOptions send_;
  std::unique_ptr<SortedWords> words_;  // null: the list is empty
  std::string_view listed_;             // the list's next word; empty behind the last
  std::string last_;                    // of the cluster's words
  Replaced replaced_;
  Status failure_;  // of sorting or comparing
  std::unique_ptr<BulkQueue> deletions_;
};

}  // namespace trifecta::cmd
