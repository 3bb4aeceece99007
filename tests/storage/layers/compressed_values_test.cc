#include <cstdlib>

#include "storage/base/file_names.h"
#include "storage/base/item.h"
#include "storage/base/key.h"
#include "storage/base/remembered.h"
#include "storage/log/log_format.h"
#include "storage/tablet/base_file_builder.h"
#include "storage/tablet/manifest.h"
#include "storage/tablet/tablet_cursor.h"
#include "tests/storage/layers/layered_store.h"
#include "tests/support/folder_image.h"

namespace trifecta::storage {
namespace {

constexpr const char* kFormat7Directory = TRIFECTA_SOURCE "/tests/golden/format-7";

std::unique_ptr<BaseFile> FirstBaseFile(const std::string& directory) {
  const Manifest manifest = ReadManifest(PosixFileSystem(), directory)->value_or(Manifest());
  return std::move(
      *BaseFile::Open(PathIn(directory, BaseName(manifest.tablets.at(0).file_number))));
}

test::EntryMap Links(uint64_t first, uint64_t count, uint64_t step = 1, uint64_t time = 1) {
  test::EntryMap links;
  for (uint64_t i = first; links.size() < count; i += step) {
    links[StrCat(i)] = WordState::Added({time, 1}, i % 50, UrlOfLink(i * time));
  }
  return links;
}

TEST_CASE("values take less than half their bytes, and a merge keeps a dictionary that fits") {
  LayeredStore layered(1 << 20);
  layered.Flush(Links(0, 2'500));
  const BaseHeader first = FirstBaseFile(layered.directory.path())->header();
  CHECK(first.entry_values.bytes < 2'500 * UrlOfLink(0).size() / 2);
  layered.Flush(layered.Changes(300));
  CHECK(FirstBaseFile(layered.directory.path())->header().dictionary_id == first.dictionary_id);
  layered.CompareReads(5);
  CHECK(layered.Check() == 0);
}

TEST_CASE("unlike values get a new dictionary, and the longest and incompressible ones survive") {
  LayeredStore layered(1 << 20);
  layered.Flush(Links(0, 2'500));
  const uint64_t first = FirstBaseFile(layered.directory.path())->header().dictionary_id;
  test::EntryMap items;
  for (int i = 0; i < 2'000; ++i) {
    const Item item{StrCat(i),
                    StrCat("STAINLESS KITCHEN KNIFE WITH A WALNUT HANDLE, BLADE OF ", i, " MM")};
    items[LeadOfWords("shop", 1) + item.id] = WordState::Added({1, 1}, 1, EncodeItem(item, 0));
  }
  items["noise"] = WordState::Added({1, 1}, 1, test::IncompressibleValue(1, kEntryValueBytesMax));
  items["same"] = WordState::Added({1, 1}, 1, Value(std::string(kEntryValueBytesMax, '1')));
  layered.Flush(items);
  layered.Flush(Links(0, 1, 1, 2));  // copies the compressed bodies
  const auto file = FirstBaseFile(layered.directory.path());
  CHECK(file->header().dictionary_id != first);
  CHECK(file->has_items());
  layered.CompareReads(0);
  CHECK(layered.Check() == 0);
}

TEST_CASE("a large entry survives a merge that copies compressed values") {
  const std::string key = LeadOfWords("shop", 1) + "1";
  Item item{"1", "Post"};
  // Too many tags; a value that compresses to little; and one that is too long to be compressed.
  const size_t bytes = GENERATE(0, 100'000, 190'000);
  item.tags.assign(bytes == 0 ? 65 : 17, "a tag that compresses");
  item.value.assign(bytes, '1');
  const WordState state = WordState::Added({1, 1}, 1, EncodeItem(item));
  LayeredStore layered(1 << 20);
  layered.Flush(Links(0, 2'500));
  layered.Flush({{key, state}});
  layered.Flush(Links(0, 1, 1, 2));
  layered.Restart();
  CHECK(*layered.store->Get(key) == state);
  CHECK(layered.Check() == 0);
}

TEST_CASE("a tagged item, and a block that remembers one, survive in a base file or a delta") {
  const std::string key = LeadOfWords("shop", 1) + "1";
  const Item item{"1", "Shirt", {}, std::vector<std::string>(17, "a tag that compresses")};
  WordState state = WordState::Added({1, 1}, 1, EncodeItem(item));
  if (GENERATE(false, true)) {
    const Value remembered = Remember(state);
    state = WordState::Blocked({1, 1});
    state.stamp = UpdateStamp::Of(1, 1);
    state.value = remembered;
  }
  LayeredStore layered(1 << 20);
  layered.Flush(Links(0, 2'500));
  SECTION("a base file, also after a merge that copies compressed values") {
    layered.Flush({{key, state}});
    layered.Flush(Links(0, 1, 1, 2));
  }
  SECTION("a delta") {
    layered.options.tablet_bytes = 8'000;
    layered.Restart();
    layered.Flush({{key, state}});
    layered.Restart();
    CHECK(layered.store->Stats().delta_files == 1);
  }
  CHECK(*layered.store->Get(key) == state);
  CHECK(layered.Check() == 0);
}

TEST_CASE("a value that cannot be decompressed is reported as corruption") {
  EntryBuffer entries;
  entries.Add("key", {{1, 1}, false}, "value");
  entries.Recode({"a dictionary"}, [](size_t) { return StoredValue{"\xff\xff\xff", true}; });
  const auto file = BaseFile::FromString("base", BuildBaseFile(1, &entries).bytes);
  Lookup found;
  CHECK((*file)->Find("key", &found).code() == StatusCode::kDataDamaged);
}

// Compressed bytes depend on the release of zstd, so these files are only read.
std::vector<test::EntryMap> FlushesOfFormat7() {
  std::vector<test::EntryMap> flushes{Links(0, 2'500), Links(1, 200, 13, 2), Links(1, 40, 71, 3)};
  flushes[0]["plain"] = WordState::Added({1, 1}, 1, Value("7"));
  flushes[0]["5"].stamp = UpdateStamp::Of(1, 1);
  flushes[1]["17"] = flushes[2]["14"] = flushes[2]["absent"] = {{4, 1}, true};
  return flushes;
}

TEST_CASE("a directory of format 7 passes the check and holds what was written") {
  LayeredStore layered(1 << 20);
  layered.store.reset();
  test::WriteFolder(layered.directory.path(), test::ReadFolder(kFormat7Directory));
  for (const test::EntryMap& flush : FlushesOfFormat7()) {
    for (const auto& [key, state] : flush) test::Merge(&layered.model, key, state);
  }
  CHECK(layered.Check() == 0);
  CHECK(FirstBaseFile(layered.directory.path())->has_dictionary());
  layered.Restart();
  CHECK(layered.store->Stats().delta_files == 2);
  layered.CompareReads(1);
}

}  // namespace
}  // namespace trifecta::storage
