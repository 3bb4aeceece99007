// The members of a zip archive, in any order, read with libarchive.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "storage/base/descriptor.h"
#include "storage/base/status.h"

struct archive;

namespace trifecta {

class Libarchive;

inline constexpr std::string_view kZipMagic = "PK\x03\x04";

// Failures do not name the file. One thread.
class ZipFile {
 public:
  // Of a file that has `size` bytes, whose descriptor is duplicated, or of bytes in memory, which
  // outlive the result.
  static Result<std::unique_ptr<ZipFile>> Open(int fd, uint64_t size);
  static Result<std::unique_ptr<ZipFile>> Open(std::string_view bytes);
  ~ZipFile();
  ZipFile(const ZipFile&) = delete;
  ZipFile& operator=(const ZipFile&) = delete;

  uint64_t size() const { return size_; }
  // The paths of the files, with the sizes that the directory states.
  const std::map<std::string, uint64_t, std::less<>>& members() const { return members_; }

  Status Seek(std::string_view member);
  // The next bytes of the member, valid until the next call; none at its end.
  Result<std::string_view> Read();

 private:
  ZipFile();

  static Result<std::unique_ptr<ZipFile>> WithMembers(std::unique_ptr<ZipFile> zip);
  // Calls `visit` with each file's path and size until it returns false.
  template <typename Visit>
  Status VisitMembers(const Visit& visit);
  Status Damage() const;

  const Libarchive& library_;
  std::optional<Descriptor> file_;
  std::string_view bytes_;  // unless there is a file
  uint64_t size_ = 0;
  archive* archive_ = nullptr;
  std::map<std::string, uint64_t, std::less<>> members_;
};

}  // namespace trifecta
