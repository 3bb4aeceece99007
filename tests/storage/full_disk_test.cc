// A full disk takes deletions for longer than anything else, and keeps room for merges.
#include <atomic>
#include <chrono>
#include <optional>
#include <string>
#include <thread>

#include "storage/store.h"
#include "tests/support/catch.h"
#include "tests/support/fault_file_system.h"
#include "tests/support/gate_file_system.h"
#include "tests/support/small_store.h"
#include "tests/support/temp_dir.h"

namespace trifecta::storage {
namespace {

using test::EntryMap;
using test::FaultFileSystem;
using test::MustOpen;
using test::SmallStore;
using test::TempDir;
using test::WriteAll;
using test::WriteOne;

std::string Word(uint64_t i) { return "word-" + std::to_string(i); }

// Adds words until the store refuses one; how many it took.
uint64_t Fill(Store* store) {
  for (uint64_t i = 0;; ++i) {
    const Status status = WriteOne(store, Word(i), {i + 1, 1});
    if (status.ok()) continue;
    REQUIRE(status.code() == StatusCode::kDiskFull);
    return i;
  }
}

TEST_CASE("A full disk takes deletions after it has refused additions, and keeps them") {
  const TempDir dir;
  FaultFileSystem files;
  auto store = MustOpen(SmallStore(&files, dir.path()));
  files.SetFreeBytes(5'000);  // one segment of the log and a bit
  const uint64_t added = Fill(store.get());
  CHECK(added > 20);
  uint64_t deleted = 0;
  while (WriteOne(store.get(), Word(deleted), {added + deleted + 1, 1}, true).ok()) ++deleted;
  CHECK(deleted > 10);
  REQUIRE(deleted < added);
  CHECK(*store->Count("") == added - deleted);
  store.reset();
  store = MustOpen(SmallStore(&files, dir.path()));
  CHECK(*store->Count("") == added - deleted);
  files.SetFreeBytes(std::nullopt);
  CHECK(WriteOne(store.get(), "new", {added * 2 + 1, 1}).ok());
}

TEST_CASE("A deletion that shares its frame with an addition goes through where that does not",
          "[threads]") {
  const TempDir dir;
  FaultFileSystem disk;
  test::GateFileSystem files(&disk);
  auto store = MustOpen(SmallStore(&files, dir.path()));
  disk.SetFreeBytes(5'000);
  REQUIRE(WriteOne(store.get(), "first", {1, 1}).ok());
  // The first writer's sync is under way while the other two queue.
  files.Hold("log-");
  Status added, deleted;
  std::thread first([&] { (void)WriteOne(store.get(), "second", {2, 1}); });
  files.AwaitHeld();
  std::thread adds([&] {
    EntryMap large;
    for (char c = 'a'; c < 'f'; ++c) large[std::string(1'000, c)] = {{3, 1}, false};
    added = WriteAll(store.get(), large);
  });
  std::thread deletes([&] { deleted = WriteOne(store.get(), "first", {4, 1}, true); });
  files.Open();
  for (std::thread* thread : {&first, &adds, &deletes}) thread->join();
  CHECK(added.code() == StatusCode::kDiskFull);
  CHECK(deleted.ok());
  CHECK(*store->Count("") == 1);
}

TEST_CASE("What room merges need is left to them and to deletions, and additions come back",
          "[threads]") {
  const TempDir dir;
  FaultFileSystem files;
  StoreOptions options = SmallStore(&files, dir.path());
  options.background = true;
  options.reserved_bytes = 100'000;
  auto store = MustOpen(options);
  REQUIRE(WriteOne(store.get(), "trial", {1, 1}).ok());
  const auto await = [&](bool full) {
    const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(20);
    while (store->Stats().disk_full != full && std::chrono::steady_clock::now() < end) {
      std::this_thread::yield();
    }
    REQUIRE(store->Stats().disk_full == full);
  };
  files.SetFreeBytes(options.reserved_bytes - 1);
  // It looks when it makes the next segment of the log.
  uint64_t i = 1;
  while (WriteOne(store.get(), Word(i), {i + 1, 1}).ok()) ++i;
  await(true);
  CHECK(WriteOne(store.get(), "trial", {i + 2, 1}, true).ok());
  CHECK(WriteOne(store.get(), "trial", {i + 3, 1}).code() == StatusCode::kDiskFull);
  CHECK(store->Checkpoint().ok());
  files.SetFreeBytes(std::nullopt);
  await(false);
  CHECK(WriteOne(store.get(), "trial", {i + 4, 1}).ok());
}

TEST_CASE("The room that is left to merges grows with tablets that hold values", "[threads]") {
  const TempDir dir;
  FaultFileSystem files;
  StoreOptions options = SmallStore(&files, dir.path());
  options.background = true;
  options.tablet_bytes = 50'000;
  options.reserved_bytes = 2 * options.tablet_bytes;
  auto store = MustOpen(options);
  EntryMap entries;
  for (uint64_t i = 0; i < 150; ++i) {
    entries[Word(i)] = WordState::Added({1, 1}, kNoWeight, test::IncompressibleValue(i, 1'000));
  }
  REQUIRE(WriteAll(store.get(), entries).ok());
  REQUIRE(store->Close().ok());
  store.reset();

  // Above the configured reserve, and below twice the tablet.
  files.SetFreeBytes(250'000);
  store = MustOpen(options);
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(20);
  while (!store->IsDiskFull() && std::chrono::steady_clock::now() < end) std::this_thread::yield();
  CHECK(WriteOne(store.get(), "trial", {2, 1}).code() == StatusCode::kDiskFull);
  CHECK(WriteOne(store.get(), Word(0), {2, 1}, true).ok());
  CHECK(store->Checkpoint().ok());
}

// Holds the first other thread that asks for the free space, as overloaded cores may.
struct StarvingFileSystem : FaultFileSystem {
  Result<uint64_t> FreeBytes(const std::string& folder) override {
    if (std::this_thread::get_id() != owner && !has_asked.test_and_set()) {
      has_asked.notify_all();
      starves.wait(true);
    }
    return FaultFileSystem::FreeBytes(folder);
  }

  const std::thread::id owner = std::this_thread::get_id();
  std::atomic_flag has_asked;
  std::atomic<bool> starves = false;
};

TEST_CASE("Writes stop while a checkpoint still has room, however large a memtable may be",
          "[threads]") {
  const TempDir dir;
  StarvingFileSystem files;
  files.starves = GENERATE(false, true);  // the thread that prepares log segments
  StoreOptions options = SmallStore(&files, dir.path());
  options.background = true;
  options.memtable_bytes = 64 << 20;
  options.tablet_bytes = 100'000;
  options.log_segment_bytes = 1 << 20;
  options.reserved_bytes = 2 << 20;
  files.SetFreeBytes(10 << 20);
  const auto store = MustOpen(options);
  files.has_asked.wait(false);
  Status status;
  for (uint64_t i = 0; status.ok(); ++i) {
    const Value value = test::IncompressibleValue(i, 7'000);
    status = WriteAll(store.get(), {{Word(i), WordState::Added({1, 1}, kNoWeight, value)}});
  }
  files.starves = false;
  files.starves.notify_all();
  CHECK(status.code() == StatusCode::kDiskFull);
  CHECK(store->Checkpoint().ok());
}

}  // namespace
}  // namespace trifecta::storage
