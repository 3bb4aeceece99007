// The one reader of the log, for a start (storage/log/log_recovery.h) and for `trifecta check`.
//
// The rule that tells the end of the log from damage (docs/internals/disk-format.md, "Recovery"):
// frames are numbered without gaps, and a frame is written only when the one before it is durable.
// So a place that holds no valid frame is the end of the log if no valid frame comes after it: what
// stands there was never acknowledged. If one does come after it, an acknowledged frame is damaged
// or missing.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "storage/base/entry.h"
#include "storage/base/file_system.h"
#include "storage/base/status.h"
#include "storage/log/log_segment.h"

namespace trifecta::storage {

struct LogDamage {
  std::string path;
  uint64_t offset = 0;
  std::string what;  // a sentence without path and offset
  // The bytes are as they were written, but by another version of the program.
  bool unknown_format = false;
};

// Gives ReadLog the files and takes what it finds, in the order of the log. An error from any
// method ends ReadLog with that error.
class LogReporter {
 public:
  virtual ~LogReporter() = default;
  // The bytes of a segment. Nothing: the disk does not give them; ReadLog goes on behind it.
  virtual Result<std::optional<std::string>> Read(const std::string& path) = 0;
  // A frame above the covered sequence. The entries are valid during the call.
  virtual Status Replay(uint64_t sequence, std::span<const Entry> entries) = 0;
  // An acknowledged frame is damaged or missing. Ok: ReadLog goes on behind the damage.
  virtual Status Damaged(const LogDamage& damage) = 0;
};

// The frame whose write was cut short.
struct TornFrame {
  std::string path;
  uint64_t offset = 0;
  uint64_t bytes = 0;  // as far as can be seen
};

struct FoundLog {
  std::vector<LogSegment> segments;     // all that have a header, by number; none is open
  std::vector<std::string> unfinished;  // paths of segments whose making was cut short: zeros
  uint64_t last_sequence = 0;           // of the last frame; the covered one if that is higher
  std::string last_frame;               // its bytes, up to the end of its segment's frames
  std::optional<TornFrame> torn;        // behind the last frame
};

// Whether any of the segments `names` of `folder` holds a whole frame: reads them up to the first
// one. True, too, for a segment of another version, which ReadLog refuses.
Result<bool> HasFrames(FileSystem* file_system, const std::string& folder,
                       std::span<const std::string> names);

// Reads the segments `names` (sorted) of `folder`, of which base files hold every frame up to
// `covered`, and changes nothing. Memory: one segment.
Result<FoundLog> ReadLog(const std::string& folder, std::span<const std::string> names,
                         uint64_t covered, LogReporter* reporter);

}  // namespace trifecta::storage
