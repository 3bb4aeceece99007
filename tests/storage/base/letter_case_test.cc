#include "storage/base/letter_case.h"

#include "tests/support/catch.h"

namespace trifecta {
namespace {

TEST_CASE("Names are the same in any letter case, whatever the size of their letters") {
  CHECK(IsSameName("COST", "cost"));
  CHECK(IsSameName("KÖLN", "Köln"));
  CHECK(IsSameName("GIÁ VỐN", "giá vốn"));
  CHECK(IsSameName("\U00010400", "\U00010428"));
  CHECK(LowerLetters("HÀ NỘI") == LowerLetters("Hà Nội"));
}

TEST_CASE("A loose accent belongs to its letter") {
  CHECK(IsSameName("GIA\u0301 VO\u0302\u0301N", "giá vốn"));
  CHECK_FALSE(IsSameName("gia\u0301", "gia"));
  CHECK_FALSE(IsSameName("vốn", "vôn"));
}

TEST_CASE("An invalid byte in a name equals only itself") {
  CHECK(IsSameName("A\xe1\xbb", "a\xe1\xbb"));
  CHECK_FALSE(IsSameName("a\xff", "a\xfe"));
}

}  // namespace
}  // namespace trifecta
