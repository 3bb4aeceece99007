// CRC-32C (Castagnoli, RFC 3720 appendix B.4): the checksum of every byte on disk.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace trifecta {

// The CRC of `bytes`, or of what `crc` covers followed by `bytes`.
uint32_t Crc32c(std::string_view bytes, uint32_t crc = 0);

// Whether the last four bytes are the little-endian CRC of the preceding ones.
bool EndsWithCrc32c(std::string_view bytes);

// `text` followed by the line that ends a text file: "crc32c ", then its CRC in hexadecimal.
std::string WithCrc32cLine(std::string_view text);

}  // namespace trifecta
