// Decompresses values: docs/internals/disk-format.md, "Compressed values".
//
// Most files of a store have the same dictionary, so its prepared form is cached by ID for the
// whole process. The cache takes at most 15 MiB. Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "storage/base/value.h"

namespace trifecta::storage {

inline constexpr size_t kDictionaryBytesMax = 32 << 10;
// What one block of zstd holds. Longer values are stored as they are.
inline constexpr size_t kCompressibleBytesMax = 128 << 10;

// 0 for the empty dictionary.
uint64_t DictionaryIdOf(std::string_view dictionary);

// The header of a frame's last block, if that is compressed to so many bytes.
inline std::string BlockHeaderOf(size_t bytes) {
  return {static_cast<char>(bytes << 3 | 5), static_cast<char>(bytes >> 5),
          static_cast<char>(bytes >> 13)};
}

// Calls `read_dictionary` unless the cache has it. Empty if either input is corrupt.
Value DecompressValue(std::string_view stored, uint64_t dictionary_id,
                      const std::function<std::string_view()>& read_dictionary);

}  // namespace trifecta::storage
