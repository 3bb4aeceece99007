// The XML of a workbook's strings and styles, a NUL, and that of a sheet: the CSV is well-formed.
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "storage/format/csv_reader.h"
#include "storage/format/sheet_xml.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const size_t end = text.find('\0');
  trifecta::SharedStrings strings;
  (void)strings.Parse(text.substr(0, end));
  std::string csv;
  trifecta::NumberFormats formats(size % 2 == 0);
  (void)formats.Parse(text.substr(0, end));
  trifecta::MergedCells merged;
  (void)merged.Parse(text.substr(end + 1));
  trifecta::SheetParser sheet(&strings, &csv, {false, &formats, &merged});
  (void)sheet.Parse(text.substr(end + 1));
  csv.erase(0, csv.find_first_not_of('\n'));
  for (trifecta::CsvReader reader(trifecta::SourceOf(csv), ','); reader.Next();) {
    if (!reader.row().problem.ok() && !reader.row().overlong) std::abort();
  }
  return 0;
}
