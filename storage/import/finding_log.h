// The findings of a load, each once and with its count, in bounded memory.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "storage/record/entry_json.h"
#include "storage/record/finding.h"

namespace trifecta {

// One thread.
class FindingLog {
 public:
  // Returns whether it is new, and has found room.
  bool Add(const Finding& finding);
  // Before the findings on another part of the same file, by which it tells whether a column has
  // given a number.
  void BeginPart(std::span<const Finding> findings);
  // Counts the cells of the entry that have given no number.
  void CountNumbers(const ItemObject& entry);

  // In their order, and then one for each column that has such cells.
  std::vector<Finding> All() const;
  // Those last ones.
  std::vector<Finding> OfNumbers() const;
  bool has_loss() const { return has_loss_; }

 private:
  struct Column {
    bool has_number = false;
    uint64_t unread = 0;
    std::string example;
  };

  // Null if there are too many.
  Column* Named(std::string_view name);

  std::vector<Finding> findings_;
  std::map<std::string, Column, std::less<>> columns_;
  bool has_loss_ = false, has_parts_ = false;
};

// As the API has it, and back. The result has no role but a member of items.
void WriteFinding(const Finding& finding, JsonWriter* json);
Finding FindingOfJson(const JsonValue& json);

}  // namespace trifecta
