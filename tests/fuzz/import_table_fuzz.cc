// The reader of files, with text that is declared to be a table.
#include "tests/fuzz/import_fuzz.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  trifecta::FuzzImport(data, size, trifecta::FileFormat::kCsv);
  return 0;
}
