#include "storage/folder_lock.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "storage/base/file_names.h"
#include "storage/base/text.h"

namespace trifecta::storage {
namespace {

// " by process 4711" as the holder wrote it, or nothing when it cannot be read.
std::string Holder(int fd) {
  char digits[16];
  const ssize_t size = ::pread(fd, digits, sizeof digits, 0);
  std::string id;
  for (ssize_t i = 0; i < size && digits[i] >= '0' && digits[i] <= '9'; ++i) id += digits[i];
  return id.empty() ? "" : " by process " + id;
}

// `mode` is LOCK_EX or LOCK_SH.
Status TryToLock(int fd, int mode, const std::string& folder, const std::string& path) {
  if (::flock(fd, mode | LOCK_NB) == 0) return Status::Ok();
  if (errno != EWOULDBLOCK) return ErrnoStatus(errno, StrCat("cannot lock ", path));
  return {StatusCode::kAlreadyInUse, StrCat("data directory ", folder, " is in use", Holder(fd),
                                            "; stop that process or choose another directory")};
}

// For people only: a disk too full for it does not matter.
void WriteHolder(int fd) {
  const std::string line = StrCat(::getpid(), "\n");
  if (::ftruncate(fd, 0) == 0) (void)!::pwrite(fd, line.data(), line.size(), 0);
}

}  // namespace

Result<std::unique_ptr<FolderLock>> FolderLock::Acquire(const std::string& folder) {
  if (::access(folder.c_str(), W_OK | X_OK) != 0) {
    return ErrnoStatus(errno, StrCat("data directory ", folder, " is not writable"));
  }
  const std::string path = PathIn(folder, kLockName);
  // The holder's number must not end up in a file that somebody has linked here.
  const int fd = ::open(path.c_str(), O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0640);
  if (fd < 0 && errno == ELOOP) {
    return Status(StatusCode::kPermissionDenied, StrCat(path, " is a symbolic link; remove it"));
  }
  if (fd < 0) return ErrnoStatus(errno, StrCat("cannot open ", path));
  std::unique_ptr<FolderLock> lock(new FolderLock(fd, path));
  TRIFECTA_RETURN_IF_ERROR(TryToLock(fd, LOCK_EX, folder, path));
  WriteHolder(fd);
  return lock;
}

Result<std::unique_ptr<FolderLock>> FolderLock::AcquireShared(const std::string& folder) {
  const std::string path = PathIn(folder, kLockName);
  const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0 && errno == ENOENT) return std::unique_ptr<FolderLock>();
  if (fd < 0) return ErrnoStatus(errno, StrCat("cannot open ", path));
  std::unique_ptr<FolderLock> lock(new FolderLock(fd, path));
  TRIFECTA_RETURN_IF_ERROR(TryToLock(fd, LOCK_SH, folder, path));
  return lock;
}

FolderLock::FolderLock(int fd, std::string path) : fd_(fd), path_(std::move(path)) {
  struct stat ours {};
  if (::fstat(fd, &ours) != 0) return;  // no file has the number 0: Check fails
  device_ = ours.st_dev;
  inode_ = ours.st_ino;
}

Status FolderLock::Check() const {
  struct stat there {};
  if (::stat(path_.c_str(), &there) == 0 && there.st_dev == device_ && there.st_ino == inode_) {
    return Status::Ok();
  }
  struct stat folder {};
  if (::stat(path_.substr(0, path_.rfind('/') + 1).c_str(), &folder) == 0 &&
      folder.st_dev != device_) {
    return {StatusCode::kAlreadyInUse,
            StrCat("the file system containing ", path_,
                   " was unmounted, or another was mounted over it; ", "remount it, then restart")};
  }
  return {StatusCode::kAlreadyInUse,
          StrCat(path_,
                 " was removed or replaced, so another process may be using the data directory; ",
                 "make sure that none is, then restart")};
}

}  // namespace trifecta::storage
