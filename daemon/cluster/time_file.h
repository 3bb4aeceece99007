// The file `time`, which has the reached time to within an hour. A start with a clock that is far
// beyond it suspends expiry. See docs/internals/time.md.
//
// The file is optional: a node without a readable one trusts the clocks.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/topology/cluster_time.h"
#include "storage/base/logger.h"

namespace trifecta::daemon {

std::string FormatTimeFile(uint64_t milliseconds);
std::optional<uint64_t> ParseTimeFile(std::string_view bytes);

// One caller at a time.
class TimeFile {
 public:
  // Tells `time` what the file has. The pointers outlive the object.
  TimeFile(const std::string& data_dir, replication::ClusterTime* time, Logger* logger);

  // Saves if an hour has passed, or the time has stepped.
  void Tick();
  // A failure is only logged, once.
  void Save();

 private:
  const std::string path_;
  replication::ClusterTime& time_;
  Logger& logger_;
  uint64_t saved_ = 0;
  bool has_failed_ = false;
};

}  // namespace trifecta::daemon
