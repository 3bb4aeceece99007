// Searches with a delimiter in one store.
#include <memory>
#include <string>

#include "storage/store.h"
#include "tests/support/path_tree.h"
#include "tests/support/sanitizers.h"
#include "tests/support/small_store.h"
#include "tests/support/temp_dir.h"

namespace trifecta::storage {
namespace {

TEST_CASE("children are those of a sorted map, with deletes in every layer") {
  Random random(GENERATE(range(uint64_t{0}, test::Seeds(6))));
  const auto [words, weights] =
      GENERATE(table<size_t, uint64_t>({{40, 4}, {900, 1}, {3'000, 500}}));
  test::TempDir dir;
  StoreOptions options = test::SmallStore(PosixFileSystem(), dir.path());
  if (random.Below(2) == 0) options.tablet_bytes = 1 << 20;  // for tries with lists
  const auto store = test::MustOpen(options);
  test::EntryMap all;
  for (uint64_t layer = 1; layer <= 4; ++layer) {
    const Version version{layer, 1};
    test::EntryMap batch;
    for (size_t i = 0; i < words / (layer * layer); ++i)
      batch[test::RandomPath(&random, 8)] = WordState::Added(version, random.Below(weights));
    const std::string removed = test::RandomPath(&random, 2);
    for (const auto& [word, state] : all) {
      if (word.starts_with(removed) || random.Below(10) == 0) batch[word] = {version, true};
    }
    REQUIRE(test::WriteAll(store.get(), batch).ok());
    for (const auto& [word, state] : batch) test::Merge(&all, word, state);
    if (layer < 4 && random.Below(4) > 0) REQUIRE(store->Checkpoint().ok());
    for (int round = 0; round < 8; ++round) {
      test::CheckRandomListing(all, &random, [&store](const SearchPlan& plan) {
        Page page;
        REQUIRE(store->Search(plan, &page).ok());
        return page;
      });
    }
  }
}

TEST_CASE("a child is cut after the first delimiter that follows the query") {
  const Query plain("/usr/s", false, 0, "/");
  CHECK(plain.ChildOf("/usr/share/doc/") == "/usr/share/");
  CHECK(plain.ChildOf("/usr/s/x") == "/usr/s/");
  CHECK(plain.BranchOf("/usr/sbin").empty());
  CHECK(Query("/usr/", false, 0, "/").BranchOf("/usr/").empty());
  CHECK(Query("a", false, 0, "::").ChildOf("a:b::c::d") == "a:b::");
  CHECK(Query("st ", true, 0, " ").ChildOf("St. Louis Blues") == "St. Louis ");
  CHECK(Query("cafe/", true, 0, "/").ChildOf("Café/Menü/1") == "Café/Menü/");
}

}  // namespace
}  // namespace trifecta::storage
