// trifecta, the command line tool. This file has what only a process has: signals, the environment
// and the standard streams. Everything else is in a library, which tests use, too.
#include <fcntl.h>
#include <signal.h>
#include <time.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstdlib>

#include "cmd/cli/command.h"
#include "storage/base/standard_streams.h"

namespace {

int cancel_pipe[2] = {-1, -1};

// One interruption may come as several signals: timeout(1) sends its signal to the process and to
// the group that the process is in. Nobody presses Ctrl-C twice within this time.
constexpr int64_t kSameInterruptionMs = 100;

std::atomic<int64_t> interrupted_at_ms = 0;  // 0: not yet
static_assert(std::atomic<int64_t>::is_always_lock_free);

// The first interruption asks the command to stop, the second one ends the process.
void Interrupt(int number) {
  const int error = errno;
  timespec now = {};
  clock_gettime(CLOCK_MONOTONIC, &now);
  const int64_t now_ms = int64_t{now.tv_sec} * 1000 + now.tv_nsec / 1'000'000 + 1;
  int64_t first_ms = 0;
  if (interrupted_at_ms.compare_exchange_strong(first_ms, now_ms)) {
    const ssize_t ignored = write(cancel_pipe[1], "", 1);
    (void)ignored;
  } else if (now_ms - first_ms >= kSameInterruptionMs) {
    signal(number, SIG_DFL);
    raise(number);  // takes effect when this handler returns
  }
  errno = error;
}

void HandleSignals() {
  signal(SIGPIPE, SIG_IGN);
  signal(SIGXFSZ, SIG_IGN);  // a write beyond `ulimit -f` fails with EFBIG, and is reported
  if (pipe2(cancel_pipe, O_CLOEXEC | O_NONBLOCK) != 0) return;
  struct sigaction action = {};
  action.sa_handler = Interrupt;
  for (const int number : {SIGINT, SIGTERM}) {
    struct sigaction before = {};
    sigaction(number, nullptr, &before);
    if (before.sa_handler != SIG_IGN) sigaction(number, &action, nullptr);  // nohup and the like
  }
}

}  // namespace

int main(int argc, char** argv) {
  trifecta::OpenStandardStreams();
  HandleSignals();
  trifecta::cmd::Process process;
  process.cancel_fd = cancel_pipe[0];
  process.environment = [](const std::string& name) -> std::optional<std::string> {
    const char* const value = std::getenv(name.c_str());
    return value == nullptr ? std::nullopt : std::optional<std::string>(value);
  };
  return trifecta::cmd::RunProgram(process, {argv + std::min(argc, 1), argv + argc});
}
