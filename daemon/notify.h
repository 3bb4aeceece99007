// Tells systemd how the daemon is, with sd_notify(3). Without $NOTIFY_SOCKET, nothing happens.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>

namespace trifecta::daemon::notify {

// Ready (again, after a reload), with a sentence for `systemctl status`.
void Ready(std::string_view status);
void ShowStatus(std::string_view status);
// Recovery goes on: the start may take this much longer from now on.
void Extend(std::chrono::seconds time, std::string_view status);
void Reloading();
void Stopping(std::string_view status);
void Watchdog();

// How often to call Watchdog(): half the interval that systemd allows; nothing when it does not
// watch.
std::optional<std::chrono::milliseconds> WatchdogPeriod();

}  // namespace trifecta::daemon::notify
