#include "daemon/exit_deadline.h"

#include <unistd.h>

#include <utility>

namespace trifecta::daemon {

ExitDeadline::ExitDeadline(std::chrono::milliseconds time, int status, std::string reason,
                           LogWriter* log)
    : timer_([met = met_.get_future(), time, status, reason = std::move(reason), log] {
        if (met.wait_for(time) == std::future_status::ready) return;
        log->Warning(reason);
        log->Flush();
        _exit(status);
      }) {}

ExitDeadline::~ExitDeadline() {
  met_.set_value();
  timer_.join();
}

}  // namespace trifecta::daemon
