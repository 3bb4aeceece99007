#include "storage/base/page.h"

#include <string>
#include <utility>
#include <vector>

#include "tests/support/catch.h"

namespace trifecta::storage {
namespace {

using Words = std::vector<std::string>;

Words WordsOf(const Page& page) {
  Words words;
  for (size_t i = 0; i < page.size(); ++i) words.emplace_back(page.word(i));
  return words;
}

WordState Weighing(uint64_t weight) { return WordState::Added({1, 1}, weight); }

TEST_CASE("a page keeps its entries as it grows, and none of them once it is cleared") {
  Page page;
  Words words;
  for (size_t i = 0; i < 100; ++i) {
    words.push_back(std::string(i + 1, static_cast<char>('a' + i % 26)));
    page.Add({words.back(), Weighing(i)});
  }
  CHECK(WordsOf(page) == words);
  CHECK(page.state(99) == Weighing(99));
  page.Clear();
  page.Add({"new", Weighing(1)});
  CHECK(WordsOf(page) == Words{"new"});
}

TEST_CASE("a copy of a page has words of its own, and a page that was moved from is empty") {
  Page page;
  page.Add({"trie", Weighing(1)});
  const Page copy = page;
  Page moved = std::move(page);
  CHECK(WordsOf(moved) == Words{"trie"});
  moved.Clear();
  moved.Add({"heap", Weighing(2)});
  CHECK(WordsOf(copy) == Words{"trie"});
  // NOLINTNEXTLINE(bugprone-use-after-move,clang-analyzer-cplusplus.Move)
  page.Add({"again", Weighing(3)});
  CHECK(WordsOf(page) == Words{"again"});
}

TEST_CASE("words that are written into a page keep their order until it is sorted") {
  Page page;
  for (const std::string_view word : {"trip", "trial"}) {
    word.copy(page.Room(word.size()), word.size());
    page.Keep(word.size(), Weighing(word.size()));
  }
  CHECK(WordsOf(page) == Words{"trip", "trial"});
  page.Sort([](const Entry& a, const Entry& b) { return a.weight > b.weight; });
  CHECK(WordsOf(page) == Words{"trial", "trip"});
}

}  // namespace
}  // namespace trifecta::storage
