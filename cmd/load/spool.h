// Records that wait on disk, so that memory stays flat however many there are.
#pragma once

#include <cstdint>
#include <cstdio>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/base/status.h"

namespace trifecta::cmd {

// Opens a file without a name, which only this process can read and which disappears with it.
// Returns -1 and sets errno on failure.
int OpenUnnamedFile(const std::string& directory);

// One thread at a time. All records are appended before the first is read.
class Spool {
 public:
  explicit Spool(std::string directory) : directory_(std::move(directory)) {}

  // `record` is not empty.
  Status Append(std::string_view record);
  uint64_t count() const { return count_; }
  // The offset of the next record to be appended.
  uint64_t bytes() const { return bytes_; }

  // A record is valid until the next call, and empty after the last one.
  Result<std::string_view> Next() { return ReadAt(next_); }
  Result<std::string_view> ReadAt(uint64_t offset);

 private:
  Status Failure() const;

  const std::string directory_;
  std::vector<char> buffer_;
  // Each record follows its size, a native size_t. Null while there is none.
  std::unique_ptr<std::FILE, int (*)(std::FILE*)> file_{nullptr, std::fclose};
  std::string record_;
  uint64_t count_ = 0, bytes_ = 0, next_ = 0;
};

}  // namespace trifecta::cmd
