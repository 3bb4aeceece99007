// Writes the numbers of a part's rows (docs/internals/disk-format.md, "Columns of numbers"), in
// bounded memory.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "storage/index/spill_file.h"

namespace trifecta::storage {

class NumberWriter {
 public:
  // As for SpillFile.
  explicit NumberWriter(IndexDirectory* directory) : directory_(directory) {}

  // In the order of ranks. `numbers` is that field of the item.
  void AddRow(uint32_t rank, std::string_view numbers);

  // Appends the bytes to the segment, and returns their offset.
  using Put = std::function<uint64_t(std::string_view bytes)>;
  // Returns the table, which is empty if no row has a number, and begins the next part.
  Result<std::string> EndPart(uint32_t rows, const Put& put);

 private:
  struct Use {
    uint32_t rows = 0;
    uint8_t values = 1;  // 2 if some row has only the ends of a list, and 3 if one has a list
  };
  using Names = std::map<std::string, Use, std::less<>>;

  static void KeepCommonest(Names* names);

  IndexDirectory* const directory_;
  std::unique_ptr<SpillFile> rows_;  // as NumberRows; null while there are none
  Names names_;                      // the first ones
  std::string bytes_;
};

}  // namespace trifecta::storage
