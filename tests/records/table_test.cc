// Rows, cells and weights of delimited text.
#include <algorithm>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "storage/base/text.h"
#include "storage/format/csv_reader.h"
#include "storage/import/table_reader.h"
#include "storage/record/weight_column.h"
#include "tests/support/catch.h"

namespace trifecta {
namespace {

using Cells = std::vector<std::string>;

ByteSource InPieces(std::string_view text, size_t piece) {
  return [text, piece]() mutable -> Result<std::string_view> {
    const std::string_view some = text.substr(0, piece);
    text.remove_prefix(some.size());
    return some;
  };
}

// A malformed row is the cell "!" and its line number.
std::vector<Cells> RowsOf(std::string_view text, char separator = ',', size_t piece = 4096) {
  std::vector<Cells> rows;
  for (CsvReader reader(InPieces(text, piece), separator); reader.Next();) {
    const CsvRow& row = reader.row();
    rows.push_back(row.problem.ok() ? Cells(row.cells.begin(), row.cells.end())
                                    : Cells{"!", StrCat(row.line)});
  }
  return rows;
}

// Reads a table in which '/' stands for the separator. A word is "lamp=4", a rejected row "!2-5"
// with its lines, and a note "?".
std::string EntriesOfTable(std::string text, char separator, size_t piece = 4096) {
  std::ranges::replace(text, '/', separator);
  const auto shape = DetectTable(text, {.separator = separator});
  const TablePlan plan = PlanTable(shape.value_or(TableShape()), text, {}, TableUse::kAdd, false);
  if (!plan.problem.empty()) return plan.problem.sentence;
  Cells entries;
  TableReader reader(InPieces(text, piece), plan);
  reader.on_note = [&entries](const Finding&) { entries.emplace_back("?"); };
  for (ItemObject entry; reader.Next();) {
    if (reader.row().is_blank()) continue;
    entries.push_back(reader.Convert(&entry, false).ok()
                          ? StrCat(entry.item.text, "=", entry.weight.value_or(0))
                          : StrCat("!", reader.line(), "-", reader.last_line()));
  }
  return StrJoin(entries, " ");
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

TEST_CASE("Rows between stray quotes are read in TSV and rejected in CSV, in pieces of any size") {
  const std::string text = "name/note/count\nlamp/\"new/4\r\ndesk/x/2\n\ntv/27\"/5\nsofa/x/1";
  for (size_t piece = 1; piece <= text.size(); ++piece) {
    for (const char separator : {'\t', ' '}) {
      CHECK(EntriesOfTable(text, separator, piece) == "? lamp=4 desk=2 tv=5 sofa=1");
    }
    for (const char separator : {',', ';', '|'}) {
      CHECK(EntriesOfTable(text, separator, piece) == "!2-5 sofa=1");
    }
  }
}

TEST_CASE("Stray quotes hide no row in silence, wherever they are") {
  struct Case {
    const char *text, *tsv, *csv;
  };
  for (const auto& [text, tsv, csv] : std::vector<Case>{
           {"name/note/count\na/\"/1\nb/\"/2", "? a=1 b=2", "!2-3"},
           {"name/note\na/\"x\nb/x\nc/x\"\n", "? a=0 b=0 c=0", "!2-4"},
           {"name/note\na/\"x\nb/x\"\n", "? a=0 b=0", "? a=0"},
           {"name/count/p/q\na/1/\"x/x\nb/2/x/x\"\n", "? a=1 b=2", "!2-3"},
           {"name/count/note\na/1/\"x\nb/2\nc/3\nd/4/x\"\n", "!2-5", "!2-5"},
           {"name/note/count\na/\"x/1\nHeading\nb/x\"/2\n", "!2-4", "!2-4"},
           {"name/ note/ count\na/ \"x/ 1\nb/ x\"/ 2\n", "? a=1 b=2", "? a=2"},
           {"name/\"note\na/x\nb/x\"\nc/x\n", "!1-3 c=0", "!1-3 c=0"},
       }) {
    INFO(text);
    CHECK(EntriesOfTable(text, '\t') == tsv);
    CHECK(EntriesOfTable(text, ',') == csv);
  }
  CHECK(EntriesOfTable("name/count/note\na/1/\"x/ y\nc/3/27\"\nz/4/x\n", ',') == "? a=1 z=4");
  CHECK(EntriesOfTable("name/p/q/count/year\na/\"x/27\"/4/1999\n", '\t') == "? a=4");
}

TEST_CASE("A quoted cell keeps its line breaks, with a note if its lines resemble rows") {
  const std::string header = "name/note/count\n";
  for (const char separator : {'\t', ',', ';', '|'}) {
    CHECK(EntriesOfTable(header + "a/\"x\ny\n\nz\"/4\nb/\"x/y\"/5\n", separator) == "a=4 b=5");
    CHECK(EntriesOfTable(header + "a/\"w/x\ny/z\"/4\n", separator) == "? a=4");
    CHECK(EntriesOfTable(header + "\"a\"/\"x/1\nb/x/2\nc/x\"/\"4\"\n", separator) == "? a=4");
  }
  CHECK(EntriesOfTable(header + "shop,\"Gran Via, 12\nMadrid, Spain\",5\n", ',') == "? shop=5");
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
  CHECK(column.Parse("0,5").status().message().find("scale") != std::string::npos);
}

}  // namespace
}  // namespace trifecta
