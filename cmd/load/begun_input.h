// An input whose beginning has been read and judged, and the conversions that make it UTF-8 lines.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/cli/command.h"
#include "cmd/load/input.h"
#include "cmd/load/list_kind.h"
#include "cmd/load/load_job.h"

namespace trifecta::cmd {

class BegunInput {
 public:
  explicit BegunInput(std::unique_ptr<Input> input) : input_(std::move(input)) {}

  // Reads and judges the beginning of the current file, of which an archive has several.
  Status ReadBegin(const LoadOptions& options, const Process& process);

  // The input as it was opened.
  Input& input() const { return *input_; }
  // Gives the whole text, once.
  ByteSource Take() const { return text_->Take(); }
  // Without a byte order mark.
  std::string_view sample() const { return text_->sample(); }
  // Whether the file is a workbook, or another zip archive.
  bool is_zip() const { return text_->sheet() || text_->archive() != nullptr; }
  bool is_converted() const { return text_->is_converted(); }

  ListKind kind;

 private:
  void Judge(const LoadOptions& options);

  std::unique_ptr<Input> input_;
  std::unique_ptr<FileText> text_;  // of its current file
};

// $TMPDIR, or a directory that is not in memory.
std::string TemporaryDirectory(const Process& process);

}  // namespace trifecta::cmd
