#include "storage/record/internal_numbers.h"

#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include "storage/base/origin.h"
#include "storage/base/text.h"
#include "storage/record/item_group.h"
#include "tests/support/catch.h"

namespace trifecta {
namespace {

Value BodyWithInternalNumbers(std::string_view members, std::string value) {
  const std::string setting = StrCat(R"({"text":"name","value":"*",)", members, '}');
  Item item{"7", "Boot", {}, {}, std::move(value)};
  SetInternalNumbers(*Mapping{setting}.Parse(), &item);
  CHECK(ValidateItem(item).ok());
  return EncodeItem(item);
}

std::string InternalNamesOf(const Value& body) {
  std::vector<std::string_view> names;
  for (const NamedNumber& one : NumbersIn(ItemView("7", body.bytes()).internal_numbers()))
    names.push_back(one.name.substr(1));
  return StrJoin(names, " ");
}

bool IsMarkedAsCut(const Value& body) {
  return std::ranges::count(MarksOf({"7", body.bytes()}), kCutMark) > 0;
}

// No step is whole, so each value takes nine bytes in a list of numbers.
std::string FractionList(size_t count) {
  std::vector<std::string> values;
  for (size_t i = 0; i < count; ++i) values.push_back(StrCat(i / 2, i % 2 == 0 ? ".1" : ".7"));
  return StrCat('[', StrJoin(values, ","), ']');
}

TEST_CASE("A body with internal numbers has the golden bytes") {
  std::ifstream file(TRIFECTA_SOURCE "/tests/golden/item-body-3-internal", std::ios::binary);
  const std::string golden(std::istreambuf_iterator<char>(file), {});
  CHECK(BodyWithInternalNumbers(R"("numbers":["price","*"],"group":"family")",
                                R"({"family":"f1","new":true,"price":5,"stock":[{"n":4},{"n":3}]})")
            .bytes() == golden);
  CHECK(ItemView("7", golden).Number(UndeclaredNumberName("stock.n")).span == NumberSpan{3, 4});
}

TEST_CASE("Only JSON numbers and booleans are undeclared numbers") {
  const Value body = BodyWithInternalNumbers(
      R"("numbers":"*")", R"({"a":"5","b":null,"c":{"d":[[-1e3]]},"e":false,"f":[],"g":1e999})");
  CHECK(InternalNamesOf(body) == "c.d e");
  CHECK_FALSE(IsMarkedAsCut(body));
}

TEST_CASE("An undeclared number that finds no room is dropped whole, and marks its item") {
  const Value body = BodyWithInternalNumbers(
      R"("numbers":"*")", StrCat(R"({"long":)", FractionList(2'000), R"(,"short":[1,2],")",
                                 std::string(kNumberNameBytesMax, 'n'), R"(":1})"));
  CHECK(InternalNamesOf(body) == "short");
  CHECK(IsMarkedAsCut(body));
}

TEST_CASE("Hidden numbers take no room from others") {
  std::string record = R"({"name":"a")";
  for (const char name : {'a', 'b', 'c', 'd', 'e'})
    StrAppend(&record, ",\"", name, "\":", FractionList(800 + name - 'a'));
  record += '}';
  CHECK(InternalNamesOf(BodyWithInternalNumbers(R"("numbers":"*")", record)) == "a b c d");
  CHECK(InternalNamesOf(BodyWithInternalNumbers(R"("numbers":"*","hidden":"a")", record)) ==
        "b c d e");
}

TEST_CASE("The stored hash of a group equals that of the item's member") {
  const Grouping grouping = GroupingBy(Grouping::kMember, "of.family");
  const std::string value =
      GENERATE(R"({"of":{"family":"f1"}})", R"({"of":{"family":null}})", "{}");
  const Value stored = BodyWithInternalNumbers(R"("group":"of.family")", value),
              plain = BodyWithInternalNumbers(R"("id":"id")", value);
  size_t steps = 0;
  CHECK(InternalNamesOf(stored) == "of.family");
  CHECK(grouping.Of({"7", stored.bytes()}, &steps) == grouping.Of({"7", plain.bytes()}, &steps));
  CHECK((grouping.Of({"7", stored.bytes()}, &steps) == kNoGroup) ==
        (value.find("f1") == value.npos));
}

}  // namespace
}  // namespace trifecta
