// The words of a list in the order of their bytes, each once, however many there are: what does not
// fit into memory is kept in temporary files. sort(1) does the work. It is on every Debian, uses
// all cores, and removes its files even when this process is killed: its input ends then.
#pragma once

#include <sys/types.h>

#include <cstdio>
#include <memory>
#include <string>
#include <string_view>

#include "storage/base/status.h"

namespace trifecta::cmd {

// One thread at a time. SIGPIPE must be ignored, as main.cc does.
class SortedWords {
 public:
  // `folder`: for the temporary files.
  static Result<std::unique_ptr<SortedWords>> Begin(const std::string& folder,
                                                    unsigned memory_mib = 64);
  ~SortedWords();
  SortedWords(const SortedWords&) = delete;
  SortedWords& operator=(const SortedWords&) = delete;

  // In any order, and as often as they come. A word has no newline and is valid UTF-8.
  Status Add(std::string_view word);

  // After the last Add: the next word in order, valid until the next call; empty behind the last
  // one. A failure when not all words are there: the list never just ends too early.
  Result<std::string_view> Next();

 private:
  explicit SortedWords(std::string folder) : folder_(std::move(folder)) {}
  Status Start(unsigned memory_mib);
  Status Failure() const;

  const std::string folder_;
  pid_t sorter_ = -1;
  std::FILE* to_ = nullptr;      // its input
  std::FILE* from_ = nullptr;    // its output
  std::FILE* errors_ = nullptr;  // what it complains about
  char* line_ = nullptr;         // getline's
  size_t line_capacity_ = 0;
  bool ended_ = false;
};

}  // namespace trifecta::cmd
