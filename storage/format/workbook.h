// A sheet of an xlsx workbook, as CSV.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "storage/base/status.h"
#include "storage/format/byte_source.h"
#include "storage/format/zip_file.h"

namespace trifecta {

struct OpenedSheet {
  ByteSource csv;
  std::string name;
  size_t other_sheets = 0;
  size_t skipped_sheets = 0;         // of the others: charts and empty sheets before this one
  std::string choices;               // "1 'Cover', 2 'Data'"
  std::vector<std::string> names;    // of the sheets in `choices`
  bool has_formatting = false;       // that `as_shown` applies
  std::vector<bool> hidden_columns;  // it may be shorter than a row
};

bool IsWorkbook(ZipFile* zip);
// Whether it is a document of Microsoft Office or of LibreOffice.
bool IsOfficeDocument(const ZipFile& zip);

// `name` is the file's, which the failures of OpenedSheet::csv begin with. Each part of the
// workbook may unpack to 100 times the file's size, or to 64 MiB if that is more.
// `sheet` is a name, a number from 1, or empty for the first visible sheet with cells.
// `as_shown` applies NumberFormats and MergedCells.
// `reserve`, unless it is null, is asked for the memory that the workbook's strings take.
Result<OpenedSheet> OpenSheet(std::unique_ptr<ZipFile> zip, const std::string& name,
                              const std::string& sheet, bool as_shown,
                              const std::function<Status(size_t bytes)>& reserve = nullptr);

}  // namespace trifecta
