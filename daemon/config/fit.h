// Fits a configuration to the memory and CPUs that the daemon may use.
#pragma once

#include <string>

#include "daemon/config/cgroup.h"
#include "daemon/config/config.h"

namespace trifecta::daemon {

// Sets Config::budget, and lowers the settings that were not given. Their origin becomes the
// limits. `memory_limit` replaces the detected memory. Warns of what cannot fit.
void FitToLimits(ResourceLimits limits, unsigned machine_cpus, Effective* effective);

// A line for the log; "" without a limit that matters.
std::string DescribeFit(const Config& config);

}  // namespace trifecta::daemon
