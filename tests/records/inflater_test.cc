#include "storage/format/inflater.h"

#include <string>

#include "tests/records/decompressed.h"
#include "tests/support/catch.h"
#include "tests/support/gzip.h"

namespace trifecta::test {
namespace {

std::string Inflated(std::string_view compressed, size_t piece = SIZE_MAX, size_t room = 1000) {
  Inflater inflater;
  return Decompressed(&inflater, compressed, piece, room);
}

constexpr char kCut[] = "!the gzip data is truncated";
constexpr char kFollowed[] = "!unexpected data after the gzip stream";

}  // namespace

TEST_CASE("Gzip members are one text, whatever the sizes of pieces and room") {
  const std::string packed = Gzip("alpha\n") + Gzip("") + Gzip(std::string(5000, 'b')) + Gzip("c");
  const std::string text = "alpha\n" + std::string(5000, 'b') + "c";
  for (const size_t room : {1, 7, 100'000}) {
    for (size_t piece = 1; piece <= packed.size(); ++piece) {
      REQUIRE(Inflated(packed, piece, room) == text);
    }
  }
}

TEST_CASE("Zeros may follow the last gzip member, and nothing may follow them") {
  const std::string padded = Gzip("ab") + std::string(700, '\0');
  for (const size_t piece : {size_t{1}, size_t{50}, SIZE_MAX}) {
    CHECK(Inflated(padded, piece) == "ab");
    CHECK(Inflated(padded + "x", piece) == std::string("ab") + kFollowed);
    CHECK(Inflated(padded + Gzip("c"), piece) == std::string("ab") + kFollowed);
    CHECK(Inflated(Gzip("ab") + "x", piece) == std::string("ab") + kFollowed);
  }
}

TEST_CASE("Gzip data cut at any byte is damage, and what came before the cut is right") {
  const std::string text = "some words that are long enough to be cut";
  const std::string packed = Gzip(text);
  for (size_t size = 0; size < packed.size(); ++size) {
    const std::string inflated = Inflated(packed.substr(0, size));
    CHECK(inflated.ends_with(kCut));
    CHECK(text.starts_with(inflated.substr(0, inflated.size() - sizeof kCut + 1)));
  }
}

TEST_CASE("A wrong checksum, and what is not gzip, are damage") {
  std::string packed = Gzip("words");
  packed[packed.size() - 5] ^= 1;
  CHECK(Inflated(packed) == "words!the data is corrupt or not gzip (incorrect data check)");
  CHECK(Inflated("plain text") == "!the data is corrupt or not gzip (incorrect header check)");
  CHECK(Inflated(std::string(20, '\0')).starts_with("!"));
}

}  // namespace trifecta::test
