#include "daemon/log.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <utility>

#include "storage/base/mutex.h"
#include "storage/base/text.h"
#include "storage/base/utf8.h"

namespace trifecta::daemon {
namespace {

// The priorities of syslog, by LogLevel.
constexpr char kJournalPriorities[] = {'7', '6', '4', '3'};

std::string TimeStamp(uint64_t since_1970_ms, bool local) {
  const auto whole_seconds = static_cast<time_t>(since_1970_ms / 1000);
  tm parts{};
  local ? localtime_r(&whole_seconds, &parts) : gmtime_r(&whole_seconds, &parts);
  char text[64];
  const size_t length =
      std::strftime(text, sizeof text, local ? "%Y-%m-%d %H:%M:%S" : "%Y-%m-%dT%H:%M:%S", &parts);
  std::snprintf(text + length, sizeof text - length, ".%03u%s",
                static_cast<unsigned>(since_1970_ms % 1000), local ? "" : "Z");
  return text;
}

// A string of JSON or logfmt; `text` is escaped for the log already.
std::string Quoted(std::string_view text) {
  std::string quoted = "\"";
  for (char c : text) {
    if (c == '"' || c == '\\') quoted.push_back('\\');
    quoted.push_back(c);
  }
  return quoted + '"';
}

// Flush waits so long: a stop has 10 s in all, and may flush twice.
constexpr std::chrono::milliseconds kFlushTime{300};

void WriteLine(int fd, std::string_view line) {
  while (!line.empty()) {
    const ssize_t put = write(fd, line.data(), line.size());
    if (put < 0 && errno == EINTR) continue;
    if (put < 0) return;
    line.remove_prefix(static_cast<size_t>(put));
  }
}

}  // namespace

std::string EscapeForLog(std::string_view text) {
  std::string escaped;
  escaped.reserve(text.size());
  while (!text.empty()) {
    size_t length = PrintableBytes(text);
    if (length > 0) {
      escaped += text.substr(0, length);
    } else {
      char code[8];
      std::snprintf(code, sizeof code, "\\x%02X", static_cast<unsigned char>(text.front()));
      escaped += code;
      length = 1;
    }
    text.remove_prefix(length);
  }
  return escaped;
}

LogFormat DetectLogFormat(int fd) {
  // "DEVICE:INODE" of the stream that systemd made; a redirected stream no longer matches.
  const char* stream = std::getenv("JOURNAL_STREAM");
  struct stat about {};
  if (stream == nullptr || fstat(fd, &about) != 0) return LogFormat::kText;
  const bool matches = StrCat(about.st_dev, ":", about.st_ino) == stream;
  return matches ? LogFormat::kJournal : LogFormat::kText;
}

struct LogWriter::Queue {
  Mutex mutex;
  Condition changed;
  const LogWriter* writer TRIFECTA_GUARDED_BY(mutex) = nullptr;  // null: it is gone
  std::string lines TRIFECTA_GUARDED_BY(mutex);
  uint64_t dropped TRIFECTA_GUARDED_BY(mutex) = 0;  // after all of `lines`
  bool writing TRIFECTA_GUARDED_BY(mutex) = false;  // the thread has lines that it took from here
};

LogWriter::LogWriter(int fd, LogLevel level, LogFormat format, Clock* clock)
    : fd_(fd),
      terminal_(isatty(fd) != 0),
      clock_(clock),
      level_(level),
      queue_(std::make_shared<Queue>()) {
  SetFormat(format);
  {
    MutexLock lock(&queue_->mutex);
    queue_->writer = this;
  }
  // Signals are for other threads, SIGPIPE for none.
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  thread_ = std::thread([queue = queue_, fd] { WriteLines(queue, fd); });
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

LogWriter::~LogWriter() {
  Flush();
  bool stuck = false;
  {
    MutexLock lock(&queue_->mutex);
    queue_->writer = nullptr;
    stuck = queue_->writing;
    queue_->changed.NotifyAll();
  }
  // A write that nobody reads ends with the process.
  stuck ? thread_.detach() : thread_.join();
}

void LogWriter::SetFormat(LogFormat format) {
  format_.store(format == LogFormat::kAuto ? DetectLogFormat(fd_) : format,
                std::memory_order_relaxed);
}

void LogWriter::Log(LogLevel level, std::string_view text) {
  if (level < level_.load(std::memory_order_relaxed)) return;
  const std::string line = Line(level, EscapeForLog(text));
  MutexLock lock(&queue_->mutex);
  // Behind a line that was dropped all are, so that the count stands where they are missing.
  if (queue_->dropped > 0 || queue_->lines.size() + line.size() > kWaitingLogBytesMax) {
    ++queue_->dropped;
    return;
  }
  queue_->lines += line;
  queue_->changed.NotifyAll();
}

void LogWriter::Flush() {
  const auto end = std::chrono::steady_clock::now() + kFlushTime;
  MutexLock lock(&queue_->mutex);
  while ((queue_->writing || !queue_->lines.empty()) &&
         queue_->changed.WaitUntil(&queue_->mutex, end)) {
  }
}

void LogWriter::WriteLines(const std::shared_ptr<Queue>& queue, int fd) {
  std::string lines;
  MutexLock lock(&queue->mutex);
  while (queue->writer != nullptr) {
    if (queue->lines.empty() && queue->dropped == 0) {
      queue->changed.Wait(&queue->mutex);
      continue;
    }
    lines.swap(queue->lines);
    if (const uint64_t dropped = std::exchange(queue->dropped, 0); dropped > 0) {
      lines += queue->writer->Line(LogLevel::kWarning,
                                   StrCat(dropped, dropped == 1 ? " log line" : " log lines",
                                          " dropped: standard error was not being read"));
    }
    queue->writing = true;
    // The descriptor may be somebody else's once the writer is gone.
    for (size_t at = 0; at < lines.size() && queue->writer != nullptr;) {
      const size_t end = lines.find('\n', at) + 1;
      lock.Unlock();
      WriteLine(fd, std::string_view(lines).substr(at, end - at));
      lock.Lock();
      at = end;
    }
    lines.clear();
    queue->writing = false;
    queue->changed.NotifyAll();
  }
}

std::string LogWriter::Line(LogLevel level, std::string_view text) const {
  const uint64_t now = clock_->WallMilliseconds();
  std::string name(kLogLevelNames[static_cast<size_t>(level)]);
  switch (format_.load(std::memory_order_relaxed)) {
    case LogFormat::kJournal:
      return StrCat("<", kJournalPriorities[static_cast<size_t>(level)], ">", text, "\n");
    case LogFormat::kJson:
      return StrCat("{\"time\":\"", TimeStamp(now, false), "\",\"level\":\"", name,
                    "\",\"message\":", Quoted(text), "}\n");
    case LogFormat::kLogfmt:
      return StrCat("time=", TimeStamp(now, false), " level=", name, " message=", Quoted(text),
                    "\n");
    case LogFormat::kAuto:
    case LogFormat::kText:
      break;
  }
  name.resize(8, ' ');  // the sentences begin in one column
  return StrCat(TimeStamp(now, terminal_), " ", name, " ", text, "\n");
}

}  // namespace trifecta::daemon
