// The cgroup files from any bytes: no crash, and limits that give a usable budget. The input is
// /proc/self/cgroup, mountinfo and the contents of every other file, separated by '|'.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "daemon/config/cgroup.h"
#include "daemon/config/resource_budget.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  std::string_view rest(reinterpret_cast<const char*>(data), size);
  const auto next = [&rest] {
    const std::string_view part = rest.substr(0, rest.find('|'));
    rest.remove_prefix(std::min(part.size() + 1, rest.size()));
    return part;
  };
  const std::string_view cgroups = next();
  const std::string_view mounts = next();
  const auto limits = trifecta::daemon::ReadCgroupLimits([&](const std::string& path) {
    if (path == "/proc/self/cgroup") return std::string(cgroups);
    return std::string(path == "/proc/self/mountinfo" ? mounts : rest);
  });
  if (limits.cpus == 0u || limits.memory_bytes == 0u) std::abort();
  const auto budget = trifecta::daemon::BudgetFor(limits, 8);
  if (budget.workers == 0 || budget.merge_threads == 0 || budget.memtable_size == 0) std::abort();
  return 0;
}
