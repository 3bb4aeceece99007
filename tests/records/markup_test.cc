#include "storage/record/markup.h"

#include "tests/support/catch.h"

namespace trifecta {
namespace {

TEST_CASE("angle brackets are markup only beside an end tag or a usual empty element") {
  for (const char* text : {"<b>a</b>", "a<br>b", "<IMG src=a>", "<p>a", "<style>a{}</style>"})
    CHECK(HasMarkup(text));
  for (const char* text :
       {"vector<int>", "a < b > c", "the <dialog> element", "</", "<p", "<a b='>"})
    CHECK_FALSE(HasMarkup(text));
}

TEST_CASE("every character reference of HTML is decoded, and no unknown one") {
  CHECK(WithoutMarkup("<p>M&uuml;ller caf&#233; &#x142;&Dcaron;&#146;</p>") == "Müller café łĎ’");
  CHECK(WithoutMarkup("R&amp;D &amp;lt; a&#9;b") == "R&D &lt; a b");
  CHECK(WithoutMarkup("&notice; &x1; AT&T") == "&notice; &x1; AT&T");
}

TEST_CASE("a lone tag that stands like a word stays") {
  for (const char* text : {"The <img> element", "<br>: The Line Break element", "The <br> element"})
    CHECK(WithoutMarkup(text) == text);
  CHECK(WithoutMarkup("Oak <br> Table") == "Oak Table");
}

TEST_CASE("a text without its markup has the words that a page shows") {
  CHECK(WithoutMarkup("<p>Any <b>k</b>ind&nbsp;of</p><p>R&amp;D</p>") == "Any kind of R&D");
  CHECK(WithoutMarkup(R"(<a href="x>y" class='z'>link</a> 1 < 2)") == "link 1 < 2");
  CHECK(WithoutMarkup("a<!-- <b> -->b<script>if (a<b) c()</SCRIPT>d</p><!-- e") == "a b d");
  CHECK(WithoutMarkup("<!DOCTYPE html><p>a<o:p></o:p><![endif]></p>") == "a");
  CHECK(WithoutMarkup(R"(<a title = "x > y">link</a>)") == "link");
  std::string shown;
  std::vector<size_t> offsets;
  DecodeWithOffsets("<b>a</b>&eacute;c", &shown, &offsets);
  CHECK(shown == " a éc");
  CHECK(offsets == std::vector<size_t>{0, 3, 4, 8, 8, 16, 17});
}

}  // namespace
}  // namespace trifecta
