#include "storage/base/crc32c.h"

#include <isa-l/crc.h>

#include <climits>

#include "storage/base/coding.h"
#include "storage/base/text.h"

namespace trifecta {

uint32_t Crc32c(std::string_view bytes, uint32_t crc) {
  while (!bytes.empty()) {
    const std::string_view piece = bytes.substr(0, INT_MAX / 2);
    crc = ~crc32_iscsi(reinterpret_cast<unsigned char*>(const_cast<char*>(piece.data())),
                       static_cast<int>(piece.size()), ~crc);
    bytes.remove_prefix(piece.size());
  }
  return crc;
}

bool EndsWithCrc32c(std::string_view bytes) {
  if (bytes.size() < sizeof(uint32_t)) return false;
  const std::string_view body = bytes.substr(0, bytes.size() - sizeof(uint32_t));
  return LoadFixed<uint32_t>(bytes.data() + body.size()) == Crc32c(body);
}

std::string WithCrc32cLine(std::string_view text) {
  return StrCat(text, "crc32c ", ToHex(Crc32c(text), 8), "\n");
}

}  // namespace trifecta
