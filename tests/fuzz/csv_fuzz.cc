// The rows of delimited text have all its bytes, and are the same in whatever pieces it comes.
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "storage/format/csv_reader.h"
#include "storage/record/weight_column.h"

namespace {

std::vector<std::string> CellsOf(std::string_view text, char separator, size_t piece) {
  std::string_view rest = text;
  const auto source = [&rest, piece]() -> trifecta::Result<std::string_view> {
    const std::string_view some = rest.substr(0, piece);
    rest.remove_prefix(some.size());
    return some;
  };
  std::vector<std::string> cells;
  std::string rows;
  for (trifecta::CsvReader reader(source, separator); reader.Next();) {
    if (reader.row().overlong) return {};
    rows.append(reader.row().text).push_back('\n');
    cells.insert(cells.end(), reader.row().cells.begin(), reader.row().cells.end());
  }
  if (!rows.starts_with(text) || rows.size() > text.size() + 1) std::abort();
  return cells;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  for (const char separator : {';', '\t'}) {
    const std::vector<std::string> cells = CellsOf(text, separator, size + 1);
    if (CellsOf(text, separator, 3) != cells) std::abort();
    trifecta::WeightColumn weights;
    for (const std::string& cell : cells) (void)weights.Parse(cell);
  }
  return 0;
}
