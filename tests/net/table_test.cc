// Rows, cells and weights of delimited text.
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "net/table/csv_reader.h"
#include "net/table/weight_column.h"
#include "storage/base/text.h"
#include "tests/support/catch.h"

namespace trifecta::net {
namespace {

using Cells = std::vector<std::string>;

// A malformed row is the cell "!" and its line number.
std::vector<Cells> RowsOf(std::string_view text, char separator = ',', size_t piece = 4096) {
  const auto source = [&text, piece]() -> Result<std::string_view> {
    const std::string_view some = text.substr(0, piece);
    text.remove_prefix(some.size());
    return some;
  };
  std::vector<Cells> rows;
  for (CsvReader reader(source, separator); reader.Next();) {
    const CsvRow& row = reader.row();
    rows.push_back(row.problem.ok() ? Cells(row.cells.begin(), row.cells.end())
                                    : Cells{"!", StrCat(row.line)});
  }
  return rows;
}

// The weights of a column, separated by spaces; "!" for one that is rejected.
std::string WeightsOf(const Cells& cells, WeightColumn column = {}) {
  for (const std::string& cell : cells) column.Observe(cell);
  Cells weights;
  for (const std::string& cell : cells) {
    const Result<uint64_t> weight = column.Parse(cell);
    weights.push_back(weight.ok() ? StrCat(*weight) : "!");
  }
  return StrJoin(weights, " ");
}

TEST_CASE("Quoted cells read back as they were written, in pieces of any size") {
  const std::vector<std::string> parts = {"a", "é", ",", ";", "\t", "\"", "\n", "\r\n", " ", "7"};
  std::mt19937 random(GENERATE(1U, 2U, 3U));
  for (const char separator : {',', ';', '\t', '|'}) {
    std::vector<Cells> rows(100);
    std::string text;
    for (Cells& row : rows) {
      row.resize(1 + random() % 4);
      for (std::string& cell : row) {
        for (size_t count = random() % 5; count > 0; --count)
          cell += parts[random() % parts.size()];
        if (&cell != row.data()) text += separator;
        text += '"';
        for (const char c : cell) text.append(c == '"' ? 2 : 1, c);
        text += '"';
      }
      text += random() % 2 == 0 ? "\n" : "\r\n";
    }
    for (const size_t piece : {1, 7, 4096}) CHECK(RowsOf(text, separator, piece) == rows);
  }
}

TEST_CASE("Unquoted cells lose the spaces around them, and keep the quotes within them") {
  CHECK(RowsOf(" a , b\r\n27\" monitor,5\n,\n\xef\xbb\xbfz,1") ==
        std::vector<Cells>{{"a", "b"}, {"27\" monitor", "5"}, {"", ""}, {"z", "1"}});
  CHECK(RowsOf("\t\tc\n\"Kuban\" farm\t5\n", '\t') ==
        std::vector<Cells>{{"", "", "c"}, {"\"Kuban\" farm", "5"}});
}

TEST_CASE("A quote that is never closed costs its own line") {
  CHECK(RowsOf("\"a,1\nb,2\n\"c\",3\n") == std::vector<Cells>{{"!", "1"}, {"b", "2"}, {"c", "3"}});
  CHECK(RowsOf("a,1\nb,\"2\nc,3") == std::vector<Cells>{{"a", "1"}, {"!", "2"}, {"c", "3"}});
  std::string text = "a,\"1\n";
  size_t lines = 1;
  for (; text.size() < 2 * kRowBytesMax; ++lines) text += std::string(1000, 'b') + ",2\n";
  CHECK(RowsOf(text).size() == lines);
}

TEST_CASE("A row above the limit is rejected, and handed over whole in pieces") {
  const std::string line(2 * kRowBytesMax, 'x'), text = "a\n" + line + "\nb\n";
  CHECK(RowsOf(text) == std::vector<Cells>{{"a"}, {"!", "2"}, {"b"}});
  CsvReader reader(SourceOf(text), ',');
  std::string pieces;
  reader.on_overlong = [&pieces](std::string_view piece) { pieces += piece; };
  while (reader.Next()) {
  }
  CHECK((pieces == line));
}

TEST_CASE("Grouped digits are read in every usual style") {
  for (const char* cell :
       {"1,234,567", "1.234.567", "1 234 567", "1'234'567", "12,34,567", "1\u00a0234\u00a0567",
        "1\u202f234\u202f567", "1,234,567.00", "1.234.567,00", "1.234567e6"}) {
    CHECK(WeightsOf({cell}) == "1234567");
  }
  CHECK(WeightsOf({"1,23", "1,2345", "12 34", "1,234.5", "1.234,567,890", "-1,234", "1,"}) ==
        "! ! ! ! ! ! !");
}

TEST_CASE("The whole column decides whether a mark before three digits groups them") {
  CHECK(WeightsOf({"12.000", "1.234", "950"}) == "12000 1234 950");
  CHECK(WeightsOf({"12.000", "950"}) == "12000 950");
  CHECK(WeightsOf({"1,234", "950", "5000"}) == "1234 950 5000");
  CHECK(WeightsOf({"12.000", "1.234.567"}) == "12000 1234567");
  CHECK(WeightsOf({"12.000", "950.000"}) == "12 950");
  CHECK(WeightsOf({"12.000", "950.000"}, WeightColumn(WeightColumn::Point::kLikelyGroups)) ==
        "12000 950000");
  CHECK(WeightsOf({"12.000", "0.500", "1.234"}) == "12 ! !");
  CHECK(WeightsOf({"12.000", "2.5", "950"}) == "! ! 950");
  CHECK(WeightsOf({"1.234", "5000"}) == "! 5000");
  CHECK(WeightsOf({"1.234", "950"}, WeightColumn(WeightColumn::Point::kLikelyDecimal)) == "! 950");
}

TEST_CASE("A weight that could be read in two ways is noted once, and a fraction gets advice") {
  WeightColumn column;
  REQUIRE(column.Parse("950").ok());
  CHECK_FALSE(column.TakeNote());
  REQUIRE(column.Parse("1.234").ok());
  CHECK(column.TakeNote().value_or("").starts_with("weight '1.234' is read as 1234"));
  REQUIRE(column.Parse("2.345").ok());
  CHECK_FALSE(column.TakeNote());
  CHECK(column.Parse("0,5").status().message().find("multiply") != std::string::npos);
}

}  // namespace
}  // namespace trifecta::net
