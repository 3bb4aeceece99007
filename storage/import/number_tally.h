// Counts the filled cells of a load that have given no number.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "storage/record/entry_json.h"
#include "storage/record/finding.h"

namespace trifecta {

// One thread.
class NumberTally {
 public:
  // Takes what the conversion of a record has given.
  void Add(const ItemObject& entry);
  // One for each column with such cells. Its kind is kNoNumbers if no cell has given a number.
  std::vector<Finding> Findings() const;

 private:
  struct Column {
    bool has_number = false;
    uint64_t unread = 0;
    std::string example{};
  };

  // Null if there are too many.
  Column* Named(std::string_view name);

  std::map<std::string, Column, std::less<>> columns_;
};

}  // namespace trifecta
