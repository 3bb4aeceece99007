// The files of format 1b in tests/golden/format-1. They must be read, and the frames of logs and
// the manifest, which are still written so, must have the same bytes.
#include <string>
#include <vector>

#include "storage/base/file_names.h"
#include "storage/check/check.h"
#include "storage/log/log.h"
#include "storage/store.h"
#include "storage/tablet/base_cursor.h"
#include "storage/tablet/base_file.h"
#include "storage/tablet/manifest.h"
#include "tests/support/catch.h"
#include "tests/support/folder_image.h"
#include "tests/support/log_story.h"
#include "tests/support/small_store.h"
#include "tests/support/temp_dir.h"

namespace trifecta::storage {
namespace {

using test::EntryMap;
using test::FolderImage;

const std::string kGolden = std::string(TRIFECTA_SOURCE) + "/tests/golden/format-1";
const std::string kGoldenFolder = kGolden + "/folder";
constexpr uint64_t kFileNumber = 7;
constexpr uint64_t kTime = uint64_t{1'700'000'000'000} << 16;

std::string Golden(const std::string& name) {
  auto bytes = PosixFileSystem()->ReadAll(PathIn(kGolden, name));
  REQUIRE(bytes.ok());
  return std::move(*bytes);
}

bool HasGoldenFrames(const std::string& name, const std::string& segment) {
  return segment.substr(kSegmentHeaderBytes) == Golden(name).substr(kSegmentHeaderBytes);
}

// Two segments, the second with room: live words and tombstones, shared prefixes, versions that
// repeat and that do not, several writers in one frame.
std::vector<std::vector<test::OwnedFrame>> LogStory() {
  return {{{{"trial", {kTime, 1}}, {"triathlon", {kTime, 1}}, {"tribe", {kTime, 1}}}},
          {{{"trial", {kTime + 1, 1}, true}}},
          {{{"a", {kTime + 2, 1}}}, {{"\xc3\xa9t\xc3\xa9", {kTime + 3, 2}}}},
          {{{std::string(300, 'w') + "1", {kTime + 4, 1}},
            {std::string(300, 'w') + "2", {kTime + 4, 1}}}},
          {{{"zebra", {kTime + 5, 65535}}, {"zebra", {kTime + 6, 1}, true}}},
          {{{"trial", WordState({kTime + 7, 1}, false, 120, {kTime + 7, 1})},
            {"triathlon", WordState({kTime + 7, 1}, false, 3, {kTime, 2})},
            {"tribe", WordState({kTime + 7, 1}, false, 0, {kTime + 1, 1})}}}};
}

Manifest GoldenManifest() {
  return {.generation = 3,
          .covered = 1234,
          .next_file = 18,
          .tablets = {{.file_number = 5,
                       .file_bytes = 8'400'000,
                       .header_crc = 0x12345678,
                       .live = 1'200'000,
                       .tombstones = 17,
                       .low = ""},
                      {.file_number = 17,
                       .file_bytes = 4096,
                       .header_crc = 0xffffffff,
                       .live = 300,
                       .tombstones = 0,
                       .low = "\xc3\xa9t\xc3\xa9"}},
          .has_log = true,
          .lost = {{"b", "c"}, {"x", ""}}};
}

FolderImage WriteLogStory() {
  const test::TempDir dir;
  auto opened = test::OpenLog(PosixFileSystem(), dir.path());
  for (const auto& groups : LogStory()) {
    std::vector<std::vector<Entry>> entries;
    for (const auto& group : groups) entries.push_back(test::Views(group));
    const std::vector<std::span<const Entry>> spans(entries.begin(), entries.end());
    uint64_t sequence;
    REQUIRE(opened.log->Append(spans, &sequence).ok());
  }
  FolderImage image = test::ReadFolder(dir.path());
  image.erase(LogName(3));  // the next segment, with nothing in it
  return image;
}

// Segments 3 and 4, of which the latter was used before: old frames stand behind its own.
constexpr uint64_t kUsedAgainCovered = 18, kUsedAgainLast = 24;
FolderImage WriteUsedAgain() {
  const test::TempDir dir;
  auto opened = test::OpenLog(PosixFileSystem(), dir.path());
  REQUIRE(test::AppendStory(opened.log.get(), 1, 20).ok());
  REQUIRE(opened.log->Release(kUsedAgainCovered).ok());
  REQUIRE(test::AppendStory(opened.log.get(), 21, kUsedAgainLast).ok());
  FolderImage image = test::ReadFolder(dir.path());
  std::erase_if(image, [](const auto& file) { return file.first.ends_with(".spare"); });
  return image;
}

// A trie with chains and nodes, words that end at nodes, every mode of versions and of weights,
// tombstones, the longest word, and enough for several pages.
EntryMap GoldenEntries() {
  EntryMap entries;
  for (uint64_t i = 0; i < 600; ++i) {
    const std::string number = std::to_string(100'000 + i * 91);
    entries["all the first version " + number] = {{kTime, 1}, false};
    entries["all of one " + number] = {{kTime + 1 + i / 100, 1}, i % 100 == 7};
    entries["some\xc3\xa9 versions " + number] = {{kTime + i % 3, 1}, i % 50 == 0};
    entries["each its own " + number] = {{kTime + i * i * i, static_cast<uint16_t>(i)}, false};
    const Version version{kTime, 1};
    entries["weighs the same " + number] = {version, false, i / 100 * 99, version};
    entries["weighs little " + number] = {version, false, 600 / (i + 1), version};
    entries["weighs much " + number] = {version, false, i * i * i * i * i, version};
    entries["weight of before " + number] = {
        version, i % 40 == 0, i % 40, {kTime - (i < 300 ? 1 : i), 2}};
  }
  for (size_t length = 1; length <= 40; ++length)
    entries[std::string(length, 'x')] = {{kTime, 1}, false};
  entries[std::string(1'024, 'z')] = {{kTime + 5, 65'535}, false};
  entries["\xf4\x8f\xbf\xbf"] = {{kTime + 6, 2}, true};
  return entries;
}

// What the folder holds: tablets, and a log above them.
EntryMap WriteStory(Store* store) {
  EntryMap held;
  const auto write = [&](const EntryMap& entries) {
    REQUIRE(test::WriteAll(store, entries).ok());
    for (const auto& [word, stored] : entries) test::Merge(&held, word, stored);
  };
  EntryMap entries;
  for (uint64_t i = 0; i < 300; ++i) {
    entries["word " + std::to_string(1'000 + i)] = {{kTime + i, 1}, i % 9 == 0};
  }
  write(entries);
  REQUIRE(store->Checkpoint().ok());
  write({{"word 1000", {{kTime + 1'000, 2}, false}}, {"word 1001", {{kTime + 1'000, 2}, true}}});
  const Version last{kTime + 1'001, 1};
  write({{"word 1002", {{kTime, 1}, true}}, {"trial", {last, false, 120, last}}});
  return held;
}

// Opens a copy of golden files of the log: opening may change a log.
test::OpenedLog OpenGolden(const std::vector<std::string>& names, uint64_t covered) {
  const test::TempDir copy;
  FolderImage image;
  for (const std::string& name : names) image[name] = Golden(name);
  test::WriteFolder(copy.path(), image);
  test::OpenedLog opened = test::OpenLog(PosixFileSystem(), copy.path(), covered);
  REQUIRE(opened.status.ok());
  opened.log.reset();
  return opened;
}

TEST_CASE("The log of format version 1 is read, and its frames are written alike") {
  const FolderImage written = WriteLogStory();
  REQUIRE(written.size() == 2);
  for (const auto& [name, bytes] : written) CHECK(HasGoldenFrames(name, bytes));
  const auto story = LogStory();
  const auto opened = OpenGolden({LogName(1), LogName(2)}, 0);
  REQUIRE(opened.replayed.size() == story.size());
  for (size_t i = 0; i < story.size(); ++i) {
    test::OwnedFrame all;
    for (const auto& group : story[i]) all.insert(all.end(), group.begin(), group.end());
    CHECK(opened.replayed[i] == all);
  }
}

TEST_CASE("A segment of format version 1 that was used before is read, and written alike") {
  const FolderImage written = WriteUsedAgain();
  REQUIRE(written.size() == 2);
  for (const auto& [name, bytes] : written) CHECK(HasGoldenFrames(name, bytes));
  const auto opened = OpenGolden({LogName(3), LogName(4)}, kUsedAgainCovered);
  CHECK(opened.replayed.size() == kUsedAgainLast - kUsedAgainCovered);
  CHECK(test::IsStory(opened.replayed, kUsedAgainCovered + 1));
}

TEST_CASE("The manifest of format version 1 is read, and written byte for byte") {
  const Manifest manifest = GoldenManifest();
  const std::string bytes = Golden(ManifestName(3));
  CHECK(EncodeManifest(manifest) == bytes);
  const auto decoded = DecodeManifest(bytes);
  REQUIRE(decoded.ok());
  CHECK(*decoded == manifest);
}

TEST_CASE("The base file of format version 1 is read") {
  const EntryMap entries = GoldenEntries();
  const auto file = BaseFile::Open(PathIn(kGolden, BaseName(kFileNumber)));
  REQUIRE(file.ok());
  EntryMap held;
  BaseCursor cursor(file->get());
  for (cursor.Seek(""); cursor.valid(); cursor.Next()) {
    held[std::string(cursor.word())] = cursor.state();
  }
  CHECK(cursor.status().ok());
  CHECK(test::Difference(held, entries) == "");
  for (const auto& [word, stored] : entries) {
    Lookup found;
    REQUIRE((*file)->Find(word, &found).ok());
    REQUIRE((found.known && found.version == stored.version));
  }
  (*file)->Verify([](uint64_t offset, const std::string& what) { FAIL_CHECK(offset << what); });
}

TEST_CASE("A folder of format version 1 is opened and holds what was written") {
  EntryMap expected;
  {
    const test::TempDir dir;
    expected = WriteStory(test::MustOpen(test::SmallStore(PosixFileSystem(), dir.path())).get());
  }
  const test::TempDir copy;
  test::WriteFolder(copy.path(), test::ReadFolder(kGoldenFolder));
  CheckSummary summary;
  const auto told = [](const Fault& fault) { FAIL_CHECK(fault.path << ": " << fault.what); };
  REQUIRE(CheckFolder(PosixFileSystem(), copy.path(), told, &summary).ok());
  CHECK(summary.words + summary.tombstones == expected.size());
  auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), copy.path()));
  for (int round = 0; round < 2; ++round) {
    CHECK(test::Difference(*test::HeldBy(*store), expected) == "");
    REQUIRE(store->Checkpoint().ok());
  }
}

}  // namespace
}  // namespace trifecta::storage
