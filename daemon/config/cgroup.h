// The memory and CPUs that this process may use, from its cgroups (v1 and v2) and its affinity.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace trifecta::daemon {

struct ResourceLimits {
  std::optional<uint64_t> memory_bytes;
  std::optional<unsigned> cpus;  // rounded up, so at least 1

  bool operator==(const ResourceLimits&) const = default;
};

// The contents of the file at an absolute path; "" if it cannot be read.
using ReadSystemFile = std::function<std::string(const std::string& path)>;

// The lowest limits of the process's cgroup and its ancestors. What is missing or malformed counts
// as no limit.
ResourceLimits ReadCgroupLimits(const ReadSystemFile& read);

// Those limits, read below the directory `root` ("" for the real ones), and lowered to the
// machine's memory and to the CPU affinity. `cpus` is empty if all of the machine's may be used.
ResourceLimits DetectResourceLimits(const std::string& root);

}  // namespace trifecta::daemon
