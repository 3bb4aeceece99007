// What the sandbox of the packaged systemd unit does to the paths that settings name, and the
// drop-ins that lift it (trifectad.toml(5), "SANDBOX").
#pragma once

#include <string>

namespace trifecta::daemon {

// Empty unless the unit hides `path` from the service.
std::string WarningAboutSandbox(const std::string& path);

// For a data directory that could not be opened. Empty unless its file system is read-only.
std::string AdviceOnReadOnly(const std::string& data_dir);

}  // namespace trifecta::daemon
