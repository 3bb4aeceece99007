#include "tests/cmd/load/compressed.h"

#include <archive.h>
#include <archive_entry.h>

#include <stdexcept>

namespace trifecta::cmd {
namespace {

la_ssize_t Append(archive*, void* to, const void* bytes, size_t size) {
  static_cast<std::string*>(to)->append(static_cast<const char*>(bytes), size);
  return static_cast<la_ssize_t>(size);
}

void AddFilter(archive* writer, Compression compression) {
  if (compression == Compression::kGzip) archive_write_add_filter_gzip(writer);
  if (compression == Compression::kZstd) archive_write_add_filter_zstd(writer);
  if (compression == Compression::kXz) archive_write_add_filter_xz(writer);
  if (compression == Compression::kBzip2) archive_write_add_filter_bzip2(writer);
  if (compression == Compression::kLz4) archive_write_add_filter_lz4(writer);
  if (compression == Compression::kLzip) archive_write_add_filter_lzip(writer);
}

}  // namespace

std::string Compressed(std::string_view text, Compression compression) {
  if (text.empty() && compression == Compression::kLz4) {
    // libarchive 3.6 crashes on it; this is what the program lz4 writes.
    return {"\x04\x22\x4d\x18\x64\x40\xa7\0\0\0\0\x05\x5d\xcc\x02", 15};
  }
  std::string bytes;
  archive* const writer = archive_write_new();
  archive_write_set_format_raw(writer);
  archive_write_set_bytes_in_last_block(writer, 1);
  AddFilter(writer, compression);
  archive_entry* const entry = archive_entry_new();
  archive_entry_set_filetype(entry, AE_IFREG);
  const bool written = archive_write_open(writer, &bytes, nullptr, Append, nullptr) == ARCHIVE_OK &&
                       archive_write_header(writer, entry) == ARCHIVE_OK &&
                       archive_write_data(writer, text.data(), text.size()) ==
                           static_cast<la_ssize_t>(text.size()) &&
                       archive_write_close(writer) == ARCHIVE_OK;
  archive_entry_free(entry);
  archive_write_free(writer);
  if (!written) throw std::runtime_error("cannot compress");
  return bytes;
}

static std::string Archive(const std::vector<std::pair<std::string, std::string>>& files,
                           int format) {
  std::string bytes;
  archive* const writer = archive_write_new();
  if (format == ARCHIVE_FORMAT_ZIP) archive_write_set_bytes_in_last_block(writer, 1);
  format == ARCHIVE_FORMAT_TAR ? archive_write_set_format_v7tar(writer)
                               : archive_write_set_format(writer, format);
  bool written = archive_write_open(writer, &bytes, nullptr, Append, nullptr) == ARCHIVE_OK;
  for (const auto& [name, text] : files) {
    archive_entry* const entry = archive_entry_new();
    archive_entry_set_pathname(entry, name.c_str());
    archive_entry_set_filetype(entry, name.ends_with('/') ? AE_IFDIR : AE_IFREG);
    archive_entry_set_perm(entry, 0644);
    archive_entry_set_size(entry, static_cast<la_int64_t>(text.size()));
    written = written && archive_write_header(writer, entry) == ARCHIVE_OK &&
              archive_write_data(writer, text.data(), text.size()) ==
                  static_cast<la_ssize_t>(text.size());
    archive_entry_free(entry);
  }
  written = archive_write_close(writer) == ARCHIVE_OK && written;
  archive_write_free(writer);
  if (!written) throw std::runtime_error("cannot write an archive");
  return bytes;
}

std::string Tar(const std::vector<std::pair<std::string, std::string>>& files, bool old) {
  return Archive(files, old ? ARCHIVE_FORMAT_TAR : ARCHIVE_FORMAT_TAR_USTAR);
}

std::string Zip(const std::vector<std::pair<std::string, std::string>>& files) {
  return Archive(files, ARCHIVE_FORMAT_ZIP);
}

}  // namespace trifecta::cmd
