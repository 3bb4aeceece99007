#include "storage/base/word_parts.h"

#include <algorithm>
#include <string>
#include <vector>

#include "storage/base/expiry.h"
#include "storage/base/text.h"
#include "tests/support/catch.h"
#include "tests/support/small_store.h"
#include "tests/support/temp_dir.h"

namespace trifecta {
namespace {

using test::Below;

Version AtSecond(uint64_t seconds) { return {seconds * 1000 << 16, 1}; }

// As a coordinator makes it. An empty part that is not kept is removed.
WordState Put(Version version, WordParts kept, const std::string& value = "", uint64_t expiry = 0,
              uint64_t weight = kNoWeight) {
  Item word{.id{}, .text{}, .value = value};
  word.set_expiry(expiry);
  WordState state = WordState::Added(version, weight, EncodeWordValue(word));
  KeepParts(kept, WordState(), &state);
  return state;
}

std::string PartsOf(const WordState& state) {
  if (state.tombstone) return "deleted";
  return StrCat(state.weight, ' ', JsonValueOf(state.value), ' ', ExpiryOf(state.value.bytes()));
}

// Random writes of one word in the order of their versions, and what they leave.
struct WordHistory {
  explicit WordHistory(test::Twister* random) {
    uint64_t weight = 0, expiry = 0;
    std::string value;
    for (uint64_t i = 1, count = 1 + Below(random, 7); i <= count; ++i) {
      const Version version{i * 1'000 + Below(random, 900),
                            static_cast<uint16_t>(Below(random, 3))};
      const bool deletes = Below(random, 6) == 0, weighs = deletes || Below(random, 2) == 0;
      const auto kept =
          static_cast<WordParts>(deletes ? 0 : std::min<uint64_t>(Below(random, 6), kBothParts));
      const auto gives = [&] { return !deletes && Below(random, 3) != 0; };
      const bool sets_value = (kept & kValuePart) == 0, sets_expiry = (kept & kExpiryPart) == 0;
      if (weighs) weight = deletes ? 0 : i;
      if (sets_value) value = gives() ? StrCat(i) : "";
      if (sets_expiry) expiry = gives() ? 8'000'000'000 + i : 0;
      writes.push_back(deletes ? WordState(version, true)
                               : Put(version, kept, sets_value ? value : "",
                                     sets_expiry ? expiry : 0, weighs ? weight : kNoWeight));
      result = deletes ? "deleted" : StrCat(weight, ' ', value, ' ', expiry);
    }
    merged = writes[0];
    for (const WordState& write : writes) merged = Merged(merged, write);
  }

  std::vector<WordState> writes;
  WordState merged;
  std::string result;
};

TEST_CASE("each part of a word is that of the last write that names it, in any order of merges") {
  test::Twister random(1);
  for (int round = 0; round < 5'000; ++round) {
    const WordHistory history(&random);
    CAPTURE(round);
    REQUIRE(PartsOf(history.merged) == history.result);
    std::vector<WordState> replicas = history.writes;
    replicas.push_back(replicas[Below(&random, replicas.size())]);
    while (replicas.size() > 1) {
      std::ranges::shuffle(replicas, random);
      const WordState a = replicas.back(), b = replicas.front();
      replicas.pop_back();
      replicas.front() = Merged(a, b);
      REQUIRE(replicas.front() == Merged(b, a));
      REQUIRE(Adds(a, b) == (replicas.front() != b));
    }
    REQUIRE(replicas[0] == history.merged);
  }
}

TEST_CASE("a store keeps the parts of words in its log, its memtables and its files") {
  test::Twister random(GENERATE(1U, 2U, 3U));
  const test::TempDir directory;
  const storage::StoreOptions options = test::SmallStore(PosixFileSystem(), directory.path());
  std::vector<test::EntryMap> rounds(7);
  test::EntryMap expected;
  for (int i = 0; i < 300; ++i) {
    WordHistory history(&random);
    expected[StrCat("word", i)] = history.merged;
    std::ranges::shuffle(history.writes, random);
    for (size_t round = 0; round < history.writes.size(); ++round)
      rounds[round][StrCat("word", i)] = history.writes[round];
  }
  auto store = test::MustOpen(options);
  for (const test::EntryMap& round : rounds) {
    REQUIRE(test::WriteAll(store.get(), round).ok());
    if (Below(&random, 2) == 0) REQUIRE(store->Checkpoint().ok());
    if (Below(&random, 2) == 0) continue;
    store.reset();
    store = test::MustOpen(options);
  }
  CHECK(test::Difference(*test::HeldBy(*store), expected) == "");
  REQUIRE(store->Checkpoint().ok());
  CHECK(test::Difference(*test::HeldBy(*store), expected) == "");
}

TEST_CASE("a word without a value and an expiry stores no bytes for their versions") {
  const WordState added = Merged(WordState(AtSecond(1), true), Put(AtSecond(2), kBothParts));
  CHECK(Merged(added, Put(AtSecond(3), kBothParts)).value.empty());
}

TEST_CASE("a word that is written after its expiry keeps nothing from before") {
  const WordState expiring = Put(AtSecond(10), 0, "1", 20, 5);
  const auto after = [&](const WordState& write) {
    Lookup state(Merged(expiring, write));
    CHECK(ExpireIfDue("sale", 40'000, &state));
    return PartsOf(state);
  };
  CHECK(after(Put(AtSecond(15), kBothParts)) == "deleted");
  CHECK(after(Put(AtSecond(30), kBothParts)) == "0  0");
  CHECK(after(Put(AtSecond(30), kExpiryPart, "2", 0, 9)) == "9 2 0");
}

}  // namespace
}  // namespace trifecta
