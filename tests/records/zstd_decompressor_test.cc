#include "storage/format/zstd_decompressor.h"

#include <string>

#include "tests/records/decompressed.h"
#include "tests/support/catch.h"
#include "tests/support/zstd.h"

namespace trifecta::test {
namespace {

std::string Unpacked(std::string_view compressed, size_t piece = SIZE_MAX, size_t room = 1000) {
  ZstdDecompressor decompressor;
  return Decompressed(&decompressor, compressed, piece, room);
}

// What pzstd puts before each frame: it is to be skipped, and has 4 bytes.
const std::string kSkipped("\x50\x2a\x4d\x18\x04\0\0\0abcd", 12);

}  // namespace

TEST_CASE("Zstd frames are one text, whatever the sizes of pieces and room") {
  const std::string packed =
      kSkipped + Zstd("alpha\n") + Zstd("") + Zstd(std::string(5000, 'b')) + kSkipped + Zstd("c");
  const std::string text = "alpha\n" + std::string(5000, 'b') + "c";
  for (const size_t room : {1, 7, 100'000}) {
    for (size_t piece = 1; piece <= packed.size(); ++piece) {
      REQUIRE(Unpacked(packed, piece, room) == text);
    }
  }
}

TEST_CASE("Zstd data cut at any byte is damage") {
  const std::string text = "some words that are long enough to be cut";
  const std::string packed = Zstd(text);
  for (size_t size = 0; size < packed.size(); ++size) {
    CHECK(Unpacked(packed.substr(0, size)).ends_with("!the zstd data is truncated"));
  }
}

TEST_CASE("A wrong zstd checksum, and what is not zstd, are damage") {
  std::string packed = Zstd("words");
  packed.back() ^= 1;
  CHECK(Unpacked(packed).find("!the data is corrupt or not zstd (") != std::string::npos);
  CHECK(Unpacked("plain text").starts_with("!the data is corrupt or not zstd ("));
  CHECK(Unpacked(Zstd("ab") + "plain text").starts_with("ab!the data is corrupt"));
}

TEST_CASE("Zstd data with a larger window than 8 MiB is refused, and told how to be made") {
  CHECK(Unpacked(Zstd("words", kZstdWindowLogMax)) == "words");
  CHECK(Unpacked(Zstd("words", kZstdWindowLogMax + 1)) ==
        "!the zstd data needs a window of more than 8 MiB; compress it without --long and --ultra");
}

}  // namespace trifecta::test
