#include "storage/base/small_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>

#include "storage/base/descriptor.h"
#include "storage/base/file_system.h"
#include "storage/base/text.h"

namespace trifecta {
namespace {

// The next version of a file, until it is whole; before that, room for it.
std::string FreshPath(const std::string& path) { return path + ".new"; }

Status WriteAll(int fd, std::string_view bytes, const std::string& path) {
  while (!bytes.empty()) {
    const ssize_t put = Uninterrupted([&] { return write(fd, bytes.data(), bytes.size()); });
    if (put < 0) return ErrnoStatus(errno, path);
    bytes.remove_prefix(static_cast<size_t>(put));
  }
  return Status::Ok();
}

// A file that is there already is left from a write that was cut short, or
// was put there by somebody else, perhaps as a link to a third file: it is never written to.
Result<int> CreateAnew(const std::string& path) {
  if (unlink(path.c_str()) != 0 && errno != ENOENT) return ErrnoStatus(errno, path);
  const int file = open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0640);
  if (file < 0) return ErrnoStatus(errno, path);
  return file;
}

Status WriteAndSync(const std::string& path, const std::string& bytes) {
  const Result<int> created = CreateAnew(path);
  if (!created.ok()) return created.status();
  const Descriptor file(*created);
  TRIFECTA_RETURN_IF_ERROR(WriteAll(file.get(), bytes, path));
  return fsync(file.get()) == 0 ? Status::Ok() : ErrnoStatus(errno, path);
}

// Opens a file to overwrite it, unless it has another name or owner, or is no plain file. Else -1.
int OpenOwn(const std::string& path) {
  const int file = open(path.c_str(), O_RDWR | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
  if (file < 0) return -1;
  struct stat about {};
  const bool own = fstat(file, &about) == 0 && S_ISREG(about.st_mode) && about.st_nlink == 1 &&
                   about.st_uid == geteuid();
  if (!own) close(file);
  return own ? file : -1;
}

// Writes and syncs `bytes` in the blocks of the zeros at `path`, which keeps `room` bytes of them.
// False: there is no such room.
bool WriteIntoRoom(const std::string& path, const std::string& bytes, size_t room) {
  const Descriptor file(OpenOwn(path));
  // Without its zeros it may be the version before, which a power failure would bring back: a
  // process that was killed after the exchange has not synced the folder.
  char first = 1;
  if (!file.open() || pread(file.get(), &first, 1, 0) != 1 || first != 0) return false;
  if (!WriteAll(file.get(), bytes, path).ok()) return false;
  if (ftruncate(file.get(), static_cast<off_t>(bytes.size())) != 0) return false;
  (void)fallocate(file.get(), FALLOC_FL_KEEP_SIZE, 0, static_cast<off_t>(room));
  return fsync(file.get()) == 0;
}

Status SyncFolder(const std::string& path) {
  const Descriptor folder(open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (folder.get() < 0 || fsync(folder.get()) != 0) return ErrnoStatus(errno, path);
  return Status::Ok();
}

}  // namespace

Result<std::string> ReadSmallFile(const std::string& path, size_t bytes_max) {
  const Descriptor file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.get() < 0) return ErrnoStatus(errno, path);
  std::string bytes;
  char buffer[4096];
  for (;;) {
    const ssize_t got = Uninterrupted([&] { return read(file.get(), buffer, sizeof buffer); });
    if (got < 0) return ErrnoStatus(errno, path);
    if (got == 0) return bytes;
    bytes.append(buffer, static_cast<size_t>(got));
    if (bytes.size() > bytes_max) {
      return Status(StatusCode::kTooLarge,
                    StrCat(path, ": larger than ", bytes_max, " bytes; is it the right file?"));
    }
  }
}

Status WriteSmallFile(const std::string& path, const std::string& bytes) {
  const std::string fresh = FreshPath(path);
  TRIFECTA_RETURN_IF_ERROR(WriteAndSync(fresh, bytes));
  if (rename(fresh.c_str(), path.c_str()) != 0) return ErrnoStatus(errno, path);
  return SyncFolder(ParentFolder(path));
}

Status WriteSmallFileAndKeepRoom(const std::string& path, const std::string& bytes, size_t room) {
  const std::string fresh = FreshPath(path);
  if (!WriteIntoRoom(fresh, bytes, room)) TRIFECTA_RETURN_IF_ERROR(WriteAndSync(fresh, bytes));
  // There is nothing to exchange the first version with.
  if (renameat2(AT_FDCWD, fresh.c_str(), AT_FDCWD, path.c_str(), RENAME_EXCHANGE) != 0 &&
      rename(fresh.c_str(), path.c_str()) != 0) {
    return ErrnoStatus(errno, path);
  }
  TRIFECTA_RETURN_IF_ERROR(SyncFolder(ParentFolder(path)));

  // The version before becomes the room for the next one.
  Result<int> opened = OpenOwn(fresh);
  if (*opened < 0) opened = CreateAnew(fresh);
  if (!opened.ok()) return Status::Ok();
  const Descriptor file(*opened);
  const off_t before = lseek(file.get(), 0, SEEK_END);
  if (before < 0 || lseek(file.get(), 0, SEEK_SET) != 0) return Status::Ok();
  (void)WriteAll(file.get(), std::string(std::max(room, static_cast<size_t>(before)), '\0'), fresh);
  return Status::Ok();
}

}  // namespace trifecta
