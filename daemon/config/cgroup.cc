#include "daemon/config/cgroup.h"

#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <string_view>
#include <vector>

#include "storage/base/small_file.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

// v1 shows "no limit" as a number near 2^63.
constexpr uint64_t kUnlimitedBytes = uint64_t{1} << 62;

std::vector<std::string_view> SplitAt(std::string_view text, std::string_view separators) {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    const size_t end = std::min(text.find_first_of(separators), text.size());
    if (end > 0) parts.push_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return parts;
}

bool ListsController(std::string_view list, std::string_view controller) {
  return std::ranges::count(SplitAt(list, ","), controller) > 0;
}

// The field with that index, if it is a positive number, unlike "max" and "-1".
std::optional<uint64_t> PositiveField(std::string_view text, size_t index = 0) {
  const std::vector<std::string_view> fields = SplitAt(text, " \n");
  const auto number = index < fields.size() ? ParseDecimal<uint64_t>(fields[index]) : std::nullopt;
  return number.value_or(0) > 0 ? number : std::nullopt;
}

// A path of mountinfo, in which a space is \040, without a final slash.
std::string MountPath(std::string_view field) {
  std::string path;
  for (size_t i = 0; i < field.size(); ++i) {
    unsigned char code = 0;
    const bool escaped =
        field[i] == '\\' && i + 4 <= field.size() &&
        std::from_chars(&field[i + 1], &field[i + 3] + 1, code, 8).ptr == &field[i + 3] + 1;
    path += escaped ? static_cast<char>(code) : field[i];
    if (escaped) i += 3;
  }
  if (path.ends_with('/')) path.pop_back();
  return path;
}

// From /proc/self/cgroup, whose lines are ID:CONTROLLERS:PATH. `controller` is "" for v2.
std::optional<std::string_view> OwnCgroup(std::string_view cgroups, std::string_view controller) {
  for (std::string_view line : SplitAt(cgroups, "\n")) {
    line.remove_prefix(line.find(':') + 1);
    const size_t colon = line.find(':');
    if (colon == std::string_view::npos) continue;
    if (controller.empty() ? colon == 0 : ListsController(line.substr(0, colon), controller)) {
      return line.substr(colon + 1);
    }
  }
  return std::nullopt;
}

// The directories of the process's cgroup and of its visible ancestors. A line of mountinfo is
// ID PARENT DEVICE ROOT MOUNT_POINT OPTIONS... - TYPE SOURCE SUPER_OPTIONS.
std::vector<std::string> CgroupDirectories(std::string_view cgroups, std::string_view mounts,
                                           std::string_view controller) {
  std::vector<std::string> directories;
  const std::optional<std::string_view> own = OwnCgroup(cgroups, controller);
  if (!own) return directories;
  const std::string path = StrCat(*own, "/");
  for (const std::string_view line : SplitAt(mounts, "\n")) {
    const std::vector<std::string_view> fields = SplitAt(line, " ");
    const auto dash = std::ranges::find(fields, "-");
    if (dash - fields.begin() < 5 || fields.end() - dash < 4) continue;
    const bool matches = controller.empty()
                             ? dash[1] == "cgroup2"
                             : dash[1] == "cgroup" && ListsController(dash[3], controller);
    // A mount may show only a subtree, which need not contain the process.
    const std::string root = MountPath(fields[3]) + "/";
    if (!matches || !path.starts_with(root)) continue;
    const auto steps = SplitAt(std::string_view(path).substr(root.size()), "/");
    if (std::ranges::count(steps, "..") > 0) continue;
    directories = {MountPath(fields[4])};  // a later mount may hide an earlier one
    for (const std::string_view step : steps) {
      directories.push_back(StrCat(directories.back(), "/", step));
    }
  }
  return directories;
}

void LowerMemory(std::optional<uint64_t> bytes, ResourceLimits* limits) {
  if (bytes && *bytes < limits->memory_bytes.value_or(kUnlimitedBytes))
    limits->memory_bytes = bytes;
}

void LowerCpus(std::optional<uint64_t> quota, std::optional<uint64_t> period,
               ResourceLimits* limits) {
  if (!quota || !period) return;
  const uint64_t cpus = (*quota - 1) / *period + 1;
  if (cpus < limits->cpus.value_or(UINT16_MAX)) limits->cpus = static_cast<unsigned>(cpus);
}

}  // namespace

ResourceLimits ReadCgroupLimits(const ReadSystemFile& read) {
  const std::string cgroups = read("/proc/self/cgroup");
  const std::string mounts = read("/proc/self/mountinfo");
  ResourceLimits limits;
  for (const std::string& directory : CgroupDirectories(cgroups, mounts, "")) {
    LowerMemory(PositiveField(read(directory + "/memory.max")), &limits);
    // Above this one the kernel throttles the process nearly to a halt.
    LowerMemory(PositiveField(read(directory + "/memory.high")), &limits);
    const std::string cpu = read(directory + "/cpu.max");
    LowerCpus(PositiveField(cpu, 0), PositiveField(cpu, 1), &limits);
  }
  for (const std::string& directory : CgroupDirectories(cgroups, mounts, "memory")) {
    LowerMemory(PositiveField(read(directory + "/memory.limit_in_bytes")), &limits);
    // This one includes the ancestors that a container cannot see.
    const std::string stat = read(directory + "/memory.stat");
    for (const std::string_view line : SplitAt(stat, "\n")) {
      if (line.starts_with("hierarchical_memory_limit "))
        LowerMemory(PositiveField(line, 1), &limits);
    }
  }
  for (const std::string& directory : CgroupDirectories(cgroups, mounts, "cpu")) {
    LowerCpus(PositiveField(read(directory + "/cpu.cfs_quota_us")),
              PositiveField(read(directory + "/cpu.cfs_period_us")), &limits);
  }
  return limits;
}

ResourceLimits DetectResourceLimits(const std::string& root) {
  ResourceLimits limits = ReadCgroupLimits([&root](const std::string& path) {
    constexpr size_t kMountTableBytesMax = size_t{16} << 20;
    const Result<std::string> text = ReadSmallFile(root + path, kMountTableBytesMax);
    return text.ok() ? *text : std::string();
  });
  if (const long pages = sysconf(_SC_PHYS_PAGES); pages > 0) {
    LowerMemory(static_cast<uint64_t>(pages * sysconf(_SC_PAGESIZE)), &limits);
  }
  cpu_set_t allowed;
  if (sched_getaffinity(0, sizeof allowed, &allowed) == 0 &&
      CPU_COUNT(&allowed) < sysconf(_SC_NPROCESSORS_ONLN)) {
    LowerCpus(static_cast<uint64_t>(CPU_COUNT(&allowed)), 1, &limits);
  }
  return limits;
}

}  // namespace trifecta::daemon
