// Reads the inputs of a load, and fills batches with their entries.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "cmd/load/batch_sender.h"
#include "cmd/load/inputs.h"
#include "cmd/load/load_report.h"
#include "cmd/load/sync.h"

namespace trifecta::cmd {

// Used by one thread. Only `input` and `bytes` may be called by others.
class BatchReader {
 public:
  // Gets the word or id of each entry in a batch, except for blocks.
  using Keep = std::function<void(std::string_view key)>;

  // All three must outlive this object.
  BatchReader(const LoadOptions& options, Inputs* inputs, LoadReport* report)
      : options_(options), inputs_(*inputs), report_(*report) {}

  // With a `sync`, the entries go there, and the batches have only blocks and rejected lines.
  // `fields` are those of the collection after the load, and may be null.
  void ReadAll(BatchSender* sender, Sync* sync, std::shared_ptr<const RecordRules> fields,
               Keep keep);

  // Those of all inputs so far, valid or not, without empty ones.
  uint64_t rows() const { return rows_; }
  // Whether every input was read to its end.
  bool is_complete() const { return complete_; }
  const Status& failure() const { return failure_; }
  // As JSON; empty if there was none.
  const std::string& first_item() const { return first_item_; }
  // The one that is being read, and the bytes that were read of all inputs.
  size_t input() const { return reading_; }
  uint64_t bytes() const { return bytes_; }

 private:
  bool of_items() const { return report_.totals().of_items; }

  bool ReadInput(size_t index);
  bool ReadList(const BegunInput& begun);
  bool ReadLines(uint64_t first);
  void NoteNothingThere(size_t input, uint64_t lines);
  void NewBatch(size_t input, uint64_t first_line);
  bool HasRoom(const Line& line) const;
  bool IsFull() const;
  bool Submit();
  // See Input::OnIdle.
  Result<std::chrono::milliseconds> SubmitIfDue();
  void Reject(const Line& line, const Status& reason);
  void TakePiece(std::string_view piece);
  void Take(const Line& line);
  bool EncodesJson() const;

  const LoadOptions& options_;
  Inputs& inputs_;
  LoadReport& report_;
  BatchSender* sender_ = nullptr;
  Sync* sync_ = nullptr;
  Keep keep_;
  std::shared_ptr<const RecordRules> fields_;
  Importer* importer_ = nullptr;  // of the file that is being read
  uint64_t rows_ = 0;
  std::string encoded_;
  std::unique_ptr<Batch> batch_;
  std::optional<std::chrono::steady_clock::time_point> due_;  // of `batch_`, in a stream
  Input* input_ = nullptr;                                    // that is being read
  uint64_t lines_before_ = 0;                                 // in the files before, of an archive
  uint64_t bytes_before_ = 0;                                 // of the inputs before it
  std::string first_item_;
  bool in_pieces_ = false;      // an overlong line is being written to the rejects
  bool rejected_stop_ = false;  // a bad line was met that ends the load
  bool in_blocks_ = false;      // the last JSON value was a block
  bool noted_spaces_ = false;
  bool complete_ = false;
  Status failure_;
  std::atomic<size_t> reading_ = 0;
  std::atomic<uint64_t> bytes_ = 0;
};

}  // namespace trifecta::cmd
