// libarchive, loaded at its first use. With libxml2 and ICU, which it links, it would add a third
// to the time of every short command.
#pragma once

#include <archive.h>
#include <archive_entry.h>
#include <dlfcn.h>

#include "storage/base/status.h"

namespace trifecta {

class Libarchive {
  void* const library_ = dlopen("libarchive.so.13", RTLD_LAZY);

 public:
  // Its functions may be called only if status() is ok.
  static const Libarchive& Get() {
    static const Libarchive kLoaded;
    return kLoaded;
  }
  Status status() const {
    if (library_ != nullptr) return Status::Ok();
    return {StatusCode::kIoError, "cannot load libarchive.so.13; install it, or unpack the file"};
  }

#define TRIFECTA_FUNCTION(name)                                       \
  decltype(&::name) const name = reinterpret_cast<decltype(&::name)>( \
      library_ == nullptr ? nullptr                                   \
                          : dlsym(library_, #name))  // NOLINT(bugprone-macro-parentheses)
  TRIFECTA_FUNCTION(archive_entry_filetype);
  TRIFECTA_FUNCTION(archive_entry_pathname);
  TRIFECTA_FUNCTION(archive_entry_pathname_utf8);
  TRIFECTA_FUNCTION(archive_entry_size);
  TRIFECTA_FUNCTION(archive_errno);
  TRIFECTA_FUNCTION(archive_error_string);
  TRIFECTA_FUNCTION(archive_filter_bytes);
  TRIFECTA_FUNCTION(archive_filter_count);
  TRIFECTA_FUNCTION(archive_format);
  TRIFECTA_FUNCTION(archive_read_data_block);
  TRIFECTA_FUNCTION(archive_read_free);
  TRIFECTA_FUNCTION(archive_read_new);
  TRIFECTA_FUNCTION(archive_read_next_header);
  TRIFECTA_FUNCTION(archive_read_open);
  TRIFECTA_FUNCTION(archive_read_open_fd);
  TRIFECTA_FUNCTION(archive_read_open_memory);
  TRIFECTA_FUNCTION(archive_read_support_filter_bzip2);
  TRIFECTA_FUNCTION(archive_read_support_filter_lz4);
  TRIFECTA_FUNCTION(archive_read_support_filter_lzip);
  TRIFECTA_FUNCTION(archive_read_support_filter_xz);
  TRIFECTA_FUNCTION(archive_read_support_filter_zstd);
  TRIFECTA_FUNCTION(archive_read_support_format_empty);
  TRIFECTA_FUNCTION(archive_read_support_format_raw);
  TRIFECTA_FUNCTION(archive_read_support_format_tar);
  TRIFECTA_FUNCTION(archive_read_support_format_zip_seekable);
  TRIFECTA_FUNCTION(archive_set_error);
#undef TRIFECTA_FUNCTION
};

}  // namespace trifecta
