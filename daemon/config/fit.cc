#include "daemon/config/fit.h"

#include <cstdint>
#include <string_view>

#include "daemon/config/resource_budget.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

std::string ShowMebibytes(uint64_t bytes) { return ShowSize(bytes >> 20 << 20); }

// "256MiB of memory and 2 CPUs"; "" without a limit that matters.
std::string ShowLimits(const ResourceLimits& limits) {
  std::string text;
  const uint64_t memory = limits.memory_bytes.value_or(kAmpleMemoryBytes);
  if (memory < kAmpleMemoryBytes) text = StrCat(ShowMebibytes(memory), " of memory");
  if (limits.cpus) {
    StrAppend(&text, text.empty() ? "" : " and ", *limits.cpus,
              *limits.cpus == 1 ? " CPU" : " CPUs");
  }
  return text;
}

void WarnOfMemory(uint64_t memory, Effective* effective) {
  if (memory < kLeastMemoryBytes) {
    effective->warnings.push_back(
        StrCat("only ", ShowMebibytes(memory),
               " of memory is available: the node may be killed under load; allow it at least ",
               ShowSize(kLeastMemoryBytes)));
  }
  const Config& config = effective->config;
  if (config.memtable_size > config.budget.memtable_size && config.memtable_size > memory / 4) {
    effective->warnings.push_back(
        StrCat("memtable_size of ", ShowSize(config.memtable_size), " is too large for ",
               ShowMebibytes(memory),
               " of memory: a bulk load uses twice that size, and the node may be killed; remove "
               "the setting, or allow more memory"));
  }
}

}  // namespace

void FitToLimits(ResourceLimits limits, unsigned machine_cpus, Effective* effective) {
  Config& config = effective->config;
  if (config.memory_limit != 0) limits.memory_bytes = config.memory_limit;
  config.limits = limits;
  config.budget = BudgetFor(limits, machine_cpus);
  const auto lower = [&](std::string_view key, auto derived, auto* value) {
    if (effective->origins.contains(key) || derived >= *value) return;
    *value = derived;
    effective->origins[key] = StrCat("default for ", ShowLimits(limits));
  };
  lower("memtable_size", config.budget.memtable_size, &config.memtable_size);
  lower("max_connections", config.budget.max_connections, &config.max_connections);
  lower("max_streams", config.budget.max_streams, &config.max_streams);
  lower("workers", config.budget.workers, &config.workers);
  if (limits.memory_bytes) WarnOfMemory(*limits.memory_bytes, effective);
}

std::string DescribeFit(const Config& config) {
  const std::string limits = ShowLimits(config.limits);
  if (limits.empty()) return "";
  return StrCat("sized for ", limits, ": memtable_size ", ShowSize(config.memtable_size),
                ", max_connections ", config.max_connections, ", max_streams ", config.max_streams,
                ", workers ", config.workers);
}

}  // namespace trifecta::daemon
