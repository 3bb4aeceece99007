// The numbers of items: their JSON and bytes, patches, and what records give.
#include <cmath>
#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include "storage/base/text.h"
#include "storage/record/derive.h"
#include "storage/record/item_patch.h"
#include "storage/record/numbers_json.h"
#include "tests/support/catch.h"
#include "tests/support/entry_sets.h"

namespace trifecta {
namespace {

std::string NumbersJsonOf(const Item& item) {
  std::string json;
  AppendNumbers(&json, item.field(kNumbersMember.number));
  return json;
}

// Or the error.
std::string ParsedNumbers(std::string_view json) {
  const auto object = ParseItemObject(StrCat(R"({"text":"a","numbers":)", json, '}'));
  return object.ok() ? NumbersJsonOf(object->item) : object.status().message();
}

std::string DerivedNumbers(std::string_view paths, RecordText record, std::string* notes = nullptr,
                           std::string_view more = "") {
  const std::string fields = StrCat(R"({"text":"name","numbers":)", paths, more, '}');
  const auto derived =
      Derive(record, *Mapping{fields}.Parse(), Leniency::kNone, [notes](const Finding& one) {
        if (notes != nullptr) *notes += one.sentence;
      });
  REQUIRE(derived.ok());
  return NumbersJsonOf(derived->item);
}

TEST_CASE("A body with numbers has the golden bytes, and they are read") {
  std::ifstream file(TRIFECTA_SOURCE "/tests/golden/item-body-3-numbers", std::ios::binary);
  const std::string golden(std::istreambuf_iterator<char>(file), {});
  const auto object =
      ParseItemObject(R"({"id":7,"text":"Boot","numbers": { "size":[44,40,38], "price":9.50}})");
  REQUIRE(object.ok());
  Item early = object->item;
  early.set_field(kNumbersMember.number, WithoutInnerValues(early.field(kNumbersMember.number)));
  CHECK(EncodeItem(early).bytes() == golden);
  std::string written;
  AppendItemMembers(&written, {"7", golden}, std::nullopt);
  CHECK(written == R"("id":"7","text":"Boot","numbers":{"price":9.5,"size":[38,44]})");
}

TEST_CASE("A body with lists of numbers has the golden bytes, and they are read") {
  std::ifstream file(TRIFECTA_SOURCE "/tests/golden/item-body-3-lists", std::ios::binary);
  const std::string golden(std::istreambuf_iterator<char>(file), {});
  const std::string members = R"("id":"7","text":"Boot","numbers":{"a":[1,9],"b":[38,40,40.5,44]})";
  CHECK(EncodeItem(ParseItemObject('{' + members + '}')->item).bytes() == golden);
  std::string written;
  AppendItemMembers(&written, {"7", golden}, std::nullopt);
  CHECK(written == members);
}

TEST_CASE("A list passes a range only by one of its values, unless protocol 6 has stored it") {
  using enum NamedNumber::Unknown;
  test::Twister random(1);
  const auto draw = [&random] { return static_cast<double>(test::Below(&random, 400)) / 10 - 9; };
  for (int round = 0; round < 5'000; ++round) {
    std::vector<NamedNumber> given(1 + test::Below(&random, 6));
    const double low = draw(), high = low + static_cast<double>(test::Below(&random, 4));
    bool has_value = false;
    for (NamedNumber& one : given) {
      const double value = test::Below(&random, 2) == 0 ? draw() : std::round(draw());
      one = {"n", {value, value}};
      has_value |= value >= low && value <= high;
    }
    const std::string field = EncodeNumbers(given), early = WithoutInnerValues(field);
    REQUIRE(FindNumber(field, "n").HasWithin(low, high, kMayMatch) == has_value);
    const NamedNumber ends = FindNumber(early, "n");
    const auto is_within = [&](double value) { return value >= low && value <= high; };
    REQUIRE(ends.HasWithin(low, high, kMayMatch) == ends.span.Overlaps(low, high));
    REQUIRE(ends.HasWithin(low, high, kNoMatch) ==
            (is_within(ends.span.least) || is_within(ends.span.greatest)));
  }
}

TEST_CASE("A list past its limit is refused in an item, and skipped with a note in a record") {
  std::string list = "[0", notes;
  for (size_t i = 1; i < 1'000; ++i) StrAppend(&list, ',', i, i % 2 == 0 ? ".25" : ".5");
  CHECK_THAT(ParsedNumbers(StrCat(R"({"n":)", list, "]}")), Catch::Contains("8192 bytes"));
  CHECK(DerivedNumbers(R"(["m","n"])", {StrCat(R"({"name":"a","m":1,"n":)", list, "]}")}, &notes) ==
        R"({"m":1})");
  CHECK_THAT(notes, Catch::Contains("'n' is skipped"));
}

TEST_CASE("A cell may list numbers as an array, or by the fields' separator") {
  const RecordText row{R"({"name":"a","m":"{3,90,7}","n":"9,50|4"})", true};
  CHECK(DerivedNumbers(R"(["m","n"])", row, nullptr, R"(,"separator":"|")") ==
        R"({"m":[3,7,90],"n":[4,9.5]})");
}

TEST_CASE("An item's numbers may be booleans, dates and strings, and print without an exponent") {
  CHECK(ParsedNumbers(
            R"({"a":true,"b":"2020-01-01","c":"1969-12-31","d":" 7 ","e":-0.0,"f":null,"g":[]})") ==
        R"({"a":1,"b":1577836800,"c":-86400,"d":7,"e":0})");
  CHECK(ParsedNumbers(R"({"a":1.7e9,"b":1e300,"c":0.1})") ==
        R"({"a":1700000000,"b":1e+300,"c":0.1})");
}

TEST_CASE("An item with a bad number, or with too many, is refused") {
  using Catch::Contains;
  CHECK_THAT(ParsedNumbers("[1]"), Contains("expected an object"));
  for (const char* bad : {R"("cheap")", R"("inf")", R"({"b":1})", "[[1]]", R"([1,"x"])"})
    CHECK_THAT(ParsedNumbers(StrCat(R"({"price":)", bad, '}')), Contains(R"("price" must be)"));
  CHECK_THAT(ParsedNumbers(R"({"":1})"), Contains("name of a number"));
  std::string many = R"({"n":0)";
  for (size_t i = 0; i < kItemNumbersMax; ++i) StrAppend(&many, R"(,"n)", i, R"(":1)");
  CHECK_THAT(ParsedNumbers(many + '}'), Contains("the limit is 32768"));
}

TEST_CASE("A patch replaces only the numbers that it names") {
  const Value stored =
      EncodeItem(ParseItemObject(R"({"text":"a","numbers":{"a":[1,9],"b":2,"c":3}})")->item);
  const auto patched = [&stored](std::string_view patch) {
    return NumbersJsonOf(
        *ApplyItemPatch({"a", stored.bytes()}, *ParseItemPatch(patch, "a")->patch));
  };
  CHECK(patched(R"({"numbers":{"a":5,"b":null,"d":4}})") == R"({"a":5,"c":3,"d":4})");
  CHECK(patched(R"({"text":"b"})") == R"({"a":[1,9],"b":2,"c":3})");
  CHECK(patched(R"({"numbers":null})") == "{}");
}

TEST_CASE("A record gives all values of a path, and none for a text") {
  std::string notes;
  CHECK(
      DerivedNumbers(
          R"(["Price","variants.size","brand","absent"])",
          {R"({"name":"a","price":"9.5","brand":"Acme","variants":[{"size":44},{"size":[38,"x"]}]})"},
          &notes, R"(,"tags":["brand"])") == R"({"Price":9.5,"variants.size":[38,44]})");
  CHECK_THAT(notes,
             Catch::Contains("'variants.size' gives no number") && !Catch::Contains("brand"));
  CHECK(DerivedNumbers(R"(["price"])", {R"({"name":"a","price":"ask"})"}, &notes) == "{}");
  CHECK_THAT(notes, Catch::Contains("'price' gives no number"));
}

TEST_CASE("A cell follows the decimal mark, and gets a note if no style settles it") {
  const RecordText row{R"({"name":"a","price":"4,10"})", true};
  std::string notes;
  CHECK(DerivedNumbers(R"(["price"])", row, &notes, R"(,"decimal":",")") == R"({"price":4.1})");
  CHECK(DerivedNumbers(R"(["price"])", row, &notes) == R"({"price":4.1})");
  CHECK(notes.empty());
  const RecordText open{R"({"name":"a","price":"4,125"})", true};
  CHECK(DerivedNumbers(R"(["price"])", open, &notes, R"(,"decimal":",")") == R"({"price":4.125})");
  CHECK_THAT(notes, Catch::Contains("may separate thousands"));
}

TEST_CASE("The numbers of a record beyond the limit are skipped with a note") {
  std::string paths = R"(["name")", record = R"({"name":"a")", notes;
  for (size_t i = 0; i <= kItemNumbersMax; ++i) {
    StrAppend(&paths, R"(,"n)", i, '"');
    StrAppend(&record, R"(,"n)", i, R"(":1)");
  }
  CHECK_THAT(DerivedNumbers(paths + ']', {record + '}'}, &notes),
             Catch::Contains(R"("n2400")") && !Catch::Contains(R"("n2500")"));
  CHECK_THAT(notes, Catch::Contains("at most 32768 bytes"));
}

}  // namespace
}  // namespace trifecta
