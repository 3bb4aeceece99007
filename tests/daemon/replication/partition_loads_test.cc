#include "daemon/replication/partition_loads.h"

#include <algorithm>
#include <string>
#include <vector>

#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "tests/support/catch.h"
#include "tests/support/fake_store.h"

namespace trifecta::replication {
namespace {

struct Half {
  std::string_view what;
  std::vector<std::string> words;
  WordRange range;
};

std::vector<std::string> Numbered(std::string_view root, int count, int from = 10'000) {
  std::vector<std::string> words;
  for (int i = 0; i < count; ++i) words.push_back(StrCat(root, from + i));
  return words;
}

std::vector<std::string> Joined(std::vector<std::string> words,
                                const std::vector<std::string>& more) {
  words.insert(words.end(), more.begin(), more.end());
  return words;
}

TEST_CASE("the middle of a range has at least a quarter of its words on either side") {
  const Half half = GENERATE(
      Half{"URLs of one site", Numbered("https://www.example.com/item/", 5'000), {}},
      Half{"most words in a corner", Joined(Numbered("a", 10), Numbered("zzz-", 3'000)), {}},
      Half{"a range of its own", Numbered("item", 5'000), {"item12", "item14"}},
      Half{"characters of three bytes",
           {"漢", "漢字", "東", "東京", "京", "京都", "日", "日本"},
           {}},
      Half{"characters of four bytes", {"😀", "😁", "😂", "😃", "😄", "😅", "😆", "😇"}, {}},
      Half{"letters with and without accents", {"e", "ea", "é", "éa", "è", "ê", "ez", "ë"}, {}},
      Half{"words that begin each other", {"a", "aa", "aaa", "aaaa", "aaaaa", "aaaaaa"}, {}},
      Half{"two words", {"trial", "triathlon"}, {}});
  CAPTURE(half.what);
  test::FakeStore store;
  for (const std::string& word : half.words) store.Put({word});
  const Result<std::string> middle = FindMiddle(store, half.range, 2);
  REQUIRE(middle.ok());
  CAPTURE(*middle);
  CHECK(ValidateWord(*middle).ok());
  const auto within = [&](const std::string& word) { return half.range.Contains(word); };
  const auto all = std::count_if(half.words.begin(), half.words.end(), within);
  const auto before = std::count_if(half.words.begin(), half.words.end(), [&](const auto& word) {
    return within(word) && word < *middle;
  });
  CHECK(4 * before >= all);
  CHECK(4 * (all - before) >= all);
}

TEST_CASE("the middle of keys with leads is a valid boundary, within or between collections") {
  const std::string shop = LeadOfWords("shop", 0);
  const std::string longest =
      LeadOfWords(std::string(kCollectionNameBytesMax, 'n'), kGenerationMax);
  const std::vector<std::string> others[] = {Numbered(shop + "z", 100),
                                             Numbered(LeadOfWords("shop", 7), 100),
                                             Numbered(LeadOfWords("shop2", 0), 100),
                                             Numbered(LeadOfBlocks(shop), 100),
                                             Numbered(LeadOfBlocks(""), 100),
                                             Numbered("", 100),
                                             Numbered(longest + std::string(100, 'w'), 900)};
  for (const std::vector<std::string>& other : others) {
    const std::vector<std::string> keys = Joined(Numbered(shop, 100), other);
    CAPTURE(DescribeKey(other.front()));
    test::FakeStore store;
    for (const std::string& key : keys) store.Put({key});
    const Result<std::string> middle = FindMiddle(store, {}, 2);
    REQUIRE(middle.ok());
    CHECK(net::IsValidBorder(*middle));
    const auto before = std::ranges::count_if(keys, [&](const auto& key) { return key < *middle; });
    CHECK(4 * before >= std::ssize(keys));
    CHECK(4 * before <= 3 * std::ssize(keys));
  }
}

TEST_CASE("the catalog is never split") {
  test::FakeStore store;
  for (const std::string& key : Numbered(kCatalogLead, 100)) store.Put({key});
  CHECK(FindMiddle(store, {}, 2)->empty());
  store.Put({LeadOfWords("shop", 0) + "a"});
  store.Put({"trial"});
  const std::string middle = *FindMiddle(store, {}, 2);
  CHECK((middle <= kCatalogLead || !middle.starts_with(kCatalogLead)));
}

TEST_CASE("a range of one word, or of none, has no middle") {
  test::FakeStore store;
  CHECK(FindMiddle(store, {}, 2)->empty());
  store.Put({"trial"});
  CHECK(FindMiddle(store, {}, 2)->empty());
}

}  // namespace
}  // namespace trifecta::replication
