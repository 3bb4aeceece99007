// Prices, dates and variants in the files that shops export.
#include <string>
#include <vector>

#include "cmd/backup/backup_format.h"
#include "cmd/cli/shell_line.h"
#include "storage/base/crc32c.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"
#include "tests/cmd/backup/backup_text.h"
#include "tests/cmd/load/table_loader.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

struct PriceLoader : CatalogLoader {
  // Of each item, in the order of their ids.
  std::string Numbers(const std::string& collection = "c1") {
    std::vector<std::string> all;
    for (const std::string& line : SplitCell(node.Ok({"-C", collection, "dump"}), "\n"))
      all.emplace_back(JsonMember(line, "numbers").empty() ? "-" : JsonMember(line, "numbers"));
    return StrJoin(all, " ");
  }
  std::string Search(std::vector<std::string> words) {
    words.insert(words.begin(), {"-C", "c1", "search"});
    return node.Run(std::move(words)).output;
  }
  // Runs the last command that the load has printed.
  ToolResult RunOffer(const Loaded& loaded) {
    const size_t begin = loaded.said.rfind("\n  trifecta ") + 1;
    std::vector<std::string> words =
        ParseShellLine(loaded.said.substr(begin, loaded.said.find('\n', begin) - begin)).words;
    words.erase(words.begin());
    return node.Run(std::move(words));
  }
};

constexpr const char* kGermanPrices = "id;name;price\n1;Mug;9,50\n2;Sofa;1.299\n";
constexpr const char* kBothPrices = R"({"price":9.5} {"price":1299})";

TEST_CASE_METHOD(PriceLoader, "a whole list stays whole through a backup") {
  const std::string sizes = GENERATE("[38,44]", "[38,40,44]");
  Load("a.ndjson", StrCat(R"({"id":"1","name":"Boot","size":)", sizes, "}\n"),
       {"--number-field", "size"});
  const std::string backup = node.Ok({"backup", "-"});
  node.Ok({"collection", "drop", "c1", "--yes"});
  node.Ok({"restore", files.Write("backup", backup)});
  CHECK(Numbers() == StrCat(R"({"size":)", sizes, '}'));
  CHECK(Search({"", "--range", "size=41..41"}).empty());
}

TEST_CASE_METHOD(PriceLoader, "the ends of a list of 0.6.0 match between them until a sync") {
  const std::string item = R"({"id":"1","text":"Boot","numbers":{"size":[38,44]}})";
  const std::string text =
      HeadLine({.cluster = "words", .cluster_id = "46a7c62a", .started = "", .format = 9}) +
      CollectionLine({"c1", {{"type", "items"}}}) + "1\t0\t" + WithMember(item, "id", "") + '\n';
  node.Ok({"restore", files.Write("9", text + EndLine({1, "", 0, 1}, Crc32c(text)))});
  CHECK(Search({"", "--range", "size=41..41"}) == "Boot\n");

  const bool is_dump = GENERATE(false, true);
  const std::string copy = files.Write(
      "copy", is_dump ? node.Ok({"-C", "c1", "dump", "--records"}) : node.Ok({"backup", "-"}));
  node.Ok({"collection", "drop", "c1", "--yes"});
  node.Ok({"-C", "c1", is_dump ? "load" : "restore", copy});
  CHECK(Numbers() == R"({"size":[38,44]})");
  CHECK(Search({"", "--range", "size=41..41"}) == "Boot\n");

  node.Ok({"-C", "c1", "load", "--sync", files.Write("a.ndjson", WithMember(item, "weight", "0"))});
  CHECK(Search({"", "--range", "size=41..41"}).empty());
  CHECK(Search({"", "--range", "size=44..44"}) == "Boot\n");
}

TEST_CASE_METHOD(PriceLoader, "a load, a later role and an upload read prices by their column") {
  const auto [file, numbers] = GENERATE(table<const char*, const char*>({
      {kGermanPrices, kBothPrices},
      {"id,name,price\n1,Mug,\"9,50\"\n2,Sofa,\"1.299,00\"\n", kBothPrices},
      {"id,name,price\n1,Mug,\"€9,50 incl. tax\"\n2,Sofa,€1.299 incl. tax\n", kBothPrices},
      {"id,name,price\n1,Mug,$9.50\n2,Sofa,\"1,299 USD\"\n", kBothPrices},
      {"id,name,price\n1,Phone,759.999\n2,Laptop,1.525.900\n",
       R"({"price":759999} {"price":1525900})"},
      {"id,name,price\n1,A,02/01/1970 0:01\n2,B,13/01/1970\n3,C,1971\n",
       R"({"price":86460} {"price":1036800} {"price":31536000})"},
  }));
  CAPTURE(file);
  Items(file, {"--number-field", "price"});
  CHECK(Numbers() == numbers);
  Items(file);
  node.Ok({"collection", "fields", "c2", "--add", "numbers=price"});
  CHECK(Numbers("c2") == numbers);
  Items("id,name,price\n1,Mug,true\n", {"--number-field", "price"});
  CHECK(PostFile(&node, "c3/bulk?records=true", file).status == 200);
  CHECK(Numbers("c3") == numbers);
}

TEST_CASE_METHOD(PriceLoader, "the strings of JSON have a style too, and its numbers have none") {
  Items(R"({"id":1,"name":"Mug","price":"9,50 \u20ac"}
{"id":2,"name":"Sofa","price":"1.299"}
{"id":3,"name":"Nail","price":1.299})",
        {"--number-field", "price"});
  CHECK(Numbers() == StrCat(kBothPrices, R"( {"price":1.299})"));
}

TEST_CASE_METHOD(PriceLoader, "the stored style reads a later row, and outlasts other fields") {
  Items(kGermanPrices, {"--number-field", "price"});
  node.Ok(
      {"collection", "set", "c1", "fields", R"({"id":"id","text":"name","numbers":["price"]})"});
  Again("", "id,name,price\n1,Mug,\"2,499\"\n2,Sofa,3.499\n", {});
  CHECK(Numbers() == R"({"price":2.499} {"price":3499})");
}

TEST_CASE_METHOD(PriceLoader, "a file in another style keeps its prices until their cells change") {
  Items("id,name,price\n1,Mug,9.50\n2,Sofa,1.125\n", {"--number-field", "price"});
  CHECK(Again("", kGermanPrices, {"--sync"}).status == 0);
  CHECK(Numbers() == kBothPrices);
  CHECK(Again("", "id,stock\n2,4\n", {"--update", "--records"}).status == 0);
  node.Ok({"collection", "fields", "c1", "--add", "details=stock"});
  CHECK(Numbers() == kBothPrices);
  SECTION("a merge replaces the cell") {
    CHECK(Again("", "id,price\n2,7\n", {"--update", "--records"}).status == 0);
    CHECK(Numbers() == R"({"price":9.5} {"price":7})");
  }
  SECTION("a merged cell without a number has a note") {
    CHECK(Again("", "id,price\n2,ask\n", {"--update", "--records"}).Says("give no number"));
  }
  SECTION("the number goes with its role") {
    node.Ok({"collection", "fields", "c1", "--remove", "numbers=price"});
    CHECK(Numbers() == "- -");
  }
  SECTION("a merge that the collection would misread is refused") {
    const Loaded merged = Again("", "id;price\n1;8,50\n2;2.299\n", {"--update", "--records"});
    CHECK(merged.status == 2);
    CHECK(merged.Says("would misread the numbers in 'price'"));
    CHECK(Numbers() == kBothPrices);
  }
}

TEST_CASE_METHOD(PriceLoader, "an ambiguous mark is refused, and a named style can be changed") {
  const std::string file = "name,price\nSofa,1.299\nMug,9\n";
  CHECK(Items(file, {"--number-field", "price"}, 2).Says("--style price=comma"));
  Items(file, {"--number-field", "price", "--style", "price=comma"});
  node.Ok({"collection", "set", "c2", "fields",
           R"({"text":"name","numbers":["price"],"styles":{"price":{"decimal":"."}}})"});
  CHECK(Numbers("c2") == R"({"price":9} {"price":1.299})");
}

TEST_CASE_METHOD(PriceLoader, "cells that disagree about the mark need a style") {
  const std::string file = "name;price\nA;9,50\nB;8,50\nC;7.50\nD;1.299\n";
  CHECK(Items(file, {"--number-field", "price"}, 2).Says("--style price=comma"));
  Items(file, {"--number-field", "price", "--style", "price=comma"});
  CHECK(Numbers("c2") == R"({"price":9.5} {"price":8.5} {"price":7.5} {"price":1299})");
}

TEST_CASE_METHOD(PriceLoader,
                 "cells without a number are counted, and a whole column is a warning") {
  const std::string file = "name,price,date\nA,ask,soon\nB,5,later\nC,n/a,\n";
  const std::string warning = "warning: 2 filled cells of 'date' gave no number";
  const Loaded loaded = Items(file, {"--number-field", "price", "--number-field", "date"});
  CHECK(loaded.Says("2 filled cells of 'price' gave no number, such as 'ask'\n"));
  CHECK(SplitCell(loaded.said, "\n").back().starts_with("trifecta: " + warning));
  CHECK_THAT(PostFile(&node, "c1/bulk?records=true", file).body,
             Catch::Contains("2 filled cells of 'price'"));
  Items(file);
  const ToolResult added = node.Run({"collection", "fields", "c2", "--add", "numbers=date"});
  CHECK(SplitCell(added.error, "\n").back().starts_with("trifecta: " + warning));
}

TEST_CASE_METHOD(PriceLoader,
                 "a first load offers the price and the date, and keeps them private") {
  const Loaded loaded = Items(
      "name;cost;l'unit price;created;released\nMug;1;9,50;1970-01-03;02.01.1970\n"
      "Sofa;2;1.299;1970-01-04;01.01.1970\n");
  CHECK(Numbers() == "- -");
  CHECK(RunOffer(loaded).status == 0);
  CHECK(Items("Title,Price,Gender\nA,10.5,Men\nB,12.5,Women\n").Says("--add numbers=Price"));
  CHECK(Numbers() == R"({"l'unit price":9.5,"released":86400} {"l'unit price":1299,"released":0})");
  CHECK_FALSE(
      Items("name,birthday,salary\nAnn,1970-01-03,$5\nBo,1970-01-04,$6\n").Says("numbers="));
}

TEST_CASE_METHOD(PriceLoader, "a spreadsheet's day numbers under a date's header are dates") {
  Items("name,date\nMug,45235\n", {"--number-field", "date"});
  CHECK(Numbers() == R"({"date":1699142400})");
}

TEST_CASE_METHOD(PriceLoader, "a product has the prices and the codes of all its variants") {
  const std::string file =
      "Handle,Title,Variant SKU,Variant Price,Cost\ntee,Tee,T-30,30,7001\ntee,,T-10,10,7002\n"
      "tee,,T-20,20,\ntee,,,,\ncap,Cap,C-1,5,7003\n";
  CHECK(Items(file).Says("gathered into its item"));
  node.Ok({"collection", "fields", "c1", "--add", "numbers=Variant Price"});
  const std::string all = R"({"Variant Price":5} {"Variant Price":[10,20,30]})";
  CHECK(Numbers() == all);
  CHECK(Search({"T-10"}) == "Tee\n");
  CHECK(Search({"--range", "Variant Price=6..15", ""}) == "Tee\n");
  CHECK(Search({"--range", "Variant Price=11..19", ""}).empty());
  CHECK(Again("", file, {"--sync", "--expect", "5"}).Says("2 unchanged"));
  CHECK(Again("", file, {"--update"}).status == 0);
  CHECK(Numbers() == all);
  SECTION("a merged cell replaces them") {
    Again("", "Handle,Variant Price\ntee,9\n", {"--update", "--records"});
    CHECK(Numbers() == R"({"Variant Price":5} {"Variant Price":9})");
  }
  SECTION("a discarded column takes them along") {
    node.Ok({"collection", "fields", "c1", "--add", "discard=Cost"});
    CHECK_THAT(node.Ok({"-C", "c1", "dump", "--records"}), !Catch::Contains("700"));
  }
  SECTION("a record that is too large to keep does not cost them") {
    Items(StrCat("Handle,Title,Body,Variant Price\ntee,Tee,", std::string(18'000, 'x'),
                 ",30\ntee,,,10\n"),
          {"--number-field", "Variant Price"});
    CHECK(Numbers("c2") == R"({"Variant Price":[10,30]})");
  }
  SECTION("a value keeps the product's own cell") {
    CHECK_THAT(Items(file, {"--value-field", "Variant Price"}).dump,
               Catch::Contains(R"("value":"30")"));
  }
}

TEST_CASE_METHOD(PriceLoader,
                 "a guessed id that would lose texts, or that has lists, is not taken") {
  CHECK(Items("id,name\nT,Table 80\nT,Table 90\nS,Shelf\n").dump ==
        DumpedItem("Shelf", "Shelf") + DumpedItem("Table 80", "Table 80") +
            DumpedItem("Table 90", "Table 90"));
  CHECK(Items("TITLE,SKU\nCup,\"C-1,C-2\"\nMug,M-1\n").RolesOf("SKU") == "details: yes");
}

TEST_CASE_METHOD(PriceLoader, "obvious columns are searched, and an exact code comes first") {
  Items(
      "sku,name,brand,views,price\nAB-100,Hinge,Bosch,1,5\nAB-1001,Latch,Makita,900,6\n"
      "XY200,Nail,Bosch,1,5\nXY2001,Screw for XY200,Makita,900,6\n",
      {"--number-field", "price"});
  CHECK(Search({"makita"}) == "Latch\nScrew for XY200\n");
  CHECK(Search({"AB-100"}) == "Hinge\nLatch\n");
  CHECK(Search({"xy200"}) == "Nail\nScrew for XY200\n");
  const Loaded books = Items(
      "id,title,author last name,author full name\n1209-002,A,Poe,E Poe\n1209-003,B,Eco,U Eco\n");
  CHECK(books.RolesOf("id") == "id, details: yes");
  CHECK(books.RolesOf("author last name") == "details: yes");
  CHECK(books.RolesOf("author full name") == "details: yes");
}

}  // namespace
}  // namespace trifecta::cmd
