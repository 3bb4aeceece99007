// The reader of files, with JSON in any layout.
#include "tests/fuzz/import_fuzz.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size > 0 && (data[0] == '{' || data[0] == '[')) trifecta::FuzzImport(data, size, {});
  return 0;
}
