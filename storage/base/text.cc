#include "storage/base/text.h"

#include <algorithm>

namespace trifecta {

void AppendParts(std::string* to, std::initializer_list<std::string_view> parts) {
  const size_t before = to->size();
  size_t size = before;
  for (const std::string_view part : parts) size += part.size();
  to->resize(size);
  char* at = to->data() + before;
  for (const std::string_view part : parts) at = std::copy(part.begin(), part.end(), at);
}

std::string ToHex(uint64_t number, size_t digits) {
  std::string text(digits, '0');
  for (size_t i = digits; i-- > 0; number >>= 4) text[i] = "0123456789abcdef"[number & 15];
  return text;
}

std::string_view FirstBytesOf(std::string_view text, size_t bytes) {
  while (bytes > 0 && bytes < text.size() && (static_cast<uint8_t>(text[bytes]) & 0xc0U) == 0x80)
    --bytes;
  return text.substr(0, bytes);
}

}  // namespace trifecta
