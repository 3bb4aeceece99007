// The table check of `load --replace`: any input is safe to judge, and a file name can only make
// the check stricter.
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "cmd/load/csv_kind.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using trifecta::cmd::RecogniseIrregularTable;
  const std::string_view sample(reinterpret_cast<const char*>(data), size);
  const bool table = RecogniseIrregularTable(sample, "words.txt").has_value();
  for (const char* name : {"words.csv", "words.tsv"}) {
    if (!RecogniseIrregularTable(sample, name) && table) std::abort();
  }
  return 0;
}
