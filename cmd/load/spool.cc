#include "cmd/load/spool.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>

#include "storage/base/text.h"

namespace trifecta::cmd {

int OpenUnnamedFile(const std::string& directory) {
  std::string path = directory + "/trifecta-XXXXXX";
  const int fd = mkostemp(path.data(), O_CLOEXEC);
  if (fd >= 0) unlink(path.c_str());
  return fd;
}

Status Spool::Append(std::string_view record) {
  if (!file_) {
    const int fd = OpenUnnamedFile(directory_);
    if (fd >= 0) file_.reset(fdopen(fd, "w+"));
    if (!file_) return Failure();
    buffer_.resize(64 * 1024);
    (void)std::setvbuf(file_.get(), buffer_.data(), _IOFBF, buffer_.size());
  }
  const size_t size = record.size();
  if (fwrite_unlocked(&size, sizeof size, 1, file_.get()) != 1 ||
      fwrite_unlocked(record.data(), 1, size, file_.get()) != size) {
    return Failure();
  }
  ++count_;
  bytes_ += sizeof size + size;
  return Status::Ok();
}

Result<std::string_view> Spool::ReadAt(uint64_t offset) {
  if (offset >= bytes_) return std::string_view();
  const bool seeks = offset == 0 || offset != next_;  // the first seek also ends the writing
  if (seeks && fseeko(file_.get(), static_cast<off_t>(offset), SEEK_SET) != 0) return Failure();
  size_t size = 0;
  if (fread_unlocked(&size, sizeof size, 1, file_.get()) != 1) return Failure();
  record_.resize(size);
  if (fread_unlocked(record_.data(), 1, size, file_.get()) != size) return Failure();
  next_ = offset + sizeof size + size;
  return std::string_view(record_);
}

Status Spool::Failure() const {
  const int error = errno;
  return ErrnoStatus(error, StrCat("cannot use a temporary file in ", directory_, " (set TMPDIR)"));
}

}  // namespace trifecta::cmd
