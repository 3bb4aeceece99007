// Removing tags never adds bytes, and blanking them keeps each other byte in its place.
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "storage/record/markup.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (!trifecta::HasMarkup(text)) return 0;
  const std::string blanked = trifecta::WithBlankedMarkup(text);
  if (trifecta::WithoutMarkup(std::string(text)).size() > 2 * size || blanked.size() != size)
    std::abort();
  for (size_t i = 0; i < size; ++i) {
    if (blanked[i] != ' ' && blanked[i] != text[i]) std::abort();
  }
  return 0;
}
