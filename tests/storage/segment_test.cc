// Posting lists, and merges of segments.
#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "storage/index/inversion.h"
#include "storage/index/segment_merge.h"
#include "storage/index/word_record.h"
#include "tests/storage/item_model.h"
#include "tests/storage/segment_of.h"
#include "tests/support/folder_image.h"

namespace trifecta::storage {
namespace {

TEST_CASE("a word record has three bytes for each word, unless a number needs four") {
  TextParts parts;
  const std::string_view text = "new york";
  parts.Assign({&text, 1});
  std::string wide;
  WordRecord::AppendHead(parts, 2, &wide);
  PutFixed(&wide, uint32_t{0});
  PutFixed(&wide, uint32_t{1} << WordRecord::kSlotFlagBits | WordRecord::kAtNextPlace);
  const uint32_t last = GENERATE((1U << 21) - 1, 1U << 21);
  std::string stored, again;
  WordRecord::AppendRenumbered(
      wide, [last](uint32_t own) { return own * last; }, true, &stored);
  CHECK(stored.size() == wide.size() - (last < 1U << 21 ? 2 : 0));
  const WordSpan second{last, last + 1};
  CHECK(WordRecord(stored).Find({&second, 1}).all == 2);
  WordRecord::AppendRenumbered(
      stored, [last](uint32_t own) { return own / last; }, false, &again);
  CHECK(again == wide);
}

TEST_CASE("A posting list gives back its ranks, in order and by seeking, at any density") {
  test::Twister random(1);
  for (int round = 0; round < 300; ++round) {
    const auto universe = static_cast<uint32_t>(1 + test::Below(&random, 2U << round % 24));
    const uint32_t spread = round % 5 == 0 ? universe / 50 + 1 : universe;
    std::set<uint32_t> expected;
    RankSet ranks(universe), others(universe);
    for (size_t left = 1 + test::Below(&random, 2U << round % 11); left > 0; --left) {
      const uint32_t rank = universe - 1 - test::Below(&random, spread);
      expected.insert(rank);
      (left % 4 == 0 ? ranks : others).Add(rank);
    }
    ranks.TakeAll(&others);
    std::string bytes;
    REQUIRE(ranks.Encode(&bytes) == expected.size());
    bytes.append(kListSlack, '\xff');
    PostingCursor list(bytes.data(), expected.size(), universe);
    list.Start();
    std::vector<uint32_t> read;
    PostingCursor all = list;
    for (const uint32_t end : {universe / 3, universe}) {
      all.VisitBelow(end, [&](uint32_t rank) { read.push_back(rank); });
      REQUIRE(std::ssize(read) == std::distance(expected.begin(), expected.lower_bound(end)));
    }
    REQUIRE(std::ranges::equal(read, expected));
    expected.insert(PostingCursor::kEnd);
    for (uint32_t target = 0; target < universe;
         target += 1 + test::Below(&random, universe / 8 + 1)) {
      if (list.is_bitmap()) {
        REQUIRE(list.Contains(target) == expected.contains(target));
      }
      list.Seek(target);
      REQUIRE(list.rank() == *expected.lower_bound(target));
    }
  }
}

TEST_CASE(
    "A merge writes what indexing the live items would, and carries over rows that die meanwhile") {
  // Enough for scratch files.
  test::EntryMap entries = NumberedItems(30'000);
  test::Twister random(1);
  for (size_t i = 0; i < 500; ++i) {
    entries[StrCat(ItemLead(1 + i % 7), i)] =
        ItemState(1, i % 3, {StrCat(i), RandomItemText(&random, 4), {}, RandomItemTags(&random)});
  }
  SegmentSet set;
  for (size_t i = 0; i < 3; ++i) set.segments.push_back(SegmentOf(entries, i, 3));
  const std::vector<WordRange> gone = {RangeOfPrefix(ItemLead() + "2"), RangeOfPrefix(ItemLead(3))};
  set.KillWithin(gone);
  std::erase_if(entries, [&](const auto& entry) { return AnyContains(gone, entry.first); });

  const test::TempDir dir;
  IndexDirectory directory{PosixFileSystem(), dir.path()};
  std::atomic<bool> stopping = true;
  CHECK(SegmentMerge(set.segments, &directory, &stopping).Run().code() == StatusCode::kCancelled);
  stopping = false;
  SegmentMerge merge(set.segments, &directory, &stopping);
  SegmentSet later = set;
  later.KillWithin(std::vector{RangeOfPrefix(ItemLead() + "9999")});
  REQUIRE(merge.Run().ok());
  merge.Commit(&later);
  REQUIRE(later.segments.size() == 1);
  CHECK((later.segments[0]->file().bytes() == SegmentOf(entries)->file().bytes()));
  CHECK(later.segments[0].dead_rows() == 1);
  const SortKey row{0, 9'999, 9, "9999"};
  CHECK_FALSE(later.Find(ItemLead(), row));
  CHECK(set.Find(ItemLead(), row));
  CHECK(directory.next_number > 2);
  CHECK(test::ReadFolder(dir.path()).size() == 1);
}

TEST_CASE(
    "Each segment is kept eight times as large as the rest, and a load merges eight at a time") {
  const auto chosen = [](const std::vector<size_t>& sizes, bool loading,
                         uint64_t rows_max = 1'000) {
    SegmentSet set;
    for (const size_t size : sizes) set.segments.push_back(SegmentOf(NumberedItems(size)));
    return MergePolicy{0, rows_max, loading}.Choose(set).size();
  };
  CHECK(chosen({200, 20, 2}, false) == 0);
  CHECK(chosen({200, 20, 3}, false) == 2);
  CHECK(chosen({200, 20, 6}, false) == 3);
  CHECK(chosen({200, 20, 6}, false, 100) == 2);
  CHECK(chosen({80, 9, 9, 9, 9, 9, 9, 9, 1}, true) == 0);
  CHECK(chosen({80, 9, 9, 9, 9, 9, 9, 9, 9, 1}, true) == 8);
}

}  // namespace
}  // namespace trifecta::storage
