// Store::PurgeRanges.
#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/store.h"
#include "tests/support/catch.h"
#include "tests/support/fault_file_system.h"
#include "tests/support/fault_table.h"
#include "tests/support/sanitizers.h"
#include "tests/support/small_store.h"
#include "tests/support/temp_dir.h"

namespace trifecta::storage {
namespace {

using test::Below;
using test::EntryMap;

std::string TenantName(uint64_t number) { return StrCat("t", 1'000'000 + number); }

// Generations 1 and 2 of each collection, and as many words of the default collection.
EntryMap TenantEntries(uint64_t collections, uint64_t words, uint64_t time = 1) {
  EntryMap entries;
  for (uint64_t i = 0; i < words; ++i) {
    const std::string text = StrCat(1'000 + i * 7'919 % 9'000, "-word");
    const WordState state({time, 1}, (i + time) % 6 == 0);
    entries[text] = state;
    for (uint64_t tenant = 0; tenant < collections; ++tenant) {
      entries[LeadOfWords(TenantName(tenant), 1) + text] = state;
      entries[LeadOfWords(TenantName(tenant), 2) + text] = state;
    }
  }
  return entries;
}

EntryMap OutsideOf(const std::vector<WordRange>& ranges, EntryMap entries) {
  std::erase_if(entries, [&](const auto& entry) { return AnyContains(ranges, entry.first); });
  return entries;
}

void RequireContents(const Store& store, const EntryMap& expected) {
  REQUIRE(test::Difference(*test::HeldBy(store), expected) == "");
  REQUIRE(store.Stats().words == test::RankIn(expected, "\xff"));
  const std::string middle = LeadOfWords(TenantName(1), 2);
  REQUIRE(*store.CountWithin({"", middle}) == test::RankIn(expected, middle));
}

std::set<std::string> BaseFilesIn(const test::TempDir& dir) {
  std::set<std::string> names;
  for (const auto& file : std::filesystem::directory_iterator(dir.path())) {
    if (file.path().filename().string().starts_with("base-")) names.insert(file.path());
  }
  return names;
}

TEST_CASE("a purge of ranges removes exactly their entries from every layer, permanently") {
  const auto seed = GENERATE(range(uint64_t{0}, test::Seeds(12)));
  test::Twister random(seed);
  const test::TempDir dir;
  const StoreOptions options = test::SmallStore(PosixFileSystem(), dir.path());
  auto store = test::MustOpen(options);
  EntryMap model;
  for (uint64_t time = 1; time <= 3; ++time) {
    const EntryMap entries = TenantEntries(3, 1 + Below(&random, 150), time);
    REQUIRE(test::WriteAll(store.get(), entries).ok());
    for (const auto& [key, state] : entries) test::Merge(&model, key, state);
    if (Below(&random, 2) == 0) REQUIRE(store->Checkpoint().ok());
    // A repeated write is in the log, but in no memtable.
    if (Below(&random, 2) == 0) REQUIRE(test::WriteAll(store.get(), entries).ok());
    std::vector<std::string> bounds = test::Probes(&random, model, 8);
    bounds.emplace_back();
    std::vector<WordRange> ranges;
    for (uint64_t i = 1 + Below(&random, 4); i > 0; --i) {
      AddRange(&ranges,
               {bounds[Below(&random, bounds.size())], bounds[Below(&random, bounds.size())]});
    }
    REQUIRE(store->PurgeRanges(ranges).ok());
    model = OutsideOf(ranges, model);
    RequireContents(*store, model);
    store.reset();
    store = test::MustOpen(options);
    RequireContents(*store, model);
  }
}

TEST_CASE("a purge of ranges reads only the base files at their ends, and returns the space") {
  const test::TempDir dir;
  StoreOptions options = test::SmallStore(PosixFileSystem(), dir.path());
  options.tolerate_damage = true;
  auto store = test::MustOpen(options);
  const EntryMap entries = TenantEntries(2, 500);
  REQUIRE(test::WriteAll(store.get(), entries).ok());
  REQUIRE(store->Close().ok());
  store.reset();

  // Finds the files of one generation by their ranges, and makes all but the two at its ends
  // unreadable. File numbers ascend with the keys.
  const std::vector<WordRange> ranges = {GenerationsBelow(TenantName(1), 2)};
  const std::set<std::string> files = BaseFilesIn(dir);
  for (const std::string& file : files) std::filesystem::rename(file, file + "~");
  const std::vector<WordRange> tablets = test::MustOpen(options)->Stats().damaged_ranges;
  REQUIRE(tablets.size() == files.size());
  size_t inside = 0;
  size_t outside = 0;
  auto file = files.begin();
  for (const WordRange& tablet : tablets) {
    const bool is_inside = Intersection(tablet, ranges[0]) == tablet;
    inside += is_inside ? 1 : 0;
    outside += Overlap(tablet, ranges[0]) ? 0 : 1;
    is_inside ? static_cast<void>(std::filesystem::remove(*file + "~"))
              : std::filesystem::rename(*file + "~", *file);
    ++file;
  }
  REQUIRE(inside >= 2);

  store = test::MustOpen(options);
  const uint64_t bytes_before = store->Stats().base_bytes;
  REQUIRE(store->PurgeRanges(ranges).ok());
  RequireContents(*store, OutsideOf(ranges, entries));
  const std::set<std::string> left = BaseFilesIn(dir);
  const auto unchanged =
      std::ranges::count_if(left, [&](const std::string& name) { return files.contains(name); });
  CHECK(static_cast<size_t>(unchanged) >= outside);
  CHECK(left.size() == store->Stats().tablets);
  CHECK(store->Stats().base_bytes < bytes_before);
  CHECK_FALSE(store->Stats().damaged);
}

TEST_CASE("a purge of 100,000 ranges works, and repeating it writes nothing") {
  const test::TempDir dir;
  test::FaultFileSystem files;
  const auto store = test::MustOpen(test::SmallStore(&files, dir.path()));
  const EntryMap entries = TenantEntries(300, 2);
  REQUIRE(test::WriteAll(store.get(), entries).ok());
  std::vector<WordRange> ranges;
  for (uint64_t i = 0; i < 100'000; ++i) ranges.push_back(GenerationsBelow(TenantName(i), 2));
  REQUIRE(store->PurgeRanges(ranges).ok());
  RequireContents(*store, OutsideOf(ranges, entries));

  REQUIRE(test::WriteOne(store.get(), "unmerged", {2, 1}).ok());
  const uint64_t operations = files.operations();
  REQUIRE(store->PurgeRanges(ranges).ok());
  REQUIRE(store->PurgeRanges({}).ok());
  CHECK(store->PurgeRanges({{"u", "v"}, {"a", "b"}}).code() == StatusCode::kInvalidArgument);
  CHECK(files.operations() == operations);
}

TEST_CASE("a purge of ranges that loses power or disk space keeps all other entries", "[faults]") {
  const bool loses_power = GENERATE(true, false);
  const EntryMap entries = TenantEntries(2, 200);
  const std::vector<WordRange> ranges = {GenerationsBelow(TenantName(0), 2),
                                         GenerationsBelow(TenantName(1), 2)};
  const EntryMap kept = OutsideOf(ranges, entries);
  uint64_t interrupted = 0;
  for (uint64_t step = 1;; step += test::kCallStep) {
    INFO("step " << step);
    const test::TempDir dir;
    test::FaultFileSystem files;
    auto store = test::MustOpen(test::SmallStore(&files, dir.path()));
    REQUIRE(test::WriteAll(store.get(), entries).ok());
    REQUIRE(store->Checkpoint().ok());
    loses_power ? files.LosePowerAt(step)
                : files.FailAt(test::FaultFileSystem::kWrite, step, ENOSPC, true);
    if (store->PurgeRanges(ranges).ok()) break;
    ++interrupted;
    files.ForgetFailures();
    if (loses_power) {
      store.reset();
      files.Crash(step);
      store = test::MustOpen(test::SmallStore(&files, dir.path()));
    }
    const EntryMap held = *test::HeldBy(*store);
    REQUIRE(test::Difference(OutsideOf(ranges, held), kept) == "");
    RequireContents(*store, held);
    REQUIRE(store->PurgeRanges(ranges).ok());
    RequireContents(*store, kept);
    test::CountFault(loses_power ? test::FaultKind::kPowerLossTorn : test::FaultKind::kDiskFull);
  }
  CHECK(interrupted > 0);
}

}  // namespace
}  // namespace trifecta::storage
