// What a load tells its user: notes, progress, rejected lines, the summary and the exit status.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/load/load_summary.h"
#include "cmd/load/progress.h"
#include "storage/base/mutex.h"
#include "storage/import/finding_log.h"

namespace trifecta::cmd {

// TakeResult runs on the sender's threads, one call at a time. The counts of `totals` and the
// rejects are therefore for others only while the sender is drained.
class LoadReport {
 public:
  // Both must outlive this object.
  LoadReport(Context* context, const LoadOptions& options);

  // Starts the clock and the progress. Another thread calls `describe` until Finish.
  void Start(std::function<void(ProgressState* state)> describe);

  // Prints a line, unless the output is JSON or quiet.
  void Note(std::string_view line);
  // These two also keep the sentence for --json. Any thread may call the second and the third.
  void KeepNote(std::string sentence);
  void NoteFinding(std::string_view input, const Finding& finding);
  void CountNumbers(const ItemObject& entry);
  // A dry run shows the first of these words.
  void Show(std::string_view word, uint64_t weight);

  // The batches come in the order of the input.
  void TakeResult(const Batch& batch, const net::BulkSummary& summary);
  // For a line that was counted as taken.
  void RejectTaken(size_t input, const RejectedLine& line);

  // Prints the summary, and returns the exit status. There is a `failure` unless all input is
  // stored. `not_replaced` says why other entries are still there.
  int Finish(std::optional<LoadFailure> failure, const std::optional<Error>& not_replaced);

  LoadTotals& totals() { return totals_; }
  Rejects& rejects() { return rejects_; }
  uint64_t rejected() const { return rejected_; }

 private:
  double Elapsed() const;
  int ExitStatusOf() const;

  const Context& context_;
  Output& out_;
  const LoadOptions& options_;
  std::chrono::steady_clock::time_point start_;
  LoadTotals totals_;
  LoadPosition position_;
  Rejects rejects_;
  std::vector<ShownWord> shown_;
  Mutex findings_mutex_;  // taken last but for the mutex of the progress
  FindingLog findings_;
  std::atomic<uint64_t> words_ = 0, rejected_ = 0;
  std::optional<Progress> progress_;
};

}  // namespace trifecta::cmd
