#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "storage/base/text.h"
#include "storage/memtable/memtable.h"
#include "tests/support/catch.h"
#include "tests/support/entry_sets.h"

namespace trifecta::storage {
namespace {

TEST_CASE("Words land in order whether their routes are fresh, outdated by splits, or appends") {
  // A route may be used long after it was found, when its nodes have been reused.
  const size_t words_per_batch = GENERATE(16, 2'000);
  test::Twister random(words_per_batch);
  Epoch epoch;
  Memtable memtable(&epoch, 0);
  std::set<std::string> expected;
  while (expected.size() < 30'000) {
    const bool is_run = test::Below(&random, 3) == 0;
    const uint64_t run_host = test::Below(&random, 30), run = test::Below(&random, 1'000);
    std::vector<std::string> words;
    words.reserve(words_per_batch);
    while (words.size() < words_per_batch) {
      words.push_back(StrCat("https://host", is_run ? run_host : test::Below(&random, 30),
                             ".example/a/long/common/path/",
                             is_run ? run : test::Below(&random, 1'000), "/",
                             test::Below(&random, 10'000)));
    }
    if (is_run) std::ranges::sort(words);
    std::vector<Entry> entries;
    entries.reserve(words.size());
    for (const std::string& word : words) entries.emplace_back(word, Version{1, 1}, false);
    std::vector<Memtable::Route> routes(entries.size(), {.memtable = &memtable});
    for (size_t i = 0; i < entries.size(); i += Memtable::kRoutesMax) {
      Memtable::FindRoutes(std::span(entries).subspan(i, Memtable::kRoutesMax),
                           std::span(routes).subspan(i, Memtable::kRoutesMax));
    }
    for (size_t i = 0; i < entries.size(); ++i) {
      const bool is_new = expected.insert(words[i]).second;
      if (memtable.Apply(entries[i], {}, routes[i]).applied != is_new) FAIL(words[i]);
    }
  }
  MemtableCursor cursor(&memtable);
  cursor.Seek("");
  for (const std::string& word : expected) {
    if (!cursor.valid() || cursor.word() != word || memtable.Find(word) == nullptr) FAIL(word);
    cursor.Next();
  }
  CHECK(!cursor.valid());
  CHECK(memtable.LiveChange("", "") == static_cast<int64_t>(expected.size()));
  CHECK(memtable.LiveChange("https://host2", "") ==
        std::distance(expected.lower_bound("https://host2"), expected.end()));
}

}  // namespace
}  // namespace trifecta::storage
