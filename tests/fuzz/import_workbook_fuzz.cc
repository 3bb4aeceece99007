// The reader of files, with an archive. sheet_xml_fuzz.cc reaches deeper into a sheet.
#include "tests/fuzz/import_fuzz.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size > 0 && data[0] == 'P') trifecta::FuzzImport(data, size, {});
  return 0;
}
