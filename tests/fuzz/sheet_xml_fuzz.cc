// The XML of a workbook's strings and styles, a NUL, and that of a sheet: the CSV is well-formed.
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "net/file/sheet_xml.h"
#include "net/table/csv_reader.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const size_t end = text.find('\0');
  trifecta::net::SharedStrings strings;
  (void)strings.Parse(text.substr(0, end));
  std::string csv;
  trifecta::net::NumberFormats formats(size % 2 == 0);
  (void)formats.Parse(text.substr(0, end));
  trifecta::net::MergedCells merged;
  (void)merged.Parse(text.substr(end + 1));
  trifecta::net::SheetParser sheet(&strings, &csv, {false, &formats, &merged});
  (void)sheet.Parse(text.substr(end + 1));
  csv.erase(0, csv.find_first_not_of('\n'));
  for (trifecta::net::CsvReader reader(trifecta::net::SourceOf(csv), ','); reader.Next();) {
    if (!reader.row().problem.ok() && !reader.row().overlong) std::abort();
  }
  return 0;
}
