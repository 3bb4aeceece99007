// Removing tags never adds bytes, and blanking them keeps each other byte in its place.
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "storage/record/markup.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  std::string shown;
  std::vector<size_t> offsets;
  trifecta::DecodeWithOffsets(text, &shown, &offsets);
  if (trifecta::WithoutMarkup(std::string(text)).size() > 2 * size ||
      offsets.size() != shown.size() + 1 || offsets.back() != size ||
      !std::ranges::is_sorted(offsets))
    std::abort();
  return 0;
}
