// The members of a zip archive, in any order, read with libarchive.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "cmd/load/input.h"
#include "storage/base/status.h"

struct archive;

namespace trifecta::cmd {

inline constexpr std::string_view kZipMagic = "PK\x03\x04";
inline constexpr uint64_t kZipBytesMax = uint64_t{1} << 30;

// Failures do not name the file. One thread.
class ZipFile {
 public:
  // `begin` has been read from `input`, which outlives the result. A zip's directory is at its end,
  // so piped or compressed input is first copied to an unnamed file in `temporary_directory`.
  static Result<std::unique_ptr<ZipFile>> Open(Input* input, std::string_view begin,
                                               const std::string& temporary_directory);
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
  ZipFile() = default;

  Status Copy(Input* input, std::string_view begin, const std::string& directory);
  // Calls `visit` with each file's path and size until it returns false.
  template <typename Visit>
  Status VisitMembers(const Visit& visit);
  Status Damage() const;

  int fd_ = -1;
  uint64_t size_ = 0;
  archive* archive_ = nullptr;
  std::map<std::string, uint64_t, std::less<>> members_;
};

}  // namespace trifecta::cmd
