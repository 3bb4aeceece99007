// Pages that are bounded by bytes, and small writes that replace large values.
#include <string>
#include <vector>

#include "storage/base/item.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/query/item_query.h"
#include "tests/support/catch.h"
#include "tests/support/small_store.h"
#include "tests/support/temp_dir.h"

namespace trifecta::storage {
namespace {

struct LargeItemStore {
  LargeItemStore() {
    options.tablet_bytes = options.memtable_bytes = 64 << 20;
    store = test::MustOpen(options);
  }
  void Put(size_t count, size_t bytes) {
    test::EntryMap entries;
    for (size_t i = 0; i < count; ++i) {
      const Item item{StrCat(1000 + i), "post", {}, {"kind=a"}, std::string(bytes, '1')};
      entries[keys.emplace_back(lead + item.id)] = WordState::Added({1, 1}, 1, EncodeItem(item));
    }
    REQUIRE(test::WriteAll(store.get(), entries).ok());
  }

  const test::TempDir directory;
  StoreOptions options = test::SmallStore(PosixFileSystem(), directory.path());
  std::unique_ptr<Store> store;
  const std::string lead = LeadOfWords("blog", 1);
  std::vector<std::string> keys;
};

TEST_CASE_METHOD(LargeItemStore, "a page ends after its bytes, and says that more may follow") {
  Put(50, 1'000);
  if (GENERATE(false, true)) REQUIRE(store->Checkpoint().ok());
  SearchPlan plan{.prefix = lead, .limit = 100, .values = true};
  if (GENERATE(false, true))
    plan.query = TermQuery{*ItemQuery::Listing("", {Clause::AnyTag({"kind=a"})})};
  plan.bytes_max = GENERATE(1, 2'500);
  std::vector<std::string> found;
  Page page;
  do {
    REQUIRE(store->Search(plan, &page).ok());
    CHECK(page.size() <= 1 + plan.bytes_max / 1'000);
    for (size_t i = 0; i < page.size(); ++i) plan.after.key = found.emplace_back(page.word(i));
  } while (plan.HasMoreAfter(page));
  CHECK(found == keys);
}

TEST_CASE_METHOD(LargeItemStore, "a cut page is neither cached nor counted as all matches") {
  Put(5, 20'000);
  REQUIRE(store->Checkpoint().ok());
  SearchPlan plan{.prefix = lead, .query = TermQuery{*ItemQuery::Parse("post")}, .values = true};
  plan.count = std::make_shared<CountRequest>();
  Page page;
  for (const size_t bytes : {size_t{1}, size_t{1}, size_t{1}, SIZE_MAX}) {
    plan.bytes_max = bytes;
    REQUIRE(store->Search(plan, &page).ok());
    CHECK(page.size() == (bytes == 1 ? 1 : 5));
    CHECK(page.is_cut() == (bytes == 1));
    CHECK(page.counts()->total == 5);
  }
}

TEST_CASE_METHOD(LargeItemStore, "a cut page of ranked words is not cached as all matches") {
  Put(5, 1);
  SearchPlan plan{.prefix = lead + "100", .query = PrefixQuery{.typos = {1}}, .values = true};
  Page page;
  for (const size_t bytes : {size_t{1}, SIZE_MAX}) {
    plan.bytes_max = bytes;
    REQUIRE(store->Search(plan, &page).ok());
    CHECK(page.size() == (bytes == 1 ? 1 : 5));
  }
}

TEST_CASE_METHOD(LargeItemStore,
                 "a write that deletes many large values reports each, and survives a restart") {
  Put(400, 100'000);
  REQUIRE(store->Checkpoint().ok());
  std::vector<Entry> deletions;
  deletions.reserve(keys.size());
  for (const std::string& key : keys) deletions.emplace_back(key, Version{2, 1}, true);
  std::vector<WriteOutcome> outcomes(deletions.size());
  REQUIRE(store->Write(deletions, outcomes).ok());
  for (const WriteOutcome& one : outcomes)
    CHECK((one.existed && one.applied && one.before.value.empty()));
  store.reset();
  store = test::MustOpen(options);
  CHECK(*store->Count(lead) == 0);
}

}  // namespace
}  // namespace trifecta::storage
