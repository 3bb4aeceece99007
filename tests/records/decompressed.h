// What a decompressor makes of data that comes in pieces.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "storage/format/decompressor.h"
#include "tests/support/catch.h"

namespace trifecta::test {

// The text, given `piece` bytes at a time and taken `room` bytes at a time; then "!" and the
// failure, if any.
inline std::string Decompressed(Decompressor* decompressor, std::string_view compressed,
                                size_t piece, size_t room) {
  std::string text, output(room, '\0');
  for (;;) {
    std::string_view given = compressed.substr(0, piece);
    compressed.remove_prefix(given.size());
    const bool ended = given.empty();
    size_t written = 0;
    do {
      const Result<size_t> size = decompressor->Decompress(&given, output);
      if (!size.ok()) return text + "!" + size.status().message();
      written = *size;
      text.append(output, 0, written);
    } while (written > 0);
    CHECK(given.empty());
    if (!ended) continue;
    const Status end = decompressor->CheckEnd();
    return end.ok() ? text : text + "!" + end.message();
  }
}

}  // namespace trifecta::test
