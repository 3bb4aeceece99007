#include "cmd/load/sorted_words.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>

#include "cmd/cli/output.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

// Comes behind every word, since no UTF-8 has this byte. Where it is missing, the output was cut.
constexpr std::string_view kEnd = "\xff\n";

}  // namespace

Result<std::unique_ptr<SortedWords>> SortedWords::Begin(const std::string& folder,
                                                        unsigned memory_mib) {
  std::unique_ptr<SortedWords> words(new SortedWords(folder));
  TRIFECTA_RETURN_IF_ERROR(words->Start(memory_mib));
  return words;
}

Status SortedWords::Start(unsigned memory_mib) {
  int in[2], out[2];
  if (pipe2(in, O_CLOEXEC) != 0) return ErrnoStatus(errno, "sort");
  fcntl(in[1], F_SETPIPE_SZ, 1024 * 1024);  // lets the writer go on while a part is sorted
  to_ = fdopen(in[1], "w");
  if (pipe2(out, O_CLOEXEC) != 0) {
    close(in[0]);
    return ErrnoStatus(errno, "sort");
  }
  from_ = fdopen(out[0], "r");
  errors_ = fdopen(memfd_create("sort", MFD_CLOEXEC), "r");

  posix_spawn_file_actions_t streams;
  posix_spawn_file_actions_init(&streams);
  posix_spawn_file_actions_adddup2(&streams, in[0], STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&streams, out[1], STDOUT_FILENO);
  if (errors_ != nullptr) {
    posix_spawn_file_actions_adddup2(&streams, fileno(errors_), STDERR_FILENO);
  }
  std::string arguments[] = {"sort", "-u", "-S", StrCat(memory_mib, "M"), "-T", folder_};
  char* argv[std::size(arguments) + 1] = {};
  for (size_t i = 0; i < std::size(arguments); ++i) argv[i] = arguments[i].data();
  std::string locale = "LC_ALL=C";  // by bytes
  char* environment[] = {locale.data(), nullptr};
  // In a group of its own, so that Ctrl-C interrupts us, and does not look like a failure of sort.
  // It also blocks that signal, which may arrive before it has left our group.
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  sigset_t blocked;
  sigemptyset(&blocked);
  sigaddset(&blocked, SIGINT);
  posix_spawnattr_setsigmask(&attributes, &blocked);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK);
  const int failed = posix_spawnp(&sorter_, "sort", &streams, &attributes, argv, environment);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&streams);
  close(in[0]);
  close(out[1]);
  if (failed == 0) return Status::Ok();
  sorter_ = -1;
  return ErrnoStatus(failed, "cannot run 'sort'");
}

SortedWords::~SortedWords() {
  // sort removes its temporary files when it is told to end, or has lost its reader.
  if (sorter_ > 0 && !ended_) kill(sorter_, SIGTERM);
  for (std::FILE* file : {to_, from_, errors_}) {
    if (file != nullptr) std::fclose(file);
  }
  if (sorter_ > 0) waitpid(sorter_, nullptr, 0);
  std::free(line_);
}

Status SortedWords::Add(std::string_view word) {
  const bool written =
      std::fwrite(word.data(), 1, word.size(), to_) == word.size() && std::fputc('\n', to_) != EOF;
  return written ? Status::Ok() : Failure();
}

Result<std::string_view> SortedWords::Next() {
  if (ended_) return std::string_view();
  if (to_ != nullptr) {
    const bool written = std::fwrite(kEnd.data(), 1, kEnd.size(), to_) == kEnd.size();
    const bool closed = std::fclose(std::exchange(to_, nullptr)) == 0;
    if (!written || !closed) return Failure();
  }
  const ssize_t length = getline(&line_, &line_capacity_, from_);
  if (length <= 0 || line_[length - 1] != '\n') return Failure();
  const std::string_view line(line_, static_cast<size_t>(length));
  ended_ = line == kEnd;
  return ended_ ? std::string_view() : line.substr(0, line.size() - 1);
}

Status SortedWords::Failure() const {
  char text[300] = "";
  if (errors_ != nullptr) {
    std::rewind(errors_);
    if (std::fgets(text, sizeof text, errors_) == nullptr) text[0] = '\0';
  }
  std::string reason(text);
  if (reason.ends_with('\n')) reason.pop_back();
  return {StatusCode::kIoError,
          StrCat("cannot sort the words: ", reason.empty() ? "sort exited unexpectedly" : reason,
                 "; set TMPDIR to a directory with enough free space")};
}

}  // namespace trifecta::cmd
