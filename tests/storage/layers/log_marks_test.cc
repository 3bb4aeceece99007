#include <chrono>

#include "storage/base/file_names.h"
#include "storage/tablet/manifest.h"
#include "tests/storage/layers/layered_store.h"
#include "tests/support/await.h"
#include "tests/support/folder_image.h"

namespace trifecta::storage {
namespace {

// A store that crashed after checkpoints of only some of its memtables.
struct PartlyMerged : LayeredStore {
  PartlyMerged() : LayeredStore(4'000) {
    Flush(Changes(3'000));
    options.background = true;
    options.memtable_bytes = 256 << 10;
    Restart();
    Write({{"e", WordState::Added({++time, 1}, 1, {})}});
    for (int i = 0; i < 1'000 && store->Stats().checkpoints == 0; ++i) {
      Write({{"A", WordState::Added({++time, 1}, 1, test::IncompressibleValue(i, 200))}});
      Write(Changes(2));
    }
    REQUIRE(
        test::Await([this] { return store->Stats().checkpoints > 0; }, std::chrono::seconds(30)));
    store.reset();
    options.background = false;
    manifest = ReadManifest(PosixFileSystem(), directory.path())->value_or(Manifest());
    REQUIRE_FALSE(manifest.marks.empty());
  }

  Manifest manifest;
};

TEST_CASE_METHOD(PartlyMerged, "a replay by log marks restores every write, twice over") {
  for (int crashes = 0; crashes < 2; ++crashes) {
    Restart();
    CompareReads(5);
    Write(Changes(50));
  }
  Flush(Changes(1));
  CHECK(ReadManifest(PosixFileSystem(), directory.path())->value_or(manifest).marks.empty());
  CHECK(Check() == 0);
}

TEST_CASE("a replay skips what the marks cover, but never a write after a log that was cut short") {
  LayeredStore layered(4'000);
  const WordState state = WordState::Added({1, 1}, 1, {});
  layered.Write({{"a", state}, {"m", state}});
  layered.store.reset();
  Manifest manifest =
      ReadManifest(PosixFileSystem(), layered.directory.path())->value_or(Manifest());
  ++manifest.generation;
  manifest.marks = {{"", 0}, {"m", 1'000}};
  REQUIRE(WriteManifest(PosixFileSystem(), layered.directory.path(), manifest).ok());
  layered.Restart();
  CHECK(layered.store->Get("a")->live());
  CHECK_FALSE(layered.store->Get("m")->known);
  layered.Write({{"z", state}});
  layered.Restart();
  CHECK(layered.store->Get("z")->live());
}

TEST_CASE("a manifest with log marks is written byte for byte, and read") {
  Manifest manifest;
  manifest.generation = 1;
  manifest.marks = {{"", 7}, {"m", 300}};
  const std::string golden =
      test::ReadFolder(TRIFECTA_SOURCE "/tests/golden/manifest-4").at(ManifestName(1));
  CHECK(EncodeManifest(manifest) == golden);
  CHECK(*DecodeManifest(golden) == manifest);
  manifest.marks[0].low = "n";
  CHECK_FALSE(DecodeManifest(EncodeManifest(manifest)).ok());
}

}  // namespace
}  // namespace trifecta::storage
