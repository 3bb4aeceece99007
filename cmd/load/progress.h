// The progress of a load or a backup on standard error: one line that is overwritten on a terminal,
// or a line every ten seconds for logs, or nothing.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <thread>

#include "cmd/cli/output.h"
#include "storage/base/mutex.h"

namespace trifecta::cmd {

enum class ProgressKind { kAuto, kBar, kLog, kNone };

// The kind of --progress HOW; kAuto for "".
ProgressKind ParseProgress(std::string_view name);

// What there is to show. Taken while the load goes on.
struct ProgressState {
  std::string name;    // of the file that is read or written
  uint64_t words = 0;  // done
  uint64_t rejected = 0;
  uint64_t bytes = 0;  // read, of all inputs; or written
  uint64_t size = 0;   // of all inputs, 0 when that is not known
  double seconds = 0;  // since the start
  // About how many words there are, 0 when that is not known. Counts where the size is not known.
  uint64_t words_in_all = 0;
  const char* noun = "words";
};

// The line, at most `columns` wide; the parts that matter least are left out first.
std::string ProgressLine(const ProgressState& state, int columns);

class Progress {
 public:
  using Take = std::function<ProgressState()>;

  // kAuto is kBar on a terminal, else kNone. `take` is called by a thread of this object's own
  // until Stop.
  Progress(Output* out, ProgressKind kind, Take take);
  ~Progress();

  // A line to standard error that does not run into the progress line.
  void Print(std::string_view line) TRIFECTA_EXCLUDES(mutex_);

  // Removes the line and shows no more.
  void Stop() TRIFECTA_EXCLUDES(mutex_);

 private:
  void Run() TRIFECTA_EXCLUDES(mutex_);
  void Show() TRIFECTA_REQUIRES(mutex_);
  void Clear() TRIFECTA_REQUIRES(mutex_);

  Output* const out_;
  const ProgressKind kind_;
  const Take take_;
  Mutex mutex_;  // also held while something is written: lines do not run into each other
  Condition stop_;
  bool stopping_ TRIFECTA_GUARDED_BY(mutex_) = false;
  bool shown_ TRIFECTA_GUARDED_BY(mutex_) = false;  // a progress line is on the terminal
  std::thread ticker_;
};

}  // namespace trifecta::cmd
