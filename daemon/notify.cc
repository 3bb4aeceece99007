#include "daemon/notify.h"

#include <systemd/sd-daemon.h>

#include "storage/base/text.h"

namespace trifecta::daemon::notify {
namespace {

using Microseconds = std::chrono::microseconds;

// A value of the protocol ends with its line.
void Send(std::string_view state, std::string_view status) {
  sd_notify(0, StrCat(state, "STATUS=", status.substr(0, status.find('\n')), '\n').c_str());
}

}  // namespace

void Ready(std::string_view status) { Send("READY=1\n", status); }
void ShowStatus(std::string_view status) { Send("", status); }
void Stopping(std::string_view status) { Send("STOPPING=1\n", status); }
void Watchdog() { sd_notify(0, "WATCHDOG=1\n"); }

void Extend(std::chrono::seconds time, std::string_view status) {
  Send(StrCat("EXTEND_TIMEOUT_USEC=", Microseconds(time).count(), '\n'), status);
}

void Reloading() {
  const auto now = std::chrono::steady_clock::now().time_since_epoch() / Microseconds(1);
  sd_notify(0, StrCat("RELOADING=1\nMONOTONIC_USEC=", now, '\n').c_str());
}

std::optional<std::chrono::milliseconds> WatchdogPeriod() {
  uint64_t interval = 0;
  if (sd_watchdog_enabled(0, &interval) <= 0) return {};
  return std::chrono::duration_cast<std::chrono::milliseconds>(Microseconds(interval / 2));
}

}  // namespace trifecta::daemon::notify
