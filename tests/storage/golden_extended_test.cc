// The data directories tests/golden/format-2, with values, blocks and keys with leads; format-6,
// which adds update stamps; format-8, which adds wide entries; format-9, which adds expiries;
// format-10, which adds large entries; and format-11, which adds partial words. They must be read,
// and the same writes must produce the bytes of the last two.
#include <cstdlib>
#include <string>

#include "storage/base/expiry.h"
#include "storage/base/file_names.h"
#include "storage/base/item.h"
#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/check/check.h"
#include "storage/log/log.h"
#include "storage/tablet/base_file_builder.h"
#include "storage/tablet/manifest.h"
#include "tests/support/catch.h"
#include "tests/support/folder_image.h"
#include "tests/support/small_store.h"
#include "tests/support/temp_dir.h"

namespace trifecta::storage {
namespace {

std::string DirectoryOfFormat(int format) {
  return StrCat(TRIFECTA_SOURCE "/tests/golden/format-", format);
}

constexpr Version kMergedAt{uint64_t{1'700'000'000'000} << 16, 1};
constexpr Version kLoggedAt{kMergedAt.time + 1, 2};

// Buckets with values on all, some and none of their entries, lengths of both widths, and the
// longest key and value.
test::EntryMap ExtendedTablet() {
  test::EntryMap entries;
  const std::string shop = LeadOfWords("shop", 5);
  for (uint64_t i = 0; i < 60; ++i) {
    const std::string url = StrCat("\"https://example.org/", i, "\"");
    entries[StrCat(shop, "all ", i)] = WordState::Added(kMergedAt, i, Value(url));
    entries[StrCat(shop, "none ", i)] = WordState(kMergedAt, i % 9 == 0);
    entries[StrCat("some ", i)] =
        i % 7 == 0 ? WordState::Blocked(kMergedAt)
                   : WordState::Added(kMergedAt, kNoWeight,
                                      Value(std::string(i % 5 == 0 ? 6 * i : 0, '1')));
  }
  entries[LeadOfWords(std::string(kCollectionNameBytesMax, 'n'), kGenerationMax) +
          std::string(kWordBytesMax, 'z')] =
      WordState::Added(kMergedAt, kWeightMax, Value(std::string(kValueBytesMax, '2')));
  entries[LeadOfBlocks("") + "some 7"] = WordState::Added(kMergedAt, 3, Value("true"));
  return entries;
}

test::EntryMap PlainTablet() {
  return {{"trial", {kMergedAt, false}}, {"tribe", {kMergedAt, true}}};
}

test::EntryMap LoggedEntries() {
  return {{LeadOfWords("shop", 5) + "all 1", WordState::Blocked(kLoggedAt)},
          {"some 1", WordState::Added(kLoggedAt, 120, Value(std::string(200, '3')))},
          {"trial", WordState::Added(kLoggedAt, kNoWeight, Value("{\"id\":7}"))}};
}

// From format 6 on, two of three entries have a stamp, and such blocks a value.
test::EntryMap InFormat(int format, test::EntryMap entries) {
  if (format == 8) {
    Item item{StrCat("wide ", entries.size()), "Shirt", {}, {}, std::string(16'384, '4')};
    while (item.tags.size() < 64) item.tags.push_back(StrCat("size=", item.tags.size()));
    item.Set(kDetailsMember, {"Acme TS-100"});
    entries[LeadOfWords("shop", 5) + item.id] = WordState::Added(kMergedAt, 1, EncodeItem(item));
  }
  if (format == 9) {
    Item item{StrCat("offer ", entries.size()), "Shirt"};
    item.set_expiry(kUtcSecondsMax);
    entries[LeadOfWords("shop", 5) + item.id] = WordState::Added(kMergedAt, 1, EncodeItem(item));
  }
  if (format == 10) {
    Item item{StrCat("large ", entries.size()),
              "Post",
              {},
              {std::string(1'024, 't')},
              std::string(65'536, '5')};
    while (item.tags.size() < 130) item.tags.push_back(StrCat("topic=", item.tags.size()));
    entries[LeadOfWords("shop", 5) + item.id] = WordState::Added(kMergedAt, 1, EncodeItem(item));
  }
  uint32_t count = 0;
  for (auto& [word, state] : entries) {
    if (format == 9 && !state.tombstone && count % 2 == 1)
      state.value = WithExpiry(state.value.bytes(), 1'800'000'000 + count % 5);
    if (format == 11 && !state.tombstone && word.size() < 100 && count % 4 != 3) {
      // Unique versions keep these buckets from the dictionary.
      if (word.starts_with("some")) state.version.time += count;
      const Version earlier{kMergedAt.time - 1 - count % 2, 3};
      const Value expiring = WithExpiry("7", 8'000'000'000);
      const WordState formers[] = {WordState(), WordState(earlier, true),
                                   WordState::Added(earlier, 1, expiring)};
      KeepParts(state.value.empty() ? kBothParts : kExpiryPart, formers[count % 4], &state);
    }
    if (format < 6 || ++count % 3 == 0) continue;
    state.stamp = UpdateStamp::Of(kMergedAt.milliseconds(), count);
    state.stamp.set_accepted(count % 2 == 0);
    if (state.blocked) state.value = Value("\x02\x07true");
  }
  return entries;
}

TEST_CASE(
    "Logs of versions 7 and 8, and base files of formats 10 and 11, are written byte for byte") {
  const int format = GENERATE(10, 11);
  const test::FolderImage golden = test::ReadFolder(DirectoryOfFormat(format));
  const test::TempDir dir;
  const auto log = Log::Open({.folder = dir.path(), .segment_bytes = 160U << 10, .salt = 1}, 0,
                             [](uint64_t, std::span<const Entry>) { return Status::Ok(); });
  REQUIRE(log.ok());
  const test::EntryMap logged = InFormat(format, LoggedEntries());
  const std::vector<Entry> entries = test::EntriesIn(logged);
  const std::span<const Entry> group(entries);
  uint64_t sequence = 0;
  REQUIRE((*log)->Append({&group, 1}, &sequence).ok());
  CHECK((test::ReadFolder(dir.path()).at(LogName(1)) == golden.at(LogName(1))));
  CHECK((BuildBaseFile(1, test::EntriesIn(InFormat(format, ExtendedTablet()))).bytes ==
         golden.at(BaseName(1))));
}

TEST_CASE("A directory of format 2, 6, or 8 to 11 passes the check and holds what was written") {
  const int format = GENERATE(2, 6, 8, 9, 10, 11);
  test::EntryMap expected = InFormat(format, ExtendedTablet());
  expected.merge(PlainTablet());
  for (const auto& [word, state] : InFormat(format, LoggedEntries()))
    test::Merge(&expected, word, state);
  const test::TempDir copy;
  test::WriteFolder(copy.path(), test::ReadFolder(DirectoryOfFormat(format)));
  CheckSummary summary;
  const auto report = [](const Fault& fault) { FAIL_CHECK(fault.path << ": " << fault.what); };
  REQUIRE(CheckFolder(PosixFileSystem(), copy.path(), report, &summary).ok());
  CHECK(summary.entries == expected.size());
  const auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), copy.path()));
  CHECK(test::Difference(*test::HeldBy(*store), expected) == "");
  REQUIRE(store->Checkpoint().ok());
  CHECK(test::Difference(*test::HeldBy(*store), expected) == "");
}

}  // namespace
}  // namespace trifecta::storage
