#include <string>
#include <vector>

#include "storage/base/item.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/check/check.h"
#include "tests/support/catch.h"
#include "tests/support/folder_image.h"
#include "tests/support/small_store.h"
#include "tests/support/temp_dir.h"

namespace trifecta::storage {
namespace {

using Lines = std::vector<std::string>;

WordState Live(uint64_t weight, std::string_view value = "") {
  return WordState::Added({1, 1}, weight, Value(value));
}

// "shop" is at generation 5, "gone" was dropped, and the record of "far" is on another node.
void WriteCollections(const std::string& directory) {
  const auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), directory));
  const std::string shop = LeadOfWords("shop", 5);
  const test::EntryMap merged = {{"apple", Live(1, "17")},
                                 {"deleted", {{1, 1}, true}},
                                 {LeadOfWords("shop", 4) + "old", Live(2)},
                                 {LeadOfWords("shop", 4) + "older", {{1, 1}, true}},
                                 {shop + "boots", Live(3, "\"/boots\"")},
                                 {shop + "rude", Live(4)},
                                 {LeadOfWords("gone", 0) + "word", Live(5)},
                                 {LeadOfWords("far", 1) + "first", Live(6)}};
  REQUIRE(test::WriteAll(store.get(), merged).ok());
  REQUIRE(store->Checkpoint().ok());
  const test::EntryMap logged = {{"banned", WordState::Blocked({2, 1})},
                                 {shop + "cap", Live(7)},
                                 {shop + "rude", WordState::Blocked({2, 1})},
                                 {LeadOfBlocks(shop) + "rude", Live(4, "true")},
                                 {LeadOfWords("shop", 6) + "next", Live(8)},
                                 {LeadOfWords("far", 2) + "second", Live(9)},
                                 {StrCat(kCatalogLead, "shop"), Live(0, EncodeGeneration(5))},
                                 {StrCat(kCatalogLead, "gone"), Live(0, EncodeGeneration(9))}};
  REQUIRE(test::WriteAll(store.get(), logged).ok());
}

struct Listed {
  Listed(const std::string& directory, const std::string& collection) {
    const auto take = [this](const Entry& entry) {
      words.push_back(StrCat(entry.word, " ", entry.weight, " ", entry.value.bytes(),
                             entry.blocked ? " blocked" : ""));
    };
    status = CheckFolder(PosixFileSystem(), directory,
                         [this](const Fault& fault) { faults.push_back(fault.what); }, &summary,
                         {take, collection});
  }

  Status status;
  CheckSummary summary;
  Lines words, faults;
};

TEST_CASE("The check counts each collection's current generation apart from its others") {
  const test::TempDir dir;
  WriteCollections(dir.path());
  const Listed listed(dir.path(), "");
  CHECK(listed.faults.empty());
  Lines counts;
  for (const CollectionSummary& one : listed.summary.collections) {
    counts.push_back(StrCat(one.name, ": ", one.words, " ", one.values, " ", one.blocks, " ",
                            one.reclaimable, " ", one.unpublished));
  }
  CHECK(counts == Lines{": 1 1 1 0 0", "far: 1 0 0 1 0", "gone: 0 0 0 1 0", "shop: 2 1 1 2 1"});
  CHECK(listed.summary.words == 4);
}

TEST_CASE("The check takes a collection's type from its record, or else from its entries") {
  const test::TempDir dir;
  auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), dir.path()));
  const test::EntryMap entries = {
      {LeadOfWords("far", 1) + "1", WordState::Added({1, 1}, 0, EncodeItem({"1", "a"}))},
      {LeadOfWords("far", 1) + "2",
       WordState::Added({1, 1}, 0, EncodeItem({"2", "b", {}, {}, "7"}))},
      {LeadOfWords("near", 1) + "1", WordState::Blocked({1, 1})},
      {StrCat(kCatalogLead, "near"), Live(0, EncodeGeneration(1) + "1i")},
      {LeadOfWords("words", 1) + "a", Live(1, "7")}};
  REQUIRE(test::WriteAll(store.get(), entries).ok());
  REQUIRE(store->Close().ok());
  store.reset();
  const Listed listed(dir.path(), "");
  CHECK(listed.faults.empty());
  Lines counts;
  for (const CollectionSummary& one : listed.summary.collections) {
    counts.push_back(
        StrCat(one.name, one.has_items ? " items " : " words ", one.words, " ", one.values));
  }
  CHECK(counts == Lines{"far items 2 1", "near items 0 0", "words words 1 1"});
}

TEST_CASE("The check lists the current generation of one collection, without leads") {
  const test::TempDir dir;
  WriteCollections(dir.path());
  CHECK(Listed(dir.path(), "").words == Lines{"apple 1 17", "banned 0  blocked"});
  CHECK(Listed(dir.path(), "shop").words ==
        Lines{"boots 3 \"/boots\"", "cap 7 ", "rude 4 true blocked"});
  CHECK(Listed(dir.path(), "far").words == Lines{"second 9 "});
  CHECK(Listed(dir.path(), "gone").words.empty());
  CHECK(Listed(dir.path(), "sho").status.code() == StatusCode::kNotFound);
}

TEST_CASE("The check reports a key with a malformed lead, and does not list it") {
  const test::TempDir dir;
  auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), dir.path()));
  REQUIRE(test::WriteAll(store.get(), {{"\x01shop", Live(1)}, {"word", Live(2)}}).ok());
  REQUIRE(store->Close().ok());
  store.reset();
  const Listed listed(dir.path(), "");
  CHECK(listed.faults == Lines{"an invalid word"});
  CHECK(listed.words == Lines{"word 2 "});
}

TEST_CASE("The check reports a corrupt value, and lists the words before and after it") {
  const test::TempDir dir;
  StoreOptions options = test::SmallStore(PosixFileSystem(), dir.path());
  options.tablet_bytes = 1U << 20;
  test::EntryMap entries;
  for (int i = 100; i < 300; ++i)
    entries[StrCat(i)] = Live(0, StrCat("value ", i, std::string(500, '.')));
  auto store = test::MustOpen(options);
  REQUIRE(test::WriteAll(store.get(), entries).ok());
  REQUIRE(store->Close().ok());
  store.reset();
  test::FolderImage image = test::ReadFolder(dir.path());
  std::string& file = image.at(test::NameIn(image, "base-"));
  file.at(file.find("value 200")) = 'V';
  test::WriteFolder(dir.path(), image);

  const Listed listed(dir.path(), "");
  CHECK(listed.faults == Lines{"page checksum mismatch"});
  REQUIRE(listed.words.size() > 150);
  CHECK(listed.words.back().starts_with("299 0 value 299"));
  for (const std::string& line : listed.words) CHECK_FALSE(line.starts_with("200 "));
}

}  // namespace
}  // namespace trifecta::storage
