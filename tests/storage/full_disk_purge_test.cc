// Purges on a disk that has no room for a checkpoint.
#include <cerrno>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/store.h"
#include "tests/storage/item_model.h"
#include "tests/support/catch.h"
#include "tests/support/fault_file_system.h"
#include "tests/support/fault_table.h"
#include "tests/support/sanitizers.h"
#include "tests/support/small_store.h"
#include "tests/support/temp_dir.h"

namespace trifecta::storage {
namespace {

// A collection of items to keep, and a larger one to purge, both in tablets and in the log.
class CrowdedStore {
 public:
  static constexpr uint64_t kKeptItems = 8;

  CrowdedStore() {
    options_.log_segment_bytes = 32 << 10;
    Restart();
  }

  // Writes `merged` items of the purged collection to tablets, and `logged` more to the log only.
  void Fill(uint64_t merged, uint64_t logged) {
    Put(0, 0, kKeptItems / 2);
    Put(1, 0, merged);
    REQUIRE(store_->Checkpoint().ok());
    Put(0, 1, kKeptItems);
    Put(1, merged / 2, merged + logged);
  }

  // Leaves a checkpoint half done if `room` allows that, and then no room at all.
  bool FailCheckpoint(uint64_t room) {
    files_.SetFreeBytes(room);
    const Status status = store_->Checkpoint();
    files_.SetFreeBytes(0);
    Put(0, 2, 3);
    Put(1, 0, 3);
    return status.code() == StatusCode::kDiskFull;
  }

  void Restart() {
    store_.reset();
    store_ = test::MustOpen(options_);
  }

  void Crash(uint64_t seed) {
    store_.reset();
    files_.Crash(seed);
    files_.SetFreeBytes(std::nullopt);
    REQUIRE(IndexedStoreFaults(dir_.path()).empty());
    Restart();
  }

  Status Purge(bool by_range = true) {
    if (by_range) return store_->PurgeRanges({purged_});
    return store_->Purge([this](const Entry& entry) { return !purged_.Contains(entry.word); });
  }

  // Every entry outside the purged collection is there, and counts and the index agree with scans.
  void RequireKept() const {
    test::EntryMap held = *test::HeldBy(*store_);
    REQUIRE(*store_->CountWithin({}) == held.size());
    const uint64_t left =
        std::erase_if(held, [this](const auto& entry) { return purged_.Contains(entry.first); });
    REQUIRE(test::Difference(held, kept_) == "");
    REQUIRE(FoundIds(*store_, "lamp", 100) == "7 6 5 4 3 2 1 0");
    const std::string lead = ItemLead(1);
    SearchOptions search = ItemOptions(lead, "lamp");
    search.limit = 1'000;
    Page page;
    REQUIRE(store_->Search(search, &page).ok());
    REQUIRE(page.size() == left);
  }

  void RequirePurged() const {
    RequireKept();
    REQUIRE(*store_->CountWithin(purged_) == 0);
  }

  test::FaultFileSystem& files() { return files_; }
  Store& store() { return *store_; }

 private:
  void Put(size_t collection, uint64_t begin, uint64_t end) {
    test::EntryMap entries;
    ++time_;
    for (uint64_t i = begin; i < end; ++i) {
      std::string text = "lamp";
      for (int word = 0; word < 4; ++word) StrAppend(&text, " ", random_());
      entries[StrCat(ItemLead(collection), i)] = ItemState(time_, i, {StrCat(i), text});
    }
    REQUIRE(test::WriteAll(store_.get(), entries).ok());
    if (collection != 0) return;
    for (const auto& [key, state] : entries) test::Merge(&kept_, key, state);
  }

  const test::TempDir dir_;
  test::FaultFileSystem files_;
  StoreOptions options_ = test::SmallStore(&files_, dir_.path());
  std::unique_ptr<Store> store_;
  const WordRange purged_ = RangeOfPrefix(ItemLead(1));
  test::EntryMap kept_;
  test::Twister random_{1};
  uint64_t time_ = 0;
};

TEST_CASE("A purge frees a disk without a free byte, wherever a checkpoint has stopped") {
  const bool by_range = GENERATE(true, false);
  const uint64_t merged = GENERATE(0, 24);
  uint64_t room = 0;
  for (;; room += test::AllFaults() ? 499 : 4'999) {
    INFO("by range " << by_range << ", merged " << merged << ", room " << room);
    CrowdedStore crowded;
    crowded.Fill(merged, 24);
    if (!crowded.FailCheckpoint(room)) break;
    REQUIRE(crowded.Purge(by_range).ToString() == Status::Ok().ToString());
    crowded.RequirePurged();
    CHECK_FALSE(crowded.store().IsDiskFull());
    crowded.Crash(room);
    crowded.RequirePurged();
  }
  CHECK(room > 5'000);
}

TEST_CASE_METHOD(CrowdedStore, "A purge frees a full disk after a restart") {
  Fill(24, 24);
  REQUIRE(FailCheckpoint(0));
  Restart();
  REQUIRE(Purge().ok());
  RequirePurged();
}

TEST_CASE_METHOD(CrowdedStore, "A purge that takes the log's space leaves room for deletions") {
  Fill(24, 24);
  REQUIRE(FailCheckpoint(0));
  files().FailAt(test::FaultFileSystem::kCreate, 1, ENOSPC, true);
  for (int attempt = 0; attempt < 20; ++attempt) REQUIRE(Purge().code() == StatusCode::kDiskFull);
  RequireKept();
  for (uint64_t time = 1; time < 30; ++time) {
    REQUIRE(test::WriteOne(&store(), "word", {time, 1}, true).ok());
  }
}

TEST_CASE("A purge of ranges does not succeed while a replay would bring its entries back") {
  const test::TempDir dir;
  test::FaultFileSystem files;
  const auto store = test::MustOpen(test::SmallStore(&files, dir.path()));
  REQUIRE(test::WriteOne(store.get(), "purged", {1, 1}).ok());
  files.FailAt(test::FaultFileSystem::kCreate, 1, ENOSPC, true);
  const std::vector<WordRange> ranges = {{"p", "q"}};
  REQUIRE(store->PurgeRanges(ranges).code() == StatusCode::kDiskFull);
  REQUIRE_FALSE(store->Get("purged")->known);
  CHECK(store->PurgeRanges(ranges).code() == StatusCode::kDiskFull);
  files.ForgetFailures();
  CHECK(store->PurgeRanges(ranges).ok());
}

TEST_CASE("A purge of tombstones on a full disk brings no deleted word back") {
  const test::TempDir dir;
  test::FaultFileSystem files;
  StoreOptions options = test::SmallStore(&files, dir.path());
  options.log_segment_bytes = 64 << 10;
  auto store = test::MustOpen(options);
  REQUIRE(test::WriteOne(store.get(), "added late", {2, 1}, true).ok());
  REQUIRE(test::WriteOne(store.get(), "deleted late", {1, 1}).ok());
  REQUIRE(store->Checkpoint().ok());
  REQUIRE(test::WriteOne(store.get(), "added late", {1, 1}).ok());
  REQUIRE(test::WriteOne(store.get(), "deleted late", {2, 1}, true).ok());
  const WordState large = WordState::Added({1, 1}, kNoWeight, test::IncompressibleValue(1, 7'000));
  for (int i = 0; i < 7; ++i) REQUIRE(test::WriteAll(store.get(), {{StrCat(i), large}}).ok());
  files.SetFreeBytes(10'000);
  REQUIRE(store->Purge([](const Entry& entry) { return !entry.tombstone; }).code() ==
          StatusCode::kDiskFull);
  CHECK(*store->Count("") == 7);
  store.reset();
  CHECK(*test::MustOpen(options)->Count("") == 7);
}

TEST_CASE("A power loss or failed call anywhere in a purge on a full disk loses no kept entry",
          "[faults]") {
  using enum test::FaultFileSystem::Operation;
  const auto kind =
      GENERATE(kOperations, kCreate, kWrite, kSync, kTruncate, kRemove, kRename, kSyncFolder);
  const uint64_t room = GENERATE(0, 9'000);
  const uint64_t step = test::AllFaults() || kind == kTruncate ? 1 : 6 * test::kCallStep + 1;
  for (uint64_t call = 1;; call += step) {
    INFO("kind " << kind << ", room " << room << ", call " << call);
    CrowdedStore crowded;
    test::FaultFileSystem& files = crowded.files();
    const auto calls = [&] {
      return kind == kOperations ? files.operations() : files.operations(kind);
    };
    crowded.Fill(24, 24);
    REQUIRE(crowded.FailCheckpoint(room));
    const uint64_t before = calls();
    kind == kOperations ? files.LosePowerAt(call) : files.FailAt(kind, call, EIO);
    const bool is_purged = crowded.Purge().ok();
    if (calls() - before < call) break;
    crowded.RequireKept();
    crowded.Crash(call);
    crowded.RequireKept();
    if (!is_purged) REQUIRE(crowded.Purge().ok());
    crowded.RequirePurged();
    test::CountFault(kind == kOperations ? test::FaultKind::kPowerLossTorn
                                         : test::FaultOf(kind, EIO));
  }
}

}  // namespace
}  // namespace trifecta::storage
