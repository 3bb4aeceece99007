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
  // Gives the text that follows begin().
  Input& text() const { return conversions_.empty() ? *input_ : *conversions_.back(); }
  // Without a byte order mark.
  const std::string& begin() const { return begin_; }
  std::string_view sample() const { return std::string_view(begin_).substr(0, kSampleBytes); }
  bool is_workbook() const { return origin_.sheet.has_value(); }
  // Shell commands that convert like this does; in each, % is the file.
  std::vector<std::string> ConversionCommands() const;

  ListKind kind;

 private:
  Status ReadSample(const LoadOptions& options);
  Status Convert(Result<net::ByteSource> converted, std::string command,
                 const LoadOptions& options);
  Status DecodeAs(std::string encoding, const LoadOptions& options);
  Status OpenZip(const LoadOptions& options, const Process& process);
  Result<std::string_view> ReadAhead(size_t* offset);
  void Judge(const LoadOptions& options);

  std::unique_ptr<Input> input_;
  std::vector<std::unique_ptr<Input>> conversions_;  // each reads the one before
  std::string begin_;
  bool whole_ = false;  // nothing follows `begin_`
  TextOrigin origin_;
};

// $TMPDIR, or a directory that is not in memory.
std::string TemporaryDirectory(const Process& process);

}  // namespace trifecta::cmd
