#include "storage/tablet/base_walk.h"

#include <set>
#include <string>
#include <vector>

#include "storage/memtable/epoch.h"
#include "storage/memtable/memtable_walk.h"
#include "storage/tablet/base_file_builder.h"
#include "tests/support/catch.h"
#include "tests/support/entry_sets.h"

namespace trifecta::storage {
namespace {

using test::Below;
using test::EntriesIn;
using test::EntryMap;
using test::RandomEntries;
using test::Twister;

// From every word by itself.
PatternMatches MatchesOf(const EntryMap& entries, const Pattern& pattern) {
  std::set<std::string> beginnings;
  PatternMatches found;
  for (const auto& [word, state] : entries) {
    Pattern::State at = pattern.Start();
    bool has_begun = pattern.HasBegun(at), goes_on = true;
    if (has_begun) beginnings.emplace();
    for (size_t read = 0; goes_on && !at.matches && read <= word.size(); ++read) {
      const char byte = read < word.size() ? word[read] : '\0';
      goes_on = pattern.Step(static_cast<uint8_t>(byte), &at);
      if (!has_begun && pattern.HasBegun(at)) beginnings.insert(word.substr(0, read + 1));
      has_begun = has_begun || pattern.HasBegun(at);
    }
    if (pattern.extent() == Pattern::Extent::kWhole && pattern.Matches(word)) {
      found.words.push_back(word);
    }
  }
  found.beginnings.assign(beginnings.begin(), beginnings.end());
  return found;
}

PatternMatches FoundInFile(const BaseFile& file, const Pattern& pattern) {
  PatternMatches found;
  REQUIRE(BaseWalk(&file, &pattern, &found).Run().ok());
  return found;
}

std::string RandomQuery(Twister* random, const EntryMap& entries) {
  auto entry = entries.begin();
  std::advance(entry, static_cast<ptrdiff_t>(Below(random, entries.size())));
  std::string_view rest = entry->first;
  for (size_t characters = Below(random, 8); characters > 0 && !rest.empty(); --characters) {
    TakeCharacter(&rest);
  }
  return entry->first.substr(0, entry->first.size() - rest.size());
}

Pattern RandomPattern(Twister* random, const EntryMap& entries) {
  const std::string query = RandomQuery(random, entries);
  const FoldTable* const tables[] = {nullptr, &FoldTable::CaseAndMarks(), &FoldTable::Full()};
  const FoldTable* const table = tables[Below(random, 3)];
  const bool is_whole = Below(random, 3) == 0;
  const auto errors = static_cast<unsigned>(Below(random, query.empty() ? 1 : 3));
  return Pattern(query, table, is_whole ? Pattern::Extent::kWhole : Pattern::Extent::kBeginning,
                 errors);
}

TEST_CASE("a walk finds all words that match and how they begin, in a base file and a memtable") {
  const auto seed = GENERATE(range(0, 60));
  Twister random(static_cast<uint64_t>(seed));
  const EntryMap entries = RandomEntries(&random, 1 + Below(&random, 3000));
  const std::string bytes = BuildBaseFile(1, EntriesIn(entries)).bytes;
  const auto file = BaseFile::FromBytes("base", bytes);
  REQUIRE(file.ok());
  Epoch epoch;
  Memtable memtable(&epoch, 1 << 20);
  for (const Entry& entry : EntriesIn(entries)) memtable.Apply(entry, Lookup());
  for (int round = 0; round < 30; ++round) {
    const Pattern pattern = RandomPattern(&random, entries);
    const PatternMatches expected = MatchesOf(entries, pattern);
    const PatternMatches in_file = FoundInFile(**file, pattern);
    CHECK(in_file.beginnings == expected.beginnings);
    CHECK(in_file.words == expected.words);
    PatternMatches in_memtable;
    Epoch::Guard guard(&epoch);
    FindMatches(memtable, pattern, &in_memtable);
    CHECK(in_memtable.beginnings == expected.beginnings);
    CHECK(in_memtable.words == expected.words);
  }
}

// A search with fold or typos needs both, and makes one walk.
TEST_CASE("a walk for whole words finds the beginnings that a walk for beginnings does") {
  const auto seed = GENERATE(range(0, 20));
  Twister random(static_cast<uint64_t>(seed));
  EntryMap entries = RandomEntries(&random, 1'000);
  for (const char* const word :
       {"straße", "Strasse", "stras", "cafe\u0301", "cafes", "Cafe\u0301s"}) {
    entries[word] = WordState({1, 1}, false);
  }
  const std::string bytes = BuildBaseFile(1, EntriesIn(entries)).bytes;
  const auto file = BaseFile::FromBytes("base", bytes);
  REQUIRE(file.ok());
  for (int round = 0; round < 60; ++round) {
    const char* const accented[] = {"stras", "cafe", "cafe\u0301"};
    const std::string query = round < 3 ? accented[round] : RandomQuery(&random, entries);
    if (Fold(query).empty()) continue;
    INFO(query);
    const FoldTable& table = FoldTable::Full();
    for (unsigned errors = 0; errors <= Pattern::kErrorsMax; ++errors) {
      const Pattern whole(query, &table, Pattern::Extent::kWhole, errors);
      const Pattern beginning(query, &table, Pattern::Extent::kBeginning, errors);
      CHECK(FoundInFile(**file, whole).beginnings == FoundInFile(**file, beginning).beginnings);
    }
  }
}

TEST_CASE("a walk reports damage in a bucket that may hold a match, and in no other") {
  EntryMap entries;
  for (int i = 0; i < 20'000; ++i) {
    entries[(i % 2 == 0 ? "a" : "z") + std::to_string(i)] = WordState({1, 1}, false);
  }
  std::string bytes = BuildBaseFile(1, EntriesIn(entries)).bytes;
  bytes[kBasePageBytes + 100] ^= 1;  // among the first entries
  const auto file = BaseFile::FromBytes("base", bytes);
  REQUIRE(file.ok());
  const Pattern in_z("Z19", &FoldTable::Full(), Pattern::Extent::kBeginning, 0);
  PatternMatches found;
  CHECK(BaseWalk(file->get(), &in_z, &found).Run().ok());
  CHECK(found.beginnings == std::vector<std::string>{"z19"});
  const Pattern in_a("A1000", &FoldTable::Full(), Pattern::Extent::kBeginning, 0);
  CHECK(BaseWalk(file->get(), &in_a, &found).Run().code() == StatusCode::kDataDamaged);
}

}  // namespace
}  // namespace trifecta::storage
