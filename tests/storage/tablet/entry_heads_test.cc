#include "storage/tablet/entry_heads.h"

#include <array>
#include <cstdint>
#include <vector>

#include "storage/base/limits.h"
#include "tests/support/catch.h"
#include "tests/support/entry_sets.h"

namespace trifecta::storage {
namespace {

// Writes an entry, checks that it reads back by the rules of the format, and returns its size.
size_t RoundTrip(const EntryWriter& writer, size_t shared, const std::vector<uint8_t>& codes) {
  std::array<uint8_t, 5> bytes{};
  uint8_t* end = bytes.data();
  const bool codes_follow = writer.Write(shared, codes, &end);
  const auto size = static_cast<size_t>(end - bytes.data());
  Decoder decoder({reinterpret_cast<const char*>(bytes.data()), size});
  const EntryHead head = writer.heads()[decoder.Fixed<uint8_t>()];
  REQUIRE(head.IsValid());
  REQUIRE(head.shared + (head.Has(EntryHead::kSharedFollows) ? decoder.Varint() : 0) == shared);
  REQUIRE(head.count() + (head.Has(EntryHead::kCountFollows) ? decoder.Varint() : 0) ==
          codes.size());
  REQUIRE((decoder.ok() && decoder.empty()));
  REQUIRE(head.Has(EntryHead::kHasCodes) != codes_follow);
  if (codes_follow) return size + codes.size();
  REQUIRE(std::equal(codes.begin(), codes.end(), head.codes.begin()));
  return size;
}

TEST_CASE("Fixed and trained entry heads express every length, seen in training or not") {
  test::Twister random(1);
  const auto any_codes = [&](size_t count) {
    return std::vector<uint8_t>(count, static_cast<uint8_t>(test::Below(&random, 3)));
  };
  EntryHeadTrainer trainer;
  for (int i = GENERATE(0, 20, 5'000); i > 0; --i) {
    trainer.Add(test::Below(&random, i % 2 == 0 ? 4 : 300), any_codes(test::Below(&random, 40)));
  }
  for (const EntryHeads& heads : {kFixedEntryHeads, trainer.Train()}) {
    const EntryWriter writer(heads);
    REQUIRE(writer.IsComplete());
    for (const size_t shared : {0, 1, 3, 14, 15, 16, 127, 128, 254, 255, 256, int{kKeyBytesMax}}) {
      for (const size_t count : {0, 1, 2, 3, 14, 15, 30, 31, 32, 128, 2 * int{kKeyBytesMax}}) {
        RoundTrip(writer, shared, any_codes(count));
      }
    }
  }
}

TEST_CASE("A frequent short suffix takes one byte in all, and frequent lengths one beside theirs") {
  const std::vector<uint8_t> plural = {7}, name(20, 1);
  EntryHeadTrainer trainer;
  for (int i = 0; i < 10; ++i) {
    trainer.Add(4, plural);
    trainer.Add(40, name);
  }
  const EntryWriter trained(trainer.Train()), fixed(kFixedEntryHeads);
  CHECK(RoundTrip(trained, 4, plural) == 1);
  CHECK(RoundTrip(trained, 4, {8}) == 2);
  CHECK(RoundTrip(trained, 40, name) == 21);
  CHECK(RoundTrip(fixed, 40, name) == 23);
}

TEST_CASE("Entry heads that cannot express some entry are recognized") {
  EntryHeads heads = kFixedEntryHeads;
  heads.back() = heads.front();
  CHECK(!EntryWriter(heads).IsComplete());
}

}  // namespace
}  // namespace trifecta::storage
