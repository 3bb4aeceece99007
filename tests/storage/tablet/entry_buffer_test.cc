#include "storage/tablet/entry_buffer.h"

#include "tests/support/catch.h"
#include "tests/support/entry_sets.h"

namespace trifecta::storage {
namespace {

TEST_CASE("An entry buffer returns the words, weights and values that it was given") {
  EntryBuffer buffer;
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    INFO("seed " << seed);
    test::Twister random(seed);
    const test::EntryMap entries = test::RandomExtendedEntries(&random, 200);
    buffer.Clear();
    for (const auto& [word, state] : entries) buffer.Add(word, state, state.value.bytes());
    buffer.Finish();
    REQUIRE(buffer.size() == entries.size());
    EntryBuffer::WordRoom room;
    for (size_t i = 0; const auto& [word, state] : entries) {
      REQUIRE(buffer.Word(i, room) == word);
      REQUIRE(buffer.suffix(i) == word.substr(buffer.shared()[i]));
      REQUIRE(buffer.tombstone(i) == state.tombstone);
      REQUIRE(buffer.weight(i) == state.weight);
      REQUIRE(buffer.value(i) == state.value.bytes());
      REQUIRE(buffer.versions().VersionOf(i) == state.version);
      ++i;
    }
  }
}

TEST_CASE("Stored codes are kept only while the suffix is the one that they stand for") {
  const std::array<uint8_t, 2 + kSymbolBytesMax> padded = {1, 2};
  const auto codes = std::span(padded).first(2);
  const WordState state({1, 1}, false);
  EntryBuffer buffer;
  buffer.Add("tree", state, {});
  buffer.Add("trial", state, {}, {2, codes});
  buffer.Add("tribe", state, {}, {2, codes});  // was stored after "tree"
  CHECK(buffer.codes(0).empty());
  CHECK(std::ranges::equal(buffer.codes(1), codes));
  CHECK(buffer.codes(2).empty());
  CHECK(buffer.suffix(2) == "be");
}

}  // namespace
}  // namespace trifecta::storage
