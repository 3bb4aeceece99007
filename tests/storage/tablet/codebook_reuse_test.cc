// What a merge keeps of the tablet that it replaces.
#include <string>
#include <vector>

#include "storage/base/file_names.h"
#include "storage/base/text.h"
#include "storage/tablet/base_cursor.h"
#include "storage/tablet/base_file_builder.h"
#include "storage/tablet/tablet_merger.h"
#include "tests/support/catch.h"
#include "tests/support/entry_sets.h"
#include "tests/support/small_store.h"
#include "tests/support/temp_dir.h"

namespace trifecta::storage {
namespace {

// A tablet that merges replace, and the entries that it must hold.
class MergedTablet {
 public:
  explicit MergedTablet(uint64_t tablet_bytes = uint64_t{8} << 20) : tablet_bytes_(tablet_bytes) {}

  // Begins with a file in the encoding of release 0.1.0.
  void BeginCompatible() {
    BaseFilePtr file = std::move(
        *BaseFile::Open(PathIn(TRIFECTA_SOURCE "/tests/golden/format-2", BaseName(next_file_++))));
    BaseCursor cursor(file.get());
    for (cursor.Seek(""); cursor.valid(); cursor.Next())
      expected_.emplace(cursor.word(), cursor.state());
    const BaseHeader& header = file->header();
    REQUIRE(EncodingOf(header.format) == Encoding::kCompatible);
    tablets_ = {std::make_shared<const Tablet>(
        Tablet{{header.file_number, header.file_bytes, header.header_crc, header.live,
                header.tombstones, "", header.format},
               file})};
  }

  // Merges into the last tablet, and verifies all of them.
  void Merge(const test::EntryMap& entries) {
    Epoch epoch;
    Memtable memtable(&epoch, 0);
    for (const auto& [word, state] : entries) {
      memtable.Apply({word, state}, {});
      test::Merge(&expected_, word, state);
    }
    const TabletPtr last = tablets_.empty() ? nullptr : tablets_.back();
    if (last != nullptr) tablets_.pop_back();
    TabletMerger merger(PosixFileSystem(), dir_.path(), tablet_bytes_, &next_file_);
    const std::string low = last == nullptr ? "" : last->record.low;
    REQUIRE(merger.Merge({last, &memtable, low, {}}, &tablets_).ok());

    test::EntryMap held;
    for (const TabletPtr& tablet : tablets_) {
      tablet->file->Verify([](uint64_t, const std::string& what) { FAIL(what); });
      BaseCursor cursor(tablet->file.get());
      for (cursor.Seek(""); cursor.valid(); cursor.Next()) {
        REQUIRE(cursor.word() >= tablet->record.low);
        REQUIRE(held.emplace(cursor.word(), cursor.state()).second);
      }
    }
    REQUIRE(test::Difference(held, expected_).empty());
  }

  const std::vector<TabletPtr>& tablets() const { return tablets_; }
  const BaseHeader& header() const { return tablets_.back()->file->header(); }

 private:
  const uint64_t tablet_bytes_;
  test::TempDir dir_;
  uint64_t next_file_ = 1;
  std::vector<TabletPtr> tablets_;
  test::EntryMap expected_;
};

// `count` pages of a site, spread evenly over its range and different for each `round`.
test::EntryMap Pages(std::string_view site, uint64_t count, uint64_t round) {
  test::EntryMap entries;
  for (uint64_t i = 0; i < count; ++i) {
    entries[StrCat(site, "/", 100'000 + i * 800'000 / count + round, "/index.html")] = {
        {round + 1, 1}, false};
  }
  return entries;
}

TEST_CASE("A tablet keeps its codebook until its entries have doubled") {
  MergedTablet tablet;
  tablet.Merge(Pages("a.example", 2'000, 0));
  tablet.Merge(Pages("a.example", 1'000, 1));
  tablet.Merge(Pages("a.example", 1'000, 2));
  CHECK(tablet.header().trained_entries == 2'000);
  tablet.Merge(Pages("a.example", 100, 3));
  CHECK(tablet.header().trained_entries == 4'100);
}

TEST_CASE("A long run of new words gets a new codebook") {
  MergedTablet tablet;
  tablet.Merge(Pages("b.example", 2'000, 0));
  tablet.Merge(Pages("a.example", 1'000, 1));
  CHECK(tablet.header().trained_entries == 3'000);
}

TEST_CASE("Words beyond a well-filled tablet go into a new one, and it is not rewritten") {
  MergedTablet tablet(uint64_t{32} << 10);
  tablet.Merge(Pages("a.example", 1'000, 0));
  REQUIRE(tablet.tablets().size() == 1);
  const TabletPtr first = tablet.tablets().front();
  tablet.Merge(Pages("b.example", 1'000, 1));
  REQUIRE(tablet.tablets().size() == 2);
  CHECK(tablet.tablets().front() == first);
}

TEST_CASE("A few words beyond a well-filled tablet join it") {
  MergedTablet tablet(uint64_t{32} << 10);
  tablet.Merge(Pages("a.example", 1'000, 0));
  tablet.Merge(Pages("b.example", 10, 1));
  CHECK(tablet.tablets().size() == 1);
}

TEST_CASE("Merges keep every entry, with kept codebooks and from the earlier encoding") {
  for (uint64_t seed = 1; seed <= 12; ++seed) {
    INFO("seed " << seed);
    test::Twister random(seed);
    const test::EntryMap all = test::RandomExtendedEntries(&random, 600);
    MergedTablet tablet;
    for (uint64_t round = 0; round < 6; ++round) {
      test::EntryMap some = {*all.begin()};
      for (const auto& entry : all) {
        if (test::Below(&random, round == 0 ? 2 : 8) == 0) some.insert(entry);
      }
      if (round == 0 && seed % 2 == 0) {
        tablet.BeginCompatible();
        continue;
      }
      tablet.Merge(some);
      REQUIRE(tablet.header().format >= kCompactBaseFormat);
    }
  }
}

}  // namespace
}  // namespace trifecta::storage
