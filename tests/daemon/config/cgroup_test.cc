#include "daemon/config/cgroup.h"

#include <sched.h>
#include <unistd.h>

#include <map>
#include <string>

#include "tests/support/catch.h"
#include "tests/support/temp_dir.h"

namespace trifecta::daemon {
namespace {

using SystemFiles = std::map<std::string, std::string>;

constexpr const char* kUnifiedMount =
    "25 1 0:5 / /proc rw - proc proc rw\n"
    "30 25 0:26 / /cg rw,nosuid shared:4 - cgroup2 cgroup2 rw,nsdelegate\n";

ResourceLimits LimitsIn(SystemFiles files) {
  return ReadCgroupLimits([&files](const std::string& path) { return files[path]; });
}

TEST_CASE("a container's limits are at the root of its cgroup v2 namespace") {
  CHECK(LimitsIn({{"/proc/self/cgroup", "0::/\n"},
                  {"/proc/self/mountinfo", kUnifiedMount},
                  {"/cg/memory.max", "268435456\n"},
                  {"/cg/memory.high", "max\n"},
                  {"/cg/cpu.max", "150000 100000\n"}}) == ResourceLimits{268'435'456, 2});
}

TEST_CASE("of nested cgroups the lowest limits count, memory.high included") {
  CHECK(LimitsIn({{"/proc/self/cgroup", "0::/pods/pod:1/main\n"},
                  {"/proc/self/mountinfo", kUnifiedMount},
                  {"/cg/pods/memory.max", "9000\n"},
                  {"/cg/pods/cpu.max", "10000 100000\n"},
                  {"/cg/pods/pod:1/memory.high", "5000\n"},
                  {"/cg/pods/pod:1/main/memory.max", "7000\n"},
                  {"/cg/pods/pod:1/main/cpu.max", "400000 100000\n"},
                  {"/cg/pods/other/memory.max", "1000\n"}}) == ResourceLimits{5000, 1});
}

TEST_CASE("cgroup v1 is read from each controller's mount, which may show only a subtree") {
  SystemFiles files = {
      {"/proc/self/cgroup", "5:cpuset:/\n4:memory:/docker/a\n3:cpu,cpuacct:/docker/a/b\n0::/\n"},
      {"/proc/self/mountinfo",
       "1 0 0:1 /docker/a /c\\040g/memory ro - cgroup cgroup rw,memory\n"
       "2 0 0:2 /docker/a /cg/cpu ro - cgroup cgroup rw,cpu,cpuacct\n"
       "3 0 0:3 / /cg/cpuset ro - cgroup cgroup rw,cpuset\n"
       "4 0 0:4 / /cg/unified ro - cgroup2 cgroup2 rw\n"},
      {"/c g/memory/memory.limit_in_bytes", "8000\n"},
      {"/cg/cpu/cpu.cfs_quota_us", "-1\n"},
      {"/cg/cpu/cpu.cfs_period_us", "100000\n"},
      {"/cg/cpu/b/cpu.cfs_quota_us", "150000\n"},
      {"/cg/cpu/b/cpu.cfs_period_us", "50000\n"}};
  CHECK(LimitsIn(files) == ResourceLimits{8000, 3});
  files["/c g/memory/memory.stat"] = "cache 1\nhierarchical_memory_limit 6000\n";
  CHECK(LimitsIn(files).memory_bytes == 6000);
  files["/c g/memory/memory.stat"] = "hierarchical_memory_limit 9223372036854771712\n";
  files["/c g/memory/memory.limit_in_bytes"] = "9223372036854771712\n";
  CHECK_FALSE(LimitsIn(files).memory_bytes.has_value());
}

TEST_CASE("missing and malformed cgroup files mean no limit") {
  CHECK(LimitsIn({}) == ResourceLimits{});
  for (const char* text : {"", "max", "max 100000", "0 0", "-1", "12x", "99999999999999999999"}) {
    INFO(text);
    CHECK(LimitsIn({{"/proc/self/cgroup", "0::/"},
                    {"/proc/self/mountinfo", kUnifiedMount},
                    {"/cg/memory.max", text},
                    {"/cg/cpu.max", text}}) == ResourceLimits{});
  }
}

TEST_CASE("the limits of a mount that does not contain the process are not its own") {
  const SystemFiles common = {{"/cg/memory.max", "1000"}};
  for (const auto& [own, root] : {std::pair{"/../other", "/"}, std::pair{"/ab", "/a"}}) {
    SystemFiles files = common;
    files["/proc/self/cgroup"] = std::string("0::") + own;
    files["/proc/self/mountinfo"] = std::string("1 0 0:1 ") + root + " /cg rw - cgroup2 none rw";
    CHECK(LimitsIn(files) == ResourceLimits{});
  }
}

TEST_CASE("without cgroups the machine's memory and the CPU affinity are the limits") {
  const test::TempDir root;
  cpu_set_t before, one;
  REQUIRE(sched_getaffinity(0, sizeof before, &before) == 0);
  CPU_ZERO(&one);
  CPU_SET(static_cast<size_t>(sched_getcpu()), &one);
  REQUIRE(sched_setaffinity(0, sizeof one, &one) == 0);
  const ResourceLimits limits = DetectResourceLimits(root.path());
  REQUIRE(sched_setaffinity(0, sizeof before, &before) == 0);
  CHECK(limits.memory_bytes.has_value());
  if (sysconf(_SC_NPROCESSORS_ONLN) > 1) CHECK(limits.cpus == 1u);
}

}  // namespace
}  // namespace trifecta::daemon
