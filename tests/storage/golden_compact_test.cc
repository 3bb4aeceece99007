// The data directory in tests/golden/format-4: it must be read, and the same entries must produce
// the same codebook.
#include <algorithm>
#include <string>

#include "storage/base/file_names.h"
#include "storage/base/item.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/check/check.h"
#include "storage/tablet/base_file.h"
#include "storage/tablet/base_file_builder.h"
#include "tests/support/catch.h"
#include "tests/support/folder_image.h"
#include "tests/support/small_store.h"
#include "tests/support/temp_dir.h"

namespace trifecta::storage {
namespace {

constexpr const char* kFormat4Directory = TRIFECTA_SOURCE "/tests/golden/format-4";
constexpr Version kCompactAt{uint64_t{1'800'000'000'000} << 16, 1};

// Enough recurring text for two-byte codes; frequent short suffixes; lengths that need varints; a
// weight, a value, a block and an item.
test::EntryMap CompactEntries() {
  const auto name = [](uint64_t number) {
    std::string text;
    for (uint64_t rest = (number % 400 + 1) * 0x9e3779b97f4a7c15 >> 24; rest > 0; rest /= 26) {
      text.push_back(static_cast<char>('a' + rest % 26));
    }
    return text;
  };
  test::EntryMap entries;
  for (uint64_t i = 0; i < 4'000; ++i) {
    const std::string url = StrCat("https://", name(i % 7), ".example/", name(i / 10), "/",
                                   name(i * i / 3), "/", name(i * 31 + i / 400));
    entries[url] = WordState::Added(kCompactAt, i % 50 == 0 ? i : kNoWeight);
    if (i % 4 == 0) entries[url + "s"] = {{kCompactAt.time + 1, 2}, false};
  }
  entries[std::string(300, 'x') + "a"] = WordState::Added(kCompactAt, 1, Value("\"value\""));
  entries[std::string(300, 'x') + std::string(700, '~')] = WordState::Blocked(kCompactAt);
  entries[LeadOfWords("shop", 1) + "1"] =
      WordState::Added(kCompactAt, 5, EncodeItem({"1", "Desk lamp"}, 0));
  return entries;
}

TEST_CASE("The files of format 4 use all of its features") {
  const test::FolderImage golden = test::ReadFolder(kFormat4Directory);
  const auto file = BaseFile::FromBytes("base", golden.at(BaseName(1)));
  REQUIRE((file.ok() && (*file)->UseIndex().ok()));
  CHECK((*file)->header().format == kCompactBaseFormat);
  CHECK((*file)->header().item_index.bytes > 0);
  CHECK((*file)->symbols().symbols().size() > (*file)->symbols().short_codes());
  CHECK(std::ranges::any_of((*file)->entry_heads(),
                            [](const EntryHead& head) { return head.Has(EntryHead::kHasCodes); }));
}

// The whole file differs, because its item now calls for format 5.
TEST_CASE("The symbols and entry heads of format 4 are written byte for byte") {
  const std::string golden = test::ReadFolder(kFormat4Directory).at(BaseName(1));
  const std::string built = BuildBaseFile(1, test::EntriesIn(CompactEntries())).bytes;
  const auto codebook = [](const std::string& file) {
    const SectionExtent symbols = LoadFixed<BaseHeader>(file.data()).sections[kSymbols];
    return file.substr(symbols.offset, symbols.bytes) +
           file.substr(kEntryHeadsOffset, sizeof(EntryHeads));
  };
  CHECK((codebook(built) == codebook(golden)));
}

TEST_CASE("A directory of format 4 passes the check, holds what was written and can be merged") {
  test::EntryMap expected = CompactEntries();
  const test::TempDir copy;
  test::WriteFolder(copy.path(), test::ReadFolder(kFormat4Directory));
  CheckSummary summary;
  const auto report = [](const Fault& fault) { FAIL_CHECK(fault.path << ": " << fault.what); };
  REQUIRE(CheckFolder(PosixFileSystem(), copy.path(), report, &summary).ok());
  CHECK(summary.entries == expected.size());
  const auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), copy.path()));
  CHECK(test::Difference(*test::HeldBy(*store), expected).empty());
  const Entry added("https://m.example/", kCompactAt, false);
  REQUIRE((store->Write({&added, 1}, {}).ok() && store->Checkpoint().ok()));
  test::Merge(&expected, std::string(added.word), added);
  CHECK(test::Difference(*test::HeldBy(*store), expected).empty());
}

}  // namespace
}  // namespace trifecta::storage
