#include "storage/match/fold_table.h"

#include <cstdio>
#include <string>

#include "storage/base/crc32c.h"
#include "tests/support/catch.h"

namespace trifecta::storage {
namespace {

std::string Utf8(char32_t c) {
  std::string text;
  const auto put = [&](char32_t byte) { text.push_back(static_cast<char>(byte)); };
  if (c < 0x80) {
    put(c);
  } else if (c < 0x800) {
    put(0xc0 | c >> 6), put(0x80 | (c & 0x3f));
  } else if (c < 0x10000) {
    put(0xe0 | c >> 12), put(0x80 | (c >> 6 & 0x3f)), put(0x80 | (c & 0x3f));
  } else {
    put(0xf0 | c >> 18), put(0x80 | (c >> 12 & 0x3f)), put(0x80 | (c >> 6 & 0x3f));
    put(0x80 | (c & 0x3f));
  }
  return text;
}

template <typename Check>
void ForEachCharacter(Check check) {
  for (char32_t c = 1; c < 0x110000; ++c) {
    if (c < 0xd800 || c >= 0xe000) check(c, Utf8(c));
  }
}

// The table as text is 20,807 lines "code point TAB folded", whose SHA-256 is
// 6ab708014a48f5af1847134e4f60617322a72fcc15d55c91e541ae06a975e635. It is frozen: another one would
// find other words.
TEST_CASE("the fold table is the one that was agreed on") {
  std::string text;
  size_t changed = 0;
  ForEachCharacter([&](char32_t c, const std::string& character) {
    const std::string folded = Fold(character);
    if (folded == character) return;
    char code[16];
    std::snprintf(code, sizeof code, "%04X\t", static_cast<unsigned>(c));
    text.append(code).append(folded).append("\n");
    ++changed;
  });
  CHECK(changed == 20'807);
  CHECK(Crc32c(text) == 0x8c10b9af);
}

TEST_CASE("folding twice is folding once, and a fold is at most six times as long") {
  size_t faults = 0;
  ForEachCharacter([&](char32_t, const std::string& character) {
    const std::string folded = Fold(character);
    faults += Fold(folded) != folded || folded.size() > 6 * character.size();
  });
  CHECK(faults == 0);
}

TEST_CASE("of ASCII only the case changes") {
  for (char c = ' '; c < 0x7f; ++c) {
    const char small = c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
    CHECK(Fold(std::string(1, c)) == std::string(1, small));
  }
}

TEST_CASE("a capital and its small letter fold alike") {
  std::string others;
  ForEachCharacter([&](char32_t c, const std::string& character) {
    for (const char32_t small : FoldTable::CaseAndMarks().Fold(c)) {
      if (Fold(Utf8(small)) != Fold(character)) others += character;
    }
  });
  CHECK(others == "\u0345");  // a mark below a Greek letter, of which the capital is a letter
}

TEST_CASE("a block of characters is left out only where none of it can begin with the letter") {
  for (const FoldTable* table : {&FoldTable::CaseAndMarks(), &FoldTable::Full()}) {
    size_t faults = 0;
    ForEachCharacter([&](char32_t c, const std::string&) {
      const Letters letters = table->Fold(c);
      const bool is_nothing = letters.begin() == letters.end();
      faults += !table->MayBegin(c >> FoldTable::kBlockBits, is_nothing ? U'q' : *letters.begin());
    });
    CHECK(faults == 0);
  }
}

}  // namespace
}  // namespace trifecta::storage
