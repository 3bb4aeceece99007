// Files in which no public column tells all records apart.
#include "storage/import/repeated_ids.h"

#include <algorithm>
#include <string>

#include "storage/base/text.h"
#include "tests/cmd/load/table_loader.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

// The first and the last row differ only in a private column.
std::string PartsWithRepeat() {
  std::string table = "Bezeichnung,Marke,Preis\nTeil 0,Acme,7\nTeil 0,Lux,7\n";
  for (int i = 1; i < 20; ++i) StrAppend(&table, "Teil ", i, ",Acme,9\n");
  return table + "Teil 0,Acme,8\n";
}

TEST_CASE("a few different records with one id are numbered, and later loads agree") {
  CatalogLoader loader;
  const auto loaded = loader.Items(PartsWithRepeat());
  CHECK(loader.compared == 1);
  CHECK(loaded.Says("1 record has the id of an earlier one"));
  CHECK(std::ranges::count(loaded.dump, '\n') == 22);
  for (const char* id : {"Teil 0|Acme", "Teil 0|Acme|2", "Teil 0|Lux"})
    CHECK(loaded.dump.find(StrCat(R"({"id":")", id, '"')) != std::string::npos);
  const std::string records = loader.node.Ok({"-C", "c1", "dump", "--records"});
  for (const char* flag : {"--sync", "--replace", "--start-line=23"}) {
    INFO(flag);
    CHECK(loader.Again("parts.csv", PartsWithRepeat(), {flag}).status == 0);
    CHECK(loader.node.Ok({"-C", "c1", "dump", "--records"}) == records);
  }
  loader.node.Ok({"collection", "fields", "c1", "--add", "value=Preis"});
  CHECK(loader.node.Ok({"-C", "c1", "count"}) == "22\n");
}

TEST_CASE("the records of JSON are numbered too, but not one that is there twice") {
  CatalogLoader loader;
  std::string lines;
  for (const char* name : {"Ash", "Ash", "Beech", "Elm", "Fir", "Oak"})
    StrAppend(&lines, R"({"name":")", name, R"(","shelf":"north"})", '\n');
  const auto loaded = loader.Items(lines + R"({"name":"Oak","shelf":"south"})");
  CHECK(loader.compared == 1);
  CHECK(loaded.dump == DumpedItem("Ash", "Ash") + DumpedItem("Beech", "Beech") +
                           DumpedItem("Elm", "Elm") + DumpedItem("Fir", "Fir") +
                           DumpedItem("Oak", "Oak") + DumpedItem("Oak|2", "Oak"));
}

TEST_CASE("a partial record or file cannot change or delete an item with a numbered id") {
  CatalogLoader loader;
  loader.Items(PartsWithRepeat());
  const std::string records = loader.node.Ok({"-C", "c1", "dump", "--records"});
  const std::string row = "Bezeichnung,Marke,Preis\nTeil 0,Acme,1\n";
  CHECK(loader.Again("", row, {"--update", "--records"}).Says("numbers repeated ids"));
  CHECK(loader.Again("", row, {"--update"}).Says("numbers repeated ids"));
  CHECK(loader.Again("", row, {}).Says("whole file, add --sync or --replace"));
  for (const char* op : {"add", "update", "delete", "increment"}) {
    for (const std::string& body :
         {row, std::string(R"({"Bezeichnung":"Teil 0","Marke":"Acme"})")}) {
      INFO(op << body);
      CHECK_THAT(PostFile(&loader.node, StrCat("c1/bulk?records=true&op=", op), body).body,
                 Catch::Matchers::Contains("numbers repeated ids"));
    }
  }
  CHECK(loader.node.Ok({"-C", "c1", "dump", "--records"}) == records);
}

TEST_CASE("no private number becomes a part of an id, however many texts repeat") {
  CatalogLoader loader;
  std::string table = "name,stock\n";
  for (int i = 0; i < 40; ++i) StrAppend(&table, i % 2 == 0 ? "Bolt," : "Nut,", 99 - i, '\n');
  const auto loaded = loader.Items(table);
  CHECK(loaded.RolesOf("stock") == "-: no");
  CHECK(std::ranges::count(loaded.dump, '\n') == 40);
  CHECK(loader.Again("", table, {"--sync", "--id-field", "name"}).dump == loaded.dump);
  CHECK(loader.Again("", table, {"--update", "--records", "--id-field", "name"}).status == 2);
}

TEST_CASE("part numbers are searched under a header with #, and without a spreadsheet's escape") {
  std::string table = "name,Part # OEM,isbn\n";
  for (int i = 0; i < 20; ++i) StrAppend(&table, "Fuse ", i, ",M5100", i, ",=\"00610", i, "\"\n");
  const auto loaded = CatalogLoader().Items(table);
  CHECK(loaded.RolesOf("Part # OEM").find("details") != std::string::npos);
  CHECK(loaded.dump.find(R"("isbn":"006107")") != std::string::npos);
}

TEST_CASE("a long list does not become a part of an id") {
  std::string table = "name,ingredients\n";
  for (int i = 0; i < 20; ++i) {
    StrAppend(&table, "Soup ", i / 2, ",\"salt ", i);
    for (int part = 0; part < 150; ++part) table += ", pepper";
    table += "\"\n";
  }
  CHECK(std::ranges::count(CatalogLoader().Items(table).dump, '\n') == 20);
}

TEST_CASE("a numbered id never equals that of another record") {
  RepeatedIds ids;
  int record = 0;
  const auto number = [&](std::string id) {
    REQUIRE(ids.Number(StrCat(++record), &id).ok());
    return id;
  };
  CHECK(number("a|2") == "a|2");
  CHECK(number("a") == "a");
  CHECK(number("a") == "a|3");
  CHECK(number("a|3") == "a|3|2");
}

TEST_CASE("records beyond the limit of numbering are rejected") {
  RepeatedIds ids;
  size_t numbered = 0;
  for (size_t i = 0; i <= kNumberedRecordsMax; ++i) {
    std::string id = StrCat(i);
    numbered += ids.Number(StrCat(i), &id).ok() ? 1 : 0;
  }
  CHECK(numbered == kNumberedRecordsMax);
}

}  // namespace
}  // namespace trifecta::cmd
