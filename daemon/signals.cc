#include "daemon/signals.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <csignal>
#include <string_view>

#include "daemon/config/exit_status.h"
#include "storage/base/last_words.h"

namespace trifecta::daemon {
namespace {

sigset_t StopSignals() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  return signals;
}

// --- SIGBUS. Everything below runs in a signal handler: system calls and arithmetic only. ---

bool say_to_journal = false;  // set before the handler is installed

// Reads /proc/self/maps by lines, without memory of its own beyond the stack.
class MapLines {
 public:
  // The next line without its end; empty at the end. A line longer than the buffer is cut.
  std::string_view Next() {
    size_t length = 0;
    char c = 0;
    while (Get(&c) && c != '\n') {
      if (length < sizeof line_) line_[length++] = c;
    }
    return {line_, length};
  }

 private:
  bool Get(char* c) {
    if (at_ == filled_) {
      const ssize_t got = read(fd_.get(), buffer_, sizeof buffer_);
      if (got <= 0) return false;
      at_ = 0;
      filled_ = static_cast<size_t>(got);
    }
    *c = buffer_[at_++];
    return true;
  }

  const Descriptor fd_{open("/proc/self/maps", O_RDONLY | O_CLOEXEC)};
  size_t at_ = 0, filled_ = 0;
  char buffer_[1024];
  char line_[1024];
};

// Reports the file mapped at `address`; false when none is.
bool SayMappedFile(uintptr_t address) {
  MapLines lines;
  for (;;) {
    const std::string_view line = lines.Next();
    if (line.empty()) return false;
    uintptr_t begin = 0, end = 0;
    const char* const line_end = line.data() + line.size();
    const char* const dash = std::from_chars(line.data(), line_end, begin, 16).ptr;
    if (dash != line_end) std::from_chars(dash + 1, line_end, end, 16);
    const size_t path = line.find('/');
    if (address < begin || address >= end || path == std::string_view::npos) continue;
    // One write, because another thread may log, or meet the same page.
    char text[8192];
    size_t size = 0;
    const std::string_view parts[] = {
        say_to_journal ? "<3>" : "", "trifectad: ", line.substr(path),
        ": cannot read a page of this file: the disk failed, or the file was truncated\n"};
    for (const std::string_view part : parts) size += part.copy(text + size, sizeof text - size);
    WriteLastWords({text, size});
    return true;
  }
}

void OnBusError(int signal_number, siginfo_t* info, void*) {
  if (info->si_code == BUS_ADRERR && SayMappedFile(reinterpret_cast<uintptr_t>(info->si_addr))) {
    _exit(kExitIoError);
  }
  signal(signal_number, SIG_DFL);  // back to the faulting instruction, which now ends the process
}

}  // namespace

Result<std::unique_ptr<SignalEvents>> SignalEvents::Create() {
  signal(SIGPIPE, SIG_IGN);
  sigset_t signals = StopSignals();
  sigaddset(&signals, SIGHUP);
  if (const int error = pthread_sigmask(SIG_BLOCK, &signals, nullptr); error != 0) {
    return ErrnoStatus(error, "cannot block signals");
  }
  const int signal_fd = signalfd(-1, &signals, SFD_CLOEXEC | SFD_NONBLOCK);
  if (signal_fd < 0) return ErrnoStatus(errno, "signalfd");
  std::unique_ptr<SignalEvents> events(
      new SignalEvents(signal_fd, eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)));
  if (!events->wake_fd_.open()) return ErrnoStatus(errno, "eventfd");
  return events;
}

Event SignalEvents::Wait(std::chrono::milliseconds most) {
  pollfd ready[2] = {{signal_fd_.get(), POLLIN, 0}, {wake_fd_.get(), POLLIN, 0}};
  if (poll(ready, 2, static_cast<int>(most.count())) <= 0) return Event::kTimeout;
  uint64_t count = 0;
  if (ready[1].revents != 0 && read(wake_fd_.get(), &count, sizeof count) > 0) return Event::kWake;
  signalfd_siginfo info{};
  if (read(signal_fd_.get(), &info, sizeof info) != sizeof info) return Event::kTimeout;
  return info.ssi_signo == SIGHUP ? Event::kReload : Event::kStop;
}

void SignalEvents::Wake() {
  const uint64_t one = 1;
  (void)!write(wake_fd_.get(), &one, sizeof one);
}

void SignalEvents::LetSignalsKill() {
  const sigset_t signals = StopSignals();
  pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
}

void EndOnUnreadablePages(bool journal) {
  say_to_journal = journal;
  struct sigaction action {};
  action.sa_sigaction = OnBusError;
  action.sa_flags = SA_SIGINFO;
  sigaction(SIGBUS, &action, nullptr);
}

}  // namespace trifecta::daemon
