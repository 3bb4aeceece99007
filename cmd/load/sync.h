// `load --sync`, and `--replace` without a generation: checks the guards against the complete
// SyncPlan, and only then writes it.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "cmd/cli/command.h"
#include "cmd/load/batch_sender.h"
#include "cmd/load/load_job.h"
#include "cmd/load/load_summary.h"
#include "cmd/load/progress.h"
#include "cmd/load/sync_plan.h"

namespace trifecta::cmd {

// One thread, but any may call Describe.
class Sync {
 public:
  // Receives rows that are rejected after they were read, one call at a time.
  using Reject = std::function<void(size_t input, const RejectedLine& line)>;

  // The first two outlive this.
  Sync(Context* context, const LoadOptions& options, bool of_items, bool rewrites_all,
       Reject reject);

  // `row` has a key, a weight and JSON.
  Status Add(size_t input, const Line& line, SyncRow row);
  void NoteEmptyInput(size_t input) { empty_input_ = input; }

  // After the whole input, which had `rows`, of which `rejected` were rejected. Writes nothing, and
  // returns why the sync must not go on.
  std::optional<Error> Plan(uint64_t rows, uint64_t rejected);
  // After Plan: why the deletions need --yes, if they do.
  std::optional<Error> Objection() const;
  bool adds() const { return plan_.additions.count() > 0; }
  // Writes the plan, or in a dry run counts it. Returns why that is incomplete.
  std::optional<Error> Apply(const SendOptions& send);

  // The entries of the whole collection before the sync.
  uint64_t stored() const { return plan_.stored; }
  const Synced& result() const { return result_; }
  // Once the input is read, replaces the state with that of the current phase.
  void Describe(ProgressState* state) const;

 private:
  void BeginPhase(const char* name, uint64_t entries);
  Status RejectForeign(const SyncRow& row);
  void TakeRejected(RejectedLine line);
  Status Send(Spool* rows, SendOptions send, net::BulkOp op, uint64_t* count);
  std::string LineOf(const SyncRow& row) const;

  Context& context_;
  const LoadOptions& options_;
  const bool of_items_;
  const Reject reject_;
  net::Client client_;
  SyncPlan plan_;
  Spool originals_;                      // of all rows, with --rejects
  std::optional<net::Problem> problem_;  // if a request failed
  std::optional<size_t> empty_input_;
  uint64_t rejected_ = 0;
  Synced result_;

  std::atomic<const char*> phase_ = nullptr;
  std::atomic<std::chrono::steady_clock::time_point> phase_start_;
  std::atomic<uint64_t> done_ = 0, total_ = 0;
};

}  // namespace trifecta::cmd
