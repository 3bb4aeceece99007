// The field that names the details of an item.
#include "storage/base/details.h"

#include <string>
#include <vector>

#include "storage/base/text.h"
#include "tests/support/catch.h"

namespace trifecta {
namespace {

std::string Listed(const Item& item) {
  std::vector<std::string> all;
  for (const DetailView& one : DetailsOf(item))
    all.push_back(StrCat(one.name, one.is_private ? '!' : '=', one.text));
  return StrJoin(all, "|");
}

Item WithDetails(std::vector<Detail> details) {
  Item item{"id", "text"};
  SetDetails(std::move(details), &item);
  return item;
}

TEST_CASE("details are stored as one string, and read back with their names") {
  const Item item = WithDetails({{"genre", "epic"}, {"by", "J. Tolkien"}, {"genre", "saga"}});
  CHECK(item.field(kDetailsMember.number) == "epic saga J. Tolkien");
  CHECK(Listed(item) == "genre=epic|genre=saga|by=J. Tolkien");
}

TEST_CASE("one private detail makes all of its name private, even if it is empty") {
  CHECK(Listed(WithDetails({{"a", "", true}, {"b", "x"}, {"a", "y"}})) == "a!y|b=x");
}

TEST_CASE("one detail without a name is stored as earlier releases store it") {
  Item earlier{"id", "text"};
  earlier.Set(kDetailsMember, {"Acme TS-100"});
  CHECK(WithDetails({{"", "Acme TS-100"}}) == earlier);
}

TEST_CASE("setting the details as one string removes their names") {
  Item item = WithDetails({{"by", "Tolkien"}});
  item.Set(kDetailsMember, {"Le Guin"});
  CHECK(Listed(item) == "=Le Guin");
}

TEST_CASE("details whose names do not fit them are one private detail") {
  Item item = WithDetails({{"a", "ab"}, {"b", "cd"}});
  const std::string text = GENERATE("ab", "abc d", "ab cd e", "ab c");
  item.set_field(kDetailsMember.number, text);
  CHECK(Listed(item) == "!" + text);
}

TEST_CASE("an item with too many bytes of details or of their names is invalid") {
  CHECK(ValidateItem(WithDetails({{"a", std::string(8192, 'x')}})).ok());
  CHECK_FALSE(ValidateItem(WithDetails({{"a", std::string(8190, 'x')}, {"b", "xx"}})).ok());
  CHECK_FALSE(ValidateItem(WithDetails({{std::string(kDetailNamesBytesMax, 'a'), "x"}})).ok());
}

}  // namespace
}  // namespace trifecta
