#include <filesystem>

#include "storage/base/file_names.h"
#include "storage/tablet/manifest.h"
#include "tests/storage/item_model.h"
#include "tests/storage/layers/layered_store.h"
#include "tests/support/await.h"
#include "tests/support/fault_file_system.h"
#include "tests/support/folder_image.h"
#include "tests/support/process.h"
#include "tests/support/sanitizers.h"

namespace trifecta::storage {
namespace {

test::EntryMap NumberedKeys(uint64_t first, uint64_t count, uint64_t step, const WordState& state) {
  test::EntryMap entries;
  for (uint64_t i = 0; i < count; ++i) entries[StrCat(1'000'000 + first + i * step)] = state;
  return entries;
}

TEST_CASE("reads equal a model across deltas, restarts and purges") {
  LayeredStore layered(GENERATE(2'000, 9'000), GENERATE(range(1, test::kSanitized ? 2 : 4)));
  layered.Flush(layered.Changes(2'000));
  uint64_t layers_max = 0;
  for (int round = 1; round <= (test::kSanitized ? 10 : 40); ++round) {
    layered.Flush(layered.Changes(1 + layered.random.Below(80)));
    layers_max = std::max(layers_max, layered.store->Stats().layers_max);
    if (round % 2 == 0) layered.Write(layered.Changes(10));
    if (round % 7 == 0) layered.Restart();
    if (round % 9 == 0) {
      const WordRange range = RangeOfPrefix(layered.RandomKey(1));
      REQUIRE(layered.store->PurgeRanges({range}).ok());
      std::erase_if(layered.model, [&](const auto& one) { return range.Contains(one.first); });
    }
    layered.CompareReads(test::kSanitized ? 5 : 20);
  }
  CHECK(layers_max >= 4);
  CHECK(layers_max <= 5);
  CHECK(layered.Check() == 0);
}

TEST_CASE("item searches are exact across deltas, also with a rebuilt index") {
  ItemModel model(GENERATE(1, 2), 600, 1'500);
  for (const size_t count : {900, 60, 20, 8}) {
    model.Write(count);
    REQUIRE(model.store().Checkpoint().ok());
  }
  REQUIRE(model.store().Stats().layers_max >= 3);
  for (int i = 0; i < 10; ++i) model.CheckRandomQuery();
  CHECK(model.Faults().empty());
  std::filesystem::remove(PathIn(model.directory(), kSegmentListName));
  model.Restart();
  CHECK(model.store().Stats().index.indexed_tablets > 0);
  for (int i = 0; i < 10; ++i) model.CheckRandomQuery();
}

TEST_CASE("scattered changes write one small delta, and no tablet") {
  LayeredStore layered(4'000);
  layered.Flush(NumberedKeys(0, 5'000, 1, WordState::Added({1, 1}, 1, UrlOfLink(1))));
  const StoreStats before = layered.store->Stats();
  layered.Flush(NumberedKeys(0, 50, 100, WordState::Added({2, 1}, 2, UrlOfLink(1))));
  const StoreStats after = layered.store->Stats();
  CHECK(after.delta_files == 1);
  CHECK(after.merge_written_bytes - before.merge_written_bytes < before.base_bytes / 20);
}

TEST_CASE("a small store and a sorted load keep one level") {
  const std::string_view kind = GENERATE("small", "sorted");
  LayeredStore layered(kind == "small" ? 1 << 20 : 2'000);
  for (uint64_t i = 0; i < 12; ++i) {
    layered.Flush(kind == "sorted" ? NumberedKeys(i * 200, 200, 1, {{1, 1}, false})
                                   : layered.Changes(100));
    CHECK(layered.store->Stats().delta_files == 0);
  }
}

TEST_CASE("eight times the random keys cost less than 2.5 times the bytes written per key") {
  if (test::kSanitized) return;
  LayeredStore layered(200'000);
  uint64_t first_eighth = 0;
  for (int flush = 1; flush <= 96; ++flush) {
    test::EntryMap links;
    while (links.size() < 3'000)
      links[StrCat(layered.random.Next(), layered.random.Next())] = {{1, 1}, false};
    REQUIRE(test::WriteAll(layered.store.get(), links).ok());
    REQUIRE(layered.store->Checkpoint().ok());
    if (flush == 12) first_eighth = layered.store->Stats().merge_written_bytes;
  }
  CHECK(layered.store->Stats().merge_written_bytes < 20 * first_eighth);
}

TEST_CASE("a search passes a long row of keys that a delta has deleted") {
  LayeredStore layered(12'000);
  layered.Flush(NumberedKeys(0, 30'000, 1, WordState::Added({1, 1}, 900)));
  layered.Flush(NumberedKeys(0, 600, 1, {{2, 1}, true}));
  REQUIRE(layered.store->Stats().delta_files == 1);
  for (const Order order : {Order::kAscending, Order::kRanked}) {
    Page page;
    REQUIRE(layered.store->Search(SearchOptions{.limit = 1, .order = order}, &page).ok());
    CHECK(page.word(0) == "1000600");
  }
}

TEST_CASE("merges that a shutdown put off are the backlog, which the next run merges") {
  LayeredStore layered(2'000);
  layered.Flush(NumberedKeys(0, 4'000, 2, {{1, 1}, false}));
  layered.Write(NumberedKeys(0, 2'600, 3, {{2, 1}, false}));
  REQUIRE(layered.store->Close().ok());
  CHECK(layered.store->Stats().merge_backlog_bytes > 0);
  layered.options.background = true;
  layered.Restart();
  REQUIRE(test::Await([&] { return layered.store->Stats().merge_backlog_bytes == 0; },
                      test::kPatience));
  layered.CompareReads(1);
}

TEST_CASE("a full disk at any point of a merge of deltas loses nothing") {
  test::FaultFileSystem files;
  LayeredStore layered(2'000, 1, &files);
  for (const size_t count : {600, 40, 40}) layered.Flush(layered.Changes(count, false));
  REQUIRE(layered.store->Stats().layers_max == 3);
  layered.Write(layered.Changes(GENERATE(40, 300), false));
  uint64_t room = 0;
  for (Status status; files.SetFreeBytes(room), !(status = layered.store->Checkpoint()).ok();
       room += 3'000) {
    REQUIRE(status.code() == StatusCode::kDiskFull);
    layered.CompareReads(3);
  }
  CHECK(room > 0);
  files.SetFreeBytes(std::nullopt);
  layered.Restart();
  layered.CompareReads(3);
}

TEST_CASE("a corrupt or missing delta is never served, and discarding it revives no deleted key") {
  LayeredStore layered(2'000);
  for (const size_t count : {800, 60}) layered.Flush(layered.Changes(count));
  REQUIRE(layered.store->Close().ok());
  layered.store.reset();
  const std::string path = layered.directory.path();
  const Manifest manifest = ReadManifest(PosixFileSystem(), path)->value_or(Manifest());
  const std::string name = BaseName(manifest.tablets.at(1).deltas.at(0).file_number);
  test::FolderImage image = test::ReadFolder(path);
  image[name][kBasePageBytes + 9] ^= 1;
  if (GENERATE(false, true)) image.erase(name);
  test::WriteFolder(path, image);
  CHECK(layered.Check() > 0);

  layered.options.tolerate_damage = true;
  layered.Restart();
  CHECK(test::HeldBy(*layered.store).status().code() == StatusCode::kDataDamaged);
  REQUIRE(layered.store->Discard({}).ok());
  const std::vector<WordRange> lost = layered.store->Stats().lost_ranges;
  for (const auto& [key, state] : layered.model) {
    const Lookup found = *layered.store->Get(key);
    REQUIRE((AnyContains(lost, key) ? !(found.live() && state.tombstone) : found == Lookup(state)));
  }
  layered.Flush(layered.model);
  REQUIRE(layered.store->Refilled({}).ok());
  layered.CompareReads(3);
  CHECK(layered.Check() == 0);
}

}  // namespace
}  // namespace trifecta::storage
