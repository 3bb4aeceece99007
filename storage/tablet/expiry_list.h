// The keys of a base file that expire, earliest first: docs/internals/disk-format.md, "Expiry
// list".
#pragma once

#include <cstdint>
#include <string>

#include "storage/base/status.h"

namespace trifecta::storage {

class BaseFile;
class EntryBuffer;

// After EntryBuffer::Finish.
std::string EncodeExpiryList(const EntryBuffer& entries);

// A place in the list of one file. It does not refer to the file, so it may outlive it.
class ExpiryCursor {
 public:
  // Moves to the next row, unless there is none or it expires after `through`.
  Result<bool> Next(const BaseFile& file, uint64_t through);

  const std::string& key() const { return key_; }
  uint64_t expiry() const { return expiry_; }
  // How many it has read.
  uint64_t rows() const { return rows_; }

 private:
  uint64_t offset_ = 0, expiry_ = 0, rows_ = 0;
  std::string key_;
};

// Whether the list and the header have exactly the expiries of the file's entries.
bool HasCorrectExpiryList(const BaseFile& file);

}  // namespace trifecta::storage
