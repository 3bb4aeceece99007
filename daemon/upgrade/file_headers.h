// The version fields of the files in a data directory. Every format, past and future, keeps these
// fields and their checksums in place, so that any release can tell a newer file from a corrupt
// one. No I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace trifecta::upgrade {

// Manifests and base files both start with magic (8 bytes), version (4) and checksum (4).
inline constexpr size_t kVersionOffset = 8;
inline constexpr size_t kChecksumOffset = 12;
inline constexpr size_t kManifestLengthOffset = 16;
inline constexpr size_t kManifestHeaderBytes = 24;

// The values for the checksum field. The input is at least a header long.
uint32_t ManifestChecksum(std::string_view manifest);
uint32_t BaseHeaderChecksum(std::string_view file);

// Each returns the version of an intact file, and 0 if the magic or the checksum is wrong.
uint32_t ManifestVersion(std::string_view file);
uint32_t BaseFileVersion(std::string_view first_page);
uint32_t LogVersion(std::string_view first_page);
uint32_t ClockVersion(std::string_view first_page);
// `node` and `incarnation`: "NAME VERSION" on the first line, a checksum on the last.
uint32_t TextFileVersion(std::string_view file);
// `ring` and `marks`: the version in the first byte, a checksum in the last four.
uint32_t StateFileVersion(std::string_view file);

}  // namespace trifecta::upgrade
