#include "cmd/load/rejects.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "cmd/cli/output.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

constexpr size_t kBufferBytes = 64 * 1024;

bool IsSameFile(int rejects, const std::string& input, int in_fd) {
  struct stat first = {}, second = {};
  const int found = input == "-" ? fstat(in_fd, &second) : stat(input.c_str(), &second);
  return found == 0 && fstat(rejects, &first) == 0 && S_ISREG(first.st_mode) &&
         first.st_dev == second.st_dev && first.st_ino == second.st_ino;
}

}  // namespace

Rejects::~Rejects() {
  if (fd_ >= 0) close(fd_);
}

Status Rejects::OpenFile(const std::string& path, const std::vector<std::string>& inputs, int in_fd,
                         char terminator) {
  // Not emptied yet: it may be one of the inputs.
  fd_ = open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0666);
  if (fd_ < 0) return ErrnoStatus(errno, path);
  path_ = path;
  terminator_ = terminator;
  for (const std::string& input : inputs) {
    if (IsSameFile(fd_, input, in_fd)) {
      return {StatusCode::kInvalidArgument,
              StrCat("option --rejects: ", path, " is also an input; choose a different file")};
    }
  }
  return Status::Ok();
}

Status Rejects::Begin(bool continues) {
  if (continues) {
    // Pipes and terminals have no end to go to, nor need they.
    if (fd_ >= 0 && lseek(fd_, 0, SEEK_END) < 0 && errno != ESPIPE)
      return ErrnoStatus(errno, path_);
    return Status::Ok();
  }
  // EINVAL: a pipe or a device, which cannot be emptied.
  if (fd_ >= 0 && ftruncate(fd_, 0) != 0 && errno != EINVAL) return ErrnoStatus(errno, path_);
  return Status::Ok();
}

void Rejects::Take(const std::string& input, const RejectedLine& line) {
  if (count_++ < kListedMax) {
    listed_.push_back({input, line.line, line.code, line.detail});
    print_(StrCat(Escaped(input), ":", line.line, ": ", Escaped(line.detail)));
  } else if (count_ == kListedMax + 1) {
    print_(has_file() ? StrCat("further rejected lines are in ", path_)
                      : "further rejected lines are not listed; --rejects FILE keeps them all");
  }
  if (line.written) return;
  Write(line.bytes);
  EndLine();
}

void Rejects::EndLine() { Write(std::string_view(&terminator_, 1)); }

void Rejects::Write(std::string_view bytes) {
  if (fd_ < 0) return;
  buffer_.append(bytes);
  if (buffer_.size() >= kBufferBytes) Flush();
}

void Rejects::Flush() {
  for (std::string_view left = buffer_; !left.empty() && status_.ok();) {
    const ssize_t written = write(fd_, left.data(), left.size());
    if (written >= 0) {
      left.remove_prefix(static_cast<size_t>(written));
    } else if (errno != EINTR) {
      status_ = ErrnoStatus(errno, path_);
    }
  }
  buffer_.clear();
}

Status Rejects::Finish() {
  if (fd_ >= 0) Flush();
  return status_;
}

}  // namespace trifecta::cmd
