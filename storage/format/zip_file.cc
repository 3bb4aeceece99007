#include "storage/format/zip_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

#include "storage/base/text.h"
#include "storage/format/libarchive.h"

namespace trifecta {
namespace {

constexpr size_t kZipMembersMax = 100'000;

}  // namespace

Result<std::unique_ptr<ZipFile>> ZipFile::Open(int fd, uint64_t size) {
  std::unique_ptr<ZipFile> zip(new ZipFile);
  if (!zip->file_.emplace(fcntl(fd, F_DUPFD_CLOEXEC, 0)).open())
    return ErrnoStatus(errno, "cannot read the archive");
  zip->size_ = size;
  return WithMembers(std::move(zip));
}

Result<std::unique_ptr<ZipFile>> ZipFile::Open(std::string_view bytes) {
  std::unique_ptr<ZipFile> zip(new ZipFile);
  zip->bytes_ = bytes;
  zip->size_ = bytes.size();
  return WithMembers(std::move(zip));
}

Result<std::unique_ptr<ZipFile>> ZipFile::WithMembers(std::unique_ptr<ZipFile> zip) {
  auto& members = zip->members_;
  TRIFECTA_RETURN_IF_ERROR(zip->VisitMembers([&members](std::string_view path, uint64_t size) {
    members.emplace(path, size);
    return members.size() < kZipMembersMax;
  }));
  return zip;
}

ZipFile::ZipFile() : library_(Libarchive::Get()) {}

ZipFile::~ZipFile() {
  if (archive_ != nullptr) library_.archive_read_free(archive_);
}

template <typename Visit>
Status ZipFile::VisitMembers(const Visit& visit) {
  constexpr size_t kBlockBytes = 64 * 1024;
  TRIFECTA_RETURN_IF_ERROR(library_.status());
  library_.archive_read_free(archive_);
  archive_ = library_.archive_read_new();
  library_.archive_read_support_format_zip_seekable(archive_);
  if (file_ && lseek(file_->get(), 0, SEEK_SET) != 0)
    return ErrnoStatus(errno, "cannot read the archive");
  const int opened =
      file_ ? library_.archive_read_open_fd(archive_, file_->get(), kBlockBytes)
            : library_.archive_read_open_memory(archive_, bytes_.data(), bytes_.size());
  if (opened != ARCHIVE_OK) return Damage();
  while (true) {
    archive_entry* entry = nullptr;
    const int read = library_.archive_read_next_header(archive_, &entry);
    if (read == ARCHIVE_EOF) return Status::Ok();
    // A warning is about a name that the locale cannot represent.
    if (read != ARCHIVE_OK && read != ARCHIVE_WARN) return Damage();
    const char* path = library_.archive_entry_pathname(entry);
    if (path == nullptr) path = library_.archive_entry_pathname_utf8(entry);
    if (path == nullptr || library_.archive_entry_filetype(entry) != AE_IFREG) continue;
    if (!visit(path, static_cast<uint64_t>(library_.archive_entry_size(entry))))
      return Status::Ok();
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
    const int read = library_.archive_read_data_block(archive_, &block, &size, &offset);
    if (read == ARCHIVE_EOF) return std::string_view();
    if (read != ARCHIVE_OK) return Damage();
  }
  return std::string_view(static_cast<const char*>(block), size);
}

Status ZipFile::Damage() const {
  const char* const text = library_.archive_error_string(archive_);
  return {StatusCode::kDataDamaged, StrCat("the workbook or zip archive is corrupt or truncated (",
                                           text == nullptr ? "cannot be read" : text, ")")};
}

}  // namespace trifecta
