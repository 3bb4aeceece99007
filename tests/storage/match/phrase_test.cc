#include "storage/match/phrase.h"

#include <string>
#include <utility>

#include "storage/base/text.h"
#include "storage/query/blocked_terms.h"
#include "tests/support/catch.h"

namespace trifecta::storage {
namespace {

bool IsBlockedBy(std::string term, std::string_view text) {
  const auto terms = BlockedTerms::Compile({{"unrelated"}, {std::move(term)}, {"a b c"}});
  REQUIRE(terms.ok());
  return (*terms)->AreIn(text);
}

TEST_CASE("a phrase is folded, has single spaces, and knows where its words begin") {
  const Phrase phrase("  Große\u00a0 ÉCOLE c++ ");
  CHECK(phrase.folded() == "grosse ecole c++ ");
  REQUIRE(phrase.words().size() == 3);
  CHECK(phrase.words()[1].folded == 7);
  CHECK(phrase.words()[1].source == 11);
  CHECK(Phrase("Acme™drill").folded() == "acme drill");
}

TEST_CASE("a phrase is found only from the beginning of a word") {
  const Phrase text("auto to boston");
  CHECK(text.Find("to bos") == &text.words()[1]);
  CHECK(text.Find("") == text.words().data());
  for (const char* absent : {"uto", "auto bos", "boston ", "bos "})
    CHECK(text.Find(absent) == nullptr);
}

TEST_CASE("a blocked term matches whole words in any case, accents and punctuation") {
  for (const char* text :
       {"casino", "online CASÍNO bonus", "www.casino.example", "casino's", "casino™"})
    CHECK(IsBlockedBy("Casino", text));
  for (const char* text : {"casinos", "occasino", "cas ino", ""})
    CHECK_FALSE(IsBlockedBy("Casino", text));
  for (const char* text : {"get free money", "free-money", "free,  money!"}) {
    CHECK(IsBlockedBy("free money", text));
    CHECK(IsBlockedBy("free-money", text));
  }
  CHECK_FALSE(IsBlockedBy("free money", "money free"));
}

TEST_CASE("punctuation at an end of a blocked term belongs to it") {
  CHECK(IsBlockedBy("a$$", "kick A$$ now"));
  CHECK_FALSE(IsBlockedBy("a$$", "a kick"));
  CHECK(IsBlockedBy("🖕", "you🖕"));
}

TEST_CASE("in a script without spaces, a blocked term matches anywhere") {
  CHECK(IsBlockedBy("赌场", "网上赌场游戏"));
  CHECK_FALSE(IsBlockedBy("赌场", "市场"));
}

TEST_CASE("there may be 10,000 blocked terms, and none may be blank") {
  Rules::Groups groups;
  while (groups.size() < kBlockedTermsMax) groups.push_back({StrCat("term", groups.size())});
  CHECK(BlockedTerms::Compile(groups).ok());
  groups.push_back({"more"});
  CHECK(BlockedTerms::Compile(groups).status().code() == StatusCode::kTooLarge);
  CHECK_THAT(BlockedTerms::Compile({{"a"}, {" "}}).status().message(), Catch::StartsWith("term 2"));
}

}  // namespace
}  // namespace trifecta::storage
