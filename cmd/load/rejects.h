// Rejected lines: listed with number and reason, kept for --json, and written unchanged to the file
// of --rejects.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/load/batch.h"
#include "storage/base/status.h"

namespace trifecta::cmd {

class Rejects {
 public:
  // Lines that are listed. A file that holds something else than words would list millions.
  static constexpr uint64_t kListedMax = 100;

  struct Listed {
    std::string input;
    uint64_t line;
    std::string code, detail;
  };

  // `print` gets "FILE:LINE: reason" for each of the first kListedMax.
  explicit Rejects(std::function<void(std::string_view)> print) : print_(std::move(print)) {}
  ~Rejects();
  Rejects(const Rejects&) = delete;
  Rejects& operator=(const Rejects&) = delete;

  // Opens the file. kInvalidArgument when the file is one of the inputs: files, or "-" for `in_fd`.
  Status OpenFile(const std::string& path, const std::vector<std::string>& inputs, int in_fd,
                  char terminator);
  // Once it is known that the load begins: empties the file, if there is one, or goes on at its end
  // where the load `continues` an earlier one.
  Status Begin(bool continues);
  bool has_file() const { return fd_ >= 0; }

  // Lists a line, and writes it unless it has been written in pieces.
  void Take(const std::string& input, const RejectedLine& line);
  // A piece of a line that is too long to be kept; EndLine after the last one.
  void Write(std::string_view bytes);
  void EndLine();

  // Writes what is buffered. The first failure of writing, here or before.
  Status Finish();

  const std::vector<Listed>& listed() const { return listed_; }

 private:
  void Flush();

  const std::function<void(std::string_view)> print_;
  int fd_ = -1;
  std::string path_;
  char terminator_ = '\n';
  std::string buffer_;
  uint64_t count_ = 0;
  std::vector<Listed> listed_;
  Status status_;
};

}  // namespace trifecta::cmd
