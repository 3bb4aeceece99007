#include "daemon/cluster/time_file.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "net/membership/gossip_message.h"
#include "storage/base/crc32c.h"
#include "storage/base/file_names.h"
#include "storage/base/small_file.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

constexpr std::string_view kTimeFileStart = "trifecta-time 1\nreached ";
constexpr size_t kTimeFileBytesMax = 256;

}  // namespace

std::string FormatTimeFile(uint64_t milliseconds) {
  return WithCrc32cLine(StrCat(kTimeFileStart, milliseconds, "\n"));
}

std::optional<uint64_t> ParseTimeFile(std::string_view bytes) {
  if (!bytes.starts_with(kTimeFileStart)) return std::nullopt;
  uint64_t time = 0;
  std::from_chars(bytes.data() + kTimeFileStart.size(), bytes.data() + bytes.size(), time);
  // There is one way to write a number, so this checks everything else.
  if (time > net::kClockMax || FormatTimeFile(time) != bytes) return std::nullopt;
  return time;
}

TimeFile::TimeFile(const std::string& data_dir, replication::ClusterTime* time, Logger* logger)
    : path_(PathIn(data_dir, kTimeFile)), time_(*time), logger_(*logger) {
  const Result<std::string> bytes = ReadSmallFile(path_, kTimeFileBytesMax);
  if (const auto reached = bytes.ok() ? ParseTimeFile(*bytes) : std::nullopt) {
    time_.NoteReached(saved_ = *reached);
  } else if (bytes.status().code() != StatusCode::kNotFound) {
    logger_.Warning(StrCat("ignoring ", path_, ": it is unreadable, and will be rewritten"));
  }
}

void TimeFile::Tick() {
  constexpr uint64_t kPeriod = 3'600'000;
  const uint64_t reached = time_.ReachedMilliseconds();
  if (std::max(reached, saved_) - std::min(reached, saved_) >= kPeriod) Save();
}

void TimeFile::Save() {
  const uint64_t reached = time_.ReachedMilliseconds();
  if (reached == 0) return;
  const Status written =
      WriteSmallFileAndKeepRoom(path_, FormatTimeFile(reached), kTimeFileBytesMax);
  if (written.ok()) saved_ = reached;
  if (!std::exchange(has_failed_, !written.ok()) && !written.ok())
    logger_.Warning(StrCat("cannot record the time: ", written.message()));
}

}  // namespace trifecta::daemon
