// Prices and dates as people write them: single cells, and the styles of their columns.
#include "storage/record/number_style.h"

#include <cstdint>
#include <ctime>
#include <optional>
#include <string>
#include <vector>

#include "storage/base/numbers.h"
#include "storage/base/text.h"
#include "storage/import/number_evidence.h"
#include "storage/record/time_cell.h"
#include "tests/support/catch.h"
#include "tests/support/entry_sets.h"

namespace trifecta {
namespace {

// The numbers by the style that the cells themselves give, with - for none.
std::string ReadColumn(const std::vector<std::string>& cells,
                       const NumberEvidence::Context& context = {}) {
  NumberEvidence evidence;
  for (const std::string& cell : cells) evidence.Observe(cell);
  const NumberStyle style = evidence.Decide(context);
  std::vector<std::string> numbers;
  for (const std::string& cell : cells) {
    const std::optional<double> number = NumberOfCell(cell, style, context.usual).value;
    numbers.push_back(number ? FormatNumber(*number) : "-");
  }
  return StrJoin(numbers, " ");
}

const NumberEvidence::Context kPrices{.names_money = true};

TEST_CASE("An amount that can mean only one number needs no style") {
  const auto [cell, number] = GENERATE(table<const char*, double>({
      {"$4.99", 4.99},        {"1500 JPY", 1500},     {"1.299,00", 1299},
      {"9,50", 9.5},          {"1,299.00", 1299},     {"1.525.900", 1525900},
      {"12'500.50", 12500.5}, {"1 299,90 €", 1299.9}, {"1\u202f299\u00a0€", 1299},
      {"₹1,23,456", 123456},  {"Rs.499", 499},        {"R$ 59,90", 59.9},
      {"US $5", 5},           {"USD $5", 5},          {"-$5.50", -5.5},
      {"$-5.50", -5.5},       {"\u22127", -7},        {"+7", 7},
      {"$.99", 0.99},         {"49,- Kč", 49},        {"980円", 980},
      {"120 руб.", 120},      {"0.125", 0.125},       {"1234,567", 1234.567},
      {"1e6", 1e6},           {"41.00\n元", 41},      {"4,5E+3", 4500},
      {"1.5万円", 15000},     {"£1.2m", 1.2e6},       {"\u20135.50", -5.5},
      {" TRUE ", 1},          {"false", 0},           {"($35.50)", -35.5},
  }));
  CAPTURE(cell);
  const ReadNumber read = NumberOfCell(cell, {});
  CHECK(read.value == number);
  CHECK(read.doubt == ReadNumber::kNone);
}

TEST_CASE("A text that is not wholly a number or a date gives none, even alone in its column") {
  const char* const cell = GENERATE(
      "ask", "inf", "nan", "10 - 20", "$10 – $20", "$10 to $20", "10 20", "38,40,42", "AB-100",
      "ABCD-01-02", "2026-02-30", "31 February 2026", "3/25/26", "25.03.26", "18:30", "1.2k",
      "3 million", "1..2", "5-", "0209-02", "2026-03-01 25:00", "2026-03-01 18:30 CST",
      "2026-03-01T18:30:00 01:00", "2026-03-01 13:00 PM", "2026-03-01 soon", "2026-03-01-05",
      "3/4/2026", "2026-03-01T24:01", "2026-03-01T24:00:00.5", "2026-03-01 24");
  CAPTURE(cell);
  CHECK(ReadColumn({cell}) == "-");
}

TEST_CASE("A date keeps its time, its zone and its fraction") {
  constexpr double kFirstOfMarch = 1772323200, kEvening = 18.5 * 3600, kDay = 86'400;
  const auto [cell, later] = GENERATE_COPY(table<const char*, double>({
      {"2026-03-01", 0},
      {"2026-03", 0},
      {"03/2026", 0},
      {"2026/3/1", 0},
      {"2026年3月1日", 0},
      {"1.3.2026", 0},
      {"March 1st, 2026", 0},
      {"01-Mar-2026", 0},
      {"Mar 2026", 0},
      {"25.03.2026", 24 * kDay},
      {"3/25/2026", 24 * kDay},
      {"25/03/2026", 24 * kDay},
      {"2026-03-01 8:30", 8.5 * 3600},
      {"2026-03-01 12:00 am", 0},
      {"2026-03-01 6:30 PM", kEvening},
      {"2026-03-01 6:30:00 p. m.", kEvening},
      {"2026-03-01 18.30.00", kEvening},
      {"2026. 3. 25.", 24 * kDay},
      {"2026-03-01 18:30:00 UTC", kEvening},
      {"20260301T183000Z", kEvening},
      {"2026-03-01 18:30:00 +0100", kEvening - 3600},
      {"2026-03-01 18:30:00 -0500", kEvening + 5 * 3600},
      {"2026-03-01 18:30:00 +0100 CET", kEvening - 3600},
      {"2026-03-01T19:30:00+01:00[Europe/Paris]", kEvening},
      {"2026-03-01T18:30Z[UTC]", kEvening},
      {"Sun, 01 Mar 2026 18:30:00 GMT", kEvening},
      {"Sun Mar 01 2026 19:30:00 GMT+0100 (Central European Time)", kEvening},
      {"2026-03-01T23:59:59.5Z", kDay - 0.5},
      {"2026-03-01T24:00", kDay},
      {"2026-03-01T24:00:00.000+01:00", kDay - 3600},
      {"1969-12-31 23:59:59", -kFirstOfMarch - 1},
  }));
  CAPTURE(cell);
  CHECK(NumberOfCell(cell, {}).value == kFirstOfMarch + later);
  CHECK(*NumberOfText("2026-03-01T23:59:59.9999999Z") < kFirstOfMarch + kDay);
}

TEST_CASE("An expiry takes only ISO 8601, and is rounded up") {
  CHECK(TimeOfCell("2026-03-01 00:00:00.001 UTC", IgnoreNote) == 1772323201);
  CHECK(TimeOfCell("2563-01-01T00:00:00Z", IgnoreNote));
  CHECK_FALSE(TimeOfCell("25.03.2026", IgnoreNote));
  CHECK_FALSE(TimeOfCell("2026-03", IgnoreNote));
}

TEST_CASE("A parameter takes no amount with a comma") {
  CHECK_FALSE(NumberOfText("38,40"));
  CHECK(NumberOfText("1.299") == 1.299);
  CHECK(NumberOfText("March 1, 2026") == 1772323200);
}

TEST_CASE("The other cells of a column decide whether a mark separates thousands") {
  CHECK(ReadColumn({"9,50", "1.299"}) == "9.5 1299");
  CHECK(ReadColumn({"R 9,50", "R 12,00", "-R 35,50"}) == "9.5 12 -35.5");
  CHECK(ReadColumn({"759.999", "1.525.900"}) == "759999 1525900");
  CHECK(ReadColumn({"9.50", "1.299", "1,299"}) == "9.5 1.299 1299");
  CHECK(ReadColumn({"0,125", "1,250"}) == "0.125 1.25");
}

TEST_CASE("Where no cell decides, the separator, the header and the currency do") {
  CHECK(ReadColumn({"1,800"}) == "1800");
  CHECK(ReadColumn({"1.125", "2"}) == "1.125 2");
  CHECK(ReadColumn({"1.125", "2"}, {.usual = ','}) == "1125 2");
  CHECK(ReadColumn({"1.299", "899"}, kPrices) == "1299 899");
  CHECK(ReadColumn({"19.990", "250.000"}, kPrices) == "19990 250000");
  CHECK(ReadColumn({"Rp 19.990", "Rp 250.000"}) == "19990 250000");
  CHECK(ReadColumn({"KWD 19.990", "KWD 250.000"}) == "19.99 250");
  CHECK(ReadColumn({"80.000Fcfa", "60.000Fcfa"}) == "80000 60000");
  CHECK(ReadColumn({"15.000 so’m", "16.000 so’m"}, kPrices) == "15000 16000");
  CHECK(ReadColumn({"1.299,- €"}) == "1299");
  CHECK(ReadColumn({"$3.499", "$3.599"}) == "3.499 3.599");
}

TEST_CASE("An earlier style lasts until a cell contradicts it") {
  const NumberEvidence::Context later{.earlier = {NumberStyle::kNeither, NumberStyle::kDayFirst}};
  CHECK(ReadColumn({"02/01/1970"}, later) == "86400");
  CHECK(ReadColumn({"01/02/1970", "01/13/1970"}, later) == "86400 1036800");
  const NumberEvidence::Context of_prices{.earlier = {NumberStyle::kNeither}};
  CHECK(ReadColumn({"1,299", "1.299"}, of_prices) == "1299 1299");
  CHECK(ReadColumn({"1.299", "1.5"}, of_prices) == "1.299 1.5");
}

TEST_CASE("Only the text that most cells share is ignored") {
  CHECK(ReadColumn({"€9,99 incl. tax"}) == "9.99");
  CHECK(ReadColumn({"from $5", "from $7", "$8"}) == "5 7 8");
  CHECK(ReadColumn({"2 kg", "3kg", "500 g"}) == "2 3 -");
  CHECK(ReadColumn({"2 kg", "3", "4"}) == "- 3 4");
}

TEST_CASE("Among dates a year is its first day, and a cell tells the order of day and month") {
  CHECK(ReadColumn({"1971", "1970-01-02", "1970-02", "19700103", "46082"}) ==
        "31536000 86400 2678400 172800 1772323200");
  CHECK(ReadColumn({"1971", "5"}) == "1971 5");
  CHECK(ReadColumn({"02/01/1970", "13/01/1970"}) == "86400 1036800");
  CHECK(ReadColumn({"02/01/1970", "13/01/1970", "01/13/1970"}) == "- 1036800 1036800");
  CHECK(NumberOfCell("02/01/1970", {}).doubt == ReadNumber::kOrderOfDate);
}

TEST_CASE("Styles are read from their JSON, and a bad one is refused") {
  const std::string json = R"({"a":{"decimal":",","pattern":"from#"},"b":{"date":"mdy"}})";
  CHECK(NumberStyles::Of(*ParseJson(json))->Json() == json);
  for (const char* bad : {"[]", R"({"a":","})", R"({"a":{"decimal":""}})", R"({"a":{"date":1}})",
                          R"({"a":{"pattern":"x"}})", R"({"a":{"x":"."}})"})
    CHECK_FALSE(NumberStyles::Of(*ParseJson(bad)).ok());
}

struct AmountLocale {
  std::string_view before, group, decimal, after;
  bool is_indian = false;

  std::string Format(uint64_t cents) const {
    std::string whole = StrCat(decimal.empty() ? cents : cents / 100);
    for (size_t end = whole.size(), step = 3; end > step; step = is_indian ? 2 : 3)
      whole.insert(end -= step, group);
    const bool has_cents = !decimal.empty() && (cents % 100 != 0 || cents % 3 == 0);
    return StrCat(before, whole, has_cents ? StrCat(decimal, cents / 10 % 10, cents % 10) : "",
                  after);
  }
};

TEST_CASE("Prices that any of many locales has formatted are read back") {
  constexpr AmountLocale kLocales[] = {{"$", ",", ".", ""},
                                       {"", ".", ",", " €"},
                                       {"", "\u202f", ",", "\u00a0€"},
                                       {"CHF ", "\u2019", ".", ""},
                                       {"R$ ", ".", ",", ""},
                                       {"₹", ",", ".", "", true},
                                       {"", " ", ",", " zł"},
                                       {"Rp", ".", "", ""},
                                       {"", ".", "", " ₫"},
                                       {"¥", ",", "", ""},
                                       {"", ",", "", "원"},
                                       {"$", ".", "", ""},
                                       {"", "", ".", ""},
                                       {"", "", ",", ""},
                                       {"", ".", ",", ""},
                                       {"ab ", ".", ",", " EUR inkl. MwSt."}};
  test::Twister random(1);
  for (int round = 0; round < 2'000; ++round) {
    const AmountLocale& locale = kLocales[test::Below(&random, std::size(kLocales))];
    std::vector<std::string> cells, numbers;
    for (int i = 0; i < 12; ++i) {
      const uint64_t cents = test::Below(&random, uint64_t{1} << (6 + test::Below(&random, 26))) *
                             (test::Below(&random, 2) == 0 ? 100 : 1);
      cells.push_back(locale.Format(cents));
      numbers.push_back(
          FormatNumber(static_cast<double>(cents) / (locale.decimal.empty() ? 1 : 100)));
    }
    CAPTURE(cells);
    REQUIRE(ReadColumn(cells, {test::Below(&random, 2) == 0 ? '.' : ',', false, true}) ==
            StrJoin(numbers, " "));
  }
}

TEST_CASE("Dates in any of many formats are read back") {
  constexpr const char* kFormats[] = {"%F %T",
                                      "%FT%TZ",
                                      "%d.%m.%Y %T",
                                      "%m/%d/%Y %I:%M:%S %p",
                                      "%d/%m/%Y, %T",
                                      "%Y/%m/%d %T",
                                      "%B %d, %Y at %T",
                                      "%a, %d %b %Y %T GMT",
                                      "%d-%b-%Y %T +0000",
                                      "%Y%m%dT%H%M%S"};
  test::Twister random(1);
  for (int round = 0; round < 300; ++round) {
    const char* const format = kFormats[test::Below(&random, std::size(kFormats))];
    std::vector<std::string> cells, numbers;
    for (int i = 0; i < 30; ++i) {
      const time_t time = static_cast<time_t>(test::Below(&random, 6'000'000'000)) - 2'000'000'000;
      tm parts{};
      std::string cell(64, '\0');
      cell.resize(strftime(cell.data(), cell.size(), format, gmtime_r(&time, &parts)));
      cells.push_back(cell);
      numbers.push_back(StrCat(time));
    }
    CAPTURE(cells);
    REQUIRE(ReadColumn(cells) == StrJoin(numbers, " "));
  }
}

}  // namespace
}  // namespace trifecta
