// The first and the last line of a backup, as docs/internals/disk-format.md has them: what it is
// of, and what says that it is whole. Between them stands a word, a tab and its weight on each
// line.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "storage/base/status.h"

namespace trifecta::cmd {

struct BackupHead {
  std::string cluster, cluster_id;
  std::string started;  // UTC, as UtcText gives it
};

struct BackupEnd {
  uint64_t words = 0;
  std::string finished;  // UTC, as UtcText gives it
};

// Both with their newline. `crc` is that of everything before the last line.
std::string HeadLine(const BackupHead& head);
std::string EndLine(const BackupEnd& end, uint32_t crc);

// Without their newline. kInvalidArgument when `line` does not begin a backup, or is of an unknown
// version.
Result<BackupHead> ParseHeadLine(std::string_view line);
// kDataDamaged when `line`, or anything before it, is not as it was written.
Result<BackupEnd> ParseEndLine(std::string_view line, uint32_t crc);

// "2026-12-23T16:30:00Z"
std::string UtcText(uint64_t milliseconds_since_1970);

}  // namespace trifecta::cmd
