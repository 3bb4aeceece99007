#include "cmd/load/zip_file.h"

#include <archive.h>
#include <archive_entry.h>
#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>

#include "cmd/load/spool.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

constexpr size_t kZipMembersMax = 100'000;

Status ZipTooLarge() {
  return {StatusCode::kInvalidArgument,
          "a workbook or zip archive must not exceed 1 GiB; save the table as CSV"};
}

}  // namespace

Result<std::unique_ptr<ZipFile>> ZipFile::Open(Input* input, std::string_view begin,
                                               const std::string& temporary_directory) {
  std::unique_ptr<ZipFile> zip(new ZipFile);
  if (input->size() > 0 && input->UnpackCommand().empty() && input->FileName().empty()) {
    zip->size_ = input->size();
    if (zip->size_ > kZipBytesMax) return ZipTooLarge();
    zip->fd_ = fcntl(input->fd(), F_DUPFD_CLOEXEC, 0);
    if (zip->fd_ < 0) return ErrnoStatus(errno, "cannot read the archive");
  } else {
    TRIFECTA_RETURN_IF_ERROR(zip->Copy(input, begin, temporary_directory));
  }
  auto& members = zip->members_;
  TRIFECTA_RETURN_IF_ERROR(zip->VisitMembers([&members](std::string_view path, uint64_t size) {
    members.emplace(path, size);
    return members.size() < kZipMembersMax;
  }));
  return zip;
}

ZipFile::~ZipFile() {
  archive_read_free(archive_);
  if (fd_ >= 0) close(fd_);
}

Status ZipFile::Copy(Input* input, std::string_view begin, const std::string& directory) {
  const std::string action = StrCat("cannot copy the archive to ", directory, " (set TMPDIR)");
  fd_ = OpenUnnamedFile(directory);
  if (fd_ < 0) return ErrnoStatus(errno, action);
  for (std::string_view piece = begin; !piece.empty();) {
    if (size_ + piece.size() > kZipBytesMax) return ZipTooLarge();
    const ssize_t written = write(fd_, piece.data(), piece.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return ErrnoStatus(errno, action);
    size_ += static_cast<uint64_t>(written);
    piece.remove_prefix(static_cast<size_t>(written));
    if (!piece.empty()) continue;
    const Result<std::string_view> next = input->Read();
    if (!next.ok()) return next.status();
    piece = *next;
  }
  return Status::Ok();
}

template <typename Visit>
Status ZipFile::VisitMembers(const Visit& visit) {
  constexpr size_t kBlockBytes = 64 * 1024;
  archive_read_free(archive_);
  archive_ = archive_read_new();
  archive_read_support_format_zip_seekable(archive_);
  if (lseek(fd_, 0, SEEK_SET) != 0) return ErrnoStatus(errno, "cannot read the archive");
  if (archive_read_open_fd(archive_, fd_, kBlockBytes) != ARCHIVE_OK) return Damage();
  while (true) {
    archive_entry* entry = nullptr;
    const int read = archive_read_next_header(archive_, &entry);
    if (read == ARCHIVE_EOF) return Status::Ok();
    // A warning is about a name that the locale cannot represent.
    if (read != ARCHIVE_OK && read != ARCHIVE_WARN) return Damage();
    const char* path = archive_entry_pathname(entry);
    if (path == nullptr) path = archive_entry_pathname_utf8(entry);
    if (path == nullptr || archive_entry_filetype(entry) != AE_IFREG) continue;
    if (!visit(path, static_cast<uint64_t>(archive_entry_size(entry)))) return Status::Ok();
  }
}

Status ZipFile::Seek(std::string_view member) {
  if (!members_.contains(member)) {
    return {StatusCode::kDataDamaged, StrCat("the archive has no member ", member)};
  }
  return VisitMembers([member](std::string_view path, uint64_t) { return path != member; });
}

Result<std::string_view> ZipFile::Read() {
  const void* block = nullptr;
  size_t size = 0;
  la_int64_t offset = 0;
  while (size == 0) {
    const int read = archive_read_data_block(archive_, &block, &size, &offset);
    if (read == ARCHIVE_EOF) return std::string_view();
    if (read != ARCHIVE_OK) return Damage();
  }
  return std::string_view(static_cast<const char*>(block), size);
}

Status ZipFile::Damage() const {
  const char* const text = archive_error_string(archive_);
  return {StatusCode::kDataDamaged, StrCat("the workbook or zip archive is corrupt or truncated (",
                                           text == nullptr ? "cannot be read" : text, ")")};
}

}  // namespace trifecta::cmd
