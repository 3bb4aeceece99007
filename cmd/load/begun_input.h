// An input whose beginning has been read and judged, and the conversions that make it UTF-8 lines.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "cmd/cli/command.h"
#include "cmd/load/input.h"
#include "cmd/load/load_job.h"
#include "storage/import/importer.h"

namespace trifecta::cmd {

class BegunInput {
 public:
  explicit BegunInput(std::unique_ptr<Input> input) : input_(std::move(input)) {}

  // Reads and judges the beginning of the current file, of which an archive has several.
  // See ImportOptions::has_word.
  Status ReadBegin(const LoadOptions& options, const Process& process,
                   std::function<bool(std::string_view word)> has_word);

  uint64_t first_line = 1;  // of the file that is begun next

  // The input as it was opened.
  Input& input() const { return *input_; }
  // Gives the whole text, once.
  ByteSource Take() const { return text_->Take(); }
  const FileText& text() const { return *text_; }
  Importer& importer() const { return *importer_; }
  const ImportPlan& plan() const { return importer_->plan(); }

 private:
  std::unique_ptr<Input> input_;
  std::unique_ptr<FileText> text_;  // of its current file
  std::unique_ptr<Importer> importer_;
};

// $TMPDIR, or a directory that is not in memory.
std::string TemporaryDirectory(const Process& process);

}  // namespace trifecta::cmd
