// Values, blocks and keys with leads in the store: limits, memory, and the format versions that
// decide whether release bcc00388 opens a directory.
#include <algorithm>
#include <string>
#include <vector>

#include "storage/base/coding.h"
#include "storage/base/file_names.h"
#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/log/log.h"
#include "storage/memtable/memtable.h"
#include "storage/store.h"
#include "tests/support/catch.h"
#include "tests/support/fault_file_system.h"
#include "tests/support/folder_image.h"
#include "tests/support/small_store.h"
#include "tests/support/temp_dir.h"

namespace trifecta::storage {
namespace {

WordState Valued(uint64_t time, size_t bytes) {
  return WordState::Added({time, 1}, kNoWeight, Value(std::string(bytes, 'v')));
}

test::EntryMap ValuedWords(size_t count, size_t bytes) {
  test::EntryMap entries;
  for (size_t i = 0; i < count; ++i)
    entries["w" + std::to_string(1000 + i)] =
        WordState::Added({1, 1}, kNoWeight, test::IncompressibleValue(i, bytes));
  return entries;
}

// The highest version among the files of one kind; 0 if there is none.
uint32_t HighestVersion(const std::string& directory, std::string_view kind) {
  constexpr size_t kVersionOffset = 8;
  uint32_t highest = 0;
  for (const auto& [name, bytes] : test::ReadFolder(directory)) {
    if (!name.starts_with(kind) || name.ends_with(".spare")) continue;
    highest = std::max(highest, LoadFixed<uint32_t>(bytes.data() + kVersionOffset));
  }
  return highest;
}

// Of the log, the base files and the manifest.
std::vector<uint32_t> VersionsIn(const std::string& directory) {
  return {HighestVersion(directory, "log-"), HighestVersion(directory, "base-"),
          HighestVersion(directory, "manifest-")};
}

TEST_CASE("A log segment has version 1 until its first frame, and base files have format 10") {
  using Versions = std::vector<uint32_t>;
  const test::TempDir dir;
  test::FaultFileSystem files;
  StoreOptions options = test::SmallStore(&files, dir.path());
  auto store = test::MustOpen(options);
  REQUIRE(test::WriteOne(store.get(), "a", {1, 1}).ok());
  REQUIRE(store->Checkpoint().ok());
  CHECK(VersionsIn(dir.path()) == Versions{7, 10, 2});
  REQUIRE(store->Close().ok());
  store.reset();

  const auto log = Log::Open({.folder = dir.path(), .segment_bytes = 1024}, 1,
                             [](uint64_t, std::span<const Entry>) { return Status::Ok(); });
  REQUIRE((log.ok() && (*log)->PrepareSegment().ok()));
  CHECK(VersionsIn(dir.path()) == Versions{1, 10, 2});
}

TEST_CASE("No power loss leaves a value in a log segment of version 1") {
  constexpr uint64_t kCallsOfWrite = 4;  // the header and the frame, each written and synced
  size_t survived = 0;
  for (uint64_t seed = 0; seed < 10 * kCallsOfWrite; ++seed) {
    const test::TempDir dir;
    test::FaultFileSystem files;
    auto store = test::MustOpen(test::SmallStore(&files, dir.path()));
    // Long enough that the next frame does not share a sector with the header.
    REQUIRE(test::WriteOne(store.get(), std::string(600, 'a'), {1, 1}).ok());
    store.reset();
    test::FolderImage image = test::ReadFolder(dir.path());
    std::string& segment = image.at(LogName(1));
    SegmentHeader header = DecodeSegmentHeader(segment).value();
    header.version = kFirstLogFormatVersion;
    segment.replace(0, kSegmentHeaderBytes, EncodeSegmentHeader(header));
    test::WriteFolder(dir.path(), image);
    store = test::MustOpen(test::SmallStore(&files, dir.path()));
    files.LosePowerAt(1 + seed % kCallsOfWrite);
    REQUIRE_FALSE(test::WriteAll(store.get(), {{"b", Valued(2, 9)}}).ok());
    store.reset();
    files.Crash(seed);
    const uint32_t version = HighestVersion(dir.path(), "log-");
    store = test::MustOpen(test::SmallStore(&files, dir.path()));
    REQUIRE(store->Get(std::string(600, 'a'))->live());
    if (!store->Get("b")->known) continue;
    REQUIRE(version == kWholeLogFormatVersion);
    ++survived;
  }
  CHECK(survived > 0);
}

TEST_CASE("A write with an invalid entry is refused whole, and the store goes on") {
  const test::TempDir dir;
  test::FaultFileSystem files;
  auto store = test::MustOpen(test::SmallStore(&files, dir.path()));
  std::string key = LeadOfWords("shop", 1) + "word";
  WordState state = Valued(1, kEntryValueBytesMax);
  SECTION("a value on a tombstone") { state.tombstone = true; }
  SECTION("a live block") { state.blocked = true; }
  SECTION("a value that is too long") { state = Valued(1, kEntryValueBytesMax + 1); }
  SECTION("a weight that is too high") { state.weight = kWeightMax + 1; }
  SECTION("a key that is too long") { key.resize(kKeyBytesMax + 1, 'x'); }
  SECTION("an empty key") { key.clear(); }
  const Status refused = test::WriteAll(store.get(), {{"a", Valued(1, 1)}, {key, state}});
  CHECK(refused.code() == StatusCode::kInvalidArgument);
  CHECK(refused.message().find('\x01') == std::string::npos);

  const test::EntryMap largest = {
      {LeadOfWords(std::string(kCollectionNameBytesMax, 'n'), 1) + std::string(kWordBytesMax, 'x'),
       Valued(2, kEntryValueBytesMax)}};
  REQUIRE(test::WriteAll(store.get(), largest).ok());
  store.reset();
  store = test::MustOpen(test::SmallStore(&files, dir.path()));
  CHECK(*test::HeldBy(*store) == largest);
}

TEST_CASE("Values count toward the size of a write") {
  const test::TempDir dir;
  test::FaultFileSystem files;
  const auto store = test::MustOpen(test::SmallStore(&files, dir.path()));
  const std::vector<Entry> entries(kWriteEntriesMax / 2,
                                   Entry("a", Valued(1, kEntryValueBytesMax)));
  CHECK(store->Write(entries, {}).code() == StatusCode::kTooLarge);
  CHECK(store->Write(std::span(entries).first(1), {}).ok());
}

TEST_CASE("A memtable counts the bytes of values, and an increment does not copy the value") {
  constexpr size_t kEntries = 500;
  Epoch epoch;
  Memtable distinct(&epoch, 1), incremented(&epoch, 1);
  for (const auto& [word, state] : ValuedWords(kEntries, kEntryValueBytesMax)) {
    distinct.Apply({word, state}, {});
  }
  CHECK(distinct.bytes() >= kEntries * kEntryValueBytesMax);

  Entry entry("a", Valued(1, kEntryValueBytesMax));
  entry.weight_version = entry.version;
  while (entry.weight < kEntries) {
    ++entry.weight;
    REQUIRE(incremented.Apply(entry, {}).applied);
  }
  CHECK(incremented.Find("a")->state() == entry);
  CHECK(incremented.bytes() < kEntries * kEntryValueBytesMax / 10);
}

TEST_CASE("Values are replayed over many batches, and count a quarter toward a tablet's size") {
  constexpr uint64_t kTabletBytes = 64U << 10;
  const test::TempDir dir;
  test::FaultFileSystem files;
  StoreOptions options = test::SmallStore(&files, dir.path());
  options.tablet_bytes = kTabletBytes;
  const test::EntryMap entries = ValuedWords(1000, 2000);
  REQUIRE(test::WriteAll(test::MustOpen(options).get(), entries).ok());
  const auto store = test::MustOpen(options);
  CHECK(test::Difference(*test::HeldBy(*store), entries) == "");
  REQUIRE(store->Checkpoint().ok());
  CHECK(test::Difference(*test::HeldBy(*store), entries) == "");
  const uint64_t mean = store->Stats().base_bytes / store->Stats().tablets;
  CHECK(mean > 3 * kTabletBytes);
  CHECK(mean < 5 * kTabletBytes);
}

TEST_CASE("A corrupt value is neither served nor merged, and Discard marks its word as lost") {
  const test::TempDir dir;
  StoreOptions options = test::SmallStore(PosixFileSystem(), dir.path());
  options.tablet_bytes = 1U << 20;
  options.tolerate_damage = true;
  test::EntryMap entries = ValuedWords(200, 1000);
  entries["w1100"].value = Value("it gets corrupted");
  auto store = test::MustOpen(options);
  REQUIRE(test::WriteAll(store.get(), entries).ok());
  REQUIRE(store->Close().ok());
  store.reset();
  test::FolderImage image = test::ReadFolder(dir.path());
  std::string& file = image.at(test::NameIn(image, "base-"));
  file.at(file.find("corrupted")) = 'C';
  test::WriteFolder(dir.path(), image);

  store = test::MustOpen(options);
  REQUIRE(test::WriteOne(store.get(), "w1000", {2, 1}).ok());
  CHECK(store->Checkpoint().code() == StatusCode::kDataDamaged);
  CHECK(store->Get("w1100").status().code() == StatusCode::kDataDamaged);
  CHECK(*store->Get("w1150") == Lookup(entries.at("w1150")));
  REQUIRE(store->Discard({}).ok());
  const std::vector<WordRange> lost = store->Stats().lost_ranges;
  CHECK(AnyContains(lost, "w1100"));
  CHECK_FALSE(AnyContains(lost, "w1150"));
  CHECK(*store->Get("w1150") == Lookup(entries.at("w1150")));
}

}  // namespace
}  // namespace trifecta::storage
