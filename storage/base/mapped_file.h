// A whole file mapped read-only: how base files are read. No stray pointer can damage what is
// mapped so, and files are never changed once published.
//
// A page that the disk cannot give, or a file that someone else cuts, ends the process by SIGBUS
// when it is touched; the daemon names the file first (EndOnUnreadablePages in daemon/signals.h).
//
// Threads: everything is const but construction and destruction.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "storage/base/status.h"

namespace trifecta::storage {

class MappedFile {
 public:
  // kNotFound, kPermissionDenied or kIoError from the system; kDataDamaged for an empty file, which
  // cannot be mapped and which no file of ours is.
  static Result<std::unique_ptr<MappedFile>> Open(const std::string& path);

  ~MappedFile();
  MappedFile(const MappedFile&) = delete;
  MappedFile& operator=(const MappedFile&) = delete;

  // Valid as long as this object.
  std::string_view bytes() const { return bytes_; }

  // Turns off the kernel's read-ahead, which would read hundreds of KiB around each page.
  void ExpectRandomReads() const;
  // Starts to read these bytes, as far as the file has them.
  void ReadAhead(uint64_t offset, uint64_t bytes) const;

 private:
  struct Mapping;

  explicit MappedFile(std::unique_ptr<Mapping> mapping);

  const std::unique_ptr<Mapping> mapping_;
  std::string_view bytes_;
};

}  // namespace trifecta::storage
