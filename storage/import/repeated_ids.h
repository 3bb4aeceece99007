// Keeps different records apart that have the same id, by numbering them in the order of the input.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

#include "storage/base/seen_hashes.h"
#include "storage/base/status.h"

namespace trifecta {

// It bounds the memory.
inline constexpr size_t kNumberedRecordsMax = 250'000;

// One input.
class RepeatedIds {
 public:
  // Turns "Bolt" into "Bolt|2" for the second record with that id. Records with the same bytes get
  // the same id. Fails with kInvalidItem after kNumberedRecordsMax records.
  Status Number(std::string_view record, std::string* id);

 private:
  SeenHashes records_, ids_;
  size_t count_ = 0;
  std::unordered_map<uint64_t, uint32_t> by_record_, last_by_id_;  // only of repeats
};

}  // namespace trifecta
